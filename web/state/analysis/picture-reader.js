/** Reads one picture of the shown run, and of the run beside it, for a figure or for Share. Neither run moves. */

import { PICTURES, painterOf, readPicture } from "../../pure/share/pictures.js";
import { ignoreTrap } from "../../sim/replay.js";
import { branchOf } from "../store.js";

/**
 * @import { PictureName, Scene, Source } from "../../pure/share/pictures.js"
 * @import { Sim } from "../../sim/engine.js"
 * @import { App } from "../parts.js"
 * @typedef {Pick<App, "store" | "now" | "copies">} Run
 */

export class PictureReader {
  /** What to show while the next is read. @type {ReturnType<typeof painterOf> | null} */
  latest = null;
  #onChange;
  /** @type {{ key: string, runs: unknown[] | null }} */
  #read = { key: "", runs: null };
  #isReading = false;
  /** Overwriting each run's last copy saves making a wasm instance. @type {WeakMap<Run, Sim>} */
  #spares = new WeakMap();

  /** @param {() => void} onChange called when `painter` should be called again */
  constructor(onChange) {
    this.#onChange = onChange;
  }

  get isReading() {
    return this.#isReading;
  }

  /** @param {Run} app @param {PictureName} name @param {Scene} scene @returns null until it has been read */
  painter(app, name, scene) {
    const { beside } = app.store.state.run;
    const apps = beside ? [app, beside.app] : [app];
    const plan = PICTURES[name].plan(scene);
    const key = JSON.stringify([name, plan, scene.choice, scene.focus, apps.map(identityOf)]);
    if (key !== this.#read.key && !this.#isReading) {
      const isShown = !PICTURES[name].advances && apps.every((run) => standsAt(run, plan.tick));
      if (isShown) this.#read = { key, runs: apps.map((run) => readShown(run, name, scene)) };
      else void this.#readCopies(key, apps, name, scene);
    }
    return key === this.#read.key ? this.#paint(app, name, scene) : null;
  }

  /** @param {Run} app @param {PictureName} name @param {Scene} scene */
  #paint(app, name, scene) {
    const { beside } = app.store.state.run;
    const { runs } = this.#read;
    if (runs?.length !== (beside ? 2 : 1)) return null;
    this.latest = painterOf(name, { ...scene, divergence: beside?.parting?.tick ?? null }, runs, beside?.names);
    return this.latest;
  }

  /** @param {string} key @param {Run[]} apps @param {PictureName} name @param {Scene} scene */
  async #readCopies(key, apps, name, scene) {
    const read = async (/** @type {Run} */ run) => {
      const copy = await run.copies.at(PICTURES[name].plan(scene).tick, undefined, this.#spares.get(run));
      if (copy) this.#spares.set(run, copy);
      return copy && readPicture(name, scene, copy);
    };
    this.#isReading = true;
    try {
      const runs = await Promise.all(apps.map((run) => read(run).catch(ignoreTrap)));
      this.#read = { key, runs: runs.includes(null) ? null : runs };
    } finally {
      this.#isReading = false;
    }
    // A playing run has moved on by now, and would otherwise never be drawn.
    this.#paint(apps[0], name, scene);
    this.#onChange();
  }
}

/** What a picture depends on, apart from its ticks. @param {Run} run */
function identityOf({ store: { state } }) {
  const branch = branchOf(state);
  return [branch?.run, branch?.id, branch?.acts, state.run.frame?.group, state.run.shown.step];
}

/** @param {Run} run @param {number} tick */
const standsAt = ({ store, now }, tick) => !now.isBusy && store.state.run.frame?.tick === tick;

/** @param {Run} run @param {PictureName} name @param {Scene} scene */
function readShown({ store, now }, name, scene) {
  // `now` lacks only what advances a run, and returns null only while it is busy.
  const source = /** @type {Source} */ (/** @type {unknown} */ (now));
  return readPicture(name, scene, source, store.state.run.frame ?? undefined);
}
