/** The thin bar of a whole run: the primary's view, outages and faults. */

import { FAULT, hueIndex } from "../stage/palette.js";
import { tag } from "../draw/svg.js";

/** @import { Strip } from "../types.js" */
/** @import { Colours } from "./marks.js" */

/** The style sheet's colours, which follow the theme. @type {Colours} */
export const PAGE_COLOURS = {
  stage: "var(--stage)",
  sheet: "var(--sheet)",
  ink: "var(--ink)",
  soft: "var(--soft)",
  edge: "var(--edge)",
  rule: "var(--rule)",
  on: "var(--on)",
  bad: "var(--bad)",
  views: Array.from({ length: 8 }, (_, index) => `var(--v${index})`),
};

export const BAR_HEIGHT = 18;
/** The top and the height of each row. */
const ROWS = { outages: { y: 1, height: 3 }, views: { y: 5, height: 8 }, faults: { y: 14, height: 3 } };
const SPAN_WIDTH_MIN = 3;

/** @param {number} width of the whole timeline @returns {number} the room for the lanes' names */
export const gutterOf = (width) => (width < 600 ? 38 : 64);

/**
 * @param {Strip} strip
 * @param {{ width: number, from?: number, until: number, live?: number, colours: Colours }} form `from` and `until` are
 *   the ticks at x = 0 and x = width, and open spans end at `live`
 * @returns {string} SVG markup, `BAR_HEIGHT` high
 */
export function drawRunBar(strip, { width, from = 0, until, live = strip.now, colours }) {
  const x = (/** @type {number} */ tick) => width * Math.min(1, Math.max(0, (tick - from) / (until - from)));
  /** @type {(span: { from: number, until: number | null }, row: keyof typeof ROWS, fill: string) => string} */
  const draw = (span, row, fill) => {
    const end = span.until ?? live;
    if (span.from > until || end < from) return "";
    const length = Math.max(SPAN_WIDTH_MIN, x(end) - x(span.from));
    const left = Math.min(x(span.from), width - length);
    return tag("rect", { class: row, x: left, width: length, ...ROWS[row], rx: 2, fill });
  };
  const primaries = strip.roles.filter(({ role }) => role === "primary");
  return [
    draw({ from, until }, "views", colours.rule),
    tag("g", { opacity: 0.4 }, draw({ from, until: live }, "views", colours.edge)),
    ...primaries.map((span) => draw(span, "views", colours.views[hueIndex(span.view)])),
    ...strip.outages.map((span) => draw(span, "outages", colours.soft)),
    ...strip.faults.map((span) => draw(span, "faults", span.icon === "change" ? colours.ink : FAULT.fill)),
  ].join("");
}
