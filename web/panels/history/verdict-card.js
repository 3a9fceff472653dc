/** The verdict's card: what holds or what broke first, the steps that led there, the run's account and every invariant. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { countText, secondsText } from "../../pure/format.js";
import { violatedProperties } from "../../pure/violations.js";
import { Examiner } from "../../state/analysis/examiner.js";
import { isCued } from "../../state/story/cued-history.js";
import { runLink } from "../../state/what-happened/shown.js";
import "../details/account.js";
import { goToButton } from "../details/zoom.js";
import { shownVerdict, verdictStyles } from "../shell/verdict.js";
import { detailsSection, whatHappened } from "../what-happened/in-card.js";
import { HistoryCard } from "./history-card.js";
import { invariantList, invariantStyles } from "./invariants.js";

/** @import { Frame, InvariantEntry, Violation } from "../../pure/types.js" */
/** @typedef {{ property: string, first: Violation, count: number }} Violated */

/** The engine's verdicts that say more than "Invariants hold". @type {Record<string, string>} */
const OUTCOMES = { converged: "Converged", vacuous: "Vacuous", "story-stuck": "Script did not finish" };

const styles = css`
  @container card (height >= 280px) {
    .subtitle {
      flex-basis: 100%;
    }
  }
  b {
    font-weight: 600;
  }
  .harm,
  .violations b {
    color: var(--bad);
  }
  .headline {
    font-size: 1em;
  }
  .violations {
    display: grid;
    gap: 6px;
    margin: 0;
    padding: 0;
    list-style: none;
    font-size: 14px;
  }
  .violations li {
    padding: 8px 12px 4px;
    border-radius: 8px;
    background: var(--bad-wash);
  }
  .violations p::first-letter {
    text-transform: uppercase;
  }
  .violations .row {
    gap: 0 14px;
  }
  input {
    min-height: 30px;
    padding: 3px 10px;
    border: 1px solid var(--edge);
    border-radius: 7px;
    background: none;
  }
`;

export class VerdictCard extends HistoryCard {
  /** @override */
  static styles = [HistoryCard.styles, verdictStyles, invariantStyles, styles];

  #query = "";
  /** @type {InvariantEntry[] | undefined} */
  #catalog;
  /** The harm that was last seen, whose steps stay while the reader visits those before it. */
  #harm = { key: "", question: "" };

  /** @override */
  get restMs() {
    return 250;
  }

  /** Opens the history of what went wrong first, unless another has been chosen. @override */
  updated() {
    super.updated();
    const { target } = this.state.selection;
    const { frame } = this.state.run;
    if (target.kind !== "verdict" || target.invariant !== null || !frame) return;
    const invariant = firstToExplain(frame);
    if (invariant) this.app.store.selection.selectVerdict(invariant);
  }

  /** @override */
  render() {
    const { target, history } = this.state.selection;
    const { frame } = this.state.run;
    const verdict = shownVerdict(this.state);
    if (target.kind !== "verdict" || !frame || !verdict) return nothing;
    this.#catalog ??= this.app.now.catalog()?.invariants;
    const violated = violatedProperties(frame.violations);
    const chosen = violated.find(({ property }) => property === target.invariant);
    const check = frame.checks.find(({ id }) => id === target.invariant);
    const isHarmed = verdict.state === "violated" || verdict.state === "lost";
    // The history stays while its reader visits the steps before the violation.
    const ahead = verdict.state === "holds" && history?.violation ? `Later: ${history.violation}` : null;
    const later = target.at ? ` One is violated at ${secondsText(target.at.tick)}.` : "";
    const holds = isHarmed ? "" : `No invariant has been violated so far.${later}`;
    const headline = chosen?.first.words ?? ahead ?? (verdict.detail || holds);
    const question = target.isHistory || isCued(this.state) ? null : this.#question(frame, target.invariant);
    const explanation = html`<span class=${isHarmed ? "harm" : ""}>${headline}</span>`;
    const text = violated.length === 0 ? frame.verdict.text : "";
    const details = () => html`<div><p class="headline">${explanation}</p><p>${text}</p></div>${this.history()}`;
    return this.card({
      name: "Verdict",
      title: (verdict.state === "holds" && OUTCOMES[frame.verdict.kind]) || verdict.label,
      subtitle: check ? `${check.name} (${check.id})` : `${frame.checks.length} invariants, checked as the run plays`,
      headline: question ? null : explanation,
      text: question ? null : text,
      sections: question ? [detailsSection(details)] : [],
      body: html`${question ? whatHappened(this.app, question) : this.history()} ${this.#violations(frame, violated)}
        <input type="search" aria-label="Filter invariants" placeholder="Filter invariants" @input=${this.#filter} />
        ${invariantList(this.#catalog ?? [], frame, this.#query)}
        ${this.#query === "" ? html`<vsr-account .app=${this.app}></vsr-account>` : nothing}`,
      actions: violated.length > 0 && !isEmbed ? this.#actions() : [goToButton(this.app)],
    });
  }

