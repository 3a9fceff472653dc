/**
 * Draws the timeline's Overview from the engine's summary: outages, replies, and each replica's roles, faults and
 * timeouts. Several runs share one axis. The page, embeds, figures and images all use it.
 */

import { round } from "../stage/geometry.js";
import { BOLD, line, tag, textWidth } from "../draw/svg.js";
import { drawActions } from "./actions.js";
import { isBand, isOnLane, TAG_ROW } from "./bands.js";
import { gutterOf } from "./bar.js";
import { chartScale, drawCharts } from "./charts.js";
import { drawKey, KEY_HEIGHT, keyRows } from "./key.js";
import { barOf, drawLane, isPrimary, isShown } from "./lane.js";
import { BRIEF_FAULTS, box, label } from "./marks.js";
import { drawOutages, outageRows } from "./outages.js";
import { faultEntry, roleEntry, viewsOf } from "./spans.js";
import { entryTarget, keyOf, targetOf } from "./targets.js";
import { axisTicks } from "./time.js";
import { distinctTimeouts, drawTimeouts } from "./timeouts.js";

/** @import { Drawing, LanePlace, Range, Target } from "../timeline/types.js" */
/** @import { Series, Strip } from "../types.js" */
/** @import { Axis, LaneRow, Row } from "./lane.js" */
/** @import { Bar, Colours } from "./marks.js" */

/**
 * @typedef {object} Run
 * @property {Strip} strip
 * @property {Series | undefined} [series] opens the lanes of throughput and latency
 * @property {string | undefined} [name]
 * @property {number} [live] where open spans end, if later than the strip
 * @property {number} [rows] for outages; by default, as many as the strip needs
 * @property {Strip} [whole] the whole run, which decides the lanes that have room for the tags of faults
 * @property {number[]} [violations] their ticks
 * @property {number[]} [followed] the ticks of the steps of What happened, or of the followed op's history
 * @property {number} [branch] only a run with a branch can be pressed
 * @property {string[]} [edited] the actions of a fault that is left out, because its handle is drawn instead. Only a run
 *   that has this shows typed writes and refused actions
 * @typedef {{ runs: Run[], range: Range }} Overview
 * @typedef {object} Form
 * @property {number} width
 * @property {number} height
 * @property {Colours} colours
 * @property {boolean} [hasKey] by default, only if there is room
 * @property {Target["selection"] | undefined} [selected]
 * @typedef {Axis & { branch: number | undefined }} RunAxis
 * @typedef {{ markup: string, targets: Target[], lanes?: LanePlace[] }} Part
 * @typedef {{ lane: number, chart: number, key: number, tag: number }} Heights
 */

/** The heights of a lane. Below `roomy`, the key gives way. */
const LANE = { min: 11, roomy: 14, max: 32 };
const BAR_HEIGHT_MAX = 20;
/** A chart is as high as this many lanes, or more once they are at their highest. */
const CHART_LANES = 3;
const CHART_HEIGHT_MAX = 170;
const HEIGHTS = { name: 20, briefFaults: 7, axis: 15 };
/** Half the width of a violation's marker. */
const MARKER = 6;
const GRIP_ROOM = 10;

/** @param {Run} run */
const rowsOf = (run) => run.rows ?? outageRows(run.strip);

/** @param {Run} run @returns {boolean[]} for the clients' lane and each replica's, whether it has a band */
function bandedLanes({ strip, whole = strip }) {
  const ids = [null, ...Array(strip.replicas).keys()];
  return ids.map((id) => whole.faults.some((fault) => isBand(fault) && isOnLane(fault, id)));
}

/** @param {Run} run */
const bandCount = (run) => bandedLanes(run).filter(Boolean).length;

/** @param {Run} run @param {Heights} heights */
function runHeight(run, { lane, chart, tag }) {
  const tags = tag && tag * bandCount(run);
  const lanes = rowsOf(run) + 1 + run.strip.replicas;
  return (run.name ? HEIGHTS.name : 0) + (run.series ? 2 * chart : 0) + lanes * lane + tags + HEIGHTS.briefFaults;
}

