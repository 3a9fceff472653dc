/** Fuzzes a range of seeds, and lists the failures by invariant. */

import { css, html, nothing } from "lit";
import { countText } from "../../pure/format.js";
import { groupFailures, sweepText, FAULT_MODES } from "../../pure/analysis/fuzzing.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { fuzzerOf } from "../../state/analysis/fuzzer.js";
import { Panel, shared } from "../panel.js";
import { openRun, toolStyles } from "./tool.js";

/** The most seeds listed for one failure. */
const SEEDS_LISTED = 50;

/** The form's values, which survive a switch to another view. @type {Record<string, string>} */
const fields = { faults: "all", rule: "", seeds: "500", first: "1", ticks: "4000" };

export class Sweep extends Panel {
  /** @override */
  static styles = [
    shared,
    toolStyles,
    css`
      label {
        flex: 1 1 60px;
      }
      label.menu {
        flex-basis: max(45%, 200px);
      }
      form button {
        width: 68px;
      }
      li {
        display: grid;
        gap: 4px;
        margin-bottom: 6px;
        padding: 8px 12px;
        border-left: 3px solid var(--bad);
        background: var(--bad-wash);
        font-size: 14px;
      }
      h3 {
        margin-right: auto;
      }
      li select {
        width: 170px;
      }
    `,
  ];

  /** The selected seed of each failure. @type {Map<string, number>} */
  #selected = new Map();

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ hunt, frame }) {
    return [hunt, frame?.mutations.map(({ on }) => on).join(), frame && hasUnsafeQuorums(frame)];
  }

  #expectation() {
    const { frame } = this.state;
    if (frame && hasUnsafeQuorums(frame)) {
      const { replication, view_change: viewChange } = frame.quorums;
      return `Expect failures: with ${frame.membership.members.length} replicas, a replication quorum of ${replication} and a view change quorum of ${viewChange} need not intersect.`;
    }
    const disabled = frame?.mutations.filter(({ on }) => on).map(({ id }) => id) ?? [];
    if (disabled.length > 0) return `With ${disabled.join(" and ")} disabled, some seeds may fail.`;
    return "With all rules enabled, every seed should pass. Disable one, such as M25, to watch the fuzzer catch a bug.";
  }

  /** @override */
  render() {
    const { hunt, frame } = this.state;
    if (!frame) return nothing;
    const disabled = frame.mutations.filter(({ on }) => on).map(({ id }) => id);
    // Several mutations can break one rule, so each is named by what it does.
    const rules = frame.mutations.map(({ id, instead }) => [id, `${id}: ${instead}`]);
    return html`<section aria-label="Fuzz seeds">
      <div>
        <h2>Fuzz</h2>
        <p class="soft">Runs many seeds with random faults and checks every invariant.</p>
      </div>
      <form class="row" @input=${this.#remember} @submit=${this.#submit}>
        ${menu("faults", "Faults", Object.entries(FAULT_MODES))}
        ${menu("rule", "Disabled rule", [["", `As in this run: ${disabled.join(", ") || "none"}`], ...rules])}
        ${number("seeds", "Seeds", 1, 1_000_000)} ${number("first", "First seed", 0, 2 ** 31)}
        ${fields.faults === "all" ? nothing : number("ticks", "Fault ticks", 100, 100_000)}
        <button class="main" ?formnovalidate=${hunt?.isUnderWay}>${hunt?.isUnderWay ? "Stop" : "Fuzz"}</button>
      </form>
      ${hunt ? this.#results(hunt) : html`<p class="empty">${this.#expectation()}</p>`}
    </section>`;
  }

  /** @param {Event} event */
  #remember(event) {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    fields[name] = value;
    if (name === "faults") this.requestUpdate();
  }

  /** @param {Event} event */
  #submit(event) {
    event.preventDefault();
    if (this.state.hunt?.isUnderWay) {
      fuzzerOf(this.app.store).stop();
      return;
    }
    this.#selected.clear();
    const range = { first: Number(fields.first), seeds: Number(fields.seeds), ticks: Number(fields.ticks) };
    fuzzerOf(this.app.store).start(/** @type {import("../../pure/analysis/fuzzing.js").FaultMode} */ (fields.faults), range, fields.rule);
  }

  /** @param {import("../../state/analysis/fuzzer.js").Hunt} hunt */
  #results({ seeds, played, perSecond, isUnderWay, found, trouble, mutations, command }) {
    const speed = played === 0 ? "Starting…" : `${Number(perSecond.toPrecision(2))} seeds/s, ${Math.ceil((seeds - played) / perSecond)} s left.`;
    return html`<progress max=${seeds} value=${played} aria-label="Seeds run"></progress>
      <div class="num" role="status" aria-busy=${isUnderWay}>
        <b class=${found.length > 0 ? "bad" : ""}>${sweepText(found.length, played)}</b>
        <p class="soft small">
          ${mutations.length === 0 ? "All rules enabled." : `${mutations.join(", ")} disabled.`}
          ${isUnderWay ? speed : played < seeds ? "Stopped." : "Finished."} ${trouble}
          ${!isUnderWay && found.length === 0 && mutations.length > 0 ? "Some bugs need a rare schedule. Try more seeds, or “Break it” in the Rules panel." : nothing}
        </p>
      </div>
      ${command ? html`<p class="soft small">The same seeds on the command line:<br /><code>${command}</code></p>` : nothing}
      <ul aria-label="Failures" ?hidden=${found.length === 0}>${groupFailures(found).map((kind) => this.#failure(kind))}</ul>`;
  }

  /** @param {import("../../pure/analysis/fuzzing.js").Kind} kind */
  #failure({ name, found }) {
    const finding = found.find(({ seed }) => seed === this.#selected.get(name)) ?? found[0];
    if (!finding) return nothing;
    const select = (/** @type {Event} */ event) => {
      this.#selected.set(name, Number(/** @type {HTMLSelectElement} */ (event.target).value));
      this.requestUpdate();
    };
    return html`<li>
      <div class="row"><h3 class="bad">${name}</h3><span class="num">${countText(found.length)} ${found.length === 1 ? "seed" : "seeds"}</span></div>
      <p>${finding.words}</p>
      <div class="row">
        <select aria-label="Failing seed" @change=${select}>
          ${found.slice(0, SEEDS_LISTED).map(({ seed, tick }) => html`<option value=${seed} .selected=${seed === finding.seed}>seed ${seed}, tick ${tick}</option>`)}
        </select>
        ${finding.link && html`<button aria-label="Open seed ${finding.seed}" @click=${() => openRun(this.app, finding.link)}>Open</button>`}
        ${finding.property && html`<button aria-label="Shrink seed ${finding.seed}" @click=${() => fuzzerOf(this.app.store).shrink(finding, finding.property?.[0])}>Shrink</button>`}
      </div>
    </li>`;
  }
}

/**
 * @param {string} name
 * @param {string} label
 * @param {string[][]} options value and text
 */
function menu(name, label, options) {
  return html`<label class="menu"><span>${label}</span><select name=${name}>
    ${options.map(([value, text]) => html`<option value=${value} ?selected=${value === fields[name]}>${text}</option>`)}
  </select></label>`;
}

/**
 * @param {string} name
 * @param {string} label
 * @param {number} min
 * @param {number} max
 */
function number(name, label, min, max) {
  return html`<label><span>${label}</span><input name=${name} type="number" required min=${min} max=${max} value=${fields[name]} /></label>`;
}

customElements.define("vsr-sweep", Sweep);
