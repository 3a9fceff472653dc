/**
 * A person's hold on time: plays and stands still, steps, goes to a place or to another branch. While another run is being
 * opened nothing is done to the one that is still seen: it would be done to the other, or keep that from opening. Must never
 * change what happens in a run.
 */

import { comparePositions } from "../pure/link.js";
import { stepReport } from "../pure/stage/step-text.js";
import { guarded } from "./errors.js";
import { liveOf } from "./store.js";

/** How many of the last events of a step are read for its sentence. */
const STEP_EVENTS_MAX = 400;

/** One for the page. */
export class Time {
  #store;
  #opener;
  #travel;
  #player;
  #teller;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./opener.js").Opener} opener
   * @param {import("./travel.js").Travel} travel
   * @param {import("./player.js").Player} player
   * @param {import("./story/playback.js").StoryPlayback} teller
   */
  constructor(store, opener, travel, player, teller) {
    this.#store = store;
    this.#opener = opener;
    this.#travel = travel;
    this.#player = player;
    this.#teller = teller;
  }

  /** Play or pause; where a card stands, what comes after it. */
  togglePlay() {
    if (this.#teller.isHolding) {
      this.#teller.setStepping(false);
      this.#teller.goOn();
      return;
    }
    const { isPlaying } = this.#store.state.playback;
    this.#store.takeOver();
    if (!isPlaying) this.#store.playback.play();
  }

  /** @param {number} pace ticks a second */
  setPace(pace) {
    this.#store.playback.setSpeed({ isAutoPace: false, pace, skipsQuiet: this.#store.state.playback.skipsQuiet });
  }

  /** One event on: a delivery, a disk completion, a timer or an act. */
  async stepEvent() {
    if (this.#opener.isBusy) return;
    this.#store.takeOver();
    this.#travel.reserve();
    await this.#travel.settled();
    if (this.#opener.isBusy) return;
    const before = this.#store.state.run.frame;
    guarded(this.#store, () => {
      this.#travel.sim?.advanceEvent();
      this.#player.leave();
      this.#travel.show(true);
    });
    this.#describeStep(before);
  }

  /** One event back. */
  async stepEventBack() {
    const { rows, shown } = this.#store.state.run;
    const row = rows.findLast((before) => before.step > 0 && comparePositions(before, shown) < 0);
    await this.#stepTo(row ? { tick: row.tick, step: row.step } : { tick: Math.max(0, shown.tick - 1), step: 0 });
  }

  /** @param {number} ticks to go, back if negative */
  async stepTicks(ticks) {
    const { shown } = this.#store.state.run;
    const base = shown.step > 0 && ticks === 1 ? shown.tick - 1 : shown.tick;
    const at = { tick: Math.max(0, base + ticks), step: 0 };
    // A longer jump does too much for one sentence.
    await (Math.abs(ticks) === 1 ? this.#stepTo(at) : this.seek(at));
  }

  /** @param {import("../pure/link.js").Position} at */
  async #stepTo(at) {
    const before = this.#store.state.run.frame;
    await this.seek(at);
    if (comparePositions(this.#store.state.run.shown, at) === 0) this.#describeStep(before);
  }

  /**
   * A step back is described by the event or tick at which it arrives, since that is what the drawing shows.
   * @param {import("../pure/types.js").Frame | null} before the frame at which the step began
   */
  #describeStep(before) {
    const { frame } = this.#store.state.run;
    const sim = this.#travel.standing;
    if (!sim || !before || !frame || frame.tick === 0) return;
    guarded(this.#store, () => {
      const isBack = comparePositions(frame, before) < 0;
      const from = Math.max(isBack ? 0 : before.next_event, frame.next_event - STEP_EVENTS_MAX);
      const isInStep = (/** @type {import("../pure/link.js").Position} */ { tick, step }) =>
        !isBack || (tick === frame.tick && (frame.step === 0 || step === frame.step));
      const moments = sim.moments(from, [], { max: STEP_EVENTS_MAX }).filter(isInStep);
      const report = stepReport(moments, sim.events(from, STEP_EVENTS_MAX, frame.groups).filter(isInStep), frame);
      this.#store.run.setLastStep({ ...report, frame, isBack });
      if (report.text) this.#store.notices.say(report.text);
    });
  }

  /** @param {import("../pure/link.js").Position} at */
  async seek(at) {
    if (this.#opener.isBusy) return;
    this.#store.takeOver();
    await this.#travel.go(this.#store.state.run.branch, at);
  }

  /** Ends a long way; what was reached is shown. */
  endSeek() {
    this.#travel.end();
  }

  /** Back to the farthest place of this branch. */
  async returnToLive() {
    const live = liveOf(this.#store.state);
    if (comparePositions(this.#store.state.run.shown, live) !== 0) await this.seek(live);
  }

  /** @param {number} id */
  async switchBranch(id) {
    const branch = this.#store.state.run.branches.find((other) => other.id === id);
    if (!branch || this.#opener.isBusy) return;
    this.#store.takeOver();
    await this.#travel.go(id, branch.live);
  }

  /**
   * One animation frame. A hidden tab gets none and stands still.
   * @param {number} at in milliseconds
   * @param {boolean} hasSlept the time since the last frame does not count
   */
  animate(at, hasSlept = false) {
    const { state } = this.#store;
    const elapsed = this.#player.passed(at);
    const passed = hasSlept ? 0 : elapsed;
    const { sim, isUnderWay } = this.#travel;
    if (isUnderWay || !sim) return;
    this.#teller.pass(passed);
    this.#player.pass(passed);
    if (!state.playback.isPlaying || this.#teller.isHolding) return;
    const left = Math.min(this.#teller.ticksLeft(state.run.shown.tick), (state.playback.figure?.to ?? Infinity) - state.run.shown.tick);
    if (left < 1) return;
    const due = this.#player.due(passed, this.#teller.pace(state));
    if (due < 1) return;
    guarded(this.#store, () => {
      this.#player.play(sim, due, left);
      this.#travel.show(true);
    });
  }
}
