/** Replays a story with the value that the reader gave to a card's `Input:`, and returns to that card. */

import { mergeLink } from "../../pure/link.js";
import { branchOf } from "../store.js";
import { playAhead, StoryLookahead } from "./lookahead.js";

/** @import { App } from "../parts.js" */

/**
 * @param {Pick<App, "store" | "opener" | "audience" | "hand">} app
 * @param {number} card
 * @param {Record<string, string>} changes of the run's URL
 * @returns {Promise<boolean>} false if the story would never reach the card. The run then stays as it is
 */
export async function replayWith({ store, opener, audience, hand }, card, changes) {
  // The editor may be about to replace the run with its preview.
  await hand.awaitRun?.();
  const branch = branchOf(store.state);
  const story = branch?.telling;
  if (!branch || !story) return true;
  store.playback.pause();
  const link = mergeLink(branch.cluster, changes);
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(link, { ...story, cards: story.cards.slice(0, card) });
  const at = lookahead.ticks[card];
  if (at === undefined) return false;
  if (opener.isBusy || branchOf(store.state)?.run !== branch.run) return true;
  await store.story.keepCaption(async () => {
    if (!(await opener.open(mergeLink(link, { at }), { isCalm: true, words: story.words || null }))) return;
    await audience.showCard(card);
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
