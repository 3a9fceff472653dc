/**
 * Writes down what a run did: the rows of the log, what the timeline paints, hashes seen, losses for the stage. It reads
 * what the conductor hands it and changes the store. Must never advance a run.
 */

import { secondsText } from "../pure/format.js";
import { isShown } from "../pure/groups.js";
import { comparePositions } from "../pure/link.js";
import { rowText } from "../pure/labels.js";
import { branchWith, changeBranch, lineageOf } from "./branches.js";

/** @typedef {import("../pure/link.js").Position} Position */
/** @typedef {import("../pure/types.js").EventRow} EventRow */

/** Rows kept for the log; older ones leave it. */
const ROWS_MAX = 20_000;
/** Rows that a frame may take without thought; more are taken a few times a second, and then only the last. */
const ROWS_AT_ONCE = 80;
const COLLECT_MS = 150;
const ROWS_PASSING = 600;
const ROWS_WINDOW = 1000;
/** Those that a log begins with: to read more takes longer than most ways. */
const ROWS_FIRST = 150;
const ROWS_LEAST = 120;
const MARKS_PAGE = 500;
const MARKED_KINDS = ["view-change", "start-view", "violation"];
const HASHES_MAX = 20_000;
const BURSTS_MAX = 80;
const BURST_MS = 1500;

/** One for the page. */
export class Recorder {
  #store;
  /** @type {Map<string, string>} */
  #hashes = new Map();
  #collectedAt = 0;
  /** Rows went, and nobody was told yet: until those of the new place are there, the log shows the old one's. */
  #isCut = false;
  /** Numbers up to which marks were read, by branch. @type {Map<number, number>} */
  #marked = new Map();
  /** Losses, with the time at which they happened here. @type {{ row: EventRow, at: number }[]} */
  bursts = [];

