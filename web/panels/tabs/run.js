/**
 * The Settings panel: one form for the run's settings, then opening a URL, reset, undo and branches. A setting that needs a new run
 * takes effect when the user presses Start. The engine validates the values.
 */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { countText, durationText } from "../../pure/format.js";
import { groupText } from "../../pure/groups.js";
import { textOfFile } from "../../browser/given.js";
import { positionText, tickOf, valueIn } from "../../pure/link.js";
import { PROFILES, profileKey, randomSeed } from "../../pure/new-run.js";
import { wholeStrip } from "../../state/strip.js";
import { branchOf } from "../../state/store.js";
import { hasEndedStory } from "../../state/story/exit.js";
import { restartWith } from "../../state/resize.js";
import "../layout/term.js";
import { shared, Panel } from "../panel.js";
import { sourceLinks } from "../story/sources.js";
import { deploymentFields, deploymentStyles } from "./deployment-fields.js";
import "./settings.js";

/** Fields that start a run. */
export class RunPanel extends Panel {
  /** @override */
  static styles = [
    shared,
    deploymentStyles,
    css`
      :host {
        padding: 0 18px 24px;
      }
      section,
      .new {
        margin-bottom: 20px;
      }
      /* In sight wherever one is among the fields. */
      .start {
        position: sticky;
        bottom: 0;
        background: var(--paper);
        border-top: 1px solid var(--rule);
        padding: 9px 0;
      }
      .start .bad {
        flex: 1 0 100%;
        margin: 0;
      }
      .after {
        margin-top: 10px;
      }
      .field {
        display: grid;
        grid-template-columns: 128px minmax(0, 1fr);
        gap: 8px;
        align-items: center;
        margin-bottom: 7px;
      }
      .field > label {
        color: var(--soft);
      }
      .seed {
        display: flex;
        gap: 6px;
      }
      .seed input {
        flex: 1;
      }
      input[type="number"] {
        flex: none;
        width: 80px;
      }
      .unit {
        display: flex;
        gap: 8px;
        align-items: center;
      }
      .unit small {
        color: var(--soft);
        line-height: 1.15;
      }
      .bad {
        color: var(--bad);
        margin: 0 0 10px;
      }
      ul {
        list-style: none;
        margin: 0;
        padding: 0;
      }
      li button {
        width: 100%;
        text-align: left;
        border: 0;
        background: none;
        padding: 3px 8px;
        margin: 0 -8px;
        white-space: normal;
        display: flex;
        gap: 10px;
      }
      ul li {
        display: flex;
        gap: 16px;
        align-items: baseline;
      }
      li .compare {
        width: auto;
      }
      li .num {
        white-space: nowrap;
      }
      li button:hover {
        background: var(--wash);
      }
      li [aria-current="true"] {
        font-weight: 600;
      }
      .drawn {
        margin: -2px 0 10px;
      }
      .grow {
        flex: 1;
      }
      ol {
        margin: 8px 0 0;
        padding: 0;
        list-style: none;
        counter-reset: step;
      }
      ol li {
        display: grid;
        grid-template-columns: 22px minmax(0, 1fr);
        gap: 8px;
        padding: 3px 0;
        color: var(--soft);
        counter-increment: step;
      }
      ol li::before {
        content: counter(step);
        text-align: right;
        color: var(--faint);
      }
      ol .done::before {
        content: "✓";
        color: var(--ok);
      }
      ol [aria-current] {
        color: var(--ink);
        font-weight: 600;
      }
      ::file-selector-button {
        margin: 4px 8px 0 0;
        padding: 3px 9px;
        border: 1px solid var(--rule);
        border-radius: 7px;
        background: var(--sheet);
        color: var(--ink);
        font: inherit;
      }
      a {
        color: inherit;
      }
      .hash {
        word-break: break-all;
      }
    `,
  ];

  /** Values that a person gave for the next run, by key of a link. @type {Record<string, string>} */
  #edits = {};
  /** The run beside which they were given. */
  #run = -1;

