/** Plays every answer of every built-in story that has a decision. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { TICKS } from "../../pure/bugs/ladder.js";
import { mergeLink } from "../../pure/link.js";
import { harmOf, QUICKLY_FOUND, rulesOf } from "../../pure/story/consequences.js";
import { knowledgeOf } from "../../pure/story/knowledge.js";
import { Engine } from "../../sim/engine.js";
import { replayRun } from "../../sim/replay.js";
import { storyboardOf } from "../../state/clip/storyboard.js";
import { factsOf, findAnswer, withAnswer } from "../../state/story/answers.js";
import { playAhead, StoryLookahead } from "../../state/story/lookahead.js";
import { dist } from "../../tools/server.mjs";
import { excerptsOf } from "../../tools/site/excerpts.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";

const stories = (await builtInStories(dist)).filter(({ alternatives }) => alternatives);
const twoLogs = stories.find(({ name }) => name === "two-logs");
const LINEARIZABILITY = "I6";

async function play(story) {
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(story.link, story);
  const { ticks } = lookahead;
  assert.equal(ticks.length, story.cards.length + 1, "every card appears");
  const link = mergeLink(story.link, { act: story.given?.join("_") ?? null });
  return { story, link, ticks, at: (card) => replayRun(link, ticks.at(card), () => true) };
}

const writesIn = ({ data }, wanted) => data.writes.filter(({ state }) => state === wanted);

/** What a client sees in the wrong run and not in the right one. Both frames are of the same tick. */
function clientHarm(wrong, right) {
  if (wrong.violations.some(({ property }) => property === LINEARIZABILITY)) return "a reply contradicts an earlier one";
  if (wrong.data.read?.missed.length > 0) return "a read lacks an acknowledged write";
  const isAnswered = ({ id }) => writesIn(right, "acknowledged").some((write) => write.id === id);
  return writesIn(wrong, "pending").some(isAnswered) ? "a write gets no reply" : null;
}

function assertTotals(sim, isRight) {
  const frame = sim.frame();
  const { is_harmed, lost } = sim.strip(0, frame.tick, 1).headline;
  assert.equal(is_harmed, !isRight, "the totals report harm");
  assert.equal(Number(lost.match(/(\d+) lost/)?.[1] ?? 0), writesIn(frame, "lost").length, `the totals say “${lost}”`);
}

/** The right answer's code is one whole, short function without a planted bug. The wrong answer's is the bug. */
async function assertRuleStandsAlone({ bug, rule }) {
  const quote = async (source) => Object.values(await excerptsOf([source]))[0].map(([, text]) => text);
  const [ofBug, ofRule] = [await quote(bug), await quote(rule)];
  assert.match(ofBug.join("\n"), /Mutation::/);
  assert.doesNotMatch(ofRule.join("\n"), /mutat/i);
  assert.ok(ofRule.length <= 16 && ofRule.at(-1).trim() === "}", ofRule.join("\n"));
}

function assertHarmless(sim) {
  const { violations, lost_ops, data } = sim.frame();
  assert.deepEqual([violations, lost_ops, data.read?.missed ?? []], [[], 0, []]);
  assert.equal(sim.client_totals().lost_ops, 0);
  assertTotals(sim, true);
}

for (const story of stories) {
  test(`${story.name}: the answers share the run up to the decision, and only a wrong one harms a client`, async () => {
    const own = await play(story);
    const ownEnd = await own.at(-1);
    assertHarmless(ownEnd);
    assert.equal(await findAnswer(story, ownEnd.link()), story);
    for (const alternative of story.alternatives) {
      const { card, answer } = alternative;
      const other = await play(withAnswer(story, alternative, own.ticks));
      assert.deepEqual(other.ticks.slice(0, card + 1), own.ticks.slice(0, card + 1));
      const decisions = [await own.at(card), await other.at(card)];
      assert.equal(decisions[0].hash(), decisions[1].hash());
      const [facts, otherFacts] = decisions.map((sim) => factsOf(sim, story, card));
      assert.deepEqual(facts, otherFacts);
      assert.equal(facts.sources.has(answer), rulesOf(alternative).length > 0, "a rule leads to its code");
      if (facts.sources.has(answer)) await assertRuleStandsAlone(facts.sources.get(answer));

      const end = await other.at(-1);
      const frame = end.frame();
      if (story.cards[card - 1].answers[answer].is_right) assertHarmless(end);
      else {
        const right = await replayRun(own.link, frame.tick, () => true);
        assert.deepEqual(right.frame().violations, []);
        assert.ok(clientHarm(frame, right.frame()), "a client has seen the harm by the last card");
        assert.match(harmOf(frame, end.moments(0, ["write-lost"]), facts.tick), /^[A-Z].* \(seen after [\d.]+\ss\)\.$/);
        assertTotals(end, false);
      }

      assert.deepEqual(await findAnswer(story, end.link()), other.story);
      assert.equal((await replayRun(end.link(), frame.tick, () => true)).hash(), end.hash());
      const later = withAnswer(story, alternative, own.ticks.with(card, own.ticks[card] + 1)).given.join("_");
      assert.equal(await findAnswer(story, mergeLink(story.link, { act: later })), story);
    }
  });
}

