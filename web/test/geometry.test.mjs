/** Where things stand on the stage. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { arcPath, behindObstacle, curveOf, leftOf, OBSTACLE, packetPoint, placeName, placeOf, pointOn, progressOf, takenBoxes } from "../pure/stage/geometry.js";
import { layoutOf } from "../pure/stage/layout.js";
import { isClient, nodeNames, sideOf } from "../pure/stage/sides.js";
import { distance } from "../pure/stage/stage-motion.js";

const DESKTOP = { width: 900, height: 560 };
const PHONE = { width: 390, height: 338 };
const SIZES = [DESKTOP, PHONE, { width: 390, height: 185 }, { width: 888, height: 275 }, { width: 1400, height: 700 }, { width: 264, height: 176 }];

/** @param {number} count @param {number} left @returns {import("../pure/stage/sides.js").Split} */
const splitAt = (count, left) => ({ sides: [nodeNames(left), nodeNames(count).slice(left)], flow: "both" });

test("nodes stay inside the stage and their region, and never overlap", () => {
  for (const size of SIZES) {
    for (let count = 1; count <= 9; count += 1) {
      for (const clients of [1, 2, 8]) {
        for (let left = 0; left <= count / 2; left += 1) {
          const { nodes, radius, client, regions, split } = layoutOf(size, count, clients, left === 0 ? null : splitAt(count, left));
          const boxes = Object.entries(nodes).map(([name, centre]) => ({ name, ...centre, half: isClient(name) ? client : { x: radius, y: radius } }));
          assert.equal(boxes.length, count + clients);
          boxes.forEach(({ name, x, y, half }, index) => {
            const where = JSON.stringify({ size, count, clients, left, name });
            const area = regions[sideOf(split, name)] ?? { x: 0, y: 0, ...size };
            assert.ok(x - half.x >= area.x && x + half.x <= area.x + area.width && y - half.y >= area.y && y + half.y <= area.y + area.height, where);
            for (const other of boxes.slice(0, index)) assert.ok(Math.abs(x - other.x) > half.x + other.half.x || Math.abs(y - other.y) > half.y + other.half.y, where);
          });
        }
      }
    }
  }
});

test("a client's link never runs behind another replica", () => {
  for (const size of [DESKTOP, PHONE, { width: 920, height: 290 }]) {
    for (const count of [3, 5]) {
      const layout = layoutOf(size, count, 1, null);
      for (const target of nodeNames(count)) {
        for (let part = 0; part <= 1; part += 0.02) {
          const point = pointOn(curveOf(layout, "c0", target), part);
          for (const other of nodeNames(count)) assert.ok(distance(point, placeOf(layout, other)) > layout.radius, `${size.width}: to R${target} behind R${other} of ${count}`);
        }
      }
    }
  }
});

test("the two directions of a link have separate lanes", () => {
  const layout = layoutOf(DESKTOP, 3, 1, null);
  assert.ok(distance(packetPoint(layout, "0", "1", 0.5), packetPoint(layout, "1", "0", 0.5)) > 7);
});

test("a packet leaves when sent and arrives when due", () => {
  assert.equal(progressOf(10, 14, 10), 0);
  assert.equal(progressOf(10, 14, 12), 0.5);
  assert.equal(progressOf(10, 14, 99), 1);
  assert.equal(progressOf(10, 10, 10), 1);
});

test("what waits stands before the obstacle, one behind the other", () => {
  const first = behindObstacle(1, true, 0);
  const second = behindObstacle(1, true, 1);
  assert.ok(first < OBSTACLE && second < first);
  assert.equal(behindObstacle(0.9, false, 3), 0.9);
});

test("packets stop at the wall, from either side", () => {
  const layout = layoutOf(DESKTOP, 5, 1, splitAt(5, 2));
  for (const { x } of [packetPoint(layout, "0", "3", OBSTACLE), packetPoint(layout, "3", "0", OBSTACLE)]) assert.ok(Math.abs(x - (layout.walls[0] ?? 0)) < 1);
});

test("a drawn line splits the ring", () => {
  assert.deepEqual(leftOf(layoutOf(DESKTOP, 3, 1, null), { x: 0, y: 280 }, { x: 900, y: 280 }), ["0"]);
});

test("an arc of everything is no point", () => {
  for (const radius of [10, 30, 50]) {
    const [, start, end] = /M(\S+ \S+?)A.* 1 1 (.*)$/.exec(arcPath({ x: 100, y: 100 }, radius, 1)) ?? [];
    assert.ok(start);
    assert.notEqual(start, end, `a whole circle of ${radius} is drawn`);
  }
});

test("a packet's name never covers a replica's number or role, a client or another name, and stays on its side", () => {
  const layout = layoutOf(DESKTOP, 3, 2, null);
  const size = { width: 84, height: 15 };
  let named = 0;
  for (const [from, to] of /** @type {const} */ ([["0", "1"], ["1", "0"], ["2", "0"], ["c0", "0"], ["0", "c1"], ["1", "2"]])) {
    /** @type {number | undefined} */
    let side;
    for (let step = 0; step <= 40; step += 1) {
      const taken = takenBoxes(layout);
      const place = placeName(layout, taken, { ...packetPoint(layout, from, to, step / 40), reach: 11 }, size, side);
      if (!place) continue;
      named += 1;
      const { box } = place;
      for (const { x, y } of nodeNames(3).map((name) => placeOf(layout, name))) {
        const nearest = Math.hypot(Math.max(box.left - x, 0, x - box.right), Math.max(box.top - y, 0, y - box.bottom));
        assert.ok(nearest > layout.radius, `${from} to ${to}, ${step}: ${nearest} from a replica`);
      }
      const again = placeName(layout, [...taken, box], { ...packetPoint(layout, from, to, step / 40), reach: 11 }, size, side);
      assert.notDeepEqual(again?.box, box, "two names have two places");
      if (side !== undefined && placeName(layout, taken, { ...packetPoint(layout, from, to, step / 40), reach: 11 }, size, side)?.side === side) {
        assert.equal(place.side, side);
      }
      side = place.side;
    }
  }
  assert.ok(named > 100, `${named} of 246 places have room`);
});
