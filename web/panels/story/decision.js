/** The panel of a story's decision: what the replica knows and the answers, then the chosen rule and what came of it. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { alternativesAt, chosenAnswer } from "../../pure/story/chosen-answer.js";
import { bugOf, harmOf, rulesAt } from "../../pure/story/consequences.js";
import { precedesInvariants } from "../../pure/story/course.js";
import { languageOf } from "../../pure/story/language.js";
import { decisionAt, markedAt } from "../../pure/story/playback.js";
import { messageOf } from "../../state/errors.js";
import { loadAnswers } from "../../state/find-run.js";
import { branchOf } from "../../state/store.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import { paragraphs } from "./card-source.js";
import { knowledgeTable } from "./decision-knowledge.js";
import { decisionStyles } from "./decision-styles.js";
import { proseOf } from "./prose.js";
import { hasUnseenEnding, noteEnding } from "./seen-endings.js";

/** @import { StoryAlternative, StoryAnswer, Telling } from "../../pure/types.js" */
/** @import { DecisionFacts } from "../../state/story/answers.js" */
/** @import { State } from "../panel.js" */

const code = lazy("the code", () => import("../history/code.js"));

export class Decision extends Panel {
  /** @override */
  static styles = [shared, decisionStyles];

  /** As of the decision, so that the compared values stay in view. @type {DecisionFacts | null} */
  #facts = null;
  #factsKey = "";
  #hadButtons = false;
  #showsCode = false;
  #warn = (/** @type {unknown} */ error) => this.app.store.notices.notify(messageOf(error), "warn");

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.story.caption, branchOf(state)?.telling, this.#harm];
  }

  get #card() {
    return decisionAt(branchOf(this.state)?.telling, this.state.story.caption?.told.number ?? 0);
  }

  /** Compared values explain the result. Any others would soon seem to contradict the picture. */
  get #recalled() {
    const knowledge = this.#facts?.knowledge;
    return knowledge?.compared ? knowledge : null;
  }

  get #harm() {
    const { frame } = this.state.run;
    if (!frame || !this.#facts) return null;
    const losses = frame.lost_ops > 0 ? this.app.now.moments(0, ["write-lost"]) : null;
    return harmOf(frame, losses ?? [], this.#facts.tick);
  }

  /** @override */
  willUpdate() {
    const { cluster, telling } = branchOf(this.state) ?? {};
    const card = this.#card;
    if (!telling || card < 0) return;
    const story = telling.answered?.story ?? telling;
    const question = [story.cards[card - 1], markedAt(story, card), rulesAt(story, card)];
    const key = JSON.stringify([cluster, story.stops, question]);
    if (key === this.#factsKey) return;
    this.#factsKey = key;
    this.#facts = null;
    this.#showsCode = false;
    this.#read(story, card, () => key === this.#factsKey).catch(this.#warn);
  }

  /** @param {Telling} story @param {number} card @param {() => boolean} isWanted */
  async #read(story, card, isWanted) {
    const [{ factsOf }, tick] = await Promise.all([loadAnswers(), this.app.audience.findCard(card)]);
    const copy = tick === null ? null : await this.app.copies.at(tick, isWanted);
    if (!isWanted()) return;
    if (copy) {
      this.#facts = factsOf(copy, story, card);
      this.requestUpdate();
    } else {
      // Another branch is being opened, and will render this panel again.
      this.#factsKey = "";
    }
  }

  /** @override */
  render() {
    const { caption } = this.state.story;
    const story = branchOf(this.state)?.telling;
    if (!caption || !story || this.#card < 0) return nothing;
    const isOpen = caption.step === "card" && caption.told.number === this.#card;
    const isBrief = isOpen ? this.#facts?.knowledge === null : !this.#recalled && !this.#showsCode;
    return html`<section class=${isBrief ? "brief" : ""} aria-label="Your decision" tabindex="0">
      ${isOpen ? this.#question(story) : this.#result(story, caption.step === "end")}
    </section>`;
  }

  /** The focus follows the next step. It stops short of an answer, which one more Enter would choose. @override */
  updated() {
    const hasButtons = this.renderRoot.querySelector(".buttons") !== null;
    const { activeElement } = /** @type {ShadowRoot} */ (this.getRootNode());
    if (hasButtons && !this.#hadButtons && activeElement?.matches("vsr-card") && document.hasFocus()) this.#focus();
    this.#hadButtons = hasButtons;
  }

  #focus() {
    this.renderRoot.querySelector("section")?.focus({ preventScroll: true });
  }

  /** @param {Telling} story */
  #question(story) {
    const { answers } = story.cards[this.#card - 1];
    const knowledge = this.#facts?.knowledge;
    const button = (/** @type {string} */ text, /** @type {number} */ index) => {
      const { lang, dir } = languageOf(text, story.language);
      const label = proseOf(text, story.formatted, null);
      return html`<button lang=${lang} dir=${dir} @click=${() => this.#decide(index)}>${label}</button>`;
    };
    return html`${this.#facts ? html`<h3>${knowledge ? "What you know" : "Your choice"}</h3>` : nothing}
      ${knowledge ? html`<p class="soft summary">${knowledge.summary}</p>` : nothing}
      ${knowledge ? knowledgeTable(knowledge) : nothing}
      <div class="buttons" role="group" aria-label="Answers">
        ${answers.map(({ text }, index) => button(text, index))}
      </div>`;
  }

  /** @param {Telling} story @param {boolean} hasEnded */
  #result(story, hasEnded) {
    const { answers } = story.cards[this.#card - 1];
    const alternatives = alternativesAt(story, this.#card);
    const taken = alternatives.find((each) => each === story.answered?.alternative);
    const chosen = chosenAnswer(story, this.#card);
    const { text, is_right: isRight } = answers[chosen];
    if (hasEnded) noteEnding(story, isRight);
    const hasFailed = !isRight && (hasEnded || this.#harm !== null);
    const [knowledge, sources] = [this.#recalled, this.#facts?.sources];
    const source = taken ? sources?.get(taken.answer)?.bug : [...(sources?.values() ?? [])][0]?.rule;
    const isCode = isCodeLine(taken);
    const { lang, dir } = languageOf(text, story.language);
    const body =
      this.#showsCode && source
        ? code(html`<vsr-code .path=${source.path} .line=${source.line}></vsr-code>`)
        : html`${this.#verdict(hasEnded && isRight)} ${knowledge ? knowledgeTable(knowledge, "What you knew") : nothing}`;
    const toggle = html`<button class="quiet" aria-expanded=${this.#showsCode}
      @click=${this.#toggleCode}>The real code</button>`;
    return html`<h3>The cluster ran with your ${rulesAt(story, this.#card).length > 0 ? "rule" : "choice"}</h3>
      <div class="rule ${hasFailed ? "wrong" : ""}" lang=${lang} dir=${dir}>
        <p class=${isCode ? "optional" : ""}><b>${proseOf(text, story.formatted, null)}</b></p>
        ${taken ? paragraphs(taken.hook, taken.formatted, new Set()) : nothing}
      </div>
      <p class="soft source">${isCode ? html`<span>Simplified.</span>` : nothing} ${source ? toggle : nothing}</p>
      ${body} ${hasEnded ? this.#onward(story, chosen, taken) : nothing}`;
  }

  /** @param {boolean} isFinal no harm is still to come */
  #verdict(isFinal) {
    const harm = this.#harm;
    if (harm) return html`<p class="verdict harm">${harm}</p>`;
    const isSafe = isFinal && this.#facts && this.state.run.frame?.violations.length === 0;
    const isEarly = precedesInvariants(branchOf(this.state)?.telling);
    if (isSafe) return html`<p class="verdict safe">${isEarly ? "Nothing was lost." : "No invariant was violated."}</p>`;
    return html`<p class="verdict"></p>`;
  }

  /** @param {Telling} story @param {number} chosen @param {StoryAlternative | undefined} taken */
  #onward(story, chosen, taken) {
    const bug = taken && !isEmbed && !precedesInvariants(story) && bugOf(taken);
    const search = bug && (() => this.app.audience.plantBug({ bug, isFixed: false }));
    const { label, other } = offerAfter(story.cards[this.#card - 1].answers, chosen);
    return html`<div class="buttons onward">
      <button class=${hasUnseenEnding(story) ? "main" : ""} @click=${() => this.#decide(other)}>${label}</button>
      ${search ? html`<button @click=${search}>Would fuzzing have found this?</button>` : nothing}
    </div>`;
  }

  #toggleCode() {
    this.#showsCode = !this.#showsCode;
    this.requestUpdate();
  }

  /** @param {number | null} answer null rewinds */
  async #decide(answer) {
    this.#showsCode = false;
    const card = this.#card;
    if (answer === null) this.#focus();
    try {
      await this.app.audience.decide(card, answer);
    } catch (error) {
      this.#warn(error);
    }
  }
}

/**
 * @param {StoryAnswer[]} answers
 * @param {number} chosen
 * @returns {{ label: string, other: number | null }} the answer to play next; null asks again
 */
function offerAfter(answers, chosen) {
  const wrong = answers.findIndex((answer) => !answer.is_right);
  if (answers[chosen].is_right && wrong >= 0) return { label: "Now see it break", other: wrong };
  if (wrong < 0 && answers.length === 2) return { label: "What if I had chosen the other?", other: 1 - chosen };
  return { label: "Rewind, and choose again", other: null };
}

/** @param {StoryAlternative | undefined} answer @returns {boolean} whether its text is one span of inline code */
function isCodeLine(answer) {
  const spans = answer?.formatted.flatMap((each) => each.spans) ?? [];
  return spans.some(({ text, styles }) => text === answer?.hook && styles.includes("code"));
}

customElements.define("vsr-decision", Decision);
