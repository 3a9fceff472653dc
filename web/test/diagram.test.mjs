/** The layout of the message diagram, tested on hand-written events without an engine. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isHeartbeat, lanesOf, placeNames, Scale, DiagramLayout } from "../pure/analysis/diagram.js";

/** @typedef {import("../pure/types.js").EventRow} EventRow */

let number = 0;
/**
 * @param {number} tick
 * @param {string} packet
 * @param {string | null} fate
 * @param {string} kind
 */
function row(tick, packet, fate, kind = "Prepare") {
  number += 1;
  const [from = "", to = ""] = packet.split(".")[0]?.split("to") ?? [];
  return /** @type {import("../pure/types.js").EventRow} */ ({ number, tick, step: 0, packet, fate, kind, from, to, act: null, commit: null });
}

/** @param {EventRow[]} rows */
function unroll(rows) {
  const unrolled = new DiagramLayout((row) => !isHeartbeat(row));
  for (const each of rows) unrolled.take(each);
  return unrolled;
}

test("idle periods collapse, and each position maps back to its tick", () => {
  const scale = new Scale();
  for (const tick of [10, 11, 13, 500, 501]) scale.reach(tick);
  assert.deepEqual(
    scale.folds.map(({ ticks }) => ticks),
    [487],
  );
  const steps = [10, 11, 12, 13].map((tick) => scale.at(tick));
  assert.equal(new Set(steps.slice(1).map((place, index) => place - (steps[index] ?? 0))).size, 1);
  assert.ok(scale.at(500) - scale.at(13) < 3 * (scale.at(11) - scale.at(10)));
  for (const tick of [10, 12, 13, 300, 500, 501, 900]) assert.equal(Math.round(scale.tickAt(scale.at(tick), 900)), tick);
  assert.equal(scale.at(0), scale.at(10));
  assert.equal(scale.foldUpTo(900)?.ticks, 399);
});

test("positions do not move as the run goes on", () => {
  const scale = new Scale();
  scale.reach(10);
  const [next, far] = [scale.at(11), scale.at(400)];
  scale.reach(11);
  assert.equal(scale.at(11), next);
  const other = new Scale();
  other.reach(10);
  other.reach(400);
  assert.equal(other.at(400), far);
});

test("a message is an arrow from its send to its delivery or drop", () => {
  const rows = [
    row(5, "0to1.1", null),
    row(5, "0to2.1", null),
    row(6, "0to1.1", "delivered"),
    row(7, "0to2.1", "cut"),
    row(8, "1to0.1", null, "PrepareOk"),
    row(8, "0to1.2", null, "Commit"),
    row(9, "2to0.9", "delivered"),
  ];
  const unrolled = unroll(rows);
  const { arrows, scale } = unrolled;
  assert.deepEqual(
    arrows.map(({ packet, fate }) => [packet, fate]),
    [
      ["0to1.1", "delivered"],
      ["0to2.1", "lost"],
      ["1to0.1", "under way"],
    ],
  );
  assert.equal(arrows[0]?.end, scale.at(6));
  assert.equal(arrows[2]?.end, Infinity);
  unrolled.take(rows[0] ?? assert.fail());
  assert.equal(unrolled.arrows.length, 3, "a row that comes again is passed over");
});

test("a marked event is never collapsed", () => {
  const messages = [row(5, "0to1.1", null), row(6, "0to1.1", "delivered")];
  const crash = { ...row(400, "", null, ""), packet: null, moment: "crash" };
  const { scale, marks } = unroll([...messages, crash]);
  assert.deepEqual(
    scale.folds.map(({ ticks }) => ticks),
    [394],
  );
  assert.equal(marks[0]?.place, scale.at(400));
});

test("the time axis labels round ticks, and where time resumes after a fold", () => {
  const scale = new Scale();
  for (const tick of [9, 11, 13, 16, 18, 20, 20, 502, 505]) scale.reach(tick);
  assert.deepEqual(
    scale.labels.map(({ tick }) => tick),
    [9, 15, 20, 502, 505],
  );
  for (const { tick, at } of scale.labels) assert.equal(at, scale.at(tick));
});

test("clients have the first lanes", () => {
  assert.deepEqual(lanesOf(3, 2), ["c0", "c1", "0", "1", "2"]);
});

test("labels overlap neither each other nor other shapes", () => {
  const line = (/** @type {number} */ key, /** @type {number} */ x) => ({ key, text: "Prepare 9", a: { x, y: 0 }, b: { x: x + 10, y: 100 } });
  const places = placeNames([line(1, 0), line(2, 4), line(3, 8), line(4, 300)], ({ top, bottom }) => top < 50 && bottom > 50);
  const heights = [1, 2, 3].map((key) => places.get(key)?.y ?? 0).sort((a, b) => a - b);
  assert.ok(
    heights.slice(1).every((y, index) => y - (heights[index] ?? 0) >= 12),
    String(heights),
  );
  assert.ok(Math.abs((places.get(4)?.y ?? 0) - 54) > 7, "the middle is taken");
});
