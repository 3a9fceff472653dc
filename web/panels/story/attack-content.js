/** What a “Break it, fix it, check it” lesson puts on the card: its three steps, its words and its buttons. */

import { html, nothing } from "lit";
import { solutionUrl } from "../../browser/solution-url.js";
import { exceededLimit, limitsAt } from "../../pure/story/challenge-limits.js";
import { languageOf } from "../../pure/story/language.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { lacksFix } from "../../state/challenge/solution.js";
import "./attack-panel.js";
import { CardSource, paragraphs, spacer, withMain } from "./card-source.js";
import { valuesOf } from "./challenge-content.js";
import { isLesson, kicker, lessonExits } from "./lesson.js";
import { termsLine, termsRoom } from "./terms.js";
import { UrlCopier } from "./url-copier.js";

/** @import { Telling } from "../../pure/types.js" */
/** @import { Phase } from "../../state/challenge/lesson.js" */
/** @import { CardButton, CardContent } from "./card-source.js" */

const STEPS = ["Break it", "Fix it", "Check it"];
/** @type {Record<Phase, number>} */
const STEP_OF = {
  attacking: 0,
  refused: 0,
  broken: 0,
  fixing: 1,
  replaying: 2,
  "still-broken": 2,
  lucky: 2,
  unlisted: 2,
  done: 3,
};
/** A press this soon after the wait has ended was meant for “Skip the wait”, and not for the button in its place. */
const LATE_PRESS_MS = 800;

export class AttackContent extends CardSource {
  #lesson = new Lesson(this.app);
  #copier = new UrlCopier(this.card);
  /** @type {Phase | null} */
  #announced = null;
  /** Runs while a press would be a late one. @type {ReturnType<typeof setTimeout> | null} */
  #guard = null;
  #wasWaiting = false;

  /** @override */
  watched() {
    const { phase, moves, hint, willSucceed, setback } = this.#lesson;
    return [phase, moves.length, hint, willSucceed, setback, this.#limits.join()];
  }

  /** They apply to the attack, and not to its replay. */
  get #limits() {
    const { story, phase } = this.#lesson;
    const isAttacking = story?.challenge && (phase === "attacking" || phase === "refused");
    return isAttacking ? limitsAt(story, this.state.story.ruling, this.state.run.shown) : [];
  }

