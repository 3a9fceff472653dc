/** A figure with `adjust`: its curve against full replays, its poster and its options. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { test } from "node:test";
import { readAdjustOptions } from "../../pure/fault-edit/adjust.js";
import { gridValues, sliderGrid } from "../../pure/fault-edit/grid.js";
import { replayAdjusted } from "../../sim/adjusted.js";
import { Engine } from "../../sim/engine.js";
import { WorkerPool } from "../../sim/jobs.js";
import { renderPoster } from "../../sim/poster.js";
import { AdjustedRun } from "../../state/fault-edit/adjusted-run.js";

const engine = await Engine.make();
const CLUSTER = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const LINK = `${CLUSTER}&act=300.cut.0-12_720.join.0-12`;

/** Of a run with a full recording, from a URL that is written here. */
function outcomeOf(link, ticks) {
  return engine.use((glue) => {
    const run = new glue.Playground(link);
    run.advance_ticks(ticks);
    const outcome = run.run_outcome("");
    run.free();
    return outcome;
  });
}

function posterWords(query, link = LINK) {
  const options = new URLSearchParams(`${query}&width=680&theme=light`);
  const svg = engine.use((glue) => renderPoster(glue, { link, at: null, story: null }, options, ""));
  return { svg, words: [...svg.matchAll(/<text[^>]*>([^<]+)</g)].map(([, words]) => words) };
}

const CASES = {
  "300.length=4s..4.8s": (value) => `${CLUSTER}&act=300.cut.0-12_${300 + value}.join.0-12`,
  "300.start=2.9s..3.2s": (value) => `${CLUSTER}&act=${value}.cut.0-12_${value + 420}.join.0-12`,
  "heartbeat-wait=1s..6s": (value) => `${LINK}&heartbeat-wait=${value}`,
  "loss=0..0.002%": (value) => `${LINK}&loss=${(value / 1e6).toFixed(6)}`,
};

for (const [adjust, linkAt] of Object.entries(CASES)) {
  test(`every point of ${adjust} is a full replay, in the figure and in its poster`, async () => {
    const options = readAdjustOptions(new URLSearchParams({ adjust, to: "1100" }));
    const run = new AdjustedRun(LINK, options, () => {}, new WorkerPool(async () => null));
    while (run.isBusy) await sleep(5);
    assert.equal(run.error, "");
    const { points, slider } = run.shown;
    assert.deepEqual([points[0].value, points.at(-1).value], [slider.min, slider.max]);
    for (const { value, outcome } of points) assert.deepEqual(outcome, outcomeOf(linkAt(value), 1100), `at ${value}`);
    const poster = engine.use((glue) => replayAdjusted(glue, LINK, options));
    assert.deepEqual([poster.points, poster.replay], [points, run.shown.replay]);

    for (const value of [slider.min, slider.min + 7, slider.max + 50]) run.moveTo(value);
    while (run.shown.replay.value !== slider.max) await sleep(5);
    assert.deepEqual(run.shown.replay.outcome, outcomeOf(linkAt(slider.max), 1100));
    assert.deepEqual(outcomeOf(run.link, 1100), run.shown.replay.outcome);
    run.close();
  });
}

test("a curve has both ends of its range, and at most about 100 values", () => {
  for (const [min, max] of [
    [10, 1000],
    [1, 2],
    [33, 777],
    [0, 1_000_000],
    [59_901, 60_000],
  ]) {
    const values = gridValues(sliderGrid({ min, max, unit: "ticks" }));
    assert.deepEqual([values[0], values.at(-1)], [min, max]);
    assert.ok(values.length <= 102 && values.every((value, index) => index === 0 || value > values[index - 1]), `${values}`);
  }
});

test("a poster has the sentence and the curve of its measure", () => {
  const { wait, writes, replies } = outcomeOf(LINK, 1500);
  const { svg, words } = posterWords("adjust=300.length=0.1s..10s&to=1500");
  assert.ok(words.includes(`Partition of 4.2 s: the longest wait is ${wait / 100} s.`), `${words}`);
  assert.ok(words.includes(`In 15 s: no view change, no ops lost and ${writes} writes acknowledged.`), `${words}`);
  assert.ok(/<path[^>]* class="values"/.exec(svg)[0].split("H").length > 100);
  const throughput = posterWords("adjust=retry=0.4s..0.5s&to=1500&measure=Throughput").words;
  assert.ok(throughput.includes(`Client timeout of 500 ms: ${(replies / 15).toFixed(1)} replies per second.`), `${throughput}`);
});

test("a poster names the faults, and the timeout that expired in the outage", () => {
  const text = (query, link) => posterWords(query, link).words.join(" ");
  assert.match(text("adjust=300.length=4s..4.2s&to=1500"), /R0 cut from R1, R2 for 4\.2 s\..*In the outage: R0 waited 3\.6 s for its next resend/);
  assert.match(text("adjust=300.length=7s..7.1s&to=1500"), /In the outage: R2 waited 5 s for a heartbeat from R0/);
  const pauses = `${CLUSTER}&act=100.pause.0_150.resume.0_500.pause.0_550.resume.0`;
  assert.match(text("adjust=retry=0.4s..0.5s&to=900", pauses), /R0 paused twice for 500 ms, each time as the primary\..*Only a wait of over [\d.]+ s is drawn/);
  const longer = `${CLUSTER}&act=100.pause.0_400.resume.0_900.pause.0_1200.resume.0`;
  assert.match(
    text("adjust=heartbeat-wait=4.9s..5s&to=1500", longer),
    /The longest outage lasted from a request \d+ ms (before|after) the fault began until \d+ ms after it ended/,
  );
  assert.match(text("adjust=heartbeat-wait=1.9s..2s&to=1500", longer), /R0 paused twice for 3 s, once as the primary and once as a backup/);
  const short = `${CLUSTER}&act=100.pause.0_250.resume.0_700.pause.0_850.resume.0`;
  assert.match(text("adjust=retry=0.4s..0.5s&to=1200", short), /At least 2 requests still stalled, for (2\.9|3)[\d.]* s in all/);
  const inTurn = `${CLUSTER}&act=100.pause.0_400.resume.0_900.pause.1_1200.resume.1`;
  assert.match(text("adjust=heartbeat-wait=1.9s..2s&to=1500", inTurn), /R0 and R1 paused in turn for 3 s, each time as the primary/);
});

test("a wrong option is an error that names it", () => {
  const adjust = "adjust=retry=1s..2s";
  const mistakes = {
    [adjust]: /needs the last tick/,
    [`${adjust}&to=900&vary=replicas=3,5`]: /combined with vary/,
    [`${adjust}&to=900&measure=availability`]: /no measure "availability".*longest_wait/,
    [`${adjust}&to=900&from=900`]: /after from/,
    [`${adjust}&to=70000`]: /at most tick 60000/,
    "adjust=301.length=1s..2s&to=900": /expected 300\.length/,
  };
  for (const [query, message] of Object.entries(mistakes)) assert.throws(() => posterWords(query), message, query);
});
