/** The base of the cards that tell the history of an op or a violation. Each step leads to its position and its code. */

import { css, html, nothing } from "lit";
import { groupNameOf, groupText } from "../../pure/groups.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { writtenLabel } from "../../pure/rule/written.js";
import { keepHistoryCurrent } from "../../state/analysis/history-replay.js";
import { cardFollow } from "../../state/story/cued-history.js";
import { DetailsCard } from "../details/card.js";
import { momentList } from "../details/parts.js";
import { manualLink } from "./rule.js";

/** @import { Departure, History, HistoryLine } from "../../pure/types.js" */
/** @import { Line } from "../details/parts.js" */
/** @import { State } from "../panel.js" */

/** @type {HistoryLine["kind"][]} */
const FAULT_KINDS = ["fault", "crash", "kill"];
/** Steps before the first marked one. Earlier ones are folded, so that it fits under the explanation. */
const CONTEXT_STEPS = 2;

const styles = css`
  .history .moments > li > button {
    width: calc(100% - 24px);
  }
  .history .moments .note {
    padding: 0;
  }
  .moments > li:has(.departure) {
    border-radius: 8px;
    background: var(--mark);
    --soft: var(--ink);
  }
  .history .disclosures {
    margin: 0 0 0 56px;
  }
  .departure {
    padding: 0 6px 6px 76px;
  }
  button.code {
    position: absolute;
    top: 1px;
    right: 0;
    width: 24px;
    min-height: 26px;
    padding: 4px;
    border: 0;
  }
  button.code[aria-expanded="true"] {
    background: var(--press);
  }
  .code svg {
    display: block;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.3;
  }
  .note vsr-rule {
    position: relative;
    margin: 0;
    min-height: 220px;
    padding-block: 6px;
    background: var(--sheet);
    color: var(--ink);
  }
`;

export class HistoryCard extends DetailsCard {
  /** @override @type {import("lit").CSSResultGroup} */
  static styles = [DetailsCard.styles, styles];

