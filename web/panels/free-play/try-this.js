/** “Try this”: goals that tick themselves off in the shown run. With `compact`, one line that opens them. */

import { css, html, nothing } from "lit";
import { capitalised } from "../../pure/format.js";
import { GOALS, hintOf } from "../../pure/help/goals.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @import { GoalText } from "../../pure/help/goals.js" */
/** @import { Frame } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const styles = css`
  header {
    display: flex;
    gap: 12px;
    align-items: baseline;
  }
  h2 {
    flex: 1;
    font-size: 22px;
  }
  ul {
    margin: 0 -8px;
    padding: 0;
    list-style: none;
  }
  li button.quiet {
    display: flex;
    gap: 12px;
    align-items: center;
    width: 100%;
    min-height: 44px;
    padding: 0 7px;
    color: var(--ink);
    font-size: 17px;
    text-align: start;
    white-space: normal;
  }
  li button[aria-expanded="true"] {
    font-weight: 600;
  }
  li.reached button {
    color: var(--soft);
  }
  li p {
    padding: 0 8px 8px 42px;
    font-size: 14px;
    overflow-wrap: anywhere;
  }
  svg {
    flex: none;
    width: 22px;
    fill: none;
    stroke: var(--edge);
    stroke-width: 1.6;
  }
  .reached circle {
    fill: var(--quorum);
    stroke: var(--quorum);
  }
  path {
    stroke: none;
  }
  .reached path {
    stroke: var(--on);
  }
  .cards {
    margin-top: 16px;
    padding-top: 14px;
    border-top: 1px solid var(--rule);
  }
  /* In a low window, the column above the timeline has room for the last line too. */
  @media (height < 800px) {
    li button.quiet:not([popover] *) {
      min-height: 30px;
    }
  }
  button.line {
    display: block;
    max-width: 100%;
    min-height: 24px;
    padding: 0;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* It hangs from the top, so that opening a hint does not move its goal. */
  [popover] {
    --top: clamp(8px, 50dvh - 190px, 140px);
    width: min(380px, 100vw - 16px);
    max-height: calc(100dvh - var(--top) - 8px);
    margin: var(--top) auto auto;
    padding: 12px 18px;
    border: 1px solid var(--edge);
    border-radius: 12px;
    background: var(--sheet);
    box-shadow: var(--shadow);
    color: var(--ink);
  }
`;

/** The page's shortcut would cancel the key that closes a popover. @param {KeyboardEvent} event */
function keepEscape(event) {
  if (event.key === "Escape") event.stopPropagation();
}

export class TryThis extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override */
  static properties = { ...Panel.properties, compact: { type: Boolean } };

  /** The goal whose hint is shown. @type {GoalText | undefined} */
  #open;

  constructor() {
    super();
    this.compact = false;
  }

  /** @returns {GoalText["id"][]} */
  get #reached() {
    const { run, faultEdit } = this.state;
    const goals = run.frame?.goals ?? [];
    return faultEdit.shorterHurtIn === branchOf(this.state)?.run ? [...goals, "shorter-partition"] : goals;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run: { frame } }) {
    return [this.#reached.join(), frame && this.#open && hintOf(this.#open, frame)];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const latest = GOALS.find(({ id }) => id === this.#reached.at(-1));
    return html`${this.compact ? this.#line(frame) : this.#list(frame)}
      <p class="unseen" aria-live="polite">${latest ? `Goal reached: ${latest.title}.` : ""}</p>`;
  }

  /** @param {Frame} frame */
  #line(frame) {
    const next = GOALS.find(({ id }) => !this.#reached.includes(id));
    const progress = this.#reached.length > 0 ? ` (${this.#reached.length} of ${GOALS.length} done)` : "";
    return html`<button class="quiet line" popovertarget="goals" @click=${() => this.#show(next)}>
        Try this${progress}${next ? `: ${next.title}` : ""} <span aria-hidden="true">›</span>
      </button>
      <div id="goals" popover @keydown=${keepEscape}>${this.#list(frame)}</div>`;
  }

  /** @param {Frame} frame */
  #list(frame) {
    const close = html`<button popovertarget="goals" popovertargetaction="hide" autofocus>Close</button>`;
    const cards = html`<p class="cards soft">Press a replica, a link or a message, and its card opens here.</p>`;
    return html`<section aria-label="Try this">
      <header>
        <h2 class=${this.compact ? "" : "unseen"}>Try this</h2>
        <span class="soft num">${this.#reached.length} of ${GOALS.length}${this.compact ? "" : " goals reached"}</span>
        ${this.compact ? close : nothing}
      </header>
      <ul>${GOALS.map((goal) => this.#goal(goal, frame))}</ul>
      ${this.compact ? nothing : cards}
    </section>`;
  }

  /** @param {GoalText} goal @param {Frame} frame */
  #goal(goal, frame) {
    const isReached = this.#reached.includes(goal.id);
    const isOpen = goal === this.#open;
    return html`<li class=${isReached ? "reached" : ""}>
      <button class="quiet" aria-label="${isReached ? "Reached" : "Goal"}: ${goal.title}" aria-expanded=${isOpen}
        @click=${() => this.#show(isOpen ? undefined : goal)}>
        <svg viewBox="0 0 22 22" aria-hidden="true"><circle cx="11" cy="11" r="10" /><path d="m6.5 11.5 3 3 6-7" /></svg>
        ${capitalised(goal.title)}
      </button>
      ${isOpen ? html`<p class="soft">${hintOf(goal, frame, isReached)}</p>` : nothing}
    </li>`;
  }

  /** @param {GoalText | undefined} goal */
  #show(goal) {
    this.#open = goal;
    this.requestUpdate();
  }
}

customElements.define("vsr-try-this", TryThis);
