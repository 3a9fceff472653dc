/** The course page, which is also its recap: the units, the visitor's progress and rules, Continue and the ending. */

import { html, nothing } from "lit";
import { counted } from "../../pure/format.js";
import { CHALLENGES, DEEPER, FINALE_ID, FORMER_LESSONS, LESSONS, lessonTitle, SLOWER_START, UNITS } from "../../pure/story/course.js";
import { FINALE, LESSON_TEXTS, UNIT_TEXTS } from "../../pure/story/course-texts.js";
import { lessonToContinue } from "../../pure/story/progress.js";
import { requestPersistence } from "../../state/course/persist.js";
import { savedProgress } from "../../state/course/saved-progress.js";
import { Panel, shared } from "../panel.js";
import { courseStyles } from "./course-styles.js";
import { ProgressControls } from "./progress-controls.js";

/** @import { Progress } from "../../pure/story/progress.js" */

const CHECK = html`<svg viewBox="0 0 12 12" role="img" aria-label="Done:"><path d="m2 6.5 2.8 2.8L10 3" /></svg>`;

export class CoursePage extends Panel {
  /** @override */
  static styles = [shared, courseStyles];

  #controls = new ProgressControls(this);

  /** @override */
  watched() {
    return [this.app.places.lastStory?.title];
  }

  /** An earlier release saved progress without asking. @override */
  firstUpdated() {
    if (savedProgress.read().size > 0) requestPersistence();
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
    const hasEnding = progress.has(FINALE_ID);
    return html`<div class="top">
        <div class="intro">${hasEnding ? farewell(LESSONS.length - done) : introduction()}</div>
        <div class="continue">
          ${this.#mainButton(next ?? (hasEnding ? undefined : FINALE_ID), progress.size > 0)}
          <p class="progress"><span class="num">${done} of ${LESSONS.length} done</span>${this.#controls.buttons()}</p>
          ${this.#otherStory()}
        </div>
      </div>
      ${this.#controls.messages()}
      <div class="units">
        ${hasEnding ? this.#ending() : nothing} ${UNITS.map((_, index) => this.#unit(index, progress, next))}
        ${this.#finale(hasEnding)} ${this.#optional(progress)}
      </div>
      ${this.#controls.storageNote()}`;
  }

  #ending() {
    const { audience, store } = this.app;
    const write = () => store.route.openEditor({ kind: "new" });
    return html`<section class="half ending" aria-label="VSR in three sentences">
        <h3>VSR in three sentences</h3>
        <p>The primary numbers each request once, and replies when a quorum has it on disk.</p>
        <p>If it falls silent, the next replica in turn collects a quorum’s logs, and keeps the latest.</p>
        <p>Any two quorums share a replica, so that log has every acknowledged write.</p>
      </section>
      <section class="half ending" aria-label="What next">
        <h3>What next</h3>
        <p><button class="link" @click=${() => audience.plantBug()}>Plant another bug</button>, and fuzz for it.</p>
        <p><button class="link" @click=${write}>Write a lesson</button> for your own post or class.</p>
        <p>
          Read <a href="docs/protocol.html" target="_blank">the whole protocol</a>, or
          <a href="docs/library.html" target="_blank">run the simulator from Rust</a>.
        </p>
      </section>`;
  }

  /** @param {string | undefined} next @param {boolean} hasBegun */
  #mainButton(next, hasBegun) {
    const { places, course } = this.app;
    if (!next) return html`<button class="main" @click=${() => places.go("free")}>Break your own cluster</button>`;
    const isOpen = places.lastStory?.id === next;
    const open = () => (isOpen ? places.resume("learn") : course.open(next));
    const verb = isOpen || hasBegun ? "Continue" : "Start";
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
    const [title, summary] = UNIT_TEXTS[index];
    return html`<section aria-label=${title}>
      <h3>${title}</h3>
      <p>${summary}</p>
      <ol>${UNITS[index].map((id) => this.#lesson(id, progress.has(id), id === next))}</ol>
    </section>`;
  }

  /** @param {string} id @param {boolean} isFinished @param {boolean} isNext */
  #lesson(id, isFinished, isNext) {
    const { recap, rule = "" } = LESSON_TEXTS[id] ?? {};
    const own = savedProgress.rules()[rule];
    const learnt = own ? html`<code title="Your rule" translate="no">${own}</code>` : recap;
    return html`<li>
      <button class="quiet" aria-current=${isNext ? "step" : nothing} @click=${() => this.app.course.open(id)}>
        <span class="mark num ${isFinished ? "done" : ""}">${isFinished ? CHECK : LESSONS.indexOf(id) + 1}</span>
        ${this.#titleOf(id)}
      </button>
      ${isFinished ? html`<p class="recap">${learnt}</p>` : nothing}
    </li>`;
  }

  /** @param {boolean} hasPassed */
  #finale(hasPassed) {
    return html`<section class="finale" aria-label="Finale">
      <h3>${FINALE.title}</h3>
      <p>${FINALE.hook}</p>
      <p class="progress">
        <button @click=${() => this.app.course.open(FINALE_ID)}>Open the finale</button>
        ${hasPassed ? html`<b>${CHECK} Passed</b>` : nothing}
      </p>
    </section>`;
  }

  /** @param {Progress} progress */
  #optional(progress) {
    const button = (/** @type {string} */ id) => {
      const moves = progress.get(id);
      const result = html`<b class="num">${CHECK} ${moves ? counted(moves, "move") : ""}</b>`;
      return html`<button class="quiet" @click=${() => this.app.course.open(id)}>
        ${this.#titleOf(id)} ${progress.has(id) ? result : nothing}
      </button>`;
    };
    const deeper = [...DEEPER, ...FORMER_LESSONS.filter((id) => progress.has(id))];
    return html`<section class="half" aria-label="Slower start">
        <h3>Slower start <small>Optional</small></h3>
        <p>New to consensus? Take these after lesson 1. They show a correct cluster, step by step.</p>
        <div class="extras">${SLOWER_START.map(button)}</div>
      </section>
      <section class="half" aria-label="Go deeper">
        <h3>Go deeper <small>Optional</small></h3>
        <div class="extras">${deeper.map(button)}</div>
        <div class="extras" role="group" aria-label="Challenges"><span>Challenges:</span>${CHALLENGES.map(button)}</div>
      </section>`;
  }

  /** @param {string} id */
  #titleOf(id) {
    const story = this.state.story.stories.find(({ name }) => name === id);
    return LESSON_TEXTS[id]?.title ?? (story ? lessonTitle(story) : id);
  }
}

function introduction() {
  return html`<h2>Learn consensus by breaking it</h2>
    <p class="lead">${LESSONS.length} short lessons. Each runs the real Rust code in this tab.</p>
    <p>Viewstamped Replication (VSR) is a consensus protocol like Raft, used by the message broker Apache Iggy.</p>`;
}

/** @param {number} left the number of unfinished lessons */
function farewell(left) {
  return html`<h2>${left > 0 ? "You passed the finale" : "You finished the course"}</h2>
    <p class="lead">Each rule prevents a failure, and a simulator finds the rule that you forgot.</p>
    ${left > 0 ? html`<p>You have ${counted(left, "lesson")} left.</p>` : nothing}`;
}

customElements.define("vsr-course", CoursePage);
