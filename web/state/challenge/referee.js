/** Keeps the verdict on a challenge attempt (`story.ruling`) up to date, by running the engine's judge in a second instance. */

import { restTick } from "../../pure/story/attack.js";
import { ticksToVerdict } from "../../pure/story/challenge.js";
import { CHUNK_TICKS, resumable } from "../../sim/replay.js";
import { linkOf } from "../branches.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */

/**
 * @param {Telling} story
 * @param {string} attempt a link
 * @param {() => boolean} isWanted
 * @returns the challenge's terms and the judge's result; null if it was cancelled
 */
export function judge(story, attempt, isWanted) {
  const fields = (story.challenge_fields ?? []).map(({ name, value }) => `${name}:${value.replaceAll("\n", " ")}`);
  const setup = story.challenge?.fix?.setup ?? story.link;
  const replay = resumable((engine) => engine.judge(fields.join("\n"), setup, attempt));
  return replay((running) => {
    const ruling = running.advance(CHUNK_TICKS);
    return ruling ? { terms: running.terms(), ruling, spans: story.lesson ? running.progress().spans : [] } : null;
  }, isWanted);
}

/** Judges the attempts in one run of a challenge, and pauses playback at the verdict. */
export class Referee {
  #store;
  /** The link that was last handed to the judge. */
  #attempt = "";
  /** Resolves once that attempt has its ruling. */
  judged = Promise.resolve();

  /** @param {import("../store.js").Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** Call this whenever the shown position or the actions may have changed. */
  watch() {
    const { state } = this.#store;
    const branch = branchOf(state);
    if (!branch?.telling) return;
    const attempt = linkOf(branch, null);
    if (attempt !== this.#attempt) this.judged = this.#update(branch.telling, attempt);
    else if (this.ticksLeft(state.run.shown.tick - 1) === 1) this.#store.playback.pause();
  }

  /** @param {number} tick @returns {number} how many ticks playback may advance; 0 while the judge is running */
  ticksLeft(tick) {
    const { isJudging, ruling, goalSpans } = this.#store.state.story;
    const story = branchOf(this.#store.state)?.telling;
    if (isJudging) return 0;
    const rest = ruling && story?.lesson ? restTick(goalSpans, ruling, story.challenge?.fix) : 0;
    return Math.min(ticksToVerdict(ruling, tick), rest > tick ? rest - tick : Number.POSITIVE_INFINITY);
  }

  /** Call this when another run opens. */
  end() {
    this.#attempt = "";
    this.#store.story.set({ ruling: null, isJudging: false, goalSpans: [], isFixing: false });
  }

  /** @param {Telling} story @param {string} attempt */
  async #update(story, attempt) {
    this.#attempt = attempt;
    const isWanted = () => this.#attempt === attempt;
    this.#store.story.set({ isJudging: true });
    const idle = story.challenge?.idle;
    const isKnown = attempt === story.link || (story.lesson && idle?.outcome === "invalid-challenge");
    let judged = null;
    try {
      judged = isKnown ? { ruling: idle, spans: [] } : await judge(story, attempt, isWanted);
    } catch (error) {
      this.#store.notices.notify(`This attempt could not be judged. ${messageOf(error)}`, "warn");
    }
    if (!isWanted()) return;
    const { ruling = null, spans: goalSpans = [] } = judged ?? {};
    const isFixing = this.#store.state.story.isFixing && ruling?.outcome === "solved";
    this.#store.story.set({ ruling, goalSpans, isJudging: false, isFixing });
  }
}
