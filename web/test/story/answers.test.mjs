/** Plays every answer of every built-in story that has a decision. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeLink } from "../../pure/link.js";
import { mentionsIn } from "../../pure/stage/mentions.js";
import { knowledgeOf } from "../../pure/story/knowledge.js";
import { subjectAt } from "../../pure/story/playback.js";
import { replayRun } from "../../sim/replay.js";
import { storyboardOf } from "../../state/clip/storyboard.js";
import { findAnswer, withAnswer } from "../../state/story/answers.js";
import { playAhead, StoryLookahead } from "../../state/story/lookahead.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";

const stories = (await builtInStories(dist)).filter(({ alternatives }) => alternatives);
const twoLogs = stories.find(({ name }) => name === "two-logs");
/** The invariants that are about what clients observe. */
const CLIENT_VISIBLE = /lineariz|availab/i;

async function play(story) {
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(story.link, story);
  const { ticks } = lookahead;
  assert.equal(ticks.length, story.cards.length + 1, "every card appears");
  const link = mergeLink(story.link, { act: story.given?.join("_") ?? null });
  return { story, link, ticks, at: (card) => replayRun(link, ticks.at(card), () => true) };
}

for (const story of stories) {
  test(`${story.name}: the answers share the run up to the decision, and only a wrong one harms a client`, async () => {
    const own = await play(story);
    assert.deepEqual((await own.at(-1)).frame().violations, []);
    for (const alternative of story.alternatives) {
      const { card, answer } = alternative;
      const other = await play(withAnswer(story, alternative, own.ticks));
      assert.deepEqual(other.ticks.slice(0, card + 1), own.ticks.slice(0, card + 1));
      assert.equal((await other.at(card)).hash(), (await own.at(card)).hash());
      const end = await other.at(-1);
      const { violations, checks, tick } = end.frame();
      const violated = checks.filter(({ id }) => violations.some(({ property }) => property === id));
      const names = violated.map(({ name }) => name).join();
      const isRight = story.cards[card - 1].answers[answer].is_right;
      assert.match(names, isRight ? /^$/ : CLIENT_VISIBLE);
      const { is_harmed, lost } = end.strip(0, tick, 1).headline;
      assert.deepEqual([is_harmed, lost === "0 lost"], [!isRight, isRight], "the totals agree");
      assert.deepEqual(await findAnswer(story, end.link()), other.story);
      const later = withAnswer(story, alternative, own.ticks.with(card, own.ticks[card] + 1)).given.join("_");
      assert.equal(await findAnswer(story, mergeLink(story.link, { act: later })), story);
    }
  });
}

test("two-logs: R2 knows both logs, and the client reads the one that it chose", async () => {
  const own = await play(twoLogs);
  const [alternative] = twoLogs.alternatives;
  const { nodes, ops } = mentionsIn(`${subjectAt(twoLogs, alternative.card)}R1 has op 3.`, { replicas: [] });
  assert.deepEqual({ nodes, ops }, { nodes: ["2", "0"], ops: [7, 8] });
  const { logs, summary } = knowledgeOf(await own.at(alternative.card), 2, ops);
  const rows = logs.map(({ from, entries }) => `${from}: ${entries.filter(({ op }) => op > 6).map(({ word }) => word)}`);
  assert.deepEqual(rows, ["view 0: pear,lime", "view 1: plum"]);
  assert.match(summary, /up to op 6/);
  const other = await play(withAnswer(twoLogs, alternative, own.ticks));
  assert.deepEqual((await own.at(-1)).frame().data.read.texts, ["plum"]);
  assert.deepEqual((await other.at(-1)).frame().data.read.texts, ["pear", "lime"]);
});

test("the clip of an answer names it, and shows its cards", async () => {
  const { story, link, ticks } = await play(withAnswer(twoLogs, twoLogs.alternatives[0], (await play(twoLogs)).ticks));
  const run = { link, group: null, story: { telling: story, ticks, quietUntil: 0 } };
  const { shots } = await storyboardOf(run, { from: ticks.at(-3), to: ticks.at(-1) }, () => true);
  const titles = [...new Set(shots.map(({ caption }) => caption.title))];
  assert.deepEqual(titles.slice(-3), ["Suppose you choose", ...story.cards.slice(-2).map(({ title }) => title)]);
});
