/**
 * Draws the run strip from the engine's summary: a lane of replies and outages, and a lane for each replica with its roles and faults. The page,
 * embeds and images all use it. Its slim form has one lane, with only the primary.
 */

import { round } from "../stage/geometry.js";
import { FAULT, hueIndex } from "../stage/palette.js";
import { at, BOLD, line, tag } from "../stage/svg.js";
import { BRIEF_FAULTS, box, crown, drawKey, faultBox, faultColours, faultIcon, fitLabel, ICON_WIDTH, iconLabel, label, roleMark } from "./marks.js";
import { axisTicks } from "./time.js";

/**
 * @typedef {import("../types.js").Strip} Strip
 * @typedef {import("./marks.js").Bar} Bar
 * @typedef {import("./spans.js").Inspected} Inspected
 * @typedef {object} Form
 * @property {number} width of the time axis; the lanes' names are left of x = 0
 * @property {number} from the tick at its left end
 * @property {number} until the tick at its right end
 * @property {number} live where the spans that still last end
 * @property {import("./marks.js").Colours} colours
 * @property {number} lane the height of a replica's lane; 0 for the slim form
 * @property {number} [rows] of outages; one by default
 * @property {number} [keyWidth] the room for the key
 * @property {number} [keyRows] one by default
 * @property {Inspected | null} [selected]
 * @typedef {Form & { x: (tick: number) => number, bar: (span: { from: number, until: number | null }, y: number, height: number) => Bar }} Axis
 * @typedef {{ markup: string, targets: (Bar & { inspected: Inspected })[] }} Drawing targets: what can be pressed, topmost last
 */

export const SLIM_HEIGHT = 30;
export const KEY_HEIGHT = 24;
const CROWN_WIDTH = 9;
/** With more primaries than this, bars that were widened for their crowns would look like several primaries at once. */
const CROWNS_MAX = 30;
const SMALL_ICON_WIDTH = 7;
/** The heights of the rows above and below the replicas' lanes. */
const ROWS = { outages: 19, replies: 24, brief: 8, axis: 15 };

/** More outages at once than this cover each other. */
const OUTAGE_ROWS_MAX = 4;

/** @param {number} replicas @param {number} lane @param {number} rows of outages @returns {number} without the key */
export const stripHeight = (replicas, lane, rows) => (lane === 0 ? SLIM_HEIGHT : rows * ROWS.outages + ROWS.replies + replicas * lane + ROWS.brief + ROWS.axis);

/** @param {number} id of a replica; -1 for the line of replies @param {number} lane @param {number} rows of outages @returns {number} its y */
export const laneCentre = (id, lane, rows) => rows * ROWS.outages + ROWS.replies + (id < 0 ? -3 : (id + 0.5) * lane);

/** Clients can wait at overlapping times. @param {Strip["outages"]} outages @param {number} rows @returns {number[]} the row of each */
function assignRows(outages, rows) {
  const ends = Array(rows).fill(0);
  return outages.map(({ from, until }) => {
    const row = ends.findIndex((end) => end <= Math.max(from, Math.min(...ends)));
    ends[row] = Math.max(ends[row], until ?? Number.POSITIVE_INFINITY);
    return row;
  });
}

/** @param {Strip | undefined} strip @returns {number} how many rows its outages need */
export const outageRows = (strip) => 1 + Math.max(0, ...assignRows(strip?.outages ?? [], OUTAGE_ROWS_MAX));

/** @param {number} width of the whole strip @returns {number} the room for the lanes' names */
export const gutterOf = (width) => (width < 600 ? 38 : 64);

/** @param {Strip} strip @param {Form} form @returns {Drawing} */
export function drawStrip(strip, form) {
  const { width, from, until, live } = form;
  const x = (/** @type {number} */ tick) => Math.min(width, Math.max(0, ((tick - from) / (until - from)) * width));
  /** @type {Axis} */
  const axis = { ...form, x, bar: (span, y, height) => ({ left: x(span.from), right: x(span.until ?? live), y, height }) };
  const isIn = (/** @type {{ from: number, until: number | null }} */ span) => span.from <= until && (span.until ?? live) >= from;
  const isAt = (/** @type {[number, number]} */ [tick]) => tick >= from && tick <= until;
  const shown = {
    ...strip,
    outages: strip.outages.filter(isIn),
    roles: strip.roles.filter(isIn),
    faults: strip.faults.filter(isIn),
    replies: strip.replies.filter(isAt),
    brief_faults: strip.brief_faults.filter(isAt),
  };
  return form.lane === 0 ? drawSlim(shown, axis) : drawLanes(shown, axis);
}

