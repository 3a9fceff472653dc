/** Draws the runs of a search as a field of squares, for the page and for posters. */

import { at, line, tag } from "../draw/svg.js";

/** @typedef {"not run" | "passed" | "failed" | "fixed"} Outcome fixed: it failed with the bug, and passes without */

/** The side of a cell with its gap. */
export const CELL = 20;
export const SQUARES_MAX = 1000;

/** @param {number} seeds @returns {{ columns: number, width: number, height: number }} */
export function fieldSize(seeds) {
  // A multiple of five that makes the field about 2.5 times as wide as it is high.
  const columns = Math.max(20, 5 * Math.round(Math.sqrt(seeds / 10)));
  return { columns, width: columns * CELL, height: Math.ceil(seeds / columns) * CELL };
}

/** @param {number} index @param {number} seeds */
export function cellCentre(index, seeds, columns = fieldSize(seeds).columns) {
  return { x: ((index % columns) + 0.5) * CELL, y: (Math.floor(index / columns) + 0.5) * CELL };
}

/**
 * @param {Outcome[]} outcomes
 * @param {{ bad: string, on: string, ink: string, rule: string, ok: string }} colours
 * @param {number} selected an index, or -1
 * @returns {string} SVG markup
 */
export function drawField(outcomes, { bad, on, ink, rule, ok }, selected = -1, columns = fieldSize(outcomes.length).columns) {
  const path = (/** @type {Outcome} */ wanted, /** @type {(x: number, y: number) => string} */ draw) =>
    outcomes
      .map((outcome, index) => {
        const { x, y } = cellCentre(index, outcomes.length, columns);
        return outcome === wanted ? draw(x, y) : "";
      })
      .join("");
  const squares = (/** @type {Outcome} */ outcome, /** @type {string} */ colour, /** @type {number} */ opacity) =>
    tag("path", {
      d: path(outcome, (x, y) => `M${x - 6} ${y - 6}h12v12h-12Z`),
      fill: colour,
      stroke: colour,
      "stroke-width": 4,
      "stroke-linejoin": "round",
      opacity,
    });
  const crosses = path("failed", (x, y) => `M${x - 3.5} ${y - 3.5}l7 7m0-7l-7 7`);
  const checks = path("fixed", (x, y) => `M${x - 4} ${y}l3 3.5l5-7`);
  const ring = tag("rect", { x: -8.5, y: -8.5, width: 17, height: 17, rx: 3, fill: "none", stroke: ink, "stroke-width": 3 });
  return (
    squares("not run", rule, 0.4) +
    squares("passed", ok, 0.28) +
    squares("failed", bad, 1) +
    squares("fixed", ok, 1) +
    line(crosses + checks, on, 2) +
    (selected < 0 ? "" : at(cellCentre(selected, outcomes.length, columns), ring))
  );
}

/**
 * Fits any number of runs into a field. A square that stands for several shows its first failure, or else its first run.
 * @param {number} count
 * @param {Iterable<number>} failures the indexes of the runs that failed
 * @returns {{ size: number, runs: number[] }} the number of runs in a square, and the index of the one that each shows
 */
export function squaresOf(count, failures) {
  const size = Math.max(1, Math.ceil(count / SQUARES_MAX));
  const runs = Array.from({ length: Math.ceil(count / size) }, (_, square) => square * size);
  for (const index of [...failures].sort((a, b) => b - a)) runs[Math.floor(index / size)] = index;
  return { size, runs };
}