  /** @override */
  get restMs() {
    return 150;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.frame, state.branches, state.branch, state.runError, state.proof, state.canUndo, state.canRedo, state.caption === null];
  }

  /** @override */
  willUpdate() {
    const run = branchOf(this.state)?.run ?? -1;
    if (run !== this.#run) this.#edits = {};
    this.#run = run;
  }

  /** @override */
  render() {
    const { frame, runError, branches, branch, proof, canUndo, canRedo } = this.state;
    if (!frame) return nothing;
    const { hand, opener, time } = this.app;
    const link = branchOf(this.state)?.cluster ?? "";
    const profile = this.#value("faults", profileKey(frame.faults.profile));
    /** @type {import("./deployment-fields.js").Form} */
    const form = { value: (key, fallback, format = String) => this.#value(key, format(String(valueIn(link, key) ?? fallback))), edit: this.#edit };
    // The engine's total includes the groups that are not shown.
    const views = new Set(wholeStrip(this.app)?.roles.flatMap(({ role, from, name }) => (role === "primary" && name !== "view 0" && from <= frame.tick ? [name] : [])));
    const isEdited = Object.keys(this.#edits).length > 0;
    return html`<form class="new" aria-label="Run settings" novalidate @submit=${this.#start}>
      <vsr-settings .app=${this.app} .edits=${this.#edits} .edit=${this.#edit}>
        <div class="field">
          <label for="seed"><vsr-term word="seed">Seed</vsr-term></label>
          <span class="seed">
            <input id="seed" aria-label="Seed" type="text" inputmode="numeric" autocomplete="off" .value=${live(this.#value("seed", frame.seed))} @input=${this.#on("seed")} />
            <button type="button" @click=${() => this.#edit("seed", randomSeed())} aria-label="Random seed">Random</button>
          </span>
        </div>
        ${this.#number("replicas", "Replicas", "1 to 9", frame.replica_count, 1, 9, 1)}
        ${this.#number("clients", "Clients", "1 to 8", frame.client_count, 1, 8, 1)}
        ${this.#number("partitions", "Topic partitions", "1 to 8", frame.partition_count, 1, 8, 1)}
        <div class="field">
          <label for="faults">Fault profile</label>
          <select id="faults" @change=${this.#on("faults")}>${Object.keys(PROFILES).map((name) => html`<option .selected=${live(name === profile)}>${name}</option>`)}</select>
        </div>
        <p class="small soft drawn">${PROFILES[profile]}.</p>
        ${deploymentFields(form, frame)}
      </vsr-settings>
        <div class="row start" ?hidden=${!isEdited && runError === null}>
          ${runError === null ? nothing : html`<p class="bad" role="alert">${runError}</p>`}
          <button class="main">Start</button>
          <button type="button" class="quiet" @click=${this.#discard}>Discard changes</button>
          <span class="small soft">Needs a new run</span>
        </div>
      </form>
      <section>
        <h2>Open a run</h2>
        <form class="row" @submit=${this.#paste}>
          <input name="link" type="text" class="grow" aria-label="URL or command line" placeholder="URL or workload-fuzz command" autocomplete="off" />
          <button>Open</button>
          <label class="small soft">Or drop a run or story file anywhere on the page. <input type="file" accept=".txt,.vsr,.md,text/plain,text/markdown" aria-label="Run or story file" @change=${this.#file} /></label>
        </form>
      </section>
      <section>
        <h2>This run</h2>
        <dl class="num">
          <dt>replies</dt>
          <dd>${countText(frame.totals.replies)}</dd>
          <dt>commits</dt>
          <dd>${countText(frame.totals.commits)}</dd>
          <dt>view changes in ${groupText(frame.group)}</dt>
          <dd>${countText(views.size)}</dd>
          <dt>messages delivered, lost</dt>
          <dd>${countText(frame.totals.delivered)}, ${countText(frame.totals.lost)}</dd>
          <dt>simulated time</dt>
          <dd>${durationText(frame.tick)}</dd>
          <dt><vsr-term word="hash">hash</vsr-term></dt>
          <dd class="mono hash" data-hash=${frame.hash}>${frame.hash}</dd>
        </dl>
        <div class="row after">
          <button @click=${() => opener.start({}, { isPaused: !this.state.isPlaying })}>Reset</button>
          <button ?disabled=${!canUndo} @click=${() => hand.undo()}>Undo</button>
          <button ?disabled=${!canRedo} @click=${() => hand.redo()}>Redo</button>
        </div>
        ${
          proof === null
            ? nothing
            : html`<p class="soft">${proof.is === "verified" ? `Verified: the hash at tick ${proof.at} matches the URL.` : `The hash at tick ${proof.at} does not match the URL.`}</p>`
        }
      </section>
      <section>
        <h2>Runs and branches</h2>
        <ul>
          ${branches.map(
            (other) => html`<li>
              <button aria-current=${other.id === branch} @click=${() => time.switchBranch(other.id)}>
                <span class="grow">${other.name}</span>
                <span class="soft num">ticks ${positionText(other.fork)}–${positionText(other.live)}</span>
              </button>
              ${other.id === branch ? nothing : html`<button class="compare small soft" aria-label="Side by side with ${other.name}" @click=${() => this.app.beside.openBranch(other.id)}>Side by side</button>`}
            </li>`,
          )}
        </ul>
      </section>
      ${this.#story(frame)}`;
  }

  /** @param {import("../../pure/types.js").Frame} frame */
  #story(frame) {
    const { story, caption } = this.state;
    if (!story || story.steps.length === 0) return nothing;
    const { telling = null } = branchOf(this.state) ?? {};
    const id = valueIn(branchOf(this.state)?.cluster ?? "", "story");
    const { title = "Script", sources = [] } = telling ?? this.state.stories.find(({ name }) => name === id) ?? {};
    const isUntold = telling !== null && caption === null;
    const { done } = frame.story;
    const act = branchOf(this.state)?.acts[0];
    const isLed = act !== undefined && tickOf(act) <= frame.tick && done < story.steps.length;
    return html`<section aria-label="Story">
      <h2>${title}</h2>
      ${isUntold ? html`<p><button @click=${() => this.app.audience.resume()}>Show the story</button></p>` : nothing}
      ${sources.length === 0 ? nothing : html`<p class="soft small">Sources: ${sourceLinks(sources)}</p>`}
      <ol class="num">
        ${story.steps.map(
          (step, index) => html`<li class=${index < done ? "done" : ""} aria-current=${index === done ? "step" : nothing}><span>${step}${index < done ? html`<span class="unseen">, done</span>` : nothing}</span></li>`,
        )}
      </ol>
      ${isLed ? html`<p class="soft small">You changed the run at tick ${tickOf(act)}. The remaining steps ${hasEndedStory(branchOf(this.state)?.acts ?? []) ? "are cancelled" : "may have a different outcome"}.</p>` : nothing}
    </section>`;
  }

  /**
   * @param {string} key
   * @param {unknown} now the value of the run that is shown
   * @returns {string} what the next run would start with
   */
  #value(key, now) {
    return this.#edits[key] ?? String(now);
  }

  /**
   * @param {string} key
   * @param {string} value
   */
  #edit = (key, value) => {
    this.#edits = { ...this.#edits, [key]: value };
    this.requestUpdate();
  };

  #discard = () => {
    this.#edits = {};
    this.app.store.dismissRunError();
    this.requestUpdate();
  };

  /** @param {SubmitEvent} event */
  #start = (event) => {
    event.preventDefault();
    void restartWith(this.app, Object.fromEntries(Object.entries(this.#edits).map(([key, value]) => [key, value.trim()])), false);
  };

  /**
   * @param {string} key
   * @param {string} name
   * @param {string} unit
   * @param {number | string} now
   * @param {number} min
   * @param {number} max
   * @param {number} step
   */
  #number(key, name, unit, now, min, max, step) {
    return html`<div class="field">
      <label for=${key}>${name}</label>
      <span class="unit"><input id=${key} aria-label="${name}, ${unit}" type="number" min=${min} max=${max} step=${step} .value=${live(this.#value(key, now))} @input=${this.#on(key)} /><small aria-hidden="true">${unit}</small></span>
    </div>`;
  }

  /** @param {string} key */
  #on(key) {
    return (/** @type {Event} */ event) => this.#edit(key, /** @type {HTMLInputElement} */ (event.target).value);
  }

  /** @param {SubmitEvent} event */
  #paste(event) {
    event.preventDefault();
    const form = /** @type {HTMLFormElement} */ (event.currentTarget);
    const field = /** @type {HTMLInputElement} */ (form.elements.namedItem("link"));
    const text = field.value.trim();
    if (text !== "") this.#open(text);
  }

  /** @param {Event} event */
  async #file(event) {
    const field = /** @type {HTMLInputElement} */ (event.target);
    const file = field.files?.[0];
    if (!file) return;
    this.#open(await textOfFile(file, this.app.store));
    // The same file, once it is changed, is to be opened again.
    field.value = "";
  }

  /** @param {string} text */
  #open(text) {
    void this.app.opener.open(text, { isCalm: true, isGiven: true });
  }
}

customElements.define("vsr-run", RunPanel);
