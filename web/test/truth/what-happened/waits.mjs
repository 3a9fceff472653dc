/**
 * Checks the parts of a wait, and the lines between the steps, against the timer or the fault that each names.
 * A text is read into evidence, which is a list of requirements:
 *
 * - `spans`: when it held by the event log, which must cover `share` of the time;
 * - `frame`: what a frame within that time must show;
 * - `whole`: what must be true of that time as a whole.
 */

import { covered, isProbe, Spans } from "./spans.mjs";
import { durationsIn, linesOf, MOMENT_TICKS, middleOf, replicasIn, samplesOf, timerSamplesOf, viewNumber } from "./witness.mjs";

export const SECOND_TICKS = 100;
const LINES_MAX = 4;
/** How much of a part the timer of each named replica must cover. */
const TIMER_SHARE = 0.8;

const NAMES = String.raw`[RC]\d+(?:(?:, | and )[RC]\d+)*`;
const PLACEHOLDERS = {
  WHO: `(the backups|${NAMES})`,
  NAMES: `(${NAMES})`,
  REPLICA: String.raw`R(\d)`,
  CLIENT: String.raw`C(\d+)`,
  NUMBER: String.raw`(\d+)`,
  VIEW: String.raw`view (\d+)(?: of configuration \d+)?`,
  TIMEOUT: String.raw`\(a timeout of ([\d.]+ m?s)\)`,
  STATE: "(clogged|delayed|filtered|holding messages)",
};
const shape = (text) => new RegExp(`^${text.replace(/[A-Z]{3,}/g, (word) => PLACEHOLDERS[word] ?? word)}$`);

/** @returns the captures, with whole numbers and durations as numbers */
function capturesOf(pattern, text) {
  const read = (it) => (/^\d+$/.test(it) ? Number(it) : (durationsIn(/^[\d.]+ m?s$/.exec(it)?.[0] ?? "")[0] ?? it));
  return pattern.exec(text)?.slice(1).map(read);
}

const isInside = ({ from, until }, { tick }) => from < tick && tick < until;
const overlaps = (a, b) => a.from < b.until && b.from < a.until;
const setOf = (ids) => String([...new Set(ids)].sort());
const linksOf = (senders, receivers) => {
  const [from, to] = [senders, receivers].map((names) => names.match(/[RC]\d+/g).map((it) => it.toLowerCase().replace("r", "")));
  return from.flatMap((a) => to.filter((b) => b !== a).map((b) => `${a}to${b}`));
};

const LINK_STATES = {
  cut: (link) => link.cut || link.partitioned,
  clogged: (link) => link.clogged,
  delayed: () => true,
  filtered: (link) => link.filtered.length > 0,
  "holding messages": (link) => link.held_kinds.length > 0 || link.waiting > 0,
};
const REPLICA_STATES = {
  down: ({ up }) => !up,
  paused: ({ paused }) => paused,
  hung: () => true,
  misconfigured: ({ up }) => up,
  slow: ({ disk }) => disk.slow_factor > 1,
  full: ({ disk }) => disk.full,
};

const inState = ({ spans }, id, state) => ({
  name: `R${id} ${state}`,
  spans: spans.fault(id, state),
  frame: ({ replicas }) => REPLICA_STATES[state](replicas[id]),
});

function onLinks({ spans }, senders, receivers, isTwoWay, state) {
  return [...linksOf(senders, receivers), ...(isTwoWay ? linksOf(receivers, senders) : [])].map((name) => ({
    name: `${name} ${state}`,
    spans: spans.linkFault(name, state),
    frame: ({ links }) => state === "delayed" || links.some((it) => `${it.from}to${it.to}` === name && LINK_STATES[state](it)),
  }));
}

const isRecovering = ({ status }) => /^(booting|recovering|rebuilding)/.test(status);
const recovering = ({ spans }, id) => ({ name: `R${id} recovering`, spans: spans.recovering(id), frame: (it) => isRecovering(it.replicas[id]) });

const each = (names, requirement) => replicasIn(names).map(requirement);

