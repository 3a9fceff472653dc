/** What can be pressed in Overview. */

/** @import { Range, Target } from "../timeline/types.js" */
/** @import { RunAxis } from "./draw.js" */
/** @import { Bar } from "./marks.js" */
/** @import { Entry } from "./spans.js" */

/** A view change can be narrower than a pixel. */
const WIDTH_MIN = 6;

/** @param {Target["selection"]} selection @returns {string} the same while its subject grows */
export function keyOf(selection) {
  if (selection.kind === "wait") return `${selection.wait.kind} ${selection.wait.lane} ${selection.wait.from}`;
  return "id" in selection ? `${selection.kind} ${selection.id}` : selection.kind;
}

/**
 * @param {Bar} bar
 * @param {Target["selection"]} selection
 * @param {string} text
 * @param {Range} span
 * @returns {Target}
 */
export function targetOf({ left, right, y, height }, selection, text, span) {
  const box = { left, right: Math.max(right, left + WIDTH_MIN), top: y - height / 2, bottom: y + height / 2 };
  return { ...box, position: { tick: span.from, step: 0 }, selection, text, span, key: keyOf(selection) };
}

/** @param {Entry} entry @param {Bar} bar @param {RunAxis} axis @returns {Target} */
export function entryTarget({ kind, from, text, inspected, span }, bar, { branch = 0 }) {
  const target = targetOf(bar, { ...inspected, branch }, text, span);
  return { ...target, position: { tick: from, step: 0 }, key: `${kind} ${inspected.id}` };
}
