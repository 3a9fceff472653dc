/**
 * Checks outage cards against the trace: each fact must be an event of its tick or agree with that tick's diagnosis, no fault of the outage
 * may be missing, and each cause must hold in a replay that this file builds and measures by itself, also when reseeded.
 * Each part of a joint cause must hold up the named client, and each view change must name a quorum of voters.
 * For the full size on the last build: `node web/test/truth/outages.mjs 300 100`
 */

import { pathToFileURL } from "node:url";
import { randomOf } from "./generate.mjs";
import { open } from "./runs.mjs";
import { wrongRoles, wrongVoters } from "./view-changes.mjs";
import { durationsIn, MOMENT_TICKS, range, replicasIn } from "./what-happened/witness.mjs";

/** The share of outages that must have a cause. */
export const PROVED_MIN = 0.9;
/**
 * The share of causes in a large batch that may fail this file's reseeding. The engine and this file each sample four timings, so they
 * cannot always agree. No sentence of a card may be false, and the fixed seeds of the tests allow no such cause.
 */
const UNCONFIRMED_MAX = 0.005;
const UNCONFIRMED = "does not survive reseeding";
const CHAOS_TICKS = 6000;
/** `chaos` without its faults. */
const CALM = "load=0.1&retry=50&ordered=yes";
/** How long a client with this load may be idle before its next request. */
const IDLE_TICKS = 100;
/** A cause must hold with at least half of these seeds, which the engine does not try. */
const SALTS = [101, 102, 103, 104];
/** Stands for the middle of a very long list of facts. */
const ABRIDGED = /^\d+ more events, up to ([\d.]+) s, are not listed$/;

/**
 * For each kind of fact, the trace row that it needs. The captures fill in `$1` and so on, with durations as ticks.
 * A fact about several replicas needs a row for each.
 */
