/** Generates captions for story cards: the actions at a tick, and the engine's moments since the previous card. */

import { capitalised } from "../format.js";
import { narrate } from "../stage/narration.js";
import { countWords } from "../story/playback.js";
import { violatedProperties } from "../violations.js";
import { viewText } from "../views.js";

/**
 * @import { Frame, Moment, MomentKind } from "../types.js"
 * @typedef {ReturnType<typeof summarize>} Summary
 * @typedef {object} Change a statement that is true at a card
 * @property {keyof typeof WEIGHTS} kind
 * @property {number} weight the highest becomes the card's title
 * @property {number} tick of the moment that made it true; 0 if that is unknown
 * @property {string} title
 * @property {string} text
 */

/** The moments that captions report. @type {MomentKind[]} */
export const CAPTION_KINDS = ["write-lost", "violation", "reply", "read", "joined", "fault", "crash", "kill"];
/** Leaves out the replies to generated load. @param {Moment} moment */
export const isCaptioned = ({ kind, by }) => kind !== "reply" || by !== null;

const WEIGHTS = { lost: 7, violation: 6, takeover: 5, reply: 3, rejoin: 2, "no-quorum": 1.5, down: 1 };

/** The story parser's limit on the words of a card. */
export const WORDS_MAX = 30;
const QUOTE_LENGTH_MAX = 32;
const ACTIONS_NAMED = 3;

/** @param {string} text */
const wordsIn = (text) => text.split(/[\s\p{Cc}]+/u).filter(Boolean);

/** @param {string} text */
function quote(text) {
  const letters = [...text];
  return `“${letters.slice(0, QUOTE_LENGTH_MAX).join("")}${letters.length > QUOTE_LENGTH_MAX ? "…" : ""}”`;
}

/**
 * What captions can say at a tick.
 * @param {Frame} frame
 * @param {Moment[]} moments the captioned ones so far
 */
export function summarize(frame, moments = []) {
  const { view, primary } = frame.diagnosis;
  const changes = [...violationChanges(frame), ...clientChanges(frame, moments), ...replicaChanges(frame, moments)];
  return {
    tick: frame.tick,
    phase: phaseOf(frame),
    viewName: viewText(view),
    primary,
    commit: Math.max(...frame.replicas.map((replica) => replica.commit_max)),
    writes: frame.data.writes,
    changes: changes.sort((a, b) => b.weight - a.weight),
    hasBlockedLink: frame.active_faults.some(({ kind }) => kind === "cut" || kind === "random-partition" || kind === "clog"),
    narration: narrate(frame).text,
  };
}

/** @param {Frame} frame */
function phaseOf({ diagnosis: { phase, quorum } }) {
  if (quorum.length > 0) return "available";
  return phase === "no-quorum" ? phase : "view-change";
}

/** @param {Change["kind"]} kind @param {{ tick: number } | undefined} moment @param {string} title @returns {Change} */
const change = (kind, moment, title, text = "") => ({ kind, weight: WEIGHTS[kind], tick: moment?.tick ?? 0, title, text });

/** @param {Frame} frame */
const violationChanges = ({ violations }) =>
  violatedProperties(violations).map(({ property, first }) => change("violation", first, `Invariant ${property} is violated`, first.words));

/** @param {Frame} frame @param {Moment[]} moments */
function* clientChanges({ data: { writes, read } }, moments) {
  for (const { client, text, state, op, checksum } of writes) {
    /** @param {MomentKind} kind */
    const momentOf = (kind) => moments.findLast((moment) => moment.kind === kind && moment.checksum === checksum);
    const name = text === null ? "write" : quote(text);
    if (state === "lost") {
      const sentence = `C${client}’s ${name} was acknowledged, but the log went on without it.`;
      yield change("lost", momentOf("write-lost"), "An acknowledged write is lost", sentence);
    } else if (state === "acknowledged") {
      const title = `${text === null ? "The write" : name} is acknowledged`;
      yield change("reply", momentOf("reply"), title, `C${client} has the reply: its write is op ${op}.`);
    }
  }
  if (!read?.texts) return;
  const kind = read.replica === null ? "reply" : "read";
  const isWrite = (/** @type {Moment} */ { checksum }) => checksum !== null && writes.some((write) => write.checksum === checksum);
  const returned = moments.find((moment) => moment.kind === kind && moment.client === read.client && moment.tick >= read.tick && !isWrite(moment));
  const found = read.texts.length > 3 ? `${read.texts.length} messages` : read.texts.map(quote).join(", ") || "no messages";
  yield change("reply", returned, "The read returns", `C${read.client} read ${found}.`);
}

