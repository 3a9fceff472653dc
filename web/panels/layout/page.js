/** Lays out the page: header, current view, side column and timeline. */

import { html, nothing } from "lit";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "../data/send.js";
import "../data/writes.js";
import "../editor/authoring.js";
import "../stage/active-faults.js";
import "../stage/fault-tools.js";
import "../stage/matrix.js";
import "../stage/narration.js";
import "../story/card.js";
import "../timeline/timeline.js";
import "../timeline/transport.js";
import "./dialog-host.js";
import { editingStyles } from "./editing-styles.js";
import "./groups.js";
import "./header.js";
import "./overlays.js";
import { pageStyles } from "./page-styles.js";
import { probability } from "./secondary.js";
import "./side.js";
import { short, wide } from "./sizes.js";
import { tabList, tabStyles } from "./tab-list.js";
import { VIEWS } from "./views.js";

const storyEditor = lazy("the story editor", () => import("../editor/editor.js"));

const pair = lazy("the comparison", () => import("./pair.js"));

export class Page extends Panel {
  /** @override */
  static styles = [shared, tabStyles, pageStyles, editingStyles];

  #wide = matchMedia(wide.cssText);
  #short = matchMedia(short.cssText);
  #wasEditing = false;
  #resized = () => this.requestUpdate();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    for (const query of [this.#wide, this.#short]) query.addEventListener("change", this.#resized);
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    for (const query of [this.#wide, this.#short]) query.removeEventListener("change", this.#resized);
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.phase, state.editor === null, state.isDrawerOpen, state.caption === null, state.caption?.step === "challenge", isNarrated(state), state.beside, !state.odds, state.scene, disabledRules(state).join()];
  }

  /** @override */
  render() {
    const { app } = this;
    const { phase, isDrawerOpen, caption, editor } = this.state;
    if (phase === "failed") return html`<section class="document" role="alert"><h2>The playground cannot start.</h2><p>${this.state.failure}</p><button class="link" @click=${() => location.reload()}>Reload</button></section>`;
    if (phase !== "ready") return nothing;
    return html`
      <vsr-header .app=${app}></vsr-header>
      <vsr-banners .app=${app}></vsr-banners>
      <main class="${isDrawerOpen ? "panel-open" : ""} ${editor ? "editing" : ""}">
        ${this.#switcher()} ${this.#view()}
        ${caption && this.#short.matches && !isDrawerOpen && !editor ? html`<vsr-card .app=${app}></vsr-card>` : nothing}
        ${editor ? html`<div class="editor">${storyEditor(html`<vsr-editor .app=${app}></vsr-editor>`)}<button @click=${() => app.store.closeEditor()}>Cancel</button></div>` : nothing}
        <aside aria-label="Details">
          ${this.#wide.matches && !isDrawerOpen ? html`<vsr-authoring .app=${app}></vsr-authoring>` : nothing}
          <vsr-side .app=${app} .isSheet=${!this.#wide.matches || editor !== null}></vsr-side>
        </aside>
        <section class="time" aria-label="Time">
          <vsr-transport .app=${app}>
            ${this.state.odds ? probability(html`<vsr-odds .app=${app}></vsr-odds>`) : nothing}
            <vsr-timeline .app=${app}></vsr-timeline>
          </vsr-transport>
        </section>
        <vsr-notices .app=${app}></vsr-notices>
      </main>
      <vsr-dialog-host .app=${app}></vsr-dialog-host>
    `;
  }

  /** Closing the editor returns the focus to the button that opens it. @override */
  updated() {
    const isEditing = this.state.editor !== null;
    if (this.#wasEditing && !isEditing) /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("vsr-authoring"))?.focus();
    this.#wasEditing = isEditing;
  }

  #switcher() {
    const { store } = this.app;
    const { scene, isDrawerOpen } = this.state;
    const isWide = this.#wide.matches;
    const toggle = () => (isDrawerOpen ? store.closeDrawer() : store.showTab(this.state.selection.kind === "none" ? "events" : "inspector"));
    return html`<div class="views">
      ${tabList("Views", VIEWS, scene, (id) => {
        store.showScene(id);
        if (!isWide) store.closeDrawer();
      })}
      ${isWide ? this.#context() : html`<button class="quiet" aria-expanded=${isDrawerOpen} @click=${toggle}>Details</button>`}
    </div>`;
  }

  /** The disabled rules, and the replication group on show. */
  #context() {
    const rules = disabledRules(this.state);
    const label = `${rules.length === 1 ? "Rule" : "Rules"} disabled: ${rules.join(", ")}`;
    return html`<div class="context">
      ${rules.length === 0 ? nothing : html`<button class="disabled-rules" title=${label} @click=${() => this.app.store.showTab("protocol")}>${label}</button>`}
      <vsr-groups .app=${this.app}></vsr-groups>
    </div>`;
  }

  #view() {
    const { app } = this;
    const { scene, beside, caption } = this.state;
    const view = VIEWS[scene];
    const isWide = this.#wide.matches;
    const isPair = beside !== null && view.canCompare;
    const hasTools = view.hasTools && !isPair;
    const hasCard = caption !== null && (this.state.editor !== null || (!isWide && !this.#short.matches));
    const hasLogs = view.hasLogs && !isPair && (isWide || hasTools);
    const card = hasCard ? html`<vsr-card .app=${app}></vsr-card>` : nothing;
    // On a phone, a challenge card would push the box out of sight.
    const isSendOnTop = isWide || caption?.step === "challenge";
    const send = html`<vsr-send .app=${app}></vsr-send>`;
    return html`<div class="work ${hasCard && hasLogs ? "story" : ""}">
      ${hasTools ? html`<div class="toolbar"><vsr-fault-tools .app=${app}></vsr-fault-tools>${isSendOnTop ? send : nothing}</div>` : nothing}
      <section class="scene" aria-label=${view.label}>${isPair ? pair(html`<vsr-pair .app=${app}></vsr-pair>`) : view.render(app)}</section>
      ${isNarrated(this.state) ? card : nothing}
      ${hasTools ? html`<div class="reaction"><vsr-active-faults .app=${app}></vsr-active-faults><vsr-narration .app=${app}></vsr-narration></div>` : nothing}
      ${isNarrated(this.state) ? nothing : card}
      ${hasLogs ? html`<div class="logs">${isSendOnTop ? nothing : send}<vsr-matrix .app=${app}></vsr-matrix><vsr-writes .app=${app}></vsr-writes></div>` : nothing}
      ${isWide ? nothing : this.#context()}
      ${hasTools && !isWide && !this.state.editor ? html`<vsr-authoring .app=${app}></vsr-authoring>` : nothing}
    </div>`;
  }
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {string[]} their ids
 */
function disabledRules({ frame }) {
  return frame?.mutations.filter(({ on }) => on).map(({ id }) => id) ?? [];
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {boolean} whether the story explains the run, so that on a phone its card matters more than the active faults
 */
function isNarrated({ caption }) {
  return caption !== null && caption.step !== "aside" && caption.step !== "over";
}

customElements.define("vsr-page", Page);
