/** Finds the errors and warnings in a story's text: parses it, then runs its script in a separate engine. */

import { factsAt } from "../../pure/editor/old-captions.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { OUTCOME_TICKS } from "../../pure/story/outcomes.js";
import { brokenLink } from "../../pure/story/playback.js";
import { STORY_TICKS_MAX } from "../../pure/story/limits.js";
import { eachTick, replayTo, startRun } from "../../sim/replay.js";
import { parseStory, StoryLoadError, storyErrorLine } from "../../sim/stories.js";
import { unmetGoalParts } from "../challenge/lesson-check.js";
import { messageOf } from "../errors.js";
import { END_STORY } from "../story/exit.js";
import { playAhead, storyDeadline } from "../story/lookahead.js";
import { walkThrough } from "../story/walkthrough.js";
import { AnswerChecker } from "./check-answers.js";
import { CHECK_TICKS_MAX, CheckBudget } from "./check-budget.js";
import { CaptionChecker } from "./check-captions.js";
import { currentEpoch } from "./epoch.js";
import { actionsSince, EVENTS_MAX } from "./record.js";

/** @typedef {import("../../pure/types.js").Telling} Telling */
/** @typedef {import("../../pure/editor/stale-captions.js").StaleCaption} StaleCaption */
/** @typedef {{ line: number, message: string, isWarning?: boolean }} Problem a warning does not stop the story from playing */
/** @typedef {{ story: Telling, ticks: number[], answers?: Playable[] }} Playable ticks: of the cover and each card; answers: their runs */
/**
 * @typedef {object} Trial
 * @property {number[]} ticks the ticks of the cover and of each card that was reached
 * @property {{ action: number, message: string } | null} failure
 * @property {import("../../pure/editor/stale-captions.js").Observation[][]} observed for each group: at tick 0, then at each card
 * @property {import("../../pure/engine-types.js").WriteFrame[]} writes
 * @property {number} highestOp in any log at any card
 */
/**
 * @typedef {object} Result
 * @property {Problem[]} problems
 * @property {Playable | null} playable
 * @property {Telling | null} story
 * @property {string | null} refreshed the text with its stale captions regenerated, if it has any
 */

const FRAME_TICKS = 256;

export class StoryChecker {
  /**
   * The last result of running the script. It is cached, because most edits change only captions.
   * @type {{ key: string, trial: Trial } | null}
   */
  #cached = null;
  /** @type {{ key: string, reached: number } | null} */
  #brokenCards = null;
  /** What was wrong with each button at the last check; empty if nothing was. @type {Map<string, string>} */
  #buttons = new Map();
  #captions = new CaptionChecker();
  #answers = new AnswerChecker();

