/** The text of the built-in stories: quizzes that cannot be guessed, and statements that match the run. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { DEEPER, LESSONS, SLOWER_START } from "../../pure/story/course.js";
import { sectionsOf } from "../../pure/story/topics.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";

const glue = await import(`data:text/javascript;base64,${await readFile(`${dist}sim-wasm.js`, "base64")}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

const TICKS_MAX = 10_000;
const stories = await builtInStories(dist);
const sections = sectionsOf(stories);
const lessons = [...LESSONS, ...SLOWER_START, ...DEEPER].flatMap((id) => stories.filter(({ name }) => name === id));
const inReadingOrder = new Set([...lessons, ...sections.flatMap((section) => section.stories), ...stories]);
const quizzes = [...inReadingOrder].flatMap(quizzesOf);

function quizzesOf({ name, cards }) {
  const asking = cards.filter(({ answers }) => answers.length > 0);
  return asking.map(({ answers }) => ({
    name,
    texts: answers.map(({ text }) => text),
    lengths: answers.map(({ text }) => text.length),
    right: answers.findIndex((answer) => answer.is_right),
  }));
}

/** Each returns the position that it picks, or -1 if it does not apply. */
const GUESSES = {
  "the first answer": () => 0,
  "the second answer": () => 1,
  "the longest answer": ({ lengths }) => lengths.indexOf(Math.max(...lengths)),
  "the shortest answer": ({ lengths }) => lengths.indexOf(Math.min(...lengths)),
  "the position that was right last time": (_, previous) => previous?.right ?? -1,
  "“No”": ({ texts }) => texts.findIndex((text) => /^No\b/.test(text)),
};

for (const [name, guess] of Object.entries(GUESSES)) {
  test(`always picking ${name} is right about half the time`, () => {
    const picks = quizzes.map((quiz, index) => ({ pick: guess(quiz, quizzes[index - 1]), right: quiz.right }));
    const tries = picks.filter(({ pick }) => pick >= 0);
    const hits = tries.filter(({ pick, right }) => pick === right);
    assert.ok(Math.abs(hits.length / tries.length - 0.5) < 0.15, `${hits.length} of ${tries.length}`);
  });
}

test("the answers of a quiz have similar lengths", () => {
  const uneven = quizzes.filter(({ lengths }) => Math.max(...lengths) > 1.5 * Math.min(...lengths));
  assert.deepEqual(uneven, []);
});

test("a card that names the primary of a view agrees with the run", () => {
  let count = 0;
  for (const { name, link, cards, stops } of stories) {
    for (const [index, { text }] of cards.entries()) {
      const [claim, id, view] = /R(\d) (?:is|became) primary of view (\d+)/.exec(text) ?? [];
      if (!claim) continue;
      const run = new glue.Playground(link);
      run.set_card_stops(stops);
      for (let tick = 0; tick < TICKS_MAX && run.cards_reached() <= index; tick += 1) run.advance_ticks(1);
      const replica = run.frame().replicas[Number(id)];
      run.free();
      assert.deepEqual([replica.primary, replica.view], [true, Number(view)], `${name}: ${claim}`);
      count += 1;
    }
  }
  assert.ok(count > 5);
});

test("a lesson tells its reader to use a tool only on a card that waits for it", () => {
  const order = /(^|[.?:] )(Crash|Kill|Restart|Cut|Split|Partition|Clog|Hold|Heal|Send|Write|Press)\b[^.]*/;
  const early = lessons.flatMap(({ name, hook, cards, questions }) => {
    const passing = cards.filter((_, index) => questions.every(({ card }) => card !== index + 1));
    const texts = [hook, ...passing.map(({ text }) => text)];
    return texts.filter((text) => order.test(text)).map((text) => `${name}: ${text}`);
  });
  assert.deepEqual(early, []);
});

test("the library has one section on repair", () => {
  const titles = sections.map(({ title }) => title).filter((title) => /repair|state transfer/i.test(title));
  assert.deepEqual(titles, ["Repair and state transfer"]);
});
