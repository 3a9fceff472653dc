/** What a built-in card is about exists at its tick, so that the picture can show it. */

import { NO_MARKS } from "../../pure/story/marks.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeLink } from "../../pure/link.js";
import { KINDS } from "../../pure/message-kinds.js";
import { withAnswer } from "../../pure/story/alternatives.js";
import { questionAt } from "../../pure/story/outcomes.js";
import { playbackSetting, subjectAt } from "../../pure/story/playback.js";
import { replayRun } from "../../sim/replay.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";

const TICKS_MAX = 20_000;
const ARRIVAL = /\b(arrives|is arriving|about to (arrive|reach)|now R\d receives|reaches R\d)\b/i;

/** Returns what the card names and the run lacks. */
function missingAt(sim, story, card) {
  const frame = sim.frame();
  const inFlight = sim.packets(frame.groups).map(({ kind }) => KINDS[kind]);
  const subject = subjectAt(story, card) ?? NO_MARKS;
  const justEnded = sim.sequence(frame.tick - 1, frame.tick, true).arrows.map(({ kind }) => kind);
  const missing = subject.kinds.map((kind) => KINDS[kind]).filter((kind) => ![...inFlight, ...justEnded].includes(kind));

  const { title, text } = story.cards[card - 1];
  for (const sentence of [title, ...text.split(/[.?] /)].filter((each) => ARRIVAL.test(each))) {
    const { kinds } = marksInText(sentence);
    if (kinds.length > 0 && !kinds.some((kind) => inFlight.includes(KINDS[kind]))) missing.push(`“${sentence}”`);
  }

  // A card may point at the next free position, or at an entry that is gone.
  const lastOp = Math.max(
    ...frame.replicas.map(({ head }) => head + 1),
    ...frame.truncated.map(({ entry }) => entry.op),
    ...frame.data.writes.map(({ entry }) => entry?.op ?? 0),
  );
  const nodes = [...frame.replicas.map(({ id }) => `${id}`), ...frame.clients.map(({ id }) => `c${id}`)];
  return [...missing, ...subject.ops.filter((op) => op > lastOp).map((op) => `op ${op}`), ...subject.nodes.filter((node) => !nodes.includes(node))];
}

async function check(story) {
  const sim = await replayRun(mergeLink(story.link, { act: story.given?.join("_") ?? null }), 0, () => true);
  sim.setCardStops(story.stops);
  const [ticks, problems] = [[0], []];
  for (let card = 1; card <= story.cards.length; card++) {
    for (let tick = 0; tick < TICKS_MAX && sim.cardsReached() < card; tick++) sim.advanceTicks(1);
    ticks.push(sim.tick());
    const group = playbackSetting(story, "group", card);
    if (group) sim.selectGroup(group);
    // The subject of a card that waits is what the reader will cause.
    const missing = questionAt(story, card) ? [] : missingAt(sim, story, card);
    problems.push(...missing.map((what) => `${story.name}@${sim.tick()}, card ${card}: ${what}`));
  }
  return { ticks, problems };
}

test("a card's subject, and a message that it says is arriving, are there at its tick", async () => {
  const found = [];
  for (const story of await builtInStories(dist)) {
    const makesClaim = ({ title, text }, index) => subjectAt(story, index + 1) || ARRIVAL.test(`${title} ${text}`);
    if (!story.cards.some(makesClaim)) continue;
    const { ticks, problems } = await check(story);
    found.push(...problems);
    for (const alternative of story.alternatives ?? []) {
      found.push(...(await check(withAnswer(story, alternative, ticks))).problems);
    }
  }
  assert.deepEqual([...new Set(found)], []);
});
