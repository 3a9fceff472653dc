/**
 * The job of a fault's curve: replays many versions of a run from the last tick that they share. It is JavaScript,
 * unlike the other jobs, because the engine cannot copy its own memory.
 */

import { Fork } from "./fork.js";

/** @import { CurveOrder, CurveReport, Playground } from "../pure/types.js" */
/** @import { Glue } from "./engine.js" */

/** Between two chunks, the main thread can do other work. */
const CHUNK_TICKS = 250;

/** @param {Playground} run @param {number} tick */
function* advance(run, tick) {
  for (let left = tick - run.tick(); left > 0; left -= CHUNK_TICKS) {
    run.advance_ticks(Math.min(left, CHUNK_TICKS));
    yield null;
  }
}

/**
 * @param {CurveOrder} order
 * @param {() => Promise<{ glue: Glue, memory: WebAssembly.Memory }>} instantiate makes an engine instance
 * @returns {AsyncGenerator<CurveReport | null>} null after each chunk
 */
export async function* replayVariants({ run, shared, horizon, group, variants }, instantiate) {
  const { glue, memory } = await instantiate();
  const handle = glue.Playground.preview(run);
  yield* advance(handle, Math.min(shared, horizon));
  /** @type {Fork | null} */
  let fork = null;
  for (const { value, acts } of variants) {
    if (!fork || fork.isOversized(memory)) {
      const other = await instantiate();
      fork = new Fork(other.glue.Playground, other.memory);
    }
    const copy = fork.copy({ handle, memory });
    copy.plan(acts);
    yield* advance(copy, horizon);
    const stop = copy.memory_stop();
    if (stop) return yield { kind: "refused", text: stop };
    yield { kind: "curve-point", point: { value, outcome: copy.run_outcome(group) } };
  }
  yield { kind: "over" };
}
