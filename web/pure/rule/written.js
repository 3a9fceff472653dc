/** The written rules of a run: their label, and their keys in its link. */

import { pairsOf } from "../link.js";

/** @typedef {Pick<import("../types.js").Frame, "written_rules"> | null | undefined} Run */

/** @param {Run} run @returns {string} empty if it has none */
export function writtenLabel(run) {
  return (run?.written_rules ?? []).map(({ name, text }) => `Written ${name} rule: ${text}`).join(" · ");
}

/** @param {string} key of a link @returns {string | undefined} the name of the rule that it holds */
export const ruleOfKey = (key) => /^rule-(.+)/.exec(key)?.[1];

/** @param {string} link @returns {Record<string, string>} the changes that give another link the same written rules */
export const writtenKeys = (link) => Object.fromEntries(pairsOf(link).filter(([key]) => ruleOfKey(key)));
