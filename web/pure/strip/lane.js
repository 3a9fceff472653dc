/** One replica's roles as bars, with its faults under them, on any time axis. Overview and Messages use it. */

import { hueIndex } from "../stage/palette.js";
import { at, BOLD, textWidth } from "../draw/svg.js";
import { BAND_HEIGHT, drawAsides, drawBands, isBand, isOnLane, mergedFaults, TAG_HEIGHT } from "./bands.js";
import { box, crown, faultBox, faultColours, faultIcon, fitLabel, ICON_WIDTH, iconLabel, label, roleMark } from "./marks.js";

/** @import { Strip, StripFault } from "../types.js" */
/** @import { Bar, Colours } from "./marks.js" */

/**
 * @typedef {{ from: number, until: number | null }} Span
 * @typedef {{ y: number, height: number }} Row y is its centre
 * @typedef {Row & { hasTagRow?: boolean, statesTimes?: boolean }} LaneRow without a row under it, the tags of its
 *   faults stand in the lane. They can state how long each fault is
 * @typedef {object} Axis
 * @property {(tick: number) => number} x need not be linear
 * @property {number} from the first tick shown
 * @property {number} until the last tick shown
 * @property {number} live where open spans end
 * @property {Colours} colours
 * @typedef {{ markup: string, essential: Bar }} DrawnRole no tag may cover its essential part
 * @typedef {object} Lane
 * @property {string} markup
 * @property {{ span: Strip["roles"][number], bar: Bar }[]} roles
 * @property {{ span: StripFault, bar: Bar }[]} faults their bars and tags, topmost last
 */

const CROWN_WIDTH = 9;
/** With more primaries than this, bars widened for their crowns would look like several primaries at once. */
const CROWNS_MAX = 30;
const SMALL_ICON_WIDTH = 7;
const VIEW_CHANGE_WIDTH_MIN = 8;
/** Tags keep this far from each change of role. */
const CHANGE_MARGIN = 4;
const CENTRED = { ...BOLD, "text-anchor": "middle" };

/** @param {Span} span @param {Axis} axis */
export function isShown(span, { from, until, live }) {
  return span.from <= Math.min(until, live) && (span.until ?? live) >= from;
}

/** @param {Span} span @param {Axis} axis @param {Row} row @returns {Bar} cut at the ends of the axis */
export function barOf(span, { x, from, until, live }, row) {
  return { left: x(Math.max(from, span.from)), right: x(Math.min(until, live, span.until ?? live)), ...row };
}

/** Also true of a stale or abdicated primary. @param {Strip["roles"][number]} span */
export const isPrimary = ({ role }) => role === "primary" || role === "stale-primary" || role === "abdicated";

/**
 * @param {Pick<Strip, "roles" | "faults">} strip
 * @param {number | null} id a replica, or null for the faults of the clients' lane
 * @param {Axis} axis
 * @param {LaneRow} row
 * @param {Bar[]} [covers] what the caller draws over the lane, which labels avoid
 * @returns {Lane}
 */
