/** Story playback: which card is shown at a tick, and when it advances. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { rootBranch } from "../../state/branches.js";
import { Store } from "../../state/store.js";
import { StoryPlayback } from "../../state/story/playback.js";
import { cardInMotion, cardsAt, isOfStory, isTitled, paceBetween, readingMs } from "../../pure/story/playback.js";

const RUN = "v=1&do=2.crash.0";

/** @returns {import("../../pure/types.js").StoryCard} */
const card = (title = "", after = 0, text = "", answers = /** @type {any[]} */ ([])) => ({ title, text, answers, after_actions: after });

const ASKS = card("Dead", 3, "Who leads?", [
  { text: "Replica 1", is_right: true },
  { text: "Nobody", is_right: false },
]);

/** @returns {import("../../pure/types.js").Telling} */
const story = (cards = [card("All agree", 2, "Each has it."), ASKS, card("The end", 4)]) => ({
  name: null,
  title: "A death",
  hook: "It goes on.",
  shelf: "",
  tags: [],
  level: null,
  link: RUN,
  rules: ["M08"],
  sources: [],
  problems: [],
  cards,
  words: "",
  stops: cards.map((each) => each.after_actions).join(" "),
  playback: [],
  questions: [],
});

/** The tick at which each of the story's actions completes. */
const DONE = [1, 3, 8, 20];

/**
 * Sets up story playback over a store and a fake engine, with time controlled by the test.
 * @param {import("../../pure/types.js").Telling} telling
 * @param {string} cluster
 * @param {{ violatedAt?: number, done?: number[], isCalm?: boolean }} how
 */
async function tell(telling = story(), cluster = RUN, { violatedAt = 0, done = DONE, isCalm = false } = {}) {
  const store = new Store();
  store.preferences.setCalm(isCalm);
  const teller = new StoryPlayback(store, async (_link, ticksMax, see) => {
    let stops = [];
    for (let tick = 0; tick <= ticksMax; tick += 1) {
      const sim = {
        setCardStops: (text) => {
          stops = text.split(" ").map(Number);
        },
        cardsReached: () => stops.filter((count) => count <= sim.storyDone()).length,
        storyDone: () => done.filter((at) => at <= tick).length,
        verdict: () => ({ kind: violatedAt > 0 && tick >= violatedAt ? "violation" : "running", text: "" }),
        frame: () => ({ violations: [{ tick: violatedAt }] }),
      };
      if (!see(/** @type {any} */ (sim), tick)) return;
    }
  });
  const branch = rootBranch(0, 0, cluster, [], "", telling);
  store.run.set({ branches: [branch], phase: "ready" });
  const at = (/** @type {number} */ tick, /** @type {string[]} */ acts = [], step = 0) => {
    store.run.set({ shown: { tick, step } });
    teller.watch(
      /** @type {any} */ ({ tick, step, mutations: [], violations: violatedAt > 0 && tick >= violatedAt ? [{ replicas: [], op: null }] : [] }),
      acts,
    );
  };
  teller.begin(branch);
  at(0);
  if (!isCalm) store.playback.play();
  await new Promise((resolve) => setTimeout(resolve));
  const says = () => store.state.story.caption?.title;
  /** Advances as the page does, until a card pauses playback. */
  const play = () => {
    while (store.state.playback.isPlaying && !teller.isHolding) at(store.state.run.shown.tick + Math.min(7, teller.ticksLeft(store.state.run.shown.tick)));
  };
  return { store, teller, at, says, play };
}

test("a story plays from its cover to its end without input", async () => {
  const { store, teller, says, play } = await tell();
  const told = /** @type {string[]} */ ([]);
  for (let turns = 0; turns < 200 && store.state.story.caption?.step !== "end"; turns += 1) {
    const before = `${says()} ${store.state.run.shown.tick}`;
    if (told.at(-1) !== before) told.push(before);
    teller.pass(100);
    play();
  }
  assert.deepEqual(told, ["A death 0", "All agree 3", "Dead 8"]);
  assert.equal(says(), "The end");
  assert.equal(store.state.run.shown.tick, 20);
  teller.pass(1_000_000);
  assert.equal(store.state.playback.isPlaying, false, "a story ends");
});

