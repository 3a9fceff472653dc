/** Opens the course's lessons and challenges, and records those that the visitor finishes. */

import { actsUpTo } from "../../pure/link.js";
import { onDemand } from "../../pure/on-demand.js";
import { COURSE_IDS, FINALE_ID, isAtEnd } from "../../pure/story/course.js";
import { lessonResult } from "../challenge/lesson-result.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";
import { addedActs, OwnWork } from "./own-work.js";

/** @import { Rules } from "../../pure/story/progress.js" */
/** @import { Places } from "../navigation/places.js" */
/** @import { State, Store } from "../store.js" */
/** @import { StoryNavigation } from "../story/navigation.js" */

/**
 * @typedef {object} Task
 * @property {string} id
 * @property {boolean} isDone
 * @property {number} moves
 * @property {Rules} [rules]
 * @property {string[]} steps of its solution. It counts only if they are all the visitor's own
 */

/** A story's first step, before the reader's actions: it was played to its end. */
const PLAYED = "played";

/** @param {State} state @returns {Task | null} the lesson or challenge on screen */
function taskOf(state) {
  const { route, run } = state;
  const { caption, ruling, isJudging } = state.story;
  const branch = branchOf(state);
  const result = lessonResult(state);
  const id = result?.id ?? branch?.telling?.name ?? "";
  if (!branch || !COURSE_IDS.includes(id)) return null;
  // No URL puts a rule into a lesson's editor, so a written fix needs no step.
  const choice = branch.telling?.challenge?.fix?.choice;
  if (result) return { ...result, moves: 0, steps: choice ? [choice] : [] };
  if (route.screen !== "guided" || !caption) return null;
  if (caption.step !== "challenge") {
    const acts = actsUpTo(branch.acts, run.shown.tick).filter((act) => !branch.telling?.given?.includes(act));
    return { id, isDone: isAtEnd(caption), moves: 0, steps: [PLAYED, ...acts] };
  }
  if (!ruling || isJudging) return null;
  const moves = ruling.spent.findLast(([tick]) => tick <= ruling.tick)?.[1] ?? 0;
  const isDone = ruling.outcome === "solved" && ruling.tick <= run.shown.tick;
  return { id, isDone, moves, steps: actsUpTo(branch.acts, ruling.tick) };
}

export class Course {
  #store;
  #audience;
  #places;
  /** Null in an embed. @type {OwnWork | null} */
  #own = null;
  /** Where the story on screen opened. @type {{ tick: number, isPlayed?: boolean } | null} */
  #visit = null;
  /** The task that had input before its end. A story can also play by itself. */
  #attempted = "";
  #hasOpenedFinale = false;

  /** @param {Store} store @param {StoryNavigation} audience @param {Places} places */
  constructor(store, audience, places) {
    this.#store = store;
    this.#audience = audience;
    this.#places = places;
  }

  /** Whether Find bugs should lead back to the course. Every visit opens the first lesson, so that does not count. */
  get isInProgress() {
    return this.#hasOpenedFinale || COURSE_IDS.indexOf(this.#places.lastStory?.id ?? "") > 0;
  }

  /** Starts recording, which an embed never does. @returns {() => void} stops it */
  follow() {
    const own = new OwnWork();
    this.#own = own;
    let [before, wasDone] = [this.#store.state, ""];
    return this.#store.subscribe((state) => {
      const [branch, added] = [branchOf(state), addedActs(before, state)];
      before = state;
      const { name, lesson } = branch?.telling ?? {};
      if (name && !lesson && COURSE_IDS.includes(name)) own.add(name, added);
      if (state.run.isOpening) this.#visit = null;
      const task = state.run.isOpening ? null : taskOf(state);
      if (!task) return;
      const isStory = task.steps[0] === PLAYED;
      const isPlayed = isStory && this.#followStory(state, task);
      const done = task.isDone ? JSON.stringify([branch?.run, task]) : "";
      const isNewlyDone = done !== "" && done !== wasDone;
      wasDone = done;
      if (isNewlyDone && isPlayed) own.add(task.id, [PLAYED]);
      if (isNewlyDone && (!isStory || task.id === this.#attempted)) void this.#record(task);
      if (task.isDone || task.id !== this.#attempted) this.#attempted = "";
    });
  }

  /** A story that opened at its end counts only from its start. @param {State} state @param {Task} task */
  #followStory(state, { isDone }) {
    const [{ tick }, { caption }] = [state.run.shown, state.story];
    this.#visit ??= { tick };
    const visit = this.#visit;
    // The caption of a run that has just opened is still catching up with its playhead.
    const isSettled = tick !== visit.tick || (caption?.step !== "way" && caption?.told.ahead !== "sought");
    if (isSettled || isDone) visit.isPlayed ??= !isDone;
    if (caption?.step === "card" && caption.told.number <= 1) visit.isPlayed = true;
    return visit.isPlayed;
  }

  /** The visitor has picked this fix of the lesson on screen. @param {string} choice its text */
  choose(choice) {
    const task = taskOf(this.#store.state);
    if (task) this.#own?.add(task.id, [choice]);
  }

  /** After a reset, an earlier solution is like anyone's. @returns {() => void} undoes it */
  forgetWork() {
    return this.#own?.forget() ?? (() => {});
  }

  /** Call this on any input. */
  touch() {
    const task = taskOf(this.#store.state);
    if (task && !task.isDone) this.#attempted = task.id;
  }

  /** Shows the course page. */
  show() {
    this.#store.route.showView("stories");
  }

  /** @param {string} id of a built-in story or challenge, or of the finale */
  async open(id) {
    const story = this.#store.state.story.stories.find(({ name }) => name === id);
    this.#hasOpenedFinale = id === FINALE_ID;
    if (story) {
      await this.#audience.open(story);
      this.#audience.waitForReader();
    } else if (id === FINALE_ID) await this.#openFinale();
    else await this.#places.openChallenge(id);
  }

  /**
   * Moving on from a lesson's end counts, also if it played by itself.
   * @param {string | undefined} id what to open; without it, the course page
   */
  async moveOn(id) {
    const task = taskOf(this.#store.state);
    if (task?.isDone) await this.#record(task);
    if (id) await this.open(id);
    else this.show();
  }

  /** Moves on from the end of the slower start. */
  async rejoin() {
    await this.moveOn((await this.#saved())?.lessonToRejoin());
  }

  async #openFinale() {
    try {
      (await onDemand("the finale", () => import("./review.js"))).openReview(this.#store);
    } catch (error) {
      this.#store.notices.notify(messageOf(error), "warn");
    }
  }

  /** Someone else's solution is not recorded. @param {Task} task */
  async #record({ id, moves, rules, steps }) {
    if (this.#own?.has(id, steps)) (await this.#saved())?.merge([[id, moves]], rules);
  }

  async #saved() {
    try {
      return (await onDemand("your progress", () => import("./saved-progress.js"))).savedProgress;
    } catch (error) {
      this.#store.notices.notify(messageOf(error), "warn");
      return null;
    }
  }
}
