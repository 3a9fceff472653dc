/** The replicas, clients, ops and messages that a status line is about, from the fields of its source. */

import { KINDS } from "../message-kinds.js";

/** @import { Moment, Row } from "../engine-types.js" */
/** @import { Frame, Milestone } from "../types.js" */
/** @import { Mentions } from "./mentions.js" */

/**
 * @typedef {object} Source
 * @property {(number | null)[]} replicas the one that acted first
 * @property {number | null} [client]
 * @property {(number | null)[]} ops
 * @property {Row["kind"]} [message]
 */

/** A timeout is about the heartbeats that did not come. */
const HEARTBEAT = "Commit";

/** @param {Source[]} sources most important first @returns {Mentions} */
function mentionsOf(sources) {
  const nodes = sources.flatMap(({ replicas, client = null }) => [
    ...replicas.flatMap((id) => (id === null ? [] : `${id}`)),
    ...(client === null ? [] : [`c${client}`]),
  ]);
  return {
    nodes: [...new Set(nodes)],
    ops: [...new Set(sources.flatMap(({ ops }) => ops.flatMap((op) => op || [])))],
    kinds: [...new Set(sources.flatMap(({ message }) => (message ? KINDS.indexOf(message) : [])))],
  };
}

/** @param {Frame["violations"][number]} violation */
export const violationMentions = ({ replicas, op }) => mentionsOf([{ replicas, ops: [op] }]);

/** @param {Frame["diagnosis"]} diagnosis */
export function diagnosisMentions({ primary, involved, ops, phase }) {
  return mentionsOf([{ replicas: [primary, ...involved], ops, message: phase === "timeout" ? HEARTBEAT : null }]);
}

/** @param {Milestone} milestone */
export function milestoneMentions({ kind, ops, row }) {
  return mentionsOf([{ replicas: [row.replica], ops, message: kind === "timeout" ? HEARTBEAT : null }]);
}

/** @param {Moment[]} moments */
export function momentMentions(moments) {
  const sources = moments.map(({ kind, replica, others, client, op, more_ops }) => {
    const message = kind === "timeout" ? HEARTBEAT : null;
    return { replicas: [replica, ...others], client, ops: [op, ...more_ops], message };
  });
  return mentionsOf(/** @type {Source[]} */ (sources));
}

/** @param {Pick<Row, "replica" | "client" | "op" | "kind">} row */
export function rowMentions({ replica, client, op, kind }) {
  return mentionsOf([{ replicas: [replica], client, ops: [op], message: kind }]);
}
