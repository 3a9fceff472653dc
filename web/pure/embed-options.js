/** An embed's options: where they come from, the values of `controls`, and the switches. `share/embed-views.js` reads `show`. */

import { EXPERIMENT_KEYS } from "./analysis/experiment.js";
import { decodeCompared, hasRun } from "./link.js";
import { controlName } from "./stage/tools.js";
import { queryForm } from "./share/url-forms.js";

/** The default controls. Any tool of the engine can be named too. */
export const CONTROLS = /** @type {const} */ (["crash", "restart", "partition", "clog", "heal", "send", "reset"]);

/** An embed that lacks one of these limits the tools, so its faults cannot be edited. */
export const EDITING_CONTROLS = ["crash", "restart", "partition", "clog", "heal"];

/** By the option that implies each. */
const IMPLIED_VIEWS = { poll: "executor", vary: "experiment", bug: "bug", rule: "rule" };

/**
 * Merges the view options of a share URL with the author's options, which take precedence.
 * @param {string} query the author's options
 * @param {string} run a link, a whole URL or a story
 * @returns {URLSearchParams}
 */
export function optionsOf(query, run) {
  const options = new URLSearchParams(query);
  for (const [key, value] of new URLSearchParams(parametersIn(run))) {
    if (
      [
        "view",
        "range",
        "poll",
        "group",
        "compare",
        "speed",
        "idle",
        "table",
        "ops",
        "follow",
        "bug",
        "first",
        "rule",
        "expr",
        "review",
        "attack",
        ...EXPERIMENT_KEYS,
      ].includes(key) &&
      !options.has(key)
    )
      options.set(key, value);
  }
  const compared = decodeCompared(options.get("compare") ?? "");
  if (hasRun(compared)) options.set("compare", compared);
  const view = Object.entries(IMPLIED_VIEWS).find(([key]) => options.has(key))?.[1] ?? options.get("view");
  const show = options.has("table") || options.has("ops") ? `${view ?? "cluster"} logs` : view;
  if (show && !options.has("show")) options.set("show", show);
  return options;
}

/** @param {string} run a link, a whole URL or a story @returns {string | undefined} the parameters of its URL, as a query */
function parametersIn(run) {
  const [word] = run.trim().split(/\s/, 1);
  return /^[^#?]*\?([^#]*)/.exec(queryForm(/[?#]/.test(word) ? word : `#${word}`))?.[1];
}

/**
 * @template {string} Name
 * @param {readonly Name[]} names
 * @param {string} list separated by spaces or commas
 */
function namesIn(names, list) {
  return names.filter((name) => list.toLowerCase().split(/\W+/).includes(name));
}

/**
 * @param {{ step: string } | null} card the current story card
 * @param {boolean} isCompared
 * @returns {boolean} whether no story or comparison is in progress
 */
export function isFreeRun(card, isCompared) {
  return card === null ? !isCompared : ["end", "over", "aside", "challenge"].includes(card.step);
}

/**
 * @param {string | null} controls
 * @param {boolean} isOnByDefault
 * @returns {string[]}
 */
export function controlsIn(controls, isOnByDefault) {
  const list = controls ?? (isOnByDefault ? "all" : "none");
  if (/^(|all|controls|true|yes|1)$/i.test(list.trim())) return [...CONTROLS];
  const words = list.toLowerCase().match(/[\w-]+/g) ?? [];
  // A hyphen also separates default controls, as in `crash-restart`.
  const names = words.flatMap((word) => (namesIn(CONTROLS, word).length === word.split("-").length ? word.split("-") : [word]));
  return [...new Set(names)].filter((name) => !["none", "false", "no", "off", "0"].includes(name));
}

/**
 * @param {string[]} controls
 * @param {Pick<import("./types.js").Frame, "tools" | "aliases">} frame
 * @returns {string[]} those that name no button
 */
export function unknownControls(controls, frame) {
  const tools = frame.tools.map(({ name }) => name);
  const known = [...CONTROLS, ...tools, "one-way", "read", "fail-region", "members", "step-down", "drop", "dup", "deliver", "delay-packet"];
  return controls.filter((name) => !known.includes(controlName(frame, name)));
}

/** @param {URLSearchParams} options @param {string} name a switch, which needs no value */
export const isOn = (options, name) => !/^(0|false|no)$/.test(options.get(name) ?? "0");

/** A figure has no background, and a plain iframe cannot see its host's colours. Most pages are light, whatever their reader prefers. */
export const FIGURE_THEME = "light";
