/** Which history a URL or a story card opens. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFollow } from "../../pure/analysis/history.js";
import { Store } from "../../state/store.js";
import { openCuedHistories } from "../../state/story/cued-history.js";

test("the follow parameter names an op or an invariant, and anything else is ignored", () => {
  const cases = { 9: "9", " op 09": "9", i4: "I4", I0: "I0", 0: null, "-1": null, "9x": null, "": null, 99999999999: null };
  for (const [follow, expected] of Object.entries(cases)) assert.equal(parseFollow(new URLSearchParams({ follow })), expected, follow);
});

/** Returns a store with a story open, and a function that shows a card at a tick and returns the history that is then open. */
function storyWith(cues) {
  const store = new Store();
  openCuedHistories(store);
  store.run.set({ branches: [{ id: 1, telling: { cues } }], branch: 1 });
  const show = (number, tick, step = "card") => {
    store.run.set({ shown: { tick, step: 0 } });
    store.story.set({ caption: { step, told: { number } } });
    return store.state.selection.follow;
  };
  return { store, show };
}

test("a card's history lasts until the next card, and a line above the first card is the default", () => {
  const { show } = storyWith([
    { card: 1, query: "follow=9" },
    { card: 1, query: "table=disk" },
    { card: 3, query: "follow=I4" },
  ]);
  assert.deepEqual([show(0, 0), show(1, 10), show(1, 15, "way"), show(2, 20), show(3, 30), show(3, 31, "aside")], [null, "9", "9", null, "I4", null]);
  const whole = storyWith([
    { card: 0, query: "follow=2" },
    { card: 2, query: "follow=3" },
  ]);
  assert.deepEqual(
    [1, 2, 3].map((card) => whole.show(card, card)),
    ["2", "3", "2"],
  );
});

test("the reader's own choice outlasts the card, until a later card names a history", () => {
  const { store, show } = storyWith([1, 3, 4].map((card) => ({ card, query: "follow=9" })));
  show(0, 10, "way");
  store.selection.showHistory("5");
  assert.deepEqual([show(1, 10), show(2, 20), show(3, 30)], ["5", "5", "9"]);
  store.selection.showHistory(null);
  assert.deepEqual([show(3, 35, "way"), show(4, 40)], [null, "9"]);
});
