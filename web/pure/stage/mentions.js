/** Finds the replicas, clients, ops and messages that a sentence names, so that the drawing can dim the rest. */

import { KINDS } from "../message-kinds.js";

/**
 * @typedef {object} Mentions
 * @property {string[]} nodes by script name: `0` or `c0`
 * @property {number[]} ops most important first
 * @property {number[]} kinds of message
 */

/** @type {Mentions} */
const NO_MENTIONS = { nodes: [], ops: [], kinds: [] };

/** Of a longer range, only the ends count. */
const RANGE_MAX = 8;
const OP_RANGE = "\\d+(?:(?:–|-| to | through )\\d+)?";
/** `op 3`, or `ops 2, 5–6 and 9`. As a constant, it would stay in the poster's script. */
const opsPattern = () => new RegExp(`\\bop (\\d+)|\\bops (${OP_RANGE}(?:(?:,| and| or|, and) ${OP_RANGE})*)`, "gi");

/** Everyday words for messages. @type {Record<string, string>} */
const KIND_WORDS = {
  Commit: "Commit message|Commit(?=, |$)|[Hh]eartbeat",
  PrepareOk: "PrepareOk|[Aa]ck",
  Reply: "[Rr]eply|[Rr]eplies",
  StartViewChange: "StartViewChange|[Vv]ote",
  DoViewChange: "DoViewChange|[Vv]ote|[Rr]eport",
};
const KIND_PATTERNS = /* @__PURE__ */ KINDS.map((kind) => new RegExp(`\\b(?:${KIND_WORDS[kind] ?? kind})s?\\b`));

/**
 * @param {string} sentence
 * @param {Pick<import("../types.js").Frame, "replicas">} frame
 * @returns {Mentions}
 */
export function mentionsIn(sentence, { replicas }) {
  if (sentence === "") return NO_MENTIONS;
  // A user's message is not part of the sentence, even if it reads "R1".
  const words = sentence.replace(/“.*?”/g, "“”");
  const nodes = [...words.matchAll(/\b([RC])(\d)\b/g)].map(([, letter, id]) => (letter === "C" ? `c${id}` : id));
  const numbered = [...words.matchAll(opsPattern())].flatMap(([, one, list]) => (one ?? list).match(new RegExp(OP_RANGE, "g"))?.flatMap(opsInRange) ?? []);
  const requests = [...words.matchAll(/\bC(\d)(?:['’]s)? (?:request )?#(\d+)/g)].map(([, client, request]) => `${client} ${request}`);
  const hasNames = requests.length > 0 || words !== sentence;
  const named = (hasNames ? replicas : [])
    .flatMap(({ pinned, log }) => [...pinned, ...log])
    .filter(({ label }) => label && (requests.includes(`${label.client} ${label.request}`) || (label.text && sentence.includes(`“${label.text}”`))))
    .map(({ op }) => op);
  return {
    nodes: [...new Set(nodes)],
    ops: [...new Set([...named, ...numbered])],
    kinds: KIND_PATTERNS.flatMap((pattern, kind) => (pattern.test(words) ? [kind] : [])),
  };
}

/** @param {string} range `3` or `9 to 11` */
function opsInRange(range) {
  const [first, last = first] = range.split(/\D+/).map(Number);
  return last - first < RANGE_MAX ? Array.from({ length: last - first + 1 }, (_, index) => first + index) : [first, last];
}
