/**
 * A card of a story that is told: its words, its question, and how to go on. The words are an author's: they are shown as text,
 * and nothing in them is ever markup. Must never choose what is told.
 */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { isEmbed } from "../../browser/host.js";
import { storyAfter } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";
import { short, upright } from "../layout/sizes.js";
import { explain } from "../layout/term.js";
import { lazy } from "../lazy.js";
import { figure, shared, Panel } from "../panel.js";
import { proseOf } from "./prose.js";
import { sourceLinks } from "./sources.js";

/** @typedef {import("../../state/store.js").Told} Told */
/** @typedef {{ spans: import("../../pure/types.js").Span[] }[]} Formatted */
/** @typedef {{ label: string, work: () => unknown, isMain?: boolean, isOff?: boolean, more?: string | undefined }} Press more: what is said where there is room */

const challengeCard = lazy("the challenge", () => import("./challenge-card.js"));

/** Said where time stands on the way to a card, as a link may leave it. */
const BETWEEN = "Paused between two steps of this story.";

/** What stands of a story. */
export class StoryCardBox extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      /* As high as its words are, until there is no more room: then they scroll, and the presses stay. */
      :host {
        display: flex;
        flex-direction: column;
        min-height: 0;
      }
      article {
        position: relative;
        display: grid;
        grid-template: minmax(0, 1fr) / minmax(0, 1fr);
        min-height: 0;
        background: var(--sheet);
        flex: auto;
        padding: 12px 18px 18px;
      }
      .content {
        min-width: 0;
        min-height: 0;
        display: flex;
        flex-direction: column;
      }
      .words {
        min-height: 0;
        overflow: auto;
        overscroll-behavior: contain;
        margin: 0 -5px -4px;
        padding: 0 5px 4px;
      }
      .head {
        display: flex;
        gap: 10px;
        margin-right: 24px;
        min-height: 20px;
        color: var(--soft);
        font-size: 13.5px;
      }
      .head span:first-child {
        overflow: hidden;
        text-overflow: ellipsis;
        white-space: nowrap;
      }
      .head .num {
        white-space: nowrap;
      }
      h2 {
        font-size: 21px;
        margin: 8px 0 6px;
        text-wrap: balance;
        overflow-wrap: anywhere;
      }
      p {
        text-wrap: pretty;
        overflow-wrap: anywhere;
      }
      p + p {
        margin-top: 6px;
      }
      .keep {
        white-space: nowrap;
      }
      code {
        font-family: var(--mono);
        font-size: 0.86em;
      }
      del {
        color: var(--soft);
        text-decoration-color: var(--bad);
      }
      .answers {
        display: grid;
        gap: 6px;
        margin-top: 10px;
        scroll-margin-bottom: 44px;
      }
      .answers button {
        text-align: left;
        white-space: normal;
        padding: 5px 11px;
      }
      .answers [aria-disabled="true"] {
        cursor: default;
        color: var(--soft);
        background: none;
      }
      .answers .right {
        color: var(--ink);
        border-color: var(--ink);
        font-weight: 600;
      }
      .sources {
        display: block;
        margin-top: 6px;
        color: var(--soft);
        font-size: 12.5px;
      }
      .words a {
        color: inherit;
      }
      .answers .wrong {
        text-decoration: line-through;
      }
      .row {
        margin-top: 12px;
      }
      .row button {
        position: relative;
        overflow: hidden;
      }
      .row .long {
        flex: 0 1 auto;
        text-overflow: ellipsis;
      }
      /* How long it waits for somebody who reads. */
      i {
        position: absolute;
        left: 0;
        right: 0;
        bottom: 0;
        height: 3px;
        background: var(--on);
        opacity: 0.55;
        transform-origin: left;
        animation: wait linear both var(--rest, 0s);
      }
      @keyframes wait {
        from {
          transform: scaleX(0);
        }
      }
      .close {
        position: absolute;
        top: 7px;
        right: 7px;
        padding: 0;
        width: 28px;
        min-height: 28px;
      }
      @media ${upright}, ${short}, ${figure} {
        article {
          padding: 7px 12px 2px;
          font-size: 14px;
          line-height: 1.35;
        }
        h2 {
          font-size: 17px;
          margin: 0 0 2px;
        }
        .words {
          overscroll-behavior: auto;
        }
        .answers {
          display: flex;
          flex-wrap: wrap;
          margin-top: 6px;
        }
        .answers button {
          padding: 2px 9px;
        }
        .row {
          margin: 0;
          padding: 6px 0;
        }
        .close {
          top: 2px;
        }
        .more {
          display: none;
        }
      }
      @media ${figure} {
        article {
          border-top: 1px solid var(--rule);
        }
        .head,
        .close {
          display: none;
        }
        h2 {
          display: inline;
          font-size: 15px;
          margin: 0 4px 0 0;
        }
        p {
          display: inline;
        }
        @media (width > 560px) {
          .content {
            display: grid;
            grid-template: minmax(0, 1fr) / minmax(0, 1fr) fit-content(45%);
            gap: 14px;
            padding-bottom: 5px;
          }
          .row {
            align-self: start;
            padding: 0;
          }
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.caption, state.isPlaying, state.beside, branchOf(state)?.telling];
  }

  /** @override */
  render() {
    const { caption } = this.state;
    if (!caption) return nothing;
    if (caption.step === "challenge") return challengeCard(html`<vsr-challenge-card .app=${this.app}></vsr-challenge-card>`);
    const { told, title, step } = caption;
    const text = step === "way" && title === "" ? (this.state.isPlaying ? "Running to the next step…" : BETWEEN) : caption.text;
    const formatted = branchOf(this.state)?.telling?.formatted?.filter(({ card }) => card === told.number) ?? [];
    return html`<article aria-label="Story">
      <div class="content">
        ${head(caption)}
        <div class="words" dir="auto">
          ${step === "broke" ? html`<h2>${title}</h2><p>${explain(text, new Set())}</p>` : wordsOf(title, text, formatted)}
          ${told.out.map(({ rule, instead }) => html`<p><del>${rule}</del> ${instead}</p> `)}
          ${answersOf(told.answers, formatted, told, (answer) => this.app.audience.answer(answer))}
          ${this.#offers(caption)}
          ${this.#sources(caption)}
        </div>
        ${row(this.#presses(caption.step, told), told)}
      </div>
      <button class="quiet close" aria-label="Close the story" @click=${() => this.app.audience.dismiss()}>×</button>
    </article>`;
  }

  /**
   * The card's action links. The last card of a built-in story ends with "Write something" instead.
   * @param {import("../../state/store.js").Caption} caption
   */
  #offers({ step, told }) {
    const story = branchOf(this.state)?.telling;
    const labels = this.#presses(step, told).map(({ label }) => label);
    const offers = story?.cards[told.number - 1]?.invites?.filter(({ text }) => !labels.includes(text)) ?? [];
    if (offers.length === 0 || !(step === "card" || (["end", "over"].includes(step) && !story?.name))) return nothing;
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
    this.style.setProperty("--rest", `${this.state.caption?.told.restMs ?? 0}ms`);
    const answers = this.state.caption?.told.answers;
    if (answers === this.#answers) return;
    this.#answers = answers;
    // A long quiz overflows a small screen. An embed grows instead, and must not scroll its host.
    if (!isEmbed) requestAnimationFrame(() => this.renderRoot.querySelector(".answers")?.scrollIntoView({ block: "nearest" }));
  }

  /** The answers last scrolled into view. @type {Told["answers"] | undefined} */
  #answers;

  /**
   * @param {import("../../state/store.js").CaptionStep} step
   * @param {Told} told
   * @returns {Press[]} the obvious one first
   */
  #presses(step, { number, answers, chosen, hasRules, hasWritten, ahead }) {
    const { audience } = this.app;
    const { beside, isPlaying, stories } = this.state;
    const goOn = () => audience.goOn();
    const back = number > 0 ? [{ label: "Back", work: () => audience.back() }] : [];
    const again = { label: "Replay", work: () => audience.again() };
    const mend = { label: "Restore the rule", work: () => audience.mend(), isMain: step === "broke" };
    const more = storyAfter(stories, branchOf(this.state)?.telling?.name ?? null)?.title;
    // A figure tells what its post is about, and leads to no other story.
    const next = isEmbed ? [] : [{ label: "Next story", more, work: () => audience.next() }];
    // A story leaves something to do: to break its rule, or, where it has none, to write. Who has done so is led on.
    const invites = hasRules ? { label: "Break it", work: () => audience.breakIt(), isMain: true } : { label: "Write something", work: () => audience.write(), isMain: true };
    const leads = hasWritten && !hasRules ? [...next.map((press) => ({ ...press, isMain: true })), again] : [invites, ...next, again];
    // A phone's header has no room for the Challenges button.
    if (!isEmbed && branchOf(this.state)?.telling?.name === "opening") leads.push({ label: "Try a challenge", work: async () => this.app.store.showDialog("challenges") });
    const isAsked = answers.length > 0 && chosen === null;
    /** @type {Record<import("../../state/store.js").CaptionStep, Press[]>} */
    const presses = {
      card: [{ label: isAsked ? "Show me" : "Next", work: goOn, isMain: !isAsked }, ...back],
      way: [isPlaying ? { label: "Skip ahead", work: goOn } : { label: "Next", work: goOn, isMain: true }, ...back],
      challenge: [],
      end: leads,
      over: leads,
      stuck: [again, ...back, ...next],
      aside: [{ label: "Back to the story", work: () => audience.comeBack(), isMain: true }],
      // Its place is kept until it is known where to: else the press would meet the next button.
      without: ahead === "nothing" ? [mend] : [{ label: "Skip ahead", work: () => audience.skip(), isOff: ahead === "sought" }, mend],
      broke: beside ? [mend, ...next] : [{ label: "Compare", more: "with and without the rule", work: () => this.app.beside.openRules(), isMain: true }, { ...mend, isMain: false }, ...next],
    };
    return presses[step];
  }
}

