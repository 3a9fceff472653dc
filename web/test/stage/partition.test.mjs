/** Replicas stay put, sides keep their order, and a dragged node makes the partition that it promised. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { boxAround, overlap } from "../../pure/draw/place.js";
import { dropActs } from "../../pure/faults.js";
import { freePlayLink } from "../../pure/new-run.js";
import { dropAt } from "../../pure/partition/drag.js";
import { SideOrder } from "../../pure/partition/order.js";
import { placeNames, placePackets } from "../../pure/stage/draw-packets.js";
import { layersOf } from "../../pure/stage/layers.js";
import { layoutOf } from "../../pure/stage/layout.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { frameLayout } from "../../pure/stage/regions.js";
import { cutsOf, nodeNames, splitOf, splitText, walledSplitOf } from "../../pure/stage/sides.js";
import { targetSize } from "../../pure/stage/stage-motion.js";
import { inspect } from "./covered.mjs";
import { SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

const FREE = freePlayLink(211);
const OWN = { hasOwnClient: true, canSend: true };
const splitFrom = (text) => (text ? { sides: text.split("|").map((side) => side.match(/c?\d/g)), flow: "both" } : null);
const labelsOf = ({ draw }, size = SIZES.desktop) => inspect(draw(size), size).labels;

test("a random partition gets no wall, but a label", () => {
  const run = start("v=1&seed=7&replicas=5&faults=heavy");
  let partitions = 0;
  while (partitions < 5 && run.tick() < 20_000) {
    run.advance_ticks(50);
    const scene = sceneOf(run);
    assert.equal(walledSplitOf(scene.still), null);
    if (!splitOf(scene.still)) continue;
    partitions += 1;
    assert.equal(labelsOf(scene).filter((label) => / cannot send to | cut off from /.test(label)).length, 1);
  }
  assert.equal(partitions, 5);
});

test("neither a crash nor the visitor's first word rearranges the cluster", () => {
  assert.equal(walledSplitOf(sceneAt("v=1&act=10.cut.0-1_20.crash.2", 30).still), null);
  for (const size of Object.values(SIZES)) {
    const [before, after] = [false, true].map((isGuided) => layoutOf({ ...size, ...OWN, isGuided }, 3, 2, null).nodes);
    assert.deepEqual(after, before);
  }
});

test("a lower picture has the same arrangement", () => {
  const splits = { 3: ["", "0|12", "0c0|12"], 5: ["", "0|1234", "04|123"], 9: [""] };
  for (const [count, texts] of Object.entries(splits)) {
    for (const text of texts) {
      const shapeAt = (height) => {
        const { nodes } = layoutOf({ width: 1020, height, ...OWN }, Number(count), 2, splitFrom(text));
        const direction = (a, b) => ["x", "y"].map((axis) => Math.sign(Math.round(nodes[a][axis] - nodes[b][axis])) + 1);
        const sides = splitFrom(text.replace("c0", ""))?.sides ?? [nodeNames(Number(count))];
        return sides.map((side) => side.slice(1).map((node, index) => direction(node, side[index]))).join();
      };
      for (let height = 200; height < 640; height += 40) assert.equal(shapeAt(height), shapeAt(640), `${count}, ${text}, ${height}`);
    }
  }
});

test("sides do not swap when one outgrows the other, or after a rewind", () => {
  const order = new SideOrder();
  const shown = ["0|1234", "34|012", "", "34|012"].map((text) => order.arrange(splitFrom(text))?.sides[0].join(""));
  assert.deepEqual(shown, ["0", "012", undefined, "012"]);
  assert.equal(splitText(order.arrange({ ...splitFrom("34|012"), flow: "left" })), "R0 R1 R2 ← R3 R4 cut");
});

test("on a phone, five replicas and their clients have targets of 44 px that do not touch", () => {
  for (const text of ["", "0|1234", "0c0|1234", "04|123", "04c0|123c1"]) {
    const layout = layoutOf({ width: 390, height: 422, ...OWN }, 5, 2, splitFrom(text));
    assert.ok(layout.radius >= 22, `${text}: a radius of ${layout.radius}`);
    const boxes = [];
    for (const [node, centre] of Object.entries(layout.nodes)) {
      const { x, y } = targetSize(layout, node);
      const box = boxAround(centre, 2 * x + 0.5, 2 * y + 0.5);
      assert.ok(Math.min(x, y) >= 22 && !boxes.some((other) => overlap(box, other)), `${node} in ${text}`);
      boxes.push(box);
    }
  }
});

test("a dropped node is isolated, changes its side or rejoins", () => {
  const [run, order] = [start(FREE), new SideOrder()];
  const shown = () => order.arrange(walledSplitOf(sceneOf(run).still));
  const drag = (node, pointIn) => {
    const { frame, still } = sceneOf(run);
    const layout = frameLayout(SIZES.desktop, frame, shown());
    const drop = dropAt(layout, node, pointIn(layout), cutsOf(still));
    if (!drop) return "nothing";
    order.prefer(drop.split);
    for (const act of dropActs(frame, drop)) run.act(act);
    run.advance_ticks(1);
    return `${drop.label}: ${shown() ? splitText(shown()) : `${sceneOf(run).still.lanes.length} cuts`}`;
  };
  const by = (node, dx, dy = 0) => drag(node, ({ nodes }) => ({ x: nodes[node].x + dx, y: nodes[node].y + dy }));
  const onto = (node, other) => drag(node, ({ nodes }) => nodes[other]);
  const toWall = (node) => drag(node, ({ walls }) => ({ x: walls[0], y: 300 }));
  assert.deepEqual([by("1", 15), by("1", -100), onto("c1", "0")], ["nothing", "nothing", "nothing"]);
  assert.equal(by("c1", -40), "isolate C1: 6 cuts");
  assert.equal(onto("c1", "0"), "rejoin C1: 0 cuts");
  assert.equal(by("1", 100), "isolate R1: R0 R2 | R1");
  assert.equal(by("2", 60), "nothing", "short of the wall");
  assert.equal(onto("0", "1"), "move R0 to R1’s side: R2 | R0 R1");
  assert.equal(onto("c0", "2"), "move C0 to R2’s side: R2 C0 | R0 R1");
  assert.equal(by("1", 100), "isolate R1: R2 C0 | R0 | R1");
  assert.equal(toWall("c0"), "rejoin C0: R2 | R0 | R1");
  assert.equal(onto("1", "2"), "move R1 to R2’s side: R1 R2 | R0");
  assert.equal(onto("0", "2"), "rejoin R0: 0 cuts");
});

test("in a low window, no label covers an arrow of a view change", () => {
  const boxOf = (sprite) => boxAround(sprite, sprite.width - 1, sprite.height - 1);
  for (const replicas of [3, 5]) {
    const run = start(`${FREE}&replicas=${replicas}&act=100.crash.0`);
    let labelled = 0;
    for (run.advance_ticks(560); run.tick() < 660; run.advance_ticks(1)) {
      const { frame, still } = sceneOf(run, "", 0.5);
      const layout = frameLayout({ width: 900, height: 280, canSend: true }, frame, null);
      const { taken, decision } = layersOf(still, layout, PALETTES.light);
      const packets = placePackets(still.packets, layout, taken, still);
      const names = placeNames(packets, layout, taken).map(({ sprite }) => boxOf(sprite));
      for (const label of [...names, ...(decision ? [decision.box] : [])]) {
        assert.ok(!packets.some(({ sprite }) => overlap(label, boxOf(sprite))), `${replicas} replicas, tick ${run.tick()}`);
      }
      if (decision?.kind === "votes" || decision?.kind === "logs") labelled += names.length;
    }
    assert.ok(labelled > 3);
  }
});

test("the picture names its topic partition if there are several", () => {
  for (const size of Object.values(SIZES)) {
    for (const acts of ["", "&act=10.cut.0-12"]) {
      const isNamed = (count) => labelsOf(sceneAt(`${FREE}&partitions=${count}${acts}`, 50), size).includes("topic partition 0");
      assert.deepEqual([isNamed(1), isNamed(4)], [false, true]);
    }
  }
});
