/** The selected result of a task, or else this run: its strip, the same run as it shrinks, what happened, and its failure probability. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { drawRun, faultCount, runHeight, tagRowsHeight } from "../../pure/bugs/strips.js";
import { capitalised, counted } from "../../pure/format.js";
import { clusterOf, mergeLink, pairsOf } from "../../pure/link.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { Examiner, lastTick, STRIP_COLUMNS, shownResult } from "../../state/analysis/examiner.js";
import { estimateFor, FailureEstimator } from "../../state/analysis/failure-estimator.js";
import { reveal } from "../controls/reveal.js";
import { figure, Panel, shared } from "../panel.js";
import "../picture.js";
import "../what-happened/failure.js";
import "./probability.js";
import { copyButtons } from "./steps.js";
import { openRun } from "./task.js";

/** @import { Summary } from "../../pure/bugs/strips.js" */
/** @import { BugTask } from "../../pure/routes.js" */
/** @import { Shrunk } from "../../pure/types.js" */
/** @import { Selected } from "../../state/analysis/examiner.js" */
/** @import { State } from "../panel.js" */

export const COLOURS = { ...PAGE_COLOURS, bad: "var(--bad)" };
/** From this window height on, lanes are taller. An embed has less around its strips. */
const ROOMY_HEIGHT = isEmbed ? 660 : 850;
const CARD_ROOMY_HEIGHT = 720;
/** @type {Selected} */
const NO_RUN = { name: "", link: "", hasFailed: false };

