/** Tests the automatic playback speed against the real engine, without a browser. */

import assert from "node:assert/strict";
import { engine, QUICK } from "../e2e/person.mjs";
import { AUTO, clogTicksFor, speedIn, speedParameters } from "../pure/speed.js";
import { packetsOf } from "../sim/packets.js";
import { Player } from "../state/player.js";
import { Store } from "../state/store.js";
import { sized, sweep, test } from "./soak.mjs";

const { Playground } = await engine("pacing");
const FRAME_MS = 50;

/** Plays a run and returns the state at each animation frame. */
function watch(context, settings, seconds, actsOf = () => [], speed = AUTO, from = 300) {
  // The player drops ticks when a frame runs long, which would tie the result to the machine.
  context.mock.method(performance, "now", () => 0);
  const run = new Playground(`v=1&${settings}`);
  const sim = { advanceTicks: (ticks) => run.advance_ticks(ticks), milestones: (from) => run.milestones(from) };
  const store = new Store();
  const player = new Player(store);
  const read = (played) => {
    const frame = run.frame();
    player.observe(frame, played);
    store.run.set({ frame, shown: { tick: frame.tick, step: 0 }, packets: packetsOf(run.packets(), frame.groups) });
  };
  run.advance_ticks(from);
  read(null);
  store.playback.setSpeed(speed);
  store.playback.play();
  for (const act of actsOf(store.state)) run.act(act);
  return Array.from({ length: (seconds * 1000) / FRAME_MS }, (_, index) => {
    player.pass(player.passed((index + 1) * FRAME_MS));
    const due = player.due(FRAME_MS, null);
    if (due > 0) {
      player.play(sim, due, Number.POSITIVE_INFINITY);
      read(sim);
    }
    return store.state;
  });
}

const kindsIn = (states) => [...new Set(states.map(({ playback }) => playback.milestone?.kind).filter(Boolean))];

test("a failover shows every phase within 20 s, whatever the cluster, load and fault", (context) => {
  for (const [settings, act] of [
    ["seed=1", "crash.0"],
    ["seed=2&replicas=5&load=1", "crash.0"],
    ["replicas=9", "crash.0"],
    ["replicas=5&clients=3", "cut.0-1234"],
    [`${QUICK}&replicas=5`, "pause.0"],
  ]) {
    const states = watch(context, settings, 20, () => [act]);
    for (const kind of ["timeout", "votes", "do-view-change", "merge", "start-view", "first-commit"]) {
      assert.ok(
        states.filter(({ playback: { milestone } }) => milestone?.kind === kind).length * FRAME_MS >= 1500,
        `${settings}: ${kind} in ${kindsIn(states)}`,
      );
    }
  }
});

test("a second view change is brisk, and still says who became primary", (context) => {
  const states = watch(context, "replicas=5&load=1&act=310.crash.0_1100.crash.1", 60);
  const [first, second] = [1, 2].map((view) => states.filter(({ playback }) => playback.milestone?.view === view));
  assert.equal(kindsIn(first).length, 6);
  assert.deepEqual(kindsIn(second), ["start-view"]);
  assert.ok(second.length < first.length / 3, `${second.length} frames after ${first.length}`);
});

test("a restart slows down for recovery and repair", (context) => {
  assert.deepEqual(kindsIn(watch(context, "act=50.crash.2", 10, () => ["restart.2"])), ["recovery", "repair"]);
});

test("a run with random faults does not crawl", (context) => {
  const states = watch(context, `${QUICK}&faults=heavy&crash=0.005&restart=0.02`, 90).slice(600);
  const slow = states.filter(({ playback: { speed } }) => speed < 2).length / states.length;
  const ticks = states.at(-1).run.shown.tick - states[0].run.shown.tick;
  assert.ok(slow > 0.1 && slow < 0.45, `slow for ${slow} of the time`);
  assert.ok(ticks > 600, `${ticks} ticks in a minute`);
});

test("a clog ends within half a minute", (context) => {
  const slow = { isAutoPace: false, pace: 2, skipsQuiet: false };
  for (const [settings, speed] of [["seed=1"], ["load=1"], [QUICK], ["load=1", slow]]) {
    const states = watch(context, settings, 30, ({ playback, run }) => [`clog.0to1.${clogTicksFor({ ...playback, frame: run.frame })}`], speed);
    const clogged = states.map(({ run: { frame } }) => frame.links.some((link) => link.clogged));
    assert.ok(clogged.filter(Boolean).length * FRAME_MS > 3000 && !clogged.at(-1), settings);
  }
});

test("a fixed speed is kept, and measured", (context) => {
  const states = watch(context, QUICK, 5, () => ["crash.0"], { isAutoPace: false, pace: 20, skipsQuiet: false });
  assert.deepEqual([states.at(-1).run.shown.tick, Math.round(states.at(-1).playback.speed), kindsIn(states)], [400, 20, []]);
});

test("a speed survives a URL, and nonsense means automatic", () => {
  for (const speed of [AUTO, { isAutoPace: false, pace: 0.5, skipsQuiet: true }, { isAutoPace: false, pace: 7, skipsQuiet: false }]) {
    assert.deepEqual(speedIn(new URLSearchParams(speedParameters(speed))), speed);
  }
  const paces = ["2x", "0,5", "1e9", "auto", "-1", ""]
    .map((text) => speedIn(new URLSearchParams({ speed: text })))
    .map(({ isAutoPace, pace }) => isAutoPace || pace);
  assert.deepEqual(paces, [200, 50, 10_000, true, true, true]);
});

sweep("the first minute of chaos shows a failover, a partition and a recovery", (context) => {
  const seeds = sized(5, 20);
  const complete = Array.from({ length: seeds }, (_, seed) => {
    const states = watch(context, `seed=${seed}&faults=chaos`, 60, undefined, AUTO, 0);
    const shows = (kind) => states.some(({ playback: { milestone } }) => milestone?.kind === kind);
    return shows("start-view") && shows("recovery") && states.some(({ run: { frame } }) => frame.links.some(({ cut }) => cut));
  }).filter(Boolean).length;
  context.diagnostic(`${complete} of ${seeds} seeds`);
  assert.ok(complete >= 0.9 * seeds, `${complete}`);
});
