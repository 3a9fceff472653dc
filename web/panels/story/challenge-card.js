/** The card of a challenge: goal, tools, budget, hints and verdict. The author's text is never treated as HTML. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { isEmbed } from "../../browser/host.js";
import { actsUpTo, mergeLink, tickOf } from "../../pure/link.js";
import { progressAt, ticksToVerdict } from "../../pure/story/challenge.js";
import { withSource } from "../../pure/story/url.js";
import { branchOf } from "../../state/store.js";
import { short, upright } from "../layout/sizes.js";
import { figure, Panel, shared } from "../panel.js";
import { proseOf } from "./prose.js";
import { sourceLinks } from "./sources.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */
/** @typedef {import("../../pure/story/challenge.js").Challenge} Challenge */
/** @typedef {import("../../pure/story/challenge.js").Ruling} Ruling */

const SKIP_TICKS = 500;

/** How many hints are revealed, by title. It outlives the card, which an open panel removes. @type {Map<string, number>} */
const revealed = new Map();

export class ChallengeCard extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host,
      article {
        display: flex;
        flex: auto;
        flex-direction: column;
        min-height: 0;
      }
      article {
        --gap: 8px;
        position: relative;
        gap: var(--gap);
        padding: 12px 18px 16px;
        container-type: inline-size;
        background: var(--card-background, var(--sheet));
        overflow-wrap: anywhere;
      }
      .text {
        flex: auto;
        display: grid;
        align-content: start;
        gap: var(--gap);
        min-height: 0;
        overflow: auto;
      }
      h2 {
        margin: 0 22px 0 0;
        font-size: 21px;
      }
      dl {
        gap: 0 10px;
      }
      dt {
        white-space: nowrap;
      }
      dd {
        text-align: left;
      }
      dd::first-letter {
        text-transform: uppercase;
      }
      b {
        font-weight: 600;
      }
      .soft b {
        color: var(--ink);
      }
      a {
        color: inherit;
      }
      .verdict {
        padding: 4px 10px;
        border-left: 4px solid var(--edge);
        border-radius: 4px;
        background: var(--mark);
      }
      .solved {
        border-color: var(--ok);
        background: var(--wash);
      }
      .solved b {
        color: var(--ok);
      }
      /* Only an embed sets these properties. If it is too short, the buttons stay above its bar. */
      .row {
        gap: 6px;
        position: sticky;
        bottom: var(--bar-height);
        background: var(--buttons-background);
      }
      .close {
        position: absolute;
        top: 4px;
        right: 7px;
        width: 28px;
        padding: 0;
      }
      @media ${upright}, ${short}, ${figure} {
        article {
          --gap: 4px;
          padding: 8px 12px;
          font-size: 14px;
          line-height: 1.35;
        }
        h2 {
          font-size: 16px;
        }
        .kind {
          display: none;
        }
        .row button {
          padding-inline: 8px;
        }
      }
      @container (width > 560px) {
        dl {
          grid-template-columns: repeat(6, auto);
          justify-content: start;
        }
        .kind {
          display: none;
        }
        h2 {
          font-size: min(28px, var(--title-size, 21px));
        }
      }
    `,
  ];

  /** The solution URL, shown for manual copying if clipboard access is denied. */
  #uncopied = "";
  /** @type {Ruling | null} */
  #announced = null;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [branchOf(state)?.telling, state.isJudging, state.isPlaying, this.#acts.length, this.#write, ...Object.values(this.#progress)];
  }

  get #progress() {
    const { ruling, shown, isJudging } = this.state;
    const progress = progressAt(ruling, shown);
    return isJudging ? { ...progress, verdict: null } : progress;
  }

  /** The state of the user's last message. A small screen has no room for the list of writes. */
  get #write() {
    const write = this.state.frame?.data.writes.findLast(({ by, text }) => by === "person" && text !== null);
    return write ? `“${write.text}”: ${write.state}.` : "";
  }

  get #acts() {
    return actsUpTo(branchOf(this.state)?.acts ?? [], this.state.shown.tick);
  }

  /** @override */
  render() {
    const story = branchOf(this.state)?.telling;
    if (!story?.challenge) return nothing;
    const { challenge } = story;
    const { verdict } = this.#progress;
    const solution = verdict?.outcome === "solved" ? verdict : null;
    return html`<article aria-label="Challenge" aria-busy=${this.state.isJudging}>
      <div class="text" dir="auto" tabindex="0">
        <p class="kind soft small">Challenge${story.level ? ` · ${story.level}` : ""}</p>
        <h2>${story.title}</h2>
        ${paragraphs(story, solution ? valuesOf(story, "explanation") : [story.hook, ...story.cards.map(({ text }) => text)])}
        ${solution ? nothing : this.#terms(challenge)}
        ${
          solution
            ? nothing
            : valuesOf(story, "hint")
                .slice(0, revealed.get(story.title) ?? 0)
                .map((hint, index) => hintOf(story, hint, index + 1))
        }
        ${story.sources.length > 0 ? html`<p class="soft small">Source: ${sourceLinks(story.sources)}</p>` : nothing}
      </div>
      ${this.#status(challenge)}
      <div class="row">${solution ? this.#solvedButtons(story, solution) : this.#buttons(story)}</div>
      ${solution && this.#uncopied ? html`<input type="text" readonly aria-label="Solution URL" .value=${this.#uncopied} />` : nothing}
      ${isEmbed ? nothing : html`<button class="quiet close" aria-label="Leave the challenge" @click=${() => this.app.audience.hide()}>×</button>`}
    </article>`;
  }

  /** @override */
  updated() {
    const { verdict } = this.#progress;
    if (verdict === this.#announced) return;
    this.#announced = verdict;
    this.#uncopied = "";
    if (!verdict) return;
    this.app.store.say(`${headlineOf(verdict)} ${verdict.reason}`);
    this.#reveal(".verdict");
  }

  /** @param {Challenge} challenge */
  #terms({ named_goal, tools, budget: { max, unit } }) {
    const { used } = this.#progress;
    return html`<dl>
      <dt>Goal</dt><dd><b>${named_goal}</b></dd>
      <dt>Tools</dt><dd>${tools.join(", ").replace("one-way", "one-way cut")}</dd>
      <dt>Used</dt><dd class="num">${used}${max === null ? "" : ` of ${max}`} ${unit}${(max ?? used) === 1 ? "" : "s"}</dd>
    </dl>`;
  }

  /** @param {Challenge} challenge */
  #status({ hold_ticks: hold }) {
    const { verdict, heldSeconds } = this.#progress;
    if (verdict) return html`<p class="verdict ${verdict.outcome}"><b>${headlineOf(verdict)}</b> ${verdict.reason}</p>`;
    if (this.#acts.length === 0) return nothing;
    if (heldSeconds > 0) return html`<p class="soft num">The goal has held for ${heldSeconds} of ${hold / 100} s.</p>`;
    return html`<p class="soft"><b><bdi>${this.#write}</bdi></b> Goal not reached yet.${this.state.isPlaying ? "" : " Play or skip to let time pass."}</p>`;
  }

  /** @param {Telling} story */
  #buttons(story) {
    const { verdict } = this.#progress;
    const [hints, shown] = [valuesOf(story, "hint"), revealed.get(story.title) ?? 0];
    const last = this.#acts.at(-1);
    const showHint = async () => {
      revealed.set(story.title, shown + 1);
      this.app.store.say(hints[shown] ?? "");
      this.requestUpdate();
      await this.updateComplete;
      this.#reveal(".hint");
    };
    return html`
      ${hints.length > 0 ? html`<button ?disabled=${shown >= hints.length} @click=${showHint}>${shown > 0 ? "Next hint" : "Show hint"}</button>` : nothing}
      <button title="Let five simulated seconds pass" ?disabled=${this.state.isJudging} @click=${this.#skip}>Skip 5 s</button>
      <button title="Take back your last action" ?disabled=${!last} @click=${() => this.#open(this.#linkAt(story, tickOf(last ?? "1") - 1))}>Undo</button>
      <button class=${verdict ? "main" : ""} @click=${() => this.#open(withSource(story.link, story))}>Try again</button>`;
  }

  /** @param {Telling} story @param {Ruling} solution */
  #solvedButtons(story, solution) {
    const next = story.challenge?.next;
    const onward = next
      ? html`<button class="main" title=${next.title} @click=${() => this.#open(`challenge=${next.name}`)}>Next challenge</button>`
      : html`<button @click=${() => this.app.store.showDialog("challenges")}>More challenges</button>`;
    return html`
      <button class=${next && !isEmbed ? "" : "main"} @click=${() => this.#copy(this.#linkAt(story, solution.tick))}>Copy solution URL</button>
      ${isEmbed ? nothing : onward}
      <button @click=${() => this.#open(withSource(story.link, story))}>Try again</button>`;
  }

  /** @param {Telling} story @param {number} tick @returns {string} this attempt, cut off after that tick */
  #linkAt(story, tick) {
    const act = actsUpTo(this.#acts, tick).join("_") || null;
    return withSource(mergeLink(branchOf(this.state)?.cluster ?? story.link, { act, at: tick }), story);
  }

  /** @param {string} link */
  #open(link) {
    return this.app.opener.open(link, { isCalm: true, isGiven: true });
  }

  async #skip() {
    const { ruling, shown, isPlaying } = this.state;
    const left = ticksToVerdict(ruling, shown.tick);
    await this.app.time.seek({ tick: shown.tick + Math.min(SKIP_TICKS, left), step: 0 });
    if (isPlaying && left > SKIP_TICKS) this.app.store.play();
  }

  /** @param {string} link */
  async #copy(link) {
    const url = new URL(`${isEmbed ? "./" : location.pathname}#${link}`, location.href).href;
    const isCopied = await copyText(url, this.renderRoot);
    this.app.store.notify(isCopied ? "Solution URL copied." : "The browser blocked the clipboard. Copy the selected URL.", isCopied ? "good" : "warn");
    this.#uncopied = isCopied ? "" : url;
    this.requestUpdate();
    await this.updateComplete;
    this.renderRoot.querySelector("input")?.select();
  }

  /** Scrolls to the last match. An embed must not scroll its host. @param {string} selector */
  #reveal(selector) {
    if (!isEmbed) [...this.renderRoot.querySelectorAll(selector)].at(-1)?.scrollIntoView({ block: "nearest" });
  }
}

/** @param {Telling} story @param {string} field */
export function valuesOf(story, field) {
  return (story.challenge_fields ?? []).filter(({ name }) => name === field).map(({ value }) => value);
}

/** @param {Telling} story @param {string[]} texts with one paragraph per line */
function paragraphs({ formatted = [] }, texts) {
  const explained = new Set();
  return texts
    .flatMap((text) => text.split("\n"))
    .filter(Boolean)
    .map((line) => html`<p>${proseOf(line, formatted, explained)}</p>`);
}

/** @param {Telling} story @param {string} hint with one paragraph per line @param {number} number */
function hintOf({ formatted = [] }, hint, number) {
  const explained = new Set();
  return hint
    .split("\n")
    .map((line, index) => html`<p class="hint">${index === 0 ? html`<b>Hint ${number}.</b> ` : nothing}${proseOf(line, formatted, explained)}</p>`);
}

/** @param {Ruling} ruling */
function headlineOf({ outcome }) {
  return outcome === "solved" ? "Solved." : outcome === "invalid-challenge" ? "Invalid challenge." : "Not solved.";
}

customElements.define("vsr-challenge-card", ChallengeCard);
