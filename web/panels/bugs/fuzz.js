/** “Fuzz this run”: sweeps seeds with random faults, and lists the failures by invariant. */

import { css, html, nothing } from "lit";
import { FAULT_MODES, groupFailures, keptActions, survivalText, sweepCommand, sweepText } from "../../pure/analysis/fuzzing.js";
import { counted } from "../../pure/format.js";
import { actsOf, valueIn } from "../../pure/link.js";
import { ruleOfKey, writtenKeys } from "../../pure/rule/written.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { Fuzzer } from "../../state/analysis/fuzzer.js";
import { linkOf } from "../../state/branches.js";
import { branchOf, linkShown } from "../../state/store.js";
import { emptyField, seedField } from "./field.js";
import { Form, jobForm } from "./form.js";
import "./selected-run.js";
import { Task, thisRun } from "./task.js";

/** @import { FaultMode, Kind } from "../../pure/analysis/fuzzing.js" */
/** @import { Frame } from "../../pure/types.js" */
/** @import { Sweep } from "../../state/analysis/fuzzer.js" */
/** @import { State } from "../panel.js" */

const DEFAULTS = { faults: "storm", rule: "", actions: "keep", seeds: "500", first: "1", ticks: "4000" };
const ACTION_MODES = { keep: "Repeat them in every seed", omit: "Leave them out" };

export class Fuzz extends Task {
  /** @override */
  static styles = [
    ...Task.styles,
    css`
      .failures {
        justify-content: center;
        min-height: 30px;
        font-size: 14px;
      }
      .failures button {
        white-space: normal;
      }
      .failures b {
        color: var(--bad);
      }
    `,
  ];

  get #fuzzer() {
    return this.app.jobs.get(Fuzzer);
  }

  get #form() {
    return new Form(this.app.store, "fuzz", DEFAULTS);
  }

  /** @override */
  get isRunning() {
    return this.state.jobs.sweep?.isRunning ?? false;
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [jobs.sweep, jobs.forms, jobs.selected.fuzz?.number, run.frame];
  }

  /** @override */
  render() {
    const { sweep } = this.state.jobs;
    const { frame } = this.state.run;
    if (!frame) return nothing;
    return this.layout({
      name: "Fuzz seeds",
      headline: sweep ? headline(sweep) : "Fuzz this run with random faults.",
      explanation: sweep ? explanation(sweep) : `${this.#keptText()} ${expectation(frame, this.#form.values.rule)}`,
      progress: sweep ? sweep.done / sweep.seeds : 0,
      options: this.#options(frame),
      results: this.#results(sweep),
      details: html`<vsr-selected-run .app=${this.app} task="fuzz"></vsr-selected-run>`,
    });
  }

  get #isAnyCluster() {
    return ["all", "swarm"].includes(this.#form.values.faults);
  }

  get #hasActions() {
    const branch = branchOf(this.state);
    const { faults } = this.#form.values;
    return Boolean(branch && keptActions(linkOf(branch, null), faults).length > 0) && !this.#isAnyCluster;
  }

  #keptText() {
    if (this.#isAnyCluster) return "Keeps only its disabled and written rules. Each seed picks a cluster and its faults.";
    const kept = valueIn(linkShown(this.state), "story") === null ? "cluster and settings" : "cluster size";
    const actions = this.#hasActions && this.#form.values.actions === "keep" ? ", and repeats your actions" : "";
    return `Keeps its ${kept}${actions}, with other seeds and random faults.`;
  }

  /** @param {Frame} frame */
  #options(frame) {
    const form = this.#form;
    const { sweep } = this.state.jobs;
    // Several mutations can break one rule, so each is named by what it does.
    const rules = frame.mutations.map(({ id, instead }) => [id, `${id}: ${instead}`]);
    const fields = html`${thisRun(this.app, sweep)}
      ${form.menu("faults", "Faults", Object.entries(FAULT_MODES))}
      ${this.#hasActions ? form.menu("actions", "Your actions", Object.entries(ACTION_MODES)) : nothing}
      ${form.menu("rule", "Disabled rule", [["", `As in this run: ${disabledRules(frame) || "none"}`], ...rules])}
      ${form.number("seeds", "Seeds", 1, 1_000_000)} ${form.number("first", "First seed", 0, 2 ** 31)}
      ${form.values.faults === "all" ? nothing : form.number("ticks", "Length (ticks)", 100, 100_000)}`;
    const { isRunning } = this;
    return jobForm(fields, { verb: "Fuzz", isRunning, start: () => this.#start(), stop: () => this.#fuzzer.stop(), error: sweep?.error });
  }

  #start() {
    const { faults, rule, actions, first, seeds, ticks } = this.#form.values;
    const range = { first: Number(first), seeds: Number(seeds), ticks: Number(ticks) };
    this.#fuzzer.fuzzShown(/** @type {FaultMode} */ (faults), range, rule, actions === "keep");
  }

  /** @param {Sweep | null} sweep */
  #results(sweep) {
    const selected = this.state.jobs.selected.fuzz?.number;
    const kinds = groupFailures(sweep?.found ?? []);
    const command = sweep?.isAll && sweepCommand(sweep.mutations, sweep.first, sweep.seeds, sweep.run);
    return html`${sweep ? seedField(sweep, selected, (seed) => this.#fuzzer.choose(seed)) : emptyField(Number(DEFAULTS.seeds))}
      <div class="row failures" role="group" aria-label="Failures">${kinds.map((kind) => this.#failures(kind, selected))}</div>
      ${command ? html`<p class="note">On the command line: <code class="mono">${command}</code></p>` : nothing}`;
  }

  /** @param {Kind} kind @param {number | undefined} selected */
  #failures({ name, found }, selected) {
    const next = found[(found.findIndex(({ seed }) => seed === selected) + 1) % found.length];
    return html`<button title="Select the next of these seeds" @click=${() => this.#fuzzer.choose(next.seed)}>
      <b>${name}</b> <span class="num">in ${counted(found.length, "seed")}</span>
    </button>`;
  }
}

