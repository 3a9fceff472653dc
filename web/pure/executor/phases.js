/** One tick as its six phases, with what happened in each, in words, for a story card. */

import { capitalised, secondsText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { cuedEntry, entriesUpTo, polledTaskAfter } from "./schedule.js";
import { awaitLabels, PHASES, pollLabels, shortTaskLabel, TICK_PHASES } from "./text.js";
import { readTasks, readTick } from "./trace.js";

/**
 * @import { TickPhase } from "../engine-types.js"
 * @import { EventRow } from "../types.js"
 * @import { Entry, Source, Traced } from "./trace.js"
 */

/**
 * @typedef {object} Phase
 * @property {string} name
 * @property {"past" | "current" | "ahead"} state
 * @property {string[][]} facts so far, each with its longest wording first
 * @property {string} idle what it says if it is over without facts
 * @property {number} lines for the facts of the whole tick, so that no row moves within it
 *
 * @typedef {{ title: string, phases: Phase[] }} Phases
 */

const LINES_MAX = 4;
/** Assertions change nothing, and a client's own event tells of its request. */
const UNTOLD_ACTIONS = /^(expect|assert|write|send|read)\b/;

/** @type {Partial<Record<TickPhase, string>>} */
const IDLE = {
  faults: "no fault or new request",
  "first-round": "no task is ready",
  deliver: "no packet is due",
  "second-round": "no task is ready",
  drain: "nothing to send",
};

/**
 * @param {Source} source before `tick`, to whose end it advances
 * @param {number} tick
 * @param {URLSearchParams} query of a `Show: tasks` line
 * @returns {Phases}
 */
export function readPhases(source, tick, query) {
  const previous = source.frame().tick < tick - 1 ? readTasks(source, tick - 1).at(-1) : undefined;
  const traced = readTick(source, previous);
  if (!traced) return { title: "The run is over", phases: [] };
  const cued = cuedEntry(traced, query);
  const past = cued ? entriesUpTo({ traced, entry: cued }) : traced.entries;
  const reached = cued ? TICK_PHASES.indexOf(cued.phase) : TICK_PHASES.length;
  const phases = TICK_PHASES.map((phase, index) => {
    const factsIn = (/** @type {Entry[]} */ entries) => {
      return limited(entries.flatMap((entry) => (entry.phase === phase ? factsOf(entry, traced) : [])));
    };
    /** @type {Phase["state"]} */
    const state = index < reached ? "past" : index === reached ? "current" : "ahead";
    const lines = Math.max(1, factsIn(traced.entries).length);
    return { name: capitalised(PHASES[phase].labels[0]), state, facts: factsIn(past), idle: IDLE[phase] ?? "", lines };
  });
  return { title: `The phases of tick ${traced.tick}`, phases };
}

/** @param {string[][]} facts */
function limited(facts) {
  return facts.length > LINES_MAX ? [...facts.slice(0, LINES_MAX - 1), [`and ${facts.length - LINES_MAX + 1} more`]] : facts;
}

/** @param {Entry} entry @param {Traced} traced @returns {string[][]} */
function factsOf(entry, { tick, shards }) {
  const { poll, phase, rows, changed } = entry;
  if (poll) {
    const after = polledTaskAfter(entry);
    const work = pollLabels(entry);
    const labels = work.length === 0 && after ? [`awaits ${after.waits_for}`, ...awaitLabels(after).slice(-3, -1)] : work;
    return [labels.map((label) => `${shortTaskLabel(poll.task, shards)}: ${label}`)];
  }
  if (phase === "time") {
    const woken = changed.filter(({ waits_for }) => waits_for === null);
    return [[`the clock moves to ${secondsText(tick)}`], ...woken.map((task) => [`${shortTaskLabel(task, shards)} wakes`])];
  }
  if (phase !== "faults") return rows.filter(({ packet }) => packet !== null).map(packetLabels);
  const told = rows.filter(({ act }) => !UNTOLD_ACTIONS.test(act ?? ""));
  return told.map(({ replica, client, text }) => {
    const subject = replica !== null ? `R${replica} ` : client !== null ? `C${client} ` : "";
    return [subject + text];
  });
}

/** @param {EventRow} row */
function packetLabels({ message, kind, from, to, fate }) {
  const end = fate === null || fate === "delivered" ? "" : ", dropped";
  return [`${message ?? kind} from ${nodeLabel(from ?? "")} to ${nodeLabel(to ?? "")}${end}`];
}

/** @param {Phases} phases */
export function phasesText({ title, phases }) {
  const sentences = phases.map(({ name, state, facts, idle }) => {
    return `${name}: ${state === "ahead" ? "not yet" : facts.map(([longest]) => longest).join("; ") || idle}.`;
  });
  return [`${title}.`, ...sentences].join(" ");
}
