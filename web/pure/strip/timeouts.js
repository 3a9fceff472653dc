/** The timeouts that fill an outage, each as an arrow with a label on its lane of Overview. */

import { round } from "../stage/geometry.js";
import { isClient, nodeLabel } from "../stage/sides.js";
import { line, textWidth } from "../draw/svg.js";
import { barOf } from "./lane.js";
import { box, fitLabel, label } from "./marks.js";
import { targetOf } from "./targets.js";

/** @import { LaneWait, Strip } from "../types.js" */
/** @import { Part } from "./draw.js" */
/** @import { Axis, Row } from "./lane.js" */
/** @import { Bar } from "./marks.js" */

/** This much of a fault's or a primary's bar stays free for its own label. */
const BAR_LABEL_WIDTH = 130;
/** Two timeouts are alike if their ends differ by less than this share of their length in total. */
const ALIKE = 0.3;
const PADDING = 4;
/** No label fits a narrower timeout. */
const WIDTH_MIN = 40;

/**
 * All backups wait for the same heartbeat, so one stands for the others: the first to time out on a lane without
 * faults. A client's retry during a replica's longer timeout adds nothing to the outage.
 * @param {Strip} strip
 * @param {Axis} axis
 * @returns {LaneWait[]}
 */
export function distinctTimeouts({ timeouts, faults }, axis) {
  const endOf = (/** @type {LaneWait} */ wait) => wait.until ?? axis.live;
  const hasRoom = (/** @type {LaneWait} */ wait) => axis.x(endOf(wait)) - axis.x(wait.from) >= WIDTH_MIN;
  const shown = timeouts.filter(hasRoom).sort((a, b) => endOf(a) - endOf(b) || a.from - b.from);
  const ofReplicas = shown.filter(({ lane }) => !isClient(lane));
  const isClear = (/** @type {LaneWait} */ wait) =>
    !faults.some(({ replicas, from, until }) => {
      return replicas.includes(Number(wait.lane)) && from < endOf(wait) && (until ?? axis.live) > wait.from;
    });
  /** @type {LaneWait[]} */
  const distinct = [];
  for (const wait of new Set([...shown.filter(isClear), ...shown])) {
    const end = endOf(wait);
    const length = end - wait.from;
    /** @param {LaneWait} other */
    const explains = (other) => other.from < end && endOf(other) >= end && endOf(other) - other.from > length;
    /** @param {LaneWait} other */
    const isAlike = (other) => {
      const distance = Math.abs(other.from - wait.from) + Math.abs(endOf(other) - end);
      // This label says what is awaited, without a duration.
      return other.labels.at(-2) === wait.labels.at(-2) && distance <= ALIKE * length;
    };
    const isExplained = isClient(wait.lane) && ofReplicas.some(explains);
    if (!isExplained && !distinct.some(isAlike)) distinct.push(wait);
  }
  return distinct;
}

/**
 * Leaves out a timeout that has no room for a label, or that overlaps a longer one.
 * @param {LaneWait[]} waits of one lane
 * @param {Axis} axis
 * @param {Row} row
 * @param {Bar[]} bars what else is on the lane
 * @param {Bar[]} solid the bars of a primary, which a plate would seem to interrupt
 * @returns {Part & { arrows: string, labels: Bar[] }} the arrows go under the lane, and the markup over it
 */
export function drawTimeouts(waits, axis, row, bars, solid) {
  const { colours } = axis;
  const size = Math.min(12.5, row.height - 1);
  const covers = bars.map((bar) => ({ ...bar, right: Math.min(bar.right, bar.left + BAR_LABEL_WIDTH) }));
  const spans = waits.map((wait) => ({ wait, bar: barOf(wait, axis, row) }));
  spans.sort((a, b) => b.bar.right - b.bar.left - (a.bar.right - a.bar.left));
  /** @type {ReturnType<typeof drawTimeouts>} */
  const part = { markup: "", arrows: "", targets: [], labels: [] };
  /** @type {Bar[]} */
  const taken = [];
  for (const { wait, bar } of spans) {
    const place = fitLabel(bar, covers, [...wait.labels, "timeout"], size, PADDING + 12);
    if (!place || taken.some(({ left, right }) => left < bar.right - 1 && right > bar.left + 1)) continue;
    const centre = (place.left + place.right) / 2;
    const half = (textWidth(place.text, size) + PADDING) / 2;
    const plate = { ...row, left: centre - half, right: centre + half };
    const sentence = `${nodeLabel(wait.lane)}: ${wait.labels[0]}`;
    const span = { from: wait.from, to: wait.until ?? axis.live };
    taken.push(bar);
    part.labels.push(plate);
    part.targets.push(targetOf(plate, { kind: "wait", wait }, sentence, span));
    const isOnBar = solid.some(({ left, right }) => left <= plate.left && right >= plate.right);
    if (isOnBar) {
      // The bar would hide an arrow under it. One over it must keep clear of the labels.
      const free = Math.max(bar.left, ...covers.filter(({ left }) => left < plate.left).map(({ right }) => right));
      const before =
        free < plate.left - PADDING ? drawArrow(wait, { ...bar, left: free, right: plate.left }, axis, colours.on, [free === bar.left, false]) : "";
      part.markup += before + drawArrow(wait, { ...bar, left: plate.right }, axis, colours.on, [false, true]);
    } else {
      part.arrows += drawArrow(wait, bar, axis, colours.ink, [true, true]);
      part.markup += box(plate, { fill: colours.sheet, stroke: colours.rule, rx: row.height / 2 });
    }
    part.markup += label(centre, row.y, place.text, size, isOnBar ? colours.on : colours.ink, { "text-anchor": "middle" });
  }
  return part;
}

/**
 * An end that is off the axis or still to come has no arrowhead.
 * @param {LaneWait} wait
 * @param {Bar} bar
 * @param {Axis} axis
 * @param {string} colour
 * @param {[boolean, boolean]} ends whether `bar` has the timeout's start, and its end
 */
function drawArrow({ from, until }, { left, right, y }, axis, colour, [hasStart, hasEnd]) {
  const start = hasStart && from >= axis.from ? `M${round(left + 5)} ${y - 4}l-5 4 5 4` : "";
  const end = hasEnd && until !== null && until <= axis.until ? `M${round(right - 5)} ${y - 4}l5 4-5 4` : "";
  return line(`M${round(left)} ${y}H${round(right)}${start}${end}`, colour, 1.2, { class: "timeout" });
}
