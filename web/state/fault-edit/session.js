/** Owns the `faultEdit` slice: keeps the horizon wide enough for the edited fault, and its previews up to date. */

import { firstHorizon, gridsFor, horizonAfter, horizonFor, lengthOf } from "../../pure/fault-edit/grid.js";
import { actsUpTo, tickOf } from "../../pure/link.js";
import { EngineTrap, RunTooLarge, runMemoryLimit } from "../../sim/engine.js";
import { Previewer } from "../../sim/previewer.js";
import { playedOf } from "../branches.js";
import { branchOf, liveOf } from "../store.js";
import { keepStrip } from "../strip.js";

/** @import { Preview, Session, Version } from "../slices/fault-edit.js" */
/** @import { Store } from "../store.js" */

/** A wait must be this much longer to count for the goal of Try this. Reseeding alone moves it by a few ticks. */
const HURT_TICKS = 50;
/** A replay resumes this long before its fault, so that the fault can move back without a new checkpoint. */
const MARGIN_TICKS = 300;
/** Next to a replay of this length, starting a worker again costs little. */
const LARGE_RUN_MS = 250;
/** The summary has this many columns for each window of Overview, up to a limit. */
const COLUMNS = { each: 700, windowTicks: 6000, max: 2800 };

export class EditSession {
  /** How long the latest replay took. */
  replayMs = 0;

  #store;
  #onPreview;
  /** It outlasts a session, since its worker takes a while to start. @type {Previewer | null} */
  #previewer = null;
  #isReplaying = false;

  /** @param {Store} store @param {() => void} onPreview */
  constructor(store, onPreview) {
    this.#store = store;
    this.#onPreview = onPreview;
  }

  get value() {
    return this.#store.state.faultEdit.session;
  }

