/** How far a story is run in search of its cards or its violation. */

/** The most ticks that a story may take. */
export const STORY_TICKS_MAX = 100_000;
/** If a disabled rule causes no violation within this many ticks, it may still cause one in the quiesce phase. */
export const FAULT_PHASE_TICKS = 10_000;
/** At the same tick as in the CLI, because the random choice of replicas that stay up depends on the tick. */
export const QUIESCE_ACTION = `${FAULT_PHASE_TICKS + 1}.settle`;

/** Verdicts that end a run. */
export const FINAL_VERDICTS = new Set(["violation", "converged", "excused", "stuck", "engine-fault", "memory-limit"]);
/** Verdicts of a run in which nothing has gone wrong yet. */
export const PENDING_VERDICTS = new Set(["running", "vacuous"]);