const CLAUSES = [
  ["NAMES (?:was|were) (down|paused)", (it, names, state) => each(names, (id) => inState(it, id, state))],
  ["NAMES (?:was|were) running with the wrong cluster size", (it, names) => each(names, (id) => inState(it, id, "misconfigured"))],
  ["REPLICA’s disk was (hung|slow|full)", (it, id, state) => [inState(it, id, state)]],
  ["the disks of NAMES were (hung|slow|full)", (it, names, state) => each(names, (id) => inState(it, id, state))],
  ["NAMES (?:was|were) cut off from NAMES", (it, from, to) => onLinks(it, from, to, true, "cut")],
  ["NAMES could not send to NAMES", (it, from, to) => onLinks(it, from, to, false, "cut")],
  ["the links? from NAMES to NAMES(, and back,)? (?:was|were) STATE", onLinks],
  ["the link between ([RC]\\d+) and ([RC]\\d+) was STATE", (it, from, to, state) => onLinks(it, from, to, true, state)],
  ["NAMES (?:was|were) fetching a snapshot", ({ spans }, names) => each(names, (id) => ({ name: `R${id} fetching`, spans: spans.fetching(id) }))],
  ["NAMES (?:was|were) recovering", (it, names) => each(names, (id) => recovering(it, id))],
].map(([text, read]) => [shape(text), read]);

/** @returns {object[] | undefined} nothing if a clause is of no known shape */
function states(context, text) {
  const clauses = text.split("; ").map((clause) => {
    const [pattern, read] = CLAUSES.find(([it]) => it.test(clause)) ?? [];
    return read?.(context, ...capturesOf(pattern, clause));
  });
  return clauses.includes(undefined) ? undefined : clauses.flat();
}

/** "The backups" are all members but the primary, in the middle of that time. */
function named({ witness, window }, who, primaryOf) {
  if (who !== "the backups") return replicasIn(who);
  const { view } = witness.at(middleOf(window));
  return view.members.filter((id) => id !== (primaryOf ?? view.primary));
}

/** @param {(span: object) => boolean} isIts tells the runs of the timer apart */
function timer({ spans }, id, name, length, isIts = () => true) {
  const runs = spans.timer(id, name).filter((it) => it.length === length && isIts(it));
  const isRunning = ({ tick, replicas }) => {
    const run = runs.find(({ from, until }) => from < tick && tick < until);
    return !run || replicas[id].timers.some((it) => it.timer === name && it.of === length && it.left > 0 && it.of - it.left >= tick - run.from);
  };
  return { name: `R${id}’s ${name} timer`, spans: runs, share: TIMER_SHARE, frame: isRunning };
}

const never = (name, rows) => ({ name, whole: (window) => !rows.some((row) => isInside(window, row)) });
const commitsAt = ({ spans }, id) => spans.rowsAt(id).filter(({ moment }) => moment === "commit");

const asPrimary = ({ spans }, id) => ({
  name: `R${id} primary`,
  spans: spans.primary(id),
  frame: ({ replicas }) => replicas[id].primary && replicas[id].status === "normal",
});

function viewChangeTimers(context, who, view, length, primary) {
  const isIts = (it) => viewNumber(it.view) === view;
  const primaryOf = (id) => context.spans.timer(id, "view-change-wait").flatMap((it) => (isIts(it) ? [context.witness.primaryOf(it.view)] : []));
  const primaries = context.witness.ids.flatMap(primaryOf);
  const ids = named(context, who, primary ?? primaries[0]);
  return [
    ...ids.map((id) => timer(context, id, "view-change-wait", length, isIts)),
    { name: `the primary of view ${view}`, always: primary === undefined || (primaries.includes(primary) && !ids.includes(primary)) },
  ];
}

/** The attempt that is open as the time begins may be named or not. A `primary` is left out, because its attempts were lost. */
function tried({ spans }, client, names, primary) {
  const attempts = spans.attempts(client);
  const ids = replicasIn(names);
  const targets = (isIn) => attempts.flatMap((it) => (isIn(it) ? it.to : [])).filter((id) => id !== primary);
  const isList = (window) =>
    [targets((it) => overlaps(it, window)), targets((it) => overlaps(it, window) && it.from >= window.from)].some((it) => setOf(it) === setOf(ids));
  return { name: `C${client}’s attempts`, spans: attempts, whole: isList };
}

