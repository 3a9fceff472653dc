/** Computes what the page shows at one tick, with the page's own functions, and checks each claim against what the run then does. */

import { recognizerOf } from "../../pure/editor/old-captions.js";
import { activeFaults } from "../../pure/faults.js";
import { stillOf } from "../../pure/share/still.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { questionsFor } from "../../pure/stage/forecast.js";
import { narrate } from "../../pure/stage/narration.js";
import { quorumsBySide, splitOf, splitText } from "../../pure/stage/sides.js";
import { isMemberOf } from "../../pure/views.js";
import {
  COMMIT,
  eventsSince,
  firstEvent,
  groupOf,
  hasCommitted,
  healEverything,
  holdFaults,
  isDisturbed,
  lastCommit,
  rawFaults,
  replan,
  stopRandomFaults,
  watch,
} from "./future.mjs";
import { checkGuarantees } from "./guarantees.mjs";
import { withCacheFaults } from "../../sim/frames.js";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../pure/types.js").Playground} Run */
/** @typedef {() => Run} Copy returns a new copy of the run, and ends the previous one */
/** @typedef {ReturnType<typeof shownAt>} Shown */
/** @typedef {(claim: string, isTrue: boolean, detail?: string) => void} Judge */

const { sentences: EXAMPLES } = JSON.parse((await storyParser(dist)).glue.vocabulary());
const isGeneratedWording = recognizerOf(EXAMPLES);

const STALL_TICKS = 200;
const TOLERANCE_TICKS = 50;
/** Ticks to wait for an event that the page predicts, and ticks to watch for one that it rules out. */
const EXPECT_TICKS = 40_000;
const EXPECT_NONE_TICKS = 3000;

const COUNTDOWNS = { "The next commit is": COMMIT, "The next view change begins": /began a view change/, "R\\d abdicates": /abdicated in view/ };
const DAMAGE = /wiped|may have lost ops|no log has a copy|needs more logs|repairing its log|Every snapshot|intact copy|waiting for a snapshot/;
/** The name of each kind of fault in `rawFaults`. Kinds that are not listed have no raw frame field. */
const RAW_NAMES = {
  crashed: "down",
  killed: "down",
  exited: "down",
  paused: "paused",
  "full-disk": "full",
  "hung-disk": "hung",
  "slow-disk": "slow",
  "ignored-fsync": "lies",
  "clock-skew": "skew",
  cut: "cut",
  "random-partition": "cut",
  clog: "clog",
  delay: "delay",
  filter: "filter",
  hold: "hold",
};

/** A spare has normal status too. @param {import("../../pure/types.js").Replica} replica */
const isServing = ({ status, view, id }) => status === "normal" && isMemberOf(view, id);

/** A spare has a view, but takes no part in a view change. @param {import("../../pure/types.js").Replica} replica */
const enteredView = ({ view, id }) => (isMemberOf(view, id) ? view : 0);

/** What a paused page shows. The partition labels take a round trip through a poster code. @param {Run} run @param {Copy} copy */
export function shownAt(run, copy) {
  const frame = withCacheFaults(run.frame());
  const split = splitOf(stillOf(frame, [], frame.tick));
  /** @type {import("../../pure/stage/forecast.js").Forecast} */
  const forecast = {};
  for (const question of questionsFor(frame, split !== null)) {
    const ahead = copy();
    ahead.begin_lookahead(question, "");
    forecast[question] = ahead.advance_lookahead(2 ** 31) ?? undefined;
  }
  const still = stillOf(frame, [], frame.tick, forecast);
  const labels = split ? quorumsBySide(readStill(codeOf(still)) ?? still, split) : [];
  return { frame, split, labels, chips: activeFaults(frame), ...narrate(frame, forecast) };
}

/**
 * @param {Run} run
 * @param {Copy} copy
 * @param {Judge} judge
 * @returns {{ shown: Shown, stall: "none" | "explained" | "unexplained" }}
 */
export function checkMoment(run, copy, judge) {
  const hash = run.hash();
  const shown = shownAt(run, copy);
  checkSpans(shown, copy, judge);
  // After a violation the page shows that instead, so there are no claims to check.
  if (shown.frame.violations.length > 0) return { shown, stall: "none" };
  checkFacts(shown, judge);
  checkGuarantees(shown, run, copy, judge);
  checkCountdown(shown, copy, judge);
  checkQuorums(shown, copy, judge);
  checkAcks(shown, copy, judge);
  const stall = checkStall(shown, run, copy, judge);
  judge("observing changes no hash", run.hash() === hash);
  return { shown, stall };
}

