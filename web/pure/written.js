/** Describes the progress of a write that the user triggered: queued, in flight, in the log, acknowledged or lost. */

import { listText } from "./format.js";

/** @typedef {import("./types.js").Frame} Frame */
/** @typedef {import("./types.js").EventRow} EventRow */
/**
 * @typedef {{ client: number, group: string, session: number, number: number }} Request
 *   identifies a request by its client's session and request number
 */

/**
 * @param {string} act `731.write.c0.queued`
 * @returns {{ client: number, group: string } | null} the client and group of a write action; null for other actions
 */
export function writerOf(act) {
  const found = /^\d+\.(?:write\.c(\d)|send\.c(\d)\.[^.]+)/.exec(act);
  return found ? { client: Number(found[1] ?? found[2]), group: /\.(meta|g\d+)\b/.exec(act.slice(found[0].length))?.[1] ?? "g0" } : null;
}

/**
 * @param {string} act
 * @param {Frame} frame at the tick of the action
 * @returns {Request | null} null if the client had no session yet, and so no request numbers
 */
export function requestOf(act, frame) {
  const writer = writerOf(act);
  const client = frame.clients.find(({ id }) => id === writer?.client);
  if (!writer || !client || frame.group !== writer.group || client.session === 0) return null;
  return { ...writer, session: client.session, number: client.request + client.queued };
}

/**
 * @param {Request} request
 * @param {Frame} frame
 * @param {EventRow[]} rows the recent events
 * @returns {{ title: string, text: string } | null} null if the client has since started another session
 */
export function describeWrite(request, frame, rows) {
  const client = frame.clients.find(({ id }) => id === request.client);
  if (!client || frame.group !== request.group || client.session !== request.session) return null;
  const who = `C${client.id}`;
  if (client.request < request.number) {
    return { title: "The write is queued.", text: `${who} sends one request at a time and is still waiting for an earlier reply.` };
  }
  if (client.request > request.number || client.state !== "waiting") {
    const isLost = frame.data.writes.findLast(({ by }) => by === "person")?.state === "lost";
    if (isLost) return { title: "The write is lost.", text: `${who} had the reply, but the log went on without the write.` };
    return { title: "The write is acknowledged.", text: `${who} has the reply. Crash the primary to see whether the write survives.` };
  }
  const holders = holdersOf(client, frame, rows);
  if (holders.length > 0) {
    const has = holders.length === 1 ? "has" : "have";
    const text = `${listText(holders.map((id) => `R${id}`))} ${has} it, ${holders.length} of ${frame.replica_count}. ${who} is waiting for the reply.`;
    return { title: "The write is in the log.", text };
  }
  const target = frame.replicas[client.target];
  const outcome = !target?.up
    ? `, which is down. After a timeout it retries on ${frame.retries_to_all ? "all replicas" : "the next replica"}.`
    : target.primary
      ? ", the primary."
      : " and is waiting for the reply.";
  return { title: "The write is in flight.", text: `${who} sent it to R${client.target}${outcome}` };
}

/**
 * @param {import("./types.js").Client} client
 * @param {Frame} frame
 * @param {EventRow[]} rows
 * @returns {number[]} the replicas that have the client's pending request on disk
 */
function holdersOf({ id, since_tick: since }, { group, replicas, replica_count: count }, rows) {
  const prepare = rows.findLast((row) => row.is_prepare && row.client === id && row.group === group && row.tick >= (since ?? 0));
  if (!prepare) return [];
  const isRequestEntry = (/** @type {import("./types.js").LogEntry} */ { op, view, state }) =>
    op === prepare.op && view !== null && view % count === prepare.replica && (state === "prepared" || state === "committed");
  return replicas.filter(({ log }) => log.some(isRequestEntry)).map((replica) => replica.id);
}
