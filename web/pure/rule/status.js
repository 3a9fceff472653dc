/** The headline of a rule's check, and the sentence below it. */

import { countText } from "../format.js";

/** @import { RuleFailure, RuleOutcome, RuleProgress } from "../types.js" */

/**
 * @param {{ progress: RuleProgress | null, outcome: RuleOutcome | null, isRunning: boolean, error: string }} check
 * @returns {{ headline: string, sentence: string }}
 */
export function checkStatus({ progress, outcome, isRunning, error }) {
  if (error) return { headline: progress ? "The check has no verdict" : "The check could not run", sentence: error };
  if (outcome?.kind === "passed") return { headline: "Your rule passed", sentence: "The simulator could not break it." };
  if (outcome) return { headline: outcome.failure.headline, sentence: whatBrokeIt(outcome.failure, progress) };
  if (isRunning) return { headline: "Checking your rule…", sentence: activity(progress) };
  const found = progress?.is_shrinking ? "A run broke your rule. Check again to see it." : "There is no verdict yet.";
  return { headline: "You stopped the check", sentence: found };
}

/** @param {RuleProgress | null | undefined} progress @returns the stage after the seeds, which only some rules get */
export function sizedStep(progress) {
  const steps = progress?.steps ?? [];
  return steps.at(-2)?.stage === "seeds" ? steps.at(-1) : undefined;
}

/** @param {RuleProgress | null} progress */
function activity(progress) {
  if (progress?.is_shrinking) return "A run broke it. Removing the faults that do not matter.";
  if (!progress?.seeds_passed || sizedStep(progress)) return "Running the listed cases.";
  return `${countText(progress.seeds_passed)} of ${countText(progress.seeds)} seeds have passed.`;
}

/** @param {RuleFailure} failure @param {RuleProgress | null} progress */
function whatBrokeIt({ stage, seed }, progress) {
  if (stage === "seeds") return `It passes every scripted case. Seed ${seed} breaks it.`;
  if (sizedStep(progress)) return "It passes every seed. A run that is sized to its constants breaks it.";
  if (stage === "attack") return "It does not survive the first run.";
  const hasAttack = progress?.steps[0].stage === "attack";
  return hasAttack ? "It survives the first run, but another gets past it." : "A scripted case breaks it.";
}
