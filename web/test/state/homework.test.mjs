/** Lessons as homework: the limits that a student is told of, and how the CLI grades what the page hands in. */

import { openPage } from "./node-page.mjs";
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { mergeLink, tickOf } from "../../pure/link.js";
import { exceededLimit, limitsAt } from "../../pure/story/challenge-limits.js";
import { nextSlice } from "../../sim/replay.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { lacksFix, withPendingRule } from "../../state/challenge/solution.js";
import { cardExercise } from "../../state/story/exercise.js";
import { dist } from "../../tools/server.mjs";
import { builtInChallenges } from "../../tools/story-files.mjs";
import { useFakeWorkers } from "../analysis/fake-workers.mjs";
import { builtCli } from "../tools/shell.mjs";

globalThis.location = new URL("https://example.org/vsr/index.html");
globalThis.document = { documentElement: { hasAttribute: () => false } };
const { puzzleUrl, shownPuzzle } = await import("../../browser/puzzle.js");
const { solutionUrl } = await import("../../browser/solution-url.js");
const { pageUrl, viewQuery } = await import("../../browser/view-query.js");
// The engine takes a document for a browser.
delete globalThis.document;

const CLI = process.env.WORKLOAD_FUZZ ?? builtCli("ci");
const LESSON = readFileSync(new URL("../../../engine/challenges/fix-commit.md", import.meta.url), "utf8");

class Student {
  /** @param {string} lesson its link or its Markdown */
  static async open(lesson) {
    return new Student(await openPage(lesson));
  }

  constructor(app) {
    this.app = app;
    this.lesson = new Lesson(app);
  }

  get state() {
    return this.app.store.state;
  }

  /** Waits for the work, and for the judge. */
  async after(work) {
    await work;
    while (this.state.story.isJudging) await nextSlice();
  }

  wait(ticks) {
    return this.after(this.app.commands.seek({ tick: this.state.run.shown.tick + ticks, step: 0 }));
  }

  async skipTo(phase) {
    await this.after(this.lesson.skip());
    assert.equal(this.lesson.phase, phase, this.app.now.link());
  }

  act(...actions) {
    return this.after(this.app.commands.act(...actions));
  }

  /** Makes the moves of the lesson's own attack, each somewhat later. @param {() => unknown} beforeLast */
  async attack(beforeLast = () => {}) {
    const acts = this.lesson.story.lesson.attack.split("_");
    const ticks = [...new Set(acts.map(tickOf))];
    for (const [index, tick] of ticks.entries()) {
      await this.wait(tick - (ticks[index - 1] ?? tick) + 37);
      if (index === ticks.length - 1) await beforeLast();
      await this.act(...acts.filter((act) => tickOf(act) === tick).map((act) => act.replace(/^\d+\./, "")));
    }
    await this.skipTo("broken");
  }

  /** Chooses the right fix, or writes it and has it checked. @returns its text, and what starts the replay */
  async fix() {
    const choice = this.lesson.story.lesson.choices.find(({ is_right: isRight }) => isRight);
    if (choice) return { text: choice.text, replay: () => this.lesson.check(choice.setup) };
    const [exercise, checker] = [cardExercise(this.state), this.app.jobs.get(RuleChecker)];
    await checker.load(false);
    checker.setDraft(exercise, checker.infoOf(exercise).answer);
    checker.start(exercise);
    while (checker.checkOf(exercise).isRunning) await nextSlice();
    const { text, keys } = checker.compile(exercise);
    const replay = () => this.app.commands.open(mergeLink(exercise.replay, keys), { isCalm: true, isGiven: true });
    return { text, replay, isWritten: true };
  }

  get address() {
    return pageUrl(withPendingRule(this.state, this.app.now.link()), viewQuery(this.state));
  }

  get limits() {
    return limitsAt(this.lesson.story, this.state.story.ruling, this.state.run.shown).map((limit) => limit.join(" "));
  }

  get exceeded() {
    return exceededLimit(this.lesson.story, this.state.story.ruling, this.state.run.shown)?.title;
  }
}

/** @param {string} lesson its id @param {Record<string, string>} urls by name @returns the CLI's verdicts, by name */
function grade(lesson, urls) {
  const input = Object.entries(urls).map(([name, url]) => `${name} ${url}\n`);
  const { stdout } = spawnSync(CLI, ["challenge", lesson, "--json", "-"], { input: input.join(""), encoding: "utf8" });
  const verdicts = stdout.trim().split("\n");
  return Object.fromEntries(verdicts.map((line) => JSON.parse(line)).map((verdict) => [verdict.name, verdict]));
}

const lessons = (await builtInChallenges(dist)).filter(({ lesson }) => lesson);
assert.equal(lessons.length, 6);

