/**
 * Replays versions of a run from a tick that they share, for the preview of an edit and for a curve. It is
 * JavaScript, unlike the other jobs, because the engine cannot copy its own memory.
 */

import { actsIn, actsUpTo, mergeLink } from "../pure/link.js";
import { Fork } from "./fork.js";

/** @import { Playground, VariantReport, VariantsOrder } from "../pure/types.js" */
/** @import { Glue } from "./engine.js" */

/** @typedef {{ glue: Glue, memory: WebAssembly.Memory }} Instance */

/** Between two chunks, the main thread can do other work. */
const CHUNK_TICKS = 250;
/** A checkpoint that is this much too early is still used as it is, so that a drag seldom needs a new one. */
const SLACK_TICKS = 300;

/** @param {Playground} run @param {number} tick @returns {Generator<null, string | undefined>} why it is too large, if so */
function* advance(run, tick) {
  for (let left = tick - run.tick(); left > 0; left -= CHUNK_TICKS) {
    run.advance_ticks(Math.min(left, CHUNK_TICKS));
    const refusal = run.copy_refusal();
    if (refusal) return refusal;
    yield null;
  }
}

/** It keeps its checkpoint from one order to the next. After a trap, use another. */
export class VariantReplayer {
  #instantiate;
  /** @type {Instance | null} */
  #source = null;
  /** A run in `#source`, with its cluster and its actions so far. @type {{ handle: Playground, past: string } | null} */
  #checkpoint = null;
  /** @type {Fork | null} */
  #fork = null;

  /** @param {() => Promise<Instance>} instantiate makes an engine instance */
  constructor(instantiate) {
    this.#instantiate = instantiate;
  }

  /** @param {VariantsOrder} order @returns {AsyncGenerator<VariantReport | null>} null after each chunk */
  async *replay({ shared, horizon, group, variants, lanes, mebibytes }) {
    this.#source ??= await this.#instantiate();
    const { glue, memory } = this.#source;
    let refusal;
    for (const { value, cluster, acts } of variants) {
      const pastOf = (/** @type {Playground} */ run) => `${cluster} ${actsUpTo(actsIn(acts), run.tick())}`;
      const known = this.#checkpoint;
      const isValid = known !== null && known.handle.tick() <= horizon && known.past === pastOf(known.handle);
      if (!isValid) known?.handle.free();
      const handle = isValid ? known.handle : glue.Playground.preview(mergeLink(cluster, { act: acts || null }));
      if (mebibytes !== null) handle.set_memory_limit(mebibytes);
      handle.plan(acts);
      if (!isValid || handle.tick() < shared - SLACK_TICKS) refusal = yield* advance(handle, Math.min(shared, horizon));
      this.#checkpoint = { handle, past: pastOf(handle) };
      if (refusal) break;
      if (!this.#fork || this.#fork.isOversized(memory)) {
        const other = await this.#instantiate();
        this.#fork = new Fork(other.glue.Playground, other.memory);
      }
      const copy = this.#fork.copy({ handle, memory });
      refusal = yield* advance(copy, horizon);
      if (refusal) break;
      const outcome = copy.run_outcome(group);
      const strip = lanes && copy.strip(0, horizon, lanes.columns);
      const part = strip?.faults.find(({ act }) => act !== null && lanes?.acts.includes(act));
      yield { kind: "replayed", value, outcome, strip, service: part && copy.service_during(part.id) };
    }
    yield refusal ? { kind: "refused", text: refusal } : { kind: "over" };
  }
}
