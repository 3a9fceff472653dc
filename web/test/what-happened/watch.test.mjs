/** Watch rests at each step, skips the waits, and ends with whatever else moves or changes the run. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { runLink } from "../../state/what-happened/shown.js";
import { at, MILK, VIOLATED } from "./runs.mjs";

const FRAME_MS = 100;

async function startWatching(link, isCalm = false) {
  const app = await openPage(link, { isCalm });
  const { steps } = await app.whatHappened.current();
  await app.commands.watch(steps, runLink(app.store.state));
  return { app, steps };
}

/** Plays frames until Watch ends. @returns {Promise<Map<number, number>>} for how many ms each tick was shown */
async function playToEnd({ store, commands }) {
  const shownMs = new Map();
  for (let time = FRAME_MS; store.state.whatHappened.watch; time += FRAME_MS) {
    assert.ok(time < 300_000, "it never ends");
    commands.animate(time);
    await commands.idle();
    const { tick } = store.state.run.shown;
    shownMs.set(tick, (shownMs.get(tick) ?? 0) + FRAME_MS);
  }
  return shownMs;
}

for (const [name, link, isCalm] of [
  ["a write", `${MILK}&at=100`, false],
  ["a write, with reduced motion", `${MILK}&at=923`, true],
  ["a violation that has not been reached", `${VIOLATED}&at=100`, false],
]) {
  test(`it rests at each step of ${name}, and pauses at the last`, async () => {
    const { app, steps } = await startWatching(link, isCalm);
    const shownMs = await playToEnd(app);
    const ticks = [...new Set(steps.map(({ tick }) => tick))];
    const rests = [...shownMs].filter(([, ms]) => ms >= 1500).map(([tick]) => tick);
    assert.deepEqual(rests, ticks);
    assert.ok(shownMs.size <= ticks.length * (isCalm ? 1 : 14), "the waits are skipped");
    assert.deepEqual(app.store.state.run.shown, at(ticks.at(-1)));
    assert.equal(app.store.state.playback.isPlaying, false);
  });
}

test("it rests for at most about nine seconds, however long a step is", async () => {
  const app = await openPage(`${MILK}&at=923`, { isCalm: true });
  const [first] = (await app.whatHappened.current()).steps;
  await app.commands.watch([{ ...first, text: "word ".repeat(100) }], runLink(app.store.state));
  const restedMs = (await playToEnd(app)).get(first.tick);
  assert.ok(restedMs >= 8000 && restedMs <= 10_000, `${restedMs} ms`);
});

test("a pause, a seek, an action and another run each end it", async () => {
  const inputs = [
    (commands) => commands.stopWatching(),
    (commands) => commands.togglePlay(),
    (commands) => commands.seek(at(10)),
    (commands) => commands.act("crash.2"),
    (commands) => commands.open("v=1&seed=2&at=5", { isCalm: true }),
  ];
  for (const input of inputs) {
    const { app } = await startWatching(`${MILK}&at=923`);
    assert.equal(app.store.state.whatHappened.watch.index, 0);
    await input(app.commands);
    assert.equal(app.store.state.whatHappened.watch, null, String(input));
  }
});
