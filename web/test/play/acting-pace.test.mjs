/** Auto waits for the visitor's next action. The real state layer plays on a clock that the test controls. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTING_PACE } from "../../state/pacing.js";

const FRAME_MS = 50;
const SECOND_TICKS = 100;

/** Opens a run, and returns it with `pass`, which plays real seconds and returns the ticks that went by. */
async function watch(context, link) {
  // The player drops ticks when a frame runs long, which would tie the result to the machine.
  context.mock.method(performance, "now", () => 0);
  const app = await openPage(link);
  let time = 0;
  const pass = async (seconds) => {
    await app.commands.idle();
    const from = app.store.state.run.shown.tick;
    for (let ms = 0; ms < seconds * 1000; ms += FRAME_MS) {
      time += FRAME_MS;
      app.commands.animate(time);
    }
    return app.store.state.run.shown.tick - from;
  };
  app.store.playback.play();
  return { app, pass };
}

const isSlow = (ticks, seconds) => ticks <= ACTING_PACE * seconds + 1;
const useTool = ({ tools }, name, ...nodes) => {
  tools.arm(name);
  for (const node of nodes) tools.pickNode(node);
};

test("three crashes within four real seconds land within one simulated second", async (context) => {
  for (const settings of ["seed=1", "load=0", "load=1&replicas=5", "replicas=9&clients=4", "faults=light&replicas=5"]) {
    const { app, pass } = await watch(context, `v=1&${settings}&at=200`);
    await pass(2);
    for (const replica of ["0", "1", "2"]) {
      useTool(app, "crash", replica);
      await pass(2);
    }
    const ticks = [...app.now.link().matchAll(/(\d+)\.crash\./g)].map(([, tick]) => Number(tick));
    assert.equal(ticks.length, 3, settings);
    assert.ok(ticks[2] - ticks[0] <= SECOND_TICKS, `${settings}: ${ticks}`);
  }
});

test("every kind of action holds Auto down for four seconds, and no longer", async (context) => {
  const actions = {
    card: ({ commands }) => commands.act("pause.0"),
    clog: (app) => useTool(app, "clog", "0", "1"),
    partition: ({ tools }) => tools.partition({ sides: [["0"], ["1", "2"]], flow: "both" }),
    heal: ({ tools }) => tools.heal(),
    setting: ({ commands }) => commands.actAs("change a setting", "set.retry.60"),
    host: ({ commands }) => commands.actAndFinishTick("kill.0"),
  };
  for (const [name, act] of Object.entries(actions)) {
    const { app, pass } = await watch(context, "v=1&load=0&at=200");
    await pass(1);
    await act(app);
    assert.ok(isSlow(await pass(4), 4), name);
    assert.equal(app.store.state.playback.isSkipping, false, name);
    assert.ok(!isSlow(await pass(3), 3), `${name}: Auto speeds up again`);
  }
});

test("an armed tool holds Auto down until it is cancelled", async (context) => {
  const { app, pass } = await watch(context, "v=1&act=200.crash.0&at=210");
  app.tools.arm("crash");
  const ticks = await pass(10);
  assert.ok(ticks > 50 && isSlow(ticks, 10), `${ticks} ticks`);
  app.tools.cancel();
  assert.ok((await pass(1)) > SECOND_TICKS);
});

test("the four seconds also pass while paused, and a seek does not start them", async (context) => {
  const { app, pass } = await watch(context, "v=1&at=200");
  app.store.playback.pause();
  await app.commands.act("crash.0");
  await pass(5);
  await app.commands.stepTicks(20);
  app.store.playback.play();
  assert.ok((await pass(1)) > SECOND_TICKS);
});

test("a chosen speed is left alone", async (context) => {
  const { app, pass } = await watch(context, "v=1&at=200");
  app.store.playback.setSpeed({ isAutoPace: false, pace: 100, skipsQuiet: false });
  await app.commands.act("crash.0");
  app.tools.arm("crash");
  assert.equal(await pass(2), 200);
});

test("a story keeps its speed until the reader acts", async (context) => {
  const story = "# Fast\n\nSettings: `load=0`\nSpeed: 1\n\n## Later\n\n    20000.crash.2\n\nThe end.\n";
  const { app, pass } = await watch(context, story);
  await pass(30);
  assert.ok(!isSlow(await pass(1), 1));
  app.tools.arm("crash");
  assert.ok(isSlow(await pass(2), 2));
  app.tools.cancel();
  assert.ok(!isSlow(await pass(1), 1));
});