/** @param {import("../../pure/types.js").FaultSpan[]} spans @returns {string[]} the faults, named as `rawFaults` names them */
export function rawNames(spans) {
  return spans.flatMap(({ kind, links, label }) => {
    const name = /** @type {Record<string, string>} */ (RAW_NAMES)[kind];
    return name ? (links.length > 0 ? links : (label.match(/\d/g) ?? [])).map((where) => `${name} ${where}`) : [];
  });
}

/** @param {Shown} shown @param {Copy} copy @param {Judge} judge */
function checkSpans({ frame, chips }, copy, judge) {
  const [raw, reported] = [rawFaults(frame), rawNames(frame.active_faults)];
  const isRandom = (/** @type {string} */ fault) => frame.active_faults.some(({ kind }) => kind === `random-${fault.split(" ")[0]}`);
  const wrong = [...raw.filter((fault) => !reported.includes(fault) && !isRandom(fault)), ...reported.filter((fault) => !raw.includes(fault))];
  judge("spans match the faults", wrong.length === 0, wrong.join());
  if (chips.length === 0) return;
  const run = copy();
  const byChips = frame.tick % 2 === 0;
  replan(run, [...stopRandomFaults(frame), ...(byChips ? chips.flatMap(({ undo }) => undo) : [])]);
  // Unlike a planned action, this throws if the engine rejects it.
  if (!byChips) for (const act of frame.heal) run.act(act);
  run.advance_to(frame.tick + 1, 0);
  const after = withCacheFaults(run.frame());
  // Ignore new faults: a replica may exit by itself, no action disables random kills and hangs, and a fault may begin later in the shown
  // tick.
  /** @param {import("../../pure/types.js").FaultSpan} span */
  const isNew = ({ by, from, label, links }) =>
    from > frame.tick ? by === null || (by === "nemesis" && links.length === 0) : frame.step > 0 && !frame.active_faults.some((span) => span.label === label);
  const excused = after.active_faults.filter(isNew);
  const left =
    excused.length > 0
      ? after.active_faults.filter((span) => !isNew(span)).map(({ label }) => label)
      : [...rawFaults(after), ...after.active_faults.map(({ label }) => label)];
  judge("undoing every span leaves no fault", left.length === 0, left.join());
}

/** Checks the status line's statements about the current state. @param {Shown} shown @param {Judge} judge */
function checkFacts({ frame, text }, judge) {
  const raw = rawFaults(frame);
  const ids = (/** @type {string} */ list) =>
    list.match(/(?<=R)\d|(?<=C)\d/g) ? [...list.matchAll(/([RC])(\d)/g)].map(([, kind, id]) => (kind === "C" ? `c${id}` : id)) : [];
  const sentences = text.split(/(?<=\.) /);
  for (const sentence of sentences) {
    const [, who = "", state] = /^(.*?)(?:’s disk)? (?:is|are) (down|paused|full|hung|slow)\.$/.exec(sentence) ?? [];
    if (state)
      judge(
        "a named fault is active",
        ids(who).every((id) => raw.includes(`${state} ${id}`)),
        sentence,
      );
    const [, from = "", how, to = ""] = /^(.*?) (?:(?:is|are) (cut) off from|cannot send to) (.*)\.$/.exec(sentence) ?? [];
    const isCut = (/** @type {string} */ a, /** @type {string} */ b) => raw.includes(`cut ${a}to${b}`) && (!how || raw.includes(`cut ${b}to${a}`));
    if (from)
      judge(
        "a named fault is active",
        ids(from).every((a) => ids(to).every((b) => isCut(a, b) || (a.startsWith("c") && b.startsWith("c")))),
        sentence,
      );
    const [, waiting = "", id] = /^Timeout: (.*) waiting for a heartbeat from R(\d)/.exec(sentence) ?? [];
    const isSending = id && frame.replicas[Number(id)].primary && !frame.replicas[Number(id)].paused && !frame.replicas[Number(id)].abdicated;
    if (id) judge("no heartbeat arrives", !isSending || ids(waiting).every((to) => raw.some((fault) => fault.endsWith(` ${id}to${to}`))), sentence);
    const unaware = /^No (replica|member) knows/.exec(sentence)?.[1];
    const isMeant = (/** @type {number} */ id) => unaware === "replica" || frame.membership.members.includes(id);
    if (unaware)
      judge(
        "no replica knows of a primary",
        frame.replicas.every((replica) => !replica.up || replica.paused || !isMeant(replica.id) || !isServing(replica)),
        sentence,
      );
    const stalled = /^Only (.*) (?:is|are) stalled/.exec(sentence)?.[1];
    if (stalled) {
      const others = frame.clients.filter((_, id) => !ids(stalled).includes(`c${id}`));
      const waits = others.map(({ since_tick: since }) => frame.tick - (since ?? frame.tick));
      judge("no other client is stalled", Math.max(0, ...waits) <= STALL_TICKS, sentence);
    }
    const wiped = /^(.*) (?:is|are) wiped/.exec(sentence)?.[1];
    if (wiped) judge("a wiped replica was wiped", frame.totals.wipes > 0 || frame.totals.disk_faults > 0, sentence);
    const [, client, target, primary] = /^C(\d) is trying R(\d), but the primary is R(\d)/.exec(sentence) ?? [];
    if (client)
      judge(
        "a client is at the wrong replica",
        frame.clients[Number(client)].target === Number(target) && target !== primary && frame.replicas[Number(primary)].primary,
        sentence,
      );
  }
  const unknown = narrate(frame)
    .text.replaceAll("\u00a0", " ")
    .split(/(?<=\.) /)
    .filter((sentence) => !isGeneratedWording(sentence));
  judge("the story editor recognises the wording", unknown.length === 0, unknown.join(" "));
}

