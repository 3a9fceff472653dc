/** What the course adds to a story's card. In an embed, a lesson is a story like any other. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { PLACES } from "../../pure/routes.js";
import { DEEPER, FINALE_ID, isInCourse, LESSONS, lessonNumber, SLOWER_START } from "../../pure/story/course.js";
import { DARE_ID } from "../../pure/story/library.js";
import { hasUnseenEnding } from "./seen-endings.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */
/** @import { CardButton } from "./card-source.js" */

const OTHER_PLACES = /** @type {const} */ (["free", "bugs"]);

/** @param {Telling | null | undefined} story */
export const isLesson = (story) => !isEmbed && isInCourse(story);

/** @param {Telling} story */
function positionOf(story) {
  if (lessonNumber(story) > 0) return `Lesson ${lessonNumber(story)} of ${LESSONS.length}`;
  const index = SLOWER_START.indexOf(story.name ?? "");
  return index < 0 ? "Go deeper" : `Slower start ${index + 1} of ${SLOWER_START.length}`;
}

/** @param {Telling} story @param {{ number: number, prediction: string }} card */
export function kicker(story, { number, prediction }) {
  const parts = [positionOf(story)];
  if (prediction) parts.push(`You predicted: ${prediction}`);
  // The cover has the title as its headline, and the front page has few words to spare.
  else if (number > 0 && lessonNumber(story) !== 1) parts.push(story.title);
  return html`<span>${parts.join(" · ")}</span>`;
}

/** @param {App} app @param {Telling} story @returns {CardButton[]} where the lesson's end leads */
export function lessonExits({ course, audience }, story) {
  const name = story.name ?? "";
  const order = [SLOWER_START, DEEPER].find((ids) => ids.includes(name)) ?? [...LESSONS, FINALE_ID];
  const next = order.at(order.indexOf(name) + 1);
  if (order === SLOWER_START && !next) return [{ label: "Next lesson", work: () => course.rejoin(), isMain: true }];
  const exit = (/** @type {string} */ label, id = next) => ({ label, work: () => course.moveOn(id) });
  const onward = next ? exit(next === FINALE_ID ? "Go to the finale" : "Next lesson") : exit("Back to the course");
  if (story.broken && !story.isBrokenRun) {
    return [{ label: "Now see it break", work: () => audience.breakIt(), isMain: true }, onward];
  }
  return [
    // Until both endings are seen, the decision's panel has the main button.
    { ...onward, isMain: !hasUnseenEnding(story) },
    ...(lessonNumber(story) === 1 ? [exit("Try to lose it", DARE_ID)] : []),
  ];
}

/** It fits into the room of the first lesson's predictions, so it reserves none. @param {App} app */
export function slowerStartOffer({ course }) {
  const start = () => course.moveOn(SLOWER_START[0]);
  return html`<p class="offer">New to consensus? <button class="link" @click=${start}>Take the slower start</button></p>`;
}

/**
 * “Clog it” has taught the last fault tool, so its end also leads out of the course.
 * @param {Telling} story
 * @param {App} [app] without it, the buttons only reserve their room
 */
export function placeButtons(story, app) {
  if (isEmbed || story.name !== "clog-it") return nothing;
  const buttons = OTHER_PLACES.map((place) => {
    const { label } = PLACES[place];
    if (!app) return html`<button data-text=${label}></button>`;
    return html`<button @click=${() => app.places.go(place)}>${label}</button>`;
  });
  return html`<div class="answers">${buttons}</div>`;
}
