/** “Plant a bug” with the real state layer: the failure that it picks, and its replay without the bug. */

import assert from "node:assert/strict";
import { BUGS, bugRun, CLUSTER, hasHarm, isClearExample } from "../../pure/bugs/ladder.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { sized, sweep, test } from "../soak.mjs";
import { openPage } from "../state/node-page.mjs";
import { failuresOf } from "./find.mjs";

const { WorkerPool } = await import("../../sim/jobs.js");
const { replayRun } = await import("../../sim/replay.js");
const { whatHappenedIn } = await import("../../sim/what-happened.js");
const { Examiner, lastTick } = await import("../../state/analysis/examiner.js");
const { Planter } = await import("../../state/analysis/planter.js");
const { withoutBug } = await import("../../state/analysis/without-bug.js");

// The engine reads the clock only in a window or a worker. Without one, a search would never yield.
globalThis.Window = { [Symbol.hasInstance]: (value) => value === globalThis };
// Two cores give each job one worker.
Object.defineProperty(globalThis, "navigator", { value: { hardwareConcurrency: 2 } });

/** Runs every job on this thread until the test ends. */
function useNoWorkers(t) {
  const pools = new Map();
  for (const name of ["start", "cancel"]) {
    const method = WorkerPool.prototype[name];
    t.mock.method(WorkerPool.prototype, name, function (...input) {
      if (!pools.has(this)) pools.set(this, new WorkerPool(async () => null));
      return method.apply(pools.get(this), input);
    });
  }
}

/** Resolves once the app's jobs satisfy `isDone`. */
function until({ store }, isDone) {
  return new Promise((resolve) => {
    const unsubscribe = store.subscribe(() => {
      if (!isDone(store.state.jobs)) return;
      unsubscribe();
      resolve(store.state.jobs);
    });
  });
}

/** Plants a bug, and stops the search once a failure is compared. */
async function plant(bug, first) {
  const app = await openPage("v=1");
  const planter = app.jobs.get(Planter);
  planter.follow(false);
  planter.plant(bug, first);
  const jobs = await until(app, ({ comparison, plantedSweep }) => {
    return (comparison?.fixed || comparison?.error) && !plantedSweep.isChoosing;
  });
  planter.stop();
  assert.equal(jobs.comparison.error, "");
  return { app, planter, ...jobs.comparison, selected: jobs.selected.bug };
}

const violationsOf = async (run) => (await replayRun(run.link, lastTick(run), () => true)).frame().violations;
const kindsOf = ({ steps }) => steps.flatMap(({ sentences }) => sentences.map(({ kind }) => kind));
const told = async (link, question) => ({ link, result: await whatHappenedIn(link, lastTick({ link }), { question }) });

for (const bug of BUGS) {
  sweep(`${bug.id}: the failure shows its harm, and is compared with the same request`, async (t) => {
    useNoWorkers(t);
    for (let range = 0; range < sized(1, 20); range += 1) {
      const { broken, fixed, selected } = await plant(bug.id, 1 + 1000 * range);
      const { link, result } = broken;
      assert.ok(bug.invariants.includes(result.subject) && result.is_harm, link);
      assert.ok(kindsOf(result).includes("decision") && kindsOf(result).includes("harm"), link);
      const violation = (await violationsOf(broken)).find(({ property }) => property === result.subject);
      assert.equal(violation?.tick, result.steps.at(-1).tick, link);
      assert.equal(valueIn(link, "clients"), valueIn(selected.link, "clients"), "the cluster is not shrunk");

      assert.deepEqual([valueIn(fixed.link, "act"), valueIn(fixed.link, "mutations")], [valueIn(link, "act"), null]);
      assert.deepEqual([await violationsOf(fixed), fixed.result.is_harm], [[], false], fixed.link);
      assert.match(fixed.result.subject, /^request\./, fixed.link);
      assert.equal(fixed.result.request.client, result.request.client, fixed.link);
      assert.ok(!kindsOf(fixed.result).includes("decision"), fixed.link);
    }
  });
}

test("a rule without a preset is compared too, and the comparison follows the selection", async (t) => {
  useNoWorkers(t);
  const { app, planter, broken, fixed, selected } = await plant("M40", 1);
  assert.deepEqual([broken.link, broken.result.subject], [selected.reproduction.link, selected.invariant]);
  assert.deepEqual([await violationsOf(fixed), fixed.result.is_harm], [[], false]);
  app.store.jobs.watchPlanted({ side: "fixed", start: 0 });
  const changed = until(app, ({ comparison }) => comparison === null);
  void app.jobs.get(Examiner).select("bug", null);
  await changed;
  planter.stop();
});

