/** Each planted bug is found, and its replay agrees with what the engine's checkers and event log say about the same run. */

import assert from "node:assert/strict";
import { BUGS, bugRun, CLUSTER, hasHarm } from "../../pure/bugs/ladder.js";
import { mergeLink, valueIn } from "../../pure/link.js";
import { mentionsOf } from "../../pure/stage/mentions.js";
import { plantedBugOf } from "../../pure/story/library.js";
import { brokenLink, narrationFor } from "../../pure/story/playback.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";
import { sized, sweep } from "../soak.mjs";
import { failuresOf, findReplay, Playground } from "./find.mjs";

const parser = await storyParser(dist);

/** @returns each card's sentence and frame, and the events up to the last one */
function play(story, link) {
  const run = new Playground(link);
  run.set_card_stops(story.stops);
  const cards = story.cards.map(({ title, text }, index) => {
    while (run.tick() < 3000 && run.cards_reached() <= index) run.advance_ticks(1);
    assert.ok(run.cards_reached() > index, `“${title}” is reached`);
    const frame = run.frame();
    return { sentence: `${title}. ${text}`, frame, op: mentionsOf(marksInText(`${title}. ${text}`), frame).ops[0] };
  });
  const events = run.events(0, 100_000).map(({ text }) => text);
  run.free();
  return { cards, events };
}

for (const bug of BUGS) {
  sweep(`${bug.id}: the replay follows the op that the checker names, and the fix plays the same faults`, async () => {
    for (let range = 0; range < sized(1, 20); range += 1) {
      const replay = await findReplay(bug, 1 + 1000 * range);
      assert.ok(replay, `range ${range} has a replay`);
      const story = parser.read(replay.markdown);
      assert.deepEqual([story.problems, plantedBugOf(story)], [[], bug.id], replay.markdown);

      const { cards, events } = play(narrationFor(story, brokenLink(story)), brokenLink(story));
      const [harm, { op }] = [cards[3], replay.write];
      const violation = harm.frame.violations.find(({ property }) => bug.invariants.includes(property));
      assert.deepEqual([cards.length, violation?.tick, violation?.op], [5, Number(valueIn(replay.link, "at")), harm.op], replay.markdown);
      // A retry is a second op.
      const followed = bug.id === "retry" ? [op, op, harm.op, harm.op, op] : Array(5).fill(op);
      assert.deepEqual(
        cards.map((card) => card.op),
        followed,
        replay.markdown,
      );
      const isAcknowledged = events.some((text) => text.includes(`acknowledged as op ${op} in view ${replay.write.view}`));
      if (/acknowledged/.test(cards[1].sentence)) assert.ok(isAcknowledged, replay.markdown);
      if (bug.id === "retry") assert.ok(!isAcknowledged, replay.markdown);
      if (violation.property === "I0") assert.match(violation.text, /a view's log must (contain every op this replica executed|agree with the checkpoint)/);

      const fixed = play(story, story.link).cards;
      assert.deepEqual([fixed.length, fixed.at(-1).frame.violations], [3, []]);
      assert.equal(valueIn(story.link, "do"), valueIn(replay.link, "act"));
    }
  });
}

sweep("every bug passes without faults, and every search passes with the fix", () => {
  for (const bug of BUGS) {
    const clients = bug.settings?.clients ?? null;
    assert.deepEqual(failuresOf(mergeLink(CLUSTER, { mutations: bug.rule, clients }), 1, sized(5, 200)), [], bug.id);
    assert.deepEqual(failuresOf(bugRun(bug, true), 1, sized(20, 3000)), [], bug.id);
  }
});

sweep("the last bug is rare", () => {
  const [bug, seeds] = [BUGS.at(-1), sized(300, 10_000)];
  const found = failuresOf(bugRun(bug, false), 1, seeds);
  assert.ok(found.some((finding) => hasHarm(bug, finding)) && found.length <= seeds * sized(0.03, 0.013), `${found.length} of ${seeds}`);
});
