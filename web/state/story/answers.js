/** Finds the answer that a URL's actions stand for, and opens the run of a chosen answer. */

import { actsOf, mergeLink } from "../../pure/link.js";
import { withAnswer, withAnswerIn } from "../../pure/story/alternatives.js";
import { isWithoutRules } from "../../pure/story/playback.js";
import { branchOf } from "../store.js";
import { playAhead, StoryLookahead } from "./lookahead.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { App } from "../parts.js" */

export { withAnswer };

/** @param {Telling} story @param {string} link of a run of it @returns {Promise<Telling>} as that run tells it */
export async function findAnswer(story, link) {
  const acts = actsOf(link);
  if (acts.length === 0 || isWithoutRules(story, link)) return story;
  const last = Math.max(...(story.alternatives ?? []).map(({ card }) => card));
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(mergeLink(link, { act: null }), { ...story, cards: story.cards.slice(0, last) });
  return withAnswerIn(story, acts, lookahead.ticks);
}

/**
 * Goes to a decision, in the run of one of its answers.
 * @param {Pick<App, "store" | "opener" | "audience" | "hand">} app
 * @param {number} card
 * @param {number | null} answer its index, to play on with it; null to ask again
 */
export async function decide({ store, opener, audience, hand }, card, answer) {
  // The editor may be about to replace the run with its preview.
  await hand.awaitRun?.();
  const branch = branchOf(store.state);
  const ticks = await Promise.all(Array.from({ length: card + 1 }, (_, each) => audience.findCard(each)));
  if (!branch?.telling || ticks.includes(null)) return;
  const { answered, alternatives, words } = branch.telling;
  const alternative = alternatives?.find((each) => each.card === card && each.answer === answer);
  if (alternative !== answered?.alternative) {
    const acts = alternative && withAnswer(branch.telling, alternative, ticks.map(Number)).given;
    const link = mergeLink(branch.cluster, { act: acts?.join("_") ?? null, at: ticks[card] });
    const how = { isCalm: true, isGiven: true, words: words || null, onShown: () => {} };
    if (!(await opener.open(link, how))) return;
  }
  await audience.showCard(card);
  // From here on the address bar follows the run, so that a reload returns to the same card.
  store.run.setActed(true);
  if (answer !== null) await audience.goOn();
}