test("a failure without an invariant is shown only until a violation is found", async (t) => {
  t.mock.method(WorkerPool.prototype, "start", () => {});
  const app = await openPage("v=1");
  const planter = app.jobs.get(Planter);
  planter.follow(false);
  planter.plant("M40", 1);
  const stall = { seed: 1, property: null, words: "", tick: 5, link: "v=1&seed=1&at=5" };
  const violation = { ...stall, seed: 2, property: ["I13", ""], link: "v=1&seed=2&at=5" };
  const selectedAfter = async (found) => {
    app.store.jobs.update("plantedSweep", { found });
    await new Promise(setImmediate);
    return app.store.state.jobs.selected.bug?.number;
  };
  assert.deepEqual([await selectedAfter([stall]), await selectedAfter([stall, violation])], [1, 2]);
  planter.stop();
});

test("a failure without an invariant is compared as it is, since it cannot be shrunk", async (t) => {
  t.mock.method(WorkerPool.prototype, "start", () => {});
  const app = await openPage("v=1");
  const planter = app.jobs.get(Planter);
  planter.follow(false);
  planter.plant("M40", 1);
  const link = "v=1&seed=1&mutations=M40&act=20.crash.0_20.crash.1&at=400";
  app.store.jobs.update("plantedSweep", { found: [{ seed: 1, property: null, words: "", tick: 400, link }] });
  const { comparison } = await until(app, ({ comparison }) => comparison?.fixed || comparison?.error);
  planter.stop();
  assert.deepEqual([comparison.broken.link, comparison.error], [link, ""]);
  assert.equal(valueIn(comparison.fixed.link, "act"), valueIn(link, "act"));
});

const RETRIED = `${CLUSTER}&seed=1&mutations=M23&act=58.drop.0toc0.3&at=232`;

test("a search's failure is told again after its shrinking is stopped", { timeout: 60_000 }, async (t) => {
  t.mock.method(WorkerPool.prototype, "start", () => {});
  const app = await openPage("v=1");
  const examiner = app.jobs.get(Examiner);
  await examiner.select("search", { name: "the result", link: RETRIED, hasFailed: true, invariant: "I5" });
  const { whatHappened } = app.store.state.jobs.selected.search;
  void examiner.shrink("search");
  examiner.stopShrinking("search");
  const { selected } = await until(app, (jobs) => jobs.selected.search.whatHappened);
  assert.deepEqual(selected.search.whatHappened, whatHappened);
});

test("without the bug, the run goes on until a retry is answered", async () => {
  const failure = await told(`${CLUSTER}&seed=17&mutations=M25&act=151.cut.0-12&at=204`, "I4");
  const { request } = (await withoutBug(failure, "I4")).result;
  assert.equal(request.from, failure.result.request.from);
  assert.ok(request.is_answered && request.until > 204, `answered at tick ${request.until}`);
});

test("harm that comes without the bug too is told in place of the request", async () => {
  const failure = await told(RETRIED, "I5");
  assert.equal((await withoutBug(failure, "I5")).result.is_harm, false);
  // A written rule stays in the run, and this one does the bug's harm to another request.
  const link = mergeLink(RETRIED, { "rule-new-request": "request.gt.0" });
  const elsewhere = { ...failure.result, request: { ...failure.result.request, question: "request.1.0.write.1" } };
  const fixed = await withoutBug({ link, result: elsewhere }, "I5");
  assert.deepEqual([fixed.result.subject, fixed.result.is_harm], ["I5", true]);
});

test("a failure without the wrong decision or without a request is no clear example", async () => {
  const { result } = await told(RETRIED, "I5");
  const steps = result.steps.filter((step) => !kindsOf({ steps: [step] }).includes("decision"));
  const variants = [result, { ...result, steps }, { ...result, request: null }];
  assert.deepEqual(variants.map(isClearExample), [true, false, false]);
});

sweep("every bug passes without faults, and every search passes with the fix", () => {
  for (const bug of BUGS) {
    const clients = bug.settings?.clients ?? null;
    assert.deepEqual(failuresOf(mergeLink(CLUSTER, { mutations: bug.rule, clients }), 1, sized(5, 200)), [], bug.id);
    assert.deepEqual(failuresOf(bugRun(bug, true), 1, sized(20, 3000)), [], bug.id);
  }
});

sweep("the last bug is rare", () => {
  const [bug, seeds] = [BUGS.at(-1), sized(300, 10_000)];
  const found = failuresOf(bugRun(bug, false), 1, seeds);
  assert.ok(found.some((finding) => hasHarm(bug, finding)) && found.length <= seeds * sized(0.03, 0.013), `${found.length} of ${seeds}`);
});