/** @param {Frame} frame */
const disabledRules = ({ mutations }) => mutations.flatMap(({ id, on }) => (on ? id : [])).join(" and ");

/** @param {Frame} frame @param {string} rule the one chosen in the form */
function expectation(frame, rule) {
  if (hasUnsafeQuorums(frame)) {
    const { replication, view_change: viewChange } = frame.quorums;
    const quorums = `a replication quorum of ${replication} and a view change quorum of ${viewChange}`;
    return `Expect failures: with ${frame.membership.members.length} replicas, ${quorums} need not intersect.`;
  }
  const disabled = rule || disabledRules(frame);
  if (!disabled && frame.written_rules) return "With a written rule, some seeds may fail.";
  return disabled ? `With ${disabled} disabled, some seeds may fail.` : "With all rules enabled, every seed should pass.";
}

/** @param {Sweep} sweep */
function headline({ found, done, isRunning }) {
  if (done === 0) return isRunning ? "Starting…" : "No seed was run.";
  return `${sweepText(found.length, done)}.`;
}

/** @param {Sweep} sweep */
function explanation({ seeds, done, elapsed, found, mutations, isAll, isRunning, survival, run }) {
  const disabled = mutations.length === 0 ? [] : [`${mutations.join(", ")} disabled.`];
  const written = Object.keys(writtenKeys(run)).map((key) => `With the written ${ruleOfKey(key)} rule.`);
  const rules = [...disabled, ...written].join(" ") || "All rules enabled.";
  if (isRunning) {
    const perSecond = done / elapsed;
    const speed = done === 0 ? "" : `${Number(perSecond.toPrecision(2))} seeds/s, ${Math.ceil((seeds - done) / perSecond)} s left.`;
    return `${rules} ${speed}`;
  }
  const isMissed = found.length === 0 && mutations.length > 0;
  const advice = `Some bugs need a rare schedule: try more seeds${isAll ? "" : ", or every strategy"}.`;
  const survived = survival && found.length === 0 ? survivalText(survival, done, actsOf(run).length) : "";
  return `${rules} ${done < seeds ? "Stopped." : "Finished."} ${survived} ${isMissed ? advice : "Press a square to see its run."}`;
}

customElements.define("vsr-fuzz", Fuzz);
