/** The events on which a figure can rest, each with the sentence that Share proposes for it. */

import { changesBetween } from "../editor/captions.js";
import { capitalised, durationText, listText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { mergedFaults } from "../strip/bands.js";
import { viewText } from "../views.js";

/**
 * @import { StripFault } from "../engine-types.js"
 * @import { Moment, MomentKind } from "../types.js"
 * @import { Recording } from "./steps.js"
 * @typedef {MomentKind | "fault-end"} EventKind
 * @typedef {Partial<Omit<Moment, "kind">> & { tick: number, kind: EventKind, sentence: string, fault?: number }} RunEvent
 *   fault: the id of the one that begins or ends
 */

export const quoted = (/** @type {string} */ word) => `“${[...word].slice(0, 24).join("")}”`;
const opName = (/** @type {Moment} */ { op, word }) => (word ? `op ${op} (${quoted(word)})` : `op ${op}`);
const sender = (/** @type {Moment} */ { client }) => (client === null ? "a client" : `C${client}`);
const viewName = (/** @type {Moment} */ { view }) => `view ${viewText(view ?? 0)}`;
const ownLog = (/** @type {Moment} */ { others, replica }) => (others.includes(replica ?? -1) ? ", counting its own" : "");
const withReason = (/** @type {Moment} */ { text }) => text;
const brief = (/** @type {Moment} */ { title }) => `${title}.`;

/** The most important first. @type {Partial<Record<MomentKind, (moment: Moment) => string>>} */
const SENTENCES = {
  "start-view": (it) => `R${it.replica} took over as the primary of ${viewName(it)}.`,
  truncation: withReason,
  merge: (it) => `R${it.replica} had a quorum of logs${ownLog(it)}, and chose the log for ${viewName(it)}.`,
  "view-change": brief,
  abdication: withReason,
  timeout: withReason,
  adopted: brief,
  repaired: brief,
  repair: brief,
  reply: (it) => `C${it.client} got its reply${it.op ? ` for ${opName(it)}` : ""} after ${durationText(it.latency ?? 0)}.`,
  commit: withReason,
  prepared: (it) => `The primary R${it.replica} added ${sender(it)}’s request to its log as ${opName(it)}.`,
  synced: (it) => `R${it.replica} finished the fsync of ${opName(it)}.`,
  stored: (it) => `R${it.replica} received ${opName(it)}.`,
  retry: withReason,
};
export const MOMENT_KINDS = /** @type {MomentKind[]} */ (Object.keys(SENTENCES));

/** @param {StripFault} fault of links */
function blockedText({ links }) {
  const ends = (/** @type {0 | 1} */ end) => listText([...new Set(links.map((link) => nodeLabel(link[end])))]);
  const isTwoWay = links.some(([from, to]) => from === links[0][1] && to === links[0][0]);
  return isTwoWay ? `messages between ${ends(0)}` : `messages from ${ends(0)} to ${ends(1)}`;
}

/** @param {StripFault} fault */
function beginningText(fault) {
  const { icon, kind, label, verb, replicas } = fault;
  if (icon === "partition") return `The network split: ${label}.`;
  if (icon === "one-way") return `A one-way partition blocked ${blockedText(fault)}.`;
  if (kind === "clog") return `A clog held back ${blockedText(fault)}.`;
  if (kind === "slow-disk") return `R${replicas[0]}’s disk became slow.`;
  if (kind === "hung-disk") return `R${replicas[0]}’s disk hung.`;
  if (icon === "pause") return `R${replicas[0]} was paused.`;
  return verb === "kill" ? `R${replicas[0]} was killed.` : `${capitalised(label)}.`;
}

/** @param {StripFault} fault */
function endText({ icon, kind, label, replicas }) {
  if (kind === "clog") return "The clog cleared";
  if (kind === "slow-disk" || kind === "hung-disk") return `R${replicas[0]}’s disk recovered`;
  if (icon === "partition" || icon === "one-way") return "The partition healed";
  if (icon === "down") return `R${replicas[0]} restarted`;
  return icon === "pause" ? `R${replicas[0]} resumed` : `The fault (${label}) ended`;
}

/** @param {StripFault} fault @returns {string} a sentence for a step that shows the fault, but not its beginning */
export function lastingText(fault) {
  const { icon, kind, label, replicas } = fault;
  if (icon === "partition") return `The network was split: ${label}.`;
  if (icon === "down") return `R${replicas[0]} was down.`;
  return kind === "slow-disk" ? `R${replicas[0]}’s disk was slow.` : beginningText(fault);
}

/** @type {WeakMap<Recording, RunEvent[]>} */
const known = new WeakMap();

/** @param {Recording} recording @returns {RunEvent[]} by tick, and within a tick the most important first */
export function eventsOf(recording) {
  const events = known.get(recording) ?? [...listEvents(recording)].sort((a, b) => a.tick - b.tick);
  known.set(recording, events);
  return events;
}

/** @param {Recording} recording @returns {Generator<RunEvent>} */
function* listEvents({ samples, strip, moments }) {
  for (const [index, { tick, summary }] of samples.slice(1).entries()) {
    const harm = changesBetween(samples[index].summary, summary).find(({ kind }) => kind === "lost" || kind === "violation");
    if (harm) yield { tick, kind: "violation", sentence: `${harm.title}.` };
  }
  for (const span of mergedFaults(strip.faults)) {
    const { id: fault, from, until } = span;
    yield { tick: from, kind: "fault", fault, sentence: beginningText(span) };
    if (until === null || until === from) continue;
    yield { tick: until, kind: "fault-end", fault, sentence: `${endText(span)} after ${durationText(until - from)}.` };
  }
  for (const kind of MOMENT_KINDS) {
    for (const moment of moments) if (moment.kind === kind) yield { ...moment, sentence: SENTENCES[kind]?.(moment) ?? "" };
  }
  for (const { tick, words } of samples.flatMap(({ actions }) => actions)) {
    yield { tick, kind: "action", sentence: `${capitalised(words)}.` };
  }
}