/** @param {Strip} strip @param {Axis} axis @returns {Drawing} */
function drawLanes(strip, axis) {
  const { colours, lane, width, rows = 1 } = axis;
  const top = rows * ROWS.outages + ROWS.replies;
  const bottom = top + strip.replicas * lane;
  const gutter = gutterOf(width + 40);
  const name = (/** @type {number} */ y, /** @type {string} */ text) => label(-gutter, y, text, 11.5, colours.soft);
  const parts = [drawOutages(strip, axis, bottom)];
  let markup =
    (strip.outages.length > 0 && gutter > 50 ? name(9, "outages") : "") + name(top - 11, "clients") + drawReplies(strip, axis, top - 3, ROWS.replies - 4);
  parts.push(drawFaults(strip, axis, null, { y: top - 12, height: 14 }));
  for (let id = 0; id < strip.replicas; id += 1) {
    const row = { y: laneCentre(id, lane, rows), height: lane - (lane > 15 ? 4 : 2) };
    const faults = drawFaults(strip, axis, id, row);
    markup += label(-gutter, row.y, `R${id}`, Math.min(13, lane - 1), colours.ink, BOLD) + drawRoles(strip, axis, id, row, faults.targets);
    parts.push(faults);
  }
  if (strip.brief_faults.length > 0) markup += name(bottom + 5, gutter > 50 ? "brief faults" : "brief") + drawDensity(strip, axis, bottom + 1, ROWS.brief - 2);
  const height = stripHeight(strip.replicas, lane, rows);
  for (const { tick, text } of axisTicks(axis.from, axis.until, width)) {
    const anchor = axis.x(tick) < 14 ? "start" : axis.x(tick) > width - 14 ? "end" : "middle";
    markup +=
      line(`M${round(axis.x(tick))} ${bottom + ROWS.brief}v2`, colours.edge, 1) +
      label(axis.x(tick), height - 6, text, 11, colours.soft, { "text-anchor": anchor });
  }
  markup += drawKey(
    strip,
    { left: -gutter, right: (axis.keyWidth ?? width + gutter) - gutter, y: height + KEY_HEIGHT / 2, height: KEY_HEIGHT },
    colours,
    axis.keyRows,
  );
  const [outages, ...faults] = parts;
  return { markup: outages.markup + markup + faults.map((it) => it.markup).join(""), targets: parts.flatMap((it) => it.targets) };
}

/** @param {Strip} strip @param {Axis} axis @param {number} bottom @returns {Drawing} */
function drawOutages({ outages }, axis, bottom) {
  const { colours, selected, rows = 1 } = axis;
  const bars = assignRows(outages, rows).map((row, index) => axis.bar(outages[index], 9 + row * ROWS.outages, 17));
  let [shades, bands, labels] = ["", "", ""];
  for (const [index, outage] of outages.entries()) {
    const { from, until } = outage;
    const bar = bars[index];
    const isSelected = selected?.kind === "outage" && selected.id === from;
    const fill = isSelected ? colours.ink : colours.soft;
    shades += tag("rect", { x: bar.left, y: bar.y, width: bar.right - bar.left, height: bottom - bar.y, fill: colours.ink, opacity: isSelected ? 0.17 : 0.07 });
    // A wait that has not ended is an arrow.
    const tip = until === null ? Math.min(7, bar.right - bar.left) : 0;
    const outline = { class: "outage", fill, stroke: colours.on, "stroke-width": 1 };
    bands +=
      tip > 0
        ? tag("path", {
            d: `M${round(bar.left)} ${bar.y - 8.5}H${round(bar.right - tip)}l${round(tip)} 8.5l${round(-tip)} 8.5H${round(bar.left)}Z`,
            ...outline,
          })
        : box(bar, outline);
    const covers = bars.slice(index + 1).filter(({ y }) => y === bar.y);
    const place = fitLabel(bar, covers, outageLabels(outage), 11.5, tip + 1);
    if (place) labels += label((place.left + place.right - tip) / 2, bar.y, place.text, 11.5, colours.on, { ...BOLD, "text-anchor": "middle" });
  }
  // The lowest row can also be pressed on the replies under it.
  const targets = outages.map(({ from, until }, index) => {
    const reach = bars[index].y > (rows - 1) * ROWS.outages ? ROWS.replies : 0;
    return { ...bars[index], y: bars[index].y + reach / 2, height: bars[index].height + reach, inspected: inspected("outage", from, until, axis) };
  });
  return { markup: shades + bands + labels, targets };
}

