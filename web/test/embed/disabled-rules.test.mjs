/** A figure with steps, of a story whose rule is disabled: it leads to the violation and rests there, as does its poster. */

import { makeParts, named, stories } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { FigurePlayer, storyForSteps } from "../../browser/embed/figure.js";
import { brokenLink, hasStoryEnded } from "../../pure/story/playback.js";
import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";
import { branchOf } from "../../state/store.js";
import { sized, sweep } from "../soak.mjs";

/** Opens it as an embed does. */
async function openFigure(link) {
  const { app } = makeParts();
  const player = new FigurePlayer(app);
  await app.commands.open(link, { isCalm: true, isGiven: true, retell: storyForSteps });
  await app.commands.send("edit", (controls) => player.open(controls, new URLSearchParams("steps"), false));
  return { app, play: () => app.commands.send("edit", (controls) => player.play(controls)) };
}

async function posterWords(story, link, step) {
  const options = new URLSearchParams({ steps: 1, step, width: 720, theme: "light" });
  const svg = (await Engine.make()).use((glue) => renderPoster(glue, { link, at: null, story }, options, ""));
  return [...svg.matchAll(/<text[^>]*>([^<]+)</g)].map(([, words]) => words);
}

sweep("the last step of a story with its rules disabled has the violation, and Replay returns to the first", async () => {
  // The violation of `last-copy` comes only in the quiesce phase.
  const few = ["a54", "borrow", "a5", "last-copy"].map(named);
  const all = stories.filter(({ rules }) => rules.length > 0);
  for (const story of sized(few, all)) {
    const { app, play } = await openFigure(brokenLink(story));
    const caption = () => app.store.state.story.caption;
    const { count } = caption().told;
    assert.equal(caption().told.number, 1, story.name);
    assert.ok(story.broken || count > 1, story.name);
    for (let card = 2; card <= count; card += 1) {
      if (!story.broken) assert.deepEqual(app.store.state.run.frame.violations, [], story.name);
      await app.audience.showCard(card);
      assert.equal(caption().told.number, card, story.name);
    }
    const { frame } = app.store.state.run;
    // A story's own cards may show a stall, or go on after the violation.
    if (!story.broken) assert.equal(frame.violations[0]?.tick, frame.tick, story.name);
    assert.ok(hasStoryEnded(caption()), story.name);
    await play();
    assert.equal(caption().told.number, 1, story.name);
  }
});

test("the poster of the last step shows the failing poll, or the message that is stuck", async () => {
  for (const [name, expected] of [
    ["borrow", "fails"],
    ["a54", "stuck in inbox"],
  ]) {
    const story = named(name);
    const link = brokenLink(story);
    const { cards } = await storyForSteps(story, link);
    assert.ok(!(await posterWords(story, link, 1)).includes(expected), name);
    const words = await posterWords(story, link, cards.length);
    assert.ok(words.includes(expected) && words.includes(cards.at(-1).title), `${words}`);
    assert.equal(/^Tasks at poll \d/.test(words[0]), name === "borrow");
  }
});

test("with a disabled rule that does no harm, the steps end with the script", async () => {
  const { app } = await openFigure("v=1&story=a5&mutations=M73");
  const { cards, given } = branchOf(app.store.state).telling;
  await app.audience.showCard(cards.length);
  assert.deepEqual([given, app.store.state.run.frame.violations], [undefined, []]);
  assert.equal(app.store.state.story.caption.step, "end");
  assert.ok(app.store.state.run.shown.tick < 10_000);
});