function retry(context, primary, client, length, names, drops) {
  const { spans, witness, told } = context;
  const attempts = spans.attempts(client);
  const packets = witness.rows.filter((row) => row.group === told.group && [row.from, row.to].includes(`c${client}`));
  const isDelivered = ({ packet }) => packets.some((row) => row.packet === packet && row.fate === "delivered");
  const reaches = ({ from }) => packets.some((row) => row.fate === null && row.tick === from && row.to === String(primary) && isDelivered(row));
  // Another part may cut the retries short, and they must then go on until one arrives.
  const endsAtPrimary = ({ until }) => {
    const last = attempts.find((it) => it.from >= until && (it.count === 1 || reaches(it)));
    return last?.count > 1 && covered(spans.primary(primary), { from: until, until: last.from }) === last.from - until;
  };
  const isDropped = ({ from, to, fate }) => [from, to].includes(String(primary)) && !/null|delivered/.test(fate);
  const hasDrops = ({ from, until }) => packets.some((row) => from <= row.tick && row.tick <= until && /^(Request|Reply)$/.test(row.kind) && isDropped(row));
  // A redirect makes a client retry before its timeout.
  const runs = attempts.filter(({ from, until, next }) => next?.moment === "retry" && until - from <= length);
  const hasExpired = (window) => runs.some((it) => overlaps(it, window) && it.until - it.from === length);
  return [
    asPrimary(context, primary),
    { name: `C${client}’s retry timer`, spans: runs, share: TIMER_SHARE, whole: hasExpired },
    { name: `the retries reaching R${primary}`, whole: endsAtPrimary },
    ...(names ? [tried(context, client, names, primary)] : []),
    ...(drops ? [{ name: "the dropped messages", whole: hasDrops }] : []),
  ];
}

function noQuorum(context, text) {
  const { witness } = context;
  const commits = witness.of("commit");
  const isCommitted = (window) => (row) =>
    commits.some((it) => it.replica === row.replica && it.op >= row.op && it.number > row.number && isInside(window, it));
  const isIdle = (window) => !witness.of("prepared").some((row) => isInside(window, row) && isCommitted(window)(row));
  const clauses = text === undefined ? [] : states(context, text);
  return clauses && [{ name: "no new op committing", whole: isIdle }, ...clauses];
}

function probes(context, who) {
  const { spans, witness, told } = context;
  const isFromOther = ({ packet, from, replica, number }) => {
    const sent = witness.rows.find((row) => row.packet === packet);
    const view = /StartView for view (\d+) \(/.exec(sent.text)?.[1];
    const known = /last known: view (\d+)[;)]/.exec(spans.rowsAt(replica).findLast((row) => row.number < number && isProbe(row))?.text)?.[1];
    return view !== undefined && (String(witness.primaryOf(Number(view))) !== from || Number(view) < Number(known));
  };
  const isAnswer = (id) => (row) => row.group === told.group && row.kind === "StartView" && row.fate === "delivered" && row.replica === id && !isFromOther(row);
  return named(context, who).flatMap((id) => [
    { name: `R${id}’s probes`, spans: spans.probing(id), share: TIMER_SHARE },
    never(`no StartView reaching R${id}`, witness.rows.filter(isAnswer(id))),
  ]);
}

/** The op of the first Prepare after the expiry that ends this time. */
function firstResent({ witness, told }, id, { until }) {
  const expiry = witness.resends.find(({ replica, tick }) => replica === id && tick >= until);
  return witness.rows.find(
    (row) => row.number > expiry?.number && row.group === told.group && row.kind === "Prepare" && row.from === String(id) && row.fate === null,
  )?.op;
}

const newestView = ({ witness }, { until }) => Math.max(0, ...witness.of("start-view").flatMap(({ tick, view }) => (tick < until ? view : [])));

function unreplaced(context, primary, client, text) {
  const isPrimary = (window) => context.witness.primaryOf(newestView(context, window)) === primary;
  return waitedWhile(context, client, text)?.concat({ name: `R${primary} not being replaced`, whole: isPrimary });
}

