/** One stage of “Plant a bug”, which a story card's `Fuzz:` line shows in the cluster's place. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { BUGS } from "../../pure/bugs/ladder.js";
import { drawRun, runHeight, STEPS_HEIGHT, tagRowsHeight } from "../../pure/bugs/strips.js";
import { counted } from "../../pure/format.js";
import { Planter } from "../../state/analysis/planter.js";
import { branchOf, cardFuzz } from "../../state/store.js";
import { shared } from "../panel.js";
import { sentenceSpans } from "../what-happened/steps.js";
import { emptyField, seedField } from "./field.js";
import { COLOURS } from "./selected-run.js";
import { Task } from "./task.js";

/** @import { NarratedStep } from "../../pure/types.js" */
/** @import { Sweep } from "../../state/analysis/fuzzer.js" */
/** @import { State } from "../panel.js" */

/** Every reader gets the same seeds, also after a reload. */
const FIRST_SEED = 1;
const LANE = 16;

const styles = css`
  :host {
    display: grid;
    min-width: 0;
    contain: size;
    grid-template: minmax(0, 1fr) / minmax(0, 960px);
    justify-content: center;
  }
  section {
    display: flex;
    flex-direction: column;
    gap: 8px;
    padding: 4px 14px;
    overflow: auto;
    outline-offset: -2px;
  }
  section > :first-child {
    margin-top: auto;
  }
  section > :last-child {
    margin-bottom: auto;
  }
  [role="status"] {
    font-size: 17px;
    font-weight: 600;
    text-align: center;
  }
  .field {
    flex: 0 1 auto;
    min-height: 0;
  }
  svg {
    width: 100%;
    height: 100%;
  }
  vsr-picture {
    flex: none;
  }
  ol {
    display: grid;
    gap: 4px;
    margin: 0 auto;
    padding-left: 24px;
    font-size: clamp(13px, 1.15vw, 16px);
    line-height: 1.3;
  }
  .decision,
  .harm {
    font-weight: 600;
  }
  .harm {
    color: var(--bad);
  }
`;

export class CardFuzz extends Task {
  /** @override */
  static styles = [shared, styles];

  get #planter() {
    return this.app.jobs.get(Planter);
  }

  /** @override */
  get isRunning() {
    return this.#planter.sweep?.isRunning ?? false;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { jobs } = state;
    return [cardFuzz(state), jobs.planted, jobs.plantedSweep, jobs.selected.bug];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#planter.follow(isEmbed);
  }

  /** The search must not slow down the next story. @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    if (!branchOf(this.state)?.telling?.marked.some(({ fuzz }) => fuzz)) this.#planter.stop();
  }

  /** @override */
  willUpdate() {
    const fuzz = this.isConnected && cardFuzz(this.state);
    if (!fuzz) return;
    const bug = BUGS.find(({ rule }) => rule === fuzz.rule)?.id ?? fuzz.rule;
    this.app.store.jobs.plant({ bug, first: FIRST_SEED, isFixed: fuzz.stage === "fixed" });
  }

  /** @override */
  render() {
    return html`<section aria-label="Fuzzer" tabindex="0">${this.#stage()}</section>`;
  }

  #stage() {
    const stage = cardFuzz(this.state)?.stage;
    const { sweep } = this.#planter;
    const failure = sweep && this.state.jobs.selected.bug;
    if (stage === "steps" && failure?.whatHappened) {
      const steps = listedSteps(failure.whatHappened.steps);
      return html`<p role="status">Seed ${failure.number}, shrunk</p>
        ${failure.shrunk ? numberedStrip(failure.shrunk, steps) : nothing}
        <ol>${steps.map((step) => html`<li>${sentenceSpans(step)}</li>`)}</ol>`;
    }
    if (failure && (stage === "shrink" || stage === "steps")) {
      return html`<vsr-selected-run .app=${this.app} task="bug" bare></vsr-selected-run>`;
    }
    const isStopped = sweep && !sweep.isRunning && sweep.done < sweep.seeds;
    const again = () => this.#planter.plant(this.state.jobs.planted?.bug ?? "", FIRST_SEED);
    return html`<p role="status" class="num" aria-busy=${this.isRunning}>
        ${sweep ? resultText(sweep) : "Starting…"}
        ${isStopped ? html`<button @click=${again}>Fuzz again</button>` : nothing}
      </p>
      ${sweep ? seedField(sweep, undefined, undefined) : emptyField()}`;
  }
}

/** A card has little room, and its strip shows the earlier faults and the end of each. @param {NarratedStep[]} steps */
function listedSteps(steps) {
  const hasOnly = (/** @type {NarratedStep} */ { sentences }, /** @type {string[]} */ kinds) => {
    return sentences.every(({ kind }) => kinds.includes(kind));
  };
  const first = steps.findIndex((step) => !hasOnly(step, ["fault", "fault-end", "vote", "view-start"]));
  return steps.slice(Math.max(0, first)).filter((step) => !hasOnly(step, ["fault-end", "vote"]));
}

/** @param {import("../../pure/bugs/strips.js").Summary} run @param {{ tick: number }[]} steps */
function numberedStrip(run, steps) {
  const form = { lane: LANE, until: run.strip.now, hasKey: true, hasTagRows: true, colours: COLOURS };
  const ticks = steps.map(({ tick }) => tick);
  const draw = (/** @type {{ width: number }} */ { width }) => drawRun(run, { ...form, width }, null, ticks);
  const height = STEPS_HEIGHT + runHeight(run.strip.replicas, LANE, true) + tagRowsHeight(run.strip);
  return html`<vsr-picture .minHeight=${height} .draw=${draw}></vsr-picture>`;
}

/** @param {Sweep} sweep */
function resultText({ error, done, found, isRunning }) {
  const seeds = counted(done, "seed");
  const result = found.length > 0 ? `${found.length} of ${seeds} failed` : `${seeds} passed`;
  return error || `${result}${isRunning ? " so far" : ""}.`;
}

customElements.define("vsr-card-fuzz", CardFuzz);
