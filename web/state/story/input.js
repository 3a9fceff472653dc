/** Replays a story with the value that the reader gave to a card's `Input:`, and returns to that card. */

import { mergeLink } from "../../pure/link.js";
import { markedAt } from "../../pure/story/playback.js";
import { branchOf } from "../store.js";
import { playAhead, StoryLookahead } from "./lookahead.js";
import { goToCard } from "./moves.js";

/**
 * @param {import("../run/commands.js").Controls} controls
 * @param {number} card
 * @param {Record<string, string>} changes of the run's URL
 * @returns {Promise<boolean>} false if the story would never reach the card. The run then stays as it is
 */
export async function replayWith(controls, card, changes) {
  const { store, runs } = controls;
  const branch = branchOf(store.state);
  const story = branch?.telling;
  // An earlier command may have opened another story.
  if (!branch || !story || !markedAt(story, card).input) return true;
  store.playback.pause();
  const link = mergeLink(branch.cluster, changes);
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(link, { ...story, cards: story.cards.slice(0, card) });
  const at = lookahead.ticks[card];
  if (at === undefined) return false;
  await store.story.keepCaption(async () => {
    if (!(await runs.open(mergeLink(link, { at }), { isCalm: true, words: story.words || null }))) return;
    await goToCard(controls, card);
    // From here on the address bar follows the run, so that a reload keeps the value.
    store.run.setActed(true);
  });
  // A drag would otherwise leave a branch for each of its positions.
  const isUsed = store.state.run.branches.some(({ id, run, acts }) => {
    return run === branch.run && (acts.length > 0 || id === store.state.run.branch);
  });
  if (!isUsed) store.run.discard(branch.run);
  return true;
}
