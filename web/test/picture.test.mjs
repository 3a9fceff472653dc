/** Poster codes and exported images. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { layersOf } from "../pure/stage/layers.js";
import { layoutOf } from "../pure/stage/layout.js";
import { MemoTable } from "../pure/memo.js";
import { PALETTES } from "../pure/stage/palette.js";
import { pictureOf, pictureText } from "../pure/share/picture.js";
import { splitOf } from "../pure/stage/sides.js";
import { slideOf } from "../pure/share/slide.js";
import { idleStill } from "../pure/share/still.js";
import { codeOf, readStill } from "../pure/share/still-code.js";
import { wrapText } from "../pure/share/wrap.js";

/** Story a1, as written before codes carried quorums. */
const RELEASED_CODE = "1NCCBgCgCPjAEIAfGAIREQREERBCQQQKCRCLRiNSCTSiVTKaUKiVKqRYgABBS8";

test("a released poster code opens, and is drawn as a partition", () => {
  const still = readStill(RELEASED_CODE);
  assert.ok(still);
  assert.match(pictureText(still), /Replica 0: stale primary.*R0 C0 C1 C2 \| R1 R2/);
  assert.match(pictureOf(still, { width: 600, height: 340, look: "light" }), />no quorum<.*>has quorum</);
});

test("the live stage's cached layers match the picture as the cluster changes", () => {
  const still = readStill(RELEASED_CODE);
  assert.ok(still);
  const size = { width: 600, height: 340, hasStrips: true };
  const layout = layoutOf(size, 3, 4, splitOf(still));
  const table = new MemoTable();
  for (const change of [{ wait: 1 }, { view: 7 }, { hasDiskTrouble: true }, { isBroken: true }, { cells: [] }, { wait: 0 }, { role: "crashed" }]) {
    still.replicas = still.replicas.map((replica) => ({ ...replica, ...change }));
    const { under, over } = layersOf(still, layout, PALETTES.light, table.begin(layout));
    for (const layers of [under, over]) assert.ok(pictureOf(still, { ...size, look: "light" }).includes(layers.join("")), JSON.stringify(change));
  }
});

test("a code keeps quorum sizes, outlooks and the time left on a clog", () => {
  const still = idleStill(5, 1);
  still.quorums = [2, 3];
  still.outlooks = ["commits", "stalls", "unknown", "elects", "too-few-to-elect"].map((verdict, running) => ({ verdict, running }));
  still.lanes.push({ from: "0", to: "c0", block: "", isClogged: true, waiting: 4, ticksLeft: 730, sign: "", delay: 0 });
  assert.deepEqual(readStill(codeOf(still)), still);
});

test("text wraps without spaces, and no line starts with punctuation", () => {
  const text = "主节点崩溃了，备份节点开始视图切换。".repeat(5);
  const lines = wrapText(text, 12, 20);
  assert.equal(lines.join(""), text);
  assert.ok(
    lines.every((line) => line.length <= 12 && !/^[，。]/.test(line)),
    lines.join("\n"),
  );
  assert.deepEqual(wrapText("a one-way (cut) link", 4.5, 9), ["a", "one-way", "(cut) link"]);
  assert.deepEqual(wrapText("W".repeat(20), 4, 2), ["WWWW", "WWWW…"]);
});

test("right-to-left text starts at the right margin, and text stays text", () => {
  const { svg } = slideOf({ title: "<b>\u0001", text: "3 שרתים, R0 קרס.", look: "light", size: "post", faces: "", draw: () => "" });
  assert.match(svg, /x="32"[^>]*direction="ltr"[^>]*>&lt;b&gt;</);
  assert.match(svg, /x="928"[^>]*direction="rtl"[^>]*>3 שרתים/);
});
