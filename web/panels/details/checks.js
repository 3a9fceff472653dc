/** The Invariants panel: violations first, then what each invariant demands and when it is checked. */

import { css, html, nothing } from "lit";
import { invariantUrl } from "../../pure/help/manual.js";
import { byTopic, matches } from "../../pure/filter.js";
import { countText, durationText } from "../../pure/format.js";
import { invariantState } from "../../pure/verdict.js";
import { violatedProperties } from "../../pure/violations.js";
import "../history/history.js";
import { shownVerdict, verdictIcon, verdictStyles } from "../shell/verdict.js";
import { Examiner } from "../../state/analysis/examiner.js";
import { shared } from "../panel.js";
import "./account.js";
import { CatalogPanel, catalogStyles } from "../settings/catalog-panel.js";

/** What an invariant's icon means. */
const STATES = { holds: "holds", suspended: "suspended now", lost: "data lost outside the fault model", violated: "violated" };
/** The engine's verdicts that say more than "Invariants hold". @type {Record<string, string>} */
const OUTCOMES = { converged: "Converged", vacuous: "Vacuous", "story-stuck": "Script did not finish" };

/** What the oracles say. */
export class Checks extends CatalogPanel {
  /** @override */
  static styles = [
    shared,
    catalogStyles,
    verdictStyles,
    css`
      li {
        position: relative;
        display: grid;
        grid-template-columns: 20px 1fr auto;
        gap: 2px 8px;
        padding: 7px 0;
        border-top: 1px solid var(--rule);
      }
      .state {
        color: var(--verdict);
      }
      .name {
        font-weight: 600;
      }
      .id {
        color: var(--faint);
      }
      .text {
        grid-column: 2 / 4;
        font-size: 14px;
      }
      .suspended {
        border-left: 3px solid var(--edge);
        padding-left: 8px;
      }
      .suspended b {
        font-weight: 600;
      }
      .verdict {
        border-left: 3px solid var(--verdict);
        padding-left: 12px;
        margin-bottom: 14px;
      }
      .verdict b {
        display: block;
      }
      h2::first-letter {
        text-transform: uppercase;
      }
      .violations {
        border: 1px solid var(--bad);
        background: var(--bad-wash);
        border-radius: 8px;
        padding: 0 12px;
      }
      .violations li {
        display: block;
        padding: 10px 0;
      }
      .violations li:first-child {
        border-top: 0;
      }
      .violations h3 {
        margin: 0;
        text-wrap: pretty;
      }
      .violations h3 small {
        display: flex;
        gap: 6px;
        margin-top: 5px;
        font: 400 13px/1.3 var(--sans);
        letter-spacing: 0;
        color: var(--soft);
      }
      .violations h3 b {
        font-weight: 600;
        color: var(--bad);
      }
      .times {
        margin-left: auto;
      }
      .detail {
        font-size: 13px;
        line-height: 1.35;
        color: var(--soft);
        overflow-wrap: anywhere;
      }
      .detail::first-letter {
        text-transform: uppercase;
      }
      .violations .row {
        margin-top: 6px;
        gap: 4px;
      }
      .violations .quiet {
        padding: 4px 8px;
      }
      vsr-history:not([inline]) {
        margin: 0 -18px 12px;
      }
      .on {
        margin: 10px 0 16px;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.follow];
  }

  /** The invariant that the panel opened on. @type {string | null} */
  #explained = null;

  /** The first violation opens on its history, unless that of another violation is open. @override */
  updated() {
    const { frame } = this.state.run;
    const { follow } = this.state.selection;
    const violated = violatedProperties(frame?.violations ?? []).map(({ property }) => property);
    const [first = null] = violated;
    if (first === this.#explained) return;
    this.#explained = first;
    if (first !== null && !violated.some((property) => property === follow)) this.app.store.selection.showHistory(first);
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const { verdict } = frame;
    const shown = shownVerdict(this.state);
    // A history stays open while its reader visits the steps before the violation.
    const { follow } = this.state.selection;
    const isAhead = follow?.startsWith("I") && !frame.violations.some(({ property }) => property === follow);
    const expected = verdict.kind === "excused" ? "I12" : shown?.state === "lost" && "I4";
    const invariants = this.catalog.invariants.flatMap(({ id, kind, meaning, when }) => {
      const check = frame.checks.find((other) => other.id === id);
      const suspensions = frame.suspensions.filter(({ invariant }) => invariant === id);
      return check && matches(this.query, id, check.name, kind, meaning, when) ? { ...check, state: invariantState(frame, check), topic: kind, meaning, when, suspensions } : [];
    });
    return html`${this.filterBox("Filter invariants", invariants.length > 0)}
      ${shown && frame.violations.length === 0 ? summary(shown, verdict) : nothing}
      ${this.query ? nothing : html`<vsr-account .app=${this.app}></vsr-account>`}
      ${expected && !isAhead ? html`<p class="row"><button @click=${() => this.app.store.selection.showHistory(expected)}>Show history</button></p>` : nothing}
      ${isAhead ? html`<vsr-history .app=${this.app}></vsr-history>` : nothing}
      ${frame.violations.length === 0 ? nothing : this.#violations(frame)}
      ${byTopic(invariants).map(([kind, group]) => html`<section><h2>${kind} invariants</h2><ul>${group.map(invariantRow)}</ul></section>`)}`;
  }

  /** @param {import("../../pure/types.js").Frame} frame */
  #violations(frame) {
    const { store, time } = this.app;
    return html`<ul class="violations" aria-label="Violations">
        ${violatedProperties(frame.violations).map(({ property, first, count }) => {
          const check = frame.checks.find(({ id }) => id === property);
          const times = check?.found ?? count;
          return html`<li>
            <h3>
              ${first.words}
              <small><b>${check?.name ?? property}</b> ${property}, tick ${first.tick} <span class="times num">${times === 1 ? "once" : `${countText(times)} times`}</span></small>
            </h3>
            <p class="detail">${first.text}</p>
            ${property === this.state.selection.follow ? html`<vsr-history inline .app=${this.app}></vsr-history>` : nothing}
            <p class="row">
              ${property === this.state.selection.follow ? nothing : html`<button @click=${() => store.selection.showHistory(property)}>Show history</button>`}
              <button @click=${() => time.seek({ tick: first.tick, step: 0 })}>Go to tick ${first.tick}</button>
              ${first.replicas.length === 0 ? nothing : html`<button class="quiet" @click=${() => store.selection.selectReplicas(first.replicas)}>Select ${first.replicas.map((id) => `R${id}`).join(", ")}</button>`}
            </p>
          </li>`;
        })}
      </ul>
      <p class="on row"><button @click=${() => store.playback.play()}>Continue the run</button><button @click=${this.#shrink}>Shrink</button></p>`;
  }

  #shrink() {
    const { store } = this.app;
    store.route.showView("fuzz");
    this.app.jobs.get(Examiner).shrinkShown("fuzz");
  }
}

/** @param {import("../../pure/verdict.js").PageVerdict} shown @param {import("../../pure/types.js").Frame["verdict"]} verdict the engine's */
function summary({ state, label, detail }, { kind, text }) {
  if (!detail && !text) return nothing;
  const outcome = state === "holds" && OUTCOMES[kind];
  return html`<p class="verdict" data-verdict=${state}><b>${verdictIcon(state)} ${outcome || label}</b> ${detail} ${text}</p>`;
}

/** @param {Omit<import("../../pure/types.js").Check, "state"> & { state: keyof typeof STATES, meaning: string, when: string, suspensions: import("../../pure/types.js").Frame["suspensions"] }} invariant */
function invariantRow({ id, name, state, compared, meaning, when, suspensions }) {
  return html`<li data-verdict=${state}>
    <span>${verdictIcon(state)}</span>
    <span><span class="name">${name}</span> <a class="id" href=${invariantUrl(id)} target="_blank">${id}</a> <span class=${state === "holds" ? "unseen" : "state small"}>${STATES[state]}</span></span>
    <span class="soft small num">${compared > 0 ? `${countText(compared)} ${compared === 1 ? "check" : "checks"}` : nothing}</span>
    <span class="text">${meaning}</span>
    <span class="text soft"><i>Checked:</i> ${when}</span>
    ${suspensions.map(({ ticks, text }) => html`<span class="text suspended"><b>Suspended for ${durationText(ticks)}:</b> ${text}.</span>`)}
  </li>`;
}

customElements.define("vsr-checks", Checks);
