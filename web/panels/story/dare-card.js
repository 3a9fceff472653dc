/** The card of the `dare` challenge: the copies that are left, a hint for the next move, and an ending that dares a friend. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { isEmbed } from "../../browser/host.js";
import { publicUrl } from "../../browser/public-address.js";
import { listText } from "../../pure/format.js";
import { actsUpTo } from "../../pure/link.js";
import { progressAt } from "../../pure/story/challenge.js";
import { DARE_ID } from "../../pure/story/library.js";
import { branchOf } from "../../state/store.js";
import { Panel } from "../panel.js";
import { ChallengeCard, valuesOf } from "./challenge-card.js";

/** @typedef {import("../../pure/types.js").OpCopies} OpCopies */

/** The singular and plural for the moves of each verb. @type {Record<string, [string, string]>} */
const MOVES = { corrupt: ["corrupted block", "corrupted blocks"], crash: ["crash", "crashes"], restart: ["restart", "restarts"] };

/** @param {number} count @param {string} one @param {string} many */
const counted = (count, one, many) => `${count} ${count === 1 ? one : many}`;

export class DareCard extends Panel {
  /** @override */
  static styles = [
    ...ChallengeCard.styles,
    css`
      ul {
        margin: 0;
        padding: 0;
        list-style: none;
      }
      @container (width > 560px) {
        ul {
          display: grid;
          grid-template-columns: repeat(3, 1fr);
          gap: 10px;
        }
      }
      li button {
        display: grid;
        grid-template-columns: auto auto minmax(0, 1fr);
        gap: 4px;
        align-items: center;
        width: 100%;
        min-height: 36px;
        padding: 0;
        border: 0;
        background: none;
        font-size: 13.5px;
        line-height: 1.15;
        text-align: left;
        white-space: normal;
      }
      .copy {
        padding: 3px 5px;
        border: 1px solid transparent;
        border-radius: 5px;
        background: var(--v0);
        color: var(--on);
      }
      del.copy {
        border: 1px dashed var(--edge);
        background: none;
        color: var(--soft);
      }
    `,
  ];

  /** The engine cannot be read during a seek, so the last copies stay. @type {OpCopies[]} */
  #copies = [];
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
    const branch = branchOf(this.state);
    if (!frame || !branch?.telling) return nothing;
    const { audience, now } = this.app;
    const op = frame.data.writes[0]?.op ?? 0;
    this.#copies = op ? (now.copies(op) ?? this.#copies) : [];
    const { used, verdict } = progressAt(ruling, shown);
    const isLost = !isJudging && verdict?.outcome === "solved";
    // Thinking for a long time is no failure.
    const refusal = !isJudging && verdict?.outcome !== "not-reached" && verdict?.reason;
    const verbs = actsUpTo(branch.acts, isLost ? verdict.tick : shown.tick).map((act) => act.split(".")[1]);
    const toBeat = /^[1-9]\d{0,2}$/.exec(new URLSearchParams(location.search).get("beat") ?? "")?.[0];
    const moves = counted(used, "move", "moves");
    return html`<article aria-label="Challenge" aria-busy=${isJudging}>
      <div class="text" tabindex="0">
        <h2 aria-live="polite">${isLost ? `You lost “hi” in ${moves}` : `Lose “hi”${op ? `: ${counted(this.#left, "copy", "copies")} left` : ""}`}</h2>
        ${isLost ? html`<p>It took ${movesText(verbs)}.</p><p>${valuesOf(branch.telling, "explanation")}</p>` : this.#list(op)}
        ${isLost ? nothing : html`<p class="verdict" role="status">${refusal || this.#hint(verbs)}</p>`}
      </div>
      <div class="row">
        ${isLost && !isEmbed ? html`<button class="main" @click=${() => audience.plantBug()}>Plant a bug</button>` : nothing}
        ${isLost ? html`<button @click=${() => this.#dare(used)}>Dare a friend</button>` : nothing}
        ${used > 0 || refusal ? html`<button @click=${() => audience.dare()}>Try again</button>` : nothing}
        <span class="soft num">${isLost ? "" : `${moves}.`} ${toBeat ? `Your friend needed ${toBeat}.` : ""}</span>
      </div>
      ${isLost && this.#uncopied ? html`<input type="text" readonly aria-label="URL of the dare" .value=${this.#uncopied} />` : nothing}
      ${isEmbed ? nothing : html`<button class="quiet close" aria-label="Leave the challenge" @click=${() => audience.hide()}>×</button>`}
    </article>`;
  }

  get #left() {
    return this.#copies.reduce((sum, it) => sum + Number(it.in_memory) + Number(it.in_wal), 0);
  }

  /** @param {number} op */
  #list(op) {
    const copy = (/** @type {boolean} */ exists, /** @type {string} */ place) =>
      exists ? html`<span class="copy">${place}</span>` : html`<del class="copy"><span class="unseen">no </span>${place}</del>`;
    return html`<ul aria-label="Copies">
      ${this.#copies.map(
        (it, id) => html`<li><button @click=${() => this.app.store.selectEntry(id, op)}>
          ${copy(it.in_memory, "memory")} ${copy(it.in_wal, "disk")} <span><b>R${id}</b> ${it.text}</span>
        </button></li>`,
      )}
    </ul>`;
  }

  /** Leads to the goal from any state, by way of one repair. @param {string[]} verbs of the moves so far */
  #hint(verbs) {
    const copies = this.#copies;
    const { frame, isPlaying } = this.state;
    if (copies.length === 0) return "Press Play: the write is not acknowledged yet.";
    if (verbs.length === 0) return "This is a new cluster. Press a “hi” in the drawing, and corrupt it.";
    const half = copies.findIndex((it) => it.in_memory !== it.in_wal);
    if (half >= 0) return copies[half].in_wal ? `A disk survives a crash. Corrupt R${half}’s “hi”.` : `Crash R${half} to destroy the copy in its memory.`;
    const [empty, whole] = [copies.findIndex((it) => !it.in_wal), copies.findIndex((it) => it.in_wal)];
    if (whole < 0) return "No copy is left.";
    if (empty < 0) return "All copies are there. Destroy both of each replica, and leave it down.";
    const next = `Next, destroy both copies on R${whole}.`;
    if (frame?.replicas[empty].up) return `R${empty} is up and may get a copy back${isPlaying ? "" : ": press Play to watch"}. Crash it to prevent that.`;
    return verbs.includes("restart") || this.#left < 4 ? next : `${next} Or restart R${empty} first, to watch a repair.`;
  }

  /** @param {number} moves */
  async #dare(moves) {
    const url = publicUrl(new URL(`./?beat=${moves}#challenge=${DARE_ID}`, location.href).href);
    const isCopied = await copyText(url, this.renderRoot);
    this.app.store.notify(
      isCopied ? "URL copied. It shows your score, but not your moves." : "The browser blocked the clipboard. Copy the URL from the card.",
      isCopied ? "good" : "warn",
    );
    this.#uncopied = isCopied ? "" : url;
    this.requestUpdate();
  }
}

/** @param {string[]} verbs @returns {string} `3 corrupted blocks and 3 crashes` */
function movesText(verbs) {
  const made = Object.entries(MOVES).filter(([verb]) => verbs.includes(verb));
  return listText(made.map(([verb, words]) => counted(verbs.filter((it) => it === verb).length, ...words)));
}

customElements.define("vsr-dare-card", DareCard);
