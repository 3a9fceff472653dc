/** "Search from here": takes a goal and tools, and lists the actions that reach the goal from the shown position. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { countText } from "../../pure/format.js";
import { positionText } from "../../pure/link.js";
import { hasUnsafeQuorums } from "../../pure/stage/deployment.js";
import { openResult, startSearch, stopSearch } from "../../state/analysis/search.js";
import { Panel, shared } from "../panel.js";
import { counted, toolStyles } from "./tool.js";

/** @typedef {import("../../state/analysis/search.js").SearchState} SearchState */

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

/** The form's values, which survive a switch to another view. @type {Record<string, string>} */
const fields = { goal: "", condition: "", budget: "", seconds: "10" };
let hasChosenGoal = false;
const tools = new Set(["crash", "restart", "partition", "clog", "heal", "send", "read"]);

export class Search extends Panel {
  /** @override */
  static styles = [
    shared,
    toolStyles,
    css`
      header > div,
      label.condition {
        flex: 1 1 300px;
      }
      label.budget {
        width: 96px;
      }
      form {
        display: flex;
        flex-wrap: wrap;
        gap: 8px;
        align-items: end;
      }
      form button {
        width: 76px;
      }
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
      [role="alert"] {
        padding: 4px 8px;
        border-radius: 5px;
        background: var(--mark);
      }
      [role="alert"],
      [role="status"] {
        overflow-wrap: anywhere;
      }
    `,
  ];