  /**
   * Uses the current engine, whatever epoch the text states.
   * @param {string} markdown
   * @param {() => boolean} isWanted once false, the check stops early and its result is meaningless
   * @param {(progress: import("./check-budget.js").CheckProgress) => void} [onProgress]
   * @returns {Promise<Result>}
   */
  async check(markdown, isWanted, onProgress = () => {}) {
    try {
      const parsed = await parseStory(markdown);
      const story = { ...parsed, link: mergeLink(parsed.link, { epoch: await currentEpoch() }) };
      /** @type {Problem[]} */
      const problems = story.problems.map(({ line, found, expected, warning }) => ({
        line,
        message: `${found}: expected ${expected}`,
        isWarning: Boolean(warning),
      }));
      const errors = problems.filter(({ isWarning }) => !isWarning);
      const warnings = problems.filter(({ isWarning }) => isWarning);
      const refuse = (/** @type {Problem[]} */ reasons) => ({ problems: [...reasons, ...warnings], playable: null, story, refreshed: null });
      if (errors.length > 0) return refuse(errors);

      const key = `${story.link} ${story.stops}`;
      const trial = this.#cached?.key === key ? this.#cached.trial : await runScript(story, isWanted);
      if (isWanted()) this.#cached = { key, trial };
      const { ticks, failure } = trial;
      if (failure) return refuse([{ line: story.action_lines?.[failure.action] ?? 1, message: failure.message }]);
      const unreached = story.cards[ticks.length - 1] ?? (await this.#unreachedBrokenCard(story, isWanted));
      if (unreached) return refuse([{ line: unreached.line, message: `what this card waits for does not happen within ${STORY_TICKS_MAX} ticks` }]);
      const budget = new CheckBudget(story, onProgress);
      const unanswered = await this.#unansweredButtons(story, ticks, budget, isWanted);
      if (budget.overrun) unanswered.push(budget.overrun);
      if (unanswered.length > 0) return refuse(unanswered);
      const { answers, problems: ofAnswers } = await this.#answers.check({ story, ticks }, budget, isWanted);
      if (budget.overrun) ofAnswers.push(budget.overrun);
      if (ofAnswers.length > 0) return refuse(ofAnswers);
      warnings.push(...overlappingCards(story, ticks), ...unwrittenOps(story, trial.highestOp));
      warnings.push(...(await unmetGoalParts(story, isWanted)).map((problem) => ({ ...problem, isWarning: true })));
      const { stale, refreshed } = await this.#captions.check(story, trial, isWanted);
      const playable = { story, ticks, answers };
      return { problems: [...warnings, ...stale.map(staleWarning)].sort((a, b) => a.line - b.line), playable, story, refreshed };
    } catch (error) {
      const line = error instanceof StoryLoadError ? null : await storyErrorLine(markdown).catch(() => null);
      return { problems: [{ line: line ?? 1, message: messageOf(error) }], playable: null, story: null, refreshed: null };
    }
  }

  /**
   * Presses each button of the cards that wait for the reader.
   * @param {Telling} story
   * @param {number[]} ticks of the cover and each card
   * @param {CheckBudget} budget
   * @param {() => boolean} isWanted
   * @returns {Promise<Problem[]>}
   */
  async #unansweredButtons({ link, cards, questions }, ticks, budget, isWanted) {
    const tried = new Map();
    const problems = [];
    for (const question of questions) {
      const { card, conditions, outcomes } = question;
      if (!budget.spendOnQuestion(question, ticks[card])) break;
      const steps = outcomes.map(({ pauses, invites }) => pauses && invites[0]?.act);
      const { line, invites } = cards[card - 1];
      for (const { text, act } of invites) {
        const key = `${link} ${ticks[card]} ${act} ${conditions} ${steps}`;
        const failure = this.#buttons.get(key) ?? (await tryButton(link, ticks[card], act, question, isWanted));
        if (!isWanted()) return problems;
        budget.finishRun();
        tried.set(key, failure);
        if (failure !== "") problems.push({ line, message: `[${text}]: ${failure}` });
      }
    }
    if (isWanted()) this.#buttons = tried;
    return problems;
  }

  /** @param {Telling} story @param {() => boolean} isWanted */
  async #unreachedBrokenCard(story, isWanted) {
    if (!story.broken) return undefined;
    const { cards, staging } = story.broken;
    const key = `${brokenLink(story)} ${staging.stops}`;
    if (this.#brokenCards?.key === key) return cards[this.#brokenCards.reached];
    let reached = 0;
    await playAhead(brokenLink(story), STORY_TICKS_MAX, (sim, tick) => {
      if (tick === 0) sim.setCardStops(staging.stops);
      reached = sim.cardsReached();
      return reached < cards.length && isWanted();
    });
    if (isWanted()) this.#brokenCards = { key, reached };
    return cards[reached];
  }
}

/**
 * @param {string} link
 * @param {number} tick of the button's card
 * @param {string} act the button's actions
 * @param {import("../../pure/types.js").StoryQuestion} question
 * @param {() => boolean} isWanted
 * @returns {Promise<string>} why the button gets no outcome, or a later step's button fails; empty if all is well
 */
async function tryButton(link, tick, act, question, isWanted) {
  const sim = await startRun(link);
  await replayTo(sim, tick, isWanted);
  const { done, steps } = sim.frame().story;
  const actions = [...(done < steps ? [END_STORY] : []), ...act.split("_")];
  try {
    if ((await walkThrough(sim, question, actions, isWanted)).isAnswered) return "";
  } catch (error) {
    return messageOf(error);
  }
  return `no outcome holds within ${OUTCOME_TICKS} ticks: expected one for this button, or a last one with "Outcome: otherwise"`;
}

