/** The own client's box in every layout, and its write in images and posters. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { freePlayLink, newRunLink } from "../../pure/new-run.js";
import { captionedStill, detailedPictureOf, pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { clientSize } from "../../pure/stage/areas.js";
import { layoutOf } from "../../pure/stage/layout.js";
import { isClient, nodeNames } from "../../pure/stage/sides.js";
import { SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

const stillIn = (frame) => captionedStill(frame, [], frame.tick, { marks: null });

/** @param {import("../../pure/stage/layout.js").Layout} layout @param {string} what */
function assertOwnBoxIsClear(layout, what) {
  const { c0: centre, ...others } = layout.nodes;
  const { own, radius, width, height } = layout;
  assert.ok(centre.x >= own.x && centre.x + own.x <= width && centre.y >= own.y, what);
  for (const [name, { x, y }] of Object.entries(others)) {
    const half = isClient(name) ? clientSize(layout, name) : { x: radius, y: radius };
    assert.ok(Math.abs(x - centre.x) >= own.x + half.x || Math.abs(y - centre.y) >= own.y + half.y, `${name}: ${what}`);
    assert.ok(x > 0 && x < width && y > 0 && y < height, `${name} is outside: ${what}`);
  }
}

test("the box covers no node, on either side of a partition or on neither", () => {
  for (const size of [...Object.values(SIZES), { width: 390, height: 215 }]) {
    for (const replicas of [2, 3, 5, 9]) {
      const [first, ...rest] = nodeNames(replicas);
      const splits = [null, [[first], rest], [[first, "c0"], rest], [[first], [...rest, "c0", "c1"]]];
      for (const sides of splits) {
        for (const clients of [2, 8]) {
          const options = { ...size, hasOwnClient: true, canSend: true, isGuided: clients === 2 };
          const layout = layoutOf(options, replicas, clients, sides && { sides, flow: "both" });
          assertOwnBoxIsClear(layout, JSON.stringify([size, replicas, clients, sides]));
        }
      }
    }
  }
});

test("the old primary's tile shows the truncation, whether it comes before the retry, after it or by state transfer", () => {
  for (const heal of [700, 730, 760, 820, 3000]) {
    const run = start(`${freePlayLink(heal)}&act=100.cut.0c0-12_120.send.c0.hi_${heal}.heal`);
    run.advance_ticks(heal - 1);
    const tiles = () => stillIn(sceneOf(run).frame).subject.tiles.map(({ word, status }) => `${word} ${status}`.trim());
    assert.match(tiles().join(), /^hi on disk(,no “hi”( other op \d+)?){2}$/);
    const seen = new Set();
    for (let ticks = 0; ticks < 400 && !seen.has("hi committed"); ticks += 1) {
      run.advance_ticks(1);
      seen.add(tiles()[0]);
    }
    assert.ok(seen.has("hi truncated") && seen.has("hi committed"), `healed at ${heal}: ${[...seen]}`);
    run.free();
  }
});

test("an image and a poster have the box and the tiles, with the word as text", () => {
  const { frame } = sceneAt(`${freePlayLink(1)}&act=100.cut.0c0-12_120.send.c0.hex.3c623e`, 160);
  const [still, form] = [stillIn(frame), { ...SIZES.desktop, look: "light" }];
  for (const svg of [detailedPictureOf(frame, still, form), pictureOf(readStill(codeOf(still)), form)]) {
    for (const text of ["Your client", "“&#60;b&#62;” waiting 0.40 s", "on disk"]) assert.ok(svg.includes(text), text);
    assert.ok(!svg.includes("<b>"));
  }
});

test("a new seed or profile keeps the own client, except for swarm, and never adds one", () => {
  for (const changes of [{ seed: 9 }, { faults: "heavy" }, { faults: "chaos" }]) {
    assert.match(newRunLink(freePlayLink(1), changes), /clients=2&own-client=yes/);
  }
  assert.doesNotMatch(newRunLink(freePlayLink(1), { faults: "swarm" }), /client/);
  assert.doesNotMatch(newRunLink("v=1&faults=chaos", { faults: "none" }), /client/);
});