  /** @param {Version} version @param {Partial<Session>} [more] */
  begin(version, more) {
    const { state } = this.#store;
    const { fault } = version;
    const grids = gridsFor(fault);
    const quantity = fault.has_length ? "length" : "start";
    const horizon = Math.max(liveOf(state).tick, firstHorizon(fault));
    this.#cancelReplay();
    this.#store.faultEdit.set({
      session: { ...version, horizon, quantity, grids, preview: null, before: null, dragged: null, message: "", failure: "", ...more },
    });
    void this.refresh();
  }

  end() {
    this.#cancelReplay();
    if (this.value) this.#store.faultEdit.set({ session: null });
  }

  /** Remembers an edit that reached the run. @param {import("../../pure/types.js").FaultHandle} fault as it is now */
  noteEdit({ acts: [name], has_length: hasLength }) {
    this.#store.faultEdit.set({ lastEdit: { name, isLength: hasLength && this.value?.quantity !== "start" } });
  }

  /** Cancels a running replay, and frees the memory of a large run. */
  #cancelReplay() {
    if (!this.#isReplaying && this.replayMs < LARGE_RUN_MS) return;
    this.#previewer?.close();
    this.#previewer = null;
  }

  /** The horizon and the grids stay as they are during a drag. @param {Partial<Session>} change */
  update(change) {
    if (!this.value) return;
    const session = { ...this.value, ...change };
    if (session.dragged === null) {
      session.grids = gridsFor(session.fault, session.grids);
      session.horizon = this.#horizonOf(session);
      // A shorter replay may fit in memory.
      if (session.horizon < this.value.horizon) session.failure = "";
    }
    this.#store.faultEdit.set({ session });
    void this.refresh();
  }

  /** It shrinks only if it is far too long, as after a mistyped time, so that the axis seldom moves. @param {Session} session */
  #horizonOf({ fault, grids, quantity, acts, horizon }) {
    const { state } = this.#store;
    const branch = branchOf(state);
    const needed = Math.max(branch ? playedOf(branch) : 0, state.run.shown.tick, horizonFor(fault, grids, quantity));
    const lastShown = tickOf(actsUpTo(acts, horizon).at(-1) ?? "0");
    const enough = Math.max(needed, firstHorizon(fault), horizonAfter(fault, lastShown));
    return 2 * enough < horizon ? enough : Math.max(horizon, needed);
  }

  /** @param {string[]} acts */
  #keyOf(acts) {
    return `${this.value?.horizon} ${this.#store.state.run.frame?.group} ${acts}`;
  }

  /** @param {Version & { preview: Preview | null }} version @returns {boolean} whether its preview is its own */
  isCurrent({ acts, preview }) {
    return preview?.key === this.#keyOf(acts);
  }

  /** A replay that has begun is finished, or a slow run would show nothing until the pointer rests. Those between are dropped. */
  async refresh() {
    if (this.#isReplaying) return;
    this.#isReplaying = true;
    try {
      for (let due = this.#due(); due; due = this.#due()) await this.#replay(due);
    } finally {
      this.#isReplaying = false;
    }
    this.#conclude();
  }

  #due() {
    const session = this.value?.failure ? null : this.value;
    return [session, session?.before].find((version) => version && !this.isCurrent(version));
  }

  /** @param {Version} version */
  async #replay(version) {
    const [session, branch, startedAt] = [this.value, branchOf(this.#store.state), performance.now()];
    if (!session || !branch) return this.end();
    this.#previewer ??= new Previewer();
    const previewer = this.#previewer;
    const isWanted = () => this.#previewer === previewer;
    const [key, group] = [this.#keyOf(version.acts), this.#store.state.run.frame?.group ?? ""];
    try {
      const { acts, fault } = version;
      const { horizon } = session;
      const lanes = { columns: Math.min(COLUMNS.max, COLUMNS.each * Math.ceil(horizon / COLUMNS.windowTicks)), acts: fault.acts };
      const variants = [{ value: 0, cluster: branch.cluster, acts: acts.join("_") }];
      const result = await previewer.replay({
        kind: "variants",
        mebibytes: runMemoryLimit(),
        shared: fault.from - MARGIN_TICKS,
        horizon,
        group,
        variants,
        lanes,
      });
      if (!result?.strip || !isWanted()) return;
      this.replayMs = performance.now() - startedAt;
      const [preview, before] = [{ key, fault, strip: result.strip, outcome: result.outcome, service: result.service }, this.value?.before];
      if (version === session) this.update({ preview });
      if (before && key === this.#keyOf(before.acts)) this.update({ before: { ...before, preview } });
      this.#onPreview();
    } catch (error) {
      if (!(error instanceof EngineTrap)) throw error;
      if (!isWanted()) return;
      this.#cancelReplay();
      this.update({ preview: null, failure: error instanceof RunTooLarge ? `There is no preview: ${error.message}.` : "The engine crashed in a replay." });
    }
  }

  /** Once the shown run has the edit, its lanes outlast the session, and the goal is judged. */
  #conclude() {
    const { state } = this.#store;
    const [session, branch] = [this.value, branchOf(state)];
    if (!session?.preview || session.dragged || !this.isCurrent(session) || branch?.acts.join() !== session.acts.join()) return;
    if (session.horizon <= branch.live.tick) keepStrip(this.#store, session.preview.strip);
    const before = session.before && this.isCurrent(session.before) ? session.before.preview : null;
    if (before && state.faultEdit.shorterHurtIn !== branch.run && shorterHurtsMore(before, session.preview)) {
      this.#store.faultEdit.set({ shorterHurtIn: branch.run });
    }
  }
}

/** @param {Preview[]} versions of one fault @returns {boolean} whether they are a partition, and the shorter made a client wait longer */
function shorterHurtsMore(...versions) {
  const [shorter, longer] = versions.toSorted((a, b) => (a.fault.until ?? Infinity) - (b.fault.until ?? Infinity));
  const isResize = shorter.fault.from === longer.fault.from && lengthOf(shorter.fault) !== lengthOf(longer.fault);
  return shorter.fault.is_partition && isResize && !longer.outcome.is_waiting && shorter.outcome.wait >= longer.outcome.wait + HURT_TICKS;
}
