/** Draws a crash at every write and fsync of a run: a row for each crash point, and a cell for each way to crash there. */

import { shownGroup } from "../groups.js";
import { crossPath } from "../stage/shapes.js";
import { at, BOLD, fitted, line, tag, textWidth } from "../draw/svg.js";
import { label } from "../strip/marks.js";

/**
 * @typedef {import("../types.js").CaseResult} Case
 * @typedef {{ operations: import("../types.js").DiskOperation[], count: number, cases: Case[] }} Crashes count: of all cases; cases: those that have finished
 * @typedef {{ replica: number, words: string, cases: Case[] }} Row
 * @typedef {{ x: number, y: number, result: Case, words: string }} Cell words: those of its row
 */

/** @type {Crashes} */
export const NO_CRASHES = { operations: [], count: 0, cases: [] };
/** A kill, and what a power cut does to the writes that were not synced. */
const COLUMNS = ["kill -9", "lost", "kept", "torn"];
const HEAD = 58;
const CELL_MAX = 26;
/** The length of a range that has no end. */
const OPEN_TICKS = 100;

/** @param {string} run @param {import("./forms.js").Range} range @returns {Extract<import("../types.js").Order, { kind: "crash-points" }>} */
export const crashJob = (run, { from, to }) => ({
  kind: "crash-points",
  run,
  from: Math.max(1, from),
  to: Number.isFinite(to) ? Math.max(1, to) : from + OPEN_TICKS,
  together: false,
  first: 0,
  step: 1,
});

/** @param {Crashes} crashes @param {import("../types.js").Report | { kind: "trapped" | "replayed" }} report @returns {Crashes} without the run that has no crash */
export function withReport(crashes, report) {
  if (report.kind === "crash-points-listed") return { operations: report.operations, count: report.cases - 1, cases: [] };
  return report.kind === "crash-cases-finished" ? { ...crashes, cases: [...crashes.cases, ...report.results.filter((it) => it.case > 0)] } : crashes;
}

/** A vacuous case has converged too, with too little left to check. @param {Case} result */
export const hasPassed = ({ verdict }) => verdict === "converged" || verdict === "vacuous";

/** @param {Case} result @returns {number} */
const columnOf = ({ crash, unsynced, written_back: kept }) => (crash === "kill" ? 0 : crash === "torn-power-cut" ? 3 : kept < unsynced ? 1 : 2);

/** @param {Cell} cell @param {import("../types.js").Frame["checks"]} invariants */
export function cellText({ result, words }, invariants) {
  const { replicas, unsynced, written_back: kept, property, explanation } = result;
  const column = columnOf(result);
  const count = column === 2 ? kept : unsynced - kept;
  const writes = column === 0 || unsynced === 0 ? "" : `, and ${count === 1 ? "an unsynced write is" : `${count} unsynced writes are`} ${COLUMNS[column]}`;
  const violated = invariants.find(({ id }) => id === property);
  const outcome = hasPassed(result)
    ? "The cluster recovers."
    : violated
      ? `The run violates the invariant “${violated.name}”.`
      : `The run fails: ${explanation}`;
  return `R${replicas[0]} ${column === 0 ? "is killed" : "loses power"} (${words})${writes}. ${outcome}`;
}

/** @param {Crashes} crashes */
export function crashesText({ count, cases }) {
  const failed = cases.filter((result) => !hasPassed(result)).length;
  if (cases.length < count) return `${cases.length} of ${count} crashes tried`;
  return count === 0 ? "Nothing is written in this range" : `${count} crashes: ${failed === 0 ? "all recovered" : `${failed} failed`}`;
}

