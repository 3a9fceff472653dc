/** The marks on the timeline's lanes. Each is SVG markup between two x positions, centred on a y. */

import { FAULT } from "../stage/palette.js";
import { badgePath, crossPath } from "../stage/shapes.js";
import { at, BOLD, escaped, line, tag, textWidth } from "../draw/svg.js";

/**
 * @typedef {import("../types.js").Strip} Strip
 * @typedef {import("../types.js").FaultIcon} FaultIcon
 * @typedef {Pick<import("../stage/palette.js").Palette, "stage" | "sheet" | "ink" | "soft" | "edge" | "rule" | "on" | "bad" | "views">} Colours
 * @typedef {{ left: number, right: number, y: number, height: number }} Bar
 */

/** Stroked paths around the origin, about 9 px wide, with their words in the key. @type {Record<FaultIcon, [string, string]>} */
const ICONS = {
  down: [crossPath(3.2), "down"],
  pause: ["M-2-3.5v7M2-3.5v7", "paused"],
  partition: ["M0-4.2v8.4M-4.6 0h2M2.6 0h2", "partition"],
  "one-way": ["M3.8-4.2v8.4M-4.4 0h5.4M-1.4-2.4 1 0l-2.4 2.4", "one-way partition"],
  link: ["M-3-3.8h6l-6 7.6h6Z", "link fault"],
  drop: ["M0-4.2v5.4M-2.6-1.2 0 1.4l2.6-2.6M-3.6 4h7.2", "dropped packet"],
  duplicate: ["M-3.8-1.2h5v5h-5ZM-1.2-3.8h5v5", "duplicated packet"],
  disk: ["M-3.6-2.4a3.6 1.5 0 1 1 7.2 0a3.6 1.5 0 1 1-7.2 0v4.8a3.6 1.5 0 0 0 7.2 0v-4.8", "disk fault"],
  clock: ["M-4 0a4 4 0 1 1 8 0a4 4 0 1 1-8 0M0-2v2h2", "clock skew"],
  change: ["M0-4 4 0 0 4-4 0Z", "planned change"],
};
/** By verb, the faults that share an icon. @type {Record<string, string>} */
const FAULT_NAMES = {
  crash: "crashed",
  clog: "clog",
  delay: "delay",
  filter: "message filter",
  hold: "held messages",
  deliver: "early delivery",
  "delay-packet": "delayed packet",
};
/** The colour of the density of brief faults. */
export const BRIEF_FAULTS = "#d9a800";
/** The room that an icon takes before a label. */
export const ICON_WIDTH = 15;

/** @param {Bar} bar @param {import("../draw/svg.js").Attributes} attributes */
export const box = ({ left, right, y, height }, attributes) =>
  tag("rect", { x: left, y: y - height / 2, width: Math.max(1.5, right - left), height, rx: Math.min(3, (right - left) / 2), ...attributes });

/** Text that starts at x. @param {number} x @param {number} y @param {string} words @param {number} size @param {string} fill @param {import("../draw/svg.js").Attributes} [more] */
export const label = (x, y, words, size, fill, more) => tag("text", { x, y: y + size * 0.34, "font-size": size, fill, ...more }, escaped(words));

/** @param {number} x @param {number} y @param {string} fill */
export const crown = (x, y, fill) => at({ x, y }, tag("path", { d: badgePath("primary", 4.6)?.d ?? "", fill }));

/**
 * @param {import("../types.js").LaneRole} role
 * @param {Bar} bar
 * @param {string} hue
 * @param {Colours} colours
 */
export function roleMark(role, bar, hue, colours) {
  const stroke = (/** @type {string} */ colour, /** @type {number} */ width, /** @type {string | false} */ dashes, right = bar.right) =>
    line(`M${bar.left.toFixed(1)} ${bar.y}H${right.toFixed(1)}`, colour, width, { "stroke-linecap": "butt", "stroke-dasharray": dashes });
  switch (role) {
    case "primary":
      return box(bar, { fill: hue });
    case "stale-primary":
      return box({ ...bar, height: bar.height - 1 }, { fill: colours.sheet, stroke: hue, "stroke-width": 1.5, "stroke-dasharray": "4 2" });
    case "abdicated":
      return box({ ...bar, height: bar.height - 1 }, { fill: colours.sheet, stroke: colours.soft });
    case "backup":
      return tag("g", { opacity: 0.6 }, stroke(hue, 3, false));
    case "view-change":
      return stroke(hue, bar.height - 4, "1.5 1.5", Math.max(bar.right, bar.left + 4.5));
    case "recovering":
      return stroke(colours.soft, 3, "2 3");
    default:
      return stroke(colours.rule, 1, false);
  }
}

/** @param {FaultIcon} icon @param {Colours} colours @returns {{ fill: string, ink: string }} */
export function faultColours(icon, colours) {
  if (icon === "change") return { fill: colours.sheet, ink: colours.ink };
  return icon === "down" ? { fill: FAULT.ink, ink: FAULT.fill } : FAULT;
}

/** @param {FaultIcon} icon @param {Bar} bar @param {Colours} colours */
export function faultBox(icon, bar, colours) {
  const stroke = icon === "down" || icon === "change" ? colours.edge : "#a8840a";
  const shape = box(bar, { fill: faultColours(icon, colours).fill, stroke, "stroke-width": 0.6 });
  // On a dark page, a black bar would look like an empty lane.
  return icon === "down" ? shape + box(bar, { fill: colours.ink, "fill-opacity": 0.27 }) : shape;
}

/** @param {FaultIcon} icon @param {number} x @param {number} y @param {Colours} colours */
export const faultIcon = (icon, x, y, colours) => at({ x, y }, line(ICONS[icon][0], faultColours(icon, colours).ink, icon === "down" ? 1.8 : 1.3));

/** @param {Strip["faults"][number]} fault @returns {string} its kind, for a key */
export const faultName = ({ icon, verb }) => FAULT_NAMES[verb] ?? ICONS[icon][1];

/**
 * The first of the texts that fits a part of the bar which nothing covers.
 * @param {Bar} bar
 * @param {Bar[]} covers
 * @param {string[]} texts longest first
 * @param {number} size
 * @param {number} extra the room needed beside the text
 * @returns {{ left: number, right: number, text: string } | null}
 */
export function fitLabel(bar, covers, texts, size, extra) {
  const gaps = [];
  let left = bar.left;
  for (const cover of covers.filter((it) => it.right > bar.left && it.left < bar.right).sort((a, b) => a.left - b.left)) {
    gaps.push({ left, right: cover.left });
    left = Math.max(left, cover.right);
  }
  gaps.push({ left, right: bar.right });
  for (const text of texts) {
    const gap = gaps.find((it) => it.right - it.left >= textWidth(text, size) + extra);
    if (gap) return { ...gap, text };
  }
  return null;
}

/** A bold label after an icon. @param {{ left: number, text: string }} place @param {number} y @param {number} size @param {string} fill */
export const iconLabel = ({ left, text }, y, size, fill) => (text === "" ? "" : label(left + ICON_WIDTH + 1, y, text, size, fill, BOLD));
