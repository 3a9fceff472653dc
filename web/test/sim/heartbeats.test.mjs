/** What the built engine tells the watchdog from inside a web worker. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";

const { Playground, serve } = await engine("heartbeats");
const RUN = "v=1&load=0.1&act=100.crash.0";
const SWEEP = { kind: "sweep", run: RUN, first: 1, last: 2, step: 1, ticks: 200, isAll: false, isSingle: false };

// Node's global object stands in for the scope of a worker.
const scope = { [Symbol.hasInstance]: (value) => value === globalThis };
Object.assign(globalThis, { DedicatedWorkerGlobalScope: scope, WorkerGlobalScope: scope });
serve();

/** @returns every message that the worker posts for a job */
function messagesOf(order) {
  const messages = [];
  globalThis.postMessage = (message) => messages.push(message);
  globalThis.onmessage({ data: order });
  assert.equal(messages.at(-1).kind, "over", JSON.stringify(messages.at(-1)));
  return messages;
}

test("every kind of job sends heartbeats", () => {
  const orders = [
    SWEEP,
    { kind: "shrink", run: "v=1&story=a9&mutations=M02&at=3000", invariant: "", isFaultsOnly: true, seconds: 60 },
    { kind: "compare", run: RUN, vary: "replicas=3,5", seeds: "1", ticks: "", first: 0, step: 1 },
    { kind: "search", run: "v=1&at=50", goal: "new-view", tools: "crash", worker: 0, workers: 1, seconds: 0 },
    { kind: "crash-points", run: RUN, from: 1, to: 3, together: false, first: 0, step: 1 },
    { kind: "check-rule", rules: "v=1&rule-commit=acks.ge.1", seeds: 0 },
    { kind: "odds", run: RUN, of: "new-view", end: 1, futures: 1 },
  ];
  for (const order of orders)
    assert.ok(
      messagesOf(order).some(({ kind }) => kind === "ticking"),
      order.kind,
    );
});

test("a sweep names each seed before its first tick, and announces its linearizability search", () => {
  const steps = messagesOf(SWEEP).filter(({ kind, tick }) => kind === "linearizing" || tick === 1);
  assert.deepEqual(
    steps.map(({ kind, seed }) => seed ?? kind),
    ["1", "linearizing", "2", "linearizing"],
  );
});

test("a retry reports every tick, with a link that has the strategy's actions", () => {
  const beats = messagesOf({ ...SWEEP, last: 1, isAll: true, isSingle: true }).filter(({ kind }) => kind === "ticking");
  const changes = beats.filter(({ link }) => link?.includes("act="));
  assert.ok(changes.length > 1 && beats.length > changes.length);
  for (const { link, tick } of changes) assert.match(link, new RegExp(`[=_]${tick}\\.`));
  new Playground(`${changes.at(-1).link}&at=1`).free();
});