/** @param {Strip["outages"][number]} outage @returns {string[]} longest first */
function outageLabels({ title, who, length, until }) {
  const lengths = until === null ? [`${length} so far`, length] : [length, length.replace(" ", ""), `${Math.round(Number.parseFloat(length))}s`];
  return [title, ...(who ? lengths.map((each) => `${who}: ${each}`) : []), ...lengths];
}

/** @param {"outage" | "fault"} kind @param {number} id @param {number | null} until @param {Axis} axis @returns {Inspected} */
const inspected = (kind, id, until, { live }) => ({ kind, id, tick: until ?? live, isOpen: until === null });

/** The scale is a square root, so that quick replies stay visible. @param {Strip} strip @param {Axis} axis @param {number} base @param {number} height */
function drawReplies({ replies, outage_ticks: limit }, { x, colours, width }, base, height) {
  const bars = replies.map(([tick, ticks]) => `M${round(x(tick))} ${base}v-${round(height * Math.sqrt(Math.min(1, Math.max(1, ticks) / limit)))}`);
  return line(`M0 ${base + 0.5}H${width}`, colours.rule, 1) + line(bars.join(""), colours.soft, 1, { class: "replies", "stroke-linecap": "butt" });
}

/** Three shades, relative to the busiest column. @param {Strip} strip @param {Axis} axis @param {number} top @param {number} height */
function drawDensity({ brief_faults: counts }, { x }, top, height) {
  const most = Math.max(3, ...counts.map(([, count]) => count));
  const shades = ["", "", ""];
  for (const [tick, count] of counts) shades[Math.ceil((3 * count) / most) - 1] += `M${round(x(tick))} ${top}v${height}`;
  return shades.map((d, index) => line(d, BRIEF_FAULTS, 2, { "stroke-linecap": "butt", opacity: 0.4 + 0.3 * index })).join("");
}

/** @param {Strip} strip @param {Axis} axis @param {number} id @param {{ y: number, height: number }} row @param {Bar[]} covers */
function drawRoles({ roles }, axis, id, { y, height }, covers) {
  const { colours } = axis;
  const size = Math.min(12, height - 1.5);
  const isCrowded = roles.filter(({ role }) => role === "primary").length > CROWNS_MAX;
  let [lines, bars] = ["", ""];
  for (const span of roles.filter(({ replica }) => replica === id)) {
    const [bar, hue] = [axis.bar(span, y, height), colours.views[hueIndex(span.view)]];
    // Even the briefest primary has room for its crown.
    if (span.role === "primary" && !isCrowded) bar.left = Math.max(0, Math.min(bar.left, bar.right - CROWN_WIDTH - 2));
    const mark = roleMark(span.role, bar, hue, colours);
    if (span.role !== "primary" && span.role !== "stale-primary") {
      lines += mark;
      continue;
    }
    const [texts, ink] = span.role === "primary" ? [[`primary, ${span.name}`, span.name, ""], colours.on] : [["old primary", ""], hue];
    const place = fitLabel(bar, covers, texts, size, ICON_WIDTH + 1);
    const tight = place ? null : fitLabel(bar, covers, [""], size, CROWN_WIDTH);
    bars += mark + (place ? crown(place.left + 8, y, ink) + iconLabel(place, y, size, ink) : tight ? crown((tight.left + tight.right) / 2, y, ink) : "");
  }
  return lines + bars;
}

/**
 * A fault leaves the lower edge of the role visible, unless its replica is down.
 * @param {Strip} strip
 * @param {Axis} axis
 * @param {number | null} id null for the clients' lane
 * @param {{ y: number, height: number }} row
 * @returns {Drawing}
 */
