/** “Plant a bug”: a ladder of bugs, a field of seeds that fills as they run, and one failure, shrunk and told. */

import { html, nothing } from "lit";
import { FRONT_PAGE, isEmbedsOnly, sourceUrl } from "../../browser/site.js";
import { isEmbed } from "../../browser/host.js";
import { BUGS, hasHarm, TICKS } from "../../pure/bugs/ladder.js";
import { counted, TICK_MS } from "../../pure/format.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { exerciseOf } from "../../pure/rule/exercise.js";
import { Planter } from "../../state/analysis/planter.js";
import "./card-fuzz.js";
import { emptyField, seedField } from "./field.js";
import "./plant-comparison.js";
import { plantStyles } from "./plant-styles.js";
import "./plant-watch.js";
import "./rule-picker.js";
import "./selected-run.js";
import { Task } from "./task.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

/** @import { Bug } from "../../pure/bugs/ladder.js" */
/** @import { Mutation } from "../../pure/types.js" */
/** @import { Sweep } from "../../state/analysis/fuzzer.js" */
/** @import { Comparison, Watched } from "../../state/analysis/planter.js" */
/** @import { Planted } from "../../state/slices/jobs.js" */
/** @import { State } from "../panel.js" */

/** @typedef {[label: string, work: (() => unknown) | null]} Action */

const RUN_SECONDS = (TICKS * TICK_MS) / 1000;

export class Plant extends Task {
  /** @override */
  static styles = [...Task.styles, plantStyles];

  #isPicking = false;
  /** @type {Watched | null} */
  #watched = null;
  /** Where the search was scrolled to when a replay took its place. */
  #searchScroll = 0;