/** @param {Run[]} runs @param {Heights} heights */
function totalHeight(runs, heights) {
  return runs.reduce((sum, run) => sum + runHeight(run, heights), HEIGHTS.axis + heights.key);
}

/** @param {Run[]} runs @param {number} lane its height @returns {number} without the key */
export function overviewHeight(runs, lane = LANE.min) {
  return totalHeight(runs, { lane, chart: CHART_LANES * lane, key: 0, tag: 0 });
}

/** @param {number} lanes @param {number} lane its height @returns {number} for one plain run, without the key */
export const lanesHeight = (lanes, lane) => lanes * lane + HEIGHTS.briefFaults + HEIGHTS.axis;

/** @param {Run[]} runs @param {Form} form @param {number} keyRowsWanted @returns {Heights} */
function fitHeights(runs, { height: total, hasKey }, keyRowsWanted) {
  const tagRows = runs.reduce((sum, run) => sum + bandCount(run), 0);
  const tag = total - tagRows * TAG_ROW >= overviewHeight(runs, LANE.roomy) + (hasKey ? KEY_HEIGHT : 0) ? TAG_ROW : 0;
  const height = total - tagRows * tag;
  const rowsThatFit = Math.max(0, Math.floor((height - overviewHeight(runs, LANE.roomy)) / KEY_HEIGHT));
  const key = KEY_HEIGHT * (hasKey === undefined ? Math.min(keyRowsWanted, rowsThatFit) : Number(hasKey));
  const fixed = overviewHeight(runs, 0);
  const share = (height - key - fixed) / (overviewHeight(runs, 1) - fixed);
  const lane = Math.max(LANE.min, Math.min(LANE.max, Math.floor(share)));
  const spare = Math.max(0, height - key - overviewHeight(runs, lane));
  const chart = Math.min(CHART_HEIGHT_MAX, CHART_LANES * lane + Math.floor(spare / (2 * runs.length)));
  return { lane, key, chart, tag };
}

/** @param {Overview} overview @param {Form} form @returns {Drawing & { bottom: number }} the lanes end at `bottom` */
export function drawOverview({ runs, range }, form) {
  const { width, colours } = form;
  const gutter = gutterOf(width);
  const pixelsPerTick = (width - gutter) / Math.max(1, range.to - range.from);
  const clamp = (/** @type {number} */ tick) => Math.min(range.to, Math.max(range.from, tick));
  const x = (/** @type {number} */ tick) => gutter + (clamp(tick) - range.from) * pixelsPerTick;
  const axes = runs.map(({ strip, live = strip.now, branch }) => {
    return { x, from: range.from, until: range.to, live, colours, branch };
  });
  const strips = runs.map(({ strip }, index) => shownPart(strip, axes[index]));
  const key = keyRows(strips, width, colours, Boolean(runs[0].followed?.length));
  // Lanes that can be pressed must not move when the key grows.
  const heights = fitHeights(runs, form, runs[0].branch === undefined ? key.length : 1);
  const scale = chartScale(runs, range);
  /** @type {Part[]} */
  const parts = [];
  let bottom = 0;
  for (const [index, run] of runs.entries()) {
    const axis = axes[index];
    const chartsTop = bottom + (run.name ? HEIGHTS.name : 0);
    const lanesTop = chartsTop + (run.series ? 2 * heights.chart : 0);
    const own = drawRun(run, strips[index], axis, lanesTop, heights);
    if (run.name) own.push(plain(drawName(run.name, bottom, form)));
    if (run.series) own.push(...drawCharts(run.series, scale, axis, chartsTop, heights.chart));
    parts.push(...(run.branch === undefined ? own.map((part) => ({ ...part, targets: [] })) : own));
    bottom += runHeight(run, heights);
  }
  const targets = parts.flatMap((part) => part.targets);
  const markup = [
    ...parts.map((part) => part.markup),
    drawSelection(targets, form),
    drawAxis(axes[0], bottom),
    drawKey(key.slice(0, heights.key / KEY_HEIGHT), bottom + HEIGHTS.axis),
  ];
  return {
    markup: markup.join(""),
    layers: markup,
    height: totalHeight(runs, heights),
    bottom,
    range,
    targets,
    lanes: parts.flatMap((part) => part.lanes ?? []),
    xOf: ({ tick }) => x(tick),
    positionAt: (place) => ({ tick: Math.round(clamp(range.from + (place - gutter) / pixelsPerTick)), step: 0 }),
  };
}

