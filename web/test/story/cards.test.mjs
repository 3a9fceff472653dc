/** How the engine's steps become cards. The sentences are made up, to have known lengths. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { cardsOf, thinOut, WORDS_MAX } from "../../pure/editor/cards.js";
import { marksLineFor } from "../../pure/editor/marks-line.js";
import { countWords } from "../../pure/story/playback.js";

const sentence = (tick, text, kind = "reply") => ({ text, kind, tick, until: tick, events: [tick] });
const step = (...sentences) => ({ tick: sentences.at(-1).tick, sentences, waits: [], wait_ends: [], cells: [] });
const answer = (steps, folded = []) => ({ steps, folded, group: 1, headline: "Headline", is_harm: false });
const words = (name, count) => Array.from({ length: count }, (_, index) => name + index).join(" ");

test("a long step is split, loses no word, and each card waits for its own sentences", () => {
  const texts = ["Short one.", `${words("a", 20)}.`, `${words("b", 20)}.`, `${words("c", 25)}: ${words("d", 50)}.`];
  const cards = cardsOf([answer([step(...texts.map((text, index) => sentence(10 + index, text)))])], []);
  assert.deepEqual(
    cards.map(({ tick }) => tick),
    [11, 12, 13, 13, 13],
  );
  assert.ok(cards.every(({ title, text }) => title !== "" && countWords(text) <= WORDS_MAX));
  const told = cards.map(({ text }) => text.replaceAll("…", ""));
  assert.equal([`${cards[0].title}.`, ...told].join(" "), texts.join(" "));
});

test("an event that two answers tell has one card, and a wait is shown before it ends", () => {
  const main = answer([{ ...step(sentence(50, "View, without b.", "view-start")), waits: ["They waited."], wait_ends: [40] }]);
  const other = answer([step(sentence(5, "Sent a.", "request")), step(sentence(50, "View, with a.", "view-start"))]);
  assert.deepEqual(
    cardsOf([main, other], []).map(({ tick, title, text }) => [tick, text || title]),
    [
      [5, "Sent a"],
      [39, "They waited."],
      [50, "View, without b"],
    ],
  );
});

test("an action that no step tells has the engine's sentence or description, while there is room", () => {
  const actions = Array.from({ length: 100 }, (_, index) => ({ tick: index + 1, words: `action ${index + 1}` }));
  const cards = cardsOf([answer([step(sentence(3, "Told."))], [{ tick: 2, text: "Folded." }])], actions);
  assert.deepEqual(
    cards.slice(0, 4).map(({ title }) => title),
    ["Action 1", "Folded", "Told", "Action 4"],
  );
  const kept = thinOut(cards).map(({ title }) => title);
  assert.deepEqual([kept.length, kept.includes("Told"), kept.at(-1)], [23, true, "Action 100"]);
});

test("the card of a wait dims no replica", () => {
  const waiting = { ...step(sentence(50, "R1 replied.")), waits: ["The backups waited for R0."], wait_ends: [40] };
  const marks = cardsOf([answer([waiting])], []).map((card) => marksLineFor(card, card.followed));
  assert.deepEqual(marks, ["Marks: none", "Marks: R1"]);
});
