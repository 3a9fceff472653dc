/** What Share proposes for each view of a figure: its steps, its axis, its text alternative and its poster's step. */

import { durationText } from "../format.js";
import { eventsOf, MOMENT_KINDS } from "./events.js";

/**
 * @import { Frame, Moment, MomentKind } from "../types.js"
 * @import { EventKind, RunEvent } from "./events.js"
 * @import { Range } from "./forms.js"
 * @import { Recording, Step } from "./steps.js"
 * @typedef {keyof typeof PLOTS} Scale views of one scale share their steps
 * @typedef {{ frame: () => Frame, moments: (from: number, kinds: readonly MomentKind[]) => Moment[] }} Source
 * @typedef {(tick: number) => Promise<Source | null>} OpenAt
 * @typedef {object} Focus what the author is probably looking at
 * @property {Recording} recording with the moments around it
 * @property {ReturnType<typeof incidentOf>} incident
 * @property {Moment[]} write the Prepare of a nearby write, and the fsyncs after it; empty if there is none
 * @typedef {{ tick: number, sentence: string } | undefined | false} Beat
 */

const TICKS = { before: 5, after: 30, open: 1000, baseline: 200, catchUp: 300, visible: 50, second: 100 };
/** Each gives the crash grid about five rows. */
const FSYNCS_MAX = 5;
const FAULTS_MAX = 3;

/** @satisfies {Record<string, (focus: Focus) => Beat[]>} */
const PLOTS = {
  cluster({ incident: it }) {
    const middle = it.takeover ? [it.timeout, it.crowned] : [it.prepared, (it.commit?.tick ?? 0) < (it.healed?.tick ?? 0) && it.commit];
    const isServedFirst = it.takeover && it.reply && it.reply.tick < (it.healed?.tick ?? Infinity);
    const primary = (it.takeover ?? it.prepared)?.replica;
    const replied = it.reply && { ...it.reply, sentence: `R${primary} committed op ${it.reply.op}, and replied to C${it.reply.client}.` };
    const wasStalled = it.healed && it.reply && it.healed.tick < it.reply.tick;
    const served = it.reply?.op ? replied : it.reply;
    const last = it.takeover || wasStalled ? served : (it.caughtUp ?? served);
    return [it.harm, ...it.faults, it.before, ...middle, !isServedFirst && it.healed, last];
  },
  logs({ incident: it }) {
    const middle = it.takeover ? [it.stranded, it.crowned] : [!it.healed && it.prepared];
    return [it.harm, ...it.faults, it.before, ...middle, it.commit, it.healed, it.truncation, it.caughtUp];
  },
  clients({ incident: it, recording }) {
    const last = Math.max(it.start, it.reply?.tick ?? 0, it.healed?.tick ?? 0);
    // A chart's last column would otherwise count only part of a second.
    const to = Math.floor(Math.min(recording.axis.to, last + TICKS.baseline + TICKS.visible) / TICKS.second) * TICKS.second;
    const beats = [...it.faults, it.crowned, it.healed, (it.takeover || !it.healed) && it.reply];
    // At its own tick, an event has no width on this axis.
    const shown = beats.map((beat) => beat && { ...beat, tick: Math.max(beat.tick, Math.min(to - 1, beat.tick + TICKS.visible)) });
    return [...shown, it.harm ?? outcomeFor(recording, it.start, Math.max(to, last))];
  },
  messages({ incident: it }) {
    if (it.takeover) return [withFaults(it, it.votes), it.merge, it.adopted, it.reply];
    return [withFaults(it, it.stored ?? it.prepared), it.commit, it.reply];
  },
  executor({ incident: it }) {
    if (!it.prepared) return [it.votes, it.merge, it.takeover];
    // Only a few ticks fit, so a backup that gets the op much later is another picture.
    const isPrompt = it.stored && it.stored.tick - it.prepared.tick < TICKS.after;
    return [it.prepared, isPrompt && it.stored, it.synced];
  },
  crashes({ write, incident }) {
    const from = write[0]?.tick ?? incident.start;
    const to =
      (write
        .filter(({ op }) => op === write[0].op)
        .slice(0, 1 + FSYNCS_MAX)
        .at(-1)?.tick ?? from) + 1;
    return [from, to].map((tick) => ({ tick, sentence: "" }));
  },
};

/** A figure that opens after the faults names them first. @param {Focus["incident"]} incident @param {Beat} beat */
function withFaults({ faults, healed }, beat) {
  if (!beat) return beat;
  const earlier = [...faults, healed].flatMap((event) => (event && event.tick < beat.tick ? event : []));
  const sentences = [...earlier.sort((a, b) => a.tick - b.tick).slice(-FAULTS_MAX), beat].map(({ sentence }) => sentence);
  return { tick: beat.tick, sentence: sentences.join(" ") };
}

