/** The pictures that a card shows in the cluster's place: the tasks at a poll, and several runs. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeLink } from "../../pure/link.js";
import { sketchOf } from "../../pure/share/sketch.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { planCardPicture } from "../../pure/story/card-picture.js";
import { isPictureCue } from "../../pure/story/picture-cue.js";
import { isAboutExecutor } from "../../pure/story/playback.js";
import { replayRun } from "../../sim/replay.js";
import { storyboardOf } from "../../state/clip/storyboard.js";
import { withAnswer } from "../../state/story/answers.js";
import { CardPictures } from "../../state/story/card-pictures.js";
import { playAhead, StoryLookahead } from "../../state/story/lookahead.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories, storyParser } from "../../tools/story-files.mjs";

const stories = (await builtInStories(dist)).filter(({ cues }) => cues.some(isPictureCue));
const { read } = await storyParser(dist);
const named = (id) => stories.find(({ name }) => name === id);
const always = () => true;
const PHONE = { width: 370, height: 290, colours: PALETTES.light };

/** Each list is by card number. */
async function play(story) {
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(story.link, story);
  const { ticks } = lookahead;
  const link = mergeLink(story.link, { act: story.given?.join("_") ?? null });
  const reader = new CardPictures(replayRun);
  const pictures = [];
  for (const [card, tick] of ticks.entries()) {
    const plan = planCardPicture(story, { link, card, tick, isAtCard: true });
    pictures.push(plan && (await reader.read(plan, always)));
  }
  return { ticks, pictures, texts: pictures.map((picture) => picture?.text) };
}

async function playBoth(story) {
  const own = await play(story);
  const other = await play(withAnswer(story, story.alternatives[0], own.ticks));
  return [own.texts, other.texts];
}

test("every built-in card finds its poll, and is readable on a phone", async () => {
  for (const story of stories) {
    for (const { text, draw } of (await play(story)).pictures.filter(Boolean)) {
      assert.doesNotMatch(text, /which has|No tasks|of \d+ tasks/, story.name);
      for (const word of sketchOf(draw(PHONE)).words) {
        const isInside = word.x >= 0 && word.x <= PHONE.width && word.y > 0 && word.y < PHONE.height;
        assert.ok(isInside && word.size >= 10 && !word.text.includes("…"), `${story.name}: ${word.text}`);
      }
    }
  }
});

test("one-seed: a seed repeats its hash, one more fault keeps the crashes, and a reseed moves them", async () => {
  const [own, reseeded] = await playBoth(named("one-seed"));
  for (const card of [3, 4, 5]) assert.ok(own[card].startsWith(own[2]), "seed 211 looks the same on each card");
  for (const card of [3, 5]) assert.match(own[card], /hash (\w+)\..*same hash \1/);
  assert.match(own[4], /Seed 2: R0 crashed.*different hash/);
  const sameCrash = /(R0 crashed at \S+ s).*This run.*\1.*different hash/;
  assert.match(own.at(-1), sameCrash);
  assert.doesNotMatch(reseeded.at(-1), sameCrash);
});

test("mid-await: two tasks are ready, and the answer decides which runs", async () => {
  const [own, other] = await playBoth(named("mid-await"));
  assert.match(own[4], /pump \(event loop\): ready.*“pear” in g1\): ready/);
  assert.equal(other[4], own[4]);
  assert.match(own[5], /“pear” in g1\): running/);
  assert.match(other[5], /fails, R0 halts.*“pear” in g1\): dropped/);
});

test("sleeping-shard: only the subject's tasks are shown, and a pump sleeps on without its wakeup", async () => {
  const [own, other] = await playBoth(named("sleeping-shard"));
  assert.doesNotMatch(own.join(), /R[12]/);
  assert.match(own[4], /shard 0\): ready, inbox: Request/);
  assert.match(other[4], /shard 0\): asleep, timer at \S+ s, inbox: Request/);
  assert.match(other[5], /R1 pump 0 \(runs shard 0\): asleep, timer at 5.00 s, inbox: .*Prepare/);
});

test("an author's story: a missing poll is named, many tasks are counted, and a seed runs without the script", async () => {
  const head = "# T\n\nTags: executor\n\nSettings: `load=0&shards=4`\n\n## A\n\n    20.crash.0\n\n";
  const story = read(`${head}Show: tasks, poll 9\n\n## B\n\n    200.heal\n\nShow: seed 211, this run\n`);
  const { texts } = await play(story);
  assert.match(texts[1], /^6 of 12 tasks after tick 20, which has 0 polls/);
  assert.match(texts[2], /^Seed 211: hash \w+\. This run: R0 crashed/);
  assert.deepEqual([isAboutExecutor(read(head)), isAboutExecutor(story)], [true, false]);
  assert.ok(isAboutExecutor(story, mergeLink(story.link, { mutations: "M45" })));
});

test("a clip shows each card's picture", async () => {
  const telling = named("tick");
  const { ticks, texts } = await play(telling);
  const run = { link: telling.link, group: null, story: { telling, ticks, quietUntil: 0 } };
  const { shots } = await storyboardOf(run, { from: ticks[1], to: ticks.at(-1) }, always);
  const atCards = shots.filter(({ frame }) => ticks.includes(frame.tick));
  const shown = telling.cards.map(({ title }) => atCards.find(({ caption }) => caption.title === title).picture?.text);
  assert.deepEqual(shown, texts.slice(1));
});

test("of two compared runs, the one with the reseed action is called Reseeded", async () => {
  for (const [show, act, names] of [
    ["seed 211, this run", "luck.7.executor", ["Seed 211", "Reseeded"]],
    ["this run, seed 211", "luck.7.executor", ["Reseeded", "Seed 211"]],
    ["seed 211, this run", "reseed.7", ["Seed 211", "Reseeded"]],
    ["seed 211, this run", "crash.2", ["Seed 211", "This run"]],
  ]) {
    const story = read(`# Streams\n\nTags: seed streams\n\nSettings: \`seed=211\`\n\n## Compare\n\n    20.${act}\n\nWait: tick 300\n\nShow: ${show}\n`);
    const { texts } = await play(story);
    assert.deepEqual(texts[1].match(/Seed 211|This run|Reseeded/g).slice(0, 2), names, `${show}: ${act}`);
  }
});
