/** The facts that a narrative is checked against: the trace and the frames of separate simulations of its run. */

/** The event log drops its oldest rows, so a slice must not have more than it keeps. */
const SLICE_TICKS = 5;
/** A line without a time starts at most this far from the step before it. */
export const MOMENT_TICKS = 15;

export const numbersIn = (text, pattern) => [...text.matchAll(pattern)].map(([, number]) => Number(number));
export const replicasIn = (text) => numbersIn(text, /\bR(\d)/g);
/** The view's number within its configuration, as sentences give it. */
export const viewNumber = (view) => view % 2 ** 16;

/** @returns {number[]} in ticks */
export function durationsIn(text) {
  const found = [...text.matchAll(/(\d+(?:\.\d+)?) (m?s)\b/g)];
  return found.map(([, length, unit]) => Math.round(length * (unit === "s" ? 100 : 0.1)));
}

const isResend = ({ text }) => text === "is due to resend unacked Prepares";

/** Plays on, and appends the event log's rows to `rows`, each with the fields of its moment. */
export function extendTrace(run, rows, until) {
  for (let before = -1; before < run.tick() && run.tick() < until;) {
    const first = before < 0 && rows.length === 0 ? 0 : run.event_count();
    before = run.tick();
    run.advance_ticks(Math.min(SLICE_TICKS, until - before));
    const own = run.moments(first, 1e6, "", true).filter(({ kind }) => kind !== "write-lost");
    const moments = new Map(own.map((it) => [it.number, it]));
    for (const row of run.events(first, 1e6)) {
      const { kind, checksum, request, word, others, view, op } = moments.get(row.number) ?? {};
      const fields = { moment: kind, checksum, request, word, others, view: row.view ?? view, op: row.op ?? op };
      if (row.class !== "timer" || isResend(row)) rows.push(Object.assign(row, fields));
    }
  }
}

/** The ticks whose frames the checks read. */
function ticksOf(told) {
  const { steps, request, outcome_at: outcome, until } = told;
  const parts = request?.parts ?? [];
  const windows = [...parts, ...linesOf(told).flatMap(({ readings }) => readings ?? [])];
  const middles = windows.filter(({ text }) => /^the backups/.test(text)).map(middleOf);
  const ticks = [outcome, until, ...parts.flatMap(samplesOf).flat(), ...windows.flatMap(timerSamplesOf), ...middles];
  for (const step of steps) {
    ticks.push(step.tick);
    for (const { kind, tick } of step.sentences) {
      ticks.push(tick, ...(kind === "fault" ? [tick - 1] : []));
      if (["copy-lost", "catch-up", "recovery"].includes(kind)) ticks.push(...range(tick, step.tick));
    }
  }
  return ticks;
}

export const range = (first, last) => Array.from({ length: last - first + 1 }, (_, index) => first + index);

/** Pairs of ticks inside a part. Its edges may be a few ticks off, and the diagnosis may flicker for as long. */
export function samplesOf({ from, until }) {
  const ticks = until - from < 30 ? [] : [from + 5, Math.floor((from + until) / 2), until - 15];
  return ticks.map((tick) => [tick, tick + 5]);
}

export const middleOf = ({ from, until }) => Math.floor((from + until) / 2);

/** The ticks at which a timer or a fault is looked up in the frames. They are among those of `samplesOf`, because frames are slow. */
export function timerSamplesOf(window) {
  return samplesOf(window).map(([tick]) => tick);
}

/**
 * The lines between the steps. The `window` of a sum reaches to its step, and that of any other line is its time.
 * A wait that ends just after a step stands before it, and `wait_ends` then has the step's tick.
 * Such a line has a second reading, in which it starts with the step before it.
 */
