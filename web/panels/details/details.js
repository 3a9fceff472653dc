/** The one card beside a run: a panel, or else a span of the run strip, or else a history. Closing one uncovers the next. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { inspectedOf } from "../../state/store.js";
import { focusedElement } from "../controls/focus.js";
import { wide } from "../controls/sizes.js";
import { Panel, shared } from "../panel.js";
import { freePlay, historyPanel } from "../shell/secondary.js";
import { PANELS } from "./panels.js";

/** @import { PanelName } from "../../pure/routes.js" */
/** @import { State } from "../panel.js" */

/** A selection alone opens no card, since that would move the replica under the pointer. @param {Readonly<State>} state */
export function openCard(state) {
  if (state.route.panel !== null) return "panel";
  if (inspectedOf(state) !== null) return "span";
  return state.selection.follow === null ? null : "history";
}

const styles = css`
  :host {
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
      width: clamp(340px, 26vw, 420px);
      margin: 10px 16px 10px 0;
    }
  }
  :host > * {
    flex: auto;
    min-height: 0;
  }
  section {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  section:focus-visible {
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
  vsr-events {
    height: 100%;
  }
`;

export class Details extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @type {PanelName | null} */
  #panel = null;
  /** Where the focus returns when the panel closes. @type {Element | null} */
  #trigger = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.panel, openCard(state)];
  }

  /** @override */
  render() {
    const { app } = this;
    const { panel } = this.state.route;
    const card = openCard(this.state);
    if (card === "span") return freePlay(html`<vsr-span-card .app=${app}></vsr-span-card>`);
    if (card === "history") return historyPanel(html`<vsr-history .app=${app}></vsr-history>`);
    if (panel === null) return nothing;
    const { title, render } = PANELS[panel];
    return html`<section tabindex="-1" aria-label=${title}>
      <div class="title">
        <h2>${title}</h2>
        <button class="quiet" aria-label="Close the panel" @click=${() => app.store.route.closePanel()}>×</button>
      </div>
      ${keyed(panel, html`<div class="panel" tabindex="0">${render(app)}</div>`)}
    </section>`;
  }

  /** @override */
  updated() {
    this.#followPanel(this.state.route.panel);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    // The trigger may be hidden until its screen has rendered.
    queueMicrotask(() => this.#followPanel(null));
  }

  /** A panel is far from its triggers in tab order, so the focus follows it. @param {PanelName | null} panel */
  #followPanel(panel) {
    const before = this.#panel;
    if (panel === before) return;
    this.#panel = panel;
    const focused = focusedElement();
    if (panel !== null) {
      if (!this.matches(":focus-within")) this.#trigger = focused;
      this.renderRoot.querySelector("section")?.focus({ preventScroll: true });
      return;
    }
    if (focused === document.body && this.#trigger instanceof HTMLElement) this.#trigger.focus({ preventScroll: true });
    // On a small screen, the history that the panel showed would cover the cluster again.
    const coversCluster = !matchMedia(wide.cssText).matches && this.state.route.level === "overview";
    if (before === "invariants" && coversCluster && this.state.selection.follow?.startsWith("I")) this.app.store.selection.showHistory(null);
  }
}

customElements.define("vsr-details", Details);
