/** Labels for log entries, the choice of log columns, and the actions that send a message and read it back. */

/** @typedef {import("./types.js").RequestState} RequestState */
/** @typedef {import("./types.js").EntryLabel} EntryLabel */
/** @typedef {import("./types.js").WriteFrame} Write */
/** @typedef {import("./types.js").ReadFrame} Read */
/** @typedef {import("./types.js").DataFrame} Data */

/** @typedef {{ client: number, request: number, text?: string | null | undefined, hands_over_to?: number[] | undefined }} NamedEntry */

/** The op that ends a configuration, where only its number is known. @type {NamedEntry} */
export const HANDOVER = { client: 0, request: 0, hands_over_to: [] };

/** @param {NamedEntry} entry */
export const isHandover = (entry) => entry.hands_over_to !== undefined;

/**
 * An op's name, in the drawing and in every table. It uses only what an entry's header tells, since a view change lists no bodies.
 * @param {NamedEntry} entry
 * @returns {string} the message that a user wrote, `C1 #4`, `C1 joins` or `handover`
 */
export function entryName(entry) {
  const { client, request, text } = entry;
  if (isHandover(entry)) return "handover";
  return text ?? `C${client} ${request === 0 ? "joins" : `#${request}`}`;
}

/** @param {NamedEntry} entry @returns {{ word: string, shortWord: string }} its name, and one for a narrow tile */
export function entryWords(entry) {
  const word = entryName(entry);
  const isRegistration = entry.request === 0 && !entry.text && !isHandover(entry);
  return { word, shortWord: isRegistration ? "joins" : word };
}

/**
 * @param {EntryLabel} label
 * @returns {string}
 */
export function fullLabel({ kind, client, request, text, hands_over_to: members }) {
  if (members) return `the handover to ${members.map((id) => `R${id}`).join(", ")}`;
  if (request === 0) return `C${client}'s session registration`;
  return `C${client}'s request #${request}, ${kind}${text === undefined ? "" : ` “${text}”`}`;
}

/**
 * Chooses the ops that a short log shows: the newest ops, preceded by older pinned ops. By default, those get at most half of the columns.
 * @param {number} newest
 * @param {number} count
 * @param {number[]} pinned most important first
 * @param {number} pinnedMax
 * @returns {number[]} ascending
 */
export function logColumns(newest, count, pinned, pinnedMax = Math.floor(count / 2)) {
  const ops = new Set([...new Set(pinned)].slice(0, pinnedMax));
  for (let op = Math.max(newest, count); ops.size < count; op--) ops.add(op);
  return [...ops].sort((a, b) => a - b);
}

/**
 * Hex-encodes the text, so that any character is safe. The engine shortens it to plain text in URLs where it can.
 * @param {number} client
 * @param {string} text
 * @returns {string}
 */
export function sendAction(client, text) {
  const digits = Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0"));
  return `send.c${client}.hex.${digits.join("")}`;
}

/** @param {Write} write @returns {RequestState | "queued"} */
export const writeState = ({ state, stage }) => (stage === "queued" ? stage : state);

/** A shorter wait for a reply is ordinary latency. */
export const LONG_WAIT_TICKS = 20;

/** What a client can know of its write: not whether a replica has stored, truncated or lost it. @param {Write} write */
export function clientStatus(write) {
  const state = writeState(write);
  if (state === "pending") return "waiting";
  return state === "lost" ? "acknowledged" : state;
}

/**
 * @param {import("./types.js").Frame} frame
 * @returns {Write | undefined} the word that the visitor's own client is sending, or else its last one
 */
export function ownWrite({ data, own_client: own }) {
  const words = data.writes.filter(({ client, text }) => client === own && text !== null);
  return words.find(({ state }) => state === "pending") ?? words.at(-1);
}
