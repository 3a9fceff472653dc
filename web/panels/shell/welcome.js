/** A line in the header for a newcomer whom a URL has sent into the middle of the course, or to a teacher's lesson. */

import { css, html, nothing } from "lit";
import { FRONT_PAGE } from "../../browser/site.js";
import { SITE_LINE } from "../../pure/help/site-line.js";
import { showsFinale } from "../../pure/rule/exercise.js";
import { FINALE_ID, isInCourse, LESSONS, lessonNumber } from "../../pure/story/course.js";
import { hasProgress } from "../../state/course/progress-keys.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @import { State } from "../panel.js" */

/** @param {Readonly<State>} state @returns {string} a name for the lesson on screen; empty if it needs no welcome */
function lessonOn(state) {
  const { route, jobs } = state;
  if (showsFinale(state) && jobs.exercise.review !== undefined) return FINALE_ID;
  const story = branchOf(state)?.telling;
  if (route.screen !== "guided" || !story || lessonNumber(story) === 1) return "";
  return isInCourse(story) || story.lesson ? (story.name ?? story.title) : "";
}

/** The lesson that the page's URL opened; null until it has. The line stays for all of it, so that nothing moves. */
let arrival = /** @type {string | null} */ (hasProgress() ? "" : null);

/** It has the attribute `shown` while it has something to say. */
export class Welcome extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      p {
        color: var(--soft);
        font-size: 13px;
        line-height: 1.2;
        text-wrap: balance;
        white-space: normal;
      }
      a {
        color: var(--ink);
        font-weight: 600;
        white-space: nowrap;
      }
    `,
  ];

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [lessonOn(state), state.run.isOpening];
  }

  /** @override */
  render() {
    const lesson = lessonOn(this.state);
    if (!this.state.run.isOpening) arrival ??= lesson;
    const isShown = lesson !== "" && lesson === (arrival ?? lesson);
    this.toggleAttribute("shown", isShown);
    if (!isShown) return nothing;
    const isOurs = lesson === FINALE_ID || isInCourse(branchOf(this.state)?.telling);
    const label = isOurs ? "Start the course" : "Try its own course";
    return html`<p>${SITE_LINE} <a href=${FRONT_PAGE} @click=${this.#start}>${label}</a></p>`;
  }

  /** @param {MouseEvent} event */
  #start(event) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    void this.app.course.open(LESSONS[0]);
  }
}

customElements.define("vsr-welcome", Welcome);
