/**
 * Decides which predictions (from running a copy of the run ahead) a frame needs, how long they stay valid, and what they say about each
 * replica.
 */

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Question} Question
 * @typedef {import("../types.js").Outlook} Outlook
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
export function situationOf(frame) {
  return [frame.diagnosis.view, frame.diagnosis.quorum.length > 0, ...lastingFaults(frame)].join();
}

/** @param {Frame} frame @returns {string[]} their labels */
export const lastingFaults = ({ active_faults: faults }) =>
  faults.filter(({ kind }) => kind !== "random-clog" && kind !== "random-hold").map(({ label }) => label);

/**
 * @param {Frame} frame
 * @param {Forecast} forecast
 * @returns {Outlook[]} by replica, or none
 */
export function outlooksOf({ outlooks, diagnosis }, { sides }) {
  return diagnosis.phase === "no-quorum" || !sides?.outlooks.length ? outlooks : sides.outlooks;
}
