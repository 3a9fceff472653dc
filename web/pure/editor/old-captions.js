/**
 * The captions that earlier releases generated. Stored drafts and shared stories still have them, with nothing but their
 * wording to tell them from the author's. Nothing here is written into a story.
 */

import { capitalised } from "../format.js";
import { narrate } from "../stage/narration.js";
import { viewText } from "../views.js";
import { violatedProperties } from "../violations.js";
import { sentencesOf } from "./generated.js";

/**
 * @import { Frame } from "../types.js"
 * @typedef {ReturnType<typeof factsAt>} Facts
 */

const QUOTE_LENGTH_MAX = 32;

/** True if `factsAt` has them. # is a number, and LIST a list of replicas or clients. */
const STATE_WORDING = [
  "Invariant \\w#\\w? is violated",
  "An acknowledged write is lost",
  "C#’s .+ was acknowledged, but the log went on without it",
  "(The write|“.*”) is acknowledged",
  "C# has the reply: its write is op #",
  "The read returns",
  "C# read (“.*”|(#|no) messages)",
  "View change: R# takes over",
  "A quorum of replicas compared logs, and R# started view #",
  "R# (rejoins|crashes|is killed|is now a backup in view #)",
  "The quorum is lost",
  "(One write is waiting for its reply|# writes are waiting for replies)",
  "The log is committed up to op #",
  "The replicas are starting",
  "# packets? (is|are) queued on clogged links",
];
/**
 * Still older phrases, each with a test of whether it is true.
 * @type {[string, (facts: Facts) => boolean][]}
 */
