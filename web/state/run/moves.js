/** Plays, steps and seeks. None of this changes what happens in a run. */

import { comparePositions } from "../../pure/link.js";
import { stepReport } from "../../pure/stage/step-text.js";
import { guarded } from "../errors.js";
import { liveOf } from "../store.js";
import { WATCH_PACE } from "../what-happened/watch.js";

/** @import { Position } from "../../pure/link.js" */

/** How many of the last events of a step are read for its sentence. */
const STEP_EVENTS_MAX = 400;

export class Moves {
  #store;
  #seeker;
  #player;
  #story;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("./seeker.js").Seeker} seeker
   * @param {import("../player.js").Player} player
   * @param {import("../story/playback.js").StoryPlayback} story
   */
  constructor(store, seeker, player, story) {
    this.#store = store;
    this.#seeker = seeker;
    this.#player = player;
    this.#story = story;
  }

  /** Plays or pauses. At a card, it goes on to what follows the card. */
  togglePlay() {
    if (this.#story.isHolding) {
      this.#story.setStepping(false);
      this.#story.goOn();
      return;
    }
    const { isPlaying } = this.#store.state.playback;
    this.#store.takeOver();
    if (!isPlaying) this.#store.playback.play();
  }

  /** Pauses, and goes to a position. @param {Position} at @returns {Promise<boolean>} whether it is shown */
  async seek(at, branch = this.#store.state.run.branch) {
    // The first run may still be downloading, or the build of an earlier epoch may play it.
    if (!this.#seeker.sim) return false;
    this.#store.takeOver();
    return this.#seeker.go(branch, at);
  }

  /** Goes to the farthest position of the shown branch. */
  async returnToLive() {
    const live = liveOf(this.#store.state);
    if (comparePositions(this.#store.state.run.shown, live) !== 0) await this.seek(live);
  }

  /** @param {number} id */
  async switchBranch(id) {
    const branch = this.#store.state.run.branches.find((other) => other.id === id);
    if (branch) await this.seek(branch.live, id);
  }

  /** Goes on by one event: a delivery, a disk completion, a timer or an action. */
  stepEvent() {
    const sim = this.#seeker.standing;
    if (!sim) return;
    this.#store.takeOver();
    const before = this.#store.state.run.frame;
    guarded(this.#store, () => {
      sim.advanceEvent();
      this.#player.leave();
      this.#seeker.show(true);
    });
    this.#describeStep(before);
  }

  async stepEventBack() {
    const { rows, shown } = this.#store.state.run;
    const row = rows.findLast((before) => before.step > 0 && comparePositions(before, shown) < 0);
    await this.#stepTo(row ? { tick: row.tick, step: row.step } : { tick: Math.max(0, shown.tick - 1), step: 0 });
  }

  /** @param {number} ticks negative to go back */
  async stepTicks(ticks) {
    const { shown } = this.#store.state.run;
    const base = shown.step > 0 && ticks === 1 ? shown.tick - 1 : shown.tick;
    const at = { tick: Math.max(0, base + ticks), step: 0 };
    // A longer jump does too much for one sentence.
    await (Math.abs(ticks) === 1 ? this.#stepTo(at) : this.seek(at));
  }

  /**
   * Plays one animation frame.
   * @param {number} elapsedMs since the last frame
   */
  play(elapsedMs) {
    const { state } = this.#store;
    const { sim } = this.#seeker;
    if (!sim) return;
    this.#story.pass(elapsedMs);
    this.#player.pass(elapsedMs);
    if (!state.playback.isPlaying || this.#story.isHolding) return;
    const { tick } = state.run.shown;
    const { watch } = state.whatHappened;
    const end = watch?.steps[watch.index].tick ?? state.playback.figure?.to ?? Infinity;
    const left = Math.min(this.#story.ticksLeft(tick), end - tick);
    if (left < 1) return;
    const due = this.#player.due(elapsedMs, watch ? WATCH_PACE : this.#story.pace(state));
    if (due < 1) return;
    guarded(this.#store, () => {
      this.#player.play(sim, due, left);
      this.#seeker.show(true);
    });
  }

  /** @param {Position} at */
  async #stepTo(at) {
    const before = this.#store.state.run.frame;
    if (await this.seek(at)) this.#describeStep(before);
  }

  /**
   * A step back is described by the event or tick at which it arrives, since that is what the drawing shows.
   * @param {import("../../pure/types.js").Frame | null} before the frame at which the step began
   */
  #describeStep(before) {
    const { frame } = this.#store.state.run;
    const sim = this.#seeker.standing;
    if (!sim || !before || !frame || frame.tick === 0) return;
    guarded(this.#store, () => {
      const isBack = comparePositions(frame, before) < 0;
      const from = Math.max(isBack ? 0 : before.next_event, frame.next_event - STEP_EVENTS_MAX);
      const isInStep = (/** @type {Position} */ { tick, step }) => !isBack || (tick === frame.tick && (frame.step === 0 || step === frame.step));
      const moments = sim.moments(from, [], { max: STEP_EVENTS_MAX }).filter(isInStep);
      const report = stepReport(moments, sim.events(from, STEP_EVENTS_MAX, frame.groups).filter(isInStep), frame);
      this.#store.run.setLastStep({ ...report, frame, isBack });
      if (report.text) this.#store.notices.say(report.text);
    });
  }
}
