/**
 * The steps of a “Break it, fix it, check it” lesson. The attack and the fix are both part of the run, so its URL
 * restores them.
 */

import { actsUpTo, mergeLink, runOf, tickOf } from "../../pure/link.js";
import { lapsedPart, partsAt, skipTarget } from "../../pure/story/attack.js";
import { progressAt } from "../../pure/story/challenge.js";
import { isOutOfTime } from "../../pure/story/challenge-limits.js";
import { withSource } from "../../pure/story/url.js";
import { withoutDecisions } from "../../pure/what-happened/without-decisions.js";
import { branchOf, linkShown } from "../store.js";
import { attackLink, replayLink } from "../story/exercise.js";
import { hasSurvived } from "./lesson-result.js";

/** @import { LessonPlan, Telling, WhatHappened } from "../../pure/types.js" */
/** @import { App } from "../parts.js" */
/** @import { Controls } from "../run/commands.js" */

/**
 * @typedef {"attacking" | "refused" | "broken" | "fixing"
 *   | "replaying" | "still-broken" | "lucky" | "unlisted" | "done"} Phase
 *   refused: the attempt broke the challenge's terms; lucky: a wrong answer stopped this attack;
 *   unlisted: settings that the lesson does not offer stopped it
 */

export class Lesson {
  #app;

  /** @param {App} app whose run is a lesson's */
  constructor(app) {
    this.#app = app;
  }

