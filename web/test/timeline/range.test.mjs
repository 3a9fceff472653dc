/** The timeline's range and its targets, without a browser. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { parseRange, rangeText, WHOLE_RUN } from "../../pure/timeline/range.js";
import { targetAt } from "../../pure/timeline/targets.js";
import { fitted, following, LIMITS, zoomed } from "../../pure/timeline/zoom.js";

test("a range survives its URL, and anything else is no range", () => {
  for (const text of ["696-722", "0-0", "all"]) assert.equal(rangeText(parseRange(text)), text);
  for (const text of ["696..722", " 696 – 722"]) assert.deepEqual(parseRange(text), { from: 696, to: 722 });
  for (const text of [null, "", "7", "9-3", "-1-5", "1-1e9", "1-9999999999", "1.5-3"]) assert.equal(parseRange(text), null);
  assert.equal(fitted("messages", parseRange("5000-6000"), 900), null);
  assert.deepEqual(fitted("messages", WHOLE_RUN, 1e6), { from: 0, to: LIMITS.messages.max });
});

test("zooming passes through every level and back, in a run of any length", () => {
  for (const end of [0, 3, 200, 1234, 360_000]) {
    let shown = { level: "overview", range: WHOLE_RUN };
    for (const [factor, expected] of [
      [0.87, "overview,messages,executor"],
      [1.15, "executor,messages,overview"],
    ]) {
      const levels = new Set([shown.level]);
      for (let step = 0; step < 200; step += 1) {
        shown = zoomed(shown.level, fitted(shown.level, shown.range, end), { factor, anchor: end / 3, end });
        assert.deepEqual(parseRange(rangeText(shown.range)), shown.range);
        levels.add(shown.level);
      }
      assert.equal([...levels].join(), expected);
    }
    assert.equal(shown.range, WHOLE_RUN);
  }
});

test("the range gives way only when the playhead leaves it", () => {
  const range = { from: 100, to: 120 };
  const at = (tick, isPlaying) => following(range, { tick, end: 900, isPlaying });
  assert.deepEqual([at(120, true), at(121, true), at(121, false), at(500, false)], [range, null, { from: 111, to: 131 }, null]);
});

test("an arrow is hit near its line, and a mark at its end wins", () => {
  const mark = { left: -5, right: 5, top: -5, bottom: 5 };
  const arrow = { left: 0, right: 100, top: 0, bottom: 100, line: { a: { x: 0, y: 0 }, b: { x: 100, y: 100 } } };
  const at = (x, y) => targetAt([mark, arrow], { x, y }, 7);
  assert.deepEqual([at(2, 2), at(50, 54), at(90, 10)], [mark, arrow, undefined]);
});