export function linesOf({ steps, request, until: last }) {
  return steps.flatMap((step, index) =>
    step.waits.map((line, at) => {
      const [, time, sum, start, text] = /^For ([\d.]+ m?s)( in all)?(?:, from ([\d.]+ s) on)?, (.*)\.$/.exec(line) ?? [];
      if (!text) return { line, step };
      const [[length], [since], previous, end] = [durationsIn(time), durationsIn(start ?? ""), steps[index - 1]?.tick, step.wait_ends[at]];
      const momentEnd = steps.slice(index).find((it, at, later) => !(later[at + 1]?.tick <= it.tick + MOMENT_TICKS)).tick;
      const latest = Math.min(last, Math.max(momentEnd, step.tick + MOMENT_TICKS));
      const part = request?.parts.find((it) => it.text === text && end <= it.until && it.until <= latest && end === step.tick);
      const from = since ?? (sum ? Math.max(0, (previous ?? 0) - MOMENT_TICKS) : (part?.until ?? end) - length);
      const window = { from, until: sum ? latest : from + length, text };
      const mayBeLater = !sum && !part && since === undefined && end === step.tick && from < previous && previous + length <= latest;
      const readings = [window, ...(mayBeLater ? [{ from: previous, until: previous + length, text }] : [])];
      return { line, step, text, length, since, previous, end, isSum: Boolean(sum), window, readings, latest };
    }),
  );
}

export class Witness {
  #states = new Map();

  /** @param told a `WhatHappened` @param rows its run's trace @param run its run, at tick 0 */
  constructor(told, rows, run) {
    this.rows = rows.filter(({ tick }) => tick <= told.until);
    this.resends = this.rows.filter((row) => isResend(row) && row.group === told.group);
    this.byNumber = new Map(this.rows.map((row) => [row.number, row]));
    this.byMoment = Map.groupBy(
      this.rows.filter(({ group }) => group === null || group === told.group),
      ({ moment }) => moment,
    );
    this.#findSubject(told);
    const hasMerge = told.steps.some(({ sentences }) => sentences.some(({ kind }) => kind === "merge"));
    const read = [...this.of("start-view", ...(hasMerge ? ["view-change", "log-sent", "configuration"] : [])), ...this.entries];
    const ticks = new Set([0, ...ticksOf(told), ...read.map(({ tick }) => tick)]);
    for (const tick of [...ticks].filter((it) => it >= 0 && it <= told.until).sort((a, b) => a - b)) {
      run.advance_to(tick, 0);
      this.#states.set(tick, this.#read(run, told.group));
    }
    this.ids = this.at(0).replicas.map(({ id }) => id);
    this.hash = run.hash();
    this.spans = run.fault_history(0);
    this.strip = run.strip(0, told.until, 1e6);
    this.outages = run.series().outages;
  }

  /** The rows of the narrative's group with these kinds of moment, in order. */
  of(...moments) {
    const rows = moments.flatMap((it) => this.byMoment.get(it) ?? []);
    return moments.length > 1 ? rows.sort((a, b) => a.number - b.number) : rows;
  }

  /** The frame at the end of a tick. It is of another group if `hasGroup` is false. */
  at(tick) {
    return this.#states.get(tick);
  }

  /** Members take turns in the order of their ids. */
  primaryOf(view) {
    const entered = this.of("configuration").find((row) => row.view >>> 16 === view >>> 16 && row.text.startsWith("entered"));
    const members = entered ? replicasIn(entered.text) : this.at(0).view.members;
    return members[viewNumber(view) % members.length];
  }

  /** Whether a running replica has partitioned links with half of the replicas or more. */
  isCutOff(id, tick) {
    const { replicas, links } = this.at(tick);
    const cut = links.filter((link) => link.cut || link.partitioned).map(({ from, to }) => [from, to].sort().join());
    const separated = replicas.filter((other) => cut.includes([id, other.id].sort().join()));
    return replicas[id].up && 2 * separated.length >= replicas.length;
  }

