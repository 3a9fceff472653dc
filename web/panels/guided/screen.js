/** The guided screen: a card's sentence above its picture, and a bar of tools, steps and buttons. The page, presenter mode and embeds are sizes of it. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { isInCourse } from "../../pure/story/course.js";
import { cueAt, decisionAt, isReaderLed } from "../../pure/story/playback.js";
import { lessonOf, branchOf } from "../../state/store.js";
import { cardExercise } from "../../state/story/exercise.js";
import { attack, freePlay, timeline, writeRule } from "../shell/secondary.js";
import "../story/card.js";
import "./steps.js";

export { guidedStyles } from "./styles.js";

/**
 * @typedef {"wide" | "upright" | "short" | "embed"} Size
 * @typedef {object} Parts templates; each but the picture may be missing
 * @property {unknown} picture
 * @property {unknown} [words] in place of the card, for a run without a story
 * @property {unknown} [tabs] that choose the timeline's level
 * @property {unknown} [table] beside or under the picture
 * @property {unknown} [details] a card that the story opened, beside the picture
 * @property {unknown} [sheet] a card that the visitor opened, over the picture
 * @property {boolean} [hasTimeline] under the picture
 * @property {unknown} [prompt] in place of the fault tools' prompt, while its code may be missing
 * @property {unknown} [status]
 * @property {unknown} [tools]
 * @property {unknown} [steps]
 * @property {boolean} [isStacked] at the wide size, the steps have a row of their own
 */

/** @param {import("../../state/slices/story.js").Caption | null} caption @returns {boolean} whether the run follows its story's cards */
export const isOnSteps = (caption) => ["card", "way", "end", "outcome"].includes(caption?.step ?? "");

/** @param {Readonly<import("../panel.js").State>} state @returns {boolean} whether the story is at or after a decision */
export function hasDecision(state) {
  const { caption } = state.story;
  return isOnSteps(caption) && decisionAt(branchOf(state)?.telling, caption?.told.number ?? 0) > 0;
}

/** @param {Readonly<import("../panel.js").State>} state @returns {string} empty unless a lesson's challenge is on screen */
export function lessonClass(state) {
  if (!lessonOf(state)) return "";
  const story = branchOf(state)?.telling;
  if (state.story.isFixing && !story?.challenge?.fix) return "attack fixing";
  // Only the drawing of a `Subject:` shows what a read returned.
  return state.run.frame?.data.read && !cueAt(story, 0) ? "attack with-read" : "attack";
}

/** @param {import("../panel.js").App} app @param {Size} size @param {Parts} parts */
export function guidedScreen(app, size, parts) {
  const { picture, words, tabs, table, details, sheet, prompt, status, tools, steps, isStacked, hasTimeline } = parts;
  const { caption } = app.store.state.story;
  const kind = caption?.step === "challenge" ? "challenge" : "story";
  const lesson = lessonClass(app.store.state);
  const goalPanel = html`<vsr-attack .app=${app} size=${size}></vsr-attack>`;
  const goal = lesson ? html`<div class="guided-goal">${attack(goalPanel)}</div>` : nothing;
  const lanes = html`<div class="guided-timeline">
    ${timeline(html`<vsr-timeline .app=${app} .hasBar=${false}></vsr-timeline>`)}
  </div>`;
  const panel = html`<div class="guided-decision">${freePlay(html`<vsr-decision .app=${app} size=${size}></vsr-decision>`)}</div>`;
  const decision = hasDecision(app.store.state) ? panel : goal;
  const decides = isOnSteps(caption) && isReaderLed(branchOf(app.store.state)?.telling) ? "decides" : "";
  const { telling } = branchOf(app.store.state) ?? {};
  const hidesIds = telling?.isBrokenRun && isInCourse(telling) ? "without-ids" : "";
  const editor = details ? null : cardEditor(app);
  const pictures = html`${picture}${table ?? nothing}${hasTimeline ? lanes : nothing}${details ?? decision}`;
  // The card comes first, so that its buttons are early tab stops.
  return html`<div class="guided-screen ${size} ${kind} ${lesson} ${decides} ${hidesIds} ${isStacked ? "stacked" : ""} ${details ? "with-details" : ""}">
    ${caption ? html`<vsr-card .app=${app} size=${size}></vsr-card>` : html`<div class="guided-words">${words}</div>`}
    <div class="guided-tools">${tools ?? nothing}</div>
    ${tabs ? html`<div class="guided-tabs">${tabs}</div>` : nothing}
    <div class="guided-picture ${hasTimeline && !editor ? "with-timeline" : ""}">
      ${editor ? html`<div class="guided-editor">${editor}</div>` : pictures}
    </div>
    ${sheet ?? nothing}
    ${prompt ?? html`<vsr-tool-prompt .app=${app}></vsr-tool-prompt>`}
    <div class="guided-status">${status ?? nothing}</div>
    <section class="guided-steps" aria-label="Time">${steps ?? nothing}</section>
  </div>`;
}

/** @param {import("../panel.js").App} app @returns the editor that takes the picture's place at a `Write:` card */
export function cardEditor(app) {
  const exercise = cardExercise(app.store.state);
  return exercise && writeRule(html`<vsr-write-rule .app=${app} .exercise=${exercise}></vsr-write-rule>`);
}

/** A slider of the story's steps, or the whole-run bar once the run has left them. @param {import("../panel.js").App} app */
export function scrubber(app) {
  return isOnSteps(app.store.state.story.caption) ? html`<vsr-steps .app=${app}></vsr-steps>` : runBar(app);
}

/** The page downloads it on first use, and an embed has it from the start. @param {import("../panel.js").App} app */
export function runBar(app) {
  const bar = html`<vsr-run-bar .app=${app}></vsr-run-bar>`;
  return isEmbed ? bar : freePlay(bar);
}