/** @param {import("../../state/store.js").Caption} caption */
function head({ title, told: { story, number, count } }) {
  return html`<div class="head"><span>${title === story ? "Story" : story}</span>${number === 0 ? nothing : html`<span class="num">${number} of ${count}</span>`}</div>`;
}

/**
 * @param {string} title
 * @param {string} text its paragraphs, a line each
 * @param {Formatted} formatted
 */
function wordsOf(title, text, formatted) {
  const seen = new Set();
  return html`${title === "" ? nothing : html`<h2>${proseOf(title, formatted, null)}</h2>`}
    ${text.split("\n").map((line) => (line === "" ? nothing : html`<p>${proseOf(line, formatted, seen)}</p> `))}`;
}

/**
 * @param {import("../../pure/types.js").StoryAnswer[]} answers
 * @param {Formatted} formatted
 * @param {Told | null} told
 * @param {(answer: number) => void} take
 */
function answersOf(answers, formatted, told = null, take = () => {}) {
  if (answers.length === 0) return nothing;
  const chosen = told?.chosen ?? null;
  const markOf = (/** @type {number} */ index) => (answers[index]?.is_right ? "right" : index === chosen ? "wrong" : "");
  return html`<div class="answers" role="group" aria-label="Answers">
    ${answers.map(({ text }, index) => html`<button class=${chosen === null ? "" : markOf(index)} aria-disabled=${chosen !== null} @click=${() => take(index)}>${proseOf(text, formatted, null)}</button>`)}
  </div>`;
}

/**
 * @param {Press[]} presses
 * @param {Told | null} told
 */
function row(presses, told = null) {
  const restMs = told?.restMs ?? null;
  const fill = restMs === null ? nothing : keyed(`${told?.number} ${told?.chosen}`, html`<i></i>`);
  return html`<div class="row">
    ${told?.verdict ? html`<strong>${told.verdict}</strong>` : nothing}
    ${presses.map(
      ({ label, more, work, isMain, isOff }, index) =>
        html`<button class="${isMain ? "main" : ""} ${more ? "long" : ""}" title=${more ?? nothing} ?disabled=${isOff ?? false} @click=${work}>${label}${more ? html`<span class="more">: ${more}</span>` : nothing}${index === 0 ? fill : nothing}</button>`,
    )}
  </div>`;
}

customElements.define("vsr-card", StoryCardBox);