/** @type {Record<string, string>} */
const SUBJECTS = {
  cluster: "The replicas and their clients",
  logs: "Each replica’s log",
  clients: "Replies and replicas’ roles over time",
  charts: "Throughput and latency over time",
  messages: "Messages between clients and replicas",
  executor: "Each replica’s async tasks, poll by poll",
  crashes: "A grid of runs, one for each way to crash a replica at the disk steps of one write, marked as recovered or failed",
  experiment: "The results of an experiment over many seeds",
};

/** @param {string} view @returns {Scale} */
export function scaleOf(view) {
  if (view === "charts") return "clients";
  return view in PLOTS ? /** @type {Scale} */ (view) : "cluster";
}

/** @param {Focus} focus @param {string} view @returns {Step[]} */
export function defaultSteps(focus, view) {
  const { start, faults } = focus.incident;
  const beats = PLOTS[scaleOf(view)](focus).flatMap((beat) => beat || []);
  const last = Math.min(focus.recording.axis.to, (beats[0]?.tick ?? start) + TICKS.baseline);
  if (beats.length < 2) beats.push(faults[0] ?? { tick: start, sentence: "" }, outcomeFor(focus.recording, start, last));
  const distinct = beats.filter(({ tick }, index) => beats.findIndex((other) => other.tick === tick) === index);
  return distinct.map(({ tick, sentence }) => ({ tick, sentence: "", proposed: sentence })).sort((a, b) => a.tick - b.tick);
}

/**
 * A time axis starts before the first step, which would otherwise be empty.
 * @param {Focus} focus
 * @param {string} view
 * @param {Step[]} steps
 * @returns {Range | null}
 */
export function axisOf({ incident, recording }, view, steps) {
  const [first, to] = [steps[0].tick, steps[steps.length - 1].tick];
  // An outage stands out only beside normal operation.
  if (scaleOf(view) === "clients") return { from: Math.max(0, first - TICKS.baseline), to };
  if (view !== "messages") return null;
  const { votes, start, prepared, stored, reply } = incident;
  const sent = reply && first === (stored ?? prepared)?.tick ? reply.tick - (reply.latency ?? 0) : first - TICKS.before;
  return { from: Math.max(recording.axis.from, Math.min(first, first === votes?.tick ? start : sent) - 1), to };
}

/** @param {Focus} focus @param {string} view @param {string[]} sentences of its steps */
export function textAlternative({ recording }, view, sentences) {
  const told = view === "crashes" || view === "experiment" ? [] : sentences;
  return [`${SUBJECTS[view]}, in a cluster of ${recording.strip.replicas}.`, ...told].join(" ");
}

/** @param {Recording} recording @param {number} from @param {number} tick @returns what clients saw in between */
function outcomeFor({ strip }, from, tick) {
  const outages = strip.outages.filter((it) => it.from < tick && (it.until ?? tick) > from);
  const open = outages.find(({ until }) => until === null || until > tick);
  const [longest] = outages.toSorted((a, b) => b.ticks - a.ticks);
  if (open) return { tick, sentence: `${open.who ?? "Clients"} still had no reply after ${durationText(tick - open.from)}.` };
  if (longest) return { tick, sentence: `In all, the outage lasted ${longest.length}.` };
  const isServing = strip.replies.some(([at]) => at > from && at <= tick);
  return { tick, sentence: isServing ? "Clients got their replies, with no outage." : "No request completed in this time." };
}

/**
 * @param {Recording} whole
 * @param {number} shown a tick
 * @param {OpenAt} openAt
 * @returns {Promise<Focus>} on the latest fault, by preference the author's own, or else on the latest write
 */
export async function findFocus(whole, shown, openAt) {
  const { strip, axis } = whole;
  const faults = strip.faults.filter(({ from }) => from >= axis.from && from <= shown + 1);
  const latest = faults.findLast(({ by }) => by === "person") ?? faults.at(-1);
  // An earlier fault belongs to the story if it still lasts.
  const together = faults.filter((it) => it === latest || (latest && it.from <= latest.from && (it.until ?? axis.to) > latest.from));
  // By the end of a busy run, the engine has forgotten these moments.
  const nearby = await openAt(Math.min(axis.to, latest ? latest.from + TICKS.open : shown));
  const oldest = whole.moments[0]?.number ?? Infinity;
  const forgotten = nearby?.moments(0, MOMENT_KINDS).filter(({ number }) => number < oldest) ?? [];
  const recording = { ...whole, moments: [...forgotten, ...whole.moments] };
  const incident = incidentOf(recording, together.slice(-FAULTS_MAX), shown);
  const replied = (strip.replies.findLast(([tick]) => tick <= (together[0]?.from ?? shown)) ?? strip.replies.at(0))?.[0];
  const write = replied === undefined ? [] : await findWrite(openAt, { from: axis.from, to: replied });
  return { recording, incident, write };
}