export function drawLane(strip, id, axis, row, covers = []) {
  const roles = placeRoles(strip.roles, id, axis, row);
  const faults = placeFaults(strip.faults, id, axis, row);
  const bands = faults.filter(({ span }) => isBand(span));
  const downtimes = faults.filter(({ span }) => !isBand(span));
  const changes = roles.filter(({ span }) => span.role === "view-change");
  const lines = roles.filter(({ span }) => !isPrimary(span) && span.role !== "view-change");
  const named = [...changes, ...roles.filter(({ span }) => isPrimary(span))];
  const stack = [...[...named, ...downtimes].map(({ bar }) => bar), ...covers];
  const { colours } = axis;
  const drawn = named.map((role, index) => {
    const above = stack.slice(index + 1);
    if (role.span.role === "abdicated") return drawAbdicated(role, above, colours);
    if (isPrimary(role.span)) return drawPrimary(role, above, colours);
    const isAbandoned = changes[index + 1]?.span.from === role.span.until;
    return drawViewChange(role, isAbandoned, above, colours);
  });
  const markup = [
    ...lines.map(({ span, bar }) => roleMark(span.role, bar, colours.views[hueIndex(span.view)], colours)),
    ...drawn.map((role) => role.markup),
    ...downtimes.map((fault, index) => drawDowntime(fault, stack.slice(named.length + index + 1), colours)),
  ].join("");
  if (bands.length === 0) return { markup, roles, faults };
  const starts = roles.map(({ bar }) => ({ ...bar, left: bar.left - CHANGE_MARGIN, right: bar.left + CHANGE_MARGIN }));
  const inLane = [...starts, ...drawn.map(({ essential }) => essential), ...stack.slice(named.length)];
  const obstacles = row.hasTagRow ? covers.filter(({ height }) => height > row.height) : inLane;
  const tagged = drawBands(bands, id, axis, tagRowOf(row), obstacles, row.statesTimes ?? false);
  const asides = row.hasTagRow ? drawAsides(tagged.tags, bands, id, axis, obstacles) : { markup: "", tags: [] };
  return { markup: markup + tagged.markup + asides.markup, roles, faults: [...asides.tags, ...faults, ...tagged.tags] };
}

/** @param {LaneRow} row @returns {Row} */
function tagRowOf({ y, height, hasTagRow }) {
  const bottom = y + height / 2;
  if (hasTagRow) return { y: bottom + 1 + BAND_HEIGHT + TAG_HEIGHT / 2, height: TAG_HEIGHT };
  const own = Math.min(TAG_HEIGHT, height);
  return { y: bottom - 0.5 - own / 2, height: own };
}

/** It is never under a tag, so that its whole length shows. @param {LaneRow} row @returns {Row} */
function bandRowOf({ y, height, hasTagRow }) {
  const bottom = y + height / 2;
  return hasTagRow ? { y: bottom + 1 + BAND_HEIGHT / 2, height: BAND_HEIGHT } : { y: bottom + 0.75, height: 2.5 };
}

/** @param {Strip["roles"]} roles @param {number | null} id @param {Axis} axis @param {Row} row */
function placeRoles(roles, id, axis, row) {
  const shown = roles.filter((span) => isShown(span, axis));
  const isCrowded = shown.filter(({ role }) => role === "primary").length > CROWNS_MAX;
  const own = shown.filter(({ replica }) => replica === id);
  return own.map((span) => {
    const bar = barOf(span, axis, row);
    // Even the briefest primary has room for its crown, and the briefest view change can be seen before it.
    const least = span.role === "primary" ? CROWN_WIDTH + 2 : VIEW_CHANGE_WIDTH_MIN;
    const widened = Math.max(axis.x(axis.from), Math.min(bar.left, bar.right - least));
    const isWidened = !isCrowded && (span.role === "primary" || span.role === "view-change");
    return { span, bar: isWidened ? { ...bar, left: widened } : bar };
  });
}

/** @param {StripFault[]} faults @param {number | null} id @param {Axis} axis @param {LaneRow} row */
function placeFaults(faults, id, axis, row) {
  const placed = mergedFaults(faults.filter((span) => isOnLane(span, id) && isShown(span, axis))).map((span) => {
    const bar = barOf(span, axis, isBand(span) ? bandRowOf(row) : row);
    const least = span.by === "nemesis" && span.from !== span.until ? 2 : ICON_WIDTH - 1;
    const left = Math.min(bar.left, axis.x(axis.until) - least);
    return { span, bar: { ...bar, left, right: Math.max(bar.right, left + least) } };
  });
  // Shorter faults go on top, so that none is hidden.
  return placed.sort((a, b) => b.bar.right - b.bar.left - (a.bar.right - a.bar.left));
}

