/**
 * Takes marks from English words, for a card without a `Marks:` line. Released stories depend on these exact patterns,
 * so they must not change. A new mark needs no word here.
 */

import { KINDS } from "../message-kinds.js";
import { NO_MARKS } from "./marks.js";

/** @import { CardMark, StoryTerm } from "../engine-types.js" */
/** @import { StoryCard } from "../types.js" */
/** @import { Marks } from "./marks.js" */
/** @typedef {Pick<StoryCard, "title" | "text">} Prose */

/** Of a longer range, only the ends count. */
const RANGE_MAX = 8;
const OP_RANGE = "\\d+(?:(?:–|-| to | through )\\d+)?";
/** `op 3`, or `ops 2, 5–6 and 9`. */
const OPS = /* @__PURE__ */ new RegExp(`\\bop (\\d+)|\\bops (${OP_RANGE}(?:(?:,| and| or|, and) ${OP_RANGE})*)`, "gi");

/** Everyday words for messages. @type {Record<string, string>} */
const KIND_WORDS = {
  Commit: "Commit message|Commit(?=, |$)|[Hh]eartbeat",
  PrepareOk: "PrepareOk|[Aa]ck",
  Reply: "[Rr]eply|[Rr]eplies",
  StartViewChange: "StartViewChange|[Vv]ote",
  DoViewChange: "DoViewChange|[Vv]ote|[Rr]eport",
};
const KIND_PATTERNS = /* @__PURE__ */ KINDS.map((kind) => new RegExp(`\\b(?:${KIND_WORDS[kind] ?? kind})s?\\b`));
const TERM_PATTERNS = /* @__PURE__ */ KINDS.map((kind) => new RegExp(`\\b${kind}s?\\b`));

/** With one of these in the card, an arrow does not get its protocol name. @type {Record<string, string>} */
const ARROW_WORDS = {
  Request: "request",
  PrepareOk: "ack",
  Reply: "reply",
  Commit: "heartbeat",
  StartViewChange: "vote",
  DoViewChange: "log report",
  StartView: "new log",
  RequestPrepares: "fetch request",
  RepairPrepare: "repair",
};

