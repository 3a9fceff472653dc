/** Shows the story being edited in the page's cluster, at a chosen card. */

import { mergeLink, runOf } from "../../pure/link.js";
import { isAboutExecutor, isWithoutRules } from "../../pure/story/playback.js";
import { packStory } from "../../pure/story/url.js";
import { branchOf } from "../store.js";
import { goToCard } from "../story/moves.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */
/** @typedef {import("../run/commands.js").Controls} Controls */
/** @typedef {import("./check.js").Playable} Playable */

/** @param {Telling} story @returns {string} what determines the run and the ticks of its cards */
const timingOf = (story) => JSON.stringify([runOf(story.link), story.stops, story.given]);

export class Preview {
  /** The run that the last edit opened. @type {number | null} */
  #run = null;
  /** The view in which a reader would get the story. The author may then choose another. @type {"executor" | "overview" | null} */
  #level = null;

  /** Stops the next preview from replacing the run on screen, which then stays in the browser history and the branch list. */
  release() {
    this.#level = null;
    this.#run = null;
  }

  /** @param {Controls} controls @param {Playable} playable @param {number} card 0 is the cover */
  async show(controls, { story, ticks }, card) {
    const { store } = controls;
    const packed = await packStory(story.words);
    if (store.state.route.screen !== "editor") return;
    const branch = branchOf(store.state);
    const shown = branch?.telling && !isWithoutRules(branch.telling, branch.cluster) ? branch.telling : null;
    const isChallenge = Boolean(story.challenge_fields ?? shown?.challenge_fields);
    // A challenge restarts, so that the author's own attempt is never shared with it.
    const isSameAnswer = shown?.given?.join() === story.given?.join();
    const isCurrent = shown?.words === story.words && isSameAnswer && !(isChallenge && branch?.acts.length);
    const isTextEdit = shown && !isChallenge && branch?.run === this.#run && timingOf(shown) === timingOf(story);
    if (branch && isCurrent && runOf(branch.cluster) === runOf(story.link)) this.#run = branch.run;
    else if (isTextEdit) this.#revise(controls, { ...story, packed });
    else if (!(await this.#open(controls, story, story.challenge_fields ? null : ticks[card]))) return;
    if (store.state.story.caption === null) controls.story.resume();
    const level = isAboutExecutor(story) ? "executor" : "overview";
    if (level !== this.#level) store.route.setLevel(level);
    this.#level = level;
    await goToCard(controls, card);
    // This updates the address bar, so that a reload shows the same card.
    store.takeOver();
  }

  /** Replaces the story's text without a replay. @param {Controls} controls @param {Telling} revised with the same timing */
  #revise({ store, story }, revised) {
    store.run.reviseStory(branchOf(store.state)?.run, revised);
    story.revise(revised);
  }

  /**
   * Successive edits replace each other in the history and the branch list, unless the author acted in the preview.
   * @param {Controls} controls
   * @param {Telling} story
   * @param {number | null} tick
   */
  async #open({ store, runs }, { link, words, given }, tick) {
    const previous = this.#run;
    const hasActed = store.state.run.branches.some(({ run, acts, telling }) => run === previous && acts.length > (telling?.given?.length ?? 0));
    const isReplaced = branchOf(store.state)?.run === previous && !hasActed;
    const isShown = await runs.open(mergeLink(link, { act: given?.join("_") ?? null, at: tick }), { isCalm: true, isGiven: !isReplaced, words });
    const run = branchOf(store.state)?.run ?? null;
    if (!isShown || run === previous) return false;
    this.#run = run;
    if (isReplaced) store.run.discard(previous);
    return true;
  }
}
