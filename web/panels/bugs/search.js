/** A choice of “Fuzz this run”: searches for actions that lead from the shown position to a goal. */

import { html, nothing } from "lit";
import { SQUARES_MAX } from "../../pure/bugs/field.js";
import { counted, secondsText } from "../../pure/format.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { openResult, Searcher } from "../../state/analysis/search.js";
import { resultField } from "./field.js";
import { Form } from "./form.js";
import { copyButtons, stepList } from "./steps.js";

/** @import { Continuation, Frame } from "../../pure/types.js" */
/** @import { SearchState } from "../../state/analysis/search.js" */
/** @import { App, State } from "../panel.js" */

const GOALS = [
  ["violation", "A violation"],
  ["lost-write", "A lost write"],
  ["two-primaries", "Two primaries"],
  ["", "A condition…"],
];

const LIMITS = [
  ["10", "10 s"],
  ["30", "30 s"],
  ["300", "5 min"],
];

/** The tools that are not a fault on one target. The engine lists the others. */
const GENERAL_TOOLS = Object.entries({ partition: "Partition", heal: "Heal", send: "Send", read: "Read", members: "Change members", "step-down": "Step down" });

const DEFAULTS = { condition: "", budget: "", seconds: "10", tools: "crash,restart,partition,clog,heal,send,read" };

/** Until the visitor chooses, the goal is one that the run can reach. @param {App} app */
function formOf({ store }) {
  const { frame } = store.state.run;
  return new Form(store, "search", { ...DEFAULTS, goal: frame && isUnsafe(frame) ? "violation" : "two-primaries" });
}

/** @param {State["jobs"]} jobs */
const isRunning = (jobs) => jobs.search?.phase === "searching" || jobs.search?.phase === "shrinking";

/** @type {import("./fuzz-run.js").Choice} */
export const actionSearch = {
  label: "Next actions",
  hint: "Search from here for a goal",
  verb: "Search",
  job: "search",
  isRunning,
  stop: ({ jobs }) => jobs.get(Searcher).stop(),

  start(app) {
    const { goal, condition, budget, seconds } = formOf(app).values;
    const tools = [...chosenTools(app).keys()].join();
    const limit = budget ? { budget: String(Number(budget)) } : {};
    if (tools) app.jobs.get(Searcher).start({ goal: goal || condition, tools, ...limit, seconds: Number(seconds) });
  },

  parts(app) {
    const { jobs, run } = app.store.state;
    const job = jobs.search?.error ? null : jobs.search;
    const kept = `Keeps this run up to ${secondsText(run.shown.tick)}`;
    const invitation = `${kept}, and tries random actions from there. Each square is an attempt.`;
    const result = job?.result;
    const hasSteps = result && result.tick > job.from.tick;
    return {
      name: "Search from here",
      headline: job ? headline(job) : "Search for actions that reach a goal.",
      explanation: job ? `${effortText(job)} ${isRunning(jobs) ? "" : advice(job)}` : invitation,
      progress: job ? job.elapsed / job.seconds : 0,
      fields: fields(app),
      error: chosenTools(app).size === 0 ? "Choose at least one tool." : jobs.search?.error,
      results: hasSteps ? foundActions(app, result, job) : attemptField(job?.attempts ?? 0),
    };
  },
};

/** @param {App} app @returns {[string, string][]} the name and label of each tool */
function allTools({ store }) {
  const faults = store.state.run.frame?.tools.filter(({ name }) => name !== "cut") ?? [];
  return [...GENERAL_TOOLS, ...faults.map(({ name, label }) => /** @type {[string, string]} */ ([name, label]))];
}

/** @param {App} app */
function chosenTools(app) {
  const names = formOf(app).values.tools.split(",");
  return new Map(allTools(app).filter(([name]) => names.includes(name)));
}

/** @param {App} app */
function fields(app) {
  const [form, chosen] = [formOf(app), chosenTools(app)];
  const toggle = (/** @type {string} */ tool) => {
    const tools = new Set(formOf(app).values.tools.split(","));
    if (!tools.delete(tool)) tools.add(tool);
    form.fill({ tools: [...tools].join() });
  };
  const checkbox = (/** @type {string[]} */ [name, label]) => html`<label class="check">
    <input type="checkbox" .checked=${chosen.has(name)} @change=${() => toggle(name)} />${label}
  </label>`;
  const condition = { placeholder: "r2-primary and view-2 for 3 s", isRequired: true };
  return html`${form.menu("goal", "Goal", GOALS)}
    ${form.values.goal ? nothing : form.text("condition", "Condition", condition)}
    ${form.number("budget", "Max actions", 1, 1000, "any")}
    ${form.menu("seconds", "Search time", LIMITS, { isNarrow: true })}
    <details>
      <summary>Tools: <span class="soft">${[...chosen.values()].join(", ") || "none"}</span></summary>
      <div role="group" aria-label="Allowed tools">${allTools(app).map(checkbox)}</div>
    </details>`;
}

/** @param {App} app @param {Continuation} result @param {SearchState} search */
function foundActions(app, { link, steps, failure }, { from, notes }) {
  return html`${stepList("Actions found", steps)}
    ${failure && html`<p class="bad">At ${secondsText(failure.tick)}: ${failure.words}</p>`}
    ${notes.map((note) => html`<p class="soft small">${note}</p>`)}
    <p class="row actions">
      <button class="main" @click=${() => openResult(app, false)}>Open as branch</button>
      <button @click=${() => openResult(app, true)}>Play from ${secondsText(from.tick)}</button>
      ${copyButtons(link)}
    </p>`;
}

/** A search has no fixed number of attempts, so the field grows whenever it is full. @param {number} attempts */
function attemptField(attempts) {
  const count = SQUARES_MAX * Math.max(1, Math.ceil(attempts / SQUARES_MAX));
  const outcomeOf = (/** @type {number} */ attempt) => (attempt < attempts ? "passed" : "not run");
  return resultField({ nouns: ["Attempt", "Attempts"], first: 0, count, failures: [], outcomeOf });
}

/** @param {Frame} frame @returns {boolean} whether ordinary faults can violate an invariant */
const isUnsafe = (frame) => frame.mutations.some(({ on }) => on) || Boolean(frame.written_rules) || hasUnsafeQuorums(frame);

/** @param {SearchState} search */
function headline({ phase, goal, from, result }) {
  if (phase === "searching") return `Searching from ${secondsText(from.tick)}…`;
  if (phase === "shrinking") return "Found. Shrinking the actions…";
  if (!result) return `${phase === "stopped" ? "Stopped. " : ""}Nothing found from ${secondsText(from.tick)}.`;
  if (result.tick === from.tick) return `Already true at ${secondsText(result.tick)}: ${goal}.`;
  const steps = result.steps.length === 0 ? "without any action" : `in ${counted(result.steps.length, "step")}`;
  return `Goal reached at ${secondsText(result.tick)} ${steps}: ${goal}.`;
}

/** @param {SearchState} search */
function effortText({ attempts, ticks, elapsed }) {
  const minutes = ticks / 6000;
  const simulated = minutes < 60 ? `${minutes.toFixed(1)} simulated minutes` : `${(minutes / 60).toFixed(1)} simulated hours`;
  return `${counted(attempts, "attempt")} (${simulated}) in ${elapsed.toFixed(1)} s.`;
}

/** @param {SearchState} search */
function advice({ result, from }) {
  if (!result) return "The goal may still be reachable: try more time or other tools.";
  if (result.tick === from.tick) return "Rewind, then search again.";
  return result.minimal ? "" : "Shrinking stopped early, so fewer actions may do.";
}
