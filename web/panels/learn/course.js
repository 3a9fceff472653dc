/** The course: its units, the visitor's progress, Continue and the ending. */

import { html, nothing } from "lit";
import { counted } from "../../pure/format.js";
import { CHALLENGES, isAtEnd, LESSONS, lessonNumber, lessonTitle, UNITS } from "../../pure/story/course.js";
import { lessonToContinue } from "../../pure/story/progress.js";
import { savedProgress } from "../../state/course/saved-progress.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { courseStyles } from "./course-styles.js";
import { ProgressControls } from "./progress-controls.js";

/** @import { Progress } from "../../pure/story/progress.js" */
/** @import { State } from "../panel.js" */

/** The title, summary and challenge of each of `UNITS`. They are here because the first visit does not need them. */
const UNIT_TEXTS = [
  ["Break it", "What a cluster survives.", "Two primaries at once"],
  ["Change the primary", "You decide for a replica.", "Make R2 the primary"],
  ["Late and lost messages", "What to ignore, and what to remember.", "Read stale data"],
  ["Disks", "What a restart can trust.", "Lose “hi”"],
  ["The simulator", "How one number replays everything.", "Plant a bug"],
  ["Apache Iggy’s bugs", "Three real ones, from a message broker.", "Iggy’s repair loop"],
];
const CHECK = html`<svg viewBox="0 0 12 12" role="img" aria-label="Done:"><path d="m2 6.5 2.8 2.8L10 3" /></svg>`;

/** @param {Readonly<State>} state @returns {boolean} whether the visitor comes from the end of the last lesson */
export function isAfterLastLesson(state) {
  const { caption } = state.story;
  return lessonNumber(branchOf(state)?.telling) === LESSONS.length && caption !== null && isAtEnd(caption);
}

export class CoursePage extends Panel {
  /** @override */
  static styles = [shared, courseStyles];

  #controls = new ProgressControls(this);

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [this.app.places.lastStory?.title, isAfterLastLesson(state)];
  }

  /** @override */
  async focus() {
    await this.updateComplete;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(".main"))?.focus({ preventScroll: true });
  }

  /** @override */
  render() {
    const progress = savedProgress.read();
    const next = lessonToContinue(progress, this.app.places.lastStory?.id);
    const done = LESSONS.filter((id) => progress.has(id)).length;
    const hasEnding = !next || (done > 0 && isAfterLastLesson(this.state));
    return html`<div class="top">
        <div class="intro">${hasEnding ? this.#ending(progress, LESSONS.length - done) : introduction()}</div>
        <div class="continue">
          ${this.#mainButton(next, done)}
          <p class="progress"><span class="num">${done} of ${LESSONS.length} done</span>${this.#controls.buttons()}</p>
          ${this.#otherStory()}
        </div>
      </div>
      ${this.#controls.messages()}
      <div class="units">${UNITS.map((_, index) => this.#unit(index, progress, next))}</div>`;
  }

  /** @param {Progress} progress @param {number} left the number of unfinished lessons */
  #ending(progress, left) {
    const { places, store } = this.app;
    const unsolved = CHALLENGES.filter((id) => !progress.has(id)).length;
    const remaining = [left && counted(left, "lesson"), unsolved && counted(unsolved, "challenge")].filter(Boolean);
    return html`<h2>${left > 0 ? "That was the last lesson" : "You finished the course"}</h2>
      <p class="lead">Each rule prevents a failure, and a simulator finds the rule that you forgot.</p>
      <p>
        ${remaining.length > 0 ? `You have ${remaining.join(" and ")} left.` : "You solved every challenge, too."}
        You can also <button class="link" @click=${() => places.go("bugs")}>fuzz for bugs</button>,
        <button class="link" @click=${() => store.route.openEditor({ kind: "new" })}>write a lesson</button>, or
        <a href="docs/library.html" target="_blank">run the simulator from Rust</a>.
      </p>`;
  }

  /** @param {string | undefined} next @param {number} done */
  #mainButton(next, done) {
    const { places, course } = this.app;
    if (!next) return html`<button class="main" @click=${() => places.go("free")}>Break your own cluster</button>`;
    const isOpen = places.lastStory?.id === next && !this.#controls.wasReset;
    const open = () => (isOpen ? places.resume("learn") : course.open(next));
    const verb = isOpen || done > 0 ? "Continue" : "Start";
    return html`<button class="main" @click=${open}>${verb}: ${this.#titleOf(next)}</button>`;
  }

  /** Continue leads only to lessons. */
  #otherStory() {
    const { places } = this.app;
    const story = places.lastStory;
    if (!story || LESSONS.includes(story.id ?? "")) return nothing;
    const resume = () => places.resume("learn");
    return html`<button class="link" @click=${resume}>Return to: <bdi>${story.title}</bdi></button>`;
  }

  /** @param {number} index @param {Progress} progress @param {string | undefined} next */
  #unit(index, progress, next) {
    const { lessons, challenge } = UNITS[index];
    const [title, summary, challengeTitle] = UNIT_TEXTS[index];
    const moves = progress.get(challenge);
    const score = html`<b class="num">${CHECK} ${moves ? counted(moves, "move") : "Found"}</b>`;
    return html`<section aria-label=${title}>
      <h3>${title}</h3>
      <p>${summary}</p>
      <ol>${lessons.map((id) => this.#lesson(id, progress.has(id), id === next))}</ol>
      <button class="quiet challenge" @click=${() => this.app.course.open(challenge)}>
        Challenge: ${challengeTitle} ${moves === undefined ? nothing : score}
      </button>
    </section>`;
  }

  /** @param {string} id @param {boolean} isDone @param {boolean} isNext */
  #lesson(id, isDone, isNext) {
    return html`<li>
      <button class="quiet" aria-current=${isNext ? "step" : nothing} @click=${() => this.app.course.open(id)}>
        <span class="mark num ${isDone ? "done" : ""}">${isDone ? CHECK : LESSONS.indexOf(id) + 1}</span>
        ${this.#titleOf(id)}
      </button>
    </li>`;
  }

  /** @param {string} id */
  #titleOf(id) {
    const story = this.state.story.stories.find(({ name }) => name === id);
    return story ? lessonTitle(story) : id;
  }
}

function introduction() {
  return html`<h2>Learn consensus by breaking it</h2>
    <p class="lead">${LESSONS.length} short lessons. Each one runs the real Rust code in this tab.</p>
    <p>Viewstamped Replication (VSR) is a consensus protocol like Raft, used by the message broker Apache Iggy.</p>`;
}

customElements.define("vsr-course", CoursePage);
