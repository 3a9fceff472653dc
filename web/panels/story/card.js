/** The guided screen's card: a head, a headline, text and buttons. A story, a challenge or the dare supplies the content. */

import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { onDemand } from "../../pure/on-demand.js";
import { DARE_BEST } from "../../pure/story/library.js";
import { lessonOf, branchOf } from "../../state/store.js";
import { loadFailure } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import { inputStyles } from "./card-input.js";
import { cardStyles } from "./card-styles.js";
import { StoryContent } from "./story-content.js";

/** @import { State } from "../panel.js" */
/** @import { CardButton, CardContent, CardSource } from "./card-source.js" */

/** @typedef {"story" | "challenge" | "dare" | "attack"} Kind */

const DOWNLOADS = {
  challenge: async () => (await onDemand("the challenge", () => import("./challenge-content.js"))).ChallengeContent,
  attack: async () => (await onDemand("the lesson", () => import("./attack-content.js"))).AttackContent,
  dare: async () => (await onDemand("the challenge", () => import("./dare-content.js"))).DareContent,
};
/** The elements whose buttons lead to a card. */
const ENTRY_POINTS = "vsr-card, vsr-decision, vsr-attack, vsr-write-rule, vsr-plant, vsr-find-bugs, vsr-library, vsr-editor";

/** The last control that was pressed, if it leads to a card. @type {Element | null} */
let pressed = null;
addEventListener(
  "click",
  (event) => {
    const path = event.composedPath().filter((node) => node instanceof Element);
    pressed = path.some((node) => node.matches(ENTRY_POINTS)) ? (path.find((node) => node.matches("button, a")) ?? null) : null;
  },
  true,
);

/** It has no box: its parts are items of the guided screen's grid, whose size is in the attribute `size`. */
export class Card extends Panel {
  /** @override */
  static styles = [shared, cardStyles, inputStyles];

  /** @type {Partial<Record<Kind, CardSource>>} */
  #sources = {};
  /** @type {Partial<Record<Kind, "pending" | Error>>} */
  #downloads = {};

  /** @returns {Kind} */
  get #kind() {
    if (this.state.story.caption?.step !== "challenge") return "story";
    if (lessonOf(this.state)) return "attack";
    return Object.hasOwn(DARE_BEST, branchOf(this.state)?.telling?.name ?? "") ? "dare" : "challenge";
  }

  get #source() {
    return this.#sources[this.#kind];
  }

  /** @override */
  get restMs() {
    return this.#source?.restMs ?? 0;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { caption, isJudging } = state.story;
    return [caption, isJudging, state.playback.isPlaying, branchOf(state)?.telling, ...(this.#source?.watched() ?? [])];
  }

  /** @override */
  willUpdate() {
    const kind = this.#kind;
    if (kind === "story") this.#sources.story ??= new StoryContent(this);
    else if (!this.#downloads[kind]) void this.#download(kind);
  }

  /** @override */
  render() {
    const { caption, isJudging } = this.state.story;
    const story = branchOf(this.state)?.telling;
    if (!caption || !story) return nothing;
    const source = this.#source;
    const content = source?.content(story, caption) ?? this.#placeholder();
    const isChallenge = this.#kind !== "story";
    const { restMs, number, chosen } = caption.told;
    // Until the later outcomes are known, this one's buttons can still change.
    const isLookingAhead = caption.step === "outcome" && caption.told.ahead === "sought";
    const isBusy = isJudging || isLookingAhead || (!source && !this.#error);
    const countdown = restMs ? keyed(`${number} ${chosen}`, html`<i></i>`) : nothing;
    return html`<article aria-label=${isChallenge ? "Challenge" : "Story"} aria-busy=${isBusy}>
      <div class="head">${content.head}</div>
      <div class="stack ${isChallenge && source ? "fixed" : ""}" tabindex=${isChallenge ? 0 : nothing}>
        <div class="words" lang=${content.language?.lang ?? nothing}
          dir=${content.language?.dir ?? "auto"}>${headlineOf(content)} ${content.text} ${content.body}</div>
        ${content.spacers}
      </div>
      <div class="row">${content.buttons.map((each, index) => button(each, index === 0 ? countdown : nothing))} ${content.note}</div>
    </article>`;
  }

  /** @override */
  updated() {
    this.style.setProperty("--rest", `${this.state.story.caption?.told.restMs ?? 0}ms`);
    if (!this.#source) return;
    this.#source.updated();
    void this.#takeLostFocus();
  }

  /** @param {keyof typeof DOWNLOADS} kind */
  async #download(kind) {
    this.#downloads[kind] = "pending";
    try {
      const Source = await DOWNLOADS[kind]();
      this.#sources[kind] = new Source(this);
    } catch (error) {
      this.#downloads[kind] = /** @type {Error} */ (error);
    }
    this.requestUpdate();
  }

  get #error() {
    const download = this.#downloads[this.#kind];
    return download instanceof Error ? download : null;
  }

  /** @returns {CardContent} */
  #placeholder() {
    const retry = () => {
      delete this.#downloads[this.#kind];
      this.requestUpdate();
    };
    const text = this.#error
      ? html`<p class="lazy" role="alert">${loadFailure(this.#error, retry)}</p>`
      : html`<p class="lazy" aria-busy="true">Loading the challenge…</p>`;
    return { headline: "", text, buttons: [] };
  }

  /** When the button that led here is gone, the focus goes to a challenge's task or a story's next step. */
  async #takeLostFocus() {
    if (!pressed || pressed.isConnected) return;
    await new Promise(requestAnimationFrame);
    const next = this.renderRoot.querySelector(".fixed, .words .choices button, .row button");
    if (!(next instanceof HTMLElement) || !pressed || document.activeElement !== document.body || !document.hasFocus()) return;
    pressed = next;
    next.focus({ preventScroll: true });
  }
}

/** @param {CardContent} content */
function headlineOf({ headline, isInMotion }) {
  if (headline === "") return nothing;
  return isInMotion ? html`<div class="title">${headline}</div>` : html`<h2>${headline}</h2>`;
}

/** @param {CardButton} button @param {unknown} countdown */
function button({ label, hint, work, isMain, isOff = false, isGuarded, kind, language }, countdown) {
  return html`<button class="${isMain ? "main" : ""} ${kind}" title=${hint ?? nothing} ?disabled=${isOff}
    aria-disabled=${isGuarded || nothing} @click=${isGuarded ? nothing : work}
    lang=${language?.lang ?? nothing} dir=${language?.dir ?? nothing}>${label}${countdown}</button>`;
}

customElements.define("vsr-card", Card);
