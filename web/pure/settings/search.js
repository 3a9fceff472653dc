/** Searches the rows of settings, rules or faults, also by the terms of Raft and other systems. */

import { matches, wordsOf } from "../filter.js";
import { SYNONYMS } from "../story/synonyms.js";

/** Rows use shorter terms than the stories' tags. */
const ROW_SYNONYMS = {
  view: "term, epoch, ballot",
  vote: "RequestVote, pre-vote, prevote",
  commit: "commit index",
  election: "leader election",
  checkpoint: "snapshot, compaction, log compaction",
  Prepare: "append entries",
  corrupt: "corruption",
  region: "zone, availability zone, AZ, data center, data centre, datacenter, DC, rack, geo, WAN",
  "step down": "stepdown, handover, switchover, transfer leadership, drain",
  "rolling restart": "rolling upgrade, upgrade, deploy, maintenance",
};
const VARIANTS_MAX = 32;

/** @param {string} text */
const phraseOf = (text) => wordsOf(text).join(" ");

const REPLACEMENTS = [...Object.entries(SYNONYMS), ...Object.entries(ROW_SYNONYMS)].flatMap(([term, queries]) =>
  queries.split(",").map((query) => ({ pattern: new RegExp(`\\b${phraseOf(query)}s?\\b`), term: phraseOf(term) })),
);

/** @param {string} query @returns {string[]} the query, with each combination of its synonyms replaced */
function variantsOf(query) {
  const phrase = phraseOf(query);
  let variants = [phrase];
  for (const { pattern, term } of REPLACEMENTS.filter(({ pattern }) => pattern.test(phrase))) {
    variants = [...variants, ...variants.map((variant) => variant.replace(pattern, term))].slice(0, VARIANTS_MAX);
  }
  return variants;
}

/**
 * @template {{ key: string, label: string, keywords: string, topic: string, hint: string, options?: object }} T
 * @param {T[]} rows
 * @param {string} query
 * @returns {T[]} matches by label, then by another name, then by description
 */
export function searchRows(rows, query) {
  const nameOf = (/** @type {T} */ row) => [row.key, row.label, row.keywords];
  const textOf = (/** @type {T} */ row) => [...nameOf(row), row.topic, row.hint, ...Object.values(row.options ?? {})];
  // Synonyms are broad, and would bury a row that has this very name.
  const isName = rows.some((row) => matches(query, ...nameOf(row)));
  const variants = isName ? [query] : variantsOf(query);
  const find = (/** @type {typeof textOf} */ textsOf) => rows.filter((row) => variants.some((variant) => matches(variant, ...textsOf(row))));
  return [...new Set([...find((row) => [row.label]), ...find(nameOf), ...find(textOf)])];
}
