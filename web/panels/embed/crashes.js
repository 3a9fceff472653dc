/** A crash at every write and fsync of a range. Its cells are too small to be buttons, so it is one slider, and a press selects the nearest. */

import { css, html, nothing } from "lit";
import { FRONT_PAGE, isEmbedsOnly } from "../../browser/site.js";
import { openInNewTab } from "../../browser/new-tab.js";
import { cellText, crashesText, drawCrashGrid, NO_CRASHES } from "../../pure/figure/crash-grid.js";
import { mergeLink } from "../../pure/link.js";
import { CrashTester } from "../../state/analysis/crash-tester.js";
import { linkOf } from "../../state/branches.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "../picture.js";

/** @typedef {import("../../pure/figure/crash-grid.js").Case} Case */

export class Crashes extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: grid;
        grid-template: minmax(0, 1fr) 60px / minmax(0, 1fr);
        padding: 3px 4px 0;
      }
      vsr-picture {
        cursor: pointer;
      }
      p {
        max-width: 560px;
        margin: 4px auto 0;
        overflow: auto;
        font-size: 14px;
        line-height: 1.25;
        text-align: center;
      }
      a {
        color: inherit;
        white-space: nowrap;
      }
    `,
  ];

  #key = "";
  /** @type {import("../../pure/figure/crash-grid.js").Cell[]} */
  #cells = [];
  /** @type {Case | null} */
  #selected = null;

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [branchOf(state), state.playback.figure, state.jobs.crashes];
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.app.jobs.get(CrashTester).stop();
    this.#key = "";
  }

  /** @override */
  willUpdate() {
    const { figure } = this.state.playback;
    const { shown } = this.state.run;
    const branch = branchOf(this.state);
    const range = figure?.range ?? { from: shown.tick, to: Number.POSITIVE_INFINITY };
    const link = branch ? linkOf(branch, null) : "";
    const key = JSON.stringify([link, range]);
    if (key === this.#key || !branch) return;
    [this.#key, this.#selected] = [key, null];
    // One worker reports the cases in order, so no cell moves.
    this.app.jobs.get(CrashTester).start(range, { workers: 1 });
  }

  /** @override */
  render() {
    const { results: crashes = NO_CRASHES, error } = this.state.jobs.crashes ?? {};
    const selected = this.#selected;
    if (error) return html`<p role="alert">Cannot try the crashes: ${error}</p>`;
    if (crashes === NO_CRASHES) return nothing;
    const draw = (/** @type {import("../../pure/figure/forms.js").Form} */ form) => {
      const { markup, cells } = drawCrashGrid(crashes, form, selected);
      this.#cells = cells;
      return markup;
    };
    const text = selected && cellText(this.#cells[this.#index], this.state.run.frame?.checks ?? []);
    return html`<vsr-picture role="slider" tabindex="0" aria-label=${crashesText(crashes)} aria-valuemin="0" aria-valuemax=${crashes.count}
        aria-valuenow=${this.#index + 1} aria-valuetext=${text ?? "No crash is selected"} .draw=${draw} @click=${this.#press} @keydown=${this.#move}></vsr-picture>
      <p>${selected ? html`${text} ${replayLink(selected)}` : html`<span class="soft">Press a cell to open its crash.</span>`}</p>`;
  }

  get #index() {
    return this.#cells.findIndex(({ result }) => result === this.#selected);
  }

  /** @param {MouseEvent} event */
  #press({ currentTarget, clientX, clientY }) {
    const { left, top } = /** @type {Element} */ (currentTarget).getBoundingClientRect();
    const distances = this.#cells.map(({ x, y }) => Math.hypot(left + x - clientX, top + y - clientY));
    this.#select(distances.indexOf(Math.min(...distances)));
  }

  /** @param {KeyboardEvent} event */
  #move(event) {
    const index = this.#index;
    const next = { ArrowLeft: index - 1, ArrowUp: index - 1, ArrowRight: index + 1, ArrowDown: index + 1, Home: 0, End: this.#cells.length - 1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    this.#select(next);
  }

  /** @param {number} index */
  #select(index) {
    this.#selected = this.#cells[index]?.result ?? this.#selected;
    this.requestUpdate();
  }
}

/** @param {Case} result */
function replayLink({ link, tick }) {
  if (isEmbedsOnly) return nothing;
  return html`<a href="${FRONT_PAGE}#${mergeLink(link, { at: tick - 1, hash: null })}" target="_blank" rel="noopener" @click=${openInNewTab}>Replay it</a>`;
}

customElements.define("vsr-crashes", Crashes);
