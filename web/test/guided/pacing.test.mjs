/** Takes the course's main path through the page's state layer, and counts the screens between its decisions. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { Visitor } from "./visitor.mjs";
import { mergeLink } from "../../pure/link.js";
import { isAtEnd, LESSONS } from "../../pure/story/course.js";
import { isPrediction } from "../../pure/story/outcomes.js";
import { decisionAt } from "../../pure/story/playback.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { branchOf } from "../../state/store.js";
import { cardExercise } from "../../state/story/exercise.js";

const BETWEEN_DECISIONS_MAX = 6;
const BEFORE_FIRST_ATTACK_MAX = 8;
const STEPS_MAX = 5000;
/** A correct answer to each rule, as the keys of a URL. */
const CORRECT_RULES = {
  commit: { "rule-commit": "acks.gt.replicas.div.2" },
  "new-request": { "rule-new-request": "request.gt.last" },
  log: { "rule-log": "view.then.length" },
};

/** @typedef {{ name: string, decision?: "attack" | "rule" | "choice" | "quiz" | "prediction" }} Screen */

const storyOf = (visitor) => branchOf(visitor.state).telling;

async function openLesson(id) {
  const visitor = await Visitor.open("");
  await visitor.after(visitor.app.course.open(id));
  assert.equal(storyOf(visitor).name, id);
  return visitor;
}

/** A card's `Button:` or `Input:` is not a decision. */
function decisionOf(visitor) {
  const { step, told } = visitor.caption;
  if (step === "outcome") return isPrediction(told.outcome.invites) ? "prediction" : undefined;
  if (cardExercise(visitor.state)) return "rule";
  if (told.answers.length > 0) return "quiz";
  return told.isWaiting && isPrediction(storyOf(visitor).cards[told.number - 1].invites) ? "prediction" : undefined;
}

/**
 * Presses Next where the story waits, and lets it play elsewhere, so that no card or outcome is skipped.
 * @param {Visitor} visitor
 * @param {number} answer the index to choose at a decision that has several endings
 * @returns {Promise<Screen[]>}
 */
async function readStory(visitor, answer) {
  const screens = new Map();
  for (let steps = 0; ; steps += 1) {
    const { step, title, text, told } = visitor.caption;
    assert.ok(steps < STEPS_MAX, `${storyOf(visitor).name} does not go on from “${title}”`);
    const key = step === "outcome" ? `${title} ${text}` : told.number;
    const isNew = title !== "" && !screens.has(key);
    if (isNew) screens.set(key, { name: title, decision: decisionOf(visitor) });
    if (isAtEnd(visitor.caption)) return [...screens.values()];
    if (isNew && decisionAt(storyOf(visitor), told.number) === told.number) {
      await visitor.after(visitor.audience.decide(told.number, answer));
    } else if (visitor.isPlaying && !told.isHeld && !told.isWaiting && step !== "card") await visitor.wait(1);
    else await visitor.next();
  }
}

/** Takes Show me, and then the right fix. @param {Visitor} visitor @returns {Promise<Screen[]>} */
async function breakAndFix(visitor) {
  const lesson = new Lesson(visitor.app);
  const screens = [];
  const note = (decision) => screens.push({ name: lesson.phase, decision });
  const skipWait = async () => {
    const { phase } = lesson;
    for (let steps = 0; lesson.phase === phase; steps += 1) {
      assert.ok(steps < STEPS_MAX, `${lesson.story.name} stays in ${phase}`);
      await visitor.after(lesson.skip());
    }
  };
  note("attack");
  await visitor.after(lesson.showMe());
  await skipWait();
  note();
  await visitor.after(lesson.showStep(true));
  const exercise = cardExercise(visitor.state);
  note(exercise ? "rule" : "choice");
  // The result of the check is read before the replay, so it counts as a screen.
  if (exercise) screens.push({ name: "the rule passed" });
  const choice = lesson.story.lesson.choices.find((each) => each.is_right);
  await visitor.after(lesson.check(exercise ? mergeLink(exercise.replay, CORRECT_RULES[exercise.rule]) : choice.setup));
  note();
  await skipWait();
  note();
  assert.equal(lesson.phase, "done");
  return screens;
}

/** @param {string} id @returns {Promise<Screen[][]>} its screens, for each answer that has an ending of its own */
async function pathsThrough(id) {
  const first = await openLesson(id);
  const { lesson, cards, alternatives = [] } = storyOf(first);
  if (lesson) return [await breakAndFix(first)];
  const answerCount = Math.max(1, ...alternatives.map(({ card }) => cards[card - 1].answers.length));
  const paths = [];
  for (let answer = 0; answer < answerCount; answer += 1) {
    const visitor = await openLesson(id);
    const screens = await readStory(visitor, answer);
    // The main button then leads to the run with the bug.
    if (storyOf(visitor).broken) {
      await visitor.after(visitor.audience.breakIt());
      screens.push(...(await readStory(visitor, answer)));
    }
    paths.push(screens);
  }
  return paths;
}

/** Every way through the lessons. The finale opens with a decision. @type {Screen[][]} */
let courses = [[]];
for (const id of LESSONS) {
  const paths = await pathsThrough(id);
  const named = paths.map((path) => path.map((screen) => ({ ...screen, name: `${id}: ${screen.name}` })));
  courses = courses.flatMap((before) => named.map((path) => [...before, ...path]));
}

test("the first attack comes after at most eight screens", (context) => {
  const before = Math.max(...courses.map((screens) => screens.findIndex(({ decision }) => decision === "attack")));
  context.diagnostic(`${before} screens`);
  assert.ok(before >= 0 && before <= BEFORE_FIRST_ATTACK_MAX, `${before} screens`);
});

test("the main path has at most six screens between decisions, whatever the answers", (context) => {
  const stretches = courses.flatMap((screens) => {
    const found = [[]];
    for (const { name, decision } of screens) {
      if (decision) found.push([]);
      else found.at(-1).push(name);
    }
    return found;
  });
  const describe = (names) => `${names.length}: ${names.join(" | ")}`;
  for (const text of new Set(stretches.map(describe))) context.diagnostic(text);
  const long = stretches.filter(({ length }) => length > BETWEEN_DECISIONS_MAX);
  assert.deepEqual([...new Set(long.map(describe))], []);
});
