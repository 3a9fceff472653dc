/** One replica's roles and faults as bars, on any time axis. Every level of the timeline draws its lanes with it. */

import { hueIndex } from "../stage/palette.js";
import { at, BOLD, textWidth } from "../draw/svg.js";
import { crown, faultBox, faultColours, faultIcon, fitLabel, ICON_WIDTH, iconLabel, label, roleMark } from "./marks.js";

/** @import { Strip, StripFault } from "../types.js" */
/** @import { Bar, Colours } from "./marks.js" */

/**
 * @typedef {{ from: number, until: number | null }} Span
 * @typedef {{ y: number, height: number }} Row y is its centre
 * @typedef {object} Axis
 * @property {(tick: number) => number} x need not be linear
 * @property {number} from the first tick shown
 * @property {number} until the last tick shown
 * @property {number} live where open spans end
 * @property {Colours} colours
 * @typedef {object} Lane
 * @property {string} markup
 * @property {{ span: Strip["roles"][number], bar: Bar }[]} roles
 * @property {{ span: StripFault, bar: Bar }[]} faults topmost last
 */

const CROWN_WIDTH = 9;
/** With more primaries than this, bars widened for their crowns would look like several primaries at once. */
const CROWNS_MAX = 30;
const SMALL_ICON_WIDTH = 7;
const CENTRED = { ...BOLD, "text-anchor": "middle" };

/** @param {Span} span @param {Axis} axis */
export function isShown(span, { from, until, live }) {
  return span.from <= Math.min(until, live) && (span.until ?? live) >= from;
}

/** @param {Span} span @param {Axis} axis @param {Row} row @returns {Bar} cut at the ends of the axis */
export function barOf(span, { x, from, until, live }, row) {
  return { left: x(Math.max(from, span.from)), right: x(Math.min(until, live, span.until ?? live)), ...row };
}

/** @param {Strip["roles"][number]} span */
export const isPrimary = ({ role }) => role === "primary" || role === "stale-primary";

/**
 * @param {Pick<Strip, "roles" | "faults">} strip
 * @param {number | null} id a replica, or null for the faults of the clients' lane
 * @param {Axis} axis
 * @param {Row} row
 * @param {Bar[]} [covers] what the caller draws over the lane, which labels avoid
 * @returns {Lane}
 */
export function drawLane(strip, id, axis, row, covers = []) {
  const roles = placeRoles(strip.roles, id, axis, row);
  const faults = placeFaults(strip.faults, id, axis, row);
  const stale = roles.filter(({ span }) => span.role === "stale-primary").map(({ bar }) => bar);
  const lines = roles.filter(({ span }) => !isPrimary(span));
  const primaries = roles.filter(({ span }) => isPrimary(span));
  const stack = [...[...primaries, ...faults].map(({ bar }) => bar), ...covers];
  const { colours } = axis;
  const markup = [
    ...lines.map(({ span, bar }) => roleMark(span.role, bar, colours.views[hueIndex(span.view)], colours)),
    ...primaries.map((primary, index) => drawPrimary(primary, stack.slice(index + 1), colours)),
    ...faults.map((fault, index) => drawFault(fault, stack.slice(primaries.length + index + 1), stale, colours)),
  ];
  return { markup: markup.join(""), roles, faults };
}

/** @param {Strip["roles"]} roles @param {number | null} id @param {Axis} axis @param {Row} row */
function placeRoles(roles, id, axis, row) {
  const shown = roles.filter((span) => isShown(span, axis));
  const isCrowded = shown.filter(({ role }) => role === "primary").length > CROWNS_MAX;
  const own = shown.filter(({ replica }) => replica === id);
  return own.map((span) => {
    const bar = barOf(span, axis, row);
    // Even the briefest primary has room for its crown.
    const widened = Math.max(axis.x(axis.from), Math.min(bar.left, bar.right - CROWN_WIDTH - 2));
    return { span, bar: span.role === "primary" && !isCrowded ? { ...bar, left: widened } : bar };
  });
}

/** @param {StripFault[]} faults @param {number | null} id @param {Axis} axis @param {Row} row */
function placeFaults(faults, id, axis, row) {
  const own = faults.filter(({ replicas }) => (id === null ? replicas.length === 0 : replicas.includes(id)));
  const placed = own
    .filter((span) => isShown(span, axis))
    .map((span) => {
      // The lower edge of the role stays visible, unless the replica is down.
      const bar = barOf(span, axis, span.icon === "down" ? row : { y: row.y - 1, height: row.height - 2 });
      const least = span.by === "nemesis" && span.from !== span.until ? 2 : ICON_WIDTH - 1;
      const left = Math.min(bar.left, axis.x(axis.until) - least);
      return { span, bar: { ...bar, left, right: Math.max(bar.right, left + least) } };
    });
  // Shorter faults go on top, so that none is hidden.
  return placed.sort((a, b) => b.bar.right - b.bar.left - (a.bar.right - a.bar.left));
}

/** @param {Lane["roles"][number]} primary @param {Bar[]} covers @param {Colours} colours */
function drawPrimary({ span, bar }, covers, colours) {
  const hue = colours.views[hueIndex(span.view)];
  const size = Math.min(12.5, bar.height - 1);
  const isStale = span.role === "stale-primary";
  const ink = isStale ? hue : colours.on;
  const texts = isStale ? ["old primary", ""] : [`primary, ${span.name}`, span.name, ""];
  const mark = roleMark(span.role, bar, hue, colours);
  const place = fitLabel(bar, covers, texts, size, ICON_WIDTH + 1);
  if (place) return mark + crown(place.left + 8, bar.y, ink) + iconLabel(place, bar.y, size, ink);
  const tight = fitLabel(bar, covers, [""], size, CROWN_WIDTH);
  return tight ? mark + crown((tight.left + tight.right) / 2, bar.y, ink) : mark;
}

/**
 * @param {Lane["faults"][number]} fault
 * @param {Bar[]} covers
 * @param {Bar[]} stale where the replica is an old primary, which the fault would hide
 * @param {Colours} colours
 */
function drawFault({ span: { icon, word }, bar }, covers, stale, colours) {
  const size = Math.min(12, bar.height);
  const { ink } = faultColours(icon, colours);
  let markup = faultBox(icon, bar, colours);
  const full = word !== "" && fitLabel(bar, covers, [word], size, ICON_WIDTH + 1);
  // Where only one of them fits, the word says more than the icon.
  const bare = word !== "" && !full && fitLabel(bar, covers, [word], size, 2);
  if (bare) return markup + label((bare.left + bare.right) / 2, bar.y, word, size, ink, CENTRED);
  const place = full || fitLabel(bar, covers, [""], size, ICON_WIDTH - 2);
  if (!place) {
    const small = at({ x: (bar.left + bar.right) / 2, y: bar.y }, faultIcon(icon, 0, 0, colours), "scale(.7)");
    return bar.right - bar.left >= SMALL_ICON_WIDTH ? markup + small : markup;
  }
  markup += faultIcon(icon, place.left + 7, bar.y, colours) + iconLabel(place, bar.y, size, ink);
  const labelEnd = place.left + ICON_WIDTH + textWidth(place.text, size) + 9;
  for (const { left, right } of stale) {
    const rest = { ...bar, left: Math.max(left, labelEnd), right: Math.min(right, bar.right) };
    const note = fitLabel(rest, covers, ["still acts as primary", "old primary", ""], size, ICON_WIDTH + 2);
    if (note) markup += crown(note.left + 8, bar.y, ink) + iconLabel(note, bar.y, size, ink);
  }
  return markup;
}