  /** The narrative says which request or op it follows. Its attempts, its reply and its entries come from the trace. */
  #findSubject({ request, caption, steps }) {
    const cited = steps.flatMap((step) => step.sentences.flatMap(({ events }) => events));
    const prepared = this.of("prepared", "handover");
    this.word = /“(.*)”/.exec(caption)?.[1];
    this.own = [];
    if (request) {
      const ofClient = (...moments) => this.of(...moments).filter(({ client }) => client === request.client);
      const sendings = ofClient("request").filter(({ tick }) => tick >= request.from);
      const isQueued = steps.some(({ text }) => /\bqueued\b/.test(text));
      const isIt = ({ word, tick }) => (this.word ? word === this.word : !isQueued || tick === request.from);
      const reply = ofClient("reply").find(({ tick }) => request.is_answered && tick === request.until);
      this.sent = sendings.find(({ number }) => cited.includes(number));
      this.sent ??= sendings.findLast(({ number }) => number < reply?.number) ?? sendings.find(isIt);
      const later = sendings.filter(({ number }) => number > this.sent?.number);
      const isBefore = (row, next) => row.number > this.sent?.number && !(row.number > next?.number);
      this.reply = ofClient("reply").find((row) => isBefore(row, later[0]));
      this.retries = ofClient("retry").filter((row) => isBefore(row, later[0]));
      // Request numbers start again in a new session.
      const namesake = later.find((row) => row.request === this.sent.request);
      const isOwn = (row) => (row.request === null ? isBefore(row, later[0]) : row.request === this.sent?.request);
      this.own = ofClient("prepared").filter((row) => isOwn(row) && isBefore(row, namesake));
    } else {
      const [op] = numbersIn(caption, /\bop (\d+)/g);
      const shown = steps.flatMap(({ cells }) => cells).find(({ entry }) => entry && !entry.is_rival)?.entry;
      const atOp = prepared.filter((row) => row.op === op);
      const isShown = (row) => row.view === shown?.view;
      this.own = atOp.length === 1 ? atOp : atOp.filter(atOp.some(isShown) ? isShown : isHandover).slice(-1);
    }
    this.entries = prepared.filter((row) => this.own.some(({ op }) => op === row.op));
  }

  #read(run, group) {
    let frame = run.frame();
    const name = frame.groups.find(({ id }) => id === group)?.name;
    if (name && name !== frame.group) {
      run.select_group(name);
      frame = run.frame();
    }
    const ops = Uint32Array.from(new Set(this.entries.map(({ op }) => op)));
    const logs = frame.replicas.map(({ id, log }) => [...run.log_entries(id, ops), ...log]);
    // The trace may lack the checksum and view of an entry that its primary never sent.
    for (const entry of this.entries.filter((it) => it.tick === frame.tick && !(it.checksum && it.view))) {
      const { checksum, view, label } = logs[entry.replica].find(({ op }) => op === entry.op) ?? {};
      // A stale primary can drop it again within the tick.
      const isIt = checksum && (!label || label.hands_over_to || label.client === entry.client);
      if (isIt) Object.assign(entry, { checksum, view, word: label?.text, request: label?.request });
    }
    const copies = new Map([...ops].map((op) => [op, run.copies(op)]));
    const isOnlyInWal = ([op, all]) => all.some((it, id) => it.in_wal && !logs[id].some((slot) => slot.op === op && slot.label));
    return { ...frame, hasGroup: Boolean(name), logs, copies, disks: [...copies].some(isOnlyInWal) ? run.disks() : null };
  }

  /** @returns {[string, number]} a replica's role and view at the end of a tick */
  role(id, tick) {
    const { replicas, views, mutations } = this.at(tick);
    const { up, status, primary, abdicated, view } = replicas[id];
    if (!up) return ["down", 0];
    // With rule M83 disabled, a removed replica goes on as a member.
    const wasMember = this.of("executed").some((row) => row.replica === id && row.tick <= tick);
    const goesOn = wasMember && mutations.some((it) => it.id === "M83" && it.on);
    if (status !== "booting" && !views[id].members.includes(id) && !goesOn) return ["spare", 0];
    if (status === "view-change") return [status, view];
    if (status !== "normal") return ["recovering", 0];
    if (!primary || abdicated) return [primary ? "abdicated" : "backup", view];
    const isStale = this.of("start-view").some((row) => row.tick <= tick && row.view > view);
    return [isStale ? "stale-primary" : "primary", view];
  }

  /** @returns {string[]} `stored`, `committed` or `none`, or several of them where the frame cannot tell */
  holdings(id, entry, tick) {
    if (entry.tick > tick) return ["none"];
    const { replicas, logs, copies } = this.at(tick);
    const { status, commit_min: executedUpTo } = replicas[id];
    const slot = logs[id].find(({ op }) => op === entry.op);
    const isInLog = slot?.checksum === entry.checksum && slot.label !== null;
    const executions = this.of("executed").filter((row) => row.op === entry.op && row.tick <= tick);
    const alike = executions.filter(({ checksum }) => checksum === entry.checksum);
    // A snapshot names no entries, so it is ambiguous once replicas have executed different ones at this op.
    const inState = [...(alike.length > 0 ? ["committed"] : []), ...(alike.length < executions.length ? ["none"] : [])];
    if (status !== "crashed" && status !== "booting") {
      if (executedUpTo < entry.op && isInLog) return ["stored"];
      // A replica that waits for a snapshot has an empty log, but its WAL is still there.
      if (executedUpTo < entry.op) return this.keeps(id, entry, tick) ? ["stored", "none"] : ["none"];
      if (slot?.checksum) return [slot.checksum === entry.checksum ? "committed" : "none"];
      return inState.length > 0 ? inState : ["committed", "none"];
    }
    const { in_snapshot: isInSnapshot, in_wal: isInWal } = copies.get(entry.op)[id];
    // A body is a copy even if its header is damaged.
    const hasBody = isInWal && slot?.damaged && (slot.checksum ?? entry.checksum) === entry.checksum;
    if (!isInLog && !hasBody) return isInSnapshot ? inState : ["none"];
    // A truncated entry stays in the WAL, and a restart forgets what was executed.
    const since = (row) => row.replica === id && row.number > entry.number && row.tick <= tick;
    const wasExecuted = isInSnapshot || alike.some(since);
    const mayBeDropped = this.of("truncation", "adopted", "recovery").some(since);
    const holdings = [wasExecuted ? "committed" : "stored"];
    return mayBeDropped ? [...holdings, "stored", "none"] : holdings;
  }

  /** Whether a replica's WAL or snapshot has an entry that no event has truncated since the replica last stored it. */
  keeps(id, entry, tick) {
    const { copies, logs, disks, replicas } = this.at(tick);
    const { in_snapshot: isInSnapshot, in_wal: isInWal } = copies.get(entry.op)[id];
    const executions = this.of("executed").filter((row) => row.op === entry.op && row.tick <= tick);
    // A block of the WAL is never read again once a snapshot covers its op.
    if (isInSnapshot && executions.length > 0) return executions.every(({ checksum }) => checksum === entry.checksum);
    // An installed snapshot replaces the entry before the superblock names it.
    if (replicas[id].commit_min >= entry.op && executions.length > 0 && executions.every(({ checksum }) => checksum !== entry.checksum)) return false;
    const listed = logs[id].find(({ op, label, checksum }) => op === entry.op && (label || (checksum && checksum !== entry.checksum)));
    const isBlock = ({ op, view }) => op === entry.op && view === entry.view;
    if (!isInWal || !(listed ? listed.checksum === entry.checksum : disks[id].wal.some(isBlock))) return false;
    // The start of a state transfer empties only the log in memory.
    const isHere = (row) => row.replica === id && row.op === entry.op && row.tick <= tick && !row.text.startsWith("started state transfer");
    const last = this.of("prepared", "handover", "stored", "truncation").findLast(isHere);
    // A boot can end the log before an entry whose block is still in the WAL.
    const isCutOff = (row) => row.replica === id && row.number > last?.number && row.tick <= tick && bootHead(row) < entry.op;
    return last?.moment !== "truncation" && !this.of("recovery").some(isCutOff);
  }

  mayHold(id, tick, entries = this.own) {
    return entries.some((entry) => this.holdings(id, entry, tick).some((it) => it !== "none"));
  }

  /** Whether a new primary's log has one of these entries. It may have to repair the body. */
  mayList({ replica: id, tick, op: head }, entries) {
    const listed = (entry) => this.at(tick).logs[id].find(({ op }) => op === entry.op)?.checksum;
    const isListed = (entry) => entry.op <= head && (listed(entry) ?? entry.checksum) === entry.checksum;
    return entries.some(isListed) || this.mayHold(id, tick, entries);
  }

  mayLack(id, tick, entries = this.own) {
    return entries.every((entry) => this.holdings(id, entry, tick).includes("none"));
  }

  /** Whether a replica ever got an entry of the subject, by itself or in a snapshot. */
  hasHad(id, tick, entries = this.own) {
    const rows = this.of("prepared", "handover", "stored", "repaired", "configuration");
    const isOwn = (row) => entries.some((it) => (row.checksum ? row.checksum === it.checksum : row.op >= it.op));
    return rows.some((row) => row.replica === id && row.tick <= tick && isOwn(row));
  }
}

const bootHead = ({ text }) => Number(/^recovered from disk(?!.*unverified).* head op (\d+)/.exec(text)?.[1]);
const isHandover = ({ moment }) => moment === "handover";
