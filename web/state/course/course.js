/** Opens the course's lessons and challenges, and records those that the visitor finishes. */

import { onDemand } from "../../pure/on-demand.js";
import { COURSE_IDS, FINALE_ID, isAtEnd } from "../../pure/story/course.js";
import { lessonResult } from "../challenge/lesson-result.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";

/** @import { Rules } from "../../pure/story/progress.js" */
/** @import { Places } from "../navigation/places.js" */
/** @import { State, Store } from "../store.js" */
/** @import { StoryNavigation } from "../story/navigation.js" */

/** @typedef {{ id: string, isDone: boolean, moves: number, rules?: Rules }} Task */

/** @param {State} state @returns {Task | null} the lesson or challenge on screen */
function taskOf(state) {
  const { route, run } = state;
  const { caption, ruling, isJudging } = state.story;
  const result = lessonResult(state);
  const id = result?.id ?? branchOf(state)?.telling?.name ?? "";
  if (!COURSE_IDS.includes(id)) return null;
  if (result) return { ...result, moves: 0 };
  if (route.screen !== "guided" || !caption) return null;
  if (caption.step !== "challenge") return { id, isDone: isAtEnd(caption), moves: 0 };
  if (!ruling || isJudging) return null;
  const moves = ruling.spent.findLast(([tick]) => tick <= ruling.tick)?.[1] ?? 0;
  return { id, isDone: ruling.outcome === "solved" && ruling.tick <= run.shown.tick, moves };
}

export class Course {
  #store;
  #audience;
  #places;
  /** The task that the visitor has worked on. A URL of its end, or of a friend's solution, must not count. */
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
    return this.#store.subscribe((state) => {
      const task = taskOf(state);
      if (!task) return;
      if (task.isDone && task.id === this.#attempted) void this.#record(task);
      if (task.isDone || task.id !== this.#attempted) this.#attempted = "";
    });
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

  /** @param {Task} task */
  async #record({ id, moves, rules }) {
    (await this.#saved())?.merge([[id, moves]], rules);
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
