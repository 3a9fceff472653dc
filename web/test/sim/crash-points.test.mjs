/** Runs the crash point job as the page's workers would, in the calling thread. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine, replayer } from "../../e2e/person.mjs";

const { Errand } = await engine("crash-points");
const COMMIT = { kind: "crash-points", run: "v=1&load=0&do=0.warm.1_200.write.c0", from: 200, to: 300, together: false, first: 0, step: 1 };

/** Runs a job to its end, one step at a time. */
function finish(order) {
  const [job, reports] = [new Errand(order), []];
  while (!job.go_on(0, (report) => reports.push(report)));
  job.free();
  assert.deepEqual([reports[0].kind, reports.at(-1).kind], ["crash-points-listed", "over"]);
  return { ...reports[0], results: reports.flatMap((report) => report.results ?? []) };
}

test("workers share the cases, and each case's URL replays it", async () => {
  const workers = [0, 1].map((first) => finish({ ...COMMIT, first, step: 2 }));
  const [{ operations, cases }] = workers;
  assert.deepEqual([...new Set(operations.map(({ replica }) => replica))].sort(), [0, 1, 2]);
  const results = workers.flatMap((worker) => worker.results).sort((one, other) => one.case - other.case);
  assert.deepEqual(
    results.map((result) => result.case),
    [...Array(cases).keys()],
  );
  assert.deepEqual([...new Set(results.map(({ crash }) => crash))], ["none", "kill", "power-cut", "torn-power-cut"]);
  const hashOf = await replayer();
  for (const { verdict, link } of results) {
    assert.equal(verdict, "converged", link);
    assert.equal(hashOf(link), new URLSearchParams(link).get("hash"), link);
  }
});

test("all replicas can crash together", () => {
  const [, ...crashes] = finish({ ...COMMIT, together: true }).results;
  assert.deepEqual([...new Set(crashes.map(({ replicas }) => replicas.join()))], ["0,1,2"]);
});

test("an empty range of ticks is refused", () => {
  assert.throws(() => new Errand({ ...COMMIT, to: 199 }), /200 to 199; expected a range of ticks/);
});
