/** Plays each answer of a story that has its own actions and cards, as `workload-fuzz story` does. */

import { mergeLink, tickOf } from "../../pure/link.js";
import { STORY_TICKS_MAX } from "../../pure/story/limits.js";
import { replayTo, startRun } from "../../sim/replay.js";
import { messageOf } from "../errors.js";
import { loadAnswers } from "../find-run.js";
import { playAhead } from "../story/lookahead.js";

/** @import { StoryAlternative, Telling } from "../../pure/types.js" */
/** @import { Playable, Problem } from "./check.js" */
/** @import { CheckBudget } from "./check-budget.js" */
/** @typedef {{ ticks: number[], length: number, refusal: string, isViolated: boolean }} Trial length: in ticks */

export class AnswerChecker {
  /** From the last check, since most edits change only captions. @type {Map<string, Trial>} */
  #trials = new Map();

  /**
   * @param {Playable} own the story's own run
   * @param {CheckBudget} budget
   * @param {() => boolean} isWanted
   * @returns {Promise<{ answers: Playable[], problems: Problem[] }>}
   */
  async check(own, budget, isWanted) {
    const trials = new Map();
    const answers = [];
    const problems = [];
    for (const alternative of own.story.alternatives ?? []) {
      const story = (await loadAnswers()).withAnswer(own.story, alternative, own.ticks);
      const key = [story.link, story.given, story.stops].join();
      const trial = this.#trials.get(key) ?? (await play(story, isWanted));
      trials.set(key, trial);
      answers.push({ story, ticks: trial.ticks });
      const problem = problemOf(story, alternative, trial);
      if (problem) problems.push(problem);
      if (!isWanted() || !budget.spend(trial.length, alternative.line)) break;
      budget.finishRun();
    }
    if (isWanted()) this.#trials = trials;
    return { answers, problems };
  }
}

/** @param {Telling} story with an answer @param {() => boolean} isWanted @returns {Promise<Trial>} */
async function play({ link, given = [], stops, cards }, isWanted) {
  const length = Math.min(tickOf(given.at(-1) ?? "0"), STORY_TICKS_MAX);
  const trial = { ticks: [0], length, refusal: await refusalOf(link, given, isWanted), isViolated: false };
  if (trial.refusal) return trial;
  await playAhead(mergeLink(link, { act: given.join("_") }), STORY_TICKS_MAX, (sim, tick) => {
    if (tick === 0) sim.setCardStops(stops);
    trial.length = Math.max(length, tick);
    const reached = sim.cardsReached();
    while (trial.ticks.length <= reached) trial.ticks.push(tick);
    if (reached === cards.length) trial.isViolated = sim.frame().violations.length > 0;
    return reached < cards.length && isWanted();
  });
  return trial;
}

/** @param {string} link @param {string[]} acts @param {() => boolean} isWanted @returns {Promise<string>} or empty */
async function refusalOf(link, acts, isWanted) {
  const sim = await startRun(link);
  for (const act of acts) {
    if (tickOf(act) > STORY_TICKS_MAX) return `${act} comes after tick ${STORY_TICKS_MAX}`;
    await replayTo(sim, tickOf(act) - 1, isWanted);
    try {
      sim.act(act.slice(act.indexOf(".") + 1));
    } catch (error) {
      return messageOf(error);
    }
  }
  return "";
}

/** @param {Telling} story @param {StoryAlternative} alternative @param {Trial} trial @returns {Problem | null} */
function problemOf({ cards }, { line, card, answer, actions }, { ticks, refusal, isViolated }) {
  if (refusal) return { line, message: refusal };
  const expected = "expected a Wait: line for something that follows the answer";
  if (ticks[card + 1] === ticks[card]) {
    return { line: cards[card].line, message: `this card appears before its answer has run: ${expected}` };
  }
  const unreached = cards[ticks.length - 1];
  if (unreached) return { line: unreached.line, message: `this card is never reached: ${expected}` };
  const disablesRule = actions.some(([, action]) => action.startsWith("mutate."));
  if (isViolated || !disablesRule || cards[card - 1].answers[answer].is_right) return null;
  const found = "this wrong answer has violated no invariant by its last card";
  return { line, message: `${found}: expected the decision before its rule applies, and a card after the harm` };
}