test("playback pauses exactly at a card's tick", async () => {
  const { store, teller, play, says } = await tell();
  teller.goOn();
  assert.equal(teller.ticksLeft(0), 3);
  assert.equal(says(), "", "what a card said is not said of what comes after");
  play();
  assert.deepEqual([store.state.run.shown.tick, says(), teller.isHolding], [3, "All agree", true]);
});

test("a quiz waits longer than its reading time, and says whether the answer was right", async () => {
  const { store, teller, at } = await tell();
  store.playback.play();
  at(8);
  teller.pass(10_000);
  assert.equal(store.state.story.caption?.told.chosen, null);
  teller.answer(1);
  assert.equal(store.state.story.caption?.told.verdict, "Not quite.");
  assert.equal(store.state.playback.isPlaying, false, "the right answer is seen first");
  teller.pass(3000);
  assert.equal(store.state.playback.isPlaying, true);
  at(8);
  at(7);
  at(8);
  teller.goOn();
  assert.deepEqual([store.state.story.caption?.told.chosen, store.state.story.caption?.told.verdict], [-1, ""], "to be shown is no answer");
});

test("user input cancels a card's auto-advance", async () => {
  const { store, teller } = await tell();
  teller.pass(100);
  assert.notEqual(store.state.story.caption?.told.restMs, null);
  teller.touch();
  teller.pass(1_000_000);
  assert.equal(store.state.playback.isPlaying, false);
  teller.goOn();
  assert.equal(store.state.playback.isPlaying, true);
});

test("a reader who steps is waited for, also after an answer, until Play", async () => {
  const { store, teller, says, play } = await tell();
  teller.setStepping(true);
  for (const title of ["All agree", "Dead"]) {
    teller.goOn();
    assert.equal(cardInMotion(store.state.story.caption, story()).title, title);
    play();
    teller.pass(1_000_000);
    assert.deepEqual([says(), store.state.playback.isPlaying], [title, false]);
  }
  teller.answer(0);
  assert.equal(store.state.story.caption.told.restMs, null);
  teller.setStepping(false);
  store.playback.play();
  teller.stand(1);
  assert.ok(store.state.story.caption.told.restMs > 0);
});

test("with reduced motion, cards do not auto-advance", async () => {
  const { store, teller, says, play } = await tell(story(), RUN, { isCalm: true });
  for (const title of ["A death", "All agree", "Dead"]) {
    teller.pass(1_000_000);
    assert.deepEqual([says(), store.state.playback.isPlaying], [title, false]);
    teller.goOn();
    play();
  }
  teller.answer(0);
  teller.pass(1_000_000);
  assert.equal(says(), "Dead", "also where it asked");
});

test("cards of the same tick are shown in turn, with playback paused", async () => {
  const { store, teller, says } = await tell(story([card("One", 0), card("Two", 0), card("Three", 1)]));
  for (const title of ["One", "Two"]) {
    teller.goOn();
    assert.deepEqual([says(), store.state.run.shown.tick, store.state.playback.isPlaying], [title, 0, false]);
  }
  teller.goOn();
  assert.equal(store.state.playback.isPlaying, true);
});

test("a tick shows the same card however it was reached", async () => {
  const { at, says, store } = await tell();
  const said = /** @type {(string | undefined)[]} */ ([]);
  for (const tick of [20, 8, 3, 9, 3, 0]) {
    at(tick);
    said.push(says());
  }
  assert.deepEqual(said, ["The end", "Dead", "All agree", "", "All agree", "A death"]);
  at(8, [], 2);
  assert.equal(store.state.story.caption?.step, "way", "inside a tick nothing has come about yet");
});

test("a card reached by seeking does not auto-advance", async () => {
  const { store, teller, at, says } = await tell();
  store.takeOver();
  at(3);
  teller.pass(1_000_000);
  assert.deepEqual([says(), store.state.run.shown.tick, store.state.playback.isPlaying], ["All agree", 3, false]);
});

