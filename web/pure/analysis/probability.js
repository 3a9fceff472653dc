/** Describes a failure probability estimate. */

import { secondsText } from "../format.js";

/** @typedef {import("../types.js").Sample} Sample */
/** @typedef {{ of: string, moments: Sample[], jumps: import("../types.js").Jump[] }} Estimate */

/** The outcomes that can be estimated. @type {Record<string, { clause: string, name: string }>} */
export const QUESTIONS = {
  violation: { clause: "an invariant is violated", name: "Invariant violation" },
  "new-view": { clause: "a new view starts", name: "View change" },
  "never-reply": { clause: "no client gets a reply", name: "No reply to any client" },
};

const LIKELY = 0.9;
const UNLIKELY = 0.1;

/** @param {Sample} moment */
export const shareOf = ({ came, futures }) => came.length / Math.max(1, futures);

/**
 * @param {Estimate} estimate
 * @returns {{ text: string, at: { tick: number, step: number } | null }} the conclusion, and the event that it names
 */
export function answerOf({ of, moments, jumps }) {
  const outcome = QUESTIONS[of]?.clause ?? of;
  const [jump] = jumps;
  const last = moments.at(-1);
  if (!last) return { text: "", at: null };
  if (!jump) {
    const shares = moments.map(shareOf);
    const total = `${outcome} in ${moments.flatMap(({ came }) => came).length} of ${moments.reduce((sum, { futures }) => sum + futures, 0)} reseeded runs`;
    if (Math.min(...shares) >= LIKELY) return { text: `Almost certain from the start: ${total}.`, at: null };
    if (Math.max(...shares) <= UNLIKELY) return { text: `Unlikely throughout: ${total}.`, at: null };
    const lastSample = `Reseeded at ${secondsText(last.tick)}, ${outcome} in ${countsOf(last)}.`;
    return { text: `No single moment is decisive. ${lastSample}`, at: null };
  }
  const [before, after] = [jump.before, jump.after].map((tick) => countsOf(moments.find((moment) => moment.tick === tick) ?? last));
  const [event] = jump.events;
  const [from, until] = [jump.before, jump.after].map(secondsText);
  const when = jump.after - jump.before === 1 ? `at ${until}` : `between ${from} and ${until}`;
  return {
    text: `The probability jumps ${when}${event ? ` (${event.text})` : ""}: ${outcome} in ${before} before, and in ${after} after.`,
    at: event ?? { tick: jump.after, step: 0 },
  };
}

/**
 * @param {Estimate & { isRunning: boolean, error: string }} estimate
 * @returns {string} its progress, error or conclusion
 */
export function statusOf(estimate) {
  return estimate.error || (estimate.isRunning ? `Sampling point ${estimate.moments.length + 1}…` : answerOf(estimate).text);
}

/**
 * @param {Sample} moment
 * @returns {string} `3 of 16 runs (95% CI 7–43%)`
 */
export function countsOf({ came, futures, interval }) {
  return `${came.length} of ${futures} runs (95% CI ${interval.map((share) => Math.round(share * 100)).join("–")}%)`;
}

/**
 * @param {Sample[]} moments
 * @returns {string} the text alternative of the chart
 */
export function samplesText(moments) {
  const samples = moments.map(({ tick, came, futures }) => `${secondsText(tick)}: ${came.length} of ${futures} runs`);
  return samples.join(", ") || "No samples yet";
}