/** @param {Crashes} crashes @returns {Row[]} by replica, then by tick */
function rowsOf({ operations, cases }) {
  const points = operations.flatMap(({ replica, before, after }) => [before, after].flatMap((tick) => (tick === null ? [] : { replica, tick })));
  const distinct = points.filter((point, index) => points.findIndex(({ replica, tick }) => replica === point.replica && tick === point.tick) === index);
  return distinct
    .sort((a, b) => a.replica - b.replica || a.tick - b.tick)
    .map(({ replica, tick }) => {
      const own = operations.filter((it) => it.replica === replica);
      const inFlight = own.find(({ before }) => before === tick);
      const { group = null, part } = inFlight ?? own.find(({ after }) => after === tick) ?? {};
      const block = [shownGroup(group), part].filter(Boolean).join(" ");
      const [write, fsync] = inFlight ? ["writing", "in fsync"] : ["wrote", "after fsync"];
      const words = block ? `${write} ${block}` : fsync;
      return { replica, words, cases: cases.filter((it) => it.tick === tick && it.replicas.includes(replica)) };
    });
}

/** @param {Crashes} crashes @param {import("./forms.js").Form} form @param {Case | null} selected @returns {{ markup: string, cells: Cell[] }} */
export function drawCrashGrid(crashes, { width, height, colours }, selected = null) {
  const rows = rowsOf(crashes);
  const step = Math.min(CELL_MAX, (height - HEAD) / Math.max(1, rows.length));
  const size = Math.min(13, step - 1);
  const gutter = Math.min(width * 0.45, 34 + Math.max(0, ...rows.map(({ words }) => textWidth(words, size))));
  const column = Math.min(80, (width - gutter) / COLUMNS.length);
  const left = (width - gutter - COLUMNS.length * column) / 2;
  const most = Math.max(1, ...rows.flatMap(({ cases }) => COLUMNS.map((_, place) => cases.filter((it) => columnOf(it) === place).length)));
  const pitch = Math.min(step, (column - 6) / most);
  let markup = label(width / 2, 11, crashesText(crashes), 15, colours.ink, { ...BOLD, "text-anchor": "middle" });
  markup += label(left + gutter + column, HEAD - 25, "power cut: the write is", 12, colours.soft);
  markup += COLUMNS.map((name, index) => label(left + gutter + index * column, HEAD - 10, name, 12, colours.soft)).join("");
  const cells = rows.flatMap(({ replica, words, cases }, index) => {
    const y = HEAD + (index + 0.5) * step;
    if (rows[index - 1]?.replica !== replica)
      markup += line(`M${left} ${y - step / 2}H${width - left}`, colours.rule, 1) + label(left, y, `R${replica}`, size, colours.ink, BOLD);
    markup += at({ x: left + 26, y }, fitted(0, words, size, gutter - 30, colours.soft, { "text-anchor": "start" }));
    return COLUMNS.flatMap((_, place) =>
      cases.filter((it) => columnOf(it) === place).map((result, way) => ({ x: left + gutter + place * column + (way + 0.5) * pitch, y, result, words })),
    );
  });
  for (const { result, ...centre } of cells) markup += at(centre, drawCell(hasPassed(result), result === selected, pitch * 0.4, colours));
  return { markup, cells };
}

/** @param {boolean} isPassed @param {boolean} isSelected @param {number} half @param {import("./forms.js").Form["colours"]} colours */
function drawCell(isPassed, isSelected, half, { views, bad, ink, on }) {
  const square = { x: -half, y: -half, width: 2 * half, height: 2 * half, rx: 3 };
  const tick = line("M-.5 0l.35.4l.65-.8", views[1], 0.2, { transform: `scale(${half})` });
  const cell = isPassed
    ? tag("rect", { ...square, fill: views[1], opacity: 0.2 }) + tick
    : tag("rect", { ...square, fill: bad }) + line(crossPath(half / 2), on, 2);
  return tag(
    "g",
    { class: isPassed ? "passed" : "failed" },
    cell + (isSelected ? tag("rect", { ...square, fill: "none", stroke: ink, "stroke-width": 2.5 }) : ""),
  );
}
