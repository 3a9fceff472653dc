/**
 * Decides which predictions (from running a copy of the run ahead) a frame needs, how long they stay valid, and what they say about each
 * replica.
 */

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Question} Question
 * @typedef {import("./sides.js").Outlook} Outlook
 * @typedef {Partial<Record<Question, import("../types.js").Prediction>>} Forecast the predictions that are valid for a frame
 */

/** @param {Frame} frame @param {boolean} isSplit whether a network partition is drawn @returns {Question[]} most urgent first */
export function questionsFor({ diagnosis }, isSplit) {
  /** @type {[Question, boolean][]} */
  const questions = [
    ["sides", isSplit && diagnosis.phase !== "no-quorum"],
    ["timeline", diagnosis.phase !== "no-quorum"],
    ["remedy", diagnosis.is_stalled && diagnosis.undo.length > 0],
  ];
  return questions.flatMap(([question, isNeeded]) => (isNeeded ? [question] : []));
}

/** @param {Frame} frame @returns {string} a cache key: the `sides` and `remedy` predictions are valid while it stays the same */
export function situationOf({ diagnosis, active_faults: faults }) {
  const lasting = faults.filter(({ kind }) => kind !== "random-clog" && kind !== "random-hold");
  return [diagnosis.view, diagnosis.quorum.length > 0, ...lasting.map(({ label }) => label)].join();
}

/**
 * @param {Frame} frame
 * @param {Forecast} forecast
 * @param {boolean} [isDraft] whether the partition is only a preview, which the engine's diagnosis does not cover
 * @returns {Outlook[]} by replica
 */
export function outlooksOf({ replicas, diagnosis }, { sides }, isDraft = false) {
  // If that side already has a primary with a quorum, the predicted view change may not happen.
  const hasPrimary = !isDraft && diagnosis.quorum.length > 0 && sides?.electing.includes(diagnosis.primary);
  return replicas.map(({ id }) => {
    if (!isDraft && diagnosis.phase === "no-quorum") return "no-quorum";
    if (sides?.committing.includes(id)) return "commits";
    if (sides?.electing.includes(id)) return hasPrimary ? "quorum" : "elects";
    if (sides?.unreached.includes(id)) return "unreached";
    if (diagnosis.may_miscount && (isDraft || !diagnosis.quorum.includes(id))) return "miscounts";
    if (sides?.is_complete) return "stalls";
    return !isDraft && diagnosis.quorum.includes(id) ? "quorum" : "unknown";
  });
}
