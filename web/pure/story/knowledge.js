/** What a replica knows at a decision. The engine supplies every value, and the card selects those that matter. */

import { entryName } from "../data.js";
import { deciderAt } from "../focus/card.js";
import { capitalised, counted, listText, secondsText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { viewText } from "../views.js";
import { NO_MARKS } from "./marks.js";
import { pictureCueAt } from "./picture-cue.js";
import { markedAt, subjectAt } from "./playback.js";
import { decisionMarksInProse } from "./prose-marks.js";

/** @import { CardMark, MessageFacts, PayloadEntry, ReplicaFrame, Sequence } from "../engine-types.js" */
/** @import { Details, Frame, LogEntry, Packet, Telling, ViewChangeTable } from "../types.js" */

/**
 * @typedef {object} Source a run that is at the decision
 * @property {() => Frame} frame
 * @property {(groups: Frame["groups"]) => Packet[]} packets
 * @property {(kind: string, name: string) => Details | null} details
 * @property {(view: number) => ViewChangeTable | null} viewChange
 * @property {(replica: number, ops: number[]) => LogEntry[] | null} logEntries
 * @property {(from: number, until: number, hasHeartbeats: boolean) => Sequence} sequence
 * @typedef {"committed" | "held" | "absent" | "damaged"} TileState
 * @typedef {{ op: number, word: string, view: number | null, state: TileState }} Tile
 * @typedef {{ name: string, tiles: Tile[], view?: string | undefined }} Row
 * @typedef {{ op: number, name: string }} Column one op, or a range that starts with it
 * @typedef {[name: string, value: string]} Fact
 * @typedef {object} Knowledge
 * @property {string} summary
 * @property {Column[]} columns
 * @property {Row[]} rows
 * @property {string} compared the heading of the rows' views; empty if they do not matter
 * @property {Fact[]} facts
 * @typedef {MessageFacts & { sender: string, entries: PayloadEntry[] }} Message
 * @typedef {{ run: Source, frame: Frame, self: ReplicaFrame }} Standpoint
 */

const COLUMNS_MAX = 4;
/** @type {Pick<Tile, "word" | "state">} */
const STORED = { word: "stored", state: "held" };
/** @type {Record<string, typeof STORED>} */
const GAPS = {
  damaged: { word: "unreadable", state: "damaged" },
  header: { word: "header only", state: "absent" },
  missing: { word: "missing", state: "absent" },
};
/** The messages that carry log entries, and what their rows are called. @type {Record<string, string>} */
const CARRIERS = { DoViewChange: "log", Prepare: "Prepare", RepairPrepare: "repair" };

/** @param {number} first @param {number} last */
const opsText = (first, last) => (first === last ? `op ${first}` : `ops ${first} to ${last}`);

/** @param {Message} message */
const lastOp = ({ entries }) => entries.at(-1)?.op ?? 0;

/**
 * @param {Source} run
 * @param {Telling} story
 * @param {number} card
 * @returns {Knowledge | null} null if the reader chooses a fault or a task, and so is no replica
 */
export function knowledgeOf(run, story, card) {
  const frame = run.frame();
  const { ops, kinds } = subjectAt(story, card) ?? NO_MARKS;
  const self = frame.replicas[deciderAt(story, card) ?? -1];
  const { marks } = markedAt(story, card);
  const shows = marks ? (marks.shows ?? []) : decisionMarksInProse(story.cards[card - 1]);
  // A picture of its tasks already shows what it knows.
  if (!self?.up || pictureCueAt(story, card)) return null;

  const standpoint = { run, frame, self };
  const messages = arriving(standpoint, kinds);
  const hasNewLog = messages.some(({ kind }) => kind === "StartView");
  const summary = hasNewLog ? roleText(standpoint) : `${roleText(standpoint)} ${commitText(self)}`;
  const isRange = Math.max(...ops) - Math.min(...ops) >= COLUMNS_MAX;
  if (isRange && shows.includes("repair")) return { summary, ...repairTable(standpoint, messages) };
  return { summary, ...entryTable(standpoint, messages, ops, shows) };
}

/**
 * @param {Standpoint} standpoint
 * @param {Message[]} messages
 * @param {number[]} ops that the card names
 * @param {CardMark[]} shows
 * @returns {Omit<Knowledge, "summary">}
 */
function entryTable(standpoint, messages, ops, shows) {
  const { run, self } = standpoint;
  const theirs = [...reportedLogs(standpoint), ...carriedEntries(messages)];
  const columns = columnsOf(ops, [...self.log, ...theirs.flatMap(({ tiles }) => tiles)]);
  const facts = messages.flatMap((message) => messageFacts(standpoint, message));
  if (shows.includes("acks") || shows.includes("quorum")) facts.push(...ackFacts(standpoint, columns));
  const hasCache = shows.includes("page cache");
  if (hasCache || shows.includes("memory")) {
    return { columns, rows: [...theirs, ...storageRows(standpoint, hasCache)], compared: "", facts };
  }
  // A Prepare is compared with the replica's view, and a log with the view in which its own was last up to date.
  const isPrepare = messages.some(({ kind }) => kind === "Prepare");
  const view = `view ${viewText(isPrepare ? self.view : self.log_view)}`;
  const heading = isPrepare ? "belongs to" : "log from";
  const held = columns.map(({ op }) => op).filter((op) => op <= self.head);
  const own = { name: "Your log", tiles: run.logEntries(self.id, held)?.map(ownTile) ?? [], view };
  const viewsDiffer = theirs.some((row) => row.view !== view) || messages.some(({ kind }) => kind === "StartView");
  return { columns, rows: [...theirs, own], compared: viewsDiffer ? heading : "", facts };
}

/** @param {Standpoint} standpoint */
function roleText({ frame, self: { id, status, view } }) {
  const isPrimary = frame.views[id].primary === id;
  /** @type {Record<string, string>} */
  const roles = {
    normal: isPrimary ? "the primary of" : "a backup in",
    "view-change": isPrimary ? "the next primary, for" : "changing to",
  };
  return `You are ${roles[status] ?? "recovering, last in"} view ${viewText(view)}.`;
}

/** @param {ReplicaFrame} replica */
function commitText({ commit_max, head }) {
  if (commit_max === 0) return "You know of no committed op.";
  const committed = `${capitalised(opsText(1, commit_max))} ${commit_max === 1 ? "is" : "are"} committed.`;
  return head > commit_max ? `${committed} Nothing tells you whether a later op is.` : committed;
}

/** @param {number[]} named @param {{ op: number }[]} held for a card that names no op @returns {Column[]} */
function columnsOf(named, held) {
  const ops = [...new Set(named.length > 0 ? named : held.map(({ op }) => op))].sort((a, b) => a - b);
  return ops.slice(-COLUMNS_MAX).map((op) => ({ op, name: `op ${op}` }));
}

/** Damage on disk goes unnoticed while the entry is in memory. @param {LogEntry} entry @returns {Tile} */
function ownTile({ op, view, label, state, damaged }) {
  if (label) return { op, view, word: entryName(label), state: state === "committed" ? state : "held" };
  if (state === "committed") return { op, view, word: "executed", state };
  if (damaged) return { op, view, ...GAPS.damaged };
  return { op, view, ...(GAPS[state] ?? GAPS.missing) };
}

/** @param {Omit<PayloadEntry, "lacks_body">} entry @param {boolean} lacksBody @returns {Tile} */
function reportedTile(entry, lacksBody) {
  const place = { op: entry.op ?? 0, view: entry.view };
  if (lacksBody) return { ...place, ...GAPS.header };
  return { ...place, word: entryName(entry), state: "held" };
}

/**
 * @param {Standpoint} standpoint
 * @param {number[]} kinds those that the card names
 * @returns {Message[]} one for each sender, kind and view, with the entries of all such packets
 */
function arriving({ run, frame, self }, kinds) {
  /** @type {Map<string, Message>} */
  const messages = new Map();
  for (const { key, kind, from, to, isHeld, group } of run.packets(frame.groups)) {
    const link = frame.links.find((each) => each.from === from && each.to === to);
    const isMoving = !isHeld || link?.clogged_until === frame.tick + 1;
    const isArriving = to === `${self.id}` && group === frame.group && isMoving && kinds.includes(kind);
    const facts = isArriving && run.details("message", key)?.message;
    if (!facts) continue;
    const batch = [from, kind, facts.view].join();
    const message = messages.get(batch) ?? { ...facts, sender: nodeLabel(from), entries: [] };
    message.entries.push(...(frame.payloads.find(({ packets }) => packets.includes(key))?.entries ?? []));
    messages.set(batch, message);
  }
  return [...messages.values()];
}

/** @param {Message[]} messages @returns {Row[]} */
function carriedEntries(messages) {
  return messages
    .filter(({ kind }) => kind in CARRIERS)
    .map(({ kind, sender, view, log_view, entries }) => ({
      name: `${sender}’s ${CARRIERS[kind]}`,
      tiles: entries.map((entry) => reportedTile(entry, entry.lacks_body)),
      view: `view ${viewText(log_view ?? view ?? 0)}`,
    }));
}

/** @param {Standpoint} standpoint @returns {Row[]} the logs that the next primary has received */
function reportedLogs({ run, self }) {
  const table = run.viewChange(self.view);
  if (table?.primary !== self.id || table.progress !== "in-progress") return [];
  return table.rows.flatMap(({ log_view, cells }, sender) => {
    if (sender === self.id || cells.length === 0) return [];
    const tiles = cells.flatMap(({ entry, vote }) => {
      const lacksBody = vote === "nack" || vote === "abstain";
      return entry ? reportedTile(entry, lacksBody) : [];
    });
    return { name: `R${sender}’s log`, tiles, view: `view ${viewText(log_view)}` };
  });
}

/** @param {Standpoint} standpoint @param {Message} message @returns {Fact[]} */
function messageFacts(standpoint, message) {
  const { kind, sender, fields, payload } = message;
  if (kind in CARRIERS) return [];
  if (payload !== null) return requestFacts(standpoint, message);
  const shown = fields.map((field) => field.join(" "));
  return [[`${sender}’s ${kind}`, shown.join(", ")]];
}

/** @param {Standpoint} standpoint @param {Message} request @returns {Fact[]} */
function requestFacts(standpoint, { sender, payload: asked, entries: [entry] }) {
  const { frame, self } = standpoint;
  const { read } = frame.data;
  const isRead = read?.state === "pending" && read.is_sent && `C${read.client}` === sender;
  const payload = isRead ? "a read" : (asked ?? "");
  const session = self.sessions.find(({ client }) => client === entry?.client);
  if (!session || session.request < entry.request) return [[`From ${sender}`, payload], ...lastAck(standpoint)];
  return [
    [`From ${sender}`, `request #${entry.request}, ${payload}`],
    ["Client table", `${sender}: executed request #${session.request}`],
  ];
}

/** @param {Standpoint} standpoint @returns {Fact[]} */
function lastAck({ run, frame, self }) {
  const { arrows } = run.sequence(0, frame.tick, false);
  const acks = arrows.filter(({ kind, to, fate }) => kind === "PrepareOk" && to === `${self.id}` && fate === "delivered");
  const last = acks.at(-1);
  return last?.ended ? [["Last ack", `for op ${last.op}, ${secondsText(frame.tick - last.ended)} ago`]] : [];
}

/** @param {Standpoint} standpoint @param {Column[]} columns @returns {Fact[]} */
function ackFacts({ frame, self }, columns) {
  const shown = self.acks.filter(({ op }) => columns.some((column) => column.op === op));
  return shown.map(({ op, from }) => {
    const senders = listText(from.map((id) => (id === self.id ? "your own" : `R${id}’s`))) || "none";
    return [`Acks of op ${op}`, `${senders} (${from.length} of ${frame.quorums.replication})`];
  });
}

/** @param {Standpoint} standpoint @param {boolean} hasCache @returns {Row[]} */
function storageRows({ run, self }, hasCache) {
  const [memory, cache, disk] = run.details("replica", `${self.id}`)?.layers ?? [];
  return (hasCache ? [memory, cache, disk] : [memory, disk]).map(({ name, entries }) => ({
    name: `Your ${name.toLowerCase()}`,
    tiles: entries.map(({ op, view, word, state }) => {
      if (state in GAPS) return { op, view, ...GAPS[state] };
      return { op, view, word: word ?? STORED.word, state: state === "committed" ? state : "held" };
    }),
  }));
}

/**
 * The whole log, folded into ranges that are executed, stored or missing.
 * @param {Standpoint} standpoint
 * @param {Message[]} messages which may tell of a longer log
 * @returns {Omit<Knowledge, "summary">}
 */
function repairTable({ run, frame, self }, messages) {
  const executed = self.commit_min;
  const head = Math.max(self.head, ...messages.map(lastOp));
  const rest = Array.from({ length: head - executed }, (_, index) => executed + 1 + index);
  const stored = new Set(run.logEntries(self.id, rest)?.flatMap(({ op, label }) => (label ? op : [])));
  const starts = rest.filter((op, index) => index === 0 || stored.has(op) !== stored.has(op - 1));
  /** @type {Tile[]} */
  const tiles = starts.map((op) => ({ op, view: null, ...(stored.has(op) ? STORED : GAPS.missing) }));
  if (executed > 0) tiles.unshift({ op: 1, view: null, word: "executed", state: "committed" });
  const columns = tiles.map(({ op }, index) => ({ op, name: opsText(op, (tiles[index + 1]?.op ?? head + 1) - 1) }));
  return {
    columns: columns.slice(0, COLUMNS_MAX),
    rows: [{ name: "Your log", tiles }],
    compared: "",
    facts: [
      ["Executed", executed > 0 ? `up to op ${executed}` : "nothing yet"],
      ["One repair", `fetches at most ${counted(frame.knobs.repair_chunk_max, "op")}`],
    ],
  };
}