/**
 * The story still plays, but the reader never sees the cluster between the two cards.
 * @param {Telling} story
 * @param {number[]} ticks of the cover and each card
 * @returns {Problem[]} for the cards that share a tick with the one before, despite actions in between
 */
function overlappingCards({ cards }, ticks) {
  return cards.flatMap(({ line, after_actions: actions }, index) => {
    const before = cards[index - 1];
    if (!before || ticks[index] !== ticks[index + 1] || before.after_actions === actions) return [];
    const found = `this card appears in the same tick as "${before.title}"`;
    return [{ line, message: `${found}: expected a delay before its first action, such as a1`, isWarning: true }];
  });
}

/** @param {Telling} story @param {number} highestOp @returns {Problem[]} for the cards that mark a later op */
function unwrittenOps({ cards, marked, challenge_fields: fields }, highestOp) {
  // A challenge's ops come from its player.
  if (fields?.length) return [];
  return marked.flatMap(({ card, marks }) => {
    const op = marks?.ops?.find((marked) => marked > highestOp);
    if (op === undefined) return [];
    const message = `the marked op ${op} is in no log at any card: expected at most op ${highestOp}`;
    return [{ line: cards[card - 1]?.line ?? 1, message, isWarning: true }];
  });
}

/** @param {StaleCaption} caption @returns {Problem} */
function staleWarning({ line, title, sentences }) {
  return { line, message: `stale caption, which does not match this run: ${title || sentences[0]}`, isWarning: true };
}

/**
 * @param {Telling} story
 * @param {() => boolean} isWanted
 * @returns {Promise<Trial>}
 */
async function runScript({ link, stops, cards }, isWanted) {
  const script = valueIn(link, "do")?.split("_") ?? [];
  const sim = await startRun(link);
  const ticks = [0];
  sim.setCardStops(stops);
  let previous = sim.frame();
  // Put the default group first, so that it wins a tie.
  const groups = [previous.group, ...previous.groups.map(({ name }) => name).filter((name) => name !== previous.group)];
  /** @type {Trial["observed"]} */
  const observed = groups.map(() => []);
  /** A frame has only the latest writes. @type {Map<number, Trial["writes"][number]>} */
  const writes = new Map();
  let highestOp = 0;
  const observeCards = () => {
    for (const reached = sim.cardsReached(); ticks.length <= reached;) ticks.push(sim.tick());
    const count = ticks.length - observed[0].length;
    if (count === 0) return;
    const actions = previous.tick === sim.tick() ? [] : actionsSince(sim, previous);
    const since = previous.next_event;
    groups.forEach((group, index) => {
      sim.selectGroup(group);
      previous = sim.frame();
      highestOp = Math.max(highestOp, ...previous.replicas.map(({ head }) => head));
      for (const write of previous.data.writes) writes.set(write.id, write);
      const observation = { facts: factsAt(previous), actions: previous.next_event - since > EVENTS_MAX ? null : actions };
      observed[index].push(...Array(count).fill(observation));
    });
  };
  const step = (/** @type {number} */ tick) => {
    if (tick > 0) sim.advanceTicks(1);
    observeCards();
    return ticks.length <= cards.length && !(tick > 0 && tick % FRAME_TICKS === 0 && sim.frame().story.stuck);
  };
  await eachTick(0, Math.min(storyDeadline(link), CHECK_TICKS_MAX), step, isWanted);
  const { done, stuck } = sim.frame().story;
  const seen = { ticks, observed, highestOp, writes: [...writes.values()] };
  if (stuck) return { ...seen, failure: { action: sim.storyFailedAction() ?? done, message: stuck } };
  return {
    ...seen,
    failure: done < script.length ? { action: done, message: `${script[done]} did not complete within ${STORY_TICKS_MAX} ticks` } : null,
  };
}
