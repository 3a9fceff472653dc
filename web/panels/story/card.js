/** The story card: its text, quiz and navigation buttons. The text is untrusted, so it is never rendered as HTML. */

import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { keyed } from "lit/directives/keyed.js";
import { isEmbed } from "../../browser/host.js";
import { DARE_BEST, OPENING_ID, pathEnding, plantedBugOf } from "../../pure/story/library.js";
import { isPrediction, questionAt } from "../../pure/story/outcomes.js";
import { cardsOf, lingeringCard, storyAfter } from "../../pure/story/playback.js";
import { parseSources } from "../../pure/story/sources.js";
import { branchOf } from "../../state/store.js";
import { explain } from "../layout/term.js";
import { lazy } from "../lazy.js";
import { shared, Panel } from "../panel.js";
import { cardStyles } from "./card-styles.js";
import { guidedCardStyles } from "./guided-card-styles.js";
import { proseOf } from "./prose.js";
import { sourceLinks } from "./sources.js";

/** @typedef {import("../../state/store.js").Told} Told */
/** @typedef {{ spans: import("../../pure/types.js").Span[] }[]} Formatted */
/** @typedef {{ label: string, work: () => unknown, isMain?: boolean, isOff?: boolean, kind?: "step" | "optional" | "choice", more?: string | undefined }} CardButton
 *   a button. more: extra text shown if there is room; step: fixed width; optional: hidden on a phone; choice: one of several equal ones, under the text */

const challengeCard = lazy("the challenge", () => import("./challenge-card.js"));
const dareCard = lazy("the challenge", () => import("./dare-card.js"));

/** The last control that was pressed, if it leads to a card. @type {Element | null} */
let pressed = null;
addEventListener(
  "click",
  (event) => {
    const path = event.composedPath().filter((node) => node instanceof Element);
    pressed = path.some((node) => node.matches("vsr-card, vsr-plant")) ? (path.find((node) => node.matches("button, a")) ?? null) : null;
  },
  true,
);

