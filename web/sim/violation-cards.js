/**
 * The cards of a figure whose story has other rules disabled than its own cards describe. They are the steps of What happened,
 * up to the first violation. The live figure and its poster both use them.
 */

import { actsOf, mergeLink } from "../pure/link.js";
import { FAULT_PHASE_TICKS, FINAL_VERDICTS, PENDING_VERDICTS, QUIESCE_ACTION, STORY_TICKS_MAX } from "../pure/story/limits.js";
import { isWithoutRules, playbackSetting } from "../pure/story/playback.js";
import { violatedProperties } from "../pure/violations.js";

/**
 * @import { Playground, Telling, Violation, WhatHappened } from "../pure/types.js"
 * @import { Glue } from "./engine.js"
 * @typedef {{ tick: number, violation: Violation | undefined }} Ending
 */

/** The verdict is expensive to compute, so it is read only at this interval. */
const CHUNK_TICKS = 64;
const TASKS_CUE = "picture=tasks";

/** @param {Telling} story @param {string} link of its run */
export const lacksCards = (story, link) => isWithoutRules(story, link) && !story.isBrokenRun && !story.challenge_fields;

/**
 * Yields between short pieces of work, so that the page can run it in slices.
 * @param {Glue} glue
 * @param {Telling} story
 * @param {string} link of its run
 * @returns {Generator<undefined, Telling>} whose `given` has the actions that the run needs
 */
export function* withViolationCards(glue, story, link) {
  let run = mergeLink(link, { at: null, hash: null });
  let ending = yield* findEnding(glue, story, run);
  if (!ending.violation && actsOf(run).length === 0) {
    const quiesced = mergeLink(run, { act: QUIESCE_ACTION });
    const late = yield* findEnding(glue, story, quiesced);
    if (late.violation) [run, ending] = [quiesced, late];
  }
  const { groups, group: usualGroup } = readRun(glue, run, (start) => start.frame());
  const shownGroup = groups.find(({ name }) => name === (playbackSetting(story, "group", 1) ?? usualGroup));
  const replay = new glue.WhatHappenedReplay(run, "run", Number(shownGroup?.id ?? 0), false);
  let told = replay.advance(ending.tick);
  for (; !told; told = replay.advance(ending.tick)) yield;
  replay.free();
  const steps = stepsOf(story, told, ending);
  const isAboutTasks = story.cues.some(({ query }) => query.startsWith(TASKS_CUE));
  const poll = isAboutTasks && ending.violation ? failingPoll(glue, run, ending.tick) : undefined;
  const tasksCues = [
    { card: 1, query: TASKS_CUE },
    { card: steps.length, query: poll ? `${TASKS_CUE}&poll=${poll}` : TASKS_CUE },
  ];
  const subject = { nodes: ending.violation?.replicas.map(String) ?? [] };
  const group = groups.find(({ id }) => String(id) === String(told.group));
  const given = actsOf(run);
  // The engine's sentences are not in the story's language.
  const { language, ...rest } = story;
  return {
    ...rest,
    cards: steps.map(({ title, text }) => ({ line: 1, title, text, answers: [], invites: [], after_actions: 0 })),
    stops: steps.map(({ tick }) => `0_${tick}`).join(" "),
    cues: isAboutTasks ? tasksCues : [],
    marked: isAboutTasks ? steps.map((_, index) => ({ card: index + 1, subject })) : [],
    playback: group ? [{ card: 0, setting: { kind: "group", value: group.name } }] : [],
    questions: [],
    alternatives: [],
    ...(given.length > 0 && { given }),
    isBrokenRun: true,
  };
}

/** @param {Telling} story @param {WhatHappened} told @param {Ending} ending */
function stepsOf(story, told, { tick: last, violation }) {
  const earlier = told.steps.filter(({ tick }) => !violation || tick < last);
  const middle = earlier.map(({ tick, sentences: [first, ...others] }) => ({
    tick,
    title: first.text,
    text: others.map(({ text }) => text).join(" "),
  }));
  const firstEvent = earlier[0]?.sentences[0].tick ?? last;
  return [
    { tick: Math.max(1, firstEvent - 1), title: story.title, text: told.setup.join(" ") },
    ...middle,
    { tick: last, title: `${told.headline}.`, text: violation?.words ?? "" },
  ];
}

/**
 * @param {Glue} glue
 * @param {Telling} story
 * @param {string} link
 * @returns {Generator<undefined, Ending>} the first violation, or else where the story's last card would be
 */
function* findEnding(glue, story, link) {
  const run = new glue.Playground(link);
  const isQuiesced = actsOf(link).includes(QUIESCE_ACTION);
  run.set_card_stops(story.stops);
  let lastCardTick = 0;
  for (let tick = 1; tick <= STORY_TICKS_MAX; tick += 1) {
    if (run.cards_reached() < story.cards.length) lastCardTick = tick;
    run.advance_ticks(1);
    if (tick % CHUNK_TICKS !== 0) continue;
    yield;
    const verdict = run.verdict().kind;
    // A `story-stuck` verdict can mask a violation, so check the frame.
    if (!PENDING_VERDICTS.has(verdict) && run.frame().violations.length > 0) break;
    const isScriptOver = verdict === "story-stuck" || lastCardTick < tick;
    const isOver = isQuiesced ? run.tick() < tick || FINAL_VERDICTS.has(verdict) : isScriptOver;
    if (isOver && tick >= FAULT_PHASE_TICKS) break;
  }
  const violation = violatedProperties(run.frame().violations)[0]?.first;
  run.free();
  return { tick: violation?.tick ?? Math.max(1, lastCardTick), violation };
}

/** @param {Glue} glue @param {string} link @param {number} tick @returns {number | undefined} none if a check between polls failed */
function failingPoll(glue, link, tick) {
  return readRun(glue, link, (run) => {
    run.advance_ticks(tick - 1);
    const failing = run.trace_tick()?.moments.find(({ poll, events: { start, end } }) => {
      return poll && end > start && run.events(start, end - start).some((row) => row.class === "violation");
    });
    return failing?.poll?.number;
  });
}

/** @template T @param {Glue} glue @param {string} link @param {(run: Playground) => T} read called at tick 0 */
function readRun(glue, link, read) {
  const run = new glue.Playground(link);
  const result = read(run);
  run.free();
  return result;
}
