/** The search screen, “Plant a bug”: a ladder of bugs, a field of seeds that fills as they run, and one failure as it shrinks. */

import { html, nothing } from "lit";
import { FRONT_PAGE, isEmbedsOnly, sourceUrl } from "../../browser/site.js";
import { isEmbed } from "../../browser/host.js";
import { BUGS, hasHarm, seedCount, TICKS } from "../../pure/bugs/ladder.js";
import { countText, TICK_MS } from "../../pure/format.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { oncePer } from "../../pure/memo.js";
import { Planter } from "../../state/analysis/planter.js";
import { counted } from "../fuzz/tool.js";
import { Panel, shared } from "../panel.js";
import { seedField } from "./field.js";
import "./runs.js";
import { plantStyles } from "./styles.js";

/**
 * @typedef {import("../../pure/bugs/ladder.js").Bug} Bug
 * @typedef {import("../../state/analysis/fuzzer.js").Hunt} Hunt
 * @typedef {import("../../state/analysis/planter.js").Planted} Planted
 * @typedef {{ bug: Bug, planted: Planted, hunt: Hunt, first: number }} Search
 */

const REDRAW_MS = 150;
const RUN_SECONDS = (TICKS * TICK_MS) / 1000;

/** It outlives the screen, so that the search goes on during a replay. */
const planterOf = oncePer((/** @type {import("../../state/store.js").Store} */ store) => new Planter(store, isEmbed));

export class Plant extends Panel {
  /** @override */
  static styles = [shared, plantStyles];

  get #planter() {
    return planterOf(this.app.store);
  }

  /** @returns {Search | null} */
  get #search() {
    const [{ bug, isStarted }, { planted, hunt }] = [this.#planter, this.state];
    return bug && planted && hunt && isStarted ? { bug, planted, hunt, first: planted.first ?? 0 } : null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.figure, state.planted, state.hunt];
  }

  /** Drawing the field for every report would take the CPU from the search. @override */
  async scheduleUpdate() {
    const { hunt } = this.state;
    if (this.hasUpdated && hunt?.isUnderWay && hunt.played > 0) await new Promise((resolve) => setTimeout(resolve, REDRAW_MS));
    super.scheduleUpdate();
  }

  /** @override */
  render() {
    const search = this.#search;
    const hasLadder = !(this.state.figure && this.#planter.bug);
    const seed = search?.planted.selected?.seed;
    const field = search
      ? seedField(outcomesOf(search), search.first, seed === undefined ? -1 : seed - search.first, (index) => this.#planter.choose(search.first + index))
      : seedField(Array(seedCount(BUGS[0], false)).fill("not run"), 0, -1, null);
    return html`<section class=${hasLadder ? "" : "figure"} aria-label="Plant a bug">
      <header role="status" aria-busy=${search?.hunt.isUnderWay ?? false}>
        <h2 class="num">${search ? headline(search) : "Plant a bug, and let the simulator find it."}</h2>
        <p class="soft num">${search ? explanation(search) : this.#invitation()}</p>
      </header>
      <div class="search">${hasLadder ? this.#ladder() : nothing}${field}</div>
      <vsr-plant-runs .app=${this.app}></vsr-plant-runs>
      <footer>${this.#links(search)}${search ? this.#buttons(search) : nothing}</footer>
    </section>`;
  }

  #invitation() {
    if (this.state.planted && !this.#planter.bug) return "The URL names an unknown bug. Choose one of these.";
    return "Each of these breaks one rule, and works until something fails. Choose one.";
  }

  #ladder() {
    const { bug } = this.#planter;
    const rung = (/** @type {Bug} */ { id, name, note }) =>
      html`<button aria-pressed=${id === bug?.id} @click=${() => this.#planter.plant(id)}><b>${name}</b> <span class="soft small">${note}</span></button>`;
    return html`<div class="ladder">
      <div role="group" aria-label="Bugs">${BUGS.map(rung)}</div>
      <div class="diff">${bug ? diffOf(bug, this.state.planted?.isFixed ?? false) : nothing}</div>
    </div>`;
  }

  /** @param {Search | null} search */
  #links(search) {
    if (!isEmbed) return html`<button class="quiet" @click=${() => this.app.store.showScene("fuzz")}>All rules and options</button>`;
    return search && this.state.figure && !isEmbedsOnly
      ? html`<a href="${FRONT_PAGE}?bug=${search.bug.id}&first=${search.first}" target="_blank" rel="noopener">Open in the playground</a>`
      : nothing;
  }

  /** Two places, whose buttons change with the search, so that neither the focus nor a finger loses its target. @param {Search} search */
  #buttons({ bug, planted: { isFixed, isChoosing, selected }, hunt, first }) {
    const { audience } = this.app;
    const planter = this.#planter;
    const replay = selected?.replay;
    const button = (/** @type {string} */ kind, /** @type {[string, (() => unknown) | null]} */ [label, work]) =>
      html`<button class=${kind} aria-disabled=${!work} @click=${() => work?.()}>${label}</button>`;
    const isBusy = hunt.isUnderWay || isChoosing || selected?.isBusy;
    /** @type {[string, () => unknown]} */
    const more = ["Try other seeds", () => planter.plant(bug.id, first + hunt.seeds)];
    /** @type {[string, () => unknown]} */
    const second = hunt.isUnderWay
      ? ["Stop", () => planter.stop()]
      : isFixed
        ? ["Plant it again", () => planter.plant(bug.id, first)]
        : hunt.found.length > 0
          ? ["Fix it, and run the same seeds", () => this.app.store.update("planted", { isFixed: true })]
          : more;
    if (isEmbed) return button("", second);
    if (isFixed) return html`${button("", second)}${button("main", ["Go on to free play", () => audience.playFreely()])}`;
    const watch = replay ? () => audience.replayBug(replay.markdown, bug.rule) : null;
    return html`${button("", second)}${button("main", watch || isBusy || second === more ? ["Watch it happen", watch] : more)}`;
  }
}

