/** Keeps the decision in a moving drawing on screen for long enough to be read, and leaves out those that would flash. */

/** @import { Candidate } from "./choice.js" */

/**
 * @typedef {object} Viewing how a run is being watched
 * @property {"paused" | "slow" | "fast"} motion
 * @property {"none" | "next" | "open"} quiz next: the run is on its way to one
 */

/** The time to read a decision. No other appears sooner, unless the sentence changes too. */
export const READING_MS = 1200;
/** The engine lists a decision for 30 ticks, which is the reading time at this many ticks a second. */
export const SLOW_PACE = 25;
/** In fast playback, a replica must have waited for this long on screen. */
const SETTLE_MS = 600;

/** @param {Candidate[]} candidates @param {Viewing["quiz"]} quiz @returns {Candidate[]} those that cannot give away its answer */
function withoutSpoilers(candidates, quiz) {
  if (quiz === "open") return [];
  return quiz === "next" ? candidates.filter(({ isOpen }) => isOpen) : candidates;
}

export class DecisionPacer {
  /** @type {{ decision: Candidate | undefined, since: number, sentence: string }} */
  #shown = { decision: undefined, since: Number.NEGATIVE_INFINITY, sentence: "" };
  /** When each of the current candidates first appeared. @type {Map<string, number>} */
  #firstSeen = new Map();

  /**
   * @param {Candidate[]} all best first
   * @param {Viewing} viewing
   * @param {string} sentence of the card or the milestone that is on screen
   * @param {number} now in milliseconds
   * @returns {Candidate | undefined}
   */
  choose(all, { motion, quiz }, sentence, now) {
    const candidates = withoutSpoilers(all, quiz);
    this.#firstSeen = new Map(candidates.map(({ key }) => [key, this.#firstSeen.get(key) ?? now]));
    const isNewSentence = sentence !== "" && sentence !== this.#shown.sentence;
    const isBeingRead = motion !== "paused" && !isNewSentence && now - this.#shown.since < READING_MS;
    const last = this.#shown.decision;
    // A refusal is in the past tense, so it stays true when a later one replaces it in the list.
    if (isBeingRead && last?.kind === "refusal" && quiz === "none") return last;
    if (isBeingRead) return candidates.find(({ key }) => key === last?.key);
    const best = candidates.find(({ key, isOld, isRoutine, isOpen }) => {
      if (isOld || (isRoutine && motion !== "paused")) return false;
      return motion !== "fast" || (isOpen && now - (this.#firstSeen.get(key) ?? now) >= SETTLE_MS);
    });
    const since = best && best.key !== last?.key ? now : this.#shown.since;
    this.#shown = { decision: best, since, sentence };
    return best;
  }
}
