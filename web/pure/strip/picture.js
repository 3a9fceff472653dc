/** The run strip as an image, under the run's totals. */

import { PALETTES } from "../stage/palette.js";
import { at, BOLD } from "../stage/svg.js";
import { drawStrip, gutterOf, KEY_HEIGHT, outageRows, stripHeight } from "./draw.js";
import { label } from "./marks.js";

const HEADING = 44;
const LANE = { min: 12, max: 34 };

/**
 * @param {import("../types.js").Strip} strip of a whole run
 * @param {{ width: number, height: number, look: import("../stage/palette.js").Look }} form
 * @returns {string} SVG markup
 */
export function stripPictureOf(strip, { width, height, look }) {
  const [colours, gutter, rows] = [PALETTES[look], gutterOf(width), outageRows(strip)];
  const room = height - HEADING - KEY_HEIGHT;
  const lane = Math.max(LANE.min, Math.min(LANE.max, Math.floor((room - stripHeight(0, 1, rows)) / strip.replicas)));
  const top = Math.max(0, (room - stripHeight(strip.replicas, lane, rows)) / 2);
  const { markup } = drawStrip(strip, { width: width - gutter, from: 0, until: Math.max(1, strip.now), live: strip.now, colours, lane, rows });
  const { acknowledged, lost } = strip.headline;
  return label(0, top + 14, `${acknowledged}, ${lost}`, 20, colours.ink, BOLD) + at({ x: gutter, y: top + HEADING }, markup);
}
