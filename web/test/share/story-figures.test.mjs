/** The figures that Share makes of the built-in stories, as a reader sees them who has only the post. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { sentencesOf } from "../../pure/share/figure.js";
import { sketchOf } from "../../pure/share/sketch.js";
import { FORMER_LESSONS, isInCourse } from "../../pure/story/course.js";
import { decisionAt } from "../../pure/story/playback.js";
import { drawPoster } from "../../state/editor/draw-poster.js";
import { FigureDraft } from "../../state/editor/figure-draft.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";

const stories = await builtInStories(dist);
/** An instruction for a control of the page, or a place on it. */
const ABSENT = /\b(press|click|tap|drag|type)\b(?! of)|\b(slider|button|check mark)\b|\b(pick|try) (a|another) (number|seed)|\bopen [A-Z]|\bBreak it\b/i;

/** @returns the words of the poster, and a function for those of a step */
async function figureOf(id) {
  const app = await openPage(`v=1&story=${id}`);
  const draft = new FigureDraft(0);
  draft.edits.options.show = "cluster";
  await draft.record(app, () => true);
  const made = await draft.make({}, app.copies.open);
  const wordsWith = async (changes) => {
    const options = new URLSearchParams({ ...Object.fromEntries(made.poster.options), width: 328, theme: "light", ...changes });
    const svg = await drawPoster(made.story.link, options, "", made.story);
    return sketchOf(svg)
      .words.map(({ text }) => text)
      .join(" | ");
  };
  return { made, poster: await wordsWith({}), step: (step) => wordsWith({ step, words: "yes" }) };
}

test("every quiz of a built-in story has its answer in a figure, and no decision has", () => {
  let quizzes = 0;
  for (const story of stories) {
    for (const [index, { answers }] of story.cards.entries()) {
      const right = decisionAt(story, index + 1) === index + 1 ? undefined : answers.find(({ is_right }) => is_right);
      const { answer } = sentencesOf(story)[index];
      assert.ok(right ? answer.includes(right.text) : answer === "", `${story.name}, card ${index + 1}`);
      if (right) quizzes += 1;
    }
  }
  assert.ok(quizzes > 100);
});

test("outside the lessons, no step of a built-in story names a control that a figure lacks", () => {
  // A lesson teaches the page and its tools, so it must name them.
  const others = stories.filter((story) => !isInCourse(story) && !FORMER_LESSONS.includes(story.name));
  assert.ok(others.length > 50);
  const named = others.flatMap(({ name, cards, broken, alternatives = [], questions }) => {
    // The other outcomes follow only faults that a figure has no tools for.
    const outcomes = questions.flatMap((question) => question.outcomes.filter(({ pauses }) => pauses));
    const steps = [...cards, ...(broken?.cards ?? []), ...alternatives.flatMap((each) => each.cards), ...outcomes];
    return steps.map(({ title, text }) => `${name}: ${title}. ${text}`).filter((words) => ABSENT.test(words));
  });
  assert.deepEqual(named, []);
});

test("the figure of `tick` draws the six phases in order, and answers its question", async () => {
  const { poster, step } = await figureOf("tick");
  assert.match(poster, /Faults, requests.*Timers fire.*Tasks run.*Packets arrive.*Tasks run.*Packets leave/);
  assert.match(poster, /Prepare from R0 to R1.*Prepare from R0 to R2.*R2 pump: stores op 3.*R1 pump: stores op 3/);
  const asking = await step(5);
  assert.match(asking, /Prepare from R0 to R2.*runs first\?.*A draw from the seeded PRNG/);
  assert.doesNotMatch(asking, /stores op 3/, "later phases are still empty");
});

test("the figure of `streams` shows another task order beside the same delays and requests", async () => {
  const { poster, step } = await figureOf("streams");
  assert.match(poster, /executor stream.*\d+ ticks differ.*Reseeded.*network stream.*all \d+ the same.*workload stream.*all \d+ the same/);
  assert.match(await step(3), /R0 append \| R1 append .*Reseeded \| R1 append \| R0 append/);
});
