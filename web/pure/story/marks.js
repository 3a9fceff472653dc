/** What a card asks its picture to show. The drawing reads only these values, and never the card's words. */

/** @import { CardMark, MarkedCard } from "../engine-types.js" */

/**
 * @typedef {object} Marks
 * @property {string[]} nodes by script name: `0` or `c0`. Most important first, like the ops
 * @property {number[]} ops
 * @property {string[]} writes the text of each
 * @property {[client: number, request: number][]} requests
 * @property {number[]} kinds of message
 * @property {number[]} terms the kinds that are labelled with their protocol names
 * @property {number[]} arrowTerms the same, for the arrows of a card that has a `Subject:`
 * @property {CardMark[]} shows
 */

/** @param {(Partial<Marks> | null | undefined)[]} parts most important first @returns {Marks} */
export function mergeMarks(...parts) {
  /** @type {<T>(listOf: (part: Partial<Marks>) => T[] | undefined) => T[]} */
  const union = (listOf) => [...new Set(parts.flatMap((part) => listOf(part ?? {}) ?? []))];
  return {
    nodes: union((part) => part.nodes),
    ops: union((part) => part.ops),
    writes: union((part) => part.writes),
    requests: union((part) => part.requests),
    kinds: union((part) => part.kinds),
    terms: union((part) => part.terms),
    arrowTerms: union((part) => part.arrowTerms ?? part.terms),
    shows: union((part) => part.shows),
  };
}

export const NO_MARKS = /* @__PURE__ */ mergeMarks();

/** @param {Omit<MarkedCard, "card">} marked @returns {Marks | undefined} its `Subject:`, and any marked ops */
export const subjectIn = ({ subject, marks }) => subject && mergeMarks(subject, { ops: marks?.ops ?? [] });