  /** @param {import("./store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * Takes the rows that came since the last time. Of very many only the last are taken: nobody reads so fast.
   * @param {import("../sim/engine.js").Sim} sim
   * @param {import("../pure/types.js").Frame} frame
   * @param {boolean} isPassing the run goes on at once, so that a fuller look can wait
   * @returns {EventRow[]}
   */
  collect(sim, frame, isPassing) {
    const { rows } = this.#store.state.run;
    if (this.#isCut) this.#store.run.set({ rowsVersion: this.#store.state.run.rowsVersion + 1 });
    this.#isCut = false;
    const last = rows[rows.length - 1];
    const missing = last ? frame.next_event - last.number - 1 : Number.POSITIVE_INFINITY;
    if (missing <= 0) return [];
    const time = performance.now();
    if (isPassing && missing > ROWS_AT_ONCE && time - this.#collectedAt < COLLECT_MS) return [];
    this.#collectedAt = time;
    const window = isPassing ? ROWS_PASSING : ROWS_WINDOW;
    // A log with a gap would tell half a story.
    if (missing > window) rows.length = 0;
    const from = Math.max(0, frame.next_event - (missing > window ? ROWS_FIRST : missing));
    const fresh = sim.events(from, frame.next_event - from, frame.groups);
    for (const row of fresh) rows.push(row);
    if (rows.length > ROWS_MAX * 1.5) rows.splice(0, rows.length - ROWS_MAX);
    this.#store.run.set({ rowsVersion: this.#store.state.run.rowsVersion + 1 });
    return missing > window ? [] : fresh;
  }

  /**
   * Reads further back what the log leaves out.
   * @param {import("../sim/engine.js").Sim} sim
   */
  readBack(sim) {
    const { rows, frame, rowsVersion } = this.#store.state.run;
    const first = rows[0]?.number ?? 0;
    if (!frame || first === 0 || rows.length >= ROWS_MAX * 1.5) return;
    const from = Math.max(0, first - ROWS_WINDOW);
    const earlier = sim.events(from, first - from, frame.groups).filter(({ number }) => number < first);
    // The engine keeps only so many.
    if (earlier.length === 0) return;
    rows.unshift(...earlier);
    this.#store.run.set({ rowsVersion: rowsVersion + 1 });
  }

  /**
   * Takes the major events, and keeps those that the page needs from beyond the shown place.
   * @param {import("../sim/engine.js").Sim} sim
   * @param {number} id
   * @param {import("../pure/types.js").Frame} frame
   * @param {boolean} isTold whether the page is to show it now; else with what comes next
   * @returns {EventRow[]}
   */
  collectMarks(sim, id, frame, isTold = true) {
    const branch = branchWith(this.#store.state.run.branches, id);
    const known = Math.max(branch.marks[branch.marks.length - 1]?.number ?? -1, this.#marked.get(id) ?? -1);
    const fresh = [];
    for (;;) {
      const from = (fresh[fresh.length - 1]?.number ?? known) + 1;
      const page = sim.marks(from, MARKS_PAGE, frame.groups);
      fresh.push(...page);
      if (page.length < MARKS_PAGE) break;
    }
    const own = fresh.filter((row) => comparePositions(row, branch.fork) > 0);
    if (fresh.length > 0) this.#marked.set(id, fresh[fresh.length - 1]?.number ?? known);
    if (own.length === 0) return own;
    const kept = own.flatMap(({ moment: kind, tick, step, view, number, group }) =>
      kind && MARKED_KINDS.includes(kind) ? { kind, tick, step, view, number, group } : [],
    );
    branch.marks.push(...kept);
    if (isTold && kept.length > 0) this.#change(id, { marks: branch.marks });
    return own;
  }

  /**
   * Moves the end of a branch, where it was reached.
   * @param {import("../pure/types.js").Frame} frame
   * @param {number} id
   */
  extend(frame, id) {
    const branch = branchWith(this.#store.state.run.branches, id);
    const shown = { tick: frame.tick, step: frame.step };
    if (comparePositions(shown, branch.live) < 0) return;
    this.#change(id, { live: shown });
  }

  /**
   * Keeps hashes seen, and says so if a replay ever gives another.
   * @param {import("../pure/types.js").Frame} frame
   * @param {number} branch
   */
  remember(frame, branch) {
    if (frame.step > 0) return;
    const seen = this.hashAt(frame.tick, branch);
    if (seen === null) {
      if (this.#hashes.size > HASHES_MAX) this.#hashes.clear();
      this.#hashes.set(`${branch}@${frame.tick}`, frame.hash);
    } else if (seen !== frame.hash) {
      const text = `The replay differs at ${secondsText(frame.tick)}. This is a bug in the playground. Please report it with the URL.`;
      this.#store.notices.notify(text, "bad");
    }
  }

  /**
   * @param {number} tick
   * @param {number} branch
   * @returns {string | null} the hash seen at a whole tick of a branch, or of its past
   */
  hashAt(tick, branch) {
    for (const ancestor of lineageOf(this.#store.state.run.branches, branch)) {
      const hash = tick <= ancestor.until ? this.#hashes.get(`${ancestor.branch}@${tick}`) : undefined;
      if (hash !== undefined) return hash;
    }
    return null;
  }

  /**
   * Lets the stage burst what was lost, and says what is big.
   * @param {EventRow[]} rows
   * @param {EventRow[]} marks
   */
  tell(rows, marks) {
    const time = performance.now();
    for (const row of rows) {
      if (row.refused !== null && row.by === "person") this.#store.notices.notify(`Action rejected: ${row.refused}.`, "warn");
      if (row.packet !== null && row.fate !== null && row.fate !== "delivered") this.bursts.push({ row, at: time });
    }
    // During playback, the announcer sums events up in the status line.
    const { frame } = this.#store.state.run;
    const { isPlaying } = this.#store.state.playback;
    if (!isPlaying) for (const row of marks) if (row.big && isShown(row, frame)) this.#store.notices.say(rowText(row));
    if (this.bursts.length > BURSTS_MAX) this.bursts.splice(0, this.bursts.length - BURSTS_MAX);
  }

  /** @param {number} time */
  fade(time) {
    if (this.bursts.length > 0) this.bursts = this.bursts.filter(({ at }) => time - at < BURST_MS);
  }

  /** @param {Position} at what came after it has not happened yet */
  forgetAfter(at) {
    const { rows } = this.#store.state.run;
    let length = rows.length;
    while (length > 0 && comparePositions(rows[length - 1] ?? at, at) > 0) length -= 1;
    // A log that would begin in the middle is read anew.
    rows.length = length < ROWS_LEAST && (rows[0]?.number ?? 0) > 0 ? 0 : length;
    this.bursts = [];
    this.#isCut = true;
  }

  /** Another run begins. */
  forget() {
    this.#store.state.run.rows.length = 0;
    this.bursts = [];
    this.#store.run.set({ rowsVersion: this.#store.state.run.rowsVersion + 1 });
  }

  /**
   * @param {number} id
   * @param {Partial<import("./branches.js").Branch>} change
   */
  #change(id, change) {
    this.#store.run.set({ branches: changeBranch(this.#store.state.run.branches, id, change) });
  }
}
