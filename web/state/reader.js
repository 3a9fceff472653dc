/**
 * Reads what stands in the simulator and tells the store: the frame, its packets, what happened on the way, and what there
 * is to say of it. Must never advance a run.
 */

import { actsUpTo, valueIn } from "../pure/link.js";
import { cursorOf } from "../pure/analysis/poll-cursor.js";
import { Alarm } from "./alarm.js";
import { branchWith } from "./branches.js";

/** @typedef {import("../pure/types.js").Frame} Frame */
/** @typedef {import("../sim/engine.js").Sim} Sim */

/** One for the page. */
export class Reader {
  #store;
  #player;
  #recorder;
  #teller;
  #alarm;
  #run = -1;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./player.js").Player} player
   * @param {import("./recorder.js").Recorder} recorder
   * @param {import("./story/playback.js").StoryPlayback} teller
   */
  constructor(store, player, recorder, teller) {
    this.#store = store;
    this.#player = player;
    this.#recorder = recorder;
    this.#teller = teller;
    this.#alarm = new Alarm(store);
  }

  /** Treats the next arrival as a newly opened run. */
  forgetRun() {
    this.#run = -1;
  }

  /**
   * Shows the place that was gone to.
   * @param {Sim} sim
   * @param {number} id of its branch
   * @param {boolean} isAnew nothing was read yet from this simulator
   */
  arrive(sim, id, isAnew) {
    const { branches, phase } = this.#store.state.run;
    const to = branchWith(branches, id);
    const isOther = phase !== "ready" || this.#run !== to.run;
    this.#run = to.run;
    if (isOther) this.#store.notices.dismissWarnings();
    if (isAnew) this.#recorder.forget();
    if (isAnew) this.#player.reset();
    this.#player.leave();
    if (isOther) this.#alarm.reset();
    this.#store.batch(() => {
      if (isOther) this.#begin(sim, to);
      this.#store.run.set({ branch: id });
    });
    this.read(sim, id, false);
  }

  /**
   * @param {Sim} sim
   * @param {number} id of its branch
   * @param {boolean} isMoving whether it came here by going on, so that losses burst and big events are said
   */
  read(sim, id, isMoving) {
    const { group, branches } = this.#store.state.run;
    const { isPlaying, figure } = this.#store.state.playback;
    // A restored memory shows what was chosen when it was kept.
    if (group !== null) sim.selectGroup(group);
    const acts = actsUpTo(branchWith(branches, id).acts, sim.tick());
    const frame = heedActs(sim.frame(), acts);
    const packets = sim.packets(frame.groups);
    const shown = { tick: frame.tick, step: frame.step };
    // Watch rests only at its own steps.
    this.#player.observe(frame, isMoving && isPlaying && !this.#store.state.whatHappened.watch ? sim : null);
    const fresh = this.#recorder.collect(sim, frame, isMoving && isPlaying);
    const marks = this.#recorder.collectMarks(sim, id, frame);
    const memoryStop = sim.memoryStop();
    this.#store.batch(() => {
      if (memoryStop !== null) this.#store.playback.pause();
      this.#store.run.set({ memoryStop, whatHappenedRefusal: sim.whatHappenedRefusal() });
      this.#store.run.set({ frame, packets, ...figure?.filter?.(frame, packets), shown, isTickOpen: sim.isTickOpen() });
      this.#store.selection.selectPoll(cursorOf(this.#store.state));
    });
    this.#recorder.extend(frame, id);
    if (shown.step === 0) sim.maybeCheckpoint(shown.tick, id);
    this.#recorder.remember(frame, id);
    if (isMoving) this.#recorder.tell(fresh, marks);
    this.#teller.watch(frame, acts, sim);
    // A challenge pauses at its verdict instead. A violation on the way to the goal would look like the end of the attempt.
    const { story, playback, whatHappened } = this.#store.state;
    if (story.caption?.step === "challenge" || playback.figure || whatHappened.watch) this.#alarm.skip(frame);
    else if (!this.#teller.willExplain(frame.tick)) this.#alarm.heed(frame);
  }

  /** Clears what belonged to the last run. @param {Sim} sim @param {import("./branches.js").Branch} branch */
  #begin(sim, branch) {
    const { run, playback, selection, notices, route } = this.#store;
    this.#teller.begin(branch);
    playback.pause();
    selection.reset();
    route.setRange(null);
    notices.reset();
    // A metadata workload leaves the topic partitions idle.
    const group = valueIn(sim.link(), "plane") === "metadata" ? "meta" : null;
    run.set({ phase: "ready", earlier: null, trap: null, proof: null, group, script: sim.story() });
  }
}

/**
 * Who takes part leads a story another way: that it waits in vain is then no finding.
 * @param {Frame} frame
 * @param {string[]} acts of the person, until now
 * @returns {Frame}
 */
function heedActs(frame, acts) {
  return acts.length > 0 && frame.verdict.kind === "story-stuck" ? { ...frame, verdict: { kind: "running", text: "" } } : frame;
}
