/** The executor's lanes, from real schedules. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { drawLanes } from "../../pure/executor/draw.js";
import { lanesOf, traced, windowAround } from "../../pure/executor/lanes.js";
import { PALETTES } from "../../pure/stage/palette.js";

const { Playground } = await engine("lanes");

function trace(link, first, last) {
  const run = new Playground(link);
  run.advance_ticks(first - 1);
  return Array.from({ length: last - first + 1 }, () => traced(run.trace_tick(), run.frame()));
}

const draw = (link, first, last) =>
  drawLanes(lanesOf(trace(link, first, last)), { width: 700, height: 400, colours: PALETTES.light, now: last, hasPhases: true });

test("under heavy faults, every poll is on one lane of its replica, and no lane has two tasks at once", () => {
  for (let seed = 1; seed <= 12; seed += 1) {
    const schedules = trace(`v=1&seed=${seed}&faults=chaos&load=1&clients=4&shards=${1 + (seed % 3)}&cluster-crash=0.05`, 300, 700);
    const { lanes, places } = lanesOf(schedules);
    const drawn = lanes.flatMap(({ replica, polls }) => polls.map(({ place }) => `${place} R${replica}`));
    const polled = places.flatMap(({ moment: { poll } }, place) => (poll ? `${place} R${poll.task.replica}` : []));
    assert.deepEqual(drawn.sort(), polled.sort(), `seed ${seed}`);
    for (const { states } of lanes) assert.ok(states.slice(1).every(({ from }, index) => states[index].until !== null && states[index].until <= from));
  }
});

test("a queued message is a lost wakeup only if the checker says so", () => {
  assert.match(draw("v=1&story=a54&mutations=M45", 1, 4), /lost wakeup/);
  const paused = draw("v=1&load=0&delay-mean=1&act=59.pause.0_60.send.c0.hi", 61, 64);
  assert.match(paused, /\d in inbox/);
  assert.doesNotMatch(paused, /lost wakeup/);
});

test("a replica that was down before the first tick is drawn as down, until it restarts", () => {
  const { downs } = lanesOf(trace("v=1&load=0&act=20.crash.1_32.restart.1", 30, 33));
  assert.deepEqual(
    downs.map(({ replica, from, until, dropped }) => [replica, from, until > 0, dropped]),
    [[1, 0, true, null]],
  );
});

test("the window fills up from the start of its range, and then follows", () => {
  const windows = [60, 63, 70].map((now) => windowAround(now, { from: 60, to: 90 }).join());
  assert.deepEqual([...windows, windowAround(0, { from: 0, to: 2 }).join()], ["60,63", "60,63", "67,70", "1,2"]);
});
