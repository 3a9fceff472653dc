/** "Search from here": takes a goal and tools, and lists the actions that reach the goal from the shown position. */

import { css, html, nothing } from "lit";
import { SQUARES_MAX } from "../../pure/bugs/field.js";
import { counted } from "../../pure/format.js";
import { positionText } from "../../pure/link.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { openResult, Searcher } from "../../state/analysis/search.js";
import { resultField } from "./field.js";
import { Form, jobForm } from "./form.js";
import "./selected-run.js";
import { copyButtons, stepList, stepStyles } from "./steps.js";
import { Task, thisRun } from "./task.js";

/** @import { Continuation, Frame } from "../../pure/types.js" */
/** @import { SearchState } from "../../state/analysis/search.js" */
/** @import { State } from "../panel.js" */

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

export class Search extends Task {
  /** @override */
  static styles = [
    ...Task.styles,
    stepStyles,
    css`
      details {
        font-size: 14px;
      }
      summary {
        padding: 2px 0;
        cursor: pointer;
      }
      details div {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(135px, 1fr));
        gap: 2px 8px;
        margin-top: 4px;
      }
    `,
  ];

  /** @type {SearchState["result"] | undefined} */
  #shownResult;

  /** Until the visitor chooses, the goal is one that the run can reach. */
  get #form() {
    const { frame } = this.state.run;
    return new Form(this.app.store, "search", { ...DEFAULTS, goal: frame && isUnsafe(frame) ? "violation" : "two-primaries" });
  }

  /** @override */
  get isRunning() {
    const phase = this.state.jobs.search?.phase;
    return phase === "searching" || phase === "shrinking";
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [jobs.search, jobs.forms, run.frame];
  }

  /** Scrolls a new result into view, since on a phone it is below the fold. @override */
  updated() {
    const result = this.state.jobs.search?.result ?? null;
    if (result && this.#shownResult === null) this.renderRoot.querySelector(".actions")?.scrollIntoView({ block: "nearest" });
    this.#shownResult = result;
  }

  /** @returns {string[][]} the name and label of each tool */
  get #tools() {
    const faults = this.state.run.frame?.tools.filter(({ name }) => name !== "cut") ?? [];
    return [...GENERAL_TOOLS, ...faults.map(({ name, label }) => [name, label])];
  }

  get #chosenTools() {
    const names = this.#form.values.tools.split(",");
    return this.#tools.filter(([name]) => names.includes(name));
  }

  /** @override */
  render() {
    const { jobs, run } = this.state;
    const search = jobs.search?.error ? null : jobs.search;
    const invitation = `Keeps this run up to tick ${positionText(run.shown)}, and tries random actions from there. Each square is an attempt.`;
    const result = search?.result;
    return this.layout({
      name: "Search from here",
      headline: search ? headline(search) : "Search for actions that reach a goal.",
      explanation: search ? `${effortText(search)} ${this.isRunning ? "" : advice(search)}` : invitation,
      progress: search ? search.elapsed / search.seconds : 0,
      options: this.#options(),
      results: result && result.tick > search.from.tick ? this.#result(result, search) : attemptField(search?.attempts ?? 0),
      details: html`<vsr-selected-run .app=${this.app} task="search"></vsr-selected-run>`,
    });
  }

  #options() {
    const { app, isRunning } = this;
    const { search } = this.state.jobs;
    const form = this.#form;
    const chosen = new Map(this.#chosenTools.map(([name, label]) => [name, label]));
    const checkbox = (/** @type {string[]} */ [name, label]) =>
      html`<label class="check"><input type="checkbox" .checked=${chosen.has(name)} @change=${() => this.#toggle(name)} />${label}</label>`;
    const fields = html`${thisRun(app, search)} ${form.menu("goal", "Goal", GOALS)}
      ${form.values.goal ? nothing : form.text("condition", "Condition", { placeholder: "r2-primary and view-2 for 3 s", isRequired: true })}
      ${form.number("budget", "Max actions", 1, 1000, "any")} ${form.menu("seconds", "Time limit", LIMITS, { isNarrow: true })}
      <details>
        <summary>Tools: <span class="soft">${[...chosen.values()].join(", ") || "none"}</span></summary>
        <div role="group" aria-label="Allowed tools">${this.#tools.map(checkbox)}</div>
      </details>`;
    const error = chosen.size === 0 ? "Choose at least one tool." : search?.error;
    return jobForm(fields, { verb: "Search", isRunning, start: () => this.#start(), stop: () => app.jobs.get(Searcher).stop(), error });
  }

  /** @param {Continuation} result @param {SearchState} search */
  #result({ link, steps, failure }, { from, notes }) {
    return html`${stepList("Actions found", steps)}
      ${failure && html`<p class="bad">At tick ${failure.tick}: ${failure.words}</p>`}
      ${notes.map((note) => html`<p class="soft small">${note}</p>`)}
      <p class="row actions">
        <button class="main" @click=${() => openResult(this.app, false)}>Open as branch</button>
        <button @click=${() => openResult(this.app, true)}>Play from tick ${from.tick}</button>
        ${copyButtons(link)}
      </p>`;
  }

  /** @param {string} tool */
  #toggle(tool) {
    const tools = new Set(this.#form.values.tools.split(","));
    if (!tools.delete(tool)) tools.add(tool);
    this.#form.fill({ tools: [...tools].join() });
  }

  #start() {
    const { goal, condition, budget, seconds } = this.#form.values;
    const tools = this.#chosenTools.map(([name]) => name).join();
    const limit = budget ? { budget: String(Number(budget)) } : {};
    if (tools) this.app.jobs.get(Searcher).start({ goal: goal || condition, tools, ...limit, seconds: Number(seconds) });
  }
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
  if (phase === "searching") return `Searching from tick ${positionText(from)}…`;
  if (phase === "shrinking") return "Found. Shrinking the actions…";
  if (!result) return `${phase === "stopped" ? "Stopped. " : ""}Nothing found from tick ${positionText(from)}.`;
  if (result.tick === from.tick) return `Already true at tick ${result.tick}: ${goal}.`;
  return `Goal reached at tick ${result.tick} ${result.steps.length === 0 ? "without any action" : `in ${counted(result.steps.length, "step")}`}: ${goal}.`;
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

customElements.define("vsr-search", Search);
