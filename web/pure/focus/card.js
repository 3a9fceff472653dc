/** Reads from a story what the picture of one of its cards is about. */

import { mentionsIn } from "../stage/mentions.js";
import { questionAt } from "../story/outcomes.js";
import { decisionAt, subjectAt } from "../story/playback.js";
import { cuedTable } from "../table/choice.js";

/** @import { Frame, Telling } from "../types.js" */
/** @import { Cue } from "./types.js" */

const SLOTS_MAX = 4;
/** A reader can write on each side of a network partition. */
const READER_SLOTS = 2;
/** A picture of the logs has all of its card's ops. */
const TABLE_SLOTS = 2;
const NO_LOGS = { replicas: [] };

/** The words that call for each tally, refusal or timer. */
const TOPICS = {
  acks: /\b(acks?|acked|PrepareOks?)\b/,
  votes: /\bvot(e|ing)|StartViewChange/i,
  logs: /\breport|DoViewChange|\bnack/i,
  refusal: /\b(refus|reject|ignor|discard)/i,
  timer: /heartbeat|\btimer|\btime[sd]? ?out/i,
};

/** @param {string} text @returns {string[]} */
const quotedIn = (text) => [...new Set(text.match(/“.*?”/g))].map((each) => each.slice(1, -1));

/** @type {WeakMap<Telling, number>} */
const knownSlots = /* @__PURE__ */ new WeakMap();

/** @param {Telling} story @returns {number} the most ops that one of its cards shows */
export function slotsOf(story) {
  /** @param {{ title: string, text: string }} card @param {number} index */
  const countAt = ({ title, text }, index) => {
    const subject = subjectAt(story, index + 1);
    const implied = questionAt(story, index + 1) ? READER_SLOTS : quotedIn(title + text).length;
    const count = subject ? mentionsIn(subject, NO_LOGS).ops.length || implied : 0;
    const hasTable = cuedTable(story.cues, { step: "card", told: { number: index + 1 } })?.mode;
    return hasTable ? Math.min(count, TABLE_SLOTS) : count;
  };
  if (!knownSlots.has(story)) {
    const outcomes = story.questions.flatMap((question) => question.outcomes);
    const counts = outcomes.map(({ subject }) => mentionsIn(subject ?? "", NO_LOGS).ops.length);
    knownSlots.set(story, Math.min(SLOTS_MAX, Math.max(...counts, ...story.cards.map(countAt))));
  }
  return knownSlots.get(story) || 1;
}

/** A reader who chooses a fault or a task does not play a replica. @param {Telling} story @param {number} decision */
export function deciderAt(story, decision) {
  const card = story.cards[decision - 1];
  if (!card) return undefined;
  const actions = (story.alternatives ?? []).flatMap((each) => (each.card === decision ? each.actions : []));
  const choosesRule = actions.some(([, action]) => action.startsWith("mutate."));
  if (!choosesRule && !/You are R\d/.test(card.title + card.text)) return undefined;
  return mentionsIn(subjectAt(story, decision), NO_LOGS).nodes.map(Number).find(Number.isInteger);
}

/** @param {Frame} frame @param {(word: string) => boolean} isWanted @returns {number[]} the ops of those writes */
function opsOfWrites({ replicas, data }, isWanted) {
  const entries = replicas.flatMap(({ log }) => log).map(({ op, label }) => ({ op, text: label?.text }));
  const writes = data.writes.map(({ op, entry, text }) => ({ op: op ?? entry?.op, text }));
  const ops = [...entries, ...writes].flatMap(({ op, text }) => (op && text && isWanted(text) ? op : []));
  return [...new Set(ops)].sort((a, b) => b - a);
}

/** The drawing uses a specialist's term only if its story does. @param {Telling} story */
function termsOf({ cards, questions }) {
  const all = [...cards, ...questions.flatMap(({ outcomes }) => outcomes)];
  const uses = (/** @type {string} */ term) => all.some(({ title, text }) => `${title} ${text}`.includes(term));
  const unsynced = uses("fsync") ? "not fsynced" : "";
  return {
    cached: uses("page cache") ? "page cache" : unsynced,
    hasHeaders: uses("header"),
    done: uses("execut") ? "executed" : "committed",
    quorum: uses("majority") && !uses("quorum") ? "majority" : "quorum",
  };
}

/** @param {Cue} cue @param {string} sentence empty if the card no longer describes the run @param {Frame} frame */
export function readCard({ story, card, isPast, subject: own }, sentence, frame) {
  const subject = sentence && (own || subjectAt(story, card));
  const stated = mentionsIn(subject, NO_LOGS);
  const spoken = mentionsIn(sentence, NO_LOGS);
  // The author cannot know which nodes and ops the reader's actions involve.
  const isOpenEnded = subject === "" || (!own && questionAt(story, card) !== undefined);
  const quoted = quotedIn(sentence);
  const isShown = (/** @type {string} */ word) => isOpenEnded || quoted.includes(word);
  const ops = stated.ops.length > 0 ? stated.ops : opsOfWrites(frame, isShown);
  const quotedWrites = frame.data.writes.filter(({ text }) => text && quoted.includes(text));
  const writers = /client|acknowledg/i.test(sentence) ? quotedWrites.map(({ client }) => `c${client}`) : [];
  const decision = sentence ? decisionAt(story, card) : -1;
  const isDeciding = decision === card && !isPast;
  const words = `${subject} ${sentence}`;
  const topics = /** @type {(keyof typeof TOPICS)[]} */ (Object.keys(TOPICS));
  return {
    sentence,
    quoted,
    isOpenEnded,
    isDeciding,
    ops: ops.slice(0, slotsOf(story)),
    nodes: [...new Set([...stated.nodes, ...spoken.nodes, ...writers])],
    kinds: isOpenEnded ? [...new Set([...spoken.kinds, ...stated.kinds])] : stated.kinds,
    you: deciderAt(story, decision),
    /** Quorums and other clients' replies would give the decision away. */
    hidesAcks: isDeciding || decisionAt(story, card + 1) === card + 1,
    offTopic: topics.filter((topic) => (isDeciding && topic !== "timer") || !TOPICS[topic].test(words)),
    isAboutDisk: /disk|fsync/i.test(sentence),
    isAboutNumbers: /(?<!pull )request (#\d|number)/.test(sentence),
    terms: termsOf(story.answered?.story ?? story),
  };
}

/** @typedef {ReturnType<typeof readCard>} Card */