/** @param {string} markup @returns {Part} */
const plain = (markup) => ({ markup, targets: [] });

/** @param {number} tick @param {Axis} axis */
const isOnAxis = (tick, { from, until }) => tick >= from && tick <= until;

/** @param {Strip} strip @param {Axis} axis @returns {Strip} */
function shownPart(strip, axis) {
  return {
    ...strip,
    outages: strip.outages.filter((span) => isShown(span, axis)),
    roles: strip.roles.filter((span) => isShown(span, axis)),
    faults: strip.faults.filter((span) => isShown(span, axis)),
    timeouts: distinctTimeouts(strip, axis),
    replies: strip.replies.filter(([tick]) => isOnAxis(tick, axis)),
    brief_faults: strip.brief_faults.filter(([tick]) => isOnAxis(tick, axis)),
  };
}

/** @param {string} name @param {number} top @param {Form} form */
function drawName(name, top, { width, colours }) {
  const gutter = gutterOf(width);
  const letters = [...name];
  while (letters.length > 1 && textWidth(letters.join(""), 13) > width - gutter - 10) letters.splice(-2, 2, "…");
  return label(gutter, top + HEIGHTS.name / 2, letters.join(""), 13, colours.ink, BOLD);
}

/**
 * @param {Run} run
 * @param {Strip} strip its part on the axis
 * @param {RunAxis} axis
 * @param {number} top
 * @param {Heights} heights
 * @returns {Part[]} topmost last
 */
function drawRun(run, strip, axis, top, { lane, tag: tagRow }) {
  const { x, colours } = axis;
  const height = Math.min(BAR_HEIGHT_MAX, lane - Math.floor(lane / 6));
  const rowAt = (/** @type {number} */ index) => ({ y: top + (index + 0.5) * lane, height });
  const bands = Array.from({ length: rowsOf(run) }, (_, index) => rowAt(index));
  let bottom = top + bands.length * lane;
  const [clients, ...replicas] = bandedLanes(run).map((isBanded) => {
    const row = { y: bottom + lane / 2, height, hasTagRow: isBanded && tagRow > 0, statesTimes: tagRow === 0 };
    bottom += lane + (isBanded ? tagRow : 0);
    return row;
  });
  const isWide = x(axis.from) > 50;
  /** @type {(y: number, text: string) => string} */
  const name = (y, text) => label(0, y, text, Math.min(12, lane), colours.soft);
  const background = [
    strip.outages.length > 0 ? name(rowAt(0).y, isWide ? "outages" : "outage") : "",
    name(clients.y, "clients"),
    ...replicas.map(({ y }, id) => label(0, y, `R${id}`, Math.min(13, lane), colours.ink, BOLD)),
    strip.brief_faults.length > 0 ? name(bottom + 5, isWide ? "brief faults" : "brief") : "",
    drawReplies(strip, axis, clients),
    drawDensity(strip, axis, bottom + 1),
  ];
  const violations = drawViolations(run.violations ?? [], axis, top, bottom);
  const followed = (run.followed ?? []).filter((tick) => isOnAxis(tick, axis));
  const steps = followed.map((tick) => markerBar(tick, axis, clients));
  const dot = { class: "followed", r: 4, fill: colours.sheet, stroke: colours.ink, "stroke-width": 1.8 };
  const views = viewsOf(run.strip);
  const isDrawn = (/** @type {{ act: string | null }} */ { act }) => !run.edited?.includes(act ?? "");
  const drawn = { ...strip, faults: strip.faults.filter(isDrawn) };
  const actions = run.edited ? strip.actions.filter((action) => isDrawn(action) && isOnAxis(action.tick, axis)) : [];
  // Labels avoid a handle that is drawn in their lane, and its grips.
  const handles = (/** @type {number} */ id, /** @type {LaneRow} */ row) =>
    strip.faults
      .filter((fault) => !isDrawn(fault) && isOnLane(fault, id) && !(row.hasTagRow && isBand(fault)))
      .map((fault) => barOf(fault, axis, row))
      .map((bar) => ({ ...bar, left: bar.left - GRIP_ROOM, right: bar.right + GRIP_ROOM }));
  const lanes = [clients, ...replicas].map((row, index) => placeOf(index === 0 ? null : index - 1, row, lane));
  return [
    drawOutages(strip.outages, axis, bands, bottom, violations.bars),
    { ...plain(background.join("")), lanes },
    drawRow(drawn, views, null, axis, clients, [...violations.bars, ...steps]),
    ...replicas.map((row, id) => drawRow(drawn, views, id, axis, row, [...violations.bars, ...handles(id, row)])),
    violations,
    plain(steps.map(({ left, y }) => tag("circle", { cx: left + MARKER, cy: y, ...dot })).join("")),
    ...lanes.map(({ id, role }) =>
      drawActions(
        actions.filter(({ replica }) => replica === id),
        axis,
        role,
      ),
    ),
  ];
}

