/** The shell of every card. A card explains first, shows its contents second, and offers actions last. */

import { html, nothing } from "lit";
import { closeCard } from "../../state/navigation/layers.js";
import { shared } from "../panel.js";
import { FaultPanel, icon } from "../stage/controls.js";
import { cardStyles } from "./card-styles.js";

/** @import { FaultSpan } from "../../pure/engine-types.js" */
/** @import { Control } from "../../pure/faults.js" */
/** @import { State } from "../panel.js" */

/**
 * @typedef {{ label: string, render: () => unknown }} Section a disclosure, rendered only while it is open
 * @typedef {object} Content the engine's `Details` fit its first fields
 * @property {string} title
 * @property {unknown} [subtitle]
 * @property {unknown} [headline]
 * @property {unknown} [text]
 * @property {{ label: string, left: number, of: number } | null} [timer]
 * @property {FaultSpan[]} [faults]
 * @property {boolean} [hasFaultsLast] so that they do not push the body out of sight
 * @property {string} [name] the accessible name, if not the title
 * @property {boolean} [isBusy]
 * @property {unknown} [body]
 * @property {(Section | false | null)[]} [sections]
 * @property {unknown[]} [actions]
 * @property {(() => unknown) | null} [more] renders the rarer actions, which More… shows in place of the contents
 */

const SECTION_MARGIN = 16;

export class DetailsCard extends FaultPanel {
  /** @override @type {import("lit").CSSResultGroup} */
  static styles = [shared, cardStyles];

  /** The label of the open disclosure. @type {string | null} */
  section = null;
  #showsMore = false;
  /** @type {unknown} */
  #target;

  /** @override */
  get restMs() {
    return 120;
  }

  /** @override @param {Readonly<State>} state @returns {unknown[]} */
  watched({ run, selection, story }) {
    return [run.frame, run.seeking === null, selection.target, story.caption];
  }

  /** @override @param {import("lit").PropertyValues} changes */
  update(changes) {
    const { target } = this.state.selection;
    const isSame = target === this.#target;
    if (!isSame) this.subjectChanged();
    // While the run plays, the explanation only grows, so that what is under it does not jump with each sentence.
    const explanation = this.renderRoot.querySelector(".explanation");
    const isSteady = isSame && this.state.playback.isPlaying;
    if (explanation instanceof HTMLElement) explanation.style.minHeight = isSteady ? `${explanation.offsetHeight}px` : "";
    this.#target = target;
    super.update(changes);
  }

  /** Called before the card is rendered for another selection of its kind. */
  subjectChanged() {
    this.#showsMore = false;
  }

  /** @param {Content} content */
  card(content) {
    const { title, subtitle, name = title, isBusy = false, more } = content;
    const close = () => closeCard(this.app.store);
    return html`<section class="card" aria-label=${name} aria-busy=${isBusy}>
      <header>
        <h2>${title}</h2>
        <p class="subtitle">${subtitle}</p>
        <button class="quiet close" aria-label="Close the card" @click=${close}>${icon("close")}</button>
      </header>
      <div class="content" tabindex="0">${more && this.#showsMore ? more() : this.#content(content)}</div>
      ${this.#actions(content)}
    </section>`;
  }

  /** @param {Content} content */
  #content({ headline, text, timer, faults = [], hasFaultsLast, body, sections = [] }) {
    const chips = faults.map((fault) => this.#fault(fault));
    const list = chips.length > 0 ? html`<ul class="faults" aria-label="Related faults">${chips}</ul>` : nothing;
    return html`<div class="explanation" ?hidden=${!headline && !text}>
        <p class="headline">${headline}</p>
        <p>${text}</p>
        ${timer ? timerBar(timer) : nothing}
      </div>
      ${hasFaultsLast ? nothing : list} ${body} ${hasFaultsLast ? list : nothing}
      ${this.#sections(sections.flatMap((section) => section || []))}`;
  }

  /** @param {Content} content */
  #actions({ actions = [], more }) {
    const buttons = actions.flat().filter((action) => action && action !== nothing);
    if (buttons.length === 0 && !more) return nothing;
    return html`<div class="actions ${more === undefined ? "" : "even"}" role="toolbar" aria-label="Actions">
      ${buttons}
      ${more ? html`<button class="more" aria-expanded=${this.#showsMore} @click=${this.#toggleMore}>More…</button>` : nothing}
    </div>`;
  }

  get #scroller() {
    return /** @type {HTMLElement} */ (this.renderRoot.querySelector(".content"));
  }

  #toggleMore() {
    this.#showsMore = !this.#showsMore;
    this.#scroller.scrollTop = 0;
    if (this.#showsMore) this.#scroller.focus({ preventScroll: true });
    this.requestUpdate();
  }

  /**
   * A button that acts on the run, unless an embed or a challenge withholds its tool.
   * @param {Control} control
   * @param {string} label
   * @param {string} name the accessible name
   * @param {string[]} acts
   */
  action(control, label, name, ...acts) {
    if (!this.allows(control) || acts.length === 0) return nothing;
    return html`<button aria-label=${name} @click=${() => this.app.commands.act(...acts)}>${label}</button>`;
  }

  /** @param {FaultSpan} fault */
  #fault({ label, button, tool, undo }) {
    const control = this.allows("heal") ? "heal" : tool;
    return html`<li>${label} ${this.action(control, button, `${button} (${label})`, ...undo)}</li>`;
  }

  /** @param {Section[]} sections */
  #sections(sections) {
    if (sections.length === 0) return nothing;
    const open = sections.find(({ label }) => label === this.section);
    const toggle = (/** @type {Section} */ { label }) =>
      html`<button class="quiet" aria-expanded=${label === this.section}
        @click=${() => this.showSection(label === this.section ? null : label)}>${label}</button>`;
    return html`<div class="disclosures">${sections.map(toggle)}</div>
      ${open ? html`<div class="disclosed" role="group" aria-label=${open.label}>${open.render()}</div>` : nothing}`;
  }

  /** @param {string | null} label */
  showSection(label) {
    this.section = label;
    this.requestUpdate();
    if (label !== null) void this.updateComplete.then(() => this.#revealSection());
  }

  /** `scrollIntoView` would also scroll an embed's host. */
  #revealSection() {
    const row = this.renderRoot.querySelector(".disclosures");
    if (!(row instanceof HTMLElement)) return;
    const scroller = this.#scroller;
    scroller.style.setProperty("--disclosed-height", `${scroller.clientHeight - row.offsetHeight - SECTION_MARGIN}px`);
    scroller.scrollTop = row.offsetTop;
  }
}

/** @param {NonNullable<Content["timer"]>} timer */
function timerBar({ label, left, of }) {
  return html`<p class="timer num"><progress aria-hidden="true" max=${Math.max(1, of)} value=${of - left}></progress>${label}</p>`;
}