/** Renders `state.caption`. With the attribute `guided`, its parts are laid out by the guided screen of that size. */
export class StoryCardBox extends Panel {
  /** @override */
  static styles = [shared, cardStyles, guidedCardStyles];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.caption, state.isPlaying, state.beside, branchOf(state)?.telling];
  }

  get #isDare() {
    return Object.hasOwn(DARE_BEST, branchOf(this.state)?.telling?.name ?? "");
  }

  /** @override */
  render() {
    const { caption } = this.state;
    if (!caption) return nothing;
    if (caption.step === "challenge" && this.#isDare) return dareCard(html`<vsr-dare-card .app=${this.app}></vsr-dare-card>`);
    if (caption.step === "challenge") return challengeCard(html`<vsr-challenge-card .app=${this.app}></vsr-challenge-card>`);
    const { told, title, text, step } = caption;
    const story = branchOf(this.state)?.telling;
    const formatted = told.outcome?.formatted ?? story?.formatted?.filter(({ card }) => card === told.number) ?? [];
    // Each glossary term is a button, and the first screen has no room for more.
    const seen = story?.name === OPENING_ID ? null : new Set();
    const buttons = this.#buttons(step, told);
    const choices = buttons.filter(({ kind }) => kind === "choice");
    const last = lingeringCard(caption, story);
    return html`<article aria-label="Story">
      <div class="content">
        ${head(caption)}
        <div class="stack">
          <div class="words" dir="auto">
            ${step === "broke" ? html`<h2>${title}</h2><p>${explain(text, new Set())}</p>` : last ? lastCard(last, formatted, seen) : wordsOf(title, text, formatted, seen)}
            ${step === "end" && endingOf(story) ? html`<p><strong>${endingOf(story)}</strong></p>` : nothing}
            ${told.out.map(({ rule, instead }) => html`<p><del>${rule}</del> ${instead}</p> `)}
            ${answersOf(told.answers, formatted, told.chosen, (answer) => this.app.audience.answer(answer))}
            ${predictions(choices)}
            ${this.#offers(caption)}
            <slot></slot>
            ${this.#sources(caption)}
          </div>
          ${guard([story], () => story && spacers(story))}
        </div>
        ${choices.length > 0 ? html`<div class="row soft">Choose an answer above.</div>` : row(buttons, told)}
      </div>
      <button class="quiet close" aria-label="Close the story" @click=${() => this.app.audience.dismiss()}>×</button>
    </article>`;
  }

  /**
   * The card's action links. Those of a card that waits for the reader are its main buttons instead.
   * @param {import("../../state/store.js").Caption} caption
   */
  #offers({ step, told }) {
    const story = branchOf(this.state)?.telling;
    const offers = story?.cards[told.number - 1]?.invites ?? [];
    if (offers.length === 0 || told.isWaiting || !["card", "end", "over"].includes(step)) return nothing;
    return html`<div class="answers" role="group" aria-label="Suggested actions">
      ${offers.map(({ text, act }) => html`<button @click=${() => this.app.audience.perform(act)}>${text}</button>`)}
    </div>`;
  }

  /**
   * Shown at the end, and on the cover except in embeds, where height is scarce.
   * @param {import("../../state/store.js").Caption} caption
   */
  #sources({ step, title, told }) {
    const sources = branchOf(this.state)?.telling?.sources ?? [];
    const isShown = ["end", "over", "broke"].includes(step) || (title === told.story && !isEmbed);
    return isShown && sources.length > 0 ? html`<p class="sources">Source: ${sourceLinks(sources)}</p>` : nothing;
  }

  /** @override */
  updated() {
    void this.#takeLostFocus();
    this.style.setProperty("--rest", `${this.state.caption?.told.restMs ?? 0}ms`);
    const answers = this.state.caption?.told.answers;
    if (answers === this.#answers || (answers?.length === 0 && this.#answers?.length === 0)) return;
    this.#answers = answers;
    // A long quiz overflows a small screen. Only the card scrolls, so that the cluster stays in place.
    const stack = this.renderRoot.querySelector(".stack");
    stack?.scrollTo(0, answers?.length ? stack.scrollHeight : 0);
  }

  /** When the button that led here is gone, the focus goes to the next step. A challenge's card may still have to load. */
  async #takeLostFocus() {
    if (!pressed || pressed.isConnected) return;
    const name = this.renderRoot.querySelector("article") ? null : this.#isDare ? "vsr-dare-card" : "vsr-challenge-card";
    if (name) await customElements.whenDefined(name);
    await new Promise(requestAnimationFrame);
    const root = (name && this.renderRoot.querySelector(name)?.shadowRoot) || this.renderRoot;
    const next = root.querySelector(".choices:not(.spacer *) button, .row button, .text");
    if (!(next instanceof HTMLElement) || !pressed || document.activeElement !== document.body || !document.hasFocus()) return;
    pressed = next;
    next.focus({ preventScroll: true });
  }

  /** @param {string | undefined} title of the next story @returns {CardButton[]} where the end of this story leads */
  #onward(title) {
    const { audience } = this.app;
    const story = branchOf(this.state)?.telling;
    if (story?.name !== OPENING_ID) return [{ label: "Next story", more: title, work: () => audience.next() }];
    return [
      { label: "Try to lose it", work: () => audience.dare() },
      { label: "Plant a bug", work: () => audience.plantBug() },
    ];
  }

  /** @returns {CardButton[] | null} where the end of a found bug's replay leads */
  #afterBug() {
    const { audience } = this.app;
    const story = branchOf(this.state)?.telling;
    const bug = plantedBugOf(story);
    if (!story || !bug || isEmbed) return null;
    const replay = (/** @type {string | null} */ rule) => () => audience.replayBug(story.words, rule);
    const search = (/** @type {boolean} */ isFixed) => () => audience.plantBug({ bug, isFixed });
    return withMain(
      story.isBrokenRun
        ? [
            { label: "Play it with the fix", work: replay(null) },
            { label: "Back to the search", work: search(false) },
          ]
        : [
            { label: "Run all seeds with the fix", work: search(true) },
            { label: "See the bug again", work: replay(story.rules[0]) },
          ],
    );
  }

  /** The answers last scrolled into view. @type {Told["answers"] | undefined} */
  #answers;

  /**
   * @param {import("../../state/store.js").CaptionStep} step
   * @param {Told} told
   * @returns {CardButton[]} the card's buttons, the main one first
   */
  #buttons(step, { number, count, answers, chosen, hasRules, isWaiting, isReplay, outcome, isLost, ahead }) {
    const { audience } = this.app;
    const { beside, isPlaying, stories } = this.state;
    const goOn = () => audience.goOn();
    const back = number > 0 ? [{ label: "Back", work: () => audience.back() }] : [];
    const story = branchOf(this.state)?.telling;
    const offersChallenge = endingOf(story) !== undefined;
    /** @type {CardButton} */
    const again = { label: "Replay", work: () => audience.again(), ...(offersChallenge && { kind: "optional" }) };
    const mend = { label: "Restore the rule", work: () => audience.mend(), isMain: step === "broke" };
    const more = storyAfter(stories, story?.name ?? null)?.title;
    // An embed shows only its author's story, so it has no "Next story" button.
    const next = isEmbed ? [] : this.#onward(more);
    const breakIt = hasRules ? [{ label: "Break it", work: () => audience.breakIt() }] : [];
    const compare = { label: "Show side by side", more: "with and without the rule", work: () => this.app.beside.openRules(), isMain: true };
    const broke = beside ? [{ ...mend, isMain: true }, ...next] : [compare, { ...mend, isMain: false }, ...next];
    /** @type {CardButton[]} */
    const endButtons = this.#afterBug() ?? (story?.isBrokenRun ? broke : withMain([...breakIt, ...next, again]));
    // A phone's header has no room for the Challenges button.
    if (offersChallenge) endButtons.push({ label: "Try a challenge", work: async () => this.app.store.showDialog("challenges") });
    const isQuizOpen = answers.length > 0 && chosen === null;
    if (isWaiting && isReplay)
      return withMain([
        { label: "Watch what happened", work: goOn },
        { label: "Try it yourself", work: () => audience.showCard(number) },
      ]);
    const asked = isWaiting ? (story?.cards[number - 1]?.invites ?? []) : [];
    // Neither prediction is the main button, which would suggest an answer.
    if (isPrediction(asked)) return asked.map((button) => ({ label: button.text, work: () => audience.predict(button), kind: "choice" }));
    const choices = [...asked, ...(outcome?.invites ?? [])].map(({ text, act }) => ({ label: text, work: () => audience.perform(act) }));
    if (choices.length > 0 && step !== "outcome") return withMain([...choices, ...back]);
    const clip = isLost && !isEmbed ? [{ label: "Save the clip", work: () => this.app.store.share("clip") }] : null;
    const onward = number < count ? [...(clip ?? []), { label: "Next", work: () => audience.showCard(number + 1) }] : (clip ?? [...breakIt, ...next]);
    const retry = choices.length > 0 ? [] : [{ label: "Try again", work: () => audience.back() }];
    /** @type {Record<import("../../state/store.js").CaptionStep, CardButton[]>} */
    const buttons = {
      card: [{ label: isQuizOpen ? "Show me" : "Next", work: goOn, isMain: !isQuizOpen, kind: "step" }, ...back],
      way: [{ label: isPlaying ? "Skip ahead" : "Next", work: goOn, isMain: !isPlaying, kind: "step" }, ...back],
      challenge: [],
      end: endButtons,
      outcome: ahead === "nothing" ? withMain([...choices, ...onward, ...retry]) : [...choices, { label: "Skip ahead", work: goOn, kind: "step" }, ...retry],
      over: endButtons,
      stuck: [again, ...back, ...next],
      aside: [{ label: "Back to the story", work: () => audience.comeBack(), isMain: true }],
      // "Skip ahead" is disabled, not hidden, until its target is known, so that a click does not hit the next button instead.
      without: ahead === "nothing" ? [mend] : [{ label: "Skip ahead", work: () => audience.skip(), isOff: ahead === "sought" }, mend],
      broke,
    };
    return buttons[step];
  }
}

