/** Overview under the run's totals, fitted to the box of a figure, a poster, an image or a clip. */

import { SECOND_TICKS } from "../analysis/charts.js";
import { at, textWidth } from "../draw/svg.js";
import { drawOverview, overviewHeight } from "./draw.js";
import { label } from "./marks.js";
import { otherRepliesText } from "./spans.js";

/** @import { Range } from "../timeline/types.js" */
/** @import { Series, Strip } from "../types.js" */
/** @import { Form, Overview } from "./draw.js" */

const COLUMNS = 500;
const TOTALS = { size: 14, height: 19 };
/** A narrower picture is drawn at this width and scaled down. */
const WIDTH_MIN = 260;

/**
 * @param {{ strip(from: number, until: number, columns: number): Strip, series(): Series }} sim
 * @param {Range} range
 * @param {boolean} hasCharts
 * @returns {Overview} up to the simulator's position
 */
export function readOverview(sim, range, hasCharts) {
  const strip = sim.strip(range.from, range.to, COLUMNS);
  return { runs: [{ strip, series: hasCharts ? sim.series() : undefined }], range };
}

/** @param {Overview} overview @param {Form} form @returns {string} SVG markup */
export function overviewPicture(overview, form, hidesSessions = false) {
  const { colours } = form;
  // The totals include the replies before the axis.
  const since = overview.range.from >= SECOND_TICKS ? "Since 0 s: " : "";
  const lines = overview.runs.flatMap(({ strip: { headline }, name }) => {
    const writes = `${name ? `${name}: ` : since}${headline.acknowledged}, ${headline.lost}`;
    // A picture has no menu that could explain these.
    const refusals = headline.refusals && `${headline.refusals} (invalid on purpose)`;
    const others = otherRepliesText({ ...headline, refusals, ...(hidesSessions && { registrations: "" }) });
    // The width alone decides, so that the lanes do not move as the totals grow.
    const texts = form.width < 520 ? [writes, others] : [[writes, others].filter(Boolean).join(", ")];
    return texts.map((text) => ({ text, fill: headline.is_harmed ? colours.bad : colours.ink }));
  });
  const heading = lines.length * TOTALS.height + 4;
  const scale = Math.min(1, form.width / WIDTH_MIN, form.height / (heading + overviewHeight(overview.runs)));
  const [width, height] = [form.width / scale, form.height / scale - heading];
  const totals = lines.map(({ text, fill }, index) => {
    const size = Math.min(TOTALS.size, width / textWidth(text, 1));
    return label(0, (index + 0.5) * TOTALS.height, text, size, fill);
  });
  const drawing = drawOverview(overview, { width: width - 1, height, colours });
  const content = totals.join("") + at({ x: 0, y: heading }, drawing.markup);
  return at({ x: 0, y: (scale * Math.max(0, height - drawing.height)) / 2 }, content, `scale(${scale.toFixed(3)})`);
}