/** @param {Shown} shown @param {Copy} copy @param {Judge} judge */
function checkCountdown({ frame, text }, copy, judge) {
  for (const [words, pattern] of Object.entries(COUNTDOWNS)) {
    const seconds = new RegExp(`${words} in ([\\d.]+)`).exec(text)?.[1];
    if (!seconds) continue;
    const due = frame.tick + Math.round(Number(seconds) * 100);
    const run = copy();
    if (due - TOLERANCE_TICKS > frame.tick + 1) run.advance_to(due - TOLERANCE_TICKS - 1, 0);
    const early = withCacheFaults(run.frame());
    const hasView = early.replicas.some((replica) => replica.up && enteredView(replica) > Math.max(...frame.replicas.map(enteredView)));
    const isEarly = pattern === COMMIT ? hasCommitted(run, frame, early) : words.includes("view") && hasView;
    run.advance_to(due + TOLERANCE_TICKS, 0);
    judge("a countdown is right within half a second", !isEarly && firstEvent(run, early, pattern) !== null, isEarly ? "earlier" : "later");
  }
}

/** Checks the quorum labels, by freezing the faults and sending writes. @param {Shown} shown @param {Copy} copy @param {Judge} judge */
function checkQuorums({ frame, split, labels, text }, copy, judge) {
  const known = new Set(frame.replicas.flatMap(({ log }) => log.map(({ checksum }) => checksum)));
  const committed = Math.max(...frame.replicas.map(({ commit_max: op }) => op));
  const newest = Math.max(...frame.replicas.map(({ head }) => head));
  /** The ops that a replica has newly committed, even if a checkpoint has removed them from its log. @param {import("../../pure/types.js").Replica} replica */
  const newCommits = ({ log, commit_min: executed, commit_max: max }) => [
    ...log.filter(({ op, checksum, state }) => op > committed && op <= max && state === "committed" && !known.has(checksum)).map(({ op }) => op),
    ...(executed > Math.max(newest, committed) ? [executed] : []),
  ];
  /** @type {{ claim: string, isExpected: boolean, happens: (later: Frame, previous: Frame) => boolean }[]} */
  const claims = labels.flatMap(({ title, detail }, index) => {
    const side = split?.sides[index] ?? [];
    const on = (/** @type {Frame} */ { replicas }, /** @type {string | undefined} */ bridge) =>
      replicas.filter(({ id }) => [...side, bridge].includes(String(id)));
    // Use the event log to see who committed: frames are far apart, and across a one-way partition a side can learn of the other's commits.
    /** @type {(later: Frame, previous: Frame, bridge: string | undefined) => boolean} */
    const leads = (later, previous, bridge) =>
      on(later, bridge).some((replica) => {
        const ops = newCommits(replica);
        return ops.length > 0 && firstEvent(run, previous, COMMIT, (row) => row.replica === replica.id && ops.includes(row.op ?? 0)) !== null;
      });
    const view = Math.max(...on(frame, undefined).map((replica) => (isServing(replica) ? replica.view : 0)));
    const hasLed = (/** @type {number} */ id, /** @type {Frame} */ since) =>
      !frame.replicas[id].primary && firstEvent(run, since, COMMIT, (row) => row.replica === id) !== null;
    /** @type {(later: Frame, previous: Frame) => boolean} */
    const elects = (later, previous) => on(later, split?.bridge).some((replica) => replica.view > view && (isServing(replica) || hasLed(replica.id, previous)));
    if (detail === "can commit")
      return [
        {
          claim: "“can commit” commits",
          isExpected: true,
          happens: (/** @type {Frame} */ later) => on(later, split?.bridge).some((replica) => newCommits(replica).length > 0),
        },
      ];
    if (detail === "can elect a primary") return [{ claim: "“can elect a primary” elects", isExpected: true, happens: elects }];
    if (title !== "no quorum" && title !== "cannot commit") return [];
    const areAllShort = labels.every((label) => label.title === "no quorum" || label.title === "cannot commit");
    return [
      {
        claim: `“${title}” does not commit`,
        isExpected: false,
        happens: (/** @type {Frame} */ later, /** @type {Frame} */ previous) => leads(later, previous, areAllShort ? split?.bridge : undefined),
      },
    ];
  });
  const isQuorumless = text.includes("No quorum");
  if (isQuorumless)
    judge(
      "no side has a quorum above “No quorum”",
      labels.every(({ hasQuorum }) => !hasQuorum),
    );
  if (claims.length === 0 && !isQuorumless) return;

  const run = copy();
  replan(run, holdFaults(frame));
  const seen = new Set();
  let [commits, isCutShort] = [false, false];
  watch(run, frame, { ticks: EXPECT_TICKS, writes: true }, (later, previous) => {
    isCutShort = isDisturbed(frame, later);
    if (isCutShort) return true;
    const isVigil = previous.tick < frame.tick + EXPECT_NONE_TICKS;
    for (const claim of claims) if ((claim.isExpected || isVigil) && claim.happens(later, previous)) seen.add(claim);
    commits ||= isQuorumless && hasCommitted(run, previous, later);
    const expected = claims.filter(({ isExpected }) => isExpected);
    // One side that commits keeps the cluster busy, so the others are watched for a shorter time.
    return expected.every((claim) => seen.has(claim)) && later.tick >= frame.tick + (expected.length > 0 ? EXPECT_NONE_TICKS / 3 : EXPECT_NONE_TICKS - 500);
  });
  if (isQuorumless) judge("“No quorum” does not commit", !commits);
  for (const claim of claims) if (seen.has(claim) || !isCutShort) judge(claim.claim, seen.has(claim) === claim.isExpected, split ? splitText(split) : "");
}