  /** The op or invariant whose history has been scrolled into view. @type {string | null} */
  #revealed = null;
  /** The step whose code is open, by its text and tick. */
  #explained = "";
  /** The invariant whose earlier steps are unfolded. @type {string | null} */
  #unfolded = null;

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    keepHistoryCurrent(this.app);
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.selection.history];
  }

  /** Shows the first marked step, or the latest steps for a story. `scrollIntoView` would scroll an embed's host. @override */
  updated() {
    const { follow, history } = this.state.selection;
    const content = this.renderRoot.querySelector(".content");
    if (!history || !content?.querySelector(".history") || this.#revealed === follow) return;
    this.#revealed = follow;
    const latest = cardFollow(this.state) === follow ? content.querySelector(".history li:last-child") : null;
    const step = content.querySelector("li:has(.departure) > button") ?? latest;
    // The card's disclosures stick to the bottom.
    const margin = content.querySelector(":scope > .disclosures")?.clientHeight ?? 0;
    content.scrollTop = 0;
    if (step) content.scrollTop = step.getBoundingClientRect().bottom - content.getBoundingClientRect().bottom + margin;
  }

  /** The history of the selected op or invariant. */
  history() {
    const { follow, history } = this.state.selection;
    if (follow === null) return nothing;
    const title = this.#title(follow);
    return html`<section class="history" aria-label=${title} aria-busy=${history === null}>
      <h3>${title}</h3>
      ${history ? this.#steps(history, follow) : html`<p class="soft">Replaying the run…</p>`}
    </section>`;
  }

  /** @param {string} follow */
  #title(follow) {
    const { history } = this.state.selection;
    const { frame } = this.state.run;
    const op = follow.startsWith("I") ? (history?.op ?? null) : follow;
    const title = op === null ? `Steps before ${follow}` : `History of op ${op}`;
    const group = frame && typeof history?.group === "number" ? groupNameOf(frame.groups, history.group) : null;
    return group && group !== frame?.group ? `${title} in ${groupText(group)}` : title;
  }

  /** @param {History} history @param {string} follow */
  #steps({ lines, violation, omitted, group }, follow) {
    if (lines.length === 0) {
      return html`<p>${follow.startsWith("I") ? `${follow} is not violated in this run.` : `No primary has prepared op ${follow} yet.`}</p>`;
    }
    const marked = lines.findIndex(({ departure }) => departure !== null);
    const earlier = violation === null ? 0 : marked - CONTEXT_STEPS;
    const canFold = earlier > 1;
    const shown = canFold && this.#unfolded !== follow ? lines.slice(earlier) : lines;
    const steps = shown.map((line) => this.#step(line));
    const written = violation !== null && marked < 0 ? writtenLabel(this.state.run.frame) : "";
    return html`${canFold ? this.#fold(earlier, follow) : nothing}
      ${momentList(this.app, steps, () => this.#showGroup(group))}
      ${omitted > 0 ? html`<p class="soft small">${omitted} more ${omitted === 1 ? "step is" : "steps are"} in Events.</p>` : nothing}
      ${written ? html`<p class="soft small">${written}</p>` : nothing}`;
  }

  /** @param {number} count @param {string} follow */
  #fold(count, follow) {
    const isOpen = this.#unfolded === follow;
    const toggle = () => {
      this.#unfolded = isOpen ? null : follow;
      this.requestUpdate();
    };
    return html`<div class="disclosures">
      <button class="quiet" aria-expanded=${isOpen} @click=${toggle}>${count} earlier steps</button>
    </div>`;
  }

  /** @param {number | null} id */
  #showGroup(id) {
    const { frame } = this.state.run;
    const group = frame?.groups.find((group) => group.id === id);
    if (group && group.name !== frame?.group) this.app.now.showGroup(group.name);
  }

  /** @param {HistoryLine} line @returns {Line} */
  #step(line) {
    const { tick, step, text, departure, kind } = line;
    return {
      tick,
      step,
      text,
      tone: line.is_violation ? "bad" : toneOf(kind),
      note: html`${departure ? departureNote(departure) : nothing}${this.#code(line)}`,
    };
  }

  /** @param {HistoryLine} line */
  #code({ events: [event], tick, text }) {
    if (event === undefined) return nothing;
    const key = `${tick} ${text}`;
    const isOpen = this.#explained === key;
    const toggle = () => {
      this.#explained = isOpen ? "" : key;
      this.requestUpdate();
      if (!isOpen) void this.updateComplete.then(() => this.#revealCode());
    };
    const label = "The rule and its code";
    return html`<button class="quiet code" aria-label=${label} title=${label} aria-expanded=${isOpen} @click=${toggle}>
        <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M4.5 4.5 1 8l3.5 3.5M11.5 4.5 15 8l-3.5 3.5M9.2 3 6.8 13" /></svg>
      </button>
      ${isOpen ? html`<vsr-rule .app=${this.app} .event=${event} .tick=${tick}></vsr-rule>` : nothing}`;
  }

  /** Scrolls its step to the top, if the code would open out of sight. */
  #revealCode() {
    const content = this.renderRoot.querySelector(".content");
    const step = content?.querySelector("li:has(vsr-rule)")?.getBoundingClientRect();
    if (!content || !step) return;
    const { top, bottom } = content.getBoundingClientRect();
    if (step.bottom > bottom) content.scrollTop += step.top - top;
  }
}

/** @param {HistoryLine["kind"]} kind @returns {"fault" | null} */
export const toneOf = (kind) => (FAULT_KINDS.includes(kind) ? "fault" : null);

/** @param {Departure} departure */
function departureNote({ rule, text, evidence }) {
  const label = rule ? manualLink(ruleUrl(rule), "Disabled rule") : "Outside the fault model";
  return html`<p class="departure">${label}: ${text}</p>
    ${evidence ? html`<p class="departure">${evidence}</p>` : nothing}`;
}
