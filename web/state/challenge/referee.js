/** Keeps the verdict on a challenge attempt (`story.ruling`) up to date, by running the engine's judge in a second instance. */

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
  const replay = resumable((engine) => engine.judge(fields.join("\n"), story.link, attempt));
  return replay((running) => {
    const ruling = running.advance(CHUNK_TICKS);
    return ruling ? { terms: running.terms(), ruling } : null;
  }, isWanted);
}

/** Judges the attempts in one run of a challenge, and pauses playback at the verdict. */
export class Referee {
  #store;
  /** The link that was last handed to the judge. */
  #attempt = "";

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
    if (attempt !== this.#attempt) void this.#update(branch.telling, attempt);
    else if (this.ticksLeft(state.run.shown.tick - 1) === 1) this.#store.playback.pause();
  }

  /** @param {number} tick @returns {number} how many ticks playback may advance; 0 while the judge is running */
  ticksLeft(tick) {
    const { isJudging, ruling } = this.#store.state.story;
    return isJudging ? 0 : ticksToVerdict(ruling, tick);
  }

  /** Call this when another run opens. */
  end() {
    this.#attempt = "";
    this.#store.story.set({ ruling: null, isJudging: false });
  }

  /** @param {Telling} story @param {string} attempt */
  async #update(story, attempt) {
    this.#attempt = attempt;
    const isWanted = () => this.#attempt === attempt;
    this.#store.story.set({ isJudging: true });
    let ruling = attempt === story.link ? story.challenge?.idle : null;
    try {
      ruling ??= (await judge(story, attempt, isWanted))?.ruling;
    } catch (error) {
      this.#store.notices.notify(`This attempt could not be judged. ${messageOf(error)}`, "warn");
    }
    if (isWanted()) this.#store.story.set({ ruling: ruling ?? null, isJudging: false });
  }
}