/**
 * Checks the claims about who can ack, by freezing the faults and sending writes.
 * @param {Shown} shown
 * @param {Copy} copy
 * @param {Judge} judge
 */
function checkAcks({ frame, text }, copy, judge) {
  const blocked = /([^.]*) cannot ack new ops/
    .exec(text)?.[1]
    .match(/(?<=R)\d/g)
    ?.map(Number);
  const primary = /R(\d) [^.]*has a quorum/.exec(text)?.[1];
  if (!blocked && !primary) return;
  const run = copy();
  replan(run, holdFaults(frame));
  if (blocked) {
    if (watch(run, frame, { ticks: STALL_TICKS, writes: true }, (later) => isDisturbed(frame, later))) return;
    const [group, newest] = [groupOf(frame), Math.max(...frame.replicas.map(({ head }) => head))];
    const acks = eventsSince(run, frame.next_event).filter((row) => row.group === group && row.text.startsWith("acked op") && (row.op ?? 0) > newest);
    judge("“cannot ack” does not ack", !acks.some(({ replica }) => blocked.includes(replica ?? -1)));
    // Skip the check if requests may be blocked, or acks may take longer than the timeouts.
  } else if (![...rawFaults(frame), ...frame.active_faults.map(({ kind }) => kind)].some((fault) => /c\d|filter|^hold|delay|slow/.test(fault))) {
    const end = watch(run, frame, { ticks: EXPECT_TICKS, writes: true }, (later, previous) => isDisturbed(frame, later) || hasCommitted(run, previous, later));
    // The operator may ask that later in the shown tick.
    if (firstEvent(run, frame, /asked it to step down/) !== null) return;
    // A client whose session was lost with the log cannot write either, so that case passes.
    judge(
      "“has a quorum” commits",
      end !== null || (frame.totals.acked_ops_lost > 0 && firstEvent(run, frame, /opened its session has not been executed/) !== null),
    );
  }
}

