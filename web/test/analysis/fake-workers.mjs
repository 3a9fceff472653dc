/** Test support: workers that run the real engine in the calling thread. */

import { Engine } from "../../sim/engine.js";
import { WorkerPool } from "../../sim/jobs.js";

// The engine reads the clock only in a window or a worker. Without one, a search would never yield or end.
globalThis.Window = { [Symbol.hasInstance]: (value) => value === globalThis };

/** Runs its job in the calling thread, and crashes on reaching `crashingSeed` of a sweep. */
async function openFakeWorker(crashingSeed) {
  const engine = await Engine.make();
  let isTerminated = false;
  const worker = {
    terminate() {
      isTerminated = true;
    },
    async postMessage(order) {
      const crashes = order.kind === "sweep" && order.first <= crashingSeed && crashingSeed <= order.last;
      const crash = () => worker.onerror({ preventDefault() {} });
      // A batch of seeds reports nothing before its end.
      if (crashes && (!order.isSingle || order.first === crashingSeed)) return crash();
      const advance = engine.errand(crashes ? { ...order, last: crashingSeed - 1 } : order);
      const deliver = (data) => (crashes && data.kind === "over" ? crash() : worker.onmessage({ data }));
      while (!isTerminated && !advance(20, deliver)) await new Promise(setImmediate);
    },
  };
  return worker;
}

/** Gives every pool fake workers until the test ends. */
export function useFakeWorkers(t, crashingSeed = Number.NaN) {
  // The watchdog needs a document, and has tests of its own.
  t.mock.method(globalThis, "setInterval", () => {});
  const pools = new Map();
  for (const name of ["start", "cancel"]) {
    const method = WorkerPool.prototype[name];
    t.mock.method(WorkerPool.prototype, name, function (...input) {
      if (!pools.has(this)) pools.set(this, new WorkerPool(() => openFakeWorker(crashingSeed)));
      return method.apply(pools.get(this), input);
    });
  }
}