/** The values on which each decision turns. Null where the reader is no replica. */
const KNOWLEDGE = {
  "when-to-reply": /the primary.*From C0: “\w+”; Last ack/,
  "what-to-report": /Nothing tells you.*Your log: \w+ committed, \w+ held$/,
  "two-logs": /1 to 6 are committed.*R0’s log: pear held, lime held, view 0; Your log: plum held, -, view 1$/,
  "late-prepare": /R0’s Prepare: \w+ held, view 0; Your log: -, view 1$/,
  "retried-payment": /From C0: request (#\d).*Client table: C0: executed request \1$/,
  "quick-read": /the primary of view 0.*From C0: a read; Last ack: .* s ago$/,
  "when-to-ack": /R0’s Prepare: \w+ held; Your memory: -; Your disk: -$/,
  "pull-the-plug": null,
  "unreadable-entry": /Your log: unreadable damaged$/,
  "same-length": /Your log: \w+ held, view 0; R1’s StartView: view 1, committed up to op \d$/,
  "endless-view-change": /Your log: header only absent$/,
  "rolling-restart": /ops 1 to 4, ops 5 to 6; Your log: stored held, missing absent; Executed: nothing.*4 ops$/,
};

function knowledgeText({ summary, columns, rows, compared, facts }) {
  const logs = rows.map(({ name, tiles, view }) => {
    const shown = columns.map(({ op }) => tiles.find((tile) => tile.op === op));
    const cells = shown.map((tile) => (tile ? `${tile.word} ${tile.state}` : "-"));
    return [name, (compared ? [...cells, view] : cells).join(", ")];
  });
  const lines = [...logs, ...facts].map((line) => line.join(": "));
  return [summary, columns.map(({ name }) => name).join(", "), ...lines].join("; ");
}

for (const [name, expected] of Object.entries(KNOWLEDGE)) {
  test(`${name}: the reader knows what the decision needs`, async () => {
    const story = stories.find((each) => each.name === name);
    const [{ card }] = story.alternatives;
    const run = await (await play(story)).at(card);
    const details = run.details.bind(run);
    // The title and the labelled fields of a message's card are only for display.
    run.details = (kind, key) => ({ ...details(kind, key), title: "", fields: [] });
    const knowledge = knowledgeOf(run, story, card);
    if (expected) assert.match(knowledgeText(knowledge), expected);
    else assert.equal(knowledge, null);
  });
}

sweep("the search that a wrong answer offers finds its bug within 100 seeds", async () => {
  const engine = await Engine.make();
  for (const rule of sized(["M14"], QUICKLY_FOUND)) {
    const seeds = { first: 1, last: 100, step: 1, ticks: TICKS, isAll: true, isSingle: true };
    const advance = engine.errand({ kind: "sweep", run: `v=1&mutations=${rule}`, ...seeds });
    const found = [];
    let isOver = false;
    while (!isOver && found.length === 0) isOver = advance(1, (report) => found.push(...(report.found ?? [])));
    assert.ok(found.length > 0, rule);
  }
});

test("two-logs: the client reads the log that R2 chose", async () => {
  const own = await play(twoLogs);
  const other = await play(withAnswer(twoLogs, twoLogs.alternatives[0], own.ticks));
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
