/** Searches all events of the shown branch. The engine retains only the latest, so a copy replays the run. */

import { comparePositions } from "../../pure/link.js";
import { RunTooLarge } from "../../sim/engine.js";
import { ignoreTrap, inSlices } from "../../sim/replay.js";

/** @import { Position } from "../../pure/link.js" */
/** @import { EventRow } from "../../pure/types.js" */
/** @import { Sim } from "../../sim/engine.js" */
/** @import { App } from "../parts.js" */

/** A search ends at about this many matches. */
const MATCHES_MAX = 20_000;
/** Few enough that a busy cluster's events are read within a frame. */
const STRIDE_TICKS = 5;
const REPORT_MS = 200;

export class EventSearch {
  /** Oldest first. @type {EventRow[]} */
  matches = [];
  isBusy = false;
  /** Why the search ended early, if it did. */
  refusal = "";
  #app;
  #accepts;
  #onChange;
  #isCancelled = false;
  /** @type {Sim | null} */
  #copy = null;
  /** @type {Position} */
  #end = { tick: 0, step: 0 };
  #nextEvent = 0;
  #reportedAt = 0;

  /** @param {Pick<App, "store" | "copies">} app @param {(row: EventRow) => boolean} accepts @param {() => void} onChange */
  constructor(app, accepts, onChange) {
    this.#app = app;
    this.#accepts = accepts;
    this.#onChange = onChange;
  }

  get isFull() {
    return this.matches.length >= MATCHES_MAX;
  }

  cancel() {
    this.#isCancelled = true;
  }

  /** Continues from where it stopped, as the run grows. @param {Position} end */
  async extendTo(end) {
    if (comparePositions(end, this.#end) <= 0 || this.#isCancelled) return;
    this.#end = end;
    if (this.isBusy) return;
    this.isBusy = true;
    const isWanted = () => !this.#isCancelled;
    try {
      this.#copy ??= await this.#app.copies.at(0, isWanted);
      await inSlices(() => !this.#copy || this.isFull || this.#advance(this.#copy), isWanted);
    } catch (error) {
      this.cancel();
      if (error instanceof RunTooLarge) this.refusal = error.message;
      ignoreTrap(error);
    }
    this.isBusy = false;
    this.#onChange();
  }

  /** @param {Sim} copy @returns {boolean} whether the search has reached the end */
  #advance(copy) {
    const before = copy.tick();
    if (before < this.#end.tick) copy.advanceTicks(Math.min(STRIDE_TICKS, this.#end.tick - before));
    const groups = this.#app.store.state.run.frame?.groups ?? [];
    for (const row of copy.events(this.#nextEvent, copy.eventCount() - this.#nextEvent, groups)) {
      if (comparePositions(row, this.#end) > 0) break;
      this.#nextEvent = row.number + 1;
      if (this.#accepts(row)) this.matches.push(row);
    }
    if (performance.now() - this.#reportedAt > REPORT_MS) {
      this.#reportedAt = performance.now();
      this.#onChange();
    }
    return copy.tick() === before;
  }
}
