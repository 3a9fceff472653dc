/** The user's commands in a story: next, back, quiz answers, "Break it", resuming, and writing. */

import { writeAct } from "../../pure/acts.js";
import { mergeLink } from "../../pure/link.js";
import { onDemand } from "../../pure/on-demand.js";
import { OPENING_ID } from "../../pure/story/library.js";
import { stagesOf } from "../../pure/story/outcomes.js";
import { brokenLink, isAboutExecutor, playbackSetting } from "../../pure/story/playback.js";
import { storyLibrary, builtInChallenges, builtInStory } from "../../sim/stories.js";
import { messageOf } from "../errors.js";
import { loadAnswers } from "../find-run.js";
import { quiesceAction } from "./lookahead.js";
import { branchOf } from "../store.js";
import { replayWith } from "./input.js";
import { back, dismiss, goOn, goToCard, perform } from "./moves.js";

/** @typedef {{ card: number } | { branch: number, tick: number }} Step a card, or where an outcome begins */

/** The outcomes that follow the first lesson's crash. They do not pause, so `stagesOf` cannot count them. */
const OPENING_STAGES = 4;

/** The story commands that the card's buttons and an embed's host call. */
export class StoryNavigation {
  #store;
  #commands;
  #playback;
  /** @type {import("../slices/story.js").Caption | null} */
  #caption = null;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("../run/commands.js").Commands} commands
   * @param {import("./playback.js").StoryPlayback} playback
   * @param {import("../now.js").Now} now
   */
  constructor(store, commands, playback, now) {
    this.#store = store;
    this.#commands = commands;
    this.#playback = playback;
    store.subscribe(() => this.#showCardGroup(now));
  }

  /** Applies a `Group:` line once per card, so that the reader can still look at another group. @param {import("../now.js").Now} now */
  #showCardGroup(now) {
    const { caption } = this.#store.state.story;
    if (caption === this.#caption) return;
    const isSameCard = caption?.told.number === this.#caption?.told.number && caption?.told.story === this.#caption?.told.story;
    this.#caption = caption;
    const telling = branchOf(this.#store.state)?.telling;
    if (isSameCard || !telling || !caption || !["card", "way", "end"].includes(caption.step)) return;
    const group = playbackSetting(telling, "group", caption.told.number);
    // Defer this, because the caption changes while a frame is being read from the engine.
    queueMicrotask(() => {
      if (group !== null && group !== this.#store.state.run.frame?.group) now.showGroup(group);
    });
  }

  /** The Next button. It is an edit, because it may press a card's button. */
  goOn() {
    return this.#commands.send("edit", goOn);
  }

  back() {
    return this.#commands.send("step", back);
  }

  /** No card of this story advances by itself any more, until the reader presses Play at one. */
  waitForReader() {
    this.#playback.setStepping(true);
  }

  /** Seeks to the next card. */
  skip() {
    return this.#commands.send("step", (controls) => {
      this.waitForReader();
      return goToCard(controls, this.#playback.last + 1);
    });
  }

  /** @param {number} card its index; 0 is the cover */
  showCard(card) {
    return this.#commands.send("move", (controls) => goToCard(controls, card));
  }

  /** @param {number} card @returns {Promise<number | null>} its tick; null if the story never reaches it */
  findCard(card) {
    return this.#playback.findCard(card);
  }

  /** Goes to a decision. @param {number} card @param {number | null} answer its index, to play on with it; null to ask again */
  decide(card, answer) {
    return this.#commands.send("rerun", async (controls) => (await loadAnswers()).decide(controls, card, answer));
  }

  /**
   * Replays the story with a value of a card's `Input:`. A drag gives values faster than that, so only the latest counts.
   * @param {number} card
   * @param {Record<string, string>} changes of the run's URL
   */
  replayWith(card, changes) {
    return this.#commands.send("rerun", (controls) => replayWith(controls, card, changes), "input");
  }

  /** @returns {{ steps: Step[], current: number }} the cards, with the outcomes of the reader's actions after the card that waited for them */
  get steps() {
    const { caption } = this.#store.state.story;
    const { branch, shown } = this.#store.state.run;
    const { number = 0, count = 0 } = caption?.told ?? {};
    const ticks = caption?.step === "outcome" ? this.#playback.sliderTicks : [];
    const cards = Array.from({ length: count + 1 }, (_, card) => ({ card }));
    return {
      steps: [...cards.slice(0, number + 1), ...ticks.map((tick) => ({ branch, tick })), ...cards.slice(number + 1)],
      current: number + ticks.filter((tick) => tick <= shown.tick).length,
    };
  }

  /** @returns {number} the stages of a closing walkthrough that only further actions can reach */
  get lockedSteps() {
    const { state } = this.#store;
    const [{ caption }, story] = [state.story, branchOf(state)?.telling];
    if (!story || !caption || caption.told.isFinished || state.playback.figure) return 0;
    const isInside = caption.step === "outcome" && caption.told.number === story.cards.length;
    const stages = story.name === OPENING_ID ? OPENING_STAGES : stagesOf(story, story.cards.length).length;
    return Math.max(0, stages - (isInside ? this.#playback.sliderTicks.length : 0));
  }

  /** @param {Step} step */
  showStep(step) {
    if ("card" in step) return this.showCard(step.card);
    return this.#commands.send("move", ({ moves }) => moves.seek({ tick: step.tick, step: 0 }, step.branch));
  }

  /**
   * Opens a story at its first card.
   * @param {import("../../pure/types.js").StoryEntry} story
   */
  async open(story) {
    const { link, words } = story;
    const onShown = () => {
      this.#store.route.showView(isAboutExecutor(branchOf(this.#store.state)?.telling) ? "executor" : "overview");
      this.#store.route.closePanel();
    };
    await this.#commands.open(link, { isCalm: this.#store.state.preferences.isCalm, isGiven: true, words: words || null, onShown });
  }

  /** Takes the run to free play, where its script goes on without the cards. */
  openInFreePlay() {
    this.#store.run.setActed(true);
    this.#store.batch(() => {
      this.hide();
      this.#store.route.closeEditor();
    });
  }

  /** @param {string} id of a built-in challenge */
  async openChallenge(id) {
    await this.#commands.open(`challenge=${id}`, { isCalm: true, isGiven: true });
  }

  /** Opens “Plant a bug”. The search of the same bug keeps its seeds. @param {{ bug: string, isFixed: boolean }} [wanted] */
  plantBug(wanted) {
    if (wanted) this.#store.jobs.plant(wanted);
    this.#store.route.showView("bug");
  }

  /**
   * Opens the story that an earlier release wrote of a found bug at its first step, which may be late in the run.
   * @param {string} markdown
   * @param {string | null} rule the disabled one; null for the run with the fix
   */
  async replayBug(markdown, rule) {
    const how = { isCalm: true, isGiven: true, changes: { mutations: rule } };
    await this.#commands.open(markdown, how, (controls) => goToCard(controls, 1));
  }

  /** @returns {number | null} the shown card, if an earlier one has the same tick, so that a URL must name it */
  get laterCard() {
    const card = this.#playback.last;
    const { caption } = this.#store.state.story;
    const { shown } = this.#store.state.run;
    const branch = branchOf(this.#store.state);
    const isUntouched = branch?.acts.length === (branch?.telling?.given?.length ?? 0);
    return caption && isUntouched && this.#playback.tickOf(card - 1) === shown.tick ? card : null;
  }

  /** The built-in challenges, easiest first. */
  challenges() {
    return builtInChallenges();
  }

  /** Opens the next story in the library. */
  async next() {
    const { state, notices } = this.#store;
    try {
      const { storyAfter } = await onDemand("the next story", () => import("../../pure/story/topics.js"));
      const story = storyAfter(state.story.stories, branchOf(state)?.telling?.name ?? null);
      if (story) await this.open(story);
    } catch (error) {
      notices.notify(messageOf(error), "warn");
    }
  }

  /** Downloads every built-in story. Rejects with a message for the user. */
  library() {
    return storyLibrary();
  }

  /** Replays the story from its cover. */
  again() {
    return this.#commands.send("move", async (controls) => {
      this.#playback.setStepping(false);
      await goToCard(controls, 0);
      if (!this.#store.state.preferences.isCalm) this.#store.playback.play();
    });
  }

  /** Sends a write for the user, and resumes playback to show its progress. */
  write() {
    return this.#commands.send("edit", async (controls) => {
      const { frame } = this.#store.state.run;
      if (frame) await perform(controls, writeAct(frame));
    });
  }

