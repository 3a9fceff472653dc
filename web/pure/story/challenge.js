/** Types for challenges, and the progress of an attempt at the tick on screen. */

/**
 * @typedef {import("../types.js").RulingOutcome} Outcome
 * @typedef {import("../types.js").Ruling} Ruling
 * @typedef {import("../types.js").ChallengeRules} Terms
 * @typedef {{ terms: () => Terms, progress: () => import("../types.js").GoalProgress,
 *   advance: (ticks: number) => Ruling | null }} Judge
 * @typedef {{ watch: () => void, ticksLeft: (tick: number) => number, end: () => void, judged: Promise<void> }} Referee
 * @typedef {Terms & { idle: Ruling, fix: import("./attack.js").Fix | null,
 *   next: { name: string | null, title: string } | null, makeReferee: (store: any) => Referee }} Challenge
 *   idle: the judge's result for an attempt with no actions; next: the following built-in challenge; makeReferee: a factory, so that the
 *   referee's code loads on demand
 */

/**
 * The judge's result (`ruling`) covers the whole run, so this ignores everything after the shown position.
 * @param {Ruling | null} ruling
 * @param {import("../link.js").Position} shown
 * @returns {{ used: number, heldSeconds: number, verdict: Ruling | null }}
 */
export function progressAt(ruling, { tick, step }) {
  if (!ruling) return { used: 0, heldSeconds: 0, verdict: null };
  const isDecided = ruling.outcome === "invalid-challenge" || (ruling.outcome !== "no-actions" && ruling.tick <= (step > 0 ? tick - 1 : tick));
  const since = ruling.streaks.find(([from, to]) => from <= tick && tick <= to)?.[0] ?? tick;
  return {
    used: ruling.spent.findLast(([at]) => at <= tick)?.[1] ?? 0,
    heldSeconds: Math.floor((tick - since) / 100),
    verdict: isDecided ? ruling : null,
  };
}

/**
 * @param {Ruling | null} ruling
 * @param {number} tick
 * @returns {number} how far playback may go before it should pause for the verdict
 */
export function ticksToVerdict(ruling, tick) {
  return ruling && ruling.tick > tick && ["solved", "out-of-time"].includes(ruling.outcome) ? ruling.tick - tick : Number.POSITIVE_INFINITY;
}
