/** The budget, time limit and hold of a challenge or lesson, as its card states them. */

import { counted, durationText } from "../format.js";
import { progressAt } from "./challenge.js";

/** @import { Position } from "../link.js" */
/** @import { Ruling, Telling } from "../types.js" */
/** @import { Challenge } from "./challenge.js" */

const TICKS_PER_SECOND = 100;

/** @param {Telling} story */
const hasTimeLimit = (story) => (story?.challenge_fields ?? []).some(({ name }) => name === "time limit");

/**
 * @param {Telling} story
 * @param {Ruling | null} ruling
 * @param {Position} shown
 * @returns {[string, string][]} the name and the state of each limit that the story sets
 */
export function limitsAt(story, ruling, shown) {
  const { budget, hold_ticks: holdTicks, idle } = /** @type {Challenge} */ (story.challenge);
  const { used, heldSeconds } = progressAt(ruling, shown);
  /** @type {[string, string][]} */
  const limits = [];
  if (budget.max !== null) limits.push(["Budget:", `at most ${counted(budget.max, budget.unit)}, ${used} used`]);
  // An attempt without actions is judged when the time is up.
  if (hasTimeLimit(story) && idle.outcome === "no-actions") {
    const ticksLeft = idle.tick - Math.max(shown.tick, idle.start);
    const left = ticksLeft > 0 ? `${Math.ceil(ticksLeft / TICKS_PER_SECOND)} s left` : "none left";
    limits.push(["Time limit:", `${durationText(idle.tick - idle.start)}, ${left}`]);
  }
  if (holdTicks > 1) limits.push(["Hold the goal for:", `${durationText(holdTicks)}, ${heldSeconds} s so far`]);
  return limits;
}

/** @param {Telling} story @param {Ruling | null} ruling @param {Position} shown */
export function isOutOfTime(story, ruling, shown) {
  // The judge has no verdict on an attempt without actions, although none can succeed any more.
  if (ruling?.outcome === "no-actions") return hasTimeLimit(story) && shown.tick >= ruling.tick;
  return progressAt(ruling, shown).verdict?.outcome === "out-of-time";
}

/**
 * @param {Telling} story
 * @param {Ruling | null} ruling
 * @param {Position} shown
 * @returns {{ title: string, reason: string, advice: string } | null} the limit that the attempt has exceeded
 */
export function exceededLimit(story, ruling, shown) {
  const { verdict, used } = progressAt(ruling, shown);
  const { budget } = /** @type {Challenge} */ (story.challenge);
  if (verdict?.outcome === "over-budget") {
    const reason = `You used ${counted(used, budget.unit)}, and the limit is ${budget.max}.`;
    return { title: "Over budget", reason, advice: "Undo your last move, or start again." };
  }
  if (!isOutOfTime(story, ruling, shown)) return null;
  const reason = "The time limit passed before the goal was reached.";
  return { title: "Out of time", reason, advice: "Start again, and pause while you think." };
}
