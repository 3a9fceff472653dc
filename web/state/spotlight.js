/**
 * Chooses the protocol milestones for which automatic playback slows down. A time budget limits how much of a busy run is slow, but a view
 * change, once shown, is shown to its end. Of later view changes, only the start of the view is shown.
 */

/** @typedef {import("../pure/types.js").Milestone} Milestone */

/** How long a milestone stays on screen: enough to read one line. */
const DWELL_MS = 1600;
/** Its caption then stays for this many ticks, so that it does not flicker between two phases. */
const LINGER_TICKS = 8;
/** Replicas often repair or recover together. Within this many ticks, only the first one is shown. */
const TOGETHER_TICKS = 30;
/** The slow-playback budget after a user action: enough for two view changes, or one and its aftermath. */
const BUDGET_MS = 16_000;
/** Budget earned per millisecond at normal speed, so a long run is slow for about a third of the time. */
const REFILL = 0.5;
/** The phases that are left out once a view change has been seen. */
const FAMILIAR_PHASES = ["timeout", "votes", "do-view-change", "merge", "first-commit"];

export class Spotlight {
  /** The milestones to show. The first is on screen. @type {Milestone[]} */
  #queue = [];
  #leftMs = 0;
  #budgetMs = BUDGET_MS;
  /** The view number of the view change being shown. @type {number | null} */
  #view = null;
  /** The last one shown of each kind. @type {Map<string, Milestone>} */
  #latest = new Map();

  /** The first view whose change was shown. It stays slow for whoever rewinds to it. @type {number | null} */
  #seenView = null;

  /** Another run begins. */
  forget() {
    this.#seenView = null;
  }

  /** @returns {Milestone | null} */
  get shown() {
    return this.#queue[0] ?? null;
  }

  /** @returns {number} how long the current tick stays on screen */
  get dwellMs() {
    return this.#leftMs + DWELL_MS * Math.max(0, this.#queue.length - 1);
  }

  /** Call this after a user action or a seek, whose consequences should always be shown. */
  refill() {
    this.#budgetMs = BUDGET_MS;
  }

  clear() {
    this.#queue = [];
    this.#leftMs = 0;
    this.#view = null;
    this.#latest.clear();
  }

  /** @param {Milestone[]} milestones those that just happened, in order */
  add(milestones) {
    for (const milestone of milestones) {
      const { kind, view, row } = milestone;
      if (this.#seenView !== null && view !== this.#seenView && FAMILIAR_PHASES.includes(kind)) continue;
      const continues = view !== null && view === this.#view && kind !== "timeout";
      const first = view === null ? this.#latest.get(kind)?.row : undefined;
      const isRepeat = first !== undefined && first.replica !== row.replica && row.tick - first.tick < TOGETHER_TICKS;
      if (isRepeat || !(continues || this.#budgetMs >= this.#cost(milestone))) continue;
      if (this.dwellMs === 0) {
        this.#queue = [];
        this.#leftMs = DWELL_MS;
      }
      if (kind === "start-view" && this.#latest.get("merge")?.view === view) this.#seenView ??= view;
      this.#queue.push(milestone);
      this.#latest.set(kind, milestone);
      this.#budgetMs -= DWELL_MS;
      this.#view = view ?? this.#view;
    }
  }

  /**
   * Repairs and recoveries must leave a reserve, or they would use up the budget that a view change needs.
   * @param {Milestone} milestone
   * @returns {number} the budget required to start showing it
   */
  #cost({ kind }) {
    return kind === "repair" || kind === "recovery" ? 2 * DWELL_MS : DWELL_MS;
  }

  /** @param {number} ms @param {number} tick the one on screen @param {boolean} isPlaying */
  pass(ms, tick, isPlaying) {
    if (this.dwellMs === 0) this.#budgetMs = Math.min(BUDGET_MS, this.#budgetMs + ms * REFILL);
    this.#leftMs = Math.max(0, this.#leftMs - ms);
    const [shown, next] = this.#queue;
    if (!shown || this.#leftMs > 0) return;
    if (next ? isPlaying : tick - shown.row.tick > LINGER_TICKS) this.#queue.shift();
    if (next && isPlaying) this.#leftMs = DWELL_MS;
  }
}