const FACTS = [
  [/^C(\d) sent a request to R(\d)$/, /^C$1 (sent|resent|requested).* R$2\b/],
  [/^C(\d) got its reply/, /^C$1 got the reply/],
  [/^C(\d) lost its session$/, /^C$1 lost its session/],
  [/^C(\d) got a reply in a new session/, /^C$1 got the reply/],
  [/^C(\d) sent its request #(\d+) again, to R(\d) \(attempt (\d+)\)$/, /^C$1 resent request #$2 to R$3 \(attempt $4\)/],
  [/^C(\d) sent its (?!request #).* again, to R(\d) \(attempt (\d+)\)$/, /^C$1 requested.* R$2 \(attempt $3\)/],
  [/^C(\d)’s request did not reach R(\d)(?: \((.*)\))?$/, /^C$1 could not deliver Request.* to R$2: $3/],
  [/^R(\d)’s reply did not reach C(\d)(?: \((.*)\))?$/, /^R$1 could not deliver Reply.* to C$2: $3/],
  [/^R(\d) was not serving as primary, and dropped C(\d)’s request$/, /^R$1 dropped .*C$2: (the (next )?primary|this replica)/],
  [/^R(\d) sent C(\d) a redirect to R\d,/, /^R$1 sent to C$2: /],
  [/^R(\d) voted for a view change: (.*)/, /^R$1 voted to leave .*: $2$/],
  [/^R(\d) forfeited its turn as primary, .* view (\d+)$/, /^R$1 .*view change.* view $2\b.*forfeited/],
  [/^R(\d) followed R(\d) into the change to view (\d+)$/, /^R$1 .*view change.* view $3\b.*R$2 sent/],
  [/^R(\d) began the change to view (\d+)$/, /^R$1 .*view change.* view $2\b/],
  [/^R(\d) stepped down in favour of R\d$/, /^R$1 .*view change.*stepped down/],
  [/^R(\d) did not step down, because (.*)/, /^R$1 did not step down, because $2$/],
  [/^R(\d) started view (\d+)$/, /^R$1 started view $2\b/],
  [/^R(\d) became primary in view (\d+)$/, /^R$1 became primary of view $2\b/],
  [/^R(\d) abdicated, with \d of (\d) acks for op (\d+)$/, /^R$1 timed out waiting for op $3 to commit.* quorum is $2$/],
  [/^R(\d) abdicated, with a full WAL$/, /^R$1 timed out waiting for a checkpoint/],
  [/^R(\d) abdicated$/, /^R$1 abdicated/],
  [/^R(\d) had no room for C(\d)’s request in its (WAL|pipeline)$/, /^R$1 (queued|dropped) .*C$2.*$3/],
  [/^R(\d) evicted C(\d)’s session, because the session table was full$/, /^R$1 evicted C$2's session/],
  [/^R(\d) had no disk space for a checkpoint$/, /^R$1 ran out of disk space: the snapshot/],
  [/^R(\d) ran out of disk space: (.*)/, /^R$1 ran out of disk space: $2$/],
  [/^R(\d) withheld the ack for op (\d+), .* checkpoint at op (\d+)$/, /^R$1 withheld its ack for op $2 until the checkpoint at op $3\b/],
  [/^R(\d) was too far behind for repair, and began to fetch a snapshot$/, /^R$1 started state transfer(?!.*unreadable)/],
  [/^R(\d) could not read its snapshot, and began to fetch another$/, /^R$1 started state transfer.*unreadable/],
  [/^R(\d) installed a fetched snapshot of op (\d+)$/, /^R$1 finished state transfer.* to op $2\b/],
  [/^R(\d) could neither keep nor truncate op (\d+)$/, /^R$1 cannot choose the log .* op $2\b/],
  [/^R(\d) crashed$/, /^do crash\.$1$/],
  [/^R(\d) was killed$/, /^do kill\.$1$/],
  [/^R(\d) was paused$/, /^do pause\.$1$/],
  [/^R(\d)’s disk hung$/, /^do hang\.$1$/],
  [/^R(\d)’s disk filled up$/, /^do fill\.$1$/],
  [/^R(\d)’s disk became (\d+) times slower$/, /^do slow\.$1\.$2$/],
  [/^R(\d) was asked to step down$/, /^do step-down\.$1$/],
  [/^R(\d)’s disk was wiped$/, /^do wipe\.$1$/],
  [/^Action: /, /^do /],
  [/^[RC](\d).* (?:cut off from|could no longer send to) /, /^do (cut|mute)\..*$1/],
  [/^(?:The links? \w+ )?[RC](\d).* (?:was|were) clogged/, /^do clog\..*$1/],
  [/^The links? \w+ [RC](\d).* delayed by ([\d.]+ m?s)$/, /^do delay\..*$1.*\.$2$/],
  [/^R(\d) restarted$/, /^do restart\.$1$/],
  [/^R(\d) resumed$/, /^do resume\.$1$/],
  [/^R(\d)’s disk was no longer (?:hung|full|slow)$/, /^do (hang|fill|slow|crash)\.$1/],
  [/ could reach .* again$| got through again$| no longer delayed$|^The network healed$/, /^do (heal|join|delay)/],
];

const isEnd = (text) => / (again|restarted|resumed|healed)$|\b(was|were) no longer\b/.test(text);

/** @returns {{ link: string, acts: string[], ticks: number }} 2 to 6 actions of the page's menus, each in a tick of its own */
export function visitorScript(seed) {
  const random = randomOf(seed);
  const below = (limit) => Math.floor(random() * limit);
  const pick = (items) => items[below(items.length)];
  const replicas = pick([3, 3, 3, 5, 5, seed % 2 ? 7 : 9]);
  const ids = Array.from({ length: replicas }, (_, id) => id);
  const any = () => (random() < 0.5 ? below(2) : below(replicas));
  const others = (id) => ids.filter((other) => other !== id).join("");
  const peer = (id) => (id + 1 + below(replicas - 1)) % replicas;
  const faults = [
    ...Array(3).fill((id) => [`crash.${id}`, `restart.${id}`]),
    ...Array(2).fill((id) => [`cut.${id}-${others(id)}`, "heal"]),
    (id) => [`kill.${id}`, `restart.${id}`],
    (id) => [`pause.${id}`, `resume.${id}`],
    (id) => [`cut.${id}-${peer(id)}`, "heal"],
    (id) => [pick([`mute.${id}-${others(id)}`, `mute.${others(id)}-${id}`]), "heal"],
    (id) => [`cut.c0-${pick([id, ids.join("")])}`, "heal"],
    (id) => [`clog.${id}to${pick([peer(id), others(id)])}.${pick([200, 1000])}`],
    (id) => [`delay.${id}to${peer(id)}.20`, "heal"],
    (id) => [pick([`hang.${id}`, `fill.${id}`, `slow.${id}.20`])],
    (id) => [`step-down.${id}`],
  ];
  const clients = pick([1, 1, 2, 3]);
  // Clients that wait at the same time, for different reasons.
  const cutClient = (id) => [`cut.c${below(clients)}-${pick([id, 0, ids.join("")])}`, "heal"];
  faults.push(...Array(2 * (clients - 1)).fill(cutClient));
  const [acts, undos] = [[], []];
  let tick = 50 + below(200);
  for (let count = 2 + below(5); count > 0; count -= 1) {
    const [act, undo] = undos.length > 0 && random() < 0.4 ? [undos.shift()] : pick(faults)(any());
    acts.push(`${tick}.${act}`);
    if (undo) undos.push(undo);
    tick += 1 + below(pick([50, 400, 900]));
  }
  const workload = pick([CALM, CALM, "load=1", "load=0.1"]);
  const link = `v=1&seed=${seed}&replicas=${replicas}&clients=${clients}&${workload}`;
  if (clients === 1 || random() < 0.5) return { link, acts, ticks: tick + 1200 };
  // The own client has been idle through all of it.
  return { link: `${link}&own-client=yes`, acts: [...acts, `${tick + 600}.send.c0.hi`], ticks: tick + 1200 };
}

const withActs = (link, acts) => (acts.length > 0 ? `${link}&act=${acts.join("_")}` : link);

/** Plays a run, and returns its rows. `marks` has only replies and major events, and is much quicker than `events`. */
function play(run, ticks, read) {
  const rows = [];
  while (run.tick() < ticks) {
    run.advance_ticks(Math.min(100, ticks - run.tick()));
    rows.push(...run[read]((rows.at(-1)?.number ?? -1) + 1, 1e6));
  }
  return rows;
}

/** Runs the trials that the engine asks for, as the page does. */
async function cardOf(run, copy, link, from) {
  for (const results = []; ;) {
    const card = run.outage_card(from, Uint32Array.from(results));
    if (!card.trial) return card;
    const { removal, from: start, until, ticks, clients, group, salt } = card.trial;
    const trial = copy(withActs(link, removal.acts.split("_").filter(Boolean)));
    trial.begin_trial(start, until, ticks, Uint8Array.from(clients));
    trial.configure_trial(group, removal.start, salt);
    let left;
    while (left === undefined) left = trial.advance_trial();
    results.push(left);
    trial.free();
  }
}

/** @returns {number[]} the times in the window for which this client got no reply */
function gaps(rows, client, from, until) {
  const replies = rows.filter((row) => row.waited_ticks !== null && row.client === client && row.tick > from && row.tick < until);
  const ticks = [from, ...replies.map(({ tick }) => tick), until];
  return ticks.slice(1).map((tick, index) => tick - ticks[index]);
}

/** The trace counts in ticks, and is in the present tense. */
const asInTrace = (words = "") =>
  words
    .replace(/^[\d.]+ m?s$/, (time) => durationsIn(time)[0])
    .replace(/[\d.]+ m?s\b/g, (time) => `${durationsIn(time)[0]} ticks?`)
    .replace(/\bwas\b/g, "(is|was)")
    .replaceAll("’", "'");

export function isInTrace({ tick, text }, rows) {
  const plain = text.replace(", the primary,", "");
  const [, voters, vote] = /^(R\d(?:(?:, | and )R\d)+) (voted .*)/.exec(plain) ?? [];
  // Votes for one reason within a moment are one fact, at the tick of the first.
  const hasVoted = (id) => range(tick, tick + MOMENT_TICKS).some((at) => isInTrace({ tick: at, text: `R${id} ${vote}` }, rows));
  if (voters) return replicasIn(voters).every(hasVoted);
  const clauses = plain.includes("voted") ? [plain] : plain.split("; ");
  const [, names, rest] = /^(R\d(?:(?:, | and )R\d)+) (crashed|restarted|resumed|were killed|were paused)$/.exec(plain) ?? [];
  const singles = names ? replicasIn(names).map((id) => `R${id} ${rest.replace("were", "was")}`) : clauses;
  if (singles.length > 1) return singles.every((single) => isInTrace({ tick, text: single.replace(/^./, (it) => it.toUpperCase()) }, rows));
  const subject = (row) => (row.act ? `do ${row.act}` : `${row.replica === null ? `C${row.client}` : `R${row.replica}`} ${row.text}`);
  // A clog ends by itself, in the tick that its action named.
  const endsClog = ({ act, tick: start }) => act?.startsWith("clog.") && start + Number(act.split(".")[2]) === tick;
  if (/ no longer clogged$/.test(plain)) return rows.some((row) => endsClog(row) || (row.tick === tick && /^(heal|clog)/.test(row.act)));
  const [fact, row] = FACTS.find(([pattern]) => pattern.test(plain)) ?? [];
  const wanted = fact && new RegExp(row.source.replace(/\$(\d)/g, (_, index) => asInTrace(fact.exec(plain)[index])));
  return Boolean(wanted) && rows.some((each) => each.tick === tick && wanted.test(subject(each)));
}

/**
 * @param {{ tick: number, text: string }[]} facts
 * @param {import("../../pure/types.js").FaultSpan[]} spans
 * @param {{ from: number, until: number }} outage
 * @returns {string[]} the beginnings and ends of faults in the outage that no fact tells
 */
export function missingFaults(facts, spans, { from, until }) {
  const isAbridged = (tick) => facts.some((fact) => fact.tick <= tick && tick <= Math.round(100 * ABRIDGED.exec(fact.text)?.[1]));
  const isDue = (tick) => tick !== null && from <= tick && tick <= until && !isAbridged(tick);
  const textsAt = (tick) => facts.filter((fact) => fact.tick === tick).map(({ text }) => text);
  return spans.flatMap((span) => {
    const names = span.label.match(/[RC]\d/g) ?? [];
    const isNamed = (name) => (text) => text.includes(name) || (name.startsWith("R") && text.endsWith("all other replicas"));
    const areNamed = (texts) => names.every((name) => texts.some(isNamed(name)));
    // A crash takes the place of a pause or a kill, which then has no end of its own.
    const isReplaced = spans.some((other) => other.from === span.until && other.label.startsWith(names[0]) && /crashed|killed/.test(other.kind));
    const lacksStart = isDue(span.from) && !areNamed(textsAt(span.from).filter((text) => !isEnd(text)));
    const lacksEnd = isDue(span.until) && !isReplaced && !areNamed(textsAt(span.until).filter(isEnd));
    return [...(lacksStart ? [`“${span.label}” at tick ${span.from}`] : []), ...(lacksEnd ? [`the end of “${span.label}” at tick ${span.until}`] : [])];
  });
}

/**
 * @param {{ tick: number, text: string }[]} facts in order
 * @param {import("../../pure/types.js").Playground} replay of their run, at tick 0
 * @returns {{ tick: number, text: string }[]} the facts about the quorum that the diagnosis of their tick contradicts
 */
function contradicted(facts, replay) {
  return facts.filter(({ tick, text }) => {
    replay.advance_to(tick, 0);
    return (replay.frame().diagnosis.phase === "no-quorum") !== text.includes("lost");
  });
}

export class OutageTally {
  outages = 0;
  facts = 0;
  quorumFacts = 0;
  causes = 0;
  jointParts = 0;
  viewChanges = 0;
  roles = 0;
  failures = [];
  /** The outages without a cause. */
  unproved = [];

  get proved() {
    return this.outages - this.unproved.length;
  }

  /** @param {string} link @param {string[]} acts @param {number} ticks @param {string} [calm] the link without its random faults */
  async check(link, acts, ticks, calm = link) {
    const { run } = await open(withActs(link, acts));
    const start = (other) => new run.constructor(other);
    const rows = play(run, ticks, "events");
    const script = calm === link ? acts : rows.flatMap(({ tick, act }) => (act ? [`${tick}.${act}`] : []));
    const { outages, faults, outage_ticks: threshold } = run.strip(0, ticks, 1e6);
    const clients = Array.from({ length: run.frame().client_count }, (_, id) => id);
    const spans = run.fault_history(0);
    // Without the cause, a refused or repeated fault would take its place.
    const hadNoEffect = (act) => {
      const [tick, verb] = [Number.parseInt(act, 10), act.split(".")[1]];
      const isRepeat = /^(cut|mute|hang|fill|slow)$/.test(verb) && !act.endsWith(".off") && !spans.some(({ from }) => from === tick);
      return isRepeat || rows.some((row) => row.tick === tick && row.refused !== null);
    };
    const isOfQuorum = ({ text }) => /^(The|A) quorum/.test(text);
    const isTrue = (fact) => isOfQuorum(fact) || ABRIDGED.test(fact.text) || isInTrace(fact, rows);
    for (const { from, until, title } of outages) {
      const card = await cardOf(run, start, link, from);
      const place = `${withActs(link, acts)}&at=${ticks}, the outage from tick ${from} (${title})`;
      const fail = (text) => this.failures.push(`${text}\n  ${place}`);
      this.outages += 1;
      this.facts += card.facts.length;
      for (const fact of card.facts) if (!isTrue(fact)) fail(`not in the trace at tick ${fact.tick}: ${fact.text}`);
      const replay = start(withActs(link, acts));
      replay.select_group(run.frame().groups.find(({ id }) => id === card.group).name);
      const quorumFacts = card.facts.filter(isOfQuorum);
      this.quorumFacts += quorumFacts.length;
      for (const fact of contradicted(quorumFacts, replay)) fail(`the diagnosis of tick ${fact.tick} contradicts: ${fact.text}`);
      replay.free();
      for (const fault of missingFaults(card.facts, spans, { from, until: until ?? ticks })) fail(`no fact tells ${fault}`);
      const ofGroup = rows.filter(({ group }) => group === card.group);
      const votes = wrongVoters(card.facts, ofGroup);
      const roles = wrongRoles(card.facts, ofGroup, run.frame().replicas.length);
      this.viewChanges += votes.checked;
      this.roles += roles.checked;
      for (const text of [...votes.wrong, ...roles.wrong]) fail(text);
      const reply = card.facts.find(({ text }) => /got (its|a) reply/.test(text));
      if (reply && durationsIn(reply.text)[0] !== reply.tick - card.since) fail(`the wait began at tick ${card.since}: ${reply.text}`);
      const stale = card.facts.find(({ tick, text }) => tick < card.since && /became primary|started view/.test(text));
      if (stale) fail(`a view change was over at tick ${stale.tick}, before the wait`);
      if (new Set(card.causes.map(({ removal }) => removal.label)).size < card.causes.length) fail("two causes have the same name");
      if (card.facts.some((fact, index) => fact.tick < card.facts[index - 1]?.tick)) fail("the facts are out of order");
      if (card.causes.length === 0) this.unproved.push(`${place}\n  ${card.facts.map(({ text }) => text).join(". ")}`);
      const [end, client] = [until ?? ticks, Number(/^C(\d) sent a request/m.exec(card.facts.map(({ text }) => text).join("\n"))?.[1] ?? clients[0])];
      // The own client sends one request, and is idle before it and after its reply.
      const isOwn = client === 0 && link.includes("own-client=yes");
      const longestGap = (some, since = from) => (isOwn ? gaps(some, client, card.since, end)[0] : Math.max(...gaps(some, client, since, end)));
      const before = longestGap(rows);
      if (before <= threshold) fail(`the trace has no such outage: C${client} waited ${before} ticks`);
      const gapSince = (since, actions) => {
        const sorted = actions.toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
        const replay = start(withActs(calm, sorted));
        const gap = longestGap(play(replay, end, "marks"), since);
        replay.free();
        return gap;
      };
      for (const { removal, proof } of card.causes) {
        const named = faults.filter(({ id }) => removal.faults.includes(id));
        const [, length = 0, unit] = /or in the ([\d.]+) (m?s) before/.exec(proof) ?? [];
        const gapWith = (actions) => gapSince(from - Math.round(length * (unit === "s" ? 100 : 0.1)), actions);
        const isOf = (act, { from: tick, word }) => act.startsWith(`${tick}.`) && act.includes(".clog.") === (word === "clogged");
        const leaveOut = (some) => script.filter((act) => !some.some((fault) => isOf(act, fault)) && !hadNoEffect(act));
        const without = leaveOut(named);
        const after = gapWith(without);
        this.causes += 1;
        const most = (/no outage/.test(proof) ? Math.min(threshold, before / 2) : before / 2) + IDLE_TICKS;
        if (named.length === 0 || after >= before || after > most) fail(`without “${removal.label}”, ${before} ticks become ${after}: ${proof}`);
        if (!proof.includes(`, C${client}`)) fail(`the facts are of C${client}, but the proof is not: ${proof}`);
        for (const part of named.length > 1 ? named : []) {
          const alone = gapWith(leaveOut(named.filter((other) => other !== part)));
          this.jointParts += 1;
          if (alone <= Math.max(after, Math.min(threshold, before / 2))) fail(`“${part.label}” of “${removal.label}” costs C${client} only ${alone} ticks`);
        }
        const helps = (salt) => {
          const reseed = `${removal.start + 1}.luck.${salt}`;
          return gapWith([...script, reseed]) - gapWith([...without, reseed]) > before / 4;
        };
        if (2 * SALTS.filter(helps).length < SALTS.length) fail(`“${removal.label}” ${UNCONFIRMED}`);
      }
    }
    run.free();
  }

  async checkScript(seed) {
    const { link, acts, ticks } = visitorScript(seed);
    await this.check(link, acts, ticks);
  }

  async checkChaos(seed) {
    const cluster = `v=1&seed=${seed}&replicas=${[3, 5][seed % 2]}&clients=${1 + (seed % 3)}`;
    await this.check(`${cluster}&faults=chaos`, [], CHAOS_TICKS, `${cluster}&${CALM}`);
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const [scripts, chaos, first = 1] = process.argv.slice(2).map(Number);
  if (!(scripts >= 0 && chaos >= 0)) {
    console.error("Usage: node web/test/truth/outages.mjs SCRIPTS CHAOS_SEEDS [FIRST_SEED]");
    process.exit(2);
  }
  for (const [name, count, method] of [
    ["scripts", scripts, "checkScript"],
    ["chaos seeds", chaos, "checkChaos"],
  ]) {
    const tally = new OutageTally();
    for (let seed = first; seed < first + count; seed += 1) await tally[method](seed);
    const unconfirmed = tally.failures.filter((text) => text.includes(UNCONFIRMED));
    const untrue = tally.failures.filter((text) => !unconfirmed.includes(text));
    for (const text of untrue) console.log(`FALSE: ${text}`);
    for (const text of unconfirmed) console.log(`Unconfirmed: ${text}`);
    for (const text of tally.unproved) console.log(`No cause: ${text}`);
    console.log(
      `${count} ${name}: ${tally.facts} facts (${tally.quorumFacts} on the quorum), ${tally.viewChanges} quorums of voters, ${tally.roles} roles, ${tally.causes} causes (${tally.jointParts} parts of joint ones, ${unconfirmed.length} unconfirmed), ${untrue.length} false; ${tally.proved} of ${tally.outages} outages have a cause`,
    );
    if (untrue.length > 0 || unconfirmed.length > UNCONFIRMED_MAX * tally.causes || tally.proved < PROVED_MIN * tally.outages) process.exitCode = 1;
  }
}