const EARLIER_WORDING = [
  ["LIST (is|are) cut off( from the primary)?", ({ hasBlockedLink }) => hasBlockedLink],
  ["No quorum: a (commit|view change) needs # of # connected, and the largest group has #", ({ phase }) => phase === "no-quorum"],
  // These gave a reason that nothing had checked, so they are always offered for a refresh.
  ["R# needs no quorum to commit, because (rule M# is disabled|of the written commit rule)", () => false],
  ["(The timeout|Expected stall:) [a-z-]+=# is too short for a round trip of # seconds?", () => false],
  ["Clients are evicting each other: C# lost its session, because the table holds only #", () => false],
  ...[
    "R# is starting view #",
    "View change to view #: R# has # of the # logs it needs",
    "View # cannot start without R#; (it times out in # s|voting for view #)",
    "R#’s heartbeats arrive, but too few acks return(; R# abdicates in # s)?",
    "The backups (get no heartbeat and time out in # s|timed out and are voting for view #)",
  ].map((wording) => /** @type {[string, (facts: Facts) => boolean]} */ ([wording, ({ phase }) => phase === "view-change"])),
];
/** @param {string[]} wordings */
const patternOf = (wordings) => new RegExp(`^(${wordings.join("|").replaceAll("LIST", "([RC]#(,? (and )?[RC]#)*|# replicas)")})\\.?$`);
const STATE = patternOf([...STATE_WORDING, ...EARLIER_WORDING.map(([wording]) => wording)]);
const COMMON_ACTION = /^((Crash|Restart|Pause|Resume) R#|Kill R#'s process|Partition R#.* from .*#|Heal the network|C# sends “.*”)$/;

/** @param {string} text */
const shapeOf = (text) => text.replace(/\d+(\.\d+| of configuration \d+)?/g, "#");

/** @param {string} text @returns {string} the sentence without its names, numbers, settings, alternatives and plurals */
const stemOf = (text) =>
  shapeOf(text)
    .replace(/# (replica|member)s?|[RC]#(,? (and )?[RC]#)*/g, "LIST")
    .replace(/[a-z-]+=|\.$|\b(is|are)\b|s\b/g, "")
    .replace(/ or [a-z ]+$/, "");

/**
 * @param {string[]} examples of the sentences of the engine's diagnosis
 * @returns {(text: string) => boolean} whether a sentence has the wording of a generated statement about the cluster
 */
export function recognizerOf(examples) {
  const stems = new Set(examples.flatMap(sentencesOf).map(stemOf));
  return (text) => stems.has(stemOf(text)) || STATE.test(shapeOf(text));
}

/**
 * @param {string[]} examples of the sentences of the engine's diagnosis
 * @returns {(text: string, facts: Facts, actions: string[] | null) => boolean} whether a title or a sentence is an old
 *   caption that is untrue at its card. actions: the descriptions of the card's, or null if they are unknown
 */
export function staleOldCaptionTest(examples) {
  const isAboutState = recognizerOf(examples);
  return (text, facts, actions) => {
    if (isAboutState(text)) {
      const fitsEarlier = EARLIER_WORDING.some(([wording, fits]) => fits(facts) && patternOf([wording]).test(shapeOf(text)));
      return !facts.statements.has(text) && !fitsEarlier;
    }
    if (actions === null) return false;
    const done = actions.map((action) => capitalised(action.replace(/\s+/g, " ")));
    const isAction = (/** @type {string} */ shape) => COMMON_ACTION.test(shape) || done.map(shapeOf).includes(shape);
    const named = /^Then: (.*)\.$/.exec(text)?.[1].split("; ") ?? [text.replace(/, and \d+ more actions?$/, "")];
    return named.map(capitalised).some((action) => !done.includes(action) && isAction(shapeOf(action)));
  };
}

/** What an old caption could truly say at a tick. @param {Frame} frame */
export function factsAt(frame) {
  const { phase, quorum } = frame.diagnosis;
  const blockedPhase = phase === "no-quorum" ? phase : "view-change";
  const texts = [
    narrate(frame).text,
    ...violatedProperties(frame.violations).map(({ property }) => `Invariant ${property} is violated`),
    ...violatedProperties(frame.violations).map(({ first }) => first.words),
    ...clientStatements(frame),
    ...replicaStatements(frame),
  ];
  return {
    phase: quorum.length > 0 ? "available" : blockedPhase,
    hasBlockedLink: frame.active_faults.some(({ kind }) => ["cut", "random-partition", "clog"].includes(kind)),
    statements: new Set([...texts, ...texts.flatMap(sentencesOf)]),
  };
}

/** @param {string} text */
function quote(text) {
  const letters = [...text];
  return `“${letters.slice(0, QUOTE_LENGTH_MAX).join("")}${letters.length > QUOTE_LENGTH_MAX ? "…" : ""}”`;
}

/** @param {Frame} frame */
function* clientStatements({ data: { writes, read } }) {
  for (const { client, text, state, op } of writes) {
    if (state === "lost") {
      yield "An acknowledged write is lost";
      yield `C${client}’s ${text === null ? "write" : quote(text)} was acknowledged, but the log went on without it.`;
    } else if (state === "acknowledged") {
      yield `${text === null ? "The write" : quote(text)} is acknowledged`;
      yield `C${client} has the reply: its write is op ${op}.`;
    }
  }
  const pending = writes.filter(({ state }) => state === "pending").length;
  yield pending === 1 ? "One write is waiting for its reply." : `${pending} writes are waiting for replies.`;
  if (!read?.texts) return;
  const found = read.texts.length > 3 ? `${read.texts.length} messages` : read.texts.map(quote).join(", ");
  yield "The read returns";
  yield `C${read.client} read ${found || "no messages"}.`;
}

/** @param {Frame} frame */
function* replicaStatements(frame) {
  const { view, primary, phase, quorum } = frame.diagnosis;
  const [isAvailable, name] = [quorum.length > 0, viewText(view)];
  yield `The log is committed up to op ${Math.max(...frame.replicas.map((replica) => replica.commit_max))}.`;
  if (isAvailable) {
    yield `R${primary} still has a quorum in view ${name}.`;
    yield `R${primary} is the primary of view ${name} and has a quorum.`;
  } else if (phase === "no-quorum") yield "The quorum is lost";
  for (const replica of frame.replicas) {
    const { id, up, status, disk } = replica;
    if (!up) yield `R${id} ${disk.killed ? "is killed" : "crashes"}`;
    if (!up || status !== "normal" || replica.view !== view || !frame.membership.members.includes(id)) continue;
    if (id === primary && (frame.view.count > 0 || frame.view.configuration > 1)) {
      yield `View change: R${id} takes over`;
      yield `A quorum of replicas compared logs, and R${id} started view ${name}.`;
    } else if (id !== primary && isAvailable) {
      yield `R${id} rejoins`;
      yield `R${id} is now a backup in view ${name}.`;
    }
  }
}