  /**
   * @param {Frame} frame
   * @param {string | null} invariant
   * @returns {string | null} what to ask What happened; null if nothing was harmed
   */
  #question({ violations, lost_ops: lostOps }, invariant) {
    if (invariant === null) return null;
    const key = `${invariant} ${runLink(this.state)}`;
    if (violations.some(({ property }) => property === invariant)) this.#harm = { key, question: invariant };
    else if (invariant === "I4" && lostOps > 0) this.#harm = { key, question: "loss" };
    return this.#harm.key === key ? this.#harm.question : null;
  }

  /** @param {Event} event */
  #filter(event) {
    this.#query = /** @type {HTMLInputElement} */ (event.target).value.trim();
    this.requestUpdate();
  }

  /** @param {Frame} frame @param {Violated[]} violated */
  #violations(frame, violated) {
    if (violated.length === 0) return nothing;
    return html`<ul class="violations" aria-label="Violations">${violated.map((each) => this.#violation(frame, each))}</ul>`;
  }

  /** @param {Frame} frame @param {Violated} violated */
  #violation(frame, { property, first: { words, text, tick, replicas }, count }) {
    const { store, commands } = this.app;
    const check = frame.checks.find(({ id }) => id === property);
    const times = check?.found ?? count;
    const isChosen = property === this.state.selection.follow;
    const names = replicas.map((id) => `R${id}`).join(", ");
    return html`<li>
      <h3><b>${check?.name ?? property}</b> ${property}, violated ${times === 1 ? "once" : `${countText(times)} times`}</h3>
      ${isChosen ? nothing : html`<p>${words}</p>`}
      <p class="soft small">${text}</p>
      <div class="row">
        ${isChosen ? nothing : link("Show history", () => this.#choose(property))}
        ${link(`Go to ${secondsText(tick)}`, () => commands.seek({ tick, step: 0 }))}
        ${replicas.length > 0 ? link(`Select ${names}`, () => store.selection.selectReplicas(replicas)) : nothing}
      </div>
    </li>`;
  }

  /** The pressed button disappears, so the focus moves first. @param {string} invariant */
  #choose(invariant) {
    /** @type {HTMLElement} */ (this.renderRoot.querySelector(".content")).focus({ preventScroll: true });
    this.app.store.selection.selectVerdict(invariant);
  }

  #actions() {
    const { store, jobs } = this.app;
    const shrink = () => {
      store.route.showView("fuzz");
      jobs.get(Examiner).shrinkShown("fuzz");
    };
    return [html`<button @click=${() => store.playback.play()}>Continue the run</button>`, html`<button @click=${shrink}>Shrink</button>`];
  }
}

/** @param {string} label @param {() => unknown} press */
const link = (label, press) => html`<button class="link" @click=${press}>${label}</button>`;

/** Convergence has the history of an expected stall, and durability that of a permitted loss. @param {Frame} frame */
function firstToExplain({ violations, verdict, lost_ops: lostOps }) {
  if (violations.length > 0) return violatedProperties(violations)[0].property;
  if (verdict.kind === "excused") return "I12";
  return lostOps > 0 ? "I4" : null;
}

customElements.define("vsr-verdict-card", VerdictCard);