/** @param {number | null} id @param {LaneRow} row @param {number} lane its height without the tags @returns {LanePlace} */
function placeOf(id, { y, height, hasTagRow }, lane) {
  const role = { y, height };
  const band = hasTagRow ? { y: y + height / 2 + 1 + TAG_ROW / 2, height: TAG_ROW } : role;
  return { id, top: y - lane / 2, bottom: y + lane / 2 + (hasTagRow ? TAG_ROW : 0), role, band };
}

/**
 * @param {Strip} strip
 * @param {ReturnType<typeof viewsOf>} views
 * @param {number | null} id null for the clients' lane
 * @param {RunAxis} axis
 * @param {LaneRow} row
 * @param {Bar[]} covers
 * @returns {Part}
 */
function drawRow(strip, views, id, axis, row, covers) {
  const bare = drawLane(strip, id, axis, row, covers);
  const primaries = bare.roles.filter(({ span }) => isPrimary(span));
  const changes = bare.roles.filter(({ span }) => span.role === "view-change");
  const waits = strip.timeouts.filter(({ lane }) => (id === null ? lane.startsWith("c") : lane === String(id)));
  const inLane = bare.faults.filter(({ span }) => !row.hasTagRow || !isBand(span));
  const bars = [...primaries, ...changes, ...inLane].map(({ bar }) => bar);
  const solid = primaries.filter(({ span }) => span.role === "primary").map(({ bar }) => bar);
  const timeouts = drawTimeouts(waits, axis, row, [...bars, ...covers], solid);
  const lane = timeouts.labels.length > 0 ? drawLane(strip, id, axis, row, [...covers, ...timeouts.labels]) : bare;
  const targets = [
    ...[...primaries, ...changes].map(({ span, bar }) => entryTarget(roleEntry(span, views, axis.live), bar, axis)),
    ...lane.faults.map(({ span, bar }) => ({ ...entryTarget(faultEntry(span, axis.live), bar, axis), act: span.act })),
    ...timeouts.targets,
  ];
  return { markup: timeouts.arrows + lane.markup + timeouts.markup, targets };
}

/**
 * The scale is a square root, so that quick replies stay visible.
 * @param {Strip} strip
 * @param {Axis} axis
 * @param {Row} row
 */
