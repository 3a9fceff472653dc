/** Presenter mode: the guided screen, magnified to fill the window, and stepped with Page Down and Page Up. */

import { html, nothing } from "lit";
import { groupText } from "../../pure/groups.js";
import { comparePositions } from "../../pure/link.js";
import { findStep } from "../../state/milestone-steps.js";
import { hasChosenCard } from "../../state/navigation/layers.js";
import { showsTable } from "../../state/store.js";
import { cardExercise } from "../../state/story/exercise.js";
import { back, goOn } from "../../state/story/moves.js";
import { RENDER } from "../shell/views.js";
import { cardSheet } from "../details/sheet.js";
import "../guided/interactive.js";
import { guidedScreen, guidedStyles, isOnSteps, scrubber } from "../guided/screen.js";
import "../stage/pair.js";
import { Panel, shared } from "../panel.js";
import "../logs/logs.js";
import { presenterStyles } from "./styles.js";

/** The smallest window that the screen fits, before it is magnified. */
const LANDSCAPE = { width: 1000, height: 560 };
const PORTRAIT = { width: 390, height: 720 };
/** The caption steps from which a card lies ahead, and those from which one lies behind. */
const BEFORE_CARD = ["card", "way", "outcome"];
const AFTER_CARD = [...BEFORE_CARD, "end", "over", "aside", "stuck"];

export class Presenter extends Panel {
  /** @override */
  static styles = [shared, guidedStyles, presenterStyles];

  /** The step that a key last went to. @type {import("../../state/milestone-steps.js").Step | null} */
  #step = null;
  #listeners = new AbortController();

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    const { store, audience, tools } = this.app;
    this.#listeners = new AbortController();
    const { signal } = this.#listeners;
    // In the capture phase, Escape arrives before it has closed anything.
    window.addEventListener("keydown", this.#onKey, { capture: true, signal });
    window.addEventListener("resize", () => this.requestUpdate(), { signal });
    // In full screen, the browser keeps Escape to itself.
    document.addEventListener("fullscreenchange", () => (document.fullscreenElement ? this.requestUpdate() : this.#leave()), { signal });
    if (navigator.userActivation?.isActive) enterFullScreen();
    // As with reduced motion, every card waits for a key.
    store.preferences.setCalm(true);
    audience.touch();
    tools.cancel();
    if (this.state.story.caption) store.playback.pause();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#listeners.abort();
    this.app.store.preferences.setCalm(matchMedia("(prefers-reduced-motion: reduce)").matches);
    if (document.fullscreenElement) void document.exitFullscreen();
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { beside, group, frame } = state.run;
    return [
      state.story.caption,
      state.route.level,
      beside,
      group,
      frame?.replica_count,
      this.#milestone,
      this.#hasTable,
      hasChosenCard(state),
      cardExercise(state)?.id,
    ];
  }

  get #hasTable() {
    return this.state.route.level !== "executor" && showsTable(this.state, false);
  }

  get #milestone() {
    return this.#step && comparePositions(this.#step.at, this.state.run.shown) === 0 ? this.#step.milestone : null;
  }

