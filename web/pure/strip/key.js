/** The key under Overview. It names only the marks that are drawn. */

import { at, line, tag, textWidth } from "../draw/svg.js";
import { BRIEF_FAULTS, crown, faultBox, faultIcon, faultName, label, roleMark } from "./marks.js";

/** @import { LaneRole, Strip } from "../types.js" */
/** @import { Colours } from "./marks.js" */

export const KEY_HEIGHT = 19;
const SIZE = 11.5;
const SAMPLE = { left: 0, right: 16, y: 0, height: 13 };

/** @type {[LaneRole, string][]} */
const ROLES = [
  ["view-change", "view change"],
  ["primary", "primary"],
  ["backup", "backup"],
  ["stale-primary", "stale primary, unaware of the new one"],
  ["abdicated", "abdicated primary"],
  ["recovering", "recovering"],
];

/** @param {Strip[]} strips @param {Colours} colours @returns {Map<string, string>} marks by name, most needed first */
function entriesOf(strips, colours) {
  const faults = strips.flatMap((strip) => strip.faults);
  const roles = new Set(strips.flatMap((strip) => strip.roles.map(({ role }) => role)));
  const entries = new Map();
  for (const icon of new Set(faults.map((fault) => fault.icon))) {
    const names = new Set(faults.filter((fault) => fault.icon === icon).map(faultName));
    entries.set([...names].join(" or "), faultBox(icon, SAMPLE, colours) + faultIcon(icon, 8, 0, colours));
  }
  for (const [role, name] of ROLES.filter(([role]) => roles.has(role))) {
    const badge = role === "primary" ? crown(8, 0, colours.on) : "";
    entries.set(name, roleMark(role, SAMPLE, colours.soft, colours) + badge);
  }
  if (strips.some((strip) => strip.brief_faults.length > 0)) {
    entries.set("brief faults, such as lost packets", line("M3-3v6m4 0v-6m3 0v6m4 0v-6", BRIEF_FAULTS, 2));
  }
  if (strips.some((strip) => strip.replies.length > 0)) {
    entries.set("replies: taller is slower", line("M4 5v-5m4 5v-10m4 10v-6", colours.soft, 1.2));
  }
  return entries;
}

/** @param {Strip[]} strips @param {number} width @param {Colours} colours @returns {string[]} the markup of each row */
export function keyRows(strips, width, colours, hasSteps = false) {
  const rows = [""];
  let x = 0;
  const entries = entriesOf(strips, colours);
  const dot = { cx: 8, r: 4, fill: colours.sheet, stroke: colours.ink, "stroke-width": 1.8 };
  if (hasSteps) entries.set("step", tag("circle", dot));
  for (const [name, mark] of entries) {
    const length = 21 + textWidth(name, SIZE);
    if (length > width) continue;
    if (x + length > width) {
      rows.push("");
      x = 0;
    }
    rows[rows.length - 1] += at({ x, y: 0 }, mark + label(21, 0, name, SIZE, colours.soft));
    x += length + 9;
  }
  return rows;
}

/** @param {string[]} rows @param {number} top */
export function drawKey(rows, top) {
  return rows.map((row, index) => at({ x: 0, y: top + (index + 0.6) * KEY_HEIGHT }, row)).join("");
}