  get #state() {
    return this.#app.store.state;
  }

  get story() {
    return /** @type {Telling & { lesson: LessonPlan }} */ (branchOf(this.#state)?.telling);
  }

  get fix() {
    return this.story.challenge?.fix ?? null;
  }

  /** @returns {Phase} */
  get phase() {
    const { ruling, isJudging, isFixing } = this.#state.story;
    const verdict = isJudging ? undefined : progressAt(ruling, this.#state.run.shown).verdict?.outcome;
    if (hasSurvived(this.#state)) {
      if (this.fix?.kind === "other") return "unlisted";
      return this.fix?.isRight ? "done" : "lucky";
    }
    const isAllowed = !verdict || ["solved", "not-reached", "out-of-time"].includes(verdict);
    // Only the replay on a fix may outlast the time limit.
    const isLate = !this.fix && !isJudging && isOutOfTime(this.story, ruling, this.#state.run.shown);
    if (!isAllowed || isLate) return "refused";
    if (this.fix) return verdict === "solved" ? "still-broken" : "replaying";
    if (isFixing && this.willSucceed) return "fixing";
    return verdict === "solved" ? "broken" : "attacking";
  }

  /** Whether the run's actions reach the goal, now or later. */
  get willSucceed() {
    const { ruling, isJudging } = this.#state.story;
    return !isJudging && ruling?.outcome === "solved";
  }

  get parts() {
    const { ruling, goalSpans } = this.#state.story;
    return partsAt(this.story.lesson.parts, goalSpans, ruling, this.#state.run.shown.tick, this.fix !== null);
  }

  /** @returns {string} why an attack that does not succeed has lost a check mark, or has a red mark; else empty */
  get setback() {
    const { ruling, goalSpans } = this.#state.story;
    const { frame, shown } = this.#state.run;
    if (this.phase !== "attacking" || !ruling || ruling.outcome === "solved") return "";
    const part = lapsedPart(goalSpans, ruling, shown.tick);
    const lapse = part === undefined ? "" : `“${this.story.lesson.parts[part]}” is no longer true. `;
    const mark = frame?.violations.length ? "The timeline's red mark is a sign of the bug, but not your goal. " : "";
    return lapse || mark ? `${lapse}${mark}Undo, or carry on.` : "";
  }

  /** The ticks of the moves so far. One press can be several actions. */
  get moves() {
    const acts = actsUpTo(branchOf(this.#state)?.acts ?? [], this.#state.run.shown.tick);
    return [...new Set(acts.map(tickOf))];
  }

  /** The number of moves in the lesson's own attack. */
  get par() {
    return new Set(this.story.lesson.attack.split("_").map(tickOf)).size;
  }

  get hints() {
    return (this.story.challenge_fields ?? []).filter(({ name }) => name === "hint").map(({ value }) => value);
  }

  /** @returns {string | undefined} the one on show */
  get hint() {
    const { title, number } = this.#state.story.hint;
    return title === this.story.title ? this.hints[number - 1] : undefined;
  }

  /**
   * @param {() => boolean} isWanted
   * @returns {Promise<WhatHappened | null>} in the replay on a fix, up to the harm; null if cancelled
   */
  async whatHappened(isWanted) {
    const link = runOf(linkShown(this.#state));
    const result = await this.#app.whatHappened.inRun(link, this.#state.story.ruling?.tick ?? 0, {}, isWanted);
    // The setup and the decision describe the disabled rule, which would give the fix away.
    return result && { ...withoutDecisions(result), setup: [] };
  }

  /** After the last hint, none is shown. */
  nextHint() {
    this.#showHint(this.hint ? this.#state.story.hint.number + 1 : 1);
  }

  skip() {
    return this.#app.commands.send("edit", async ({ story, moves }) => {
      await story.judged;
      const { ruling, goalSpans } = this.#state.story;
      if (!ruling || !this.story?.lesson) return;
      await moves.seek({ tick: skipTarget(goalSpans, ruling, this.fix, this.#state.run.shown.tick), step: 0 });
    });
  }

  undo() {
    return this.#send(async (controls) => {
      const last = this.moves.at(-1);
      if (last === undefined) return;
      const at = Math.max(last - 1, this.story.challenge?.idle.start ?? 0);
      const act = actsUpTo(branchOf(this.#state)?.acts ?? [], last - 1).join("_") || null;
      await this.#open(controls, mergeLink(this.story.link, { act, at }));
    });
  }

  startOver() {
    return this.#send((controls) => this.#open(controls, this.story.link));
  }

  /** Plays the lesson's own attack from the start, under the last hint, which describes it. */
  showMe() {
    this.#showHint(this.hints.length);
    // With a position in the link, the address follows the playhead, so that Back returns to it.
    const at = this.story.challenge?.idle.start ?? null;
    return this.#play(() => mergeLink(this.story.link, { act: this.story.lesson.attack, at }));
  }

  /** Shows the successful attack, or the question of how to fix it. @param {boolean} isFixing */
  showStep(isFixing) {
    return this.#send(async (controls) => {
      const { store } = controls;
      if (this.fix && !(await this.#open(controls, mergeLink(attackLink(this.#state), { at: this.fix.harmTick })))) return;
      store.batch(() => {
        store.takeOver();
        store.selection.clear();
        this.#app.tools.cancel();
        store.story.setFixing(isFixing);
      });
    });
  }

  /** Picks one of the listed fixes. @param {{ text: string, setup: string }} choice */
  choose({ text, setup }) {
    this.#app.course.choose(text);
    return this.check(setup);
  }

  /** Replays the attack on a fix. @param {string} setup */
  check(setup) {
    return this.#play(() => replayLink(this.#state, setup));
  }

  /** @param {number} number */
  #showHint(number) {
    this.#app.store.story.showHint(this.story.title, number);
    if (this.hint) this.#app.store.notices.say(this.hint);
  }

  /** An earlier command may open a run that is not a lesson's. @param {(controls: Controls) => unknown} work */
  async #send(work) {
    await this.#app.commands.send("rerun", (controls) => this.story?.lesson && work(controls));
  }

  /** @param {() => string} link */
  #play(link) {
    return this.#send(async (controls) => {
      if (await this.#open(controls, link())) controls.store.playback.play();
    });
  }

  /** @param {Controls} controls @param {string} link */
  #open({ runs }, link) {
    return runs.open(withSource(link, this.story), { isCalm: true, isGiven: true });
  }
}
