/** A failed rule or run comes with what happened, and its replay rests at each step with only that step's faults. */

import { openPage } from "../state/node-page.mjs";
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { CLUSTER } from "../../pure/bugs/ladder.js";
import { mergeLink } from "../../pure/link.js";
import { exerciseOf } from "../../pure/rule/exercise.js";
import { figureOf } from "../../pure/share/figure.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import { Examiner } from "../../state/analysis/examiner.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { StepReplay } from "../../state/what-happened/replay.js";
import { useFakeWorkers } from "../analysis/fake-workers.mjs";

const FRAME_MS = 100;
const RAFT = "(log.last_op_view, log.length)";

beforeEach((t) => useFakeWorkers(t));

/** @returns {Promise<object>} the ended check */
async function check(rule, text, attack) {
  const { jobs, store } = await openPage("v=1&at=0", { isCalm: true });
  const checker = jobs.get(RuleChecker);
  const exercise = exerciseOf(rule, text, attack);
  await checker.load(false);
  assert.ok(checker.start(exercise));
  await new Promise((resolve) => store.subscribe(() => !checker.checkOf(exercise).isRunning && resolve()));
  return checker.checkOf(exercise);
}

async function replayOf(rule, text, start) {
  const { outcome, whatHappened } = await check(rule, text);
  const replay = new StepReplay(outcome.failure.link, whatHappened);
  await replay.open(start);
  return { replay, steps: whatHappened.steps, state: () => replay.app.store.state };
}

const LOST_BY_HAND = "v=1&load=0&mutations=M01&do=0.warm.1_a0.cut.0c0-12_a0.send.c0.pear&at=900";

for (const [harm, stage, rule, text, attack] of [
  ["lost-write", "case", "commit", "acks >= 2"],
  ["lost-write", "attack", "commit", "acks > 0", LOST_BY_HAND],
  ["executed-twice", "case", "new-request", "request >= last"],
  ["stops-serving", "case", "new-request", "request > last + 1"],
  ["stops-serving", "case", "commit", "acks == replicas"],
  ["arithmetic", "case", "log", "log.length / log.view"],
]) {
  test(`the failure of “${text}” is told up to its harm`, async () => {
    const { outcome, whatHappened } = await check(rule, text, attack);
    const { failure } = outcome;
    assert.deepEqual([failure.harm, failure.stage], [harm, stage]);
    const { sentences, tick } = whatHappened.steps.at(-1);
    assert.equal(tick, failure.tick);
    assert.equal(sentences.filter(({ kind }) => kind === "harm").length > 0, failure.invariant !== null);
  });
}

test("the replay rests at each step, skips the waits, and can start again", async () => {
  const { replay, steps, state } = await replayOf("log", RAFT, null);
  const shownMs = new Map();
  for (let time = FRAME_MS; replay.animate(time); time += FRAME_MS) {
    assert.ok(time < 300_000, "it never ends");
    await replay.app.commands.idle();
    const { tick } = state().run.shown;
    shownMs.set(tick, (shownMs.get(tick) ?? 0) + FRAME_MS);
  }
  const ticks = [...new Set(steps.map(({ tick }) => tick))];
  const rests = [...shownMs].filter(([, ms]) => ms >= 1500).map(([tick]) => tick);
  assert.deepEqual(rests, ticks);
  assert.ok(shownMs.size <= ticks.length * 14, "the waits are skipped");
  assert.ok(replay.isAtEnd);
  await replay.togglePlay();
  assert.deepEqual([replay.index, replay.isPlaying], [0, true]);
  assert.ok(state().run.shown.tick <= ticks[0]);
});

test("going to a step pauses there, and Play goes on to the next", async () => {
  const { replay, steps, state } = await replayOf("log", RAFT, null);
  await replay.goTo(2);
  assert.deepEqual([replay.index, replay.isPlaying, state().run.shown.tick], [2, false, steps[2].tick]);
  await replay.goTo(steps.length);
  assert.equal(replay.index, 2);
  await replay.togglePlay();
  assert.deepEqual([replay.index, replay.isPlaying], [3, true]);
  assert.ok(state().run.shown.tick >= steps[2].tick, "it does not go back");
});

test("a step draws its own faults and the partitions that were told, and no others", async () => {
  const { replay, steps, state } = await replayOf("log", RAFT, 0);
  const counts = { drawn: 0, hidden: 0, lasting: 0 };
  const told = [];
  for (const [index, { sentences, cells }] of steps.entries()) {
    await replay.goTo(index);
    const { links, active_faults: active, replicas } = state().run.frame;
    const own = sentences.flatMap(({ faults }) => faults);
    told.push(...own);
    const lanesOf = (spans) => [...new Set(spans.flatMap((span) => span.links))].sort();
    const drawn = (isFaulty) => links.filter(isFaulty).map(({ from, to }) => `${from}to${to}`);
    const filters = active.filter(({ kind, links }) => kind !== "cut" && links.length > 0);
    const ownFilters = filters.filter(({ incident }) => own.includes(incident));
    const cuts = active.filter(({ kind, incident }) => kind === "cut" && told.includes(incident));
    assert.deepEqual(drawn(({ filtered }) => filtered.length > 0).sort(), lanesOf(ownFilters));
    assert.deepEqual(drawn(({ cut }) => cut).sort(), lanesOf(cuts));
    for (const [id, { role }] of cells.entries()) assert.equal(replicas[id].up, role !== "down");
    counts.drawn += own.length;
    counts.hidden += filters.length - ownFilters.length;
    counts.lasting += cuts.filter(({ incident }) => !own.includes(incident)).length;
  }
  for (const [name, count] of Object.entries(counts)) assert.ok(count > 0, name);
});

test("a search's failure is told at once, and another task's only after shrinking", async () => {
  const { jobs, store } = await openPage("v=1&at=0", { isCalm: true });
  const examiner = jobs.get(Examiner);
  const failure = { name: "the result", link: LOST_BY_HAND, hasFailed: true, invariant: "I4" };
  await examiner.select("search", failure);
  assert.deepEqual(store.state.jobs.selected.search.whatHappened, await whatHappenedIn(LOST_BY_HAND, 900, { question: "I4" }));
  await examiner.select("fuzz", failure);
  assert.equal(store.state.jobs.selected.fuzz.whatHappened, undefined);
  await examiner.shrink("fuzz");
  assert.equal(store.state.jobs.selected.fuzz.whatHappened.subject, "I4");
});

const TWO_ATTEMPTS = mergeLink(CLUSTER, { seed: "26", clients: "4", load: "0.01", retry: "30", pipeline: "2", mutations: "M06" });

test("the replay highlights the committed retry of a request, not its first attempt", async () => {
  const act = "442.cut.0-12_581.join.0-12_797.cut.1-02_902.crash.2_928.join.1-02";
  const link = `${TWO_ATTEMPTS}&act=${act}&at=1010`;
  const result = await whatHappenedIn(link, 1010, { question: "I0" });
  const entries = result.steps.flatMap(({ cells }) => cells.flatMap(({ entry }) => (entry?.is_rival ? [] : (entry ?? []))));
  const committed = entries.find(({ holding }) => holding === "committed");
  assert.notEqual(committed.op, entries[0].op, "the retry has another op");
  const replay = new StepReplay(link, result);
  await replay.open(result.steps.length - 1);
  const { run, playback } = replay.app.store.state;
  const drawn = (figure) => figure.draw(run.frame, run.packets, run.shown.tick);
  assert.deepEqual(drawn(playback.figure), drawn(figureOf(new URLSearchParams({ highlight: `op ${committed.op}` }))));
});
