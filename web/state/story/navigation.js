/** The user's actions in a story: next, back, quiz answers, "Break it", resuming, and writing. */

import { writeAct } from "../../pure/acts.js";
import { mergeLink, tickOf } from "../../pure/link.js";
import { onDemand } from "../../pure/on-demand.js";
import { OPENING_ID } from "../../pure/story/library.js";
import { askedAction, stagesOf } from "../../pure/story/outcomes.js";
import { brokenLink, isAboutExecutor, markedAt, playbackSetting } from "../../pure/story/playback.js";
import { storyLibrary, builtInChallenges, builtInStory } from "../../sim/stories.js";
import { forkBranch } from "../branches.js";
import { messageOf } from "../errors.js";
import { quiesceAction } from "./lookahead.js";
import { branchOf } from "../store.js";
import { END_STORY, isStoryRunning } from "./exit.js";

/** @typedef {{ card: number } | { branch: number, tick: number }} Step a card, or where an outcome begins */

/** The outcomes that follow the first lesson's crash. They do not pause, so `stagesOf` cannot count them. */
const OPENING_STAGES = 4;
const POLL_MS = 50;
const LOOKAHEAD_TIMEOUT_MS = 10_000;

/** The story commands that the card's buttons and an embed's host call. */
export class StoryNavigation {
  #store;
  #opener;
  #travel;
  #hand;
  #playback;
  /** @type {import("../slices/story.js").Caption | null} */
  #caption = null;

