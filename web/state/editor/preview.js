/** Shows the story being edited in the page's cluster, at a chosen card. */

import { mergeLink, runOf } from "../../pure/link.js";
import { isAboutExecutor, isWithoutRules } from "../../pure/story/playback.js";
import { packStory } from "../../pure/story/url.js";
import { branchOf } from "../store.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */
/** @typedef {import("./check.js").Playable} Playable */

/** @param {Telling} story @returns {string} what determines the run and the ticks of its cards */
const timingOf = (story) => JSON.stringify([runOf(story.link), story.stops, story.given]);

export class Preview {
  #app;
  /** The run that the last edit opened. @type {number | null} */
  #run = null;
  #queue = Promise.resolve();
  #requests = 0;
  /** The view in which a reader would get the story. The author may then choose another. @type {"executor" | "overview" | null} */
  #level = null;

  /** @param {import("../parts.js").App} app */
  constructor(app) {
    this.#app = app;
  }

  /**
   * Of several waiting requests, only the last is shown.
   * @param {Playable} playable
   * @param {number} card 0 is the cover
   */
  show(playable, card) {
    const request = ++this.#requests;
    const work = () => (request === this.#requests ? this.#show(playable, card) : undefined);
    this.#queue = this.#queue.then(work, work);
    return this.#queue;
  }

  /** Settles once every request so far has been shown. */
  get shown() {
    return this.#queue;
  }

  /** Stops the next preview from replacing the run on screen, which then stays in the browser history and the branch list. */
  release() {
    this.#level = null;
    this.#run = null;
  }

  /** @param {Playable} playable @param {number} card */
  async #show({ story, ticks }, card) {
    const { store, audience } = this.#app;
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
    else if (isTextEdit) audience.revise({ ...story, packed });
    else if (!(await this.#open(story, story.challenge_fields ? null : ticks[card]))) return;
    if (store.state.story.caption === null) audience.resume();
    const level = isAboutExecutor(story) ? "executor" : "overview";
    if (level !== this.#level) store.route.setLevel(level);
    this.#level = level;
    // This updates the address bar, so that a reload shows the same card.
    if (await audience.showCard(card)) store.takeOver();
  }

  /**
   * Successive edits replace each other in the history and the branch list, unless the author acted in the preview.
   * @param {Telling} story
   * @param {number | null} tick
   */
  async #open({ link, words, given }, tick) {
    const { store, opener } = this.#app;
    const previous = this.#run;
    const hasActed = store.state.run.branches.some(({ run, acts, telling }) => run === previous && acts.length > (telling?.given?.length ?? 0));
    const isReplaced = branchOf(store.state)?.run === previous && !hasActed;
    const isShown = await opener.open(mergeLink(link, { act: given?.join("_") ?? null, at: tick }), { isCalm: true, isGiven: !isReplaced, words });
    const run = branchOf(store.state)?.run ?? null;
    if (!isShown || run === previous) return false;
    this.#run = run;
    if (isReplaced) store.run.discard(previous);
    return true;
  }
}