/** @param {Lane["roles"][number]} primary @param {Bar[]} covers @param {Colours} colours @returns {DrawnRole} */
function drawPrimary({ span, bar }, covers, colours) {
  const hue = colours.views[hueIndex(span.view)];
  const size = Math.min(12.5, bar.height - 1);
  const isStale = span.role === "stale-primary";
  const ink = isStale ? hue : colours.on;
  const texts = isStale ? [`stale primary, ${span.name}`, "stale primary", "stale", ""] : [`primary, ${span.name}`, span.name, ""];
  const mark = roleMark(span.role, bar, hue, colours);
  const place = fitLabel(bar, covers, texts, size, ICON_WIDTH + 1);
  if (place) {
    const markup = mark + crown(place.left + 8, bar.y, ink) + iconLabel(place, bar.y, size, ink);
    const right = place.left + ICON_WIDTH + textWidth(place.text, size) + 4;
    return { markup, essential: { ...bar, left: place.left, right } };
  }
  const tight = fitLabel(bar, covers, [""], size, CROWN_WIDTH);
  return { markup: tight ? mark + crown((tight.left + tight.right) / 2, bar.y, ink) : mark, essential: bar };
}

/** @param {Lane["roles"][number]} role @param {Bar[]} covers @param {Colours} colours @returns {DrawnRole} */
function drawAbdicated({ span, bar }, covers, colours) {
  const size = Math.min(12.5, bar.height - 1);
  const mark = roleMark(span.role, bar, colours.soft, colours);
  const place = fitLabel(bar, covers, ["abdicated"], size, ICON_WIDTH);
  if (!place) return { markup: mark, essential: bar };
  const right = place.left + textWidth(place.text, size) + ICON_WIDTH;
  const name = label((place.left + right) / 2, bar.y, place.text, size, colours.soft, CENTRED);
  return { markup: mark + name, essential: { ...bar, left: place.left, right } };
}

/**
 * @param {Lane["roles"][number]} change
 * @param {boolean} isAbandoned whether the replica went straight on to the next view change
 * @param {Bar[]} covers
 * @param {Colours} colours
 * @returns {DrawnRole}
 */
function drawViewChange({ span, bar }, isAbandoned, covers, colours) {
  const hue = colours.views[hueIndex(span.view)];
  const size = Math.min(12, bar.height - 1);
  const mark = roleMark(span.role, bar, hue, colours);
  const failed = [`failed change to ${span.name}`, `${span.name} failed`, "failed"];
  const texts = isAbandoned ? failed : [`changing to ${span.name}`, `to ${span.name}`];
  const place = fitLabel(bar, covers, texts, size, 2 * VIEW_CHANGE_WIDTH_MIN);
  if (!place) return { markup: mark, essential: bar };
  const left = place.left + VIEW_CHANGE_WIDTH_MIN;
  const plate = { ...bar, left, right: left + textWidth(place.text, size) + 2, height: bar.height - 2 };
  const name = label((left + plate.right) / 2, bar.y, place.text, size, hue, CENTRED);
  return { markup: mark + box(plate, { fill: colours.sheet }) + name, essential: plate };
}

/** @param {Lane["faults"][number]} fault @param {Bar[]} covers @param {Colours} colours */
function drawDowntime({ span: { icon, word }, bar }, covers, colours) {
  const size = Math.min(12, bar.height);
  const { ink } = faultColours(icon, colours);
  const markup = faultBox(icon, bar, colours);
  const full = word !== "" && fitLabel(bar, covers, [word], size, ICON_WIDTH + 1);
  // Where only one of them fits, the word says more than the icon.
  const bare = word !== "" && !full && fitLabel(bar, covers, [word], size, 2);
  if (bare) return markup + label((bare.left + bare.right) / 2, bar.y, word, size, ink, CENTRED);
  const place = full || fitLabel(bar, covers, [""], size, ICON_WIDTH - 2);
  if (!place) {
    const small = at({ x: (bar.left + bar.right) / 2, y: bar.y }, faultIcon(icon, 0, 0, colours), "scale(.7)");
    return bar.right - bar.left >= SMALL_ICON_WIDTH ? markup + small : markup;
  }
  return markup + faultIcon(icon, place.left + 7, bar.y, colours) + iconLabel(place, bar.y, size, ink);
}
