/** The card of the dare: each copy of the write with a button that destroys it, what the cluster has repaired, and the score. */

import { css, html, nothing } from "lit";
import { FRONT_PAGE } from "../../browser/site.js";
import { copyText } from "../../browser/clipboard.js";
import { isEmbed } from "../../browser/host.js";
import { publicUrl } from "../../browser/public-address.js";
import { progressAt } from "../../pure/story/challenge.js";
import { DARE_BEST } from "../../pure/story/library.js";
import { branchOf } from "../../state/store.js";
import { Panel } from "../panel.js";
import { ChallengeCard, valuesOf } from "./challenge-card.js";

/** @typedef {import("../../pure/types.js").OpCopies} OpCopies */

/** @param {number} count @param {string} one @param {string} many */
const counted = (count, one, many) => `${count} ${count === 1 ? one : many}`;

/** @param {OpCopies[]} copies */
const total = (copies) => copies.reduce((sum, it) => sum + Number(it.in_memory) + Number(it.in_wal), 0);

export class DareCard extends Panel {
  /** @override */
  static styles = [
    ...ChallengeCard.styles,
    css`
      article {
        --gap: 5px;
        padding-block: 8px 4px;
      }
      ul {
        display: grid;
        grid-template-columns: repeat(3, minmax(0, 1fr));
        gap: clamp(6px, 2cqw, 18px);
        margin: 0;
        padding: 0;
        list-style: none;
      }
      li {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: 3px;
        align-content: start;
        font-size: 13.5px;
        line-height: 1.15;
      }
      li span {
        height: 3.45em;
        overflow: hidden;
      }
      li button {
        min-width: 0;
        padding: 2px 3px;
        white-space: normal;
        border-color: var(--v0);
        background: var(--v0);
        color: var(--on);
        transition: background 0.6s;
      }
      li button:hover {
        background: var(--v0);
      }
      li button[aria-disabled="true"] {
        border: 1px dashed var(--edge);
        background: transparent;
        color: var(--soft);
        cursor: default;
        transition: none;
      }
      .status {
        min-height: 2.7em;
      }
      .row .soft {
        margin-left: auto;
      }
      @container (width < 320px) {
        li button {
          height: 38px;
        }
      }
      @container (width > 560px) {
        li {
          grid-template-columns: 1fr 1fr;
        }
        li span {
          grid-column: span 2;
          height: 2.3em;
        }
        h2 {
          text-align: center;
        }
        .status {
          min-height: 0;
          text-align: center;
        }
      }
    `,
  ];

