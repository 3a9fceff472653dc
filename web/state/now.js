/**
 * What stands now, for those who ask for more than the store has: the link, a disk, the time between two ticks. Must never
 * advance a run.
 */

import { withSource } from "../pure/story/url.js";
import { Engine } from "../sim/engine.js";
import { guarded } from "./errors.js";
import { branchOf, linkShown } from "./store.js";

/** One for the page. */
export class Now {
  #store;
  #seeker;
  #player;
  #recorder;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./run/seeker.js").Seeker} seeker
   * @param {import("./player.js").Player} player
   * @param {import("./recorder.js").Recorder} recorder
   */
  constructor(store, seeker, player, recorder) {
    this.#store = store;
    this.#seeker = seeker;
    this.#player = player;
    this.#recorder = recorder;
  }

  /** @returns {number} virtual time, in ticks with a fraction */
  get ticks() {
    const { shown, isTickOpen } = this.#store.state.run;
    // No packet has moved yet in an open tick.
    if (isTickOpen) return shown.tick - 1 + this.#player.fraction;
    return shown.tick + (shown.step > 0 ? 0 : this.#player.fraction);
  }

  /** @returns {import("./recorder.js").Recorder["bursts"]} what was lost a moment ago */
  get bursts() {
    return this.#recorder.bursts;
  }

  /** @returns {boolean} whether it is on its way to another run or place */
  get isBusy() {
    return this.#seeker.isAway || this.#store.state.run.isOpening;
  }

  /** @returns {string} the link of what is shown, with the text of a custom story */
  link() {
    const { state } = this.#store;
    return withSource(this.#seeker.standing?.link() ?? linkShown(state), branchOf(state)?.telling);
  }

  /** @returns {Promise<{command: string, realRefusal: string}>} the shell command that replays the run up to the shown tick, and why vsr-node cannot play it, if so */
  async commandLine() {
    const link = this.#seeker.standing?.link() ?? linkShown(this.#store.state);
    const engine = await Engine.make();
    return { command: engine.commandLine(link), realRefusal: engine.realRefusal(link) };
  }

  /** @returns {import("../pure/types.js").DiskTable[] | null} null while seeking */
  disks() {
    return this.#query((sim) => sim.disks());
  }

  /** @returns {import("../pure/types.js").AccountLine[] | null} null while seeking */
  account() {
    return this.#query((sim) => sim.account());
  }

  /** @returns {import("../pure/types.js").ClientTotals | null} null while seeking */
  clientTotals() {
    return this.#query((sim) => sim.client_totals());
  }

  /** @param {number} from @param {number} until @param {number} columns @returns {import("../pure/types.js").Strip | null} null while seeking */
  strip(from, until, columns) {
    return this.#query((sim) => sim.strip(from, until, columns));
  }

  /** @param {number} op @returns {import("../pure/types.js").OpCopies[] | null} by machine; null while seeking */
  copies(op) {
    return this.#query((sim) => sim.copies(op));
  }

  /** @param {number} number the event in which a client accepted a reply @returns {import("../pure/types.js").Breakdown | null} null if not known now */
  latencyBreakdown(number) {
    return this.#query((sim) => sim.latencyBreakdown(number));
  }

  /** @returns {import("../pure/types.js").RecentChanges | null} null while seeking */
  recentChanges() {
    return this.#query((sim) => sim.recentChanges());
  }

  /**
   * @param {number} view
   * @returns {import("../pure/types.js").ViewChangeTable | null | undefined} null if none is remembered; undefined while seeking
   */
  viewChange(view) {
    return this.#seeker.standing ? this.#query((sim) => sim.viewChange(view)) : undefined;
  }

  /**
   * @param {number} replica
   * @param {number[]} ops
   * @returns {import("../pure/types.js").LogEntry[] | null} null while seeking
   */
  logEntries(replica, ops) {
    return this.#query((sim) => sim.logEntries(replica, ops));
  }

  /** @returns {import("../pure/types.js").Catalog | null} all rules, settings and invariants; null while seeking */
  catalog() {
    return this.#query((sim) => sim.catalog());
  }

  /**
   * @param {string} key
   * @param {string} value as the `set` action takes it
   * @returns {import("../pure/engine-types.js").SettingRefusal | null} null if it is valid, and while seeking
   */
  settingRefusal(key, value) {
    return this.#query((sim) => sim.settingRefusal(key, value));
  }

  /** @returns {import("../pure/types.js").Series | null} what the run did until now, second by second; nothing on the way to another place */
  series() {
    return this.#query((sim) => sim.series());
  }

  /** @param {number} since a tick @returns {import("../pure/types.js").FaultSpan[] | null} the faults that were active then or later; null while seeking */
  faultHistory(since) {
    return this.#query((sim) => sim.faultHistory(since));
  }

  /** @param {Parameters<import("../sim/engine.js").Sim["moments"]>} query @returns null while seeking, like the next three */
  moments(...query) {
    return this.#query((sim) => sim.moments(...query));
  }

  /** @param {string} kind @param {string} name */
  details(kind, name) {
    return this.#query((sim) => sim.details(kind, name));
  }

  /** @param {number} number */
  eventDetail(number) {
    return this.#query((sim) => sim.eventDetail(number));
  }

  /** @param {number} from @param {number} until @param {boolean} hasHeartbeats */
  sequence(from, until, hasHeartbeats = false) {
    return this.#query((sim) => sim.sequence(from, until, hasHeartbeats));
  }

  /** @param {number} first an event's number @param {number} end the number after the last */
  mainDecision(first, end) {
    return this.#query((sim) => sim.mainDecision(first, end));
  }

  /** @param {number} op */
  opHistory(op) {
    return this.#query((sim) => sim.opHistory(op));
  }

  /** Has the log begin earlier, where more of it is known. */
  readBack() {
    this.#query((sim) => this.#recorder.readBack(sim));
  }

  /** @template T @param {(sim: import("../sim/engine.js").Sim) => T} read @returns {T | null} null while seeking, or after a trap */
  #query(read) {
    const { standing } = this.#seeker;
    return standing && guarded(this.#store, () => read(standing));
  }

  /**
   * Shows another group of the same run.
   * @param {string} group
   */
  showGroup(group) {
    this.#store.run.set({ group });
    if (!this.#seeker.isAway) guarded(this.#store, () => this.#seeker.show(false));
  }
}
