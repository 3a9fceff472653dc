/** The shown run: its branches, its position and what the engine reports there. A run beside it is another value of this type. */

import { Slice } from "./slice.js";

/** @import { Position } from "../../pure/link.js" */
/** @import { Branch } from "../branches.js" */

/**
 * @typedef {object} Earlier
 * @property {number} epoch
 * @property {string} link as it was opened
 * @property {string} now the link of what its build shows
 * @property {string | null} address of that build; nothing while the site is making it
 * @property {string} text what the site says meanwhile
 * @property {string} note the sender's, which that build cannot show
 */

/**
 * @typedef {object} RunState
 * @property {"loading" | "ready" | "failed"} phase
 * @property {string} failure why the engine cannot start
 * @property {import("../../pure/types.js").Frame | null} frame
 * @property {import("../../pure/stage/forecast.js").Forecast} forecast what running ahead has found out about the shown frame
 * @property {import("../../pure/types.js").Packet[]} packets
 * @property {import("../../pure/types.js").EventRow[]} rows events up to the shown place; appended to in place
 * @property {number} rowsVersion rises when `rows` changes
 * @property {Position} shown
 * @property {import("../../pure/stage/status-line.js").Step | null} lastStep describes the run only while its frame is shown
 * @property {boolean} isTickOpen only actions have run in the shown tick, and more can join them
 * @property {{ from: number, to: number, at: number, isLong: boolean } | null} seeking
 * @property {boolean} isOpening a command is replacing the run
 * @property {Branch[]} branches
 * @property {number} branch
 * @property {string | null} group the group that was chosen; the engine's own choice if none was
 * @property {import("../../pure/types.js").Story | null} script of the run, in words
 * @property {import("../../pure/proof.js").Proof | null} proof
 * @property {{ link: string, tick: number, text: string } | null} trap
 * @property {string | null} memoryStop where the run stopped, while it is shown at its memory limit
 * @property {string | null} whatHappenedRefusal why, if the run is too large or too long for What happened
 * @property {Earlier | null} earlier a run that is shown by the build of its own epoch
 * @property {{ link: string } | null} given the run that was last opened by the visitor, which gets an entry in the browser history
 * @property {boolean} hasActed the visitor has played, sought or acted, so the address bar follows the run
 * @property {{ app: import("../beside.js").Parts["app"], names: [string, string], parting: import("../beside.js").Divergence | null } | null} beside
 *   a run that is shown beside this one, in step with it, with a name for each; parting: where they go different ways first, as far as both are known
 */

/** @returns {RunState} */
const initial = () => ({
  phase: "loading",
  failure: "",
  frame: null,
  forecast: {},
  packets: [],
  rows: [],
  rowsVersion: 0,
  shown: { tick: 0, step: 0 },
  lastStep: null,
  isTickOpen: false,
  seeking: null,
  isOpening: false,
  branches: [],
  branch: 0,
  group: null,
  script: null,
  proof: null,
  trap: null,
  memoryStop: null,
  whatHappenedRefusal: null,
  earlier: null,
  given: null,
  hasActed: false,
  beside: null,
});

/** @extends {Slice<RunState>} */
export class RunSlice extends Slice {
  #branches = 0;

  /** @param {() => void} onChange */
  constructor(onChange) {
    super(initial(), onChange);
  }

  /** @returns {number} the id of a new branch. Ids are never reused, since caches are keyed by them */
  nextBranch() {
    this.#branches += 1;
    return this.#branches;
  }

  /** @param {Branch} branch */
  addBranch(branch) {
    this.set({ branches: [...this.value.branches, branch] });
  }

  /** Lists the branches from before a reload. No run may be open yet. @param {Branch[]} branches */
  restore(branches) {
    this.#branches = Math.max(0, ...branches.map(({ id }) => id));
    this.set({ branches });
  }

  /** @param {number | null} run the run whose branches are dropped */
  discard(run) {
    this.set({ branches: this.value.branches.filter((branch) => branch.run !== run) });
  }

  /** Replaces the text of a run's story. @param {number | undefined} run @param {Branch["telling"]} telling */
  reviseStory(run, telling) {
    const revise = (/** @type {Branch} */ branch) => ({ ...branch, telling, storedStory: null });
    this.set({ branches: this.value.branches.map((branch) => (branch.run === run ? revise(branch) : branch)) });
  }

  /** @param {RunState["lastStep"]} lastStep */
  setLastStep(lastStep) {
    this.set({ lastStep });
  }

  /** @param {boolean} hasActed */
  setActed(hasActed) {
    this.set({ hasActed });
  }

  /** @param {string} link what the build of an earlier epoch now shows */
  followEarlier(link) {
    const { earlier } = this.value;
    if (earlier) this.set({ earlier: { ...earlier, now: link } });
  }
}