/** A running replica that has cast no vote to leave the newest view, or a later one. */
function yetToVote(context, id, primary) {
  const votes = context.spans.rowsAt(id).filter(({ text }) => text.startsWith("voted"));
  const hasVoted = (window) => votes.some(({ tick, view }) => tick < window.until && view >= newestView(context, window));
  const isRunning = ({ replicas }) => id !== primary && replicas[id].up && !replicas[id].paused && !isRecovering(replicas[id]);
  return { name: `R${id} not having voted`, frame: isRunning, whole: (window) => !hasVoted(window) };
}

/** The timer may run for another client's op. A client that has restarted waits for its newest one. */
function clientLacksAcks({ witness, told }, id) {
  const ofClient = (moment) => witness.of(moment).filter((row) => row.replica === id && row.client === told.request?.client);
  const isPending = (window) => {
    const newest = ofClient("prepared").findLast(({ tick }) => tick < window.until);
    return !ofClient("executed").some((row) => row.checksum === newest?.checksum && isInside(window, row));
  };
  return { name: "the client’s op lacking acks", whole: isPending };
}

/** The client's latest op is in the log of a primary, which has not executed it. */
function uncommitted({ witness, told, spans }) {
  const own = (moment) => witness.of(moment).filter(({ client }) => client === told.request?.client);
  const isPending = (window) => {
    const newest = own("prepared").findLast(({ tick }) => tick <= window.from);
    return Boolean(newest) && !own("executed").some((row) => row.checksum === newest.checksum && row.tick < window.until);
  };
  const primaries = [...new Set(own("prepared").map(({ replica }) => replica))];
  return [{ name: "the client’s op lacking acks", spans: primaries.flatMap((id) => spans.primary(id)), whole: isPending }];
}

function awaitedView({ witness }, primary, view) {
  const isIts = (row) => viewNumber(row.view) === view && witness.primaryOf(row.view) === primary;
  const isAwaited = ({ from, until }) => {
    // Each configuration counts its views from the start.
    const entered = witness.of("view-change", "configuration", "start-view").findLast((row) => isIts(row) && row.tick <= from);
    return Boolean(entered) && !witness.of("joined").some((row) => row.view === entered.view && row.replica === primary && row.tick < until);
  };
  return [{ name: `view ${view} being awaited`, whole: isAwaited }];
}

function waitedWhile(context, client, text) {
  const clauses = states(context, text);
  const isIdle = (window) => !context.spans.attempts(client).some((it) => overlaps(it, window));
  const isQueued = (window) => client === context.told.request?.client && overlaps(context.told.request, window);
  const isInOutage = (window) => context.witness.outages.some((it) => it.client === client && overlaps({ from: it.from, until: it.from + it.ticks }, window));
  return clauses && [{ name: `C${client} waiting`, whole: (window) => !isIdle(window) || isQueued(window) || isInOutage(window) }, ...clauses];
}

