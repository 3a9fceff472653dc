/** Finds the answer that a URL's actions stand for, reads the facts of a decision, and opens the run of a chosen answer. */

import { actsOf, mergeLink } from "../../pure/link.js";
import { withAnswer, withAnswerIn } from "../../pure/story/alternatives.js";
import { alternativesAt } from "../../pure/story/chosen-answer.js";
import { rulesOf } from "../../pure/story/consequences.js";
import { knowledgeOf } from "../../pure/story/knowledge.js";
import { decisionAt, isWithoutRules } from "../../pure/story/playback.js";
import { branchOf } from "../store.js";
import { playAhead, StoryLookahead } from "./lookahead.js";
import { goOn, goToCard } from "./moves.js";

/** @import { Knowledge } from "../../pure/story/knowledge.js" */
/** @import { SourceLine, Telling } from "../../pure/types.js" */
/** @import { Sim } from "../../sim/engine.js" */
/** @import { Controls } from "../run/commands.js" */

/**
 * @typedef {object} DecisionFacts
 * @property {number} tick
 * @property {Knowledge | null} knowledge
 * @property {Map<number, { bug: SourceLine, rule: SourceLine | null }>} sources by answer that disables a rule: the
 *   line of the planted bug, and that of the rule
 */

/** How long after a decision its rule may first take effect. */
const EFFECT_TICKS_MAX = 1000;

export { withAnswer };

/** @param {Sim} copy at the decision, which this runs on @param {Telling} story @param {number} card @returns {DecisionFacts} */
export function factsOf(copy, story, card) {
  const tick = copy.tick();
  const knowledge = knowledgeOf(copy, story, card);
  const mutating = alternativesAt(story, card).filter((each) => rulesOf(each).length > 0);
  const actions = mutating.flatMap((each) => each.actions).sort(([a], [b]) => a - b);
  copy.plan(actions.map(([delay, action]) => `${tick + delay}.${action}`));
  const sources = new Map();
  for (let ticks = 0; ticks < EFFECT_TICKS_MAX && sources.size < mutating.length; ticks++) {
    const from = copy.eventCount();
    copy.advanceTicks(1);
    for (const { number } of copy.moments(from, ["mutation"], { allGroups: true })) {
      const { mutation, source: bug, rule_source: rule } = copy.eventDetail(number) ?? {};
      // An answer's further rules only set the scene.
      for (const each of mutating) if (rulesOf(each)[0] === mutation) sources.set(each.answer, { bug, rule });
    }
  }
  return { tick, knowledge, sources };
}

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
 * @param {Controls} controls
 * @param {number} card
 * @param {number | null} answer its index, to play on with it; null to ask again
 * @returns {Promise<boolean>} whether it got there
 */
export async function decide(controls, card, answer) {
  const { store, story, runs } = controls;
  const branch = branchOf(store.state);
  // An earlier command may have opened another story.
  if (!branch?.telling || decisionAt(branch.telling, card) !== card) return false;
  const ticks = await Promise.all(Array.from({ length: card + 1 }, (_, each) => story.findCard(each)));
  if (ticks.includes(null)) return false;
  const { answered, alternatives, words } = branch.telling;
  const alternative = alternatives?.find((each) => each.card === card && each.answer === answer);
  if (alternative !== answered?.alternative) {
    const acts = alternative && withAnswer(branch.telling, alternative, ticks.map(Number)).given;
    const link = mergeLink(branch.cluster, { act: acts?.join("_") ?? null, at: ticks[card] });
    const how = { isCalm: true, isGiven: true, words: words || null, onShown: () => {} };
    if (!(await runs.open(link, how))) return false;
  }
  await goToCard(controls, card);
  // From here on the address bar follows the run, so that a reload returns to the same card.
  store.run.setActed(true);
  if (answer !== null) await goOn(controls);
  return true;
}