/**
 * A stall is a wait of more than two seconds during which nothing commits.
 * @param {Shown} shown @param {Run} run @param {Copy} copy @param {Judge} judge
 * @returns {"none" | "explained" | "unexplained"} whether a stall that has already lasted that long has a named cause
 */
function checkStall({ frame, tone, text }, run, copy, judge) {
  const oldest = (/** @type {Frame} */ { clients }) => Math.min(...clients.map(({ since_tick: since }) => since ?? Number.POSITIVE_INFINITY));
  if (!Number.isFinite(oldest(frame))) return "none";
  const since = lastCommit(run, frame, Math.max(oldest(frame), frame.tick - STALL_TICKS - 1));
  const due = since + STALL_TICKS + 1;
  if (due > frame.tick) {
    if (tone !== "ok") return "none";
    const ahead = copy();
    ahead.advance_to(due, 0);
    const later = withCacheFaults(ahead.frame());
    // A deleted group has no stall.
    if (groupOf(later) !== groupOf(frame)) return "none";
    // A stall caused by a later action is excused, since the page does not predict actions.
    const isCaused = () => eventsSince(ahead, frame.next_event).some(({ by }) => by === "person" || by === "story");
    judge("a stall is never shown as healthy", oldest(later) > since || hasCommitted(ahead, frame, later) || isCaused(), "it has just begun");
    return "none";
  }
  judge("a stall is never shown as healthy", tone !== "ok");

  const { undo, cause } = frame.diagnosis;
  const hopeless = /Healing brings no commit within ([\d.]+)/.exec(text)?.[1];
  // The page makes no claim about faults that are injected later in the shown tick.
  const rest = copy();
  rest.advance_to(frame.tick, 0);
  const hasNewFault = rawFaults(withCacheFaults(rest.frame())).some((fault) => !rawFaults(frame).includes(fault));
  const hasActed = eventsSince(rest, frame.next_event).some(({ by, up }) => by === "person" || by === "story" || up === false);
  if (!hopeless && (hasNewFault || hasActed)) return "none";

  /** @param {string[]} acts */
  const copyWith = (acts) => {
    const ahead = copy();
    replan(ahead, [...holdFaults(frame), ...acts]);
    return ahead;
  };
  /** @param {string[]} acts @param {number} ticks */
  const ends = (acts, ticks) => {
    const ahead = copyWith(acts);
    return watch(ahead, frame, { ticks }, (later, previous) => oldest(later) > since || hasCommitted(ahead, previous, later)) !== null;
  };
  const lost = /no log has a copy of op (\d+)/.exec(text)?.[1];
  if (lost) {
    const ahead = copyWith(undo);
    const isReported = (/** @type {Frame} */ _, /** @type {Frame} */ previous) =>
      firstEvent(ahead, previous, new RegExp(`op ${lost} may have been committed, but every replica replied`)) !== null;
    judge("an op that has no copy stops a merge", watch(ahead, frame, { ticks: EXPECT_TICKS }, isReported) !== null);
  }
  const isEnded = !hopeless && ends(undo, undo.length > 0 ? EXPECT_TICKS : 2 * EXPECT_NONE_TICKS);
  // A disabled rule may violate an invariant during the recovery. The page then shows that instead of the stall.
  const endsInViolation = () =>
    frame.mutations.some(({ on }) => on) && watch(copyWith(undo), frame, { ticks: EXPECT_TICKS }, ({ violations }) => violations.length > 0) !== null;
  if (hopeless) judge("healing does not help", !ends(healEverything(frame), Math.min(EXPECT_NONE_TICKS, Number(hopeless) * 50)));
  // Lost data or the settings can make a stall that no action ends.
  else
    judge(
      "undoing the named causes ends the stall",
      isEnded || (undo.length === 0 && (rawFaults(frame).length === 0 || !ends(healEverything(frame), EXPECT_NONE_TICKS / 2))) || endsInViolation(),
    );
  // If undoing faults does not end a stall, its cause must be damage that the text names.
  return cause !== null && (isEnded || DAMAGE.test(text)) ? "explained" : "unexplained";
}