/** @param {CardButton[]} buttons @returns {CardButton[]} with the first as the main one */
function withMain(buttons) {
  return buttons.map((button, index) => ({ ...button, isMain: index === 0 }));
}

/**
 * The closing text of a learning path. Embeds and "Break it" runs have none.
 * @param {import("../../pure/types.js").Telling | null | undefined} story
 */
function endingOf(story) {
  return isEmbed || story?.isBrokenRun ? undefined : pathEnding(story?.name);
}

/** @param {import("../../state/store.js").Caption} caption */
function head({ title, step, told: { story, number, count, prediction } }) {
  if (step === "outcome" || prediction) return html`<div class="head">${prediction && html`<span>You predicted: <bdi>${prediction}</bdi></span>`}</div>`;
  return html`<div class="head ${step === "card" || step === "way" ? "counts" : ""}"><span>${title === story ? "Story" : story}</span>${number === 0 ? nothing : html`<span class="num">${number} of ${count}</span>`}</div>`;
}

/**
 * @param {string} title
 * @param {string} text one paragraph per line
 * @param {Formatted} formatted
 * @param {Set<string> | null} seen as for `proseOf`
 */
function wordsOf(title, text, formatted, seen) {
  return html`${title === "" ? nothing : html`<h2>${proseOf(title, formatted, null)}</h2>`} ${paragraphs(text, formatted, seen)}`;
}