  #message = "";
  #copyStatus = "";
  /** @type {SearchState["result"] | undefined} */
  #shownResult;

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ search, shown, frame }) {
    return [frame && isUnsafe(frame), search, shown.tick, shown.step];
  }

  /** Scrolls a new result into view, since on a phone it is below the fold. @override */
  updated() {
    const result = this.state.search?.result ?? null;
    if (result && this.#shownResult === null) this.renderRoot.querySelector(".actions")?.scrollIntoView({ block: "nearest" });
    this.#shownResult = result;
  }

  /** Until the visitor chooses, the goal is one that the run can reach. @override */
  willUpdate() {
    const { frame } = this.state;
    if (!hasChosenGoal) fields.goal = frame && isUnsafe(frame) ? "violation" : "two-primaries";
  }

  /** @returns {string[][]} the name and label of each tool */
  get #tools() {
    const faults = this.state.frame?.tools.filter(({ name }) => name !== "cut") ?? [];
    return [...GENERAL_TOOLS, ...faults.map(({ name, label }) => [name, label])];
  }

  /** @override */
  render() {
    const { search, shown } = this.state;
    const isBusy = isRunning(search);
    const chosen = this.#tools.filter(([tool]) => tools.has(tool)).map(([, label]) => label);
    const error = this.#message || search?.error;
    return html`<section aria-label="Search from here">
      <header class="row">
        <div>
          <h2>Search from here</h2>
          <p class="soft">Finds actions that take this run from <span class="num">tick ${positionText(shown)}</span> to a goal.</p>
        </div>
        <form @input=${this.#remember} @submit=${this.#submit}>
          ${menu("goal", "Goal", GOALS)}
          ${fields.goal ? nothing : html`<label class="condition"><span>Condition</span><input name="condition" type="text" class="mono" required maxlength="200" placeholder="r2-primary and view-2 for 3 s" value=${fields.condition} autocomplete="off" autocapitalize="off" spellcheck="false" /></label>`}
          <label class="budget"><span>Max actions</span><input name="budget" type="number" min="1" max="1000" placeholder="any" value=${fields.budget} /></label>
          ${menu("seconds", "Time limit", LIMITS)}
          <button class="main" ?formnovalidate=${isBusy} aria-label=${isBusy ? "Stop the search" : nothing}>${isBusy ? "Stop" : "Search"}</button>
        </form>
      </header>
      <details>
        <summary>Tools: <span class="soft">${chosen.join(", ") || "none"}</span></summary>
        <div role="group" aria-label="Allowed tools">
          ${this.#tools.map(([tool, label]) => html`<label class="check"><input type="checkbox" .checked=${tools.has(tool)} @change=${() => this.#toggle(tool)} />${label}</label>`)}
        </div>
      </details>
      ${error ? html`<p role="alert">${error}</p>` : search ? this.#outcome(search) : nothing}
    </section>`;
  }

  /** @param {SearchState} search */
  #outcome(search) {
    const { phase, seconds, elapsed, result, notes } = search;
    const isBusy = isRunning(search);
    return html`${phase === "searching" ? html`<progress max=${seconds} value=${elapsed} aria-label="Time used"></progress>` : nothing}
      ${phase === "shrinking" ? html`<progress aria-label="Shrinking the actions"></progress>` : nothing}
      <div class="num" role="status" aria-busy=${isBusy}>
        <b>${headline(search)}</b>
        <p class="soft small">${effortText(search)} ${isBusy ? nothing : advice(search)} ${result && result.tick > search.from.tick ? notes.join(" ") : nothing}</p>
      </div>
      ${result && this.#result(result, search.from.tick)}`;
  }

  /**
   * @param {NonNullable<SearchState["result"]>} result
   * @param {number} start
   */
  #result({ link, steps, failure, tick }, start) {
    return html`<ol class="num steps" tabindex="0" aria-label="Actions found" ?hidden=${steps.length === 0}>${steps.map((step) => html`<li>${step}</li>`)}</ol>
      ${failure && html`<p class="bad">At tick ${failure.tick}: ${failure.words}</p>`}
      <p class="row actions" ?hidden=${tick === start}>
        <button class="main" @click=${() => openResult(this.app, false)}>Open as branch</button>
        <button @click=${() => openResult(this.app, true)}>Play from tick ${start}</button>
        <button aria-label="Copy URL of this branch" @click=${() => this.#copy(link)}>Copy URL</button>
        <span role="status">${this.#copyStatus}</span>
      </p>`;
  }

  /** @param {Event} event */
  #remember(event) {
    const { name, value } = /** @type {HTMLInputElement} */ (event.target);
    fields[name] = value;
    hasChosenGoal ||= name === "goal";
    this.requestUpdate();
  }

  /** @param {string} tool */
  #toggle(tool) {
    if (!tools.delete(tool)) tools.add(tool);
    this.#message = "";
    this.requestUpdate();
  }

  /** @param {Event} event */
  #submit(event) {
    event.preventDefault();
    this.#copyStatus = "";
    this.#message = "";
    if (isRunning(this.state.search)) stopSearch();
    else if (tools.size === 0) this.#message = "Choose at least one tool.";
    else {
      startSearch(this.app.store, {
        goal: fields.goal || (fields.condition ?? ""),
        tools: this.#tools.flatMap(([tool]) => (tools.has(tool) ? [tool] : [])).join(),
        ...(fields.budget ? { budget: String(Number(fields.budget)) } : {}),
        seconds: Number(fields.seconds),
      });
    }
    this.requestUpdate();
  }

  /** @param {string} link */
  async #copy(link) {
    const isCopied = await copyText(`${location.href.split(/[?#]/)[0]}#${link}`, this.renderRoot);
    this.#copyStatus = isCopied ? "Copied." : "The browser blocked clipboard access.";
    this.requestUpdate();
  }
}

/** @param {import("../../pure/types.js").Frame} frame @returns {boolean} whether ordinary faults can violate an invariant */
const isUnsafe = (frame) => frame.mutations.some(({ on }) => on) || hasUnsafeQuorums(frame);

/** @param {SearchState | null} search */
const isRunning = (search) => search?.phase === "searching" || search?.phase === "shrinking";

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
  return `${countText(attempts)} ${attempts === 1 ? "attempt" : "attempts"} (${simulated}) in ${elapsed.toFixed(1)} s.`;
}

/** @param {SearchState} search */
function advice({ result, from }) {
  if (!result) return "The goal may still be reachable: try more time or other tools.";
  if (result.tick === from.tick) return "Rewind, then search again.";
  return result.minimal ? "" : "Shrinking stopped early, so fewer actions may do.";
}

/**
 * @param {string} name
 * @param {string} label
 * @param {string[][]} options value and text
 */
function menu(name, label, options) {
  return html`<label><span>${label}</span><select name=${name}>
    ${options.map(([value, text]) => html`<option value=${value} .selected=${value === fields[name]}>${text}</option>`)}
  </select></label>`;
}

customElements.define("vsr-search", Search);