  /** @param {string} action an action that a card suggests */
  perform(action) {
    return this.#commands.send("edit", (controls) => perform(controls, action));
  }

  /** @param {{ text: string, act: string }} button one of several with the same action */
  predict({ text, act }) {
    return this.#commands.send("edit", async (controls) => {
      await perform(controls, act);
      this.#playback.predict(text);
    });
  }

  /** @param {number} answer its index; -1 reveals the right answer */
  answer(answer) {
    return this.#commands.send("edit", ({ story }) => story.answer(answer));
  }

  /** Cancels the current card's auto-advance, because the user is interacting with the page. */
  touch() {
    this.#playback.touch();
  }

  /** Closes the story: cancels the rest of its script and lets the cluster run on. */
  dismiss() {
    return this.#commands.send("edit", dismiss);
  }

  /** Hides the cards without changing the run. */
  hide() {
    this.#playback.dismiss();
  }

  /** Shows the cards again after `hide`. */
  resume() {
    this.#playback.resume();
  }

  /** Returns to the last card before the user's first action. */
  comeBack() {
    return this.#commands.send("step", (controls) => goToCard(controls, this.#store.state.story.caption?.told.number ?? 0));
  }

  /** Replays the current story with its rules disabled, up to the first violation. */
  async breakIt() {
    const { telling } = branchOf(this.#store.state) ?? {};
    if (telling) await this.breakStory(telling);
  }

  /** @param {import("../../pure/types.js").StoryEntry} story the story to play with its rules disabled */
  async breakStory(story) {
    const store = this.#store;
    const without = brokenLink(story);
    const how = { isCalm: false, isGiven: true, words: story.words || null };
    const findLink = async () => {
      // `open` reports a failed download.
      const { broken, isBrokenRun } = (await builtInStory(story.name).catch(() => null)) ?? story;
      const isNarrated = Boolean(broken || isBrokenRun);
      how.isCalm = isNarrated && store.state.preferences.isCalm;
      return mergeLink(without, { act: isNarrated ? null : await quiesceAction(without) });
    };
    await this.#commands.open(findLink(), how, () => {
      const { telling, cluster } = branchOf(store.state) ?? {};
      if (isAboutExecutor(telling, cluster)) store.route.setLevel("executor");
    });
  }

  /** Reopens the story with its rules enabled. */
  async mend() {
    const { telling } = branchOf(this.#store.state) ?? {};
    if (telling) await this.open(telling);
  }
}
