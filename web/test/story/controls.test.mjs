/** The `Input:`, `Button:` and `Fuzz:` lines, and the lessons that use them. `VSR_READERS=200` tries more readers. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { mergeLink } from "../../pure/link.js";
import { planCardPicture } from "../../pure/story/card-picture.js";
import { changesOf, inputsOf, inputValue, parseSeed, stopsOf } from "../../pure/story/input.js";
import { isOfStory, markedAt } from "../../pure/story/playback.js";
import { replayRun, startRun } from "../../sim/replay.js";
import { branchOf } from "../../state/store.js";
import { isCardButton } from "../../state/story/action-rules.js";
import { CardPictures } from "../../state/story/card-pictures.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories, storyParser } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { checkCard, LESSON_IDS } from "./lesson-claims.mjs";
import { FAULTS, FIRST_READER, randomOf, randomOrder } from "./random-reader.mjs";

const READERS = Number(process.env.VSR_READERS ?? sized(2, 200));
const MOVES = 5;
const TICKS_MAX = 5000;
const SEEDS = ["0", "2", "144", "18446744073709551615"];

const stories = await builtInStories(dist);
const named = (id) => stories.find(({ name }) => name === id);
const { read } = await storyParser(dist);
const withLine = (line) => read(`# T\n\nSettings: \`heartbeat-wait=200\`\n\n## A\n\n    9.crash.0\n\n${line}\n`);
const valuesOf = ({ slider }) => (slider ? stopsOf(slider).map(String) : SEEDS);

// The bundler and the server provide these for the page.
globalThis.STORIES = { opening: named("rescue"), index: LESSON_IDS.map((id) => [id]), files: { library: "stories" } };
globalThis.fetch = async () => Response.json(stories);
const { makeParts } = await import("../../state/parts.js");

async function check(story, card, sim) {
  const link = mergeLink(sim.link(), { at: null, hash: null });
  const plan = planCardPicture(story, { link, card, tick: sim.tick(), isAtCard: true });
  const picture = plan && (await new CardPictures(replayRun).read(plan, () => true));
  checkCard(story.name, story.cards[card - 1].title, sim, picture?.text);
}

test("a control's line is read, and any other line with its label stays text", () => {
  const slider = { min: 100, max: 600, default: 500, is_duration: true };
  const input = { label: "Wait", keys: ["heartbeat-wait"], start: "200", slider };
  for (const [line, expected] of [
    ["Input: “Wait”, heartbeat-wait, 1 s to 6 s", { input }],
    ['input: "Wait" `heartbeat-wait` from 100–600.', { input }],
    ["Input: Seed", { input: { label: "Seed", keys: ["seed"], start: "211", slider: null } }],
    ["Button: „Los“", { button: "Los" }],
    ["Fuzz: m6, shrink", { fuzz: { rule: "M06", stage: "shrink" } }],
  ]) {
    const { marked, problems } = withLine(line);
    assert.deepEqual([marked, problems], [[{ card: 1, ...expected }], []], line);
  }
  const prose = ["Input: 1 to 3 writes", "Input: seed data", "Button: red", "Button: “A” or “B”", "Fuzz: 10", "Show: messages"];
  for (const line of prose) assert.equal(withLine(line).cards[0].text, line);
});

test("a slider must include the story's value, and give valid settings", () => {
  assert.match(withLine("Input: heartbeat-wait, 3 s to 4 s").problems[0].expected, /heartbeat-wait=200/);
  assert.match(withLine("Input: delay-min, 1 to 9").problems[0].expected, /at least delay-min/);
});

test("a typed seed may be grouped or hexadecimal, and must fit 64 bits", () => {
  const typed = [" 1,000 ", "0xff", "007", "", "-1", "pear", "18446744073709551616"];
  assert.deepEqual(typed.map(parseSeed), ["1000", "255", "7", null, null, null, null]);
});

test("a built-in story keeps its cards only for the values that it offers", () => {
  const story = named("view-change-lesson");
  const keeps = (changes) => isOfStory(story, mergeLink(story.link, changes));
  assert.deepEqual([{ "heartbeat-wait": 300 }, { "heartbeat-wait": 900 }, { seed: 5 }].map(keeps), [true, false, false]);
});

test("Next leaves the cover, even before the lookahead has found that the cover pauses", async () => {
  for (const isCalm of [true, false]) {
    for (const pauses of [false, true]) {
      const { store, commands, audience } = makeParts().app;
      store.preferences.setCalm(isCalm);
      const opened = commands.open(named("rolling-bug").link, { isCalm });
      await new Promise((resolve) => store.subscribe(({ story }) => story.caption && resolve()));
      assert.equal(store.state.story.caption.step, "way");
      await Promise.all([opened, audience.goOn()]);
      if (pauses) store.takeOver();
      await audience.findCard(1);
      assert.deepEqual([store.state.playback.isPlaying, store.state.story.caption.step], [!pauses, "way"]);
    }
  }
});

test("a seek during a replay from the cover leaves the story paused there", async () => {
  const { app } = makeParts();
  app.store.preferences.setCalm(false);
  await app.commands.open(named("view-change-lesson").link, { isCalm: true });
  await app.audience.showCard(2);
  await Promise.all([app.audience.again(), app.commands.seek({ tick: 1, step: 0 })]);
  assert.deepEqual([app.store.state.run.shown.tick, app.store.state.playback.isPlaying], [1, false]);
});

for (const story of LESSON_IDS.map(named)) {
  const [input] = inputsOf(story);

  test(`${story.name}: every card is true for every value`, async () => {
    for (const changes of input ? valuesOf(input).map((value) => changesOf(input, value)) : [{}]) {
      const sim = await startRun(mergeLink(story.link, changes));
      sim.setCardStops(story.stops);
      for (let card = 1; card <= story.cards.length; card++) {
        while (sim.cardsReached() < card && sim.tick() < TICKS_MAX) sim.advanceTicks(1);
        assert.ok(sim.cardsReached() >= card, `card ${card} is never reached in ${sim.link()}`);
        await check(story, card, sim);
      }
    }
  });

  sweep(`${story.name}: a random reader sees no false card, loses nothing by reloading, and can finish`, async () => {
    for (let reader = FIRST_READER; reader < FIRST_READER + READERS; reader++) await readAtRandom(story, reader);
  });
}

async function readAtRandom(story, reader) {
  const random = randomOf(reader);
  const pick = (items) => items[random(items.length)];
  const { app, seeker } = makeParts();
  const { store, audience, commands } = app;
  const caption = () => store.state.story.caption;
  const last = story.cards.length;
  const [input] = inputsOf(story);
  let value = input?.start;
  const open = async (link) => {
    await commands.open(link, { isCalm: true });
    await audience.findCard(last);
  };
  const inject = async () => {
    const acts = pick(FAULTS)(randomOrder(random));
    const playsOn = isCardButton(store.state, acts);
    await commands.act(...acts);
    // The card's own action only starts playback, and Node plays no frames.
    if (playsOn) await audience.skip();
  };
  const reload = async () => {
    const [link, { title }, { laterCard }] = [app.now.link(), caption(), audience];
    await open(link);
    if (laterCard) await audience.showCard(laterCard);
    assert.deepEqual([app.now.link(), caption().title], [link, title], `reader ${reader}`);
  };
  const change = async () => {
    const { card } = pick(story.marked.filter((each) => each.input));
    await audience.showCard(card);
    value = input.slider ? pick(valuesOf(input)) : String(random(1e9));
    const titles = new Set();
    const stop = store.subscribe(() => titles.add(caption()?.title));
    assert.ok(await audience.replayWith(card, changesOf(markedAt(story, card).input, value)));
    stop();
    assert.deepEqual([...titles], [story.cards[card - 1].title], "the card stays on screen");
  };
  const jump = () => audience.showCard(1 + random(last));
  const moves = [jump, () => audience.skip(), () => audience.comeBack(), inject, reload, input ? change : jump];
  await open(story.link);
  for (const move of [jump, ...Array.from({ length: MOVES }, () => pick(moves)), () => audience.showCard(last)]) {
    await move();
    const { step, told } = caption();
    if (["card", "end"].includes(step) && told.number > 0) await check(story, told.number, seeker.sim);
    if (input) assert.equal(inputValue(input, branchOf(store.state).cluster), value, `reader ${reader}`);
  }
  assert.equal(caption().step, "end", `reader ${reader}`);
}