/** @param {Search} search @returns {import("../../pure/bugs/field.js").Outcome[]} */
function outcomesOf({ planted, hunt: { seeds, found, next }, first }) {
  const [failed, cured] = [new Set(found.map(({ seed }) => seed)), new Set(planted.failed)];
  return Array.from({ length: seeds }, (_, index) => {
    const seed = first + index;
    if (failed.has(seed)) return "failed";
    return seed >= next[index % next.length] ? "not run" : cured.has(seed) ? "fixed" : "passed";
  });
}

/** @param {Search} search */
function headline({ bug, planted: { isFixed }, hunt: { played, found, trouble, isUnderWay } }) {
  if (trouble || played === 0) return trouble || (isUnderWay ? "Starting…" : "Stopped.");
  const clusters = `${countText(played)} ${played === 1 ? "cluster" : "clusters"}`;
  if (found.length === 0)
    return isFixed ? `With the fix, ${clusters} passed.` : `${clusters} passed${isUnderWay ? " so far" : ", but the bug is still there"}.`;
  const harmed = isFixed ? 0 : found.filter((finding) => hasHarm(bug, finding)).length;
  if (harmed === found.length) return `${harmed} of ${clusters} ${bug.harm}.`;
  return `${found.length} of ${clusters} failed.${harmed > 0 ? ` ${harmed} ${bug.harm}.` : ""}`;
}

/** @param {Search} search */
function explanation({ planted: { isFixed, failed = [] }, hunt: { seeds, played, found, perSecond, isUnderWay } }) {
  const square = `Each square is up to ${RUN_SECONDS} seconds of random faults, from its own seed.`;
  if (isUnderWay || played === 0) return square;
  if (played < seeds) return `${square} Stopped.`;
  if (isFixed && found.length === 0 && failed.length > 0) return `These are the same seeds, including the ${failed.length} that failed with the bug.`;
  const ticks = found.reduce((sum, { tick }) => sum + tick, (played - found.length) * TICKS);
  return `${square} That was ${counted(Math.round((ticks * TICK_MS) / 60_000), "minute")} in ${(played / perSecond).toFixed(1)}\u00a0s.`;
}

/** @param {Bug} bug @param {boolean} isFixed */
function diffOf({ id, text, diff, rule }, isFixed) {
  const [removed, added] = isFixed ? diff.toReversed() : diff;
  const { path, line } = BUG_LINES[id];
  const place = `${path.split("/").slice(-2).join("/")}:${line}`;
  return html`<p class="soft">${text}</p>
    <del class="mono">- ${removed}</del>
    <ins class="mono ${isFixed ? "" : "planted"}">+ ${added}<small>${isFixed ? "fix" : "bug"}</small></ins>
    <p class="soft small">
      Simplified from ${sourceUrl === "" ? html`<span title=${path}>${place}</span>` : html`<a href="${sourceUrl}${path}#L${line}" target="_blank" rel="noopener noreferrer">${place}</a>`}.
      <a href=${ruleUrl(rule)} target="_blank">The rule</a>
    </p>`;
}

customElements.define("vsr-plant", Plant);
