/** The one header: the places, the controls of the current screen, the menu and Share. On a phone, the places are in the menu. */

import { html, nothing } from "lit";
import { PLACES, SCREENS } from "../../pure/routes.js";
import { precedesInvariants } from "../../pure/story/course.js";
import { placeOf } from "../../state/navigation/places.js";
import { branchOf, cardFuzz } from "../../state/store.js";
import { hasUsedEditor } from "../editor/authoring.js";
import { Panel, shared } from "../panel.js";
import { placePopover, popoverStyles } from "../stage/controls.js";
import { headerStyles } from "./header-styles.js";
import { freePlayScreen } from "./secondary.js";
import "./verdict.js";
import "./welcome.js";

/** @import { Place } from "../../pure/routes.js" */
/** @import { State } from "../panel.js" */

const MENU_WIDTH = 250;
const THEMES = /** @type {const} */ ([
  ["system", "System"],
  ["light", "Light"],
  ["dark", "Dark"],
]);

/**
 * Above a fix or a fuzzer's seeds, the run's verdict would be read as theirs. An early lesson names any harm itself.
 * @param {Readonly<State>} state
 */
function hasVerdict(state) {
  const { screen } = state.route;
  if (screen !== "guided") return SCREENS[screen].hasRun;
  return !state.story.isFixing && !cardFuzz(state) && !precedesInvariants(branchOf(state)?.telling);
}

export class Header extends Panel {
  /** @override */
  static styles = [shared, popoverStyles, headerStyles];

  /** @type {HTMLElement | null} */
  #menuButton = null;

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.preferences.theme, state.route.screen, placeOf(state), hasVerdict(state), branchOf(state)?.telling];
  }

  get #menu() {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector("#menu"));
  }

  /** @override */
  render() {
    const { app } = this;
    const { route } = app.store;
    const { screen } = this.state.route;
    const place = placeOf(this.state);
    const leadsToCourse = place === "learn" ? screen !== "library" : place === "bugs" && app.course.isInProgress;
    return html`<header @keydown=${this.#keepEscape}>
      <h1>VSR Playground <small>Viewstamped Replication</small></h1>
      <button class="quiet current" aria-label="Menu: ${PLACES[place].label}" popovertarget="menu" @click=${this.#placeMenu}>${PLACES[place].label}</button>
      ${this.#places()}
      ${screen === "free" ? freePlayScreen(html`<vsr-run-controls .app=${app}></vsr-run-controls>`) : nothing}
      <vsr-welcome .app=${app}></vsr-welcome>
      <div class="tools">
        ${hasVerdict(this.state) ? html`<vsr-verdict .app=${app}></vsr-verdict>` : nothing}
        ${leadsToCourse ? html`<button class="quiet" @click=${() => app.course.show()}>Course</button>` : nothing}
        <a class="docs" href="docs/index.html" target="_blank">Docs</a>
        <button class="quiet more" aria-label="Menu" title="Menu" popovertarget="menu" @click=${this.#placeMenu}>•••</button>
        <button class="main" @click=${() => route.showDialog("share")}>Share</button>
      </div>
      <div id="menu" popover role="group" aria-label="Menu">${this.#places()}${this.#runItems()}${this.#pageItems()}</div>
    </header>`;
  }

  #places() {
    const current = placeOf(this.state);
    const link = (/** @type {Place} */ place) => {
      const press = (/** @type {MouseEvent} */ event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        this.#closeMenu();
        void this.app.places.go(place);
      };
      return html`<a href=${PLACES[place].href} aria-current=${place === current ? "page" : nothing} @click=${press}>${PLACES[place].label}</a>`;
    };
    const places = /** @type {Place[]} */ (Object.keys(PLACES));
    return html`<nav aria-label="Places">${places.map(link)}</nav>`;
  }

  #runItems() {
    const { route } = this.app.store;
    if (!SCREENS[this.state.route.screen].hasRun) return nothing;
    const edit = (/** @type {"run" | "story" | "drafts"} */ kind) => () => {
      const branch = branchOf(this.state);
      if (branch) route.openEditor({ kind, branch });
    };
    return html`<div>
        ${this.#item("Present", () => route.setPresenting(true))}
        ${this.#item("Runs and branches", () => route.showPanel("runs"))}
        ${this.#item("Cluster as a list", () => this.app.store.selection.selectCluster())}
      </div>
      <div>
        ${this.#item("Make a story from this run", edit("run"))}
        ${branchOf(this.state)?.telling ? this.#item("Edit this story", edit("story")) : nothing}
        ${hasUsedEditor() ? this.#item("Drafts", edit("drafts")) : nothing}
      </div>`;
  }

  #pageItems() {
    const { route, preferences } = this.app.store;
    const theme = (/** @type {(typeof THEMES)[number]} */ [name, label]) =>
      html`<button aria-pressed=${name === this.state.preferences.theme} @click=${() => preferences.setTheme(name)}>${label}</button>`;
    return html`<div>
        ${this.#item("Help", () => route.showDialog("keys"))}
        <a href="article.html" title="An illustrated introduction to consensus and deterministic simulation">Article</a>
        <a class="docs" href="docs/index.html" target="_blank">Docs</a>
      </div>
      <p role="group" aria-label="Theme"><span class="soft">Theme</span>${THEMES.map(theme)}</p>
      <p class="soft">Version ${VERSION}</p>`;
  }

  /** The menu's button takes the focus, so that whatever an item opens can give it back. */
  #closeMenu() {
    if (!this.#menu.matches(":popover-open")) return;
    this.#menu.hidePopover();
    this.#menuButton?.focus();
  }

  /** @param {string} label @param {() => void} action */
  #item(label, action) {
    const press = () => {
      this.#closeMenu();
      action();
    };
    return html`<button class="quiet" @click=${press}>${label}</button>`;
  }

  /** @param {Event} event */
  #placeMenu({ currentTarget }) {
    this.#menuButton = /** @type {HTMLElement} */ (currentTarget);
    placePopover(this.#menu, this.#menuButton, MENU_WIDTH);
    // Another tab may have saved a draft.
    this.requestUpdate();
  }

  /** Escape closes the menu, and must not also reach the page's shortcuts. @param {KeyboardEvent} event */
  #keepEscape(event) {
    if (event.key === "Escape" && this.#menu.matches(":popover-open")) event.stopPropagation();
  }
}

customElements.define("vsr-header", Header);
