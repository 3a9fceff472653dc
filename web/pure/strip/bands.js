/** The faults of a running process, as thin bands under its lane. They never hide a change of its role. */

import { at, BOLD, textWidth } from "../draw/svg.js";
import { durationText, secondsText } from "../format.js";
import { nodeLabel } from "../stage/sides.js";
import { box, faultBox, faultIcon, fitLabel, label } from "./marks.js";

/** @import { StripFault } from "../types.js" */
/** @import { Axis, Lane, Row } from "./lane.js" */
/** @import { Bar } from "./marks.js" */

export const BAND_HEIGHT = 3;
export const TAG_HEIGHT = 12;
/** What a lane reserves under its role for its bands and their tags, if there is room. */
export const TAG_ROW = BAND_HEIGHT + TAG_HEIGHT;
const TEXT_SIZE = 11;
const ICON_ROOM = 13;
/** It allows for an arrow, which is wider than a letter. */
const TEXT_PADDING = 7;

/** @param {StripFault} fault */
export const isBand = ({ icon }) => icon !== "down";

/** @param {StripFault} fault @param {number | null} id a replica, or null for the clients */
export const isOnLane = ({ replicas }, id) => (id === null ? replicas.length === 0 : replicas.includes(id));

/** @param {string[]} lanes */
const namesOf = (lanes) => [...new Set(lanes)].map(nodeLabel).join(", ");

/**
 * Clogs that begin and end together, from one sender or to one receiver, read as one fault.
 * @param {StripFault[]} faults
 * @returns {StripFault[]} each with the id of its first part
 */
export function mergedFaults(faults) {
  /** @type {StripFault[]} */
  const merged = [];
  for (const fault of faults) {
    const isTwin = (/** @type {StripFault} */ { kind, from, until, links }) =>
      kind === fault.kind &&
      from === fault.from &&
      until === fault.until &&
      [0, 1].some((end) => [...links, ...fault.links].every((link) => link[end] === links[0]?.[end]));
    const index = fault.kind === "clog" ? merged.findIndex(isTwin) : -1;
    if (index < 0) {
      merged.push(fault);
      continue;
    }
    const twin = merged[index];
    const links = [...twin.links, ...fault.links];
    const [senders, receivers] = [0, 1].map((end) => namesOf(links.map((link) => link[end])));
    const replicas = [...new Set([...twin.replicas, ...fault.replicas])];
    merged[index] = { ...twin, links, replicas, label: `${senders} → ${receivers} ${fault.word}` };
  }
  return merged;
}

/** @param {StripFault} fault @param {number | null} id @returns {string[]} longest first */
function textsOf({ links, word, label: sentence }, id) {
  const own = id === null ? links : links.filter((link) => link.includes(String(id)));
  const [senders, receivers] = [own.map(([from]) => from), own.map(([, to]) => to)];
  if (own.length === 0) return [word || sentence];
  if (senders.some((lane) => receivers.includes(lane))) return [sentence, word || sentence];
  const [from, to] = [namesOf(senders), namesOf(receivers)];
  return [sentence, `${from} → ${to}`, senders.includes(String(id)) ? `to ${to}` : `from ${from}`];
}

/** In a thin lane, a tag looks like a bar, so it says how long its fault is. @param {StripFault} fault */
function extentOf({ from, until }) {
  if (until === null) return `, since ${secondsText(from)}`;
  return until > from ? `, for ${durationText(until - from)}` : "";
}

/**
 * Only a band is yellow along the axis. A tag with that fill would read as a shorter fault.
 * @param {Lane["faults"]} bands longest first
 * @param {number | null} id
 * @param {Axis} axis
 * @param {Row} row of the tags
 * @param {Bar[]} covers what the tags must leave free
 * @param {boolean} statesTimes whether a tag also says how long its fault is, where that fits
 * @returns {{ markup: string, tags: Lane["faults"] }}
 */
export function drawBands(bands, id, axis, row, covers, statesTimes) {
  const { colours } = axis;
  const size = Math.min(TEXT_SIZE, row.height);
  const taken = [...covers];
  /** @type {Lane["faults"]} */
  const tags = [];
  let markup = "";
  // A short band has the least choice, so it is labelled first.
  for (const band of bands.toReversed()) {
    const { span } = band;
    // The tags of faults that began together stand in a row, which must not read as one after the other.
    const prefix = tags.some((tag) => tag.span.from === span.from) ? "and " : "";
    const names = textsOf(span, id).map((text) => prefix + text);
    const texts = statesTimes ? [...names.map((name) => name + extentOf(span)), ...names] : names;
    const worded = fitLabel(band.bar, taken, texts, size, ICON_ROOM + TEXT_PADDING);
    const place = worded ?? fitLabel(band.bar, taken, [""], size, ICON_ROOM);
    if (!place) continue;
    const width = ICON_ROOM + (worded ? textWidth(place.text, size) + TEXT_PADDING : 0);
    const bar = { ...row, left: place.left, right: place.left + width };
    if (worded) markup += box(bar, { fill: colours.sheet });
    markup += faultBox(span.icon, { ...bar, right: bar.left + ICON_ROOM }, colours);
    markup += at({ x: bar.left + ICON_ROOM / 2, y: row.y }, faultIcon(span.icon, 0, 0, colours), "scale(.85)");
    taken.push(bar);
    tags.push({ span, bar });
    if (worded) markup += label(bar.left + ICON_ROOM + 3, row.y, place.text, size, colours.ink, BOLD);
  }
  return { markup: bands.map(({ span, bar }) => faultBox(span.icon, bar, colours)).join("") + markup, tags };
}

/**
 * Names the bands that are too short for words beside them, where nothing else is.
 * @param {Lane["faults"]} tags
 * @param {Lane["faults"]} bands
 * @param {number | null} id
 * @param {Axis} axis
 * @param {Bar[]} covers
 */
export function drawAsides(tags, bands, id, { x, from, until, colours }, covers) {
  const taken = [...covers, ...bands.map(({ bar }) => bar)];
  /** @type {Lane["faults"]} */
  const asides = [];
  let markup = "";
  for (const { span, bar: tag } of tags.filter(({ bar }) => bar.right - bar.left < ICON_ROOM + 1)) {
    const { left, right } = bands.find((band) => band.span === span)?.bar ?? tag;
    const after = textsOf(span, id).map((text) => {
      return { ...tag, text, left: right, right: right + textWidth(text, TEXT_SIZE) + TEXT_PADDING };
    });
    const before = after.map((it) => ({ ...it, left: left - (it.right - it.left), right: left }));
    const places = [...after, ...before];
    const isFree = (/** @type {Bar} */ it) => taken.every((bar) => bar.right <= it.left || bar.left >= it.right);
    const place = places.find((it) => it.left >= x(from) && it.right <= x(until) && isFree(it));
    if (!place) continue;
    taken.push(place);
    asides.push({ span, bar: place });
    markup += label(place.left + 3, tag.y, place.text, TEXT_SIZE, colours.ink, BOLD);
  }
  return { markup, tags: asides };
}