/** @param {string} text @param {Formatted} formatted @param {Set<string> | null} seen */
function paragraphs(text, formatted, seen) {
  return text.split("\n").map((line) => (line === "" ? nothing : html`<p>${proseOf(line, formatted, seen)}</p> `));
}

/**
 * The previous card, which stays visible until the next one. Its title is not a heading, since it no longer describes the current tick.
 * @param {import("../../pure/types.js").StoryCard} card
 * @param {Formatted} formatted
 * @param {Set<string> | null} seen
 */
function lastCard({ title, text, answers }, formatted, seen) {
  return html`<div class="title">${proseOf(title, formatted, null)}</div> ${paragraphs(text, formatted, seen)} ${answersOf(answers, formatted, -1)}`;
}

/**
 * Invisible copies of all cards make the box as tall as the tallest, so that its buttons keep their place. Their text is generated
 * content, which a search of the page does not find.
 * @param {import("../../pure/types.js").Telling} story
 */
function spacers(story) {
  const cards = cardsOf(story);
  const sources = `Source: ${story.sources
    .flatMap(parseSources)
    .map(({ label }) => label)
    .join(" · ")}`;
  return [...cards, ...story.questions.flatMap(({ outcomes }) => outcomes)].map(({ title, text, answers, invites }, index) => {
    const isInRow = index >= cards.length || questionAt(story, index) !== undefined;
    const isLast = index === cards.length - 1 && !isInRow;
    const arePredictions = index < cards.length && isPrediction(invites);
    const buttons = [answers, isInRow && !arePredictions ? [] : invites].filter(({ length }) => length > 0);
    return html`<div class="spacer" dir="auto">
      <div class="title" data-text=${title}></div> ${text.split("\n").map((line) => html`<p data-text=${line}></p> `)}
      ${isLast && endingOf(story) ? html`<p><strong data-text=${endingOf(story)}></strong></p>` : nothing}
      ${buttons.map((each) => html`<div class="answers ${isInRow && arePredictions ? "choices" : ""}">${each.map(({ text }) => html`<button data-text=${text}></button>`)}</div>`)}
      ${story.sources.length > 0 && (isLast || (index === 0 && !isEmbed)) ? html`<p class="sources" data-text=${sources}></p>` : nothing}
    </div>`;
  });
}

/**
 * @param {import("../../pure/types.js").StoryAnswer[]} answers
 * @param {Formatted} formatted
 * @param {number | null} chosen -1 shows the right answer
 * @param {(answer: number) => void} take
 */
function answersOf(answers, formatted, chosen, take = () => {}) {
  if (answers.length === 0) return nothing;
  const markOf = (/** @type {number} */ index) => (answers[index]?.is_right ? "right" : index === chosen ? "wrong" : "");
  return html`<div class="answers" role="group" aria-label="Answers">
    ${answers.map(({ text }, index) => html`<button class=${chosen === null ? "" : markOf(index)} aria-disabled=${chosen !== null} @click=${() => take(index)}>${proseOf(text, formatted, null)}</button>`)}
  </div>`;
}

/** @param {CardButton[]} choices */
function predictions(choices) {
  if (choices.length === 0) return nothing;
  return html`<div class="answers choices" role="group" aria-label="Predictions">
    ${choices.map(({ label, work }) => html`<button @click=${work}>${label}</button>`)}
  </div>`;
}

/**
 * @param {CardButton[]} buttons
 * @param {Told | null} told
 */
function row(buttons, told = null) {
  const restMs = told?.restMs ?? null;
  const fill = restMs === null ? nothing : keyed(`${told?.number} ${told?.chosen}`, html`<i></i>`);
  return html`<div class="row">
    ${buttons.map(
      ({ label, more, work, isMain, isOff, kind = "" }, index) =>
        html`<button class="${isMain ? "main" : ""} ${more ? "long" : ""} ${kind}" title=${more ?? nothing} ?disabled=${isOff ?? false} @click=${work}>${label}${more ? html`<span class="more">: ${more}</span>` : nothing}${index === 0 ? fill : nothing}</button>`,
    )}
    ${told?.verdict ? html`<strong>${told.verdict}</strong>` : nothing}
  </div>`;
}

customElements.define("vsr-card", StoryCardBox);
