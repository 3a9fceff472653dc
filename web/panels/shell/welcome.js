/** A line in the header that says what the site is: on the front page, and to a newcomer whom a URL has sent to another lesson. */

import { css, html, nothing } from "lit";
import { FRONT_PAGE } from "../../browser/site.js";
import { SITE_LINE } from "../../pure/help/site-line.js";
import { PLACES } from "../../pure/routes.js";
import { showsFinale } from "../../pure/rule/exercise.js";
import { FINALE_ID, isInCourse, LESSONS } from "../../pure/story/course.js";
import { hasProgress } from "../../state/course/progress-keys.js";
import { openBugTask } from "../../state/navigation/places.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @import { State } from "../panel.js" */

/** @param {Readonly<State>} state @returns {string} a name for the lesson on screen; empty if it needs no welcome */
function lessonOn(state) {
  const { route, jobs } = state;
  if (showsFinale(state) && jobs.exercise.review !== undefined) return FINALE_ID;
  const story = branchOf(state)?.telling;
  if (route.screen !== "guided" || !story) return "";
  return isInCourse(story) || story.lesson ? (story.name ?? story.title) : "";
}

/** @param {string} href @param {string} label @param {() => unknown} go follows it without a page load */
function linkTo(href, label, go) {
  const press = (/** @type {MouseEvent} */ event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    go();
  };
  return html`<a href=${href} @click=${press}>${label}</a>`;
}

/** The lesson that the page's URL opened; null until it has. The line stays for all of it, so that nothing moves. */
let arrival = /** @type {string | null} */ (hasProgress() ? "" : null);

/** It has the attribute `shown` while it has something to say, and `front` on the front page. */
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
      .front {
        color: var(--ink);
      }
      /* The line gives way to what the visitor does, where that moves nothing. */
      @media (width >= 900px) {
        .acted {
          display: none;
        }
      }
      @media (width >= 1200px) {
        .front {
          font-size: 16px;
        }
      }
    `,
  ];

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [lessonOn(state), state.run.isOpening, state.run.hasActed];
  }

  /** @override */
  render() {
    const lesson = lessonOn(this.state);
    if (!this.state.run.isOpening) arrival ??= lesson;
    const isFrontPage = lesson === LESSONS[0];
    const isShown = isFrontPage || (lesson !== "" && lesson === (arrival ?? lesson));
    this.toggleAttribute("shown", isShown);
    this.toggleAttribute("front", isFrontPage);
    if (!isShown) return nothing;
    if (isFrontPage) {
      const link = linkTo(PLACES.bugs.href, "Plant a bug", () => openBugTask(this.app.store, "bug"));
      return html`<p class="front ${this.state.run.hasActed ? "acted" : ""}">Find consensus bugs by deterministic simulation. ${link}</p>`;
    }
    const isOurs = lesson === FINALE_ID || isInCourse(branchOf(this.state)?.telling);
    const label = isOurs ? "Start the course" : "Try its own course";
    return html`<p>${SITE_LINE} ${linkTo(FRONT_PAGE, label, () => this.app.course.open(LESSONS[0]))}</p>`;
  }
}

customElements.define("vsr-welcome", Welcome);
