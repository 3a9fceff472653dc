/** What the pictures of figures share: their size and colours, and the run strip over a range. */

import { at } from "../stage/svg.js";
import { drawStrip, gutterOf, KEY_HEIGHT, outageRows, stripHeight } from "../strip/draw.js";

/** @typedef {{ width: number, height: number, colours: import("../strip/marks.js").Colours }} Form */
/** @typedef {{ from: number, to: number }} Range in ticks */

const LANE = { min: 12, max: 30 };
/** The least length of a strip without an end. */
const OPEN_TICKS = 1000;
export const STRIP_COLUMNS = 300;

/** @param {Range} range @param {number} now @returns {Range} with an end that is not before `now`, and never at its start */
export const stripRange = ({ from, to }, now) => ({ from, to: Math.max(from + 1, now, Number.isFinite(to) ? to : from + OPEN_TICKS) });

/** @param {import("../types.js").Strip} strip up to now @param {Range} range @param {Form} form @returns {string} */
export function drawStripRange(strip, { from, to }, { width, height, colours }) {
  const [gutter, rows] = [gutterOf(width), outageRows(strip)];
  const spare = height - stripHeight(strip.replicas, LANE.min, rows);
  const keyRows = Math.max(1, Math.min(width < 600 ? 3 : 2, Math.floor(spare / KEY_HEIGHT)));
  const lane = Math.min(LANE.max, LANE.min + Math.max(0, Math.floor((spare - keyRows * KEY_HEIGHT) / strip.replicas)));
  const top = Math.max(0, height - keyRows * KEY_HEIGHT - stripHeight(strip.replicas, lane, rows));
  const { markup } = drawStrip(strip, { width: width - gutter - 2, from, until: to, live: strip.now, colours, lane, rows, keyRows });
  return at({ x: gutter, y: top / 2 }, markup);
}
