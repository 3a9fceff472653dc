/** Reads from a story what the picture of one of its cards is about. */

import { KINDS } from "../message-kinds.js";
import { marksAt } from "../story/card-marks.js";
import { NO_MARKS, subjectIn } from "../story/marks.js";
import { questionAt } from "../story/outcomes.js";
import { decisionAt, markedAt, subjectAt } from "../story/playback.js";
import { addressesReplica, termsInProse } from "../story/prose-marks.js";
import { cuedTable } from "../table/choice.js";

/** @import { CardMark } from "../engine-types.js" */
/** @import { Marks } from "../story/marks.js" */
/** @import { Frame, Telling } from "../types.js" */
/** @import { Cue } from "./types.js" */

const SLOTS_MAX = 4;
/** A reader can write on each side of a network partition. */
const READER_SLOTS = 2;
/** A picture of the logs has all of its card's ops. */
const TABLE_SLOTS = 2;

/**
 * The marks and messages that call for each tally, refusal or timer.
 * @type {Record<"acks" | "votes" | "logs" | "refusal" | "timer", (CardMark | (typeof KINDS)[number])[]>}
 */
const TOPICS = {
  acks: ["acks", "PrepareOk"],
  votes: ["votes", "StartViewChange"],
  logs: ["reports", "DoViewChange"],
  refusal: ["refusal"],
  timer: ["timer", "heartbeats"],
};

/** @type {WeakMap<Telling, number>} */
const knownSlots = /* @__PURE__ */ new WeakMap();

/** @param {Telling} story @returns {number} the most ops that one of its cards shows */
export function slotsOf(story) {
  /** @param {unknown} _ @param {number} index */
  const countAt = (_, index) => {
    const subject = subjectAt(story, index + 1);
    const implied = questionAt(story, index + 1) ? READER_SLOTS : marksAt(story, index + 1).writes.length;
    const count = subject ? subject.ops.length || implied : 0;
    const hasTable = cuedTable(story.cues, { step: "card", told: { number: index + 1 } })?.mode;
    return hasTable ? Math.min(count, TABLE_SLOTS) : count;
  };
  if (!knownSlots.has(story)) {
    const outcomes = story.questions.flatMap((question) => question.outcomes);
    const counts = outcomes.map(({ marked }) => subjectIn(marked)?.ops.length ?? 0);
    knownSlots.set(story, Math.min(SLOTS_MAX, Math.max(...counts, ...story.cards.map(countAt))));
  }
  return knownSlots.get(story) || 1;
}

/** A reader who chooses a fault or a task does not play a replica. @param {Telling} story @param {number} decision */
export function deciderAt(story, decision) {
  const card = story.cards[decision - 1];
  if (!card) return undefined;
  const { decider, marks, subject } = markedAt(story, decision);
  if (decider !== undefined) return decider;
  const actions = (story.alternatives ?? []).flatMap((each) => (each.card === decision ? each.actions : []));
  const choosesRule = actions.some(([, action]) => action.startsWith("mutate."));
  const isReplica = choosesRule || (!marks && addressesReplica(card));
  return isReplica ? subject?.nodes?.map(Number).find(Number.isInteger) : undefined;
}

/** @param {Frame} frame @param {(word: string) => boolean} isWanted @returns {number[]} the ops of those writes */
function opsOfWrites({ replicas, data }, isWanted) {
  const entries = replicas.flatMap(({ log }) => log).map(({ op, label }) => ({ op, text: label?.text }));
  const writes = data.writes.map(({ op, entry, text }) => ({ op: op ?? entry?.op, text }));
  const ops = [...entries, ...writes].flatMap(({ op, text }) => (op && text && isWanted(text) ? op : []));
  return [...new Set(ops)].sort((a, b) => b - a);
}

/** The drawing uses a specialist's term only if its story does. @param {Telling} story */
function termsOf(story) {
  const cards = story.cards.filter((_, index) => !markedAt(story, index + 1).marks);
  const outcomes = story.questions.flatMap((question) => question.outcomes).filter(({ marked }) => !marked.marks);
  const terms = story.terms ?? termsInProse([...cards, ...outcomes]);
  const unsynced = terms.includes("fsync") ? "not fsynced" : "";
  return {
    cached: terms.includes("page cache") ? "page cache" : unsynced,
    hasHeaders: terms.includes("headers"),
    done: terms.includes("executed") ? "executed" : "committed",
    quorum: terms.includes("majority") ? "majority" : "quorum",
  };
}

/** @param {Cue} cue @param {Marks | null} marks null if the card no longer describes the run @param {Frame} frame */
export function readCard({ story, card, isPast, subject: own }, marks, frame) {
  const subject = marks && (own ?? subjectAt(story, card));
  const stated = subject ?? NO_MARKS;
  const { nodes, writes, kinds, terms, arrowTerms, shows } = marks ?? NO_MARKS;
  // The author cannot know which nodes and ops the reader's actions involve.
  const isOpenEnded = !subject || (!own && questionAt(story, card) !== undefined);
  const isShown = (/** @type {string} */ word) => isOpenEnded || writes.includes(word);
  // No caption describes a lesson's attack, but its first card says which ops and details matter.
  const markedOps = (story.lesson && markedAt(story, 1).marks?.ops) ?? [];
  const isRelevant = (/** @type {number} */ op) => markedOps.length === 0 || markedOps.includes(op);
  const ops = stated.ops.length > 0 ? stated.ops : opsOfWrites(frame, isShown).filter(isRelevant);
  const namedWrites = frame.data.writes.filter(({ text }) => text && writes.includes(text));
  const writers = shows.includes("writers") ? namedWrites.map(({ client }) => `c${client}`) : [];
  const decision = marks ? decisionAt(story, card) : -1;
  const isDeciding = decision === card && !isPast;
  const named = [...shows, ...[...stated.kinds, ...terms].map((kind) => KINDS[kind])];
  const topics = /** @type {(keyof typeof TOPICS)[]} */ (Object.keys(TOPICS));
  const isNamed = (/** @type {keyof typeof TOPICS} */ topic) => TOPICS[topic].some((each) => named.includes(each));
  const details = story.lesson ? marksAt(story, 1).shows : shows;
  return {
    shows,
    arrowTerms,
    quoted: writes,
    isOpenEnded,
    isDeciding,
    ops: ops.slice(0, slotsOf(story)),
    nodes: [...new Set([...stated.nodes, ...nodes, ...writers])],
    kinds: isOpenEnded ? [...new Set([...kinds, ...stated.kinds])] : stated.kinds,
    you: frame.replicas[deciderAt(story, decision) ?? -1]?.id,
    /** Quorums and other clients' replies would give the decision away. */
    hidesAcks: isDeciding || decisionAt(story, card + 1) === card + 1,
    offTopic: topics.filter((topic) => (isDeciding && topic !== "timer") || !isNamed(topic)),
    isAboutDisk: details.includes("disk"),
    isAboutNumbers: details.includes("request numbers"),
    details,
    terms: termsOf(story.answered?.story ?? story),
  };
}

/** @typedef {ReturnType<typeof readCard>} Card */