function drawFaults({ faults: all, roles }, axis, id, row) {
  const { colours, selected } = axis;
  const spans = all.filter(({ replicas }) => (id === null ? replicas.length === 0 : replicas.includes(id)));
  const barOf = (/** @type {typeof spans[number]} */ fault) => {
    const bar = fault.icon === "down" ? axis.bar(fault, row.y, row.height) : axis.bar(fault, row.y - 2, row.height - 1);
    const least = fault.by === "nemesis" && fault.from !== fault.until ? 2 : ICON_WIDTH - 1;
    const left = Math.min(bar.left, axis.width - least);
    return { ...bar, left, right: Math.max(bar.right, left + least) };
  };
  // Shorter faults go on top, so that none is hidden.
  const faults = spans.map((fault) => ({ fault, bar: barOf(fault) })).sort((a, b) => b.bar.right - b.bar.left - (a.bar.right - a.bar.left));
  const size = Math.min(11.5, row.height - 2);
  const staleSince = roles.filter(({ replica, role }) => replica === id && role === "stale-primary").map((span) => axis.bar(span, 0, 0));
  let markup = "";
  for (const [index, { fault, bar }] of faults.entries()) {
    const covers = faults.slice(index + 1).map((it) => it.bar);
    const { ink } = faultColours(fault.icon, colours);
    const place = fitLabel(bar, covers, [fault.word, ""], size, ICON_WIDTH - 2);
    const words = place && place.right - place.left > ICON_WIDTH + 4 ? iconLabel(place, bar.y, size, ink) : "";
    // Where only one of them fits, the word says more than the icon.
    const bare = words === "" && fault.word !== "" && fitLabel(bar, covers, [fault.word], size, 2);
    markup += faultBox(fault.icon, bar, colours);
    if (bare) markup += label((bare.left + bare.right) / 2, bar.y, bare.text, size, ink, { ...BOLD, "text-anchor": "middle" });
    else if (place) markup += faultIcon(fault.icon, place.left + 7, bar.y, colours) + words;
    else if (bar.right - bar.left >= SMALL_ICON_WIDTH)
      markup += at({ x: (bar.left + bar.right) / 2, y: bar.y }, faultIcon(fault.icon, 0, 0, colours), "scale(.7)");
    // The fault hides the role, so it says where two replicas are both primary.
    for (const stale of place ? staleSince : []) {
      const rest = { ...bar, left: Math.max(stale.left, (place?.left ?? 0) + 24 + fault.word.length * 6.2), right: Math.min(stale.right, bar.right) };
      const note = fitLabel(rest, covers, ["still acts as primary", "old primary", ""], size, ICON_WIDTH + 2);
      if (note) markup += crown(note.left + 8, bar.y, ink) + iconLabel(note, bar.y, size, ink);
    }
    if (selected?.kind === "fault" && selected.id === fault.id) markup += box(bar, { fill: "none", stroke: colours.ink, "stroke-width": 2 });
  }
  return { markup, targets: faults.map(({ fault, bar }) => ({ ...bar, inspected: inspected("fault", fault.id, fault.until, axis) })) };
}

/** The primary's view above, faults in the middle, and replies and outages below. @param {Strip} strip @param {Axis} axis @returns {Drawing} */
function drawSlim(strip, axis) {
  const { colours } = axis;
  let markup = "";
  for (const span of strip.roles.filter(({ role }) => role === "primary")) {
    const [bar, hue] = [axis.bar(span, 7.5, 15), colours.views[hueIndex(span.view)]];
    const place = fitLabel(bar, [], [span.name], 12, 6);
    markup += box(bar, { fill: hue, opacity: 0.16, rx: 0 }) + (place ? label(place.left + 5, bar.y, place.text, 12, hue) : "");
  }
  for (const fault of strip.faults) {
    const bar = axis.bar(fault, 17, 4);
    markup += box({ ...bar, right: Math.max(bar.right, bar.left + 3) }, { class: fault.icon, fill: fault.icon === "change" ? colours.ink : FAULT.fill, rx: 0 });
  }
  markup += drawReplies({ ...strip, outage_ticks: 1 }, axis, SLIM_HEIGHT - 1, 7);
  for (const outage of strip.outages) {
    const bar = axis.bar(outage, 24.5, 11);
    const place = fitLabel(bar, [], [outage.title, outage.length], 10, 2);
    markup += box(bar, { class: "outage", fill: colours.soft });
    if (place) markup += label((bar.left + bar.right) / 2, bar.y, place.text, 10, colours.on, { "text-anchor": "middle" });
  }
  return { markup, targets: [] };
}