export class SelectedRun extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      p {
        min-height: 24px;
        overflow-wrap: anywhere;
      }
      .bad {
        color: var(--bad);
      }
      .title {
        justify-content: space-between;
        row-gap: 2px;
      }
      .actions {
        gap: 6px;
        min-height: 30px;
        font-size: 14px;
      }
      vsr-failure {
        --replay-height: min(440px, 100vh - 220px);
        flex: 3 1 640px;
        min-width: 0;
        max-width: 1040px;
        padding: 10px 14px;
        border: 1px solid var(--rule);
        border-radius: 10px;
        background: var(--sheet);
      }
      .told {
        display: flex;
        flex-wrap: wrap;
        gap: 0 20px;
        align-items: start;
      }
      .told:has(vsr-failure) {
        margin-top: 8px;
      }
      .reproduction {
        flex: 1 1 260px;
        display: grid;
        gap: 6px;
        padding: 6px 0 12px;
        font-size: 14px;
      }
      @media ${figure} {
        @media (height >= ${ROOMY_HEIGHT}px) {
          section {
            margin-block: 18px 8px;
          }
        }
      }
      @media (width < 600px) {
        p {
          font-size: 14px;
        }
        :host([task="bug"]) .actions {
          width: 100%;
        }
        .actions button {
          padding-inline: 7px;
        }
      }
    `,
  ];

  /** The selector of the part that the visitor has asked for, which may be below the fold. */
  #awaited = "";
  #wasShrinking = false;

  get #task() {
    return /** @type {BugTask} */ (this.getAttribute("task"));
  }

  /** On a story's card, the strips have the whole stage. */
  get #isAlone() {
    return this.hasAttribute("bare");
  }

  /** Otherwise a fault's name lies on its lane. */
  get #hasTagRows() {
    return this.#isAlone || (isEmbed && innerHeight >= CARD_ROOMY_HEIGHT);
  }

  get #selected() {
    return this.state.jobs.selected[this.#task];
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [this.#selected, jobs.planted, jobs.estimate?.run, run.frame, run.seeking];
  }

  /** @override */
  firstUpdated() {
    if (this.#task !== "bug" && this.#selected?.shrinking) this.#awaited = "section";
  }

  /** Scrolls when shrinking starts and ends, but not for each report. @override */
  updated() {
    const isShrinking = Boolean(this.#selected?.shrinking);
    const isProgress = this.#awaited === "section" && isShrinking && this.#wasShrinking;
    const part = this.#awaited && this.renderRoot.querySelector(this.#awaited);
    if (part && !isProgress) requestAnimationFrame(() => part.scrollIntoView({ block: "nearest" }));
    if (!isShrinking || this.#awaited !== "section") this.#awaited = "";
    this.#wasShrinking = isShrinking;
  }

  /** @override */
  render() {
    // A planted bug shrinks by itself, so both strips keep their room while they are empty, and nothing moves.
    const isPlanted = this.#task === "bug";
    const run = this.#selected ?? (isPlanted ? NO_RUN : this.#shownRun());
    const hasShrink = isPlanted || Boolean(run.shrinking || run.reproduction);
    const probability = html`<vsr-probability .app=${this.app} .link=${run.link}></vsr-probability>`;
    return html`<div class="row title">
        <p class="num">${this.#title(run)}</p>
        ${isEmbed || this.#isAlone ? nothing : html`<div class="row actions">${this.#actions(run)}</div>`}
      </div>
      ${run.text ? html`<p class=${run.hasFailed ? "bad" : "soft"}>${run.text}</p>` : nothing}
      ${run.error ? html`<p role="alert">${run.error}</p>` : nothing}
      ${strip(run, run.whole, !hasShrink, this.#hasTagRows)}
      ${hasShrink ? this.#shrinkSection(run) : html`<div class="told">${this.#whatHappened(run)}</div>`}
      ${estimateFor(this.state, run.link) ? probability : nothing}`;
  }

  /** @returns {Selected} */
  #shownRun() {
    const { now } = this.app;
    const soFar = now.strip(0, this.state.run.shown.tick, STRIP_COLUMNS);
    if (!soFar) this.updateAfterSeek();
    return { ...shownResult(this.state), whole: soFar && { strip: soFar, violator: null } };
  }

  /** @param {Selected} run */
  #title(run) {
    const { planted } = this.state.jobs;
    if (run === NO_RUN)
      return html`<span class="soft">${planted ? "Press a square to see its run." : "A failing seed will appear here, and be shrunk."}</span>`;
    const name = html`<b>${capitalised(run.name)}</b>`;
    const isSeed = this.#selected && (this.#task === "bug" || this.#task === "fuzz");
    if (!run.whole || !isSeed) return name;
    const faults = counted(faultCount(run.whole.strip), "fault");
    if (run.hasFailed || run.whole.violator !== null) return html`${name} had ${faults} before it failed.`;
    if (run.isUnchecked) return html`${name} has ${faults}. The search has not reached it.`;
    return html`${name} passed, with ${faults}${this.#task === "bug" && planted?.isFixed ? " and the bug fixed" : ""}.`;
  }

  /** @param {Selected} run */
  #actions(run) {
    const { app } = this;
    const { name, link, invariant, shrinking } = run;
    const isResult = Boolean(this.#selected);
    const deselect = () => app.jobs.get(Examiner).select(this.#task, null);
    // A search's result opens as a branch, from its steps.
    const canOpen = isResult && link && this.#task !== "search";
    return html`<button ?hidden=${!canOpen} aria-label="Open ${name}" @click=${() => openRun(app, link)}>Open</button>
      <button ?hidden=${!invariant} aria-label=${shrinking ? nothing : `Shrink ${name}`} title="Reduce it to a few actions, a URL and a Rust test"
        @click=${this.#shrink}>${shrinking ? "Stop shrinking" : "Shrink"}</button>
      <button ?hidden=${!link || !run.hasFailed} @click=${() => this.#estimate(run)}>Failure probability</button>
      <button ?hidden=${!isResult || this.#task === "bug"} class="quiet" @click=${deselect}>Deselect</button>`;
  }

  #shrink() {
    const examiner = this.app.jobs.get(Examiner);
    if (this.#selected?.shrinking) return examiner.stopShrinking(this.#task);
    this.#awaited = "section";
    if (this.#selected) void examiner.shrink(this.#task);
    else examiner.shrinkShown(this.#task);
  }

  /** @param {Selected} run */
  #estimate(run) {
    const isStall = run.hasFailed && !run.invariant;
    if (!estimateFor(this.state, run.link)) this.app.jobs.get(FailureEstimator).start(run.link, isStall ? "never-reply" : "violation", lastTick(run));
    this.#awaited = "vsr-probability";
    this.requestUpdate();
  }

  /** @param {Selected} run */
  #shrinkSection(run) {
    return html`<section aria-label="Shrink">
      <p class="num" role="status" aria-busy=${Boolean(run.shrinking)}>${shrinkText(run)}</p>
      ${strip(run, run.shrunk, true, this.#hasTagRows)}
      <div class="told">${this.#whatHappened(run)}${run.reproduction ? this.#reproduction(run.reproduction) : nothing}</div>
    </section>`;
  }

  /** Plant a bug shows it itself, beside the run without the bug. @param {Selected} run */
  #whatHappened({ link, shrunkLink, whatHappened }) {
    if (!whatHappened || this.#task === "bug") return nothing;
    const show = (/** @type {Event} */ { target }) => reveal(/** @type {Element} */ (target), 8);
    return html`<vsr-failure .link=${shrunkLink || link} .result=${whatHappened} .isCalm=${this.state.preferences.isCalm}
      @toggle=${show}></vsr-failure>`;
  }

  /** @param {Shrunk} reproduction */
  #reproduction({ link, replicas, clients, notes, test }) {
    const cluster = mergeLink(clusterOf(link), { v: null, seed: null, replicas: null, clients: null });
    const settings = pairsOf(cluster).map((pair) => pair.join("="));
    return html`<div class="reproduction">
      <p class="soft">${counted(replicas, "replica")}, ${counted(clients, "client")} <code class="mono">${settings.join(" ")}</code></p>
      ${notes.map((note) => html`<p class="soft">${note}</p>`)}
      <p class="row" ?hidden=${isEmbed}>
        <button class="main" @click=${() => openRun(this.app, link)}>Open the shrunk run</button>${copyButtons(link, test)}
      </p>
    </div>`;
  }
}

/**
 * Both strips of a run have the same time axis.
 * @param {Selected} run
 * @param {Summary | null | undefined} summary
 * @param {boolean} isLast
 * @param {boolean} hasTagRows
 */
function strip({ whole, shrunk, whatHappened, reproduction, hasFailed }, summary, isLast, hasTagRows) {
  const replicas = summary?.strip.replicas ?? 3;
  const lane = innerHeight < (hasTagRows ? CARD_ROOMY_HEIGHT : ROOMY_HEIGHT) || replicas > 5 ? 14 : 20;
  const until = Math.max(1, whole?.strip.now ?? 0, shrunk?.strip.now ?? 0);
  const form = { lane, until, hasKey: isLast || !hasFailed, hasTagRows, colours: COLOURS };
  const harm = isLast && shrunk && !reproduction ? whatHappened : null;
  const draw = (/** @type {{ width: number }} */ { width }) => (summary ? drawRun(summary, { ...form, width }, harm) : "");
  const height = runHeight(replicas, lane, isLast) + (hasTagRows && summary ? tagRowsHeight(summary.strip) : 0);
  return html`<vsr-picture .minHeight=${height} .draw=${draw}></vsr-picture>`;
}

/** @param {Selected} run */
function shrinkText({ name, whole, shrunk, shrinking, reproduction }) {
  if (reproduction) {
    const { steps, isMinimal } = reproduction;
    const outcome = steps.length === 0 ? "fails with these settings alone" : `shrank to ${counted(steps.length, "action")}`;
    return html`<b>${capitalised(name)} ${outcome}.</b> ${isMinimal ? nothing : "Time ran out, so a shorter run may exist."}`;
  }
  if (shrinking?.stage) return html`<b>Shrinking:</b> ${shrinking.stage}${shrinking.left > 0 ? `, ${counted(shrinking.left, "action")} left` : ""}…`;
  const smallest = shrunk ?? (shrinking && whole);
  if (!smallest) return nothing;
  const count = faultCount(smallest.strip);
  if (shrinking) return html`<b>Shrinking:</b> ${counted(count, "fault")} left…`;
  return html`<b>Shrunk:</b> ${counted(count, "fault")} ${count === 1 ? "is" : "are"} enough.`;
}

customElements.define("vsr-selected-run", SelectedRun);