  get #planter() {
    return this.app.jobs.get(Planter);
  }

  /** @override */
  get isRunning() {
    return this.#planter.sweep?.isRunning ?? false;
  }

  /** @override @param {Readonly<State>} state */
  watched({ playback, jobs }) {
    return [playback.figure, jobs.planted, jobs.plantedSweep, jobs.selected.bug, jobs.comparison];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#planter.follow(isEmbed);
  }

  /** @override */
  willUpdate() {
    if (!this.#watched && this.state.jobs.comparison?.watched) this.#searchScroll = this.scrollTop;
  }

  /** A replay opens at its top, and the search returns as it was left. @override */
  updated() {
    const watched = this.state.jobs.comparison?.watched ?? null;
    if (watched === this.#watched) return;
    this.#watched = watched;
    const top = watched || !this.state.jobs.comparison ? 0 : this.#searchScroll;
    // The search has its height only once its parts are drawn.
    requestAnimationFrame(() => this.scrollTo({ top }));
    const hasLostFocus = !watched && document.activeElement === document.body;
    if (hasLostFocus) /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("footer .main"))?.focus();
  }

  /** @override */
  render() {
    const { sweep, preset, rule } = this.#planter;
    const { planted, comparison } = this.state.jobs;
    const lesson = preset?.lesson ?? rule?.rule ?? "";
    const watch = (/** @type {CustomEvent<Watched>} */ { detail }) => this.app.store.jobs.watchPlanted(detail);
    // An embed has a fixed height, so its steps are only beside the replay.
    const steps = html`<vsr-plant-comparison ?hidden=${isEmbed || !comparison}
      .comparison=${isEmbed ? null : comparison} .lesson=${lesson} @watch=${watch}></vsr-plant-comparison>`;
    const replay = html`<vsr-plant-watch .app=${this.app} .bug=${preset?.name ?? rule?.instead} .lesson=${lesson}>
    </vsr-plant-watch>`;
    return html`${comparison?.watched ? replay : [this.#search(), steps]}
      <footer class=${sweep ? "started" : ""}>${sweep && planted ? this.#footer(sweep, planted) : nothing}</footer>`;
  }

  #search() {
    const { sweep, preset, rule } = this.#planter;
    const { planted, selected } = this.state.jobs;
    const isFixed = planted?.isFixed ?? false;
    return this.layout({
      name: "Plant a bug",
      headline: sweep ? headline(sweep, preset, isFixed) : "Plant a bug, and let the simulator find it.",
      explanation: sweep ? explanation(sweep) : this.#invitation(),
      progress: sweep ? sweep.done / sweep.seeds : 0,
      options: this.state.playback.figure && rule ? null : this.#ladder(isFixed),
      results: sweep ? seedField(sweep, selected.bug?.number, (seed) => this.#planter.choose(seed)) : emptyField(),
      details: html`<vsr-selected-run .app=${this.app} task="bug"></vsr-selected-run>`,
    });
  }

  #invitation() {
    if (this.state.jobs.planted && !this.#planter.rule) return "The URL names an unknown bug. Choose one of these.";
    return "Each bug breaks one rule of the protocol, and only a fault exposes it. Choose one.";
  }

  /** @param {boolean} isFixed */
  #ladder(isFixed) {
    const { preset, rule } = this.#planter;
    const other = preset ? undefined : rule;
    const rung = (/** @type {Bug} */ { id, name, note }) =>
      html`<button aria-pressed=${id === preset?.id} @click=${() => this.#planter.plant(id)}><b>${name}</b> <span class="soft small">${note}</span></button>`;
    return html`<div class="ladder">
      <div class="rungs" role="group" aria-label="Bugs" ?inert=${this.#isPicking}>
        ${BUGS.map(rung)}
        <button class="other" ?hidden=${isEmbed} aria-pressed=${Boolean(other)} @click=${this.#openPicker}>
          <b>Break any rule…</b> <span class="soft small">${other?.id ?? counted(this.state.run.frame?.mutations.length ?? 0, "rule")}</span>
        </button>
      </div>
      <div class="diff" ?inert=${this.#isPicking}>${preset && diffOf(preset, isFixed, this.#writeButton(preset))}${other && ruleText(other, isFixed)}</div>
      ${this.#isPicking ? html`<vsr-rule-picker .app=${this.app} @pick=${this.#pick}></vsr-rule-picker>` : nothing}
    </div>`;
  }

  /** The selected failure becomes the first stage of the rule's check. @param {Bug} bug */
  #writeButton({ writable }) {
    if (!writable || isEmbed) return nothing;
    const write = () => {
      const { jobs, route } = this.app.store;
      const { number } = jobs.value.selected.bug ?? {};
      const found = this.#planter.sweep?.found ?? [];
      const failure = found.find(({ seed }) => seed === number) ?? found[0];
      this.#planter.stop();
      jobs.openExercise(exerciseOf(writable, null, failure?.link));
      route.showView("rule");
    };
    return html`<button class="write" @click=${write}>Write the fix</button>`;
  }

  #openPicker() {
    this.#isPicking = true;
    this.requestUpdate();
  }

  /** @param {CustomEvent<string | null>} event */
  async #pick({ detail: id }) {
    if (id) this.#planter.plant(BUGS.find(({ rule }) => rule === id)?.id ?? id);
    this.#isPicking = false;
    this.requestUpdate();
    await this.updateComplete;
    /** @type {HTMLElement} */ (this.renderRoot.querySelector(".other")).focus();
  }

  /** @param {Planted} planted */
  #pageLink({ bug, first }) {
    if (!this.state.playback.figure || isEmbedsOnly) return nothing;
    return html`<a href=${fragmentForm(`${FRONT_PAGE}?bug=${bug}&first=${first}`)} target="_blank" rel="noopener">Open in the playground</a>`;
  }

  /** The steps are below the first screen. */
  #stepsLink() {
    const { comparison } = this.state.jobs;
    if (isEmbed || !comparison || comparison.watched) return nothing;
    const scroll = () => this.renderRoot.querySelector("vsr-plant-comparison")?.scrollIntoView({ block: "start" });
    return html`<button class="link" @click=${scroll}>Read what happened <span aria-hidden="true">↓</span></button>`;
  }

  /**
   * Two places, whose buttons change with the search, so that neither the focus nor a finger loses its target.
   * @param {Sweep} sweep
   * @param {Planted} planted
   */
  #footer(sweep, planted) {
    const { comparison } = this.state.jobs;
    const inReplay = comparison?.watched && this.#replayActions(comparison, planted);
    const [second, main] = inReplay ?? this.#searchActions(sweep, planted);
    const button = (/** @type {string} */ kind, /** @type {Action} */ [label, work]) =>
      html`<button class=${kind} aria-disabled=${!work} @click=${() => work?.()}>${label}</button>`;
    return html`${this.#pageLink(planted)}${this.#stepsLink()}
      ${button("", second)}${main ? button("main", main) : nothing}`;
  }

  /** @param {Comparison} comparison @param {Planted} planted @returns {[second: Action, main: Action | null]} */
  #replayActions({ watched, fixed, error }, { bug, isFixed }) {
    const { jobs } = this.app.store;
    /** @type {Action} */
    const back = ["Back to the search", () => jobs.watchPlanted(null)];
    if (isFixed || error) return [back, null];
    const retest = () => jobs.plant({ bug, isFixed: true });
    if (watched?.side === "fixed") return [back, ["Run all seeds with the fix", retest]];
    return [back, ["Play it with the fix", fixed && (() => jobs.watchPlanted({ side: "fixed", start: null }))]];
  }

  /** @param {Sweep} sweep @param {Planted} planted @returns {[second: Action, main: Action | null]} */
  #searchActions({ first, seeds, found, isRunning, isChoosing }, { bug, isFixed }) {
    const { course, places, store } = this.app;
    const planter = this.#planter;
    const { comparison, selected } = this.state.jobs;
    /** @type {Action} */
    const more = ["Try other seeds", () => planter.plant(bug, first + seeds)];

    let second = more;
    if (isRunning) second = ["Stop", () => planter.stop()];
    else if (isFixed) second = ["Plant it again", () => planter.plant(bug, first)];
    else if (found.length > 0) second = ["Fix it, and run the same seeds", () => store.jobs.plant({ bug, isFixed: true })];

    const watch = () => store.jobs.watchPlanted({ side: "broken", start: null });
    const isPending = isRunning || isChoosing || selected.bug?.shrinking || second === more;
    // An embed leads nowhere else, and keeps the button's place.
    if (isEmbed) return [second, isFixed ? null : ["Watch it happen", comparison && !isChoosing ? watch : null]];

    let main = more;
    if (isFixed && course.isInProgress) main = ["Back to the course", () => course.show()];
    else if (isFixed) main = ["Go on to free play", () => places.go("free")];
    else if (comparison && !isChoosing) main = ["Watch it happen", watch];
    else if (isPending) main = ["Watch it happen", null];
    return [second, main];
  }
}

/** @param {Sweep} sweep @param {Bug | undefined} preset @param {boolean} isFixed */
function headline({ done, found, error, isRunning }, preset, isFixed) {
  if (error || done === 0) return error || (isRunning ? "Starting…" : "Stopped.");
  const clusters = counted(done, "cluster");
  if (found.length === 0 && isFixed) return `With the fix, ${clusters} passed.`;
  if (found.length === 0) return `${clusters} passed${isRunning ? " so far" : ", but the bug is still there"}.`;
  const harmed = preset && !isFixed ? found.filter((finding) => hasHarm(preset, finding)).length : 0;
  if (harmed === found.length) return `${harmed} of ${clusters} ${preset?.harm}.`;
  return `${found.length} of ${clusters} failed.${harmed > 0 ? ` ${harmed} ${preset?.harm}.` : ""}`;
}

/** @param {Sweep} sweep */
function explanation({ seeds, done, found, elapsed, failedBefore = [], isAll, isRunning }) {
  const run = isAll ? "a random cluster with random faults" : `up to ${RUN_SECONDS} seconds of random faults`;
  const square = `Each square is ${run}, from its own seed.`;
  if (isRunning || done === 0) return square;
  if (done < seeds) return `${square} Stopped.`;
  if (found.length === 0 && failedBefore.length > 0) return `These are the same seeds, including the ${failedBefore.length} that failed with the bug.`;
  if (isAll) return `${square} Finished.`;
  const ticks = found.reduce((sum, { tick }) => sum + tick, (done - found.length) * TICKS);
  return `${square} Simulated ${counted(Math.round((ticks * TICK_MS) / 60_000), "minute")} in ${elapsed.toFixed(1)}\u00a0s.`;
}

/** @param {Mutation} mutation @param {boolean} isFixed */
function ruleText({ id, rule, instead }, isFixed) {
  return html`<ins class=${isFixed ? "" : "planted"}><small>${isFixed ? "fix" : "bug"}</small>${isFixed ? rule : instead}</ins>
    <p class="soft small"><a href=${ruleUrl(id)} target="_blank">The rule</a>${isFixed ? nothing : `: ${rule}`}</p>`;
}

/** @param {Bug} bug @param {boolean} isFixed @param {unknown} writeButton */
function diffOf({ id, text, diff, rule }, isFixed, writeButton) {
  const [removed, added] = isFixed ? diff.toReversed() : diff;
  /** @type {{ path: string, line: number }} */
  const { path, line } = JSON.parse(BUG_LINES)[id];
  const place = `${path.split("/").slice(-2).join("/")}:${line}`;
  return html`<p class="soft">${text}</p>
    <del class="mono">- ${removed}</del>
    <ins class="mono ${isFixed ? "" : "planted"}">+ ${added}<small>${isFixed ? "fix" : "bug"}</small>${isFixed ? nothing : writeButton}</ins>
    <p class="soft small">
      Simplified from ${sourceUrl === "" ? html`<span title=${path}>${place}</span>` : html`<a href="${sourceUrl}${path}#L${line}" target="_blank" rel="noopener noreferrer">${place}</a>`}.
      <a href=${ruleUrl(rule)} target="_blank">The rule</a>
    </p>`;
}

customElements.define("vsr-plant", Plant);
