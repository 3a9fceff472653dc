/** The place of the one card beside a run. It shows the open panel, or else the card of the selection. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { hasChosenCard } from "../../state/navigation/layers.js";
import { openCard } from "../../state/store.js";
import { focusedElement } from "../controls/focus.js";
import { wide } from "../controls/sizes.js";
import { shared } from "../panel.js";
import { FaultPanel } from "../stage/controls.js";
import { CARDS } from "./cards.js";
import { PANELS } from "./panels.js";

/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    --card-inset: 12px;
    --card-gap: 6px;
    --card-title: 18px;
    --card-button: 32px;
    z-index: 4;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    margin: 4px 6px;
    overflow: hidden;
    border: 1px solid var(--rule);
    border-radius: 12px;
    background: var(--sheet);
  }
  @media ${wide} {
    :host {
      --card-inset: 18px;
      --card-gap: 10px;
      --card-title: 22px;
      --card-button: 36px;
      margin: 10px 16px 10px 0;
    }
    @media (height < 860px) {
      :host {
        --card-gap: 7px;
        --card-title: 20px;
        --card-button: 32px;
      }
    }
  }
  /* Its sheet sets these sizes. */
  :host([floating]) {
    --tallest: var(--sheet-height, calc(min(100%, var(--room, 100%), 450px) - 8px));
    width: var(--sheet-width, auto);
    min-height: min(var(--grown, 0px), var(--tallest));
    max-height: var(--tallest);
    margin: 4px 6px;
    border-color: var(--edge);
    box-shadow: var(--shadow);
    pointer-events: auto;
  }
  :host([floating]) .subject {
    container: none;
  }
  /* A panel's list is longer than any screen, and must not shrink as it is searched. */
  :host([floating]) section {
    height: 100cqh;
  }
  :host > * {
    flex: auto;
    min-height: 0;
  }
  section {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  .subject {
    container: card / size;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  :is(section, .subject):focus-visible {
    outline: none;
  }
  .title {
    display: flex;
    justify-content: space-between;
    align-items: center;
    padding: 6px 6px 2px 18px;
  }
  h2 {
    margin: 0;
    font-size: 20px;
  }
  .title button {
    width: 32px;
    padding: 0;
    font-size: 18px;
  }
  .panel {
    position: relative;
    overflow: auto;
    overscroll-behavior: contain;
    outline-offset: -2px;
  }
  :host > button.back {
    flex: none;
    min-height: 28px;
    padding: 0 var(--card-inset);
    border-top-color: var(--rule);
    border-radius: 0;
    font-size: 13px;
    text-align: left;
    outline-offset: -3px;
  }
`;

export class Details extends FaultPanel {
  /** @override */
  static styles = [shared, styles];

  /** What was open at the last render. */
  #subject = "";
  /** Where the focus returns when the card closes. @type {Element | null} */
  #trigger = null;
  #takesFocus = false;
  /** Whether the list led to this card. */
  #isFromList = false;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.panel, state.selection.target, openCard(state)];
  }

  /** A card is far from its triggers in tab order, so the keyboard's focus follows it. @override */
  willUpdate() {
    const { panel } = this.state.route;
    if (panel !== null) this.#isFromList = panel === "list";
    const subject = subjectOf(this.state);
    if (subject === this.#subject || !hasChosenCard(this.state)) return;
    this.#subject = subject;
    const focused = focusedElement();
    const isInside = this.matches(":focus-within");
    const isByKeyboard = focused?.matches(":focus-visible:not(input, textarea, [contenteditable])") ?? false;
    if (!isInside) this.#trigger = focused;
    this.#takesFocus = this.state.route.panel !== null || isInside || isByKeyboard;
  }

  /** @override */
  render() {
    const { app } = this;
    const { panel } = this.state.route;
    const card = openCard(this.state);
    if (card !== null && card !== "panel") {
      const showList = () => app.store.route.showPanel("list");
      return html`<div class="subject" tabindex="-1">${CARDS[card](app, this.controls)}</div>
        ${this.#isFromList ? html`<button class="quiet back" @click=${showList}>Back to the list</button>` : nothing}`;
    }
    if (panel === null) return nothing;
    const { title, render } = PANELS[panel];
    return html`<section tabindex="-1" aria-label=${title}>
      <div class="title">
        <h2>${title}</h2>
        <button class="quiet" aria-label="Close the panel" @click=${() => app.store.route.closePanel()}>×</button>
      </div>
      ${keyed(render, html`<div class="panel" tabindex="0">${render(app)}</div>`)}
    </section>`;
  }

  /** @override */
  updated() {
    const frame = this.renderRoot.querySelector("section, .subject");
    if (this.#takesFocus && frame instanceof HTMLElement) frame.focus({ preventScroll: true });
    this.#takesFocus = false;
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    // The trigger may be hidden until its screen has rendered.
    queueMicrotask(() => {
      const trigger = this.#trigger;
      const isLost = focusedElement() === document.body && document.hasFocus();
      if (isLost && (trigger instanceof HTMLElement || trigger instanceof SVGElement)) trigger.focus({ preventScroll: true });
    });
  }
}

/** A span stays the same subject while it grows, and the verdict whichever history it shows. @param {Readonly<State>} state */
function subjectOf({ route, selection: { target } }) {
  // These two panels are tabs of one list.
  if (route.panel === "events") return "list";
  if (target.kind === "verdict") return route.panel ?? target.kind;
  return route.panel ?? JSON.stringify("branch" in target ? [target.kind, target.id] : target);
}

customElements.define("vsr-details", Details);