/** The kind of each shape of text, and its evidence. */
const SHAPES = [
  [
    "heartbeat-timeout",
    "WHO waited for a heartbeat from REPLICA TIMEOUT",
    (it, who, primary, length) =>
      named(it, who, primary).map((id) => timer(it, id, "heartbeat-wait", length, ({ view }) => it.witness.primaryOf(view) === primary)),
  ],
  [
    "view-change-timeout",
    "WHO waited for REPLICA(?:, which was (down|paused|recovering),)? to start VIEW TIMEOUT",
    (it, who, primary, state, view, length) => {
      const starts = it.witness.of("start-view").filter((row) => viewNumber(row.view) === view && row.replica === primary);
      const hasNotStarted = { name: `view ${view} not having started`, whole: ({ until }) => !starts.some(({ tick }) => tick < until) };
      return [...viewChangeTimers(it, who, view, length, primary), hasNotStarted, ...(state ? states(it, `R${primary} was ${state}`) : [])];
    },
  ],
  ["view-change-timeout", "WHO waited for the change to VIEW to finish TIMEOUT", viewChangeTimers],
  [
    "abdication-timeout",
    "REPLICA committed nothing, and waited to abdicate TIMEOUT",
    (it, id, length) => [timer(it, id, "abdicate", length, ({ view }) => it.witness.primaryOf(view) === id), never(`no commit at R${id}`, commitsAt(it, id))],
  ],
  [
    "abdication-timeout",
    "WHO saw REPLICA commit nothing, and waited to vote TIMEOUT",
    (it, who, primary, length) =>
      named(it, who, primary).map((id) => {
        const isIts = ({ view }) => id !== primary && it.witness.primaryOf(view) === primary;
        // A backup counts this time without a timer.
        return { ...timer(it, id, "abdicate", length, isIts), frame: undefined };
      }),
  ],
  ["probe-timeout", "NAMES probed for the current view, and no current primary answered \\(a recovering replica .*\\)", probes],
  [
    "prepare-timeout",
    "REPLICA lacked acks, and waited for its backoff timer to resend the Prepare(?: for op NUMBER)?",
    (it, id, op) => [
      { name: `the resend of op ${op}`, whole: (window) => firstResent(it, id, window) === op },
      asPrimary(it, id),
      clientLacksAcks(it, id),
      {
        name: `R${id}’s Prepare timer`,
        spans: it.spans.backoff(id),
        share: TIMER_SHARE,
        frame: ({ replicas }) => replicas[id].acks.length > 0 && replicas[id].timers.some(({ timer }) => timer === "prepare-resend"),
      },
    ],
  ],
  [
    "retry-timeout",
    "REPLICA was primary, but CLIENT was waiting to retry TIMEOUT(?:: it tried NAMES, and only the primary answers)?" +
      "([:;] the network dropped packets between the two)?",
    retry,
  ],
  [
    "attempts",
    "CLIENT tried NAMES(?:, while REPLICA was primary)?",
    (it, client, names, primary) => [tried(it, client, names), ...(primary === undefined ? [] : [asPrimary(it, primary)])],
  ],
  ["no-quorum", "there was no quorum(?:: (.*))?", noQuorum],
  ["view-change", "REPLICA had yet to become primary in VIEW", awaitedView],
  [
    "no-room",
    "REPLICA had no room for the request in its (WAL|pipeline)",
    ({ spans, told }, id, place) => {
      const isFull = ({ replicas: { [id]: it }, knobs }) => (place === "WAL" ? it.head >= it.journal_limit : it.acks.length >= knobs.pipeline_max);
      return [{ name: `R${id}’s full ${place}`, spans: spans.noRoom(id, told.request?.client, place), frame: isFull }];
    },
  ],
  [
    "session",
    "CLIENT kept losing its session, because the session table was full",
    ({ spans, witness }, client) => {
      const count = (isIt, { from, until }) => witness.rows.filter((row) => row.client === client && from <= row.tick && row.tick <= until && isIt(row)).length;
      const isRepeated = (span) =>
        count(({ text }) => text.startsWith("evicted"), { from: 0, until: span.until }) > 1 && count(({ moment }) => moment === "session-lost", span) > 1;
      return [
        {
          name: `C${client}’s evictions`,
          spans: spans.sessionless(client),
          whole: (window) => spans.sessionless(client).some((it) => overlaps(it, window) && isRepeated(it)),
        },
      ];
    },
  ],
  [
    "session",
    "CLIENT had lost its session, and had completed no request in a new one",
    ({ spans }, client) => [{ name: `C${client}’s lost session`, spans: spans.sessionless(client) }],
  ],
  ["acks", "a primary had the request, and lacked a quorum of acks", uncommitted],
  ["fault", "CLIENT waited while (.*)", waitedWhile],
  ["fault", "REPLICA had not been replaced as primary, and CLIENT waited while (.*)", unreplaced],
  [
    "fault",
    "NAMES had yet to time out and vote to replace REPLICA, and CLIENT waited while (.*)",
    (it, names, primary, client, text) => unreplaced(it, primary, client, text)?.concat(each(names, (id) => yetToVote(it, id, primary))),
  ],
  [
    "fault",
    "CLIENT waited for REPLICA to become primary in VIEW, while (.*)",
    (it, client, primary, view, text) => waitedWhile(it, client, text)?.concat(awaitedView(it, primary, view)),
  ],
  ["unknown", ".*", () => undefined],
].map(([kind, text, read]) => ({ kind, pattern: shape(text), read }));

