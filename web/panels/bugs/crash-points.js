/** “Crash at every step”: kills a replica, or cuts its power, before and after every write and fsync in a range of this run. */

import { html } from "lit";
import { crashesText, hasPassed, NO_CRASHES } from "../../pure/figure/crash-grid.js";
import { capitalised, counted } from "../../pure/format.js";
import { CrashTester } from "../../state/analysis/crash-tester.js";
import { Examiner } from "../../state/analysis/examiner.js";
import { emptyField, resultField } from "./field.js";
import { Form, jobForm } from "./form.js";
import "./selected-run.js";
import { Task, thisRun } from "./task.js";

/** @import { Case, Crashes } from "../../pure/figure/crash-grid.js" */
/** @import { CrashTest } from "../../state/analysis/crash-tester.js" */
/** @import { State } from "../panel.js" */

/** A second of free play has several hundred cases, and each is simulated from tick 0. */
const RANGE_TICKS = 100;
const TICK_MAX = 10_000_000;
const VICTIMS = [
  ["writer", "The replica that writes"],
  ["all", "All replicas at once"],
];

export class CrashPoints extends Task {
  /** The range ends at the shown tick, until the visitor types another. */
  get #form() {
    const to = Math.max(RANGE_TICKS, this.state.run.shown.tick);
    return new Form(this.app.store, "crashes", { from: String(to - RANGE_TICKS + 1), to: String(to), victims: "writer" });
  }

  /** @override */
  get isRunning() {
    return this.state.jobs.crashes?.isRunning ?? false;
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs, run }) {
    return [jobs.crashes, jobs.forms, jobs.selected.crashes?.number, run.frame];
  }

  /** @override */
  render() {
    const { app, isRunning } = this;
    const { crashes } = this.state.jobs;
    const results = crashes?.results ?? NO_CRASHES;
    const form = this.#form;
    const fields = html`${thisRun(app, crashes)}
      ${form.number("from", "From tick", 1, TICK_MAX)} ${form.number("to", "To tick", Number(form.values.from), TICK_MAX)}
      ${form.menu("victims", "What crashes", VICTIMS)}`;
    const stop = () => app.jobs.get(CrashTester).stop();
    return this.layout({
      name: "Crash points",
      headline: crashes ? headline(crashes) : "Crash at every write and fsync.",
      explanation: crashes ? explanation(crashes) : "Each square is this run with one kill or power cut, from which the cluster must recover.",
      progress: results.cases.length / Math.max(1, results.count),
      options: jobForm(fields, { verb: "Try every crash", isRunning, start: () => this.#start(), stop, error: crashes?.error }),
      results: results.count > 0 ? this.#field(results) : emptyField(),
      details: html`<vsr-selected-run .app=${app} task="crashes"></vsr-selected-run>`,
    });
  }

  /** @param {Crashes} results */
  #field({ count, cases }) {
    const finished = new Map(cases.map((result) => [result.case, result]));
    return resultField({
      nouns: ["Crash", "Crashes"],
      first: 1,
      count,
      failures: cases.filter((result) => !hasPassed(result)).map((result) => result.case),
      outcomeOf: (number) => (finished.has(number) ? "passed" : "not run"),
      selected: this.state.jobs.selected.crashes?.number,
      select: (number) => this.#select(number, finished.get(number)),
    });
  }

  #start() {
    const { jobs } = this.app;
    const { from, to, victims } = this.#form.values;
    const onFirstFailure = (/** @type {Case} */ result) => {
      if (!this.state.jobs.selected.crashes) this.#select(result.case, result);
    };
    void jobs.get(Examiner).select("crashes", null);
    jobs.get(CrashTester).start({ from: Number(from), to: Number(to) }, { together: victims === "all", onFirstFailure });
  }

  /** @param {number} number @param {Case | undefined} result */
  #select(number, result) {
    void this.app.jobs.get(Examiner).select("crashes", {
      name: `crash ${number}`,
      number,
      link: result?.link ?? "",
      hasFailed: result !== undefined && !hasPassed(result),
      invariant: result?.property ?? undefined,
      text: result ? `${capitalised(result.description)}. ${outcomeText(result)}` : "It has not been tried.",
    });
  }
}

/** @param {Case} result */
function outcomeText(result) {
  if (!hasPassed(result)) return result.explanation;
  return `The cluster recovers${result.lost_acknowledged ? ", but an acknowledged write is lost" : ""}.`;
}

/** @param {CrashTest} test */
function headline({ results, isRunning }) {
  if (results === NO_CRASHES) return isRunning ? "Listing the writes…" : "No crash was tried.";
  const failed = results.cases.filter((result) => !hasPassed(result)).length;
  const isPartial = results.cases.length < results.count;
  return `${crashesText(results)}${isPartial && failed > 0 ? `: ${failed} failed` : ""}.`;
}

/** @param {CrashTest} test */
function explanation({ range, results, failsAnyway, isRunning }) {
  const losses = results.cases.filter((result) => hasPassed(result) && result.lost_acknowledged).length;
  const sentences = [
    `Ticks ${range.from} to ${range.to}.`,
    !isRunning && results.cases.length < results.count && "Stopped.",
    failsAnyway && "The run also fails without a crash.",
    losses > 0 && `${counted(losses, "crash", "crashes")} lost an acknowledged write, which these settings allow.`,
    results.count > 0 && "Press a square to see its crash.",
    results.count === 0 && results !== NO_CRASHES && "Choose other ticks, or send a write first.",
  ];
  return sentences.filter(Boolean).join(" ");
}

customElements.define("vsr-crash-points", CrashPoints);