/** @param {Frame} frame @param {Moment[]} moments */
function* replicaChanges(frame, moments) {
  const { view, primary } = frame.diagnosis;
  const [phase, viewName] = [phaseOf(frame), viewText(view)];
  for (const replica of frame.replicas) {
    const { id, up, status, disk } = replica;
    /** @param {MomentKind[]} kinds */
    const latest = (...kinds) => moments.findLast((moment) => moment.replica === id && kinds.includes(moment.kind));
    // This needs no text, because the narration already states it. Nor does a lost quorum.
    if (!up) yield change("down", latest("crash", "kill"), `R${id} ${disk.killed ? "is killed" : "crashes"}`);
    if (!up || status !== "normal" || replica.view !== view || !frame.membership.members.includes(id)) continue;
    if (id === primary && (frame.view.count > 0 || frame.view.configuration > 1)) {
      const text = `A quorum of replicas compared logs, and R${id} started view ${viewName}.`;
      yield change("takeover", latest("joined"), `View change: R${id} takes over`, text);
    } else if (id !== primary && phase === "available") {
      yield change("rejoin", latest("joined"), `R${id} rejoins`, `R${id} is now a backup in view ${viewName}.`);
    }
  }
  if (phase !== "no-quorum") return;
  const lastFault = moments.findLast(({ kind }) => kind === "fault" || kind === "crash" || kind === "kill");
  yield change("no-quorum", lastFault, "The quorum is lost");
}

/**
 * @param {Summary} before
 * @param {Summary} after
 * @returns {Change[]} those whose moments lie in between and are worth stating, highest weight first
 */
export function changesBetween(before, after) {
  const changes = after.changes.filter(({ tick }) => tick > before.tick);
  const kinds = new Set(changes.map(({ kind }) => kind));
  return changes.flatMap((each) => {
    // Backups join at the start of the run and of every view.
    if (each.kind === "rejoin" && (before.commit === 0 || kinds.has("takeover"))) return [];
    if (each.kind === "no-quorum" && before.phase === "no-quorum") return [];
    // A violation describes a lost write in more detail.
    return each.kind === "lost" && kinds.has("violation") ? { ...each, text: "" } : each;
  });
}

/**
 * @param {string[]} actions their descriptions
 * @param {Summary} before the state at the previous card
 * @param {Summary} after
 * @returns {{ title: string, text: string }} plain text; no title if nothing notable happened
 */
export function captionOf(actions, before, after) {
  const changes = changesBetween(before, after);
  const [first, ...others] = actions;
  const isBrief = others.length < ACTIONS_NAMED && wordsIn(others.join(" ")).length < WORDS_MAX / 2;
  const more = isBrief ? "" : `, and ${others.length} more ${others.length === 1 ? "action" : "actions"}`;
  const sentences = [
    isBrief && others.length > 0 ? `Then: ${others.join("; ")}.` : "",
    ...changes.flatMap(({ text }) => text || []).slice(0, 2),
    after.narration,
    pendingWrites(after),
    first === undefined && changes.length === 0 && after.commit > 0 ? `The log is committed up to op ${after.commit}.` : "",
  ];
  return { title: first === undefined ? (changes[0]?.title ?? "") : capitalised(first) + more, text: fit(sentences) };
}

/** @param {Summary} summary */
export function pendingWrites({ writes }) {
  const pending = writes.filter(({ state }) => state === "pending").length;
  return pending === 0 ? "" : pending === 1 ? "One write is waiting for its reply." : `${pending} writes are waiting for replies.`;
}

/**
 * @param {string[]} texts most important first
 * @returns {string} the sentences that fit on a card
 */
function fit(texts) {
  const [first = [], ...rest] = texts
    .filter(Boolean)
    .flatMap((text) => text.split(/(?<=\.) (?=[A-Z])(?![^“]*”)/))
    .map(wordsIn);
  const fits = (/** @type {string[]} */ words) => countWords(words.join(" ")) <= WORDS_MAX;
  if (!fits(first)) return `${first.filter((_, index) => fits(first.slice(0, index + 1))).join(" ")}…`;
  for (const next of rest) if (fits([...first, ...next])) first.push(...next);
  return first.join(" ");
}

/**
 * A card takes its tick from an action. An `expect-` action provides one without affecting the cluster.
 * @param {Frame} frame
 * @returns {string} an `expect-` action that passes at the start of the next tick
 */
export function expectationOf({ violations, replicas, views, group }) {
  const suffix = group === "g0" ? "" : `.${group}`;
  const violation = violatedProperties(violations).at(-1);
  if (violation) return `expect-violation-${violation.property}${suffix}`;
  const [primary] = replicas.filter((replica) => replica.up && replica.primary && replica.status === "normal").sort((a, b) => b.view - a.view);
  return `expect-${primary ? `r${primary.id}-primary-v${views[primary.id].count}` : "no-primary"}${suffix}`;
}