  /** The engine cannot be read during a seek, so the last copies stay. @type {OpCopies[]} */
  #copies = [];
  /** The latest copy that the cluster made while this card was watching. */
  #repair = { text: "", tick: 0 };
  /** The hint on show, and the number of moves at which it was asked for. */
  #hint = { number: 0, moves: -1 };
  /** The URL to copy by hand, if the clipboard is blocked. */
  #uncopied = "";

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, ruling, isJudging, isPlaying, seeking }) {
    return [frame, ruling, isJudging, isPlaying, seeking];
  }

  /** @override */
  render() {
    const { frame, ruling, shown, isJudging } = this.state;
    const story = branchOf(this.state)?.telling;
    if (!frame || !story) return nothing;
    const op = frame.data.writes[0]?.op ?? 0;
    this.#read(op);
    const { used, verdict } = progressAt(ruling, shown);
    const isLost = !isJudging && verdict?.outcome === "solved";
    // Thinking for a long time is no failure.
    const refusal = !isJudging && verdict?.outcome !== "not-reached" && verdict?.reason;
    const best = DARE_BEST[story.name ?? ""];
    const toBeat = /^[1-9]\d{0,2}$/.exec(new URLSearchParams(location.search).get("beat") ?? "")?.[0];
    const moves = counted(used, "move", "moves");
    const score = `${used > best ? `It can be done in ${best}.` : "That is the best known score."} ${toBeat ? `Your friend needed ${toBeat}.` : ""}`;
    return html`<article aria-label="Challenge" aria-busy=${isJudging}>
      <div class="text" tabindex="0">
        <h2 aria-live="polite">${isLost ? `You lost “hi” in ${moves}` : `Lose “hi”${op ? `: ${counted(total(this.#copies), "copy", "copies")} left` : ""}`}</h2>
        <p class="status" role="status">${isLost ? html`<b>${score}</b>` : refusal || this.#status(story, used)}</p>
        ${isLost ? html`<p class="status">${valuesOf(story, "explanation")}</p>` : this.#list(op)}
      </div>
      <div class="row">
        ${isLost ? this.#wonButtons(story.name ?? "", used, used > best) : this.#playButtons(story, used)}
        <span class="soft num">${isLost ? "" : `${moves}. ${toBeat ? `Your friend needed ${toBeat}.` : ""}`}</span>
      </div>
      ${isLost && this.#uncopied ? html`<input type="text" readonly aria-label="URL of the dare" .value=${this.#uncopied} />` : nothing}
      ${isEmbed ? nothing : html`<button class="quiet close" aria-label="Leave the challenge" @click=${() => this.app.audience.hide()}>×</button>`}
    </article>`;
  }

  /** @param {number} op 0 until the write is acknowledged */
  #read(op) {
    const [before, { tick }] = [this.#copies, this.state.shown];
    this.#copies = op ? (this.app.now.copies(op) ?? before) : [];
    const isAhead = tick > this.#repair.tick;
    const id = this.#copies.findIndex((it, each) => it.in_wal && before[each]?.in_wal === false);
    const text =
      id >= 0 && isAhead ? `The cluster repaired itself: R${id} has stored a new copy.` : total(this.#copies) < total(before) ? "" : this.#repair.text;
    this.#repair = { text: tick < this.#repair.tick ? "" : text, tick };
  }

  /** @param {import("../../pure/types.js").Telling} story @param {number} moves */
  #status(story, moves) {
    if (this.#copies.length === 0) return "Press Play: the write is not acknowledged yet.";
    if (this.#hint.moves === moves) return html`<b>Hint ${this.#hint.number}.</b> ${valuesOf(story, "hint")[this.#hint.number - 1]}`;
    if (this.#repair.text) return html`<b>${this.#repair.text}</b>`;
    return moves === 0 ? story.hook : this.state.isPlaying ? "Time is running, in slow motion. You may pause." : "Paused. Each move takes one tick.";
  }

  /** @param {number} op */
  #list(op) {
    const { hand } = this.app;
    const copy = (/** @type {boolean} */ exists, /** @type {string} */ label, /** @type {string} */ gone, /** @type {string} */ act) =>
      html`<button aria-disabled=${!exists} @click=${() => exists && hand.act(act)}>${exists ? label : gone}</button>`;
    return html`<ul aria-label="Copies">
      ${this.#copies.map(
        (it, id) => html`<li aria-label="R${id}">
          ${copy(it.in_memory, `Crash R${id}`, "Not in memory", `crash.${id}`)}
          ${copy(it.in_wal, `Corrupt R${id}’s disk`, "Not on disk", `corrupt.${id}.op${op}.prepare`)}
          <span><b>R${id}</b> ${it.text}</span>
        </li>`,
      )}
    </ul>`;
  }

  /** @param {import("../../pure/types.js").Telling} story @param {number} moves */
  #playButtons(story, moves) {
    const hint = () => {
      this.#hint = { number: (this.#hint.number % valuesOf(story, "hint").length) + 1, moves };
      this.requestUpdate();
    };
    return html`<button @click=${hint}>Hint</button><button @click=${() => this.#again(story.name ?? "")}>Try again</button>`;
  }

  /** @param {string} id of the challenge @param {number} moves @param {boolean} canImprove */
  #wonButtons(id, moves, canImprove) {
    return html`${isEmbed ? nothing : html`<button class=${canImprove ? "" : "main"} @click=${() => this.app.audience.plantBug()}>Plant a bug</button>`}
      <button @click=${() => this.#dare(id, moves)}>Dare a friend</button>
      <button class=${canImprove ? "main" : ""} @click=${() => this.#again(id)}>Try again</button>`;
  }

  /** @param {string} id */
  #again(id) {
    this.#hint = { ...this.#hint, moves: -1 };
    return this.app.audience.dare(id);
  }

  /** @param {string} id @param {number} moves */
  async #dare(id, moves) {
    const url = publicUrl(new URL(`${FRONT_PAGE}?beat=${moves}#challenge=${id}`, location.href).href);
    const isCopied = await copyText(url, this.renderRoot);
    this.app.store.notify(
      isCopied ? "URL copied. It shows your score, but not your moves." : "The browser blocked the clipboard. Copy the URL from the card.",
      isCopied ? "good" : "warn",
    );
    this.#uncopied = isCopied ? "" : url;
    this.requestUpdate();
  }
}

customElements.define("vsr-dare-card", DareCard);
