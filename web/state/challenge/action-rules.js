/** What a challenge or a “Break it, fix it, check it” lesson does about the visitor's actions. */

import { actsUpTo, comparePositions } from "../../pure/link.js";
import { branchOf, challengeOf, lessonOf } from "../store.js";

/** A move during a lesson's setup would not count. @param {import("../run/commands.js").Controls} controls */
export async function skipSetup({ store, story, seeker, wait }) {
  if (!lessonOf(store.state)) return;
  if (!store.state.story.ruling) await wait(story.judged);
  const start = store.state.story.ruling?.start ?? 0;
  const { branch, shown } = store.state.run;
  if (shown.tick < start) await seeker.go(branch, { tick: start, step: 0 });
}

/**
 * @param {import("../store.js").State} state
 * @returns {Omit<import("../story/action-rules.js").ActionRules, "lead"> | null} null outside a challenge
 */
export function challengeRules(state) {
  const branch = branchOf(state);
  if (!branch || !challengeOf(state)) return null;
  const { shown } = state.run;
  const isPast = comparePositions(shown, branch.live) < 0;
  const startsAttempt = (isPast ? actsUpTo(branch.acts, shown.tick) : branch.acts).length === 0;
  // A challenge judges and undoes whole ticks.
  return { resumes: startsAttempt || lessonOf(state) !== null, needsWholeTick: true };
}