for (const { name } of lessons) {
  test(`${name}: every URL is graded as the course counts it, and Share gives none of it away`, async (t) => {
    useFakeWorkers(t);
    const student = await Student.open(`challenge=${name}`);
    const { lesson } = student;
    const puzzle = puzzleUrl(shownPuzzle(student.state));
    assert.doesNotMatch(puzzle, /act=|rule-|step=/);
    const urls = { puzzle };
    const expected = { puzzle: ["no-actions", null, false] };
    const handIn = (step, fix, isShowMe = false) => {
      assert.equal(puzzleUrl(shownPuzzle(student.state)), puzzle, step);
      urls[`copied-${step}`] = solutionUrl(student.state);
      urls[`address-${step}`] = student.address;
      assert.equal(lacksFix(student.state), fix === null, step);
      expected[`copied-${step}`] = [fix ? "solved" : "not-fixed", fix, isShowMe];
      expected[`address-${step}`] = expected[`copied-${step}`];
    };

    await student.attack(() => {
      assert.equal(solutionUrl(student.state), null);
      urls.unfinished = student.address;
      expected.unfinished = [lesson.moves.length > 0 ? "not-reached" : "no-actions", null, false];
    });
    handIn("broken", null);
    await student.after(lesson.showStep(true));
    handIn("fixing", null);
    const { text, replay, isWritten } = await student.fix();
    const fix = { is_right: true, text };
    if (isWritten) handIn("passed", fix);
    await student.after(replay());
    assert.equal(lesson.phase, "replaying");
    handIn("replaying", fix);
    await student.skipTo("done");
    handIn("done", fix);
    await student.after(lesson.showMe());
    await student.skipTo("broken");
    handIn("shown", null, true);

    const verdicts = Object.entries(grade(name, urls));
    const found = verdicts.map(([step, { outcome, fix, is_show_me: isShowMe }]) => [step, [outcome, fix, isShowMe]]);
    assert.deepEqual(Object.fromEntries(found), expected);
    const teacher = await Student.open(urls["copied-done"]);
    await teacher.after();
    assert.equal(teacher.lesson.phase, "done", "the URL opens at the conclusion");
  });
}

/** @param {string} fields */
const lessonWith = (fields) => Student.open(LESSON.replace(/^Tools:/m, `${fields}\n\nTools:`));

test("a lesson states its budget before the first move, counts against it, and refuses one more", async () => {
  const student = await lessonWith("Budget: 2 actions");
  assert.deepEqual(student.limits, ["Budget: at most 2 actions, 0 used"]);
  for (const replica of [0, 1, 2]) {
    assert.equal(student.lesson.phase, "attacking");
    await student.act(`crash.${replica}`);
    await student.wait(10);
  }
  assert.deepEqual(student.limits, ["Budget: at most 2 actions, 3 used"]);
  assert.deepEqual([student.lesson.phase, student.exceeded], ["refused", "Over budget"]);
  await student.after(student.lesson.undo());
  assert.deepEqual([student.lesson.phase, student.exceeded], ["attacking", undefined]);
});

test("a lesson counts its time limit down, also if the student does nothing", async () => {
  const student = await lessonWith("Time limit: 12 s\n\nHold: 2 s");
  assert.deepEqual(student.limits, ["Time limit: 12 s, 12 s left", "Hold the goal for: 2 s, 0 s so far"]);
  await student.wait(1199);
  assert.deepEqual([student.lesson.phase, student.limits[0]], ["attacking", "Time limit: 12 s, 1 s left"]);
  await student.wait(1);
  assert.deepEqual([student.lesson.phase, student.exceeded], ["refused", "Out of time"]);
  await student.act("crash.0");
  assert.deepEqual([student.lesson.phase, student.exceeded], ["refused", "Out of time"]);
  await student.after(student.lesson.startOver());
  await student.attack();
});

test("the replay on a fix may outlast the time limit", async () => {
  const first = await lessonWith("Time limit: 60 s");
  await first.after(first.lesson.showMe());
  const { start, tick } = first.state.story.ruling;
  const student = await lessonWith(`Time limit: ${tick - start + 10} ticks`);
  await student.after(student.lesson.showMe());
  await student.skipTo("broken");
  const setup = student.lesson.story.link.replace("mutations=M01", "rule-commit=acks.gt.replicas.div.2");
  await student.after(student.lesson.check(setup));
  await student.after(student.app.commands.seek({ tick: tick + 50, step: 0 }));
  assert.equal(student.lesson.phase, "replaying");
  await student.skipTo("done");
});

test("an answer may change the cluster", async () => {
  const quiz = "- [ ] Add a client `clients=2`\n- [x] Wait for a majority";
  const student = await Student.open(LESSON.replace(/^Write: .*/m, quiz));
  const { lesson } = student;
  await student.attack();
  await student.after(lesson.check(lesson.story.lesson.choices[0].setup));
  await student.skipTo("still-broken");
  assert.equal(lesson.fix.choice, "Add a client");
});
