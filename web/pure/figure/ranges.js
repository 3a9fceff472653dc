/** What Share proposes for each view of a figure: its steps, its axis, its text alternative and its poster's step. */

import { WRITE_TICKS_MAX } from "../executor/essentials.js";
import { durationText, listText } from "../format.js";
import { mergedFaults } from "../strip/bands.js";
import { viewText } from "../views.js";
import { eventsOf, lastingText, MOMENT_KINDS, quoted } from "./events.js";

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
 * @property {Beat} caughtUp when those that the fault left behind were level again
 * @property {Beat} stalled when a view change waited for a primary that could not take part
 * @property {Moment[]} write the Prepare of a nearby write, and the fsyncs after it; empty if there is none
 * @typedef {{ tick: number, sentence: string } | undefined | false} Beat
 */

const TICKS = { leadIn: 2, before: 5, after: 30, open: 1000, baseline: 200, catchUp: 300, visible: 50, second: 100 };
/** Each gives the crash grid about five rows. */
const FSYNCS_MAX = 5;
const FAULTS_MAX = 3;
const SENTENCE_MAX = 160;

/** @satisfies {Record<string, (focus: Focus) => Beat[]>} */
const PLOTS = {
  cluster({ incident: it, caughtUp, stalled }) {
    const opening = [it.harm, ...it.faults, it.quorumLost, it.before, ...it.sent];
    if (it.takeover) {
      const isServedFirst = it.reply && it.reply.tick < (it.healed?.tick ?? Infinity);
      const truncation = it.truncation && it.truncation.tick <= (it.served?.tick ?? 0) && it.truncation;
      const change = [it.timeout, stalled, stalled && it.secondTimeout, it.crowned];
      return [...opening, ...change, truncation, ...(isServedFirst ? [] : it.ends), it.served];
    }
    if (it.resumed) return [...opening, ...it.ends, it.resumed];
    return [...opening, it.prepared, it.commit, stalled, ...it.ends, caughtUp];
  },
  logs({ incident: it, caughtUp, stalled }) {
    const middle = it.takeover ? [it.stranded, it.crowned] : [!it.healed && it.prepared, it.blocked];
    // The logs do not show whose acks were counted.
    const [before, commit] = [it.before, it.resumed ?? it.commit].map((event) => {
      return event && { ...event, sentence: `The primary R${event.replica} committed op ${event.op}.` };
    });
    const opening = [it.harm, ...it.faults, it.quorumLost, before, ...it.sent];
    const ends = it.ends.map((end) => {
      const isResume = it.spans.some(({ id, icon }) => id === end.fault && icon === "pause");
      return isResume ? { ...end, sentence: `${end.sentence} It handled the messages that had queued up.` } : end;
    });
    return [...opening, ...middle, stalled, commit, ...ends, it.truncation, !it.resumed && caughtUp];
  },
  clients({ incident: it, recording, stalled }) {
    const last = Math.max(it.start, it.reply?.tick ?? 0, it.ends.at(-1)?.tick ?? 0);
    // A chart's last column would otherwise count only part of a second.
    const to = Math.floor(Math.min(recording.axis.to, last + TICKS.baseline + TICKS.visible) / TICKS.second) * TICKS.second;
    const first = (it.takeover || it.resumed || it.faults.length === 0) && it.reply;
    // The chart shows no ops, and rounds the length of an outage.
    const outage = first && recording.strip.outages.find(({ ticks }) => ticks === first.latency);
    const reply = outage ? { ...first, sentence: `C${first.client} got its reply after ${outage.length}.` } : first;
    const beats = inOrder([...it.faults, it.quorumLost, stalled, it.crowned, ...it.ends, reply]);
    const shown = beats.map((beat, index) => ({ ...beat, tick: visibleAt(beats.slice(index), to - 1) }));
    const replyStep = reply && shown[beats.indexOf(reply)];
    const waiting = replyStep && stillWaiting(recording, replyStep.tick);
    return [...shown, waiting, it.harm ?? outcomeFor(recording, it.start, Math.max(to, last))];
  },
  messages({ incident: it, stalled }) {
    if (it.takeover) {
      const { voted, merge, reply } = it;
      const served = reply && { ...reply, sentence: `Then, in the new view, ${reply.sentence}` };
      const causes = [...it.faults, ...it.sent.filter(({ tick }) => tick < (voted?.tick ?? 0))];
      // The end of a fault has no arrow, so the next step tells of it.
      const ends = it.ends.filter(({ tick }) => tick > (voted?.tick ?? 0) && tick <= (merge?.tick ?? 0));
      // A wait has its width on this axis only as it ends.
      const stallEnd = Math.min(...inOrder([...ends, it.secondTimeout, it.takeover]).map(({ tick }) => tick));
      const stall = stalled && { ...stalled, tick: Math.max(stalled.tick, stallEnd - 1) };
      const middle = [stall, preceded([stalled && it.secondTimeout, ...ends], merge)];
      return [preceded(causes, voted), ...middle, it.announced, served];
    }
    const prepared = it.prepared && { ...it.prepared, tick: it.blocked ? it.blocked.tick : it.prepared.tick };
    const opening = preceded([...lastingAt(it, prepared?.tick), it.quorumLost], prepared);
    const ends = it.ends.filter(({ tick }) => tick > (prepared?.tick ?? 0) && tick <= (it.counted?.tick ?? 0));
    return [opening, preceded(ends, it.counted), it.commit, it.reply];
  },
  executor({ incident: it }) {
    const { prepared, commit, synced, acked } = it;
    if (!prepared) return [it.votes, it.merge, it.takeover];
    const { op, replica, tick } = prepared;
    const pump = it.takeover ? `The pump of the new primary, R${replica},` : `R${replica}’s pump`;
    const opening = { tick, sentence: `${pump} added a request as op ${op}, and spawned an append task.` };
    const stored = `R${replica}’s append task wrote and fsynced op ${op}, and then its header.`;
    const own = synced && { tick: synced.tick, sentence: `${stored} The pump counted that as R${replica}’s own ack.` };
    const beats = [preceded([...lastingAt(it, tick), it.quorumLost], opening), own];
    if (!commit || commit.replica !== replica || commit.tick > tick + WRITE_TICKS_MAX) return beats;
    const ends = it.ends.filter((end) => end.tick > tick && end.tick <= (acked?.tick ?? 0));
    const early = synced ? "" : " before its own fsync";
    const quorum = `R${replica}’s pump had acks from ${namesOf(commit.others ?? [])}, a quorum`;
    const committed = { tick: commit.tick, sentence: `${quorum}, and committed op ${op}${early}.` };
    return [...beats, preceded(ends, acked), committed];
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

/** @param {unknown[]} ids of replicas */
const namesOf = (ids) => listText([...new Set(ids)].sort().map((id) => `R${id}`));

/** @param {Beat[]} beats */
const inOrder = (beats) => beats.flatMap((beat) => beat || []).sort((a, b) => a.tick - b.tick);

/** @param {Focus["incident"]} incident @param {number} tick @returns {Beat[]} its faults that last at that tick */
function lastingAt({ spans }, tick = 0) {
  const lasting = spans.filter(({ from, until }) => from <= tick && (until ?? Infinity) > tick);
  return lasting.map((fault) => ({ tick, sentence: lastingText(fault) }));
}

/** @param {Beat[]} context as much of it as fits is told first @param {Beat} beat */
function preceded(context, beat) {
  if (!beat) return beat;
  const told = context.flatMap((it) => it || []);
  const sentenceOf = () => [...told, beat].map(({ sentence }) => sentence).join(" ");
  while (told.length > 0 && sentenceOf().length > SENTENCE_MAX) told.pop();
  return { tick: beat.tick, sentence: sentenceOf() };
}

/**
 * At its own tick, an event has no width on the axis of Overview. Events that appear together share a step.
 * @param {{ tick: number }[]} beats in order
 * @param {number} limit
 * @returns {number} the tick of the step that shows the first of them
 */
function visibleAt([{ tick }, ...later], limit) {
  const wanted = tick + TICKS.visible;
  // The chart only estimates the throughput of an unfinished second.
  const shown = wanted - (wanted % TICKS.second) + TICKS.second - 1;
  const next = later[0]?.tick ?? Infinity;
  if (next <= wanted) return visibleAt(later, limit);
  const uncrowded = shown < next ? shown : wanted - (wanted % TICKS.second) - 1;
  return Math.max(tick, Math.min(limit, uncrowded));
}

/** @param {Recording} recording @param {number} tick @returns {Beat} the clients that an outage still affects */
function stillWaiting(recording, tick) {
  if (!recording.strip.outages.some(({ from, until }) => from < tick && (until ?? Infinity) > tick)) return undefined;
  const past = eventsOf(recording).filter((it) => it.tick <= tick && (it.kind === "retry" || it.kind === "reply"));
  const latest = new Map(past.map(({ client, kind }) => [client, kind]));
  const names = [...latest].flatMap(([client, kind]) => (kind === "retry" ? `C${client}` : []));
  if (names.length === 0) return undefined;
  return { tick, sentence: `${listText(names.sort())} ${names.length > 1 ? "were" : "was"} still waiting.` };
}

/** @param {{ sentence: string }[]} beats @returns {string} as many of their sentences as fit in a step */
function joined(beats) {
  const sentences = [...new Set(beats.map(({ sentence }) => sentence))];
  while (sentences.length > 1 && sentences.join(" ").length > SENTENCE_MAX) sentences.pop();
  return sentences.join(" ").trim();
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
  const ticks = [...new Set(inOrder(beats).map(({ tick }) => tick))];
  return ticks.map((tick) => ({ tick, sentence: "", proposed: joined(beats.filter((beat) => beat.tick === tick)) }));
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
  const baseline = first - (first % TICKS.second) - TICKS.baseline;
  // The totals count from tick 0, so an axis that starts there has a mark for each reply.
  if (scaleOf(view) === "clients") return { from: baseline > TICKS.catchUp ? baseline : 0, to };
  if (view !== "messages") return null;
  const { voted, start, takeover, reply } = incident;
  const isInWrite = reply && !takeover && first <= reply.tick;
  // The lead-in keeps the first arrows off the label of a fault.
  const sent = isInWrite ? reply.tick - (reply.latency ?? 0) - TICKS.leadIn : first - TICKS.before;
  return { from: Math.max(recording.axis.from, Math.min(first, first === voted?.tick ? start : sent) - 1), to };
}

/** @param {Focus} focus @param {string} view @param {string[]} sentences of its steps */
export function textAlternative({ recording }, view, sentences) {
  const told = view === "crashes" || view === "experiment" ? [] : sentences;
  return [`${SUBJECTS[view]}, in a cluster of ${recording.strip.replicas}.`, ...told].join(" ");
}

/** @param {Recording} recording @param {number} from @param {number} tick @returns what clients saw in between */
function outcomeFor({ strip, moments }, from, tick) {
  const outages = strip.outages.filter((it) => it.from < tick && (it.until ?? tick) > from);
  const open = outages.find(({ until }) => until === null || until > tick);
  const [longest] = outages.toSorted((a, b) => b.ticks - a.ticks);
  if (open) return { tick, sentence: `${open.who ?? "Clients"} still had no reply after ${durationText(tick - open.from)}.` };
  if (longest) {
    const slowest = moments.find(({ kind, latency }) => kind === "reply" && latency === longest.ticks);
    const whose = slowest ? `, for C${slowest.client}` : "";
    return { tick, sentence: `Replies had resumed. The highest latency was ${longest.length}${whose}.` };
  }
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
  const faults = mergedFaults(strip.faults).filter(({ from }) => from >= axis.from && from <= shown + 1);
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
  const [caughtUp, stalled] = [await findCatchUp(openAt, incident), await findStall(openAt, incident)];
  return { recording, incident, write, caughtUp, stalled };
}

/** @param {OpenAt} openAt @param {Focus["incident"]} incident @returns {Promise<Beat>} */
async function findStall(openAt, { entered, takeover, spans }) {
  if (!entered) return undefined;
  const tick = entered.tick + TICKS.after;
  if (takeover && takeover.tick <= tick) return undefined;
  const frame = (await openAt(tick))?.frame();
  const id = entered.replica ?? 0;
  if (!frame || frame.replicas[id].view !== entered.view) return undefined;
  const { primary } = frame.views[id];
  const lasting = spans.filter(({ from, until }) => from <= entered.tick && (until ?? Infinity) > tick);
  const isBetween = (/** @type {string[]} */ link) => link.includes(`${id}`) && link.includes(`${primary}`);
  const isCut = lasting.some(({ kind, links }) => kind === "cut" && primary !== id && links.some(isBetween));
  const isPaused = lasting.some(({ icon, replicas }) => icon === "pause" && replicas.includes(primary));
  const state = (!frame.replicas[primary].up && "down") || (isPaused && "paused") || (isCut && `cut off from R${id}`);
  if (!state) return undefined;
  const view = viewText(entered.view);
  return { tick, sentence: `View ${view} had not started. R${primary}, its designated primary, was ${state}.` };
}

/** @param {OpenAt} openAt @param {Focus["incident"]} incident @returns {Promise<Beat>} */
async function findCatchUp(openAt, { ends, settled, truncation }) {
  if (!settled) return undefined;
  const end = ends[ends.length - 1].tick;
  const before = (await openAt(end))?.frame().replicas ?? [];
  const after = (await openAt(settled.tick))?.frame().replicas ?? [];
  const committed = Math.max(...before.map(({ commit_max }) => commit_max));
  // A healthy backup can be one op behind.
  const isStale = (/** @type {number} */ id) => id === truncation?.replica && truncation.tick >= end;
  const behind = before.filter(({ id, head }) => head < committed - 1 || isStale(id));
  const level = behind.filter(({ id }) => after[id]?.up && after[id].commit_min >= (settled.op ?? 0) - 1);
  if (level.length === 0) return undefined;
  const names = namesOf(level.map(({ id }) => id));
  return { tick: settled.tick, sentence: `${names} caught up with the primary R${settled.replica}.` };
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
  const isOwn = (/** @type {RunEvent} */ { fault }) => faults.some(({ id }) => id === fault);
  const ends = all("fault-end", start + 1).filter(isOwn);
  const healed = ends.at(0);
  const end = ends.at(-1)?.tick;
  const horizon = Math.max((end ?? 0) + TICKS.catchUp, start + TICKS.open);
  const entered = faults.length > 0 ? all("view-change", start, horizon).at(0) : undefined;
  // A view change that stalls takes another timeout.
  const deadline = Math.max(horizon, (entered?.tick ?? 0) + TICKS.open);
  const takeover = faults.length > 0 ? all("start-view", start, deadline).at(0) : undefined;
  /** @param {EventKind} kind */
  const leadUp = (kind) => (takeover ? all(kind, start, takeover.tick) : []);
  const isNewPrimary = (/** @type {RunEvent} */ { replica }) => !takeover || replica === takeover.replica;
  const phase = recording.samples.find(({ tick }) => tick === start)?.summary.phase ?? "available";
  // While an op awaits its acks, the diagnosis names that wait instead.
  const isMajorityDown = 2 * faults.filter(({ icon }) => icon === "down").length > recording.strip.replicas;
  const hasNoQuorum = phase === "no-quorum" || (phase !== "available" && isMajorityDown);
  const resumed = hasNoQuorum && !takeover ? all("commit", healed?.tick).at(0) : undefined;
  const prepares = all("prepared", takeover?.tick ?? start).filter(isNewPrimary);
  const waiting = resumed && all("prepared", 0, resumed.tick).findLast(({ op }) => op === resumed.op);
  const prepared = waiting ?? prepares.at(0);
  /** @param {EventKind} kind */
  const ofWrite = (kind) => all(kind, prepared?.tick).filter(({ op }) => op === prepared?.op);
  const adopted = all("adopted", takeover?.tick).at(0);
  const repaired = end && (all("repair", end, end + TICKS.catchUp).at(-1)?.tick ?? end);
  const timeout = inOrder([...leadUp("abdication"), ...leadUp("timeout")]).at(0);
  const votes = leadUp("view-change").findLast(isNewPrimary);
  // After a stall, the new primary's votes are not the ones that began the view change.
  const tallied = votes && entered && votes.tick <= entered.tick + TICKS.after ? votes : leadUp("view-change").at(0);
  const commit = ofWrite("commit").at(0);
  const fsyncs = ofWrite("synced").filter(({ tick }) => tick <= (commit?.tick ?? Infinity));
  const backups = fsyncs.filter(({ replica }) => replica !== prepared?.replica);
  const counted = backups.filter(({ replica }) => commit?.others?.includes(replica ?? -1));
  const isHeldBack = prepared && healed && prepared.tick + TICKS.after < healed.tick;
  const isBlocked = isHeldBack && !takeover && commit && commit.tick >= healed.tick;
  const reply = (takeover ? all("reply", takeover.tick) : ofWrite("reply")).at(0);
  const lastAdopted = adopted && all("adopted", adopted.tick, Math.min(adopted.tick + TICKS.after, (reply?.tick ?? Infinity) - 1)).at(-1);
  const later = repaired ? all("commit", repaired + TICKS.after, repaired + TICKS.catchUp) : [];
  const affected = faults.flatMap(({ replicas }) => replicas);
  const isOnAllAffected = (/** @type {RunEvent} */ { op, tick }) => {
    const repairs = all("synced", end, tick).filter((it) => it.op === op);
    return affected.every((id) => repairs.some(({ replica }) => replica === id));
  };
  return {
    start,
    spans: faults,
    sent: sentWords(recording, first - TICKS.second, reply?.tick ?? start),
    entered,
    faults: all("fault", first, start).filter(isOwn),
    ends,
    quorumLost: hasNoQuorum && { tick: start, sentence: "No quorum was left." },
    resumed,
    served: all("commit", takeover?.tick).find(({ op }) => op === reply?.op) ?? commit,
    before: faults.length > 0 && all("commit", 0, first - 1).at(-1),
    stranded: leadUp("prepared").findLast((it) => !isNewPrimary(it)),
    timeout,
    secondTimeout: leadUp("timeout").find(({ view }) => view === entered?.view),
    // By the time that the votes are counted, their arrows are drawn.
    voted: timeout && tallied ? { ...timeout, tick: Math.max(timeout.tick, tallied.tick) } : tallied,
    votes,
    merge: leadUp("merge").at(-1),
    takeover,
    // A new primary may have to repair its log before it acts as one.
    crowned: takeover && { ...takeover, tick: adopted?.tick ?? takeover.tick },
    announced: takeover && lastAdopted && { ...takeover, tick: lastAdopted.tick },
    prepared,
    blocked: isBlocked && { tick: healed.tick - 1, sentence: `Op ${prepared.op} could not commit without a quorum.` },
    synced: fsyncs.find((it) => !backups.includes(it)),
    counted: ackedBy(counted),
    acked: ackedBy(backups.filter(({ tick }) => tick <= (counted.at(-1)?.tick ?? 0))),
    commit,
    reply,
    healed,
    truncation: all("truncation", start, horizon).at(0),
    settled: later.find(isOnAllAffected) ?? later.at(0),
    harm: all("violation", first, horizon).at(0),
  };
}

/** @param {RunEvent[]} fsyncs of one op on backups, in order */
function ackedBy(fsyncs) {
  const [last, names] = [fsyncs.at(-1), namesOf(fsyncs.map(({ replica }) => replica))];
  return last && { tick: last.tick, sentence: `${names} received op ${last.op}, and stored it on disk.` };
}

/** @param {Recording} recording @param {number} from @param {number} to @returns the last word that the author sent */
function sentWords(recording, from, to) {
  const writes = recording.samples.flatMap(({ summary }) => summary.writes);
  const write = writes.findLast(({ text, tick }) => text && tick >= from && tick <= to);
  if (!write?.text) return [];
  // The logs show it once it has arrived.
  const arrival = eventsOf(recording).find(({ kind, word, tick }) => {
    return kind === "prepared" && word === write.text && tick >= write.tick && tick <= write.tick + TICKS.after;
  });
  return [{ tick: arrival?.tick ?? write.tick, sentence: `C${write.client} sent the write ${quoted(write.text)}.` }];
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
 * Messages shows its view change, if it has one.
 * @param {Recording} recording
 * @param {Step[]} steps
 * @param {string} view
 * @returns {number} an index of `steps`
 */
export function posterStep(recording, steps, view) {
  const last = steps.length - 1;
  if (!["cluster", "logs", "messages"].includes(view)) return last;
  const inside = eventsOf(recording).filter(({ tick }) => tick >= steps[0].tick && tick <= steps[last].tick);
  const outcome = inside.find(({ kind }) => kind === "violation") ?? inside.find(({ kind }) => kind === "start-view");
  if (outcome) return steps.findIndex(({ tick }) => tick >= outcome.tick);
  if (view === "messages") return last;
  const { faults } = recording.strip;
  const faulty = steps.findLastIndex(({ tick }) => faults.some(({ from, until }) => from <= tick && tick < (until ?? 0)));
  return faulty < 0 ? last : faulty;
}