/**
 * The events from just before the faults to the first reply after them, and the recovery. Any may be missing.
 * @param {Recording} recording
 * @param {Recording["strip"]["faults"]} faults
 * @param {number} shown
 */
function incidentOf(recording, faults, shown) {
  const events = eventsOf(recording).filter(({ tick }) => tick >= recording.axis.from && tick <= recording.axis.to);
  /** @param {EventKind} kind @param {number} from @param {number} to */
  const all = (kind, from = Infinity, to = Infinity) => events.filter((it) => it.kind === kind && it.tick >= from && it.tick <= to);
  const start = faults.at(-1)?.from ?? all("prepared", 0, shown).at(-1)?.tick ?? recording.axis.from;
  const first = faults[0]?.from ?? start;
  const healed = all("fault-end", start + 1).find(({ tick }) => faults.some(({ until }) => until === tick));
  const horizon = healed ? healed.tick + TICKS.catchUp : start + TICKS.open;
  const takeover = faults.length > 0 ? all("start-view", start, horizon).at(0) : undefined;
  /** @param {EventKind} kind */
  const leadUp = (kind) => (takeover ? all(kind, start, takeover.tick) : []);
  const isNewPrimary = (/** @type {RunEvent} */ { replica }) => !takeover || replica === takeover.replica;
  const prepared = all("prepared", takeover?.tick ?? start).find(isNewPrimary);
  /** @param {EventKind} kind */
  const ofWrite = (kind) => all(kind, prepared?.tick).filter(({ op }) => op === prepared?.op);
  const adopted = all("adopted", takeover?.tick).at(0);
  const repairs = all("repair", healed?.tick, horizon);
  return {
    start,
    faults: faults.map(({ from }) => all("fault", from, from).at(0)),
    before: faults.length > 0 && all("commit", 0, first - 1).at(-1),
    stranded: leadUp("prepared").at(-1),
    timeout: leadUp("abdication").at(0) ?? leadUp("timeout").at(0),
    votes: leadUp("view-change").findLast(isNewPrimary),
    merge: leadUp("merge").at(-1),
    takeover,
    // A new primary may have to repair its log before it acts as one.
    crowned: takeover && { ...takeover, tick: adopted?.tick ?? takeover.tick },
    adopted,
    prepared,
    stored: ofWrite("stored").at(0),
    synced: ofWrite("synced").find(({ replica }) => replica === prepared?.replica),
    commit: ofWrite("commit").at(0),
    reply: (takeover ? all("reply", takeover.tick) : ofWrite("reply")).at(0),
    healed,
    truncation: all("truncation", start, horizon).at(0),
    caughtUp: all("commit", healed && (repairs.at(-1) ?? healed).tick + TICKS.after).at(0),
    harm: all("violation", first, horizon).at(0),
  };
}

/** @param {OpenAt} openAt @param {Range} range @returns {Promise<Focus["write"]>} one of its last */
async function findWrite(openAt, { from, to }) {
  const source = await openAt(to + TICKS.after);
  if (!source) return [];
  const moments = source.moments(0, ["prepared", "synced"]);
  const prepares = moments.filter(({ kind, tick }) => kind === "prepared" && tick >= from && tick < to);
  // The disk writes of a checkpoint would crowd the picture.
  const checkpoints = source.frame().replicas.map(({ checkpoint }) => checkpoint);
  const alone = prepares.filter(({ op }) => checkpoints.every((other) => Math.abs((op ?? 0) - other) > 1));
  /** Another write's steps would be cut off. @param {Moment} it */
  const isUndisturbed = (it) => {
    const last = moments.findLast(({ op }) => op === it.op)?.tick ?? it.tick;
    return moments.every(({ op, tick }) => op === it.op || tick < it.tick || tick > last + 1);
  };
  const prepare = alone.findLast(isUndisturbed) ?? alone.at(-1) ?? prepares.at(-1);
  return prepare ? [prepare, ...moments.filter(({ kind, tick }) => kind === "synced" && tick > prepare.tick)] : [];
}

/**
 * A time axis is full only at the last step. The cluster may be calm again by then, so it shows the outcome or a fault.
 * @param {Recording} recording
 * @param {Step[]} steps
 * @param {string} view
 * @returns {number} an index of `steps`
 */
export function posterStep(recording, steps, view) {
  const last = steps.length - 1;
  if (view !== "cluster" && view !== "logs") return last;
  const inside = eventsOf(recording).filter(({ tick }) => tick >= steps[0].tick && tick <= steps[last].tick);
  const outcome = inside.find(({ kind }) => kind === "violation") ?? inside.find(({ kind }) => kind === "start-view");
  if (outcome) return steps.findIndex(({ tick }) => tick >= outcome.tick);
  const { faults } = recording.strip;
  const faulty = steps.findLastIndex(({ tick }) => faults.some(({ from, until }) => from <= tick && tick < (until ?? 0)));
  return faulty < 0 ? last : faulty;
}