function drawReplies({ replies, outage_ticks: limit }, { x, from, until, colours }, { y, height }) {
  const base = y + height / 2;
  const lengthOf = (/** @type {number} */ latency) => 2 + (height - 2) * Math.sqrt(Math.min(1, latency / (limit || 1)));
  const bars = replies.map(([tick, latency]) => `M${round(x(tick))} ${base}v-${round(lengthOf(latency))}`);
  const baseline = line(`M${x(from)} ${base + 0.5}H${round(x(until))}`, colours.rule, 1);
  return baseline + line(bars.join(""), colours.soft, 1.2, { class: "replies", "stroke-linecap": "butt" });
}

/** Three shades, relative to the busiest column. @param {Strip} strip @param {Axis} axis @param {number} top */
function drawDensity({ brief_faults: counts }, { x }, top) {
  const most = Math.max(...counts.map(([, count]) => count));
  const shades = ["", "", ""];
  for (const [tick, count] of counts) shades[Math.ceil((3 * count) / most) - 1] += `M${round(x(tick))} ${top}v5`;
  const style = (/** @type {number} */ shade) => ({ "stroke-linecap": "butt", opacity: 0.4 + 0.3 * shade });
  return shades.map((d, shade) => line(d, BRIEF_FAULTS, 2, style(shade))).join("");
}

/** @param {number} tick @param {Axis} axis @param {Row} row @returns {Bar} whole even at the end of the axis */
function markerBar(tick, { x, until }, row) {
  const centre = round(Math.min(x(until) - MARKER, x(tick)));
  return { left: centre - MARKER, right: centre + MARKER, ...row };
}

/**
 * Of violations that would cover each other, only the first is drawn.
 * @param {number[]} violations
 * @param {Axis} axis
 * @param {number} top
 * @param {number} bottom
 * @returns {Part & { bars: Bar[] }}
 */
function drawViolations(violations, axis, top, bottom) {
  /** @type {Part & { bars: Bar[] }} */
  const part = { markup: "", targets: [], bars: [] };
  for (const tick of violations.filter((tick) => isOnAxis(tick, axis))) {
    const bar = markerBar(tick, axis, { y: (top + bottom) / 2, height: bottom - top });
    if (bar.left - (part.bars.at(-1)?.left ?? 0) <= 2) continue;
    const d = `M${round(bar.left)} ${top}h${2 * MARKER}l${2 - MARKER} 9V${bottom}h-4V${top + 9}Z`;
    const [at, span] = [
      { tick, step: 0 },
      { from: tick, to: tick },
    ];
    const target = targetOf(bar, { kind: "verdict", invariant: null, at }, "Invariant violated", span);
    part.markup += tag("path", { class: "bad", d, fill: axis.colours.bad, stroke: axis.colours.sheet });
    part.targets.push({ ...target, key: `violation ${tick}` });
    part.bars.push(bar);
  }
  return part;
}

/** @param {Target[]} targets @param {Form} form */
function drawSelection(targets, { selected, colours }) {
  const key = selected && keyOf(selected);
  // A frame would only clutter the charts and the violations.
  if (key === "latency" || key === "verdict" || key === "none") return "";
  const outline = { class: "selected", fill: "none", stroke: colours.ink, "stroke-width": 2 };
  const frame = (/** @type {Target} */ { left, right, top, bottom }) =>
    box({ left: left - 1, right: right + 1, y: (top + bottom) / 2, height: bottom - top + 2 }, outline);
  const marked = targets.filter(({ selection }) => keyOf(selection) === key);
  return marked.map(frame).join("");
}

/** @param {Axis} axis @param {number} top */
function drawAxis({ x, from, until, colours }, top) {
  const size = 11.5;
  const ticks = axisTicks(from, until, x(until) - x(from)).map(({ tick, text }) => {
    const half = textWidth(text, size) / 2;
    const centre = Math.max(x(from) + half - 4, Math.min(x(until) - half, x(tick)));
    const mark = line(`M${round(x(tick))} ${top}v2`, colours.edge, 1);
    return mark + label(centre, top + 9, text, size, colours.soft, { "text-anchor": "middle" });
  });
  return ticks.join("");
}