function evidenceOf(text, context) {
  const { kind, pattern, read } = SHAPES.find((it) => it.pattern.test(text));
  const requirements = read(context, ...capturesOf(pattern, text));
  return requirements && { kind, requirements };
}

/** Whatever its words, a text that blames probes needs a replica that probed while it recovered, or that asked for repair. */
function checkProbes(text, window, { spans, witness }, judge) {
  const hasAsked = (id) => {
    const rows = spans.rowsAt(id).filter(({ tick }) => window.from - SECOND_TICKS <= tick && tick <= window.until);
    const isRecoveryProbe = (row) => isProbe(row) && spans.recovering(id).some(({ from, until }) => from <= row.tick && row.tick <= until);
    return rows.some((row) => isRecoveryProbe(row) || row.moment === "repair");
  };
  const isClaimed = /\bprobe[ds]\b|\bask(ed|ing) its peers\b/.test(text);
  judge("a recovering replica probed", isClaimed ? witness.ids.some(hasAsked) : null, "no replica probed after a restart or asked for repair in that time");
}

/** @returns {string[]} the requirements that do not hold through one unbroken time */
function unmet({ requirements }, window, witness) {
  const frames = timerSamplesOf(window).map((tick) => witness.at(tick));
  const length = window.until - window.from;
  return requirements.flatMap(({ name, always = true, spans, share = 1, frame, whole }) => {
    const ticks = spans ? covered(spans, window) : length;
    if (ticks < share * length) return [`${name} covers ${ticks} of ${length} ticks`];
    const odd = frame && frames.find((it) => it.hasGroup && !frame(it));
    if (odd) return [`the frame of tick ${odd.tick} contradicts ${name}`];
    return always && (!whole || whole(window)) ? [] : [`the trace contradicts ${name}`];
  });
}

/** Only the sum, the first tick and the last possible tick of such a line are known. */
function unmetInAll({ requirements }, { from, until, length }) {
  return requirements.flatMap(({ name, always = true, spans, share = 1 }) => {
    if (!always) return [`the trace contradicts ${name}`];
    if (!spans) return [];
    const ticks = covered(spans, { from, until });
    if (ticks < share * length) return [`${name} covers ${ticks} of ${length} ticks`];
    const start = { from, until: from + 2 * MOMENT_TICKS + 1 + (1 - share) * length };
    return covered(spans, start) > 0 ? [] : [`${name} starts later than tick ${from}`];
  });
}

function checkLine(line, context, judgeAny) {
  const { told, witness } = context;
  const judge = (claim, isTrue, reason = "") => judgeAny(claim, isTrue, `before tick ${line.step.tick}: ${line.line} ${reason}`);
  if (!judge("a line has a length", line.text !== undefined)) return;
  const { text, length, since, previous, end, isSum, window, step } = line;
  checkProbes(text, window, context, judge);
  const evidence = evidenceOf(text, { ...context, window });
  if (!judge("a line has a known shape", evidence !== undefined)) return;
  judge("a line is over a second", length > SECOND_TICKS);
  const hasEnd = isSum || Math.min(window.until, step.tick) === end;
  const hasStart = isSum || since !== undefined || Math.abs(window.from - previous) <= 2 * MOMENT_TICKS;
  judge("a line has its start", hasEnd && hasStart && window.from + length <= line.latest, `It ends at tick ${end}.`);
  const wrong = isSum ? unmetInAll(evidence, { ...window, length }) : unmet(evidence, window, witness);
  const holdsIn = (window) => unmet(evidenceOf(text, { ...context, window }), window, witness).length === 0;
  judge(`a line is true: ${evidence.kind}`, wrong.length === 0 || line.readings.slice(1).some(holdsIn), wrong.join("; "));
  const parts = told.request?.parts.filter((it) => it.text === text && it.until > window.from && it.until <= window.until) ?? [];
  const isInWait = told.request?.from <= window.from && window.until <= told.request?.until;
  const ticks = covered(parts, { from: window.from, until: isSum ? Math.max(step.tick, ...parts.map((it) => it.until)) : window.until });
  // A part that ends just after a step may be in the sum before it or in the one after it.
  const edge = isSum ? parts.filter(({ until }) => until > step.tick || until <= previous + MOMENT_TICKS) : [];
  judge("a line is the sum of its parts", isInWait ? ticks - covered(edge, window) <= length && length <= ticks : null, `They take ${ticks} ticks.`);
}

