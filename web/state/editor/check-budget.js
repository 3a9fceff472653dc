/**
 * Limits the work of checking a story, and reports its progress. The CLI's `story_budget.rs` counts the same ticks, so
 * that both stop at the same line.
 */

import { OUTCOME_TICKS } from "../../pure/story/outcomes.js";

/** @import { StoryQuestion, Telling } from "../../pure/types.js" */
/** @import { Problem } from "./check.js" */
/** @typedef {{ done: number, count: number }} CheckProgress of the buttons and answers */

/** For the runs of all buttons and answers together, and for the story's own run. */
export const CHECK_TICKS_MAX = 1_000_000;

export class CheckBudget {
  /** Where the limit was exceeded. Nothing after that is played. @type {Problem | null} */
  overrun = null;
  #spent = 0;
  #done = 0;
  #count;
  #story;
  #onProgress;

  /** @param {Telling} story @param {(progress: CheckProgress) => void} onProgress */
  constructor(story, onProgress) {
    const buttons = story.questions.flatMap(({ card }) => story.cards[card - 1].invites);
    this.#count = buttons.length + (story.alternatives?.length ?? 0);
    this.#story = story;
    this.#onProgress = onProgress;
  }

  /** @param {number} ticks @param {number} line that describes the run @returns {boolean} whether checking may go on */
  spend(ticks, line) {
    this.#spent += ticks;
    if (this.#spent > CHECK_TICKS_MAX) {
      const found = `checking stopped here, as the buttons and answers take over ${CHECK_TICKS_MAX} ticks in all`;
      this.overrun ??= { line, message: `${found}: expected fewer of them, or shorter waits` };
    }
    return this.overrun === null;
  }

  /**
   * Counts the most that a waiting card's runs can take. The reader may press any button or none, and each outcome that
   * pauses may extend the run.
   * @param {StoryQuestion} question
   * @param {number} askedAt
   */
  spendOnQuestion({ card, outcomes }, askedAt) {
    const { invites, line } = this.#story.cards[card - 1];
    const pauses = outcomes.filter((outcome) => outcome.pauses).length;
    return this.spend((askedAt + OUTCOME_TICKS * (1 + pauses)) * (invites.length + 1), line);
  }

  finishRun() {
    this.#done += 1;
    this.#onProgress({ done: this.#done, count: this.#count });
  }
}
