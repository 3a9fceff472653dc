/**
 * Lessons 2 and 3 are true and can be finished, whatever the reader does. `VSR_READERS=1000` tries more readers, and
 * `VSR_FIRST_READER` others. outcomes.test.mjs does the same for lesson 1.
 */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { fillOutcome } from "../../pure/story/outcomes.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { FAULTS, FIRST_READER, randomOf, randomOrder } from "./random-reader.mjs";
import { checkSentences } from "./walkthrough-claims.mjs";

const glue = await import(`data:text/javascript;base64,${await readFile(`${dist}sim-wasm.js`, "base64")}`);
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

const stories = await builtInStories(dist);
const READERS = Number(process.env.VSR_READERS ?? sized(6, 200));
/** Longer than any timeout of these lessons. */
const SETTLE_TICKS = 400;
/** An outcome is checked when it begins, and again at this interval. */
const CHECK_TICKS = 20;
const PRESSES_MAX = 20;

/** Faults that are close to those that the lessons ask for, and so most likely to be mistaken for them. */
const NEAR_MISSES = [
  () => ["heal"],
  () => ["cut.0-12"],
  () => ["cut.0c0-12"],
  ([a, b]) => [`join.${a}-${b}`],
  ([a, b]) => [`clog.${a}to${b}.0`, `clog.${b}to${a}.0`],
  ([a, b]) => [`clog.${a}to${b}.60`, `clog.${b}to${a}.60`],
  ([a]) => [`clog.c0to${a}.0`, `clog.${a}toc0.0`],
];

/** A run of a lesson, in which every outcome that appears is checked. */
class Reader {
  events = [];
  seen = [];
  index = -1;
  #nextEvent = 0;

  /** @param {number} until the tick of the first action, if that is before the card that waits */
  constructor({ link, stops, cards, questions }, until = Number.POSITIVE_INFINITY) {
    [this.question] = questions;
    this.shown = cards.at(-1);
    this.run = new glue.Playground(link);
    this.run.set_card_stops(stops);
    while (this.run.cards_reached() < cards.length && this.run.tick() < until) this.run.advance_ticks(1);
  }

  act(actions) {
    const all = this.index < 0 ? ["end-story", ...actions] : actions;
    this.run.plan(all.map((action) => `${this.run.tick() + 1}.${action}`).join("_"));
  }

  /** @returns {boolean} whether an outcome paused the run within these ticks */
  play(ticks) {
    for (let tick = 0; tick < ticks; tick += 1) {
      this.run.advance_ticks(1);
      const chosen = this.run.outcome(this.question.conditions, 0);
      assert.ok(chosen, "an outcome holds");
      const isNew = chosen.index !== this.index;
      if (isNew || tick % CHECK_TICKS === 0) this.#check(chosen);
      if (isNew) this.seen.push(chosen.index);
      if (isNew && this.shown.pauses) return true;
    }
    return false;
  }

  #check(chosen) {
    const frame = this.run.frame();
    this.events.push(...this.run.events(this.#nextEvent, 30_000).filter(({ group }) => group !== 0));
    this.#nextEvent = frame.next_event;
    this.index = chosen.index;
    this.shown = fillOutcome(this.question, chosen);
    checkSentences(this.shown, frame, this.events);
  }

  /** The button of an outcome that does not pause is only an offer. */
  get #asked() {
    return this.index < 0 || this.shown.pauses ? this.shown.invites[0] : undefined;
  }

  /** Presses the card's main button. @returns {boolean} whether there is more to press */
  goOn(ticks = SETTLE_TICKS) {
    const button = this.#asked;
    if (button) this.act(button.act.split("_"));
    return this.play(ticks) || this.#asked !== undefined;
  }

  /** @returns {boolean} whether the lesson is finished. Otherwise the card offers to try again */
  finish() {
    for (let presses = 0; this.goOn(); presses += 1) assert.ok(presses < PRESSES_MAX, `a loop: ${this.shown.title}`);
    return Boolean(this.shown.pauses);
  }
}

/** Follows the lesson for a while, then mixes its steps with faults, Heal and waiting. */
function wander(reader, random) {
  for (let steps = random(9); steps > 0; steps -= 1) reader.goOn(random(4) === 0 ? 1 + random(40) : SETTLE_TICKS);
  for (let moves = 1 + random(4); moves > 0; moves -= 1) {
    const faults = random(2) === 0 ? FAULTS : NEAR_MISSES;
    if (reader.index < 0 || random(5) > 0) reader.act(faults[random(faults.length)](randomOrder(random)));
    reader.play(1 + random(random(2) === 0 ? 10 : 200));
    if (random(2) === 0) {
      // Undoing all but the link faults leads back to the lesson's own sentences, with another history.
      const keepsLinks = random(2) === 0;
      reader.act(reader.run.frame().heal.filter((action) => !keepsLinks || action !== "heal"));
      reader.play(1 + random(100));
    }
    const [offer] = reader.shown.pauses ? [] : reader.shown.invites;
    if (offer && random(4) === 0) {
      reader.act([offer.act]);
      reader.play(1 + random(100));
    }
    if (random(2) === 0) reader.goOn();
  }
}

for (const [id, climax, ending] of [
  ["split-it", "R0 truncates “pear”", "Both writes are committed"],
  ["clog-it", "The late messages are refused", "Late messages did no harm"],
]) {
  const story = stories.find(({ name }) => name === id);
  const { outcomes } = story.questions[0];

  test(`the buttons of ${id} lead to its ending, with no step left to a fallback`, () => {
    const reader = new Reader(story);
    assert.ok(reader.finish());
    const shown = reader.seen.map((index) => outcomes[index]);
    assert.ok(shown.some(({ title, pauses }) => title === climax && pauses));
    assert.ok(shown.every(({ subject }) => subject));
    assert.equal(reader.shown.title, ending);
    reader.run.free();
  });

  sweep(`${id} has no false sentence and no dead end, whatever the reader does`, (context) => {
    const [seen, failures] = [new Set(), []];
    let finished = 0;
    for (let seed = FIRST_READER; seed < FIRST_READER + READERS; seed += 1) {
      const random = randomOf(seed);
      const reader = new Reader(story, random(6) === 0 ? random(60) : undefined);
      try {
        wander(reader, random);
        const isFinished = reader.finish();
        assert.equal(isFinished, reader.shown.title === ending, `it ends at: ${reader.shown.title}`);
        finished += Number(isFinished);
      } catch (error) {
        failures.push(`reader ${seed}, ${reader.run.link()}: ${error.message}`);
      }
      for (const index of reader.seen) seen.add(index);
      reader.run.free();
    }
    context.diagnostic(`${finished} of ${READERS} finished; ${seen.size} of ${outcomes.length} outcomes were shown`);
    assert.equal(failures.length, 0, failures.join("\n"));
  });
}