function canServe({ tick, diagnosis: { quorum, primary, phase }, replicas, links }, { client }) {
  const isBetween = ({ from, to }) => [`${from} ${to}`, `${to} ${from}`].includes(`c${client} ${primary}`);
  // A brief clog only delays a request.
  const isClogged = (link) => link.from === `c${client}` && link.clogged && (link.clogged_until ?? Infinity) > tick + SECOND_TICKS;
  const isBlocked = (link) => link.cut || link.partitioned || isClogged(link);
  return (quorum.length > 0 || phase === "start-view") && !replicas[primary].paused && !links.filter(isBetween).some(isBlocked);
}

/** Whether no healthy member has two-way links with enough others. The diagnosis also counts on a clog to end, and on a replica to recover. */
function lacksQuorum({ replicas, links, view, effective_quorums: quorums, active_faults: faults }) {
  const isHung = (id) => faults.some(({ kind, label }) => kind === "hung-disk" && replicasIn(label).includes(id));
  const healthy = view.members.filter((id) => replicas[id].up && !replicas[id].paused && !isRecovering(replicas[id]) && !isHung(id));
  const blocked = links.filter((it) => it.cut || it.partitioned || it.clogged).map(({ from, to }) => setOf([from, to]));
  const reach = (id) => healthy.filter((other) => !blocked.includes(setOf([id, other]))).length;
  const needed = (id) => (replicas[id].primary && id === view.primary ? quorums.replication : Math.max(quorums.replication, quorums.view_change));
  return healthy.every((id) => reach(id) < needed(id));
}

const isIn = (phases) => (frame) => phases.split(" ").includes(frame.diagnosis.phase);
const isHeartbeatTimeout = ({ moment, text }) => moment === "timeout" && text.includes("no heartbeat");
/** The diagnosis counts on a clog to end. */
const isPrimaryClogged = ({ links, view }) => links.some(({ from, clogged }) => clogged && from === String(view.primary));
const isHeartbeatNotDue = ({ replicas, knobs }) =>
  replicas
    .flatMap(({ timers, paused }) => (paused ? [] : timers))
    .every(({ timer, of, left }) => timer !== "heartbeat-wait" || of - left <= knobs.heartbeat_ticks);

/** A timer can run without holding anyone up, so the diagnosis inside these kinds of part must agree that it did. */
const DIAGNOSES = {
  "no-quorum": (frame) =>
    /no-quorum|data-lost|untrusted|undecided|blocked-disk/.test(`${frame.diagnosis.phase} ${frame.diagnosis.cause}`) || lacksQuorum(frame),
  "heartbeat-timeout": (frame, { rows }) =>
    isIn("timeout votes start-view")(frame) || rows.some(isHeartbeatTimeout) || isHeartbeatNotDue(frame) || isPrimaryClogged(frame),
  "view-change-timeout": isIn("recovery votes do-view-change merge start-view"),
  "abdication-timeout": isIn("start-view normal first-commit timeout votes do-view-change"),
  "prepare-timeout": (frame, { hasAbdicated }) => isIn("start-view normal first-commit")(frame) || hasAbdicated,
  "probe-timeout": (frame) => frame.diagnosis.phase !== "no-quorum",
  // A fault that ends before the retry needs its link costs nothing.
  "retry-timeout": (frame, facts) => canServe(frame, facts) || facts.isAnsweredAtOnce,
};

