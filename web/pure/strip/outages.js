/** The bands of outages, above the clients' lane of Overview. */

import { round } from "../stage/geometry.js";
import { BOLD, tag } from "../draw/svg.js";
import { barOf } from "./lane.js";
import { box, fitLabel, label } from "./marks.js";
import { outageEntry } from "./spans.js";
import { entryTarget } from "./targets.js";

/** @import { Strip, StripOutage } from "../types.js" */
/** @import { Part, RunAxis } from "./draw.js" */
/** @import { Row } from "./lane.js" */
/** @import { Bar } from "./marks.js" */

/** More outages at once than this cover each other. */
const ROWS_MAX = 4;

/**
 * Clients can wait at overlapping times.
 * @param {StripOutage[]} outages
 * @param {number} rows
 * @returns the row of each
 */
function assignRows(outages, rows) {
  const ends = Array(rows).fill(0);
  return outages.map(({ from, until }) => {
    const row = ends.findIndex((end) => end <= Math.max(from, Math.min(...ends)));
    ends[row] = Math.max(ends[row], until ?? Number.POSITIVE_INFINITY);
    return row;
  });
}

/** @param {Strip} strip @returns {number} how many rows its outages need */
export const outageRows = (strip) => 1 + Math.max(0, ...assignRows(strip.outages, ROWS_MAX));

/**
 * @param {StripOutage[]} outages
 * @param {RunAxis} axis
 * @param {Row[]} rows
 * @param {number} bottom where their shade over the lanes ends
 * @param {Bar[]} covers
 * @returns {Part}
 */
export function drawOutages(outages, axis, rows, bottom, covers) {
  const { colours } = axis;
  const bars = assignRows(outages, rows.length).map((row, index) => barOf(outages[index], axis, rows[row]));
  const shades = bars.map(({ left, right, y }) =>
    tag("rect", { x: left, y, width: right - left, height: bottom - y, fill: colours.ink, "fill-opacity": 0.06 }),
  );
  const bands = bars.map((bar, index) => {
    const later = bars.slice(index + 1).filter(({ y }) => y === bar.y);
    return drawBand(outages[index], bar, axis, [...later, ...covers]);
  });
  const targets = outages.map((outage, index) => entryTarget(outageEntry(outage, axis.live), bars[index], axis));
  return { markup: [...shades, ...bands].join(""), targets };
}

/**
 * An outage that has not ended is an arrow.
 * @param {StripOutage} outage
 * @param {Bar} bar
 * @param {RunAxis} axis
 * @param {Bar[]} covers
 */
function drawBand(outage, bar, { colours, branch }, covers) {
  const [left, right, half] = [bar.left, bar.right, bar.height / 2].map(round);
  const tip = outage.until === null ? round(Math.min(7, right - left)) : 0;
  const style = { class: "outage", fill: colours.soft, stroke: colours.on, "stroke-width": 1 };
  const arrow = `M${left} ${bar.y - half}H${round(right - tip)}l${tip} ${half}l${-tip} ${half}H${left}Z`;
  const band = tip > 0 ? tag("path", { d: arrow, ...style }) : box(bar, style);
  const size = Math.min(12.5, bar.height - 1);
  const invitation = branch === undefined ? [] : [`${outage.title}. Why?`];
  const place = fitLabel(bar, covers, [...invitation, ...labelsOf(outage)], size, tip + 1);
  if (!place) return band;
  const centre = (place.left + place.right - tip) / 2;
  return band + label(centre, bar.y, place.text, size, colours.on, { ...BOLD, "text-anchor": "middle" });
}

/** @param {StripOutage} outage @returns {string[]} longest first */
function labelsOf({ title, who, length, ticks, until }) {
  const tenths = Math.round(ticks / 10);
  const lengths = until === null ? [`${length} so far`, length] : [length, `${(tenths / 10).toFixed(1)}s`];
  // Beside the exact length elsewhere, a rounded one would read as another.
  const rounded = until === null ? [] : [`${tenths % 10 === 0 ? "" : "~"}${Math.round(tenths / 10)}s`];
  const named = who ? [`no reply, ${lengths[0]}`, ...lengths].map((each) => `${who}: ${each}`) : [];
  return [title, ...named, ...lengths, ...rounded];
}