  /**
   * @param {import("../store.js").Store} store
   * @param {import("../opener.js").Opener} opener
   * @param {import("../travel.js").Travel} travel
   * @param {import("../hand.js").Hand} hand
   * @param {import("./playback.js").StoryPlayback} playback
   * @param {import("../now.js").Now} now
   */
  constructor(store, opener, travel, hand, playback, now) {
    this.#store = store;
    this.#opener = opener;
    this.#travel = travel;
    this.#hand = hand;
    this.#playback = playback;
    store.subscribe(() => this.#showCardGroup(now));
    hand.offerToStory = (acts) => this.#takeAsButton(acts);
  }

  /** A reader who does by hand what the card's `Button:` offers has not left the story. @param {string[]} acts */
  #takeAsButton(acts) {
    const { caption } = this.#store.state.story;
    if (caption?.step !== "card" || caption.told.isWaiting) return false;
    const isOffered = markedAt(branchOf(this.#store.state)?.telling, caption.told.number).button_action === acts.join();
    if (isOffered) void this.goOn();
    return isOffered;
  }

  /** Applies a `Group:` line once per card, so that the reader can still look at another group. @param {import("../now.js").Now} now */
  #showCardGroup(now) {
    const { caption } = this.#store.state.story;
    const { frame } = this.#store.state.run;
    if (caption === this.#caption) return;
    const isSameCard = caption?.told.number === this.#caption?.told.number && caption?.told.story === this.#caption?.told.story;
    this.#caption = caption;
    const telling = branchOf(this.#store.state)?.telling;
    if (isSameCard || !telling || !caption || !["card", "way", "end"].includes(caption.step)) return;
    const group = playbackSetting(telling, "group", caption.told.number);
    // Defer this, because the caption changes while a frame is being read from the engine.
    if (group !== null && group !== frame?.group) queueMicrotask(() => now.showGroup(group));
  }

  /**
   * The Next button: leaves the current card, resumes playback, or if already playing, skips to the next card. At a card that waits for the
   * reader, it presses the first button, unless the run already has an answer. It then steps through the outcomes, and returns to the story.
   */
  async goOn() {
    this.waitForReader();
    this.#playback.leaveCover();
    const { caption } = this.#store.state.story;
    const action = askedAction(branchOf(this.#store.state)?.telling, caption?.told);
    if (caption?.told.isWaiting && caption.told.isReplay) await this.#watch();
    else if (action && !caption?.told.isReplay) await this.perform(action);
    else if (this.#playback.isHolding && !caption?.told.isFinished) this.#playback.goOn();
    else if (caption?.step === "outcome") await this.#leaveOutcome(caption.told.number);
    else if (!this.#store.state.playback.isPlaying) this.#store.playback.play();
    else await this.skip();
  }

  /** No card of this story advances by itself any more, until the reader presses Play at one. */
  waitForReader() {
    this.#playback.setStepping(true);
  }

  /** Plays on from the run's next action. */
  async #watch() {
    const tick = tickOf(this.#playback.nextAct ?? "");
    this.#store.takeOver();
    await this.#travel.go(this.#store.state.run.branch, { tick, step: 0 });
    this.#store.playback.play();
  }

  /** @param {number} card the one that waited */
  async #leaveOutcome(card) {
    if (!(await this.#waitForOutcomes())) return;
    const { shown } = this.#store.state.run;
    const tick = this.#playback.stepTicks.find((each) => each > shown.tick) ?? this.#playback.nextOutcomeTick;
    await (tick === undefined ? this.#goTo(card + 1) : this.#travel.go(this.#store.state.run.branch, { tick, step: 0 }));
  }

  /** @returns {Promise<boolean>} false if the user has moved meanwhile */
  async #waitForOutcomes() {
    // Playback must not pass an outcome while the search for them goes on.
    this.#store.takeOver();
    const isLatest = this.#travel.reserve();
    await this.#playback.outcomesFound;
    return isLatest();
  }

  /** Seeks to the next card. */
  async skip() {
    await this.#goTo(this.#playback.last + 1);
  }

  /** @param {number} card its index; 0 is the cover @returns {Promise<boolean>} false if the user has moved meanwhile */
  async showCard(card) {
    if (branchOf(this.#store.state)?.telling?.challenge) return true;
    const isLatest = this.#travel.reserve();
    await this.findCard(card);
    return isLatest() && this.#goTo(card);
  }

  /** The lookahead may take longer than opening the run. @param {number} card @returns {Promise<number | null>} its tick; null if it was not reached in time */
  async findCard(card) {
    for (let left = LOOKAHEAD_TIMEOUT_MS; this.#playback.tickOf(card) === null && left > 0; left -= POLL_MS) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return this.#playback.tickOf(card);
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
  async showStep(step) {
    if ("card" in step) {
      await this.showCard(step.card);
      return;
    }
    this.#store.takeOver();
    await this.#travel.go(step.branch, { tick: step.tick, step: 0 });
  }

  /** Seeks to the previous card, or from an outcome to the last one that paused, or else to the card that waited. */
  async back() {
    this.waitForReader();
    const { caption } = this.#store.state.story;
    if (caption?.step === "outcome") return this.#backFromOutcome(caption.told.number);
    const isAtCard = this.#playback.isHolding || caption?.told.isWaiting;
    await this.#goTo(isAtCard ? this.#playback.last - 1 : this.#playback.last);
  }

  /** @param {number} card the one that waited */
  async #backFromOutcome(card) {
    if (!(await this.#waitForOutcomes())) return;
    const tick = this.#playback.previousPauseTick;
    await (tick === undefined ? this.#goTo(card) : this.showStep({ branch: this.#store.state.run.branch, tick }));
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
    await this.#opener.open(link, { isCalm: this.#store.state.preferences.isCalm, isGiven: true, words: words || null, onShown });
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
    await this.#opener.open(`challenge=${id}`, { isCalm: true, isGiven: true });
  }

  /** Opens “Plant a bug”. The search of the same bug keeps its seeds. @param {{ bug: string, isFixed: boolean }} [wanted] */
  plantBug(wanted) {
    if (wanted) this.#store.jobs.plant(wanted);
    this.#store.route.showView("bug");
  }

  /**
   * Opens a found bug's replay at its first step, which may be late in the run.
   * @param {string} markdown
   * @param {string | null} rule the disabled one; null for the run with the fix
   */
  async replayBug(markdown, rule) {
    if (await this.#opener.open(markdown, { isCalm: true, isGiven: true, changes: { mutations: rule } })) await this.showCard(1);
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
  async again() {
    this.#playback.setStepping(false);
    if ((await this.#goTo(0)) && !this.#store.state.preferences.isCalm) this.#store.playback.play();
  }

  /** Sends a write for the user, and resumes playback to show its progress. */
  async write() {
    const { frame } = this.#store.state.run;
    if (frame) await this.perform(writeAct(frame));
  }

  /** @param {string} action an action that a card suggests */
  async perform(action) {
    await this.#hand.act(...action.split("_"));
    this.#store.playback.play();
  }

  /** @param {{ text: string, act: string }} button one of several with the same action */
  async predict({ text, act }) {
    await this.perform(act);
    this.#playback.predict(text);
  }

  /** @param {number} answer its index; -1 reveals the right answer */
  answer(answer) {
    this.#playback.answer(answer);
  }

  /** Cancels the current card's auto-advance, because the user is interacting with the page. */
  touch() {
    this.#playback.touch();
  }

  /** Closes the story: cancels the rest of its script and lets the cluster run on. */
  async dismiss() {
    const wasHolding = this.#playback.isHolding;
    this.hide();
    await this.#travel.settled();
    if (isStoryRunning(this.#store.state)) await this.#hand.act(END_STORY);
    if (wasHolding && !this.#store.state.preferences.isCalm) this.#store.playback.play();
  }

  /**
   * Replaces the text of the shown story without replaying it.
   * @param {import("../../pure/types.js").Telling} telling with the same script and card positions
   */
  revise(telling) {
    const run = branchOf(this.#store.state)?.run;
    this.#store.run.reviseStory(run, telling);
    this.#playback.revise(telling);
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
  async comeBack() {
    await this.#goTo(this.#store.state.story.caption?.told.number ?? 0);
  }

  /** Replays the current story with its rules disabled, up to the first violation. */
  async breakIt() {
    const { telling } = branchOf(this.#store.state) ?? {};
    if (telling) await this.breakStory(telling);
  }

  /** @param {import("../../pure/types.js").StoryEntry} story the story to play with its rules disabled */
  async breakStory(story) {
    const without = brokenLink(story);
    // A failed download is reported by `opener.open` below.
    const { broken, isBrokenRun } = (await builtInStory(story.name).catch(() => null)) ?? story;
    const isNarrated = Boolean(broken || isBrokenRun);
    const act = isNarrated ? null : await quiesceAction(without);
    await this.#opener.open(mergeLink(without, { act }), {
      isCalm: isNarrated && this.#store.state.preferences.isCalm,
      isGiven: true,
      words: story.words || null,
    });
    const { telling, cluster } = branchOf(this.#store.state) ?? {};
    if (isAboutExecutor(telling, cluster)) this.#store.route.setLevel("executor");
  }

  /** Reopens the story with its rules enabled. */
  async mend() {
    const { telling } = branchOf(this.#store.state) ?? {};
    if (telling) await this.open(telling);
  }

  /** @param {number} card @returns {Promise<boolean>} false if the user has moved meanwhile */
  async #goTo(card) {
    const tick = this.#playback.tickOf(card);
    const run = branchOf(this.#store.state)?.run;
    // The user may open another story during the awaits below.
    const hasLeftRun = () => this.#opener.isBusy || branchOf(this.#store.state)?.run !== run;
    if (hasLeftRun()) return false;
    if (tick === null) return true;
    const isLatest = this.#travel.reserve();
    this.#store.playback.pause();
    await this.#travel.settled();
    if (hasLeftRun() || !isLatest()) return false;
    const { isBroken } = this.#playback;
    const isThere = await this.#travel.go(isBroken ? this.#store.state.run.branch : this.#branchWithoutActions(), { tick, step: 0 });
    if (!isThere || hasLeftRun()) return false;
    if (!isBroken) this.#playback.stand(card);
    return true;
  }

  /** @returns {number} the id of a branch of this run with no actions but those of its answer, created if necessary */
  #branchWithoutActions() {
    const { branches } = this.#store.state.run;
    const branch = branchOf(this.#store.state);
    if (!branch) throw new Error("no branch is shown");
    const given = branch.telling?.given ?? [];
    const other = [branch, ...branches].find(({ run, acts }) => run === branch.run && acts.join() === given.join());
    if (other) return other.id;
    const at = { tick: Math.max(0, Math.min(...[...branch.acts, ...given].map(tickOf)) - 1), step: 0 };
    const fork = forkBranch(branch, this.#store.run.nextBranch(), at, branch.telling?.title ?? "the story");
    this.#store.run.addBranch({ ...fork, acts: given });
    return fork.id;
  }
}