function checkDiagnosis(part, { told, witness }, judge) {
  const fits = DIAGNOSES[part.kind];
  // A heartbeat timer starts before the fault does, and a retry needs a primary that serves only by the time that it is sent.
  const isOnlyItsEnd = part.kind === "retry-timeout" || (part.kind === "heartbeat-timeout" && part.until === told.until);
  const frames = samplesOf(part)
    .slice(isOnlyItsEnd ? -1 : 0)
    .map((ticks) => ticks.map((tick) => witness.at(tick)));
  const isRetried = witness.of("retry").some(({ tick, client }) => tick === part.until && client === told.request.client);
  // The diagnosis may flicker for a second, so a brief part is checked only against its span. So is a retry that another part cuts short.
  if (!fits || part.until - part.from <= SECOND_TICKS || (part.kind === "retry-timeout" && !isRetried)) return;
  const rows = witness.of("timeout").filter(({ tick }) => part.from <= tick && tick <= part.from + durationsIn(part.text)[0]);
  const factsAt = ({ tick, replicas }) => ({
    client: told.request.client,
    rows,
    isAnsweredAtOnce: told.request.is_answered && told.request.until - part.until <= MOMENT_TICKS,
    hasAbdicated: replicas.some(({ id }) => witness.role(id, tick)[0] === "abdicated"),
  });
  const isOdd = (frame) => frame?.hasGroup && !fits(frame, factsAt(frame));
  const odd = frames.find((pair) => pair.every(isOdd))?.[0];
  judge(`a part fits: ${part.kind}`, !odd, odd && `tick ${odd.tick} has ${odd.diagnosis.phase}: ${odd.diagnosis.text}`);
}

function checkPart(part, lines, context, judgeAny) {
  const judge = (claim, isTrue, reason) => judgeAny(claim, isTrue, `ticks ${part.from} to ${part.until}: ${part.text}${reason ? `, but ${reason}` : ""}`);
  const window = part;
  checkProbes(part.text, window, context, judge);
  checkDiagnosis(part, context, judge);
  const evidence = evidenceOf(part.text, { ...context, window });
  if (!judge("a part has the shape of its kind", evidence?.kind === part.kind, `its kind is ${part.kind}`)) return;
  const wrong = unmet(evidence, window, context.witness);
  judge(`a part is true: ${part.kind}`, wrong.length === 0, wrong.join("; "));
  const length = part.until - part.from;
  if (length <= SECOND_TICKS) return;
  // A wait that began before the request may name other replicas than its part does.
  const isIts = (line) => line.text === part.text || (!line.isSum && line.window.from < part.from);
  const isTold = lines.some((line) => isIts(line) && overlaps(line.window, part) && line.length >= length);
  const next = context.told.steps.filter(({ tick }) => tick + MOMENT_TICKS >= part.until).slice(0, 2);
  const isCrowdedOut = next.some((step) => lines.filter((line) => line.step === step && line.length >= length).length === LINES_MAX);
  judge("a long part has a line", isTold || isCrowdedOut);
}

function checkRequest({ request, until }, witness, judge) {
  const { client, from, parts } = request;
  const isReply = (row) => row.client === client && row.tick === request.until;
  const hasEnded = witness.of(...(request.is_answered ? ["reply"] : ["session-lost", "request"])).some(isReply);
  const isOver = request.until === until || !witness.at(until).hasGroup;
  const isRight = hasEnded || (isOver && !request.is_answered && !witness.reply);
  const isStart = (row) => row.tick === from && (row === witness.sent || row.act !== null);
  const span = `C${client} waited from tick ${from} to ${request.until}`;
  judge("a wait has its start and end", isRight && witness.rows.some(isStart), span);
  const areInOrder = gapsOf(request).every((it) => it >= 0) && parts.every((it) => it.from < it.until);
  judge("the parts are in order, within the wait", areInOrder, `${span}, but the parts are ${parts.map((it) => `${it.from}..${it.until}`)}`);
}

/** @returns {number[]} the ticks before, between and after the parts */
export function gapsOf({ from, until, parts }) {
  return [...parts.map((it) => it.from), until].map((start, index) => start - (parts[index - 1]?.until ?? from));
}

export function checkWaits(told, witness, judge) {
  const context = { told, witness, spans: new Spans(witness, told) };
  const lines = linesOf(told);
  for (const { tick, waits } of told.steps) judge("at most four lines before a step", waits.length <= LINES_MAX, `tick ${tick}`);
  for (const line of lines) checkLine(line, context, judge);
  if (!told.request) return;
  checkRequest(told, witness, judge);
  for (const part of told.request.parts) checkPart(part, lines, context, judge);
}
