/** What the course adds to a story's card. In an embed, a lesson is a story like any other. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { PLACES } from "../../pure/routes.js";
import { LESSONS, lessonNumber, lessonTitle, UNITS } from "../../pure/story/course.js";
import { DARE_ID } from "../../pure/story/library.js";
import { hasUnseenEnding } from "./seen-endings.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */
/** @import { CardButton } from "./card-source.js" */

const OTHER_PLACES = /** @type {const} */ (["free", "bugs"]);

/** @param {Telling | null | undefined} story */
export const isLesson = (story) => !isEmbed && lessonNumber(story) > 0;

/** @param {Telling} story @param {{ number: number, prediction: string }} card */
export function kicker(story, { number, prediction }) {
  const detail = prediction ? `You predicted: ${prediction}` : lessonTitle(story);
  // The cover has the title as its headline.
  return html`<span>Lesson ${lessonNumber(story)} of ${LESSONS.length}${number > 0 ? ` · ${detail}` : ""}</span>`;
}

/** @param {App} app @param {Telling} story @returns {CardButton[]} where the lesson's end leads */
export function lessonExits({ course }, story) {
  const number = lessonNumber(story);
  const next = LESSONS.at(number);
  const unit = UNITS.find(({ lessons }) => lessons.at(-1) === story.name);
  const exit = (/** @type {string} */ label, id = next) => ({ label, work: () => course.moveOn(id) });
  return [
    // Until both endings are seen, the decision's panel has the main button.
    { ...exit(next ? "Next lesson" : "Finish"), isMain: !hasUnseenEnding(story) },
    ...(number === 1 ? [exit("Try to lose it", DARE_ID)] : []),
    ...(unit ? [exit("Try a challenge", unit.challenge)] : []),
  ];
}

/**
 * The first unit has taught the fault tools, so its end also leads out of the course.
 * @param {Telling} story
 * @param {App} [app] without it, the buttons only reserve their room
 */
export function placeButtons(story, app) {
  if (isEmbed || story.name !== UNITS[0].lessons.at(-1)) return nothing;
  const buttons = OTHER_PLACES.map((place) => {
    const { label } = PLACES[place];
    if (!app) return html`<button data-text=${label}></button>`;
    return html`<button @click=${() => app.places.go(place)}>${label}</button>`;
  });
  return html`<div class="answers">${buttons}</div>`;
}