  /** @override */
  render() {
    const { app } = this;
    const { caption } = this.state.story;
    const { level } = this.state.route;
    const { beside, group } = this.state.run;
    const view = beside ? html`<vsr-pair .app=${app}></vsr-pair>` : RENDER.cluster(app, null, this.#hasTable);
    // A slide has room for only one picture beside the cluster.
    const hasTimeline = level !== "overview" && !this.#hasTable;
    const narration = html`<vsr-narration .app=${app} .milestone=${this.#milestone}></vsr-narration>`;
    const screen = guidedScreen(app, innerWidth < innerHeight ? "upright" : "wide", {
      words: narration,
      hasTimeline,
      picture: html`<div class="view beside-lanes">${view}</div>`,
      table: beside || !this.#hasTable ? nothing : html`<div class="guided-table"><vsr-logs .app=${app}></vsr-logs></div>`,
      sheet: hasChosenCard(this.state) ? cardSheet(app) : null,
      status: html`<vsr-verdict labelled .app=${app}></vsr-verdict>
        ${group === null ? nothing : html`<span class="soft small">${group === "meta" ? "" : "topic "}${groupText(group)}</span>`}
        <vsr-latest-requests .app=${app}></vsr-latest-requests>${caption ? narration : nothing}`,
      tools: html`<nav aria-label="Presenter controls">
        ${caption && BEFORE_CARD.includes(caption.step) ? nothing : html`${this.#button("Back", () => this.#press(-1))}${this.#button("Next", () => this.#press(1))}`}
        ${hasTimeline ? this.#button("Hide timeline", () => app.store.route.setLevel("overview")) : nothing}
        ${this.#button("Keys", () => app.store.route.showDialog("keys"))}
        ${document.fullscreenEnabled && !document.fullscreenElement ? this.#button("Full screen", enterFullScreen) : nothing}
        ${this.#button("Exit", () => this.#leave())}
      </nav>`,
      steps: isOnSteps(caption) ? scrubber(app) : nothing,
    });
    return html`<main tabindex="-1" aria-label="Presenter mode">
        ${screen}
        <div class="messages"><vsr-banners .app=${app}></vsr-banners><vsr-notices .app=${app}></vsr-notices></div>
      </main>
      <vsr-dialog-host .app=${app}></vsr-dialog-host>`;
  }

  /** @param {string} label @param {() => void} onClick */
  #button(label, onClick) {
    return html`<button class="quiet" @click=${onClick}>${label}</button>`;
  }

  /** @override */
  firstUpdated() {
    this.renderRoot.querySelector("main")?.focus();
  }

  /** @override */
  updated() {
    const { width, height } = innerWidth < innerHeight ? PORTRAIT : LANDSCAPE;
    this.style.setProperty("--replicas", String(this.state.run.frame?.replica_count ?? 3));
    this.style.setProperty("--scale", String(Math.min(innerWidth / width, innerHeight / height)));
  }

  #onKey = (/** @type {KeyboardEvent} */ event) => {
    const { dialog } = this.state.route;
    const { tool } = this.state.selection;
    if (dialog !== null || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "PageDown" || event.key === "PageUp") {
      event.preventDefault();
      if (!event.repeat) this.#press(event.key === "PageDown" ? 1 : -1);
    } else if (event.key === "f" && this.state.preferences.hasKeys && !cardExercise(this.state)) {
      enterFullScreen();
    } else if (event.key === "Escape" && !tool && !hasChosenCard(this.state)) {
      const isInPopover = event.composedPath().some((node) => node instanceof ShadowRoot && node.querySelector(":popover-open"));
      if (!isInPopover) this.#leave();
    }
  };

  /** @param {1 | -1} direction */
  #press(direction) {
    void this.app.commands.send("edit", (controls) => this.#go(controls, direction));
  }

  /** @param {import("../../state/run/commands.js").Controls} controls @param {1 | -1} direction */
  async #go(controls, direction) {
    const { store, moves } = controls;
    const step = this.state.story.caption?.step ?? "";
    if (direction < 0 && AFTER_CARD.includes(step)) return back(controls);
    if (BEFORE_CARD.includes(step)) return goOn(controls);
    // One press too many must not take the last card off the screen.
    if (step === "end") return;
    store.takeOver();
    const found = await findStep(this.app, direction);
    if (found === "none") store.notices.notify("No milestone in the next minute. Inject a fault, or press Space to play.");
    if (typeof found !== "object") return;
    this.#step = found;
    await moves.seek(found.at);
  }

  #leave() {
    this.app.store.route.setPresenting(false);
  }
}

function enterFullScreen() {
  // If the browser refuses, the mode fills the window.
  if (document.fullscreenEnabled) document.documentElement.requestFullscreen().catch(() => {});
}

customElements.define("vsr-presenter", Presenter);