/** @type {[CardMark, RegExp][]} */
const MARK_WORDS = [
  ["quorum", /quorum|majorit/i],
  ["acks", /\b(acks?|acked|PrepareOks?)\b/],
  ["votes", /\bvot(e|ing)|StartViewChange/i],
  ["reports", /\breport|DoViewChange|\bnack/i],
  ["heartbeats", /heartbeat/i],
  ["timer", /\btimer|\btime[sd]? ?out|^(?=.*heartbeat).*\btime/is],
  ["refusal", /\b(refus|reject|ignor|discard)/i],
  ["truncation", /truncat/i],
  ["disk", /disk|fsync/i],
  ["request numbers", /(?<!pull )request (#\d|number)/],
  ["writers", /client|acknowledg/i],
];

/** The words that choose what a replica is shown to know at a decision. @type {[CardMark, RegExp][]} */
const DECISION_WORDS = [
  ["acks", /\backs?\b|quorum/i],
  ["memory", /fsync|memory/i],
  ["page cache", /page cache/i],
  ["repair", /repair/i],
];

/** @type {[StoryTerm, string][]} */
const TERM_WORDS = [
  ["majority", "majority"],
  ["executed", "execut"],
  ["fsync", "fsync"],
  ["page cache", "page cache"],
  ["headers", "header"],
];

/** Each opening mark with its closing one. French puts spaces inside them. */
const QUOTATION_MARKS = `"" '' „” ”” ”“ ‘’ ‚‘ ‚’ ’’ ’‘ «» »« »» ‹› ›‹ 「」 『』 ｢｣ 《》 〈〉 〝〞 〝〟 ＂＂ ＇＇ ״״`;
const BIDI_MARKS = "[\\u200e\\u200f\\u061c\\u2066-\\u2069]*";

/** @param {[CardMark, RegExp][]} table @param {string} text */
const marksAmong = (table, text) => table.flatMap(([mark, pattern]) => (pattern.test(text) ? mark : []));

/** @param {(name: string, kind: number) => boolean} isNamed @returns {number[]} */
const kindsWhere = (isNamed) => KINDS.flatMap((name, kind) => (isNamed(name, kind) ? kind : []));

/**
 * @param {string} text
 * @param {string[]} writes the texts of the run's writes. Only these count in quotation marks other than “ and ”
 * @returns {Marks}
 */
export function marksInText(text, writes = []) {
  if (text === "") return NO_MARKS;
  // The mark that closes a German quotation would open an English one.
  const sentence = writes.reduce(withCurlyQuotes, text.replace(/„([^„“”]*)“/g, '"$1"'));
  // A user's message is not part of the sentence, even if it reads "R1".
  const words = sentence.replace(/“.*?”/g, "“”");
  const nodes = [...words.matchAll(/\b([RC])(\d)\b/g)].map(([, letter, id]) => (letter === "C" ? `c${id}` : id));
  const lists = [...words.matchAll(OPS)].map(([, one, list]) => one ?? list);
  const ranges = lists.flatMap((list) => list.match(new RegExp(OP_RANGE, "g")) ?? []);
  const requests = [...words.matchAll(/\bC(\d)(?:['’]s)? (?:request )?#(\d+)/g)];
  const isQuestion = /[?？؟]/.test(words);
  return {
    nodes: [...new Set(nodes)],
    ops: [...new Set(ranges.flatMap(opsInRange))],
    writes: [...new Set(sentence.match(/“.*?”/g))].map((quoted) => quoted.slice(1, -1)),
    requests: requests.map(([, client, request]) => [Number(client), Number(request)]),
    kinds: kindsWhere((_, kind) => KIND_PATTERNS[kind].test(words)),
    terms: kindsWhere((_, kind) => TERM_PATTERNS[kind].test(sentence)),
    arrowTerms: kindsWhere((name) => sentence.includes(name) && !sentence.includes(ARROW_WORDS[name] ?? name)),
    shows: [...marksAmong(MARK_WORDS, sentence), ...(isQuestion ? /** @type {const} */ (["question"]) : [])],
  };
}

/** @param {Prose} card @param {string[]} [writes] as for `marksInText` @returns {Marks} */
export function marksInProse({ title, text }, writes) {
  const marks = marksInText(`${title}. ${text}`, writes);
  return /\bHeal\b/.test(text) ? { ...marks, shows: [...marks.shows, "heal"] } : marks;
}

/** @param {StoryCard} card */
const withAnswers = ({ title, text, answers }) => [title, text, ...answers.map((answer) => answer.text)].join(" ");

/** @param {StoryCard} card @returns {CardMark[]} */
export const decisionMarksInProse = (card) => marksAmong(DECISION_WORDS, withAnswers(card));

/** @param {StoryCard} card */
export const addressesReplica = (card) => /You are R\d/.test(withAnswers(card));

/** @param {Prose[]} cards @returns {StoryTerm[]} */
export function termsInProse(cards) {
  const uses = (/** @type {string} */ word) => cards.some(({ title, text }) => `${title} ${text}`.includes(word));
  const terms = TERM_WORDS.flatMap(([term, word]) => (uses(word) ? term : []));
  return uses("quorum") ? terms.filter((term) => term !== "majority") : terms;
}

/** @param {string} range `3` or `9 to 11` */
function opsInRange(range) {
  const [first, last = first] = range.split(/\D+/).map(Number);
  if (last - first >= RANGE_MAX) return [first, last];
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

/** @param {string} text @param {string} write */
function withCurlyQuotes(text, write) {
  if (!text.includes(write)) return text;
  const literal = `${BIDI_MARKS}${write.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}[.,]?${BIDI_MARKS}`;
  const quotations = QUOTATION_MARKS.split(" ").map(([open, close]) => {
    const padding = "«‹".includes(open) ? "\\s?" : "";
    return open + padding + literal + padding + close;
  });
  // What is already in curly quotes stays as it is.
  const pattern = new RegExp(`“[^“”]*”|(${quotations.join("|")})`, "g");
  return text.replace(pattern, (all, quoted) => (quoted ? `“${write}”` : all));
}
