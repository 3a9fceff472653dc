/** What a client has seen: the fate of its writes, how long it has waited, and what its read returned. */

import { LONG_WAIT_TICKS } from "../data.js";

/** @import { Frame, ReadFrame, WriteFrame } from "../types.js" */
/** @import { Report } from "./types.js" */

/** @param {WriteFrame} write */
function nameOf({ text, op }) {
  if (text) return `“${text}”`;
  return op ? `op ${op}` : "request";
}

/** @param {Frame} frame @param {number} id @param {string[]} quoted words @returns {Report[]} at most two lines */
export function reportsOf(frame, id, quoted) {
  const { read } = frame.data;
  const writes = frame.data.writes.filter(({ client, state }) => client === id && state !== "unknown");
  const named = writes.filter(({ text }) => quoted.includes(text ?? ""));
  const acked = acknowledged(named.length > 0 ? named : writes);
  const pending = writes.find(({ state }) => state === "pending");
  const lost = writes.find(({ state }) => state === "lost");
  if (read?.client === id && (read.is_sent || read.texts) && writes.every(({ tick }) => tick <= read.tick)) {
    if (read.state === "pending" && !read.texts) return waiting(frame, id, "a read");
    return [...acked, ...readResult(frame, read)].slice(-2);
  }
  if (lost) return [...acknowledged([lost]), { wordings: ["but lost"], isHarm: true }];
  if (pending?.stage === "queued") return [{ wordings: [`${nameOf(pending)} queued`] }];
  if (pending) return waiting(frame, id, nameOf(pending));
  const { state, request } = frame.clients[id];
  return state === "waiting" && writes.length === 0 ? waiting(frame, id, `request #${request}`) : acked;
}

/** @param {WriteFrame[]} writes @returns {Report[]} */
function acknowledged(writes) {
  const names = writes.filter(({ state }) => state !== "pending").map(nameOf);
  if (names.length === 0) return [];
  const all = names.join(", ");
  const brief = names.length > 2 ? `${names.length} writes` : names.at(-1);
  return [{ wordings: [`${all} acknowledged`, `${all} acked`, `${brief} acknowledged`, `${brief} acked`] }];
}

/** @param {Frame} frame @param {number} id @param {string} name of its request @returns {Report[]} */
function waiting({ clients, tick }, id, name) {
  const { since_tick: since, attempts } = clients[id];
  const ticks = tick - (since ?? tick);
  const time = `${(ticks / 100).toFixed(1)} s`;
  const wait = ticks < LONG_WAIT_TICKS ? "no reply yet" : `no reply for ${time}`;
  return [{ wordings: [`${attempts > 1 ? "retrying" : "sent"} ${name}`] }, { wordings: [wait] }];
}

/** @param {Frame} frame @param {ReadFrame} read @returns {Report[]} */
function readResult({ data }, { texts, replica, missed }) {
  if (!texts) return [{ wordings: ["read failed"] }];
  const missing = data.writes.filter(({ id }) => missed.includes(id));
  const isSentOnce = (/** @type {string} */ word) => data.writes.filter(({ text }) => text === word).length === 1;
  const isDoubled = texts.some((word, index) => texts.indexOf(word) < index && isSentOnce(word));
  const verb = replica === null ? "read" : `read R${replica}`;
  const lists = [texts.map((word) => `“${word}”`).join(", "), texts.join(", "), `${texts.length} writes`];
  const wordings = lists.slice(0, texts.length > 2 ? 3 : 2).map((list) => `${verb}: ${list || "empty"}`);
  const result = { wordings, isHarm: isDoubled || missing.length > 0 };
  if (missing.length === 0) return [result];
  const names = missing.length > 1 ? `${missing.length} writes` : nameOf(missing[0]);
  return [result, { wordings: [`${names} missing`], isHarm: true }];
}
