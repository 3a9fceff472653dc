/** Checks the page's preview of regions against the engine, and the layout of regions. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";
import { partitionActs, partitionPresets } from "../pure/faults.js";
import { newRunLink } from "../pure/new-run.js";
import { detailedPictureOf } from "../pure/share/picture.js";
import { clusterOf } from "../pure/share/still.js";
import { lettersOf } from "../pure/stage/deployment.js";
import { frameLayout, nodesIn, regionActions, regionOf } from "../pure/stage/regions.js";
import { withCacheFaults } from "../sim/frames.js";

const { Playground } = await engine("deployment");

function frameOf(settings, ticks = 0) {
  const run = new Playground(`v=1&${settings}`);
  run.advance_ticks(ticks);
  const frame = withCacheFaults(run.frame());
  run.free();
  return frame;
}

test("the form previews the regions that the engine will use", () => {
  for (const placement of ["2", "3", "bba", "c"]) {
    const frame = frameOf(`replicas=7&regions=${placement}`);
    assert.deepEqual(
      lettersOf(placement, 7),
      frame.replicas.map(({ id }) => regionOf(frame, `${id}`).name.toLowerCase()),
    );
  }
});

test("every node lies in the box of its region, down to the size of a small embed", () => {
  for (const settings of ["regions=2", "regions=3&replicas=9&clients=8&client-regions=3", "client-regions=b", "regions=aaaab&replicas=5&client-regions=c"]) {
    const frame = frameOf(settings);
    for (const size of [
      { width: 900, height: 480 },
      { width: 390, height: 260 },
      { width: 320, height: 180 },
    ]) {
      const { nodes, regions } = frameLayout(size, frame, null);
      for (const [index, { x, y, width, height }] of regions.entries()) {
        for (const name of nodesIn(frame.regions[index])) {
          const node = nodes[name];
          assert.ok(node.x > x && node.x < x + width && node.y > y && node.y < y + height, `${name} of ${settings} at ${size.width}`);
        }
      }
    }
  }
});

test("a failed region is drawn as down and can be restored, and a region can be isolated", () => {
  const frame = frameOf("regions=3&region-latency=4-7-10&act=5.fail-region.b", 9);
  assert.deepEqual(
    regionActions(frame).map(({ act }) => act),
    ["fail-region.a", "fail-region.b.off", "fail-region.c"],
  );
  assert.match(detailedPictureOf(frame, clusterOf(frame), { width: 600, height: 340, look: "light" }), />Region A<.*>B 40 ms · C 70 ms<.*>Region B down</);
  assert.deepEqual(partitionActs(frame, partitionPresets(frame).at(-1).split), ["cut.0c0-12"]);
});

test("switching to swarm keeps the deployment, and the cluster size that its quorums are for", () => {
  assert.equal(newRunLink("v=1&loss=0.1&regions=2&replication-quorum=2", { faults: "swarm" }), "v=1&regions=2&replication-quorum=2&replicas=3&faults=swarm-4");
});
