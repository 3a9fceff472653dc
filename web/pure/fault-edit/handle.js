/** The selected fault on Overview: a bar on each of its lanes, with a grip outside each end. */

import { BOLD, line, round, textWidth } from "../draw/svg.js";
import { durationText, secondsText } from "../format.js";
import { mergedFaults } from "../strip/bands.js";
import { box, faultBox, faultColours, label } from "../strip/marks.js";
import { lengthOf } from "./grid.js";

/** @import { Colours } from "../strip/marks.js" */
/** @import { Drawing, LanePlace, Point } from "../timeline/types.js" */
/** @import { FaultHandle, FaultIcon, Strip, StripFault } from "../types.js" */

/**
 * @typedef {"move" | "start" | "end"} Part
 * @typedef {{ part: Part, left: number, right: number, top: number, bottom: number }} Area what can be dragged
 * @typedef {{ label: string, word: string, icon: FaultIcon, replicas: number[] }} Look
 */

/** The least size of a pointer's target. */
const TARGET = 24;
const GRIP_WIDTH = 9;
const BAR_WIDTH_MIN = 10;
const TEXT_SIZE = 11.5;

/** @param {Strip | undefined} strip @param {FaultHandle} fault @returns {StripFault[]} the parts that a replay recorded of it */
export const recordedParts = (strip, { acts }) => strip?.faults.filter(({ act }) => act !== null && acts.includes(act)) ?? [];

/**
 * A replay names a fault and finds its lanes. Its action has to do for one that was refused, and for a write.
 * @param {{ fault: FaultHandle, preview: { strip: Strip, fault: FaultHandle } | null }} session
 * @returns {Look}
 */
export function lookOf({ fault, preview }) {
  const parts = preview ? mergedFaults(recordedParts(preview.strip, preview.fault)) : [];
  if (parts.length === 0) return { label: fault.label, word: "", icon: fault.has_length ? "link" : "change", replicas: fault.replicas };
  const replicas = [...new Set(parts.flatMap((part) => part.replicas))];
  return { ...parts[0], label: parts.map((part) => part.label).join("; "), replicas };
}

/** @param {FaultHandle} fault @param {Drawing} drawing @returns {{ left: number, right: number } | null} null if it is off the axis */
function extentOf({ from, until, has_length: hasLength }, { range, xOf }) {
  const end = hasLength ? (until ?? Infinity) : from;
  if (from > range.to || end < range.from) return null;
  const [left, right] = [from, end].map((tick) => xOf({ tick, step: 0 }));
  return { left, right: Math.max(right, left + BAR_WIDTH_MIN) };
}

/**
 * @param {{ fault: FaultHandle, look: Look, ghost: FaultHandle | null, dragged: string | null, parts?: readonly Part[] }} handle
 *   ghost: where it was; parts: the only ones that can be dragged
 * @param {Drawing} drawing
 * @param {{ width: number, colours: Colours }} form
 * @returns {{ markup: string, areas: Area[] }}
 */
export function drawHandle({ fault, look, ghost, dragged, parts: allowed = ["move", "start", "end"] }, drawing, { width, colours }) {
  const lanes = (drawing.lanes ?? []).filter(({ id }) => (id === null ? look.replicas.length === 0 : look.replicas.includes(id)));
  const rows = lanes.map((lane) => (look.icon === "down" ? lane.role : lane.band));
  const [extent, old] = [extentOf(fault, drawing), ghost && extentOf(ghost, drawing)];
  if (!extent || rows.length === 0) return { markup: "", areas: [] };
  const { left, right } = extent;
  // A fault that reaches the edge has its grip inside.
  const end = Math.min(right, width - GRIP_WIDTH - 1);
  const hasStart = allowed.includes("start") && fault.has_length && fault.from >= drawing.range.from;
  const hasEnd = allowed.includes("end") && fault.has_length;
  const slack = Math.max(0, TARGET - (right - left)) / 2;
  const [first, last] = [left - slack, Math.min(right + slack, width - (hasEnd ? TARGET : 0))];
  /** @type {Omit<Area, "top" | "bottom">[]} */
  const parts = allowed.includes("move") ? [{ part: "move", left: first, right: last }] : [];
  if (hasStart) parts.push({ part: "start", left: first - TARGET, right: first });
  if (hasEnd) parts.push({ part: "end", left: last, right: last + TARGET });
  const outline = { fill: "none", stroke: colours.ink, "stroke-width": 1.5 };
  const markup = rows.map((row) => {
    const bar = { ...row, left, right };
    const text = [look.label, look.word].find((it) => textWidth(it, TEXT_SIZE) + 10 <= end - left);
    return [
      old ? box({ ...row, ...old, height: row.height + 7 }, { class: "ghost", ...outline, "stroke-width": 1, "stroke-dasharray": "3 3" }) : "",
      faultBox(look.icon, bar, colours) + box(bar, { class: "edited", ...outline }),
      text ? label(left + 5, row.y, text, TEXT_SIZE, faultColours(look.icon, colours).ink, BOLD) : "",
      hasStart ? drawGrip(left - GRIP_WIDTH, row, colours) : "",
      hasEnd ? drawGrip(end, row, colours) : "",
    ].join("");
  });
  const top = rows[0];
  const isLength = dragged === "end" || dragged === "length" || (dragged === "add" && fault.has_length);
  const value = isLength ? durationText(lengthOf(fault) ?? 0) : secondsText(fault.from);
  const text = dragged ? value : fault.has_length ? "" : look.label;
  const half = textWidth(text, TEXT_SIZE) / 2 + 6;
  const beside = right + 4 + 2 * half <= width ? right + 4 + half : left - 4 - half;
  // A pointer covers what is to the right of its tip.
  const place = dragged
    ? { x: Math.max(half, Math.min(width - half, (isLength ? end : left) - half)), y: top.y + top.height / 2 + 13 }
    : { x: beside, y: top.y };
  const areas = rows.flatMap(({ y, height }) => {
    const reach = Math.max(TARGET, height) / 2;
    return parts.map((part) => ({ ...part, top: y - reach, bottom: y + reach }));
  });
  const plate = box({ left: place.x - half, right: place.x + half, y: place.y, height: 17 }, { fill: colours.ink });
  const note = plate + label(place.x, place.y, text, TEXT_SIZE, colours.on, { ...BOLD, "text-anchor": "middle" });
  return { markup: markup.join("") + (text ? note : ""), areas };
}

/** @param {number} left @param {LanePlace["role"]} row @param {Colours} colours */
function drawGrip(left, { y, height }, colours) {
  const shape = box(
    { left, right: left + GRIP_WIDTH, y, height: height + 6 },
    { class: "grip", fill: colours.sheet, stroke: colours.ink, "stroke-width": 1.5 },
  );
  return shape + line(`M${round(left + GRIP_WIDTH / 2)} ${round(y - 4)}v8`, colours.ink, 1.2);
}

/** @param {Area[]} areas @param {Point} point @returns {Part | undefined} */
export function partAt(areas, { x, y }) {
  return areas.find(({ left, right, top, bottom }) => x >= left && x <= right && y >= top && y <= bottom)?.part;
}
