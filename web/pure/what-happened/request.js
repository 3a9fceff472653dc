/** What an embed of What happened asks the engine. The live view and its poster both use this. */

import { secondsText } from "../format.js";

/** @import { Frame, WhatHappened } from "../types.js" */
/** @typedef {{ until: number, question: string, group: number, looksAhead: boolean }} Request */

/**
 * @param {URLSearchParams} options an embed's
 * @param {number} to its last tick, or Infinity
 * @param {number} position the tick at which the run opens
 * @param {Pick<Frame, "groups" | "group">} frame
 * @returns {Request}
 */
export function requestOf(options, to, position, { groups, group: shown }) {
  const looksAhead = !Number.isFinite(to);
  const named = (/** @type {string | null} */ wanted) => groups.find(({ name }) => name === wanted);
  const group = named(options.get("group")) ?? named(shown);
  const question = options.get("subject")?.trim() || "run";
  return { until: looksAhead ? position : to, question, group: Number(group?.id ?? 0), looksAhead };
}

/** @param {string} question @param {WhatHappened} result */
function isAnswer(question, { subject, is_harm: isHarm, request }) {
  const [kind, tick] = question.split(".");
  if (subject === question || kind === "run" || kind === "request") return true;
  if (kind === "outage") {
    // Any tick of an outage asks for it.
    const [toldKind, from] = subject.split(".");
    return toldKind === kind && Number(from) <= Number(tick) && Number(tick) <= (request?.until ?? Infinity);
  }
  // Lost data may also be a violation of durability.
  return isHarm && kind !== "write" && (question === "loss" || subject === "loss");
}

/**
 * The engine tells the whole run if it lacks the subject, which would contradict the text around the figure.
 * @param {string} question
 * @param {WhatHappened} result
 * @returns {string} empty if the result is about the question
 */
export function subjectError(question, result) {
  if (isAnswer(question, result)) return "";
  const end = `tick ${result.until} (${secondsText(result.until)})`;
  return `subject "${question}" is not in this run up to ${end}. Remove it, or set a later to`;
}
