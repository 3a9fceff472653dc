/** Chooses the second run of a side-by-side embed, and labels both runs by how they differ. */

import { actsOf, hasRun, mergeLink, pairsOf, runOf, valueIn } from "./link.js";
import { ruleOfKey } from "./rule/written.js";
import { splitChallenge, splitStory } from "./story/url.js";
import { runIn } from "../pure/share/url-forms.js";

/**
 * @param {string} link the first run
 * @param {string} compare a whole link, or the keys that differ; if empty, the run with its rules toggled or without its actions
 * @param {string[]} rules the rules that the run's story is about
 * @returns {{ other: string, names: [string, string] } | null} null if there is nothing to compare with
 */
export function comparisonOf(link, compare, rules) {
  const run = runOf(link);
  const given = runIn(compare.trim().replace(/^.*#/, ""));
  const other = secondRun(run, splitStory(splitChallenge(given).rest).rest, rules);
  const keys = [...new Set([...pairsOf(run), ...pairsOf(other)].map(([key]) => key))].filter((key) => valueIn(run, key) !== valueIn(other, key));
  const seed = describe(run, "seed");
  if (keys.length === 0) return compare.trim() === "" ? null : { other, names: [seed, `${seed}, again`] };
  const name = (/** @type {string} */ each) => keys.map((key) => describe(each, key)).join(", ");
  const isReadable = name(run) !== name(other) && Math.max(name(run).length, name(other).length) <= 48;
  return { other, names: isReadable ? [name(run), name(other)] : ["Run A", "Run B"] };
}

/** @param {string} run @param {string} compare @param {string[]} rules */
function secondRun(run, compare, rules) {
  if (hasRun(compare)) return runOf(compare);
  if (compare !== "") return mergeLink(run, Object.fromEntries(pairsOf(compare).map(([key, value]) => [key, value || null])));
  const changed = pairsOf(run).filter(([key]) => key === "mutations" || ruleOfKey(key));
  if (changed.length > 0) return mergeLink(run, Object.fromEntries(changed.map(([key]) => [key, null])));
  return mergeLink(run, rules.length > 0 ? { mutations: rules.join("-") } : { act: null });
}

/** @param {string} link @param {string} key */
function describe(link, key) {
  const value = valueIn(link, key);
  if (key === "mutations") return value === null ? "All rules enabled" : `${value.replaceAll("-", ", ")} disabled`;
  if (ruleOfKey(key)) return `${value === null ? "Built-in" : "Written"} ${ruleOfKey(key)} rule`;
  if (key === "act")
    return (
      actsOf(link)
        .map((act) => act.split(".").slice(1).join(" "))
        .join(", ") || "No actions"
    );
  return value === null ? `default ${key}` : `${key} ${value}`;
}
