/** The watchdog of worker jobs, with a fake worker and mock timers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { trapText, WorkerPool } from "../../sim/jobs.js";
import { Fuzzer, seedResult } from "../../state/analysis/fuzzer.js";
import { JobsSlice } from "../../state/slices/jobs.js";

const LIMIT_SECONDS = 15;
const ticking = (seed, tick, link = null) => ({ kind: "ticking", seed, tick, link });

async function startJob(t) {
  t.mock.timers.enable({ apis: ["setInterval"] });
  globalThis.document = { hidden: false };
  const worker = { isTerminated: false, postMessage() {}, terminate: () => (worker.isTerminated = true) };
  const [pool, reports] = [new WorkerPool(async () => worker), []];
  pool.start({ kind: "sweep" }, (report) => reports.push(report));
  await new Promise(setImmediate);
  const wait = (seconds) => {
    for (let second = 0; second < seconds; second++) t.mock.timers.tick(1000);
  };
  return { pool, worker, reports, wait, send: (data) => worker.onmessage({ data }) };
}

test("a silent worker is terminated, and reported once with its last position", async (t) => {
  const { pool, worker, reports, wait, send } = await startJob(t);
  send(ticking("7", 1, "v=1&seed=7"));
  send(ticking("7", 2));
  wait(LIMIT_SECONDS - 1);
  assert.deepEqual(reports, []);
  wait(100);
  assert.deepEqual(reports, [{ kind: "trapped", isHang: true, position: { seed: "7", tick: 2, link: "v=1&seed=7" } }]);
  assert.ok(worker.isTerminated && !pool.isBusy);
  assert.match(trapText(reports[0], "while shrinking"), /^The engine hung while shrinking in seed 7\./);
});

test("a slow worker, a hidden page and the linearizability search are no hang", async (t) => {
  const { worker, reports, wait, send } = await startJob(t);
  for (let tick = 1; tick < 10; tick++) {
    send(ticking("7", tick));
    wait(LIMIT_SECONDS - 1);
  }
  document.hidden = true;
  wait(3600);
  document.hidden = false;
  wait(LIMIT_SECONDS - 1);
  send({ kind: "linearizing" });
  wait(3600);
  assert.deepEqual([reports, worker.isTerminated], [[], false]);
  send(ticking("8", 1));
  wait(LIMIT_SECONDS);
  assert.equal(reports[0].position.seed, "8");
});

test("fuzzing retries a hang, gives a command in place of a link that would freeze the page, and continues", (t) => {
  const started = [];
  t.mock.method(WorkerPool.prototype, "start", (order, report) => started.push({ order, report }));
  const jobs = new JobsSlice(() => {});
  const store = { jobs, notices: { say() {} }, state: { jobs: { selected: {} } } };
  const plan = { run: "v=1", mutations: [], isAll: true, first: 7, seeds: 1, ticks: 100 };
  new Fuzzer(store, { get() {} }).start("sweep", plan);
  const trap = (link) => ({ kind: "trapped", isHang: true, position: { seed: "7", tick: 40, link } });
  const hang = (link) => started.at(-1).report(trap(link));
  hang(null);
  assert.deepEqual(jobs.value.sweep.found, []);
  hang("v=1&seed=7&act=30.crash.0");
  const [{ seed, verdict }] = jobs.value.sweep.found;
  assert.deepEqual([seed, verdict], [7, "engine-fault"]);
  const { link, text } = seedResult(jobs.value.sweep, 7);
  assert.equal(link, "");
  assert.match(text, /hung in seed 7.*: workload-fuzz replay --link 'v=1&seed=7&act=30.crash.0&at=40'$/);
  assert.deepEqual(
    started.map(({ order }) => [order.first, order.isSingle]),
    [
      [7, false],
      [7, true],
      [8, false],
    ],
  );
});
