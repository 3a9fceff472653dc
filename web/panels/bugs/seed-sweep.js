/** A choice of “Fuzz this run”: sweeps seeds with random faults, and lists the failures by invariant. */

import { html, nothing } from "lit";
import { FAULT_MODES, groupFailures, keptActions, survivalText, sweepCommand, sweepText } from "../../pure/analysis/fuzzing.js";
import { counted, durationText } from "../../pure/format.js";
import { actsOf, valueIn } from "../../pure/link.js";
import { ruleOfKey, writtenKeys } from "../../pure/rule/written.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { Fuzzer } from "../../state/analysis/fuzzer.js";
import { linkOf } from "../../state/branches.js";
import { branchOf, linkShown } from "../../state/store.js";
import { emptyField, seedField } from "./field.js";
import { Form } from "./form.js";

/** @import { FaultMode, Kind } from "../../pure/analysis/fuzzing.js" */
/** @import { Frame } from "../../pure/types.js" */
/** @import { Sweep } from "../../state/analysis/fuzzer.js" */
/** @import { App, State } from "../panel.js" */

const LENGTH_TICKS = 4000;
const DEFAULTS = { faults: "storm", rule: "", actions: "keep", seeds: "500", first: "1" };
const ACTION_MODES = { keep: "Repeat them in every seed", omit: "Leave them out" };

/** @param {App} app */
const formOf = ({ store }) => new Form(store, "fuzz", { ...DEFAULTS, length: durationText(LENGTH_TICKS) });

/** @type {import("./fuzz-run.js").Choice} */
export const seedSweep = {
  label: "Seed",
  hint: "Repeat it with random faults",
  verb: "Fuzz",
  job: "sweep",
  isRunning: ({ sweep }) => sweep?.isRunning ?? false,
  stop: ({ jobs }) => jobs.get(Fuzzer).stop(),

  start(app) {
    const form = formOf(app);
    const { faults, rule, actions, first, seeds } = form.values;
    const range = { first: Number(first), seeds: Number(seeds), ticks: form.ticks("length") ?? LENGTH_TICKS };
    app.jobs.get(Fuzzer).fuzzShown(/** @type {FaultMode} */ (faults), range, rule, actions === "keep");
  },

  parts(app) {
    const { state } = app.store;
    const { sweep } = state.jobs;
    const frame = /** @type {Frame} */ (state.run.frame);
    const form = formOf(app);
    const invitation = `${keptText(state, form)} ${expectation(frame, form.values.rule)}`;
    return {
      name: "Fuzz seeds",
      headline: sweep ? headline(sweep) : "Fuzz this run with random faults.",
      explanation: sweep ? explanation(sweep) : invitation,
      progress: sweep ? sweep.done / sweep.seeds : 0,
      fields: fields(frame, form, hasActions(state, form)),
      error: sweep?.error,
      results: results(app, sweep),
    };
  },
};

/** @param {Form} form */
const isAnyCluster = ({ values }) => ["all", "swarm"].includes(values.faults);

/** @param {Readonly<State>} state @param {Form} form */
function hasActions(state, form) {
  const branch = branchOf(state);
  return Boolean(branch && keptActions(linkOf(branch, null), form.values.faults).length > 0) && !isAnyCluster(form);
}

/** @param {Readonly<State>} state @param {Form} form */
function keptText(state, form) {
  if (isAnyCluster(form)) return "Keeps only its disabled and written rules. Each seed picks a cluster and its faults.";
  const kept = valueIn(linkShown(state), "story") === null ? "cluster and settings" : "cluster size";
  const actions = hasActions(state, form) && form.values.actions === "keep" ? ", and repeats your actions" : "";
  return `Keeps its ${kept}${actions}.`;
}

/** @param {Frame} frame @param {Form} form @param {boolean} offersActions */
function fields(frame, form, offersActions) {
  // Several mutations can break one rule, so each is named by what it does.
  const rules = frame.mutations.map(({ id, instead }) => [id, `${id}: ${instead}`]);
  return html`${form.menu("faults", "Faults", Object.entries(FAULT_MODES))}
    ${offersActions ? form.menu("actions", "Your actions", Object.entries(ACTION_MODES)) : nothing}
    ${form.menu("rule", "Disabled rule", [["", `As in this run: ${disabledRules(frame) || "none"}`], ...rules])}
    ${form.number("seeds", "Seeds", 1, 1_000_000)} ${form.number("first", "First seed", 0, 2 ** 31)}
    ${form.values.faults === "all" ? nothing : form.time("length", "Run length", { min: 100, max: 100_000 })}`;
}

/** @param {App} app @param {Sweep | null} sweep */
function results({ store, jobs }, sweep) {
  const selected = store.state.jobs.selected.fuzz?.number;
  const choose = (/** @type {number} */ seed) => jobs.get(Fuzzer).choose(seed);
  const buttons = groupFailures(sweep?.found ?? []).map((kind) => failureButton(kind, selected, choose));
  const command = sweep?.isAll && sweepCommand(sweep.mutations, sweep.first, sweep.seeds, sweep.run);
  return html`${sweep ? seedField(sweep, selected, choose) : emptyField(Number(DEFAULTS.seeds))}
    <div class="row failures" role="group" aria-label="Failures">${buttons}</div>
    ${command ? html`<p class="note">On the command line: <code class="mono">${command}</code></p>` : nothing}`;
}

/** @param {Kind} kind @param {number | undefined} selected @param {(seed: number) => void} choose */
function failureButton({ name, found }, selected, choose) {
  const next = found[(found.findIndex(({ seed }) => seed === selected) + 1) % found.length];
  return html`<button title="Select the next of these seeds" @click=${() => choose(next.seed)}>
    <b>${name}</b> <span class="num">in ${counted(found.length, "seed")}</span>
  </button>`;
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
function headline({ found, done, isRunning, survival }) {
  if (done === 0) return isRunning ? "Starting…" : "No seed was run.";
  const isIdle = found.length === 0 && survival?.replies === 0;
  return `${sweepText(found.length, done)}${isIdle ? ", but no write was acknowledged" : ""}.`;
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
