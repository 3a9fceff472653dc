/** Opens the course's lessons and challenges, and records those that the visitor finishes. */

import { onDemand } from "../../pure/on-demand.js";
import { CHALLENGES, isAtEnd, LESSONS, PLANT_ID } from "../../pure/story/course.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";

/** @import { Places } from "../navigation/places.js" */
/** @import { State, Store } from "../store.js" */
/** @import { StoryNavigation } from "../story/navigation.js" */

/**
 * @param {State} state
 * @returns {{ id: string, isDone: boolean, moves: number } | null} the lesson or challenge on screen
 */
function taskOf(state) {
  const { route, jobs, run } = state;
  const { caption, ruling, isJudging } = state.story;
  if (route.screen === "bugs" && route.task === "bug") {
    return { id: PLANT_ID, isDone: Boolean(jobs.plantedSweep?.found.length), moves: 0 };
  }
  const id = branchOf(state)?.telling?.name ?? "";
  if (route.screen !== "guided" || !caption) return null;
  if (LESSONS.includes(id)) return { id, isDone: isAtEnd(caption), moves: 0 };
  if (!CHALLENGES.includes(id) || !ruling || isJudging) return null;
  const moves = ruling.spent.findLast(([tick]) => tick <= ruling.tick)?.[1] ?? 0;
  return { id, isDone: ruling.outcome === "solved" && ruling.tick <= run.shown.tick, moves };
}

export class Course {
  #store;
  #audience;
  #places;
  /** The task that the visitor has worked on. A URL of its end, or of a friend's solution, must not count. */
  #attempted = "";
  #hasOpenedPlant = false;

  /** @param {Store} store @param {StoryNavigation} audience @param {Places} places */
  constructor(store, audience, places) {
    this.#store = store;
    this.#audience = audience;
    this.#places = places;
  }

  /** Whether Find bugs should lead back to the course. Every visit opens the first lesson, so that does not count. */
  get isInProgress() {
    return this.#hasOpenedPlant || LESSONS.indexOf(this.#places.lastStory?.id ?? "") > 0;
  }

  /** Starts recording, which an embed never does. @returns {() => void} stops it */
  follow() {
    return this.#store.subscribe((state) => {
      const task = taskOf(state);
      if (!task) return;
      if (task.isDone && task.id === this.#attempted) void this.#record(task.id, task.moves);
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

  /** @param {string} id of a built-in story, or of a unit's challenge */
  async open(id) {
    const story = this.#store.state.story.stories.find(({ name }) => name === id);
    this.#hasOpenedPlant = id === PLANT_ID;
    if (this.#hasOpenedPlant) this.#attempted = id;
    if (story) await this.#audience.open(story);
    else if (id === PLANT_ID) this.#audience.plantBug();
    else await this.#audience.openChallenge(id);
  }

  /**
   * Moving on from a lesson's end counts, also if it played by itself.
   * @param {string | undefined} id what to open; without it, the course page
   */
  async moveOn(id) {
    const task = taskOf(this.#store.state);
    if (task?.isDone) await this.#record(task.id, task.moves);
    if (id) await this.open(id);
    else this.show();
  }

  /** @param {string} id @param {number} moves */
  async #record(id, moves) {
    try {
      const { savedProgress } = await onDemand("your progress", () => import("./saved-progress.js"));
      savedProgress.merge([[id, moves]]);
    } catch (error) {
      this.#store.notices.notify(messageOf(error), "warn");
    }
  }
}