test("if a story starts idle, the run plays under the cover for its reading time", async () => {
  const cover = { ...story(), title: "A death in the family of three", hook: "One two three four five six seven eight nine ten eleven." };
  const { store, teller, at, says } = await tell(cover, RUN, { done: [50, 50, 60, 70] });
  assert.deepEqual([says(), store.state.playback.isPlaying, teller.isHolding], [cover.title, true, false]);
  let seconds = 0;
  for (let tick = 0; tick < 49; tick += 1) {
    at(tick);
    assert.equal(says(), cover.title);
    seconds += 1 / (teller.pace(store.state) ?? 0);
  }
  assert.ok(seconds > 6 && seconds < 8, `18 words in ${seconds} s`);
  at(50);
  assert.deepEqual([says(), teller.isHolding], ["All agree", true]);
  at(51);
  assert.equal(says(), "");
});

test("a user action hides the cards after it, but not those before it", async () => {
  const { at, store, teller } = await tell();
  at(5, ["5.cut.1-2"]);
  assert.deepEqual([store.state.story.caption?.step, store.state.story.caption?.told.number], ["aside", 1]);
  assert.equal(teller.ticksLeft(5), Number.POSITIVE_INFINITY);
  at(8, ["5.cut.1-2"]);
  assert.equal(teller.isHolding, false);
  at(3);
  assert.equal(store.state.story.caption?.step, "card");
});

test("with its rules disabled, a story plays to the violation without cards", async () => {
  const { at, store, teller } = await tell(story(), `${RUN}&mutations=M08`, { violatedAt: 100 });
  at(3);
  assert.deepEqual([store.state.story.caption?.step, teller.ticksLeft(3)], ["without", 97]);
  at(100);
  assert.equal(store.state.story.caption?.step, "broke");
});

test("a card with Pause: no stays for its reading time while the run plays, except with reduced motion", async () => {
  const playback = [1, 2].map((number) => ({ card: number, setting: { kind: "pause", value: false } }));
  const { at, store, teller } = await tell({ ...story(), playback });
  teller.goOn();
  at(3);
  assert.deepEqual([store.state.playback.isPlaying, teller.isHolding, store.state.story.caption.told.number], [true, false, 1]);
  assert.equal(teller.pace(store.state), 2);
  at(5);
  assert.equal(teller.pace(store.state), 2.5, "five ticks in two seconds");
  at(8);
  assert.equal(teller.isHolding, true, "a quiz pauses");

  const calm = await tell({ ...story(), playback }, RUN, { isCalm: true });
  calm.teller.goOn();
  calm.play();
  assert.equal(calm.says(), "All agree");
});

test("a Speed: line sets the speed from its card on, unless the visitor chose one", async () => {
  const playback = [
    [1, "0.5"],
    [2, "auto"],
  ].map(([number, value]) => ({ card: number, setting: { kind: "speed", value } }));
  const [cued, plain] = [await tell({ ...story(), playback }), await tell()];
  const paceAt = ({ at, teller, store }, tick, chosen = {}) => {
    at(tick);
    return teller.pace({ ...store.state, playback: { ...store.state.playback, ...chosen } });
  };
  assert.equal(paceAt(cued, 5), 50);
  for (const tick of [2, 10]) assert.equal(paceAt(cued, tick), paceAt(plain, tick));
  assert.equal(paceAt(cued, 5, { isAutoPace: false }), paceAt(plain, 5));
});

test("reading time is three words per second, and playback slows near a card", () => {
  assert.equal(readingMs(card("one two three", 0, "four five six\nseven eight nine")), 3000);
  assert.equal(readingMs(card("one")), 2000);
  assert.ok(readingMs(ASKS) > 10_000);
  assert.equal(paceBetween(2, 0, 500), 2);
  assert.ok(paceBetween(2, 250, 250) > 100);
  assert.deepEqual(cardsAt([0, 0, 5], 0), { standing: [0, 1], before: 1 });
});

test("a link belongs to a story regardless of its actions", () => {
  assert.equal(isOfStory(story(), `${RUN}&mutations=M08&act=9.crash.1&at=12&epoch=2&hash=1`), true);
  assert.equal(isOfStory(story(), "v=1&do=3.crash.0"), false);
  assert.equal(isTitled("\uFEFF# A title"), true);
  assert.equal(isTitled("#v=1&seed=2"), false);
});
