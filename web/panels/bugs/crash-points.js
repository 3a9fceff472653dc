/** A choice of “Fuzz this run”: a kill or a power cut before and after each write and fsync of a range. */

import { html } from "lit";
import { crashesText, hasPassed, NO_CRASHES } from "../../pure/figure/crash-grid.js";
import { capitalised, counted, secondsText } from "../../pure/format.js";
import { CrashTester } from "../../state/analysis/crash-tester.js";
import { Examiner } from "../../state/analysis/examiner.js";
import { emptyField, resultField } from "./field.js";
import { Form } from "./form.js";

/** @import { Case, Crashes } from "../../pure/figure/crash-grid.js" */
/** @import { CrashTest } from "../../state/analysis/crash-tester.js" */
/** @import { App } from "../panel.js" */

/** A second of free play has several hundred cases, and each is simulated from tick 0. */
const RANGE_TICKS = 100;
const TICK_MAX = 10_000_000;
const VICTIMS = [
  ["writer", "The replica that writes"],
  ["all", "All replicas at once"],
];

/** The range ends at the shown time, until the visitor types another. @param {App} app */
function formOf({ store }) {
  const to = Math.max(RANGE_TICKS, store.state.run.shown.tick);
  const range = { from: secondsText(to - RANGE_TICKS + 1), to: secondsText(to) };
  return new Form(store, "crashes", { ...range, victims: "writer" });
}

/** Nothing is written before tick 1. @param {Form} form */
const firstTick = (form) => Math.max(1, form.ticks("from") ?? 1);

/** @type {import("./fuzz-run.js").Choice} */
export const crashPoints = {
  label: "Crash point",
  hint: "Crash at every write and fsync",
  verb: "Try every crash",
  job: "crashes",
  isRunning: ({ crashes }) => crashes?.isRunning ?? false,
  stop: ({ jobs }) => jobs.get(CrashTester).stop(),

  start(app) {
    const form = formOf(app);
    const range = { from: firstTick(form), to: form.ticks("to") ?? 1 };
    const onFirstFailure = (/** @type {Case} */ result) => {
      if (!app.store.state.jobs.selected.crashes) select(app, result.case, result);
    };
    void app.jobs.get(Examiner).select("crashes", null);
    app.jobs.get(CrashTester).start(range, { together: form.values.victims === "all", onFirstFailure });
  },

  parts(app) {
    const { crashes } = app.store.state.jobs;
    const results = crashes?.results ?? NO_CRASHES;
    const form = formOf(app);
    const invitation = "Each square is this run with one kill or power cut, from which the cluster must recover.";
    return {
      name: "Crash points",
      headline: crashes ? headline(crashes) : "Crash at every write and fsync.",
      explanation: crashes ? explanation(crashes) : invitation,
      progress: results.cases.length / Math.max(1, results.count),
      fields: html`${form.time("from", "From", { min: 0, max: TICK_MAX, format: secondsText })}
        ${form.time("to", "To", { min: firstTick(form), max: TICK_MAX, format: secondsText })}
        ${form.menu("victims", "What crashes", VICTIMS)}`,
      error: crashes?.error,
      results: results.count > 0 ? crashField(app, results) : emptyField(),
    };
  },
};

/** @param {App} app @param {Crashes} results */
function crashField(app, { count, cases }) {
  const finished = new Map(cases.map((result) => [result.case, result]));
  return resultField({
    nouns: ["Crash", "Crashes"],
    first: 1,
    count,
    failures: cases.filter((result) => !hasPassed(result)).map((result) => result.case),
    outcomeOf: (number) => (finished.has(number) ? "passed" : "not run"),
    selected: app.store.state.jobs.selected.crashes?.number,
    select: (number) => select(app, number, finished.get(number)),
  });
}

/** @param {App} app @param {number} number @param {Case | undefined} result */
function select({ jobs }, number, result) {
  void jobs.get(Examiner).select("crashes", {
    name: `crash ${number}`,
    number,
    link: result?.link ?? "",
    hasFailed: result !== undefined && !hasPassed(result),
    invariant: result?.property ?? undefined,
    text: result ? `${capitalised(result.description)}. ${outcomeText(result)}` : "It has not been tried.",
  });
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
    `From ${secondsText(range.from)} to ${secondsText(range.to)}.`,
    !isRunning && results.cases.length < results.count && "Stopped.",
    failsAnyway && "The run also fails without a crash.",
    losses > 0 && `${counted(losses, "crash", "crashes")} lost an acknowledged write, which these settings allow.`,
    results.count > 0 && "Press a square to see its crash.",
    results.count === 0 && results !== NO_CRASHES && "Choose another range, or send a write first.",
  ];
  return sentences.filter(Boolean).join(" ");
}