  /** A wide screen has room for the hint beside its button. */
  get #showsHints() {
    return this.card.getAttribute("size") !== "wide";
  }

  /** @returns {Record<Phase, { title: string, text: string }>} */
  get #words() {
    const { story } = this.#lesson;
    const [fixing, done] = story.cards.slice(-2);
    const { ruling } = this.state.story;
    const exceeded = exceededLimit(story, ruling, this.state.run.shown);
    const refusal = exceeded && { title: exceeded.title, text: `${exceeded.reason} ${exceeded.advice}` };
    return {
      attacking: { title: story.cards[0].title, text: story.hook },
      refused: refusal ?? { title: "This run does not count", text: ruling?.reason ?? "" },
      broken: { title: "You broke it", text: valuesOf(story, "explanation").join("\n") },
      fixing,
      replaying: { title: "Your attack, against your fix", text: "The same moves, at the same times." },
      "still-broken": { title: "Your attack still works", text: "That change does not prevent the harm." },
      lucky: { title: "The bug is still there", text: "That change stops your attack, but not the one under Show me." },
      unlisted: { title: "These settings stop your attack", text: "They are not one of the lesson's fixes." },
      done,
    };
  }

  /** @override @param {Telling} story @returns {CardContent} */
  content(story) {
    const { phase, hint, hints, setback } = this.#lesson;
    const words = this.#words;
    const { title } = words[phase];
    const showsHint = phase === "attacking" && hint && this.#showsHints;
    const text = showsHint ? `${setback}\nHint: ${hint}`.trim() : setback || words[phase].text;
    const hinted = this.#showsHints ? hints.map((each) => ({ ...words.attacking, text: `Hint: ${each}` })) : [];
    // The fix has a screen of its own, so its words can set their own height.
    const reserved = phase === "fixing" ? [] : [words.attacking, words.broken, words.done, ...hinted];
    const name = isLesson(story) ? kicker(story, { number: 1, prediction: "" }) : html`<span>${story.title}</span>`;
    const limitsRoom = termsRoom(phase === "fixing" ? [] : limitsAt(story, null, { tick: 0, step: 0 }));
    return {
      head: html`<div class="lesson-name">${name}${this.#copyButton()}</div>${this.#steps()}`,
      headline: title,
      language: languageOf(title, story.language),
      text: paragraphs(text, story.formatted ?? [], new Set()),
      body: html`${termsLine(this.#limits)}${this.#urlField()}`,
      spacers: reserved.map((each) => spacer(each.title, each.text, limitsRoom)),
      buttons: this.#guarded(this.#buttons(story)),
    };
  }

  /** @override */
  updated() {
    const { phase } = this.#lesson;
    if (phase === this.#announced) return;
    const { title, text } = this.#words[phase];
    if (this.#announced) this.app.store.notices.say(`${title}. ${text}`);
    this.#announced = phase;
  }

  /** It is in the head, because the editor of a rule takes the place of the buttons. */
  #copyButton() {
    if (!solutionUrl(this.state)) return nothing;
    const copy = () => {
      const caveat = lacksFix(this.state) ? " It has your attack, but no fix." : "";
      return this.#copier.copy(solutionUrl(this.state) ?? "", `Solution URL copied.${caveat}`);
    };
    return html`<button class="link" @click=${copy}>Copy solution URL</button>`;
  }

  /** A URL that the clipboard refused must not outlast its step. */
  #urlField() {
    if (this.#lesson.phase !== this.#announced) this.#copier.clear();
    return this.#copier.field("Solution URL");
  }

  /** @param {CardButton[]} buttons @returns {CardButton[]} */
  #guarded(buttons) {
    const isWaiting = ["attacking", "replaying"].includes(this.#lesson.phase);
    if (this.#wasWaiting && !isWaiting) {
      clearTimeout(this.#guard ?? undefined);
      this.#guard = setTimeout(() => {
        this.#guard = null;
        this.card.requestUpdate();
      }, LATE_PRESS_MS);
    }
    this.#wasWaiting = isWaiting;
    return buttons.map((button) => ({ ...button, isGuarded: !isWaiting && this.#guard !== null }));
  }

  #steps() {
    const { phase } = this.#lesson;
    const current = STEP_OF[phase];
    // A fix counts only once it has stopped the attack.
    const passed = phase === "done" ? STEPS.length : Math.min(current, 1);
    const items = STEPS.map((label, index) => {
      const leadsBack = index < Math.min(current, STEPS.length - 1);
      const back = html`<button class="link" @click=${() => this.#lesson.showStep(index > 0)}>${label}</button>`;
      return html`<li class=${index < passed ? "passed" : ""} aria-current=${index === current ? "step" : nothing}>
        ${leadsBack ? back : label}
      </li>`;
    });
    return html`<ol class="lesson-steps" aria-label="Steps">${items}</ol>`;
  }

  /** @param {Telling} story @returns {CardButton[]} */
  #buttons(story) {
    const lesson = this.#lesson;
    const skip = { label: "Skip the wait", isMain: lesson.willSucceed, work: () => lesson.skip() };
    const undo = { label: "Undo", isOff: lesson.moves.length === 0, work: () => lesson.undo() };
    const startOver = { label: "Start over", work: () => lesson.startOver() };
    const replay = { label: "Watch again", work: () => lesson.check(lesson.fix?.setup ?? story.link) };
    const toFix = (/** @type {string} */ label) => ({ label, work: () => lesson.showStep(true) });
    switch (lesson.phase) {
      case "attacking":
        return [skip, undo, startOver];
      case "refused":
        return withMain(this.state.story.ruling?.outcome === "over-budget" ? [undo, startOver] : [startOver, undo]);
      case "broken":
        return withMain([toFix("Now fix it"), replay, startOver]);
      case "fixing":
        return [];
      case "replaying":
        return withMain([skip]);
      case "done":
        return isLesson(story) ? [...lessonExits(this.app, story), replay] : [replay, startOver];
      default:
        return withMain([toFix("Try another fix"), replay]);
    }
  }
}
