/** Splits the latency of a request into phases, using the events of the trace. */

import { durationText } from "../format.js";

/** @typedef {import("../types.js").EventRow} EventRow */

/**
 * @typedef {object} Breakdown the tick at which each phase ended
 * @property {number} client
 * @property {number} op
 * @property {number} sent the client first sent the request
 * @property {number} prepared a primary assigned the op
 * @property {number} committed
 * @property {number} firstReply the first Reply was sent
 * @property {number} lastReply the Reply that the client accepted was sent
 * @property {number} received
 * @property {number} attempts Requests sent until the op was prepared
 * @property {number} retries Requests sent between the first Reply and the last
 * @property {boolean} isReplyLost the network dropped the first Reply
 * @property {boolean} hasViewChange another primary committed the op
 * @property {Set<string | null>} requests the packets that carried the request
 */

/**
 * @param {EventRow} reply the event in which the client accepted the reply
 * @param {EventRow[]} trace
 * @returns {Breakdown | null} null if the request has no op, or the trace does not cover all of it
 */
export function breakdownOf(reply, trace) {
  const { client, op, group, waited_ticks: latency } = reply;
  if (client === null || op === null || latency === null) return null;
  const sent = reply.tick - latency;
  const rows = trace.filter((row) => row.tick >= sent && row.number < reply.number && row.group === group);
  const requests = rows.filter((row) => row.kind === "Request" && row.from === `c${client}` && row.fate === null);
  if (!trace.some((row) => row.tick < sent) && requests[0]?.tick !== sent) return null;

  // The event for executing an op also names the client. Unlike the event for preparing it, that one has a view.
  const prepares = rows.filter((row) => row.class === "replication" && row.client === client && row.op === op && row.view === null);
  const commit = rows.find((row) => (row.commit ?? 0) >= op && row.number > (prepares[0]?.number ?? Infinity));
  if (!commit) return null;
  // A deposed primary can assign the same op to a retry.
  const candidates = prepares.filter((row) => row.number < commit.number);
  const prepare = candidates.findLast((row) => row.replica === commit.replica) ?? candidates.at(-1);

  const replies = rows.filter((row) => row.kind === "Reply" && row.op === op && row.to === `c${client}` && row.number > commit.number);
  const delivered = replies.findLast((row) => row.fate === "delivered");
  const first = replies.find((row) => row.fate === null);
  // A duplicated packet has the same `cause` as the original.
  const last = replies.find((row) => row.fate === null && row.cause === delivered?.cause);
  if (!prepare || !first || !last) return null;

  const attemptsBetween = (/** @type {number} */ from, /** @type {number} */ to) => {
    const causes = new Set(requests.map(({ cause }) => cause ?? -1));
    return [...causes].filter((cause) => cause >= from && cause < to).length;
  };
  return {
    client,
    op,
    sent,
    prepared: prepare.tick,
    committed: commit.tick,
    firstReply: first.tick,
    lastReply: last.tick,
    received: reply.tick,
    attempts: attemptsBetween(rows[0]?.number ?? 0, prepare.number),
    retries: attemptsBetween(first.number, last.number),
    isReplyLost: replies.some((row) => row.packet === first.packet && row.fate !== null && row.fate !== "delivered"),
    hasViewChange: prepare.replica !== commit.replica,
    requests: new Set(requests.map(({ packet }) => packet)),
  };
}

/**
 * @param {Breakdown} breakdown
 * @returns {{ ticks: number, text: string }[]} the phases that took any time; they add up to the latency
 */
export function phasesOf({ sent, prepared, committed, firstReply, lastReply, received, attempts, retries, isReplyLost, hasViewChange }) {
  const retried = retries === 0 ? "" : ` (${retries} ${retries === 1 ? "retry" : "retries"})`;
  return [
    { ticks: prepared - sent, text: `until a primary prepared it${attempts > 1 ? ` (${attempts} attempts)` : ""}` },
    { ticks: committed - prepared, text: hasViewChange ? "to commit across a view change" : "to reach a quorum" },
    { ticks: firstReply - committed, text: "from commit to the first Reply" },
    { ticks: lastReply - firstReply, text: `to recover from a ${isReplyLost ? "lost" : "delayed"} Reply${retried}` },
    { ticks: received - lastReply, text: "to deliver the Reply" },
  ].filter(({ ticks }) => ticks > 0);
}

/**
 * @param {Breakdown} breakdown
 * @returns {string} `10 ms until a primary prepared it, 80 ms to reach a quorum, …`
 */
export function phasesText(breakdown) {
  return phasesOf(breakdown)
    .map(({ ticks, text }) => `${durationText(ticks)} ${text}`)
    .join(", ");
}

/** @param {Breakdown} breakdown */
export function breakdownText(breakdown) {
  const { client, op, sent, received } = breakdown;
  return `C${client} waited ${durationText(received - sent)} for op ${op}: ${phasesText(breakdown)}.`;
}
