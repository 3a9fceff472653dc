/** Plays a card that waits for the reader as someone would who presses only its buttons. */

import { isWalkthrough, OUTCOME_TICKS } from "../../pure/story/outcomes.js";
import { eachTick } from "../../sim/replay.js";

/** @import { StoryQuestion } from "../../pure/types.js" */
/** @import { Sim } from "../../sim/engine.js" */

/**
 * Performs `actions`, then presses the first button of each outcome that pauses, once. Throws if an action is rejected.
 * @param {Sim} sim at the card's tick
 * @param {StoryQuestion} question
 * @param {string[]} actions
 * @param {() => boolean} isWanted
 * @returns {Promise<{ acts: string[], isAnswered: boolean }>} acts: with their ticks; isAnswered: an outcome held
 */
export async function walkThrough(sim, question, actions, isWanted) {
  const askedAt = sim.tick();
  const pressed = new Set();
  const acts = [];
  const due = [...actions];
  let isAnswered = false;
  const step = () => {
    sim.advanceTicks(1);
    const chosen = sim.outcome(question.conditions, askedAt);
    if (!chosen) return true;
    isAnswered = true;
    const { pauses, invites } = question.outcomes[chosen.index];
    if (!pauses || invites.length === 0 || pressed.has(chosen.index)) return isWalkthrough(question);
    pressed.add(chosen.index);
    due.push(...invites[0].act.split("_"));
    return false;
  };
  while (due.length > 0) {
    acts.push(...due.splice(0).map((action) => sim.act(action).act));
    await eachTick(1, OUTCOME_TICKS, step, isWanted);
  }
  return { acts, isAnswered };
}
