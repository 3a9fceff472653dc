/** The Tasks level, from real schedules: what its markup shows is compared with the engine's raw trace. */

import "./node-engine.mjs";
import assert from "node:assert/strict";
import { drawTasks, tasksPicture } from "../../pure/executor/draw.js";
import { lanesOf } from "../../pure/executor/lanes.js";
import { pageAround } from "../../pure/executor/layout.js";
import { placesOf } from "../../pure/executor/schedule.js";
import { readTasks, windowAround } from "../../pure/executor/trace.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { Engine } from "../../sim/engine.js";
import { inspect } from "../stage/covered.mjs";
import { sized, sweep, test } from "../soak.mjs";

const [FIRST, LAST] = process.argv[2]?.split("..").map(Number) ?? [1, sized(7, 100)];
const SIZES = [
  { width: 1380, height: 250 },
  { width: 700, height: 700 },
  { width: 360, height: 170 },
  { width: 300, height: 420 },
];
const FIGURE = { width: 700, height: 400, colours: PALETTES.light };

async function startAt(link, tick) {
  const sim = (await Engine.make()).start(link);
  sim.advanceTicks(tick - 1);
  return sim;
}

const trace = async (link, first, last) => readTasks(await startAt(link, first), last);
const draw = async (...range) => tasksPicture([{ ticks: await trace(...range) }], FIGURE);

function randomRun(seed) {
  const cluster = `replicas=${[3, 9, 5][seed % 3]}&shards=${1 + (seed % 4)}&partitions=${1 + (seed % 2)}&clients=4`;
  const faults = ["heavy", "chaos&cluster-crash=0.05", "heavy", "none", "light"][seed % 5];
  const tick = 2 + ((seed * 97) % (seed % 4 === 0 ? 700 : 90));
  const acts = [`${tick + 8}.crash.1_${tick + 10}.restart.1`, `${tick}.pause.0_${tick + 10}.resume.0`][seed % 7];
  return { link: `v=1&seed=${seed}&${cluster}&load=1&faults=${faults}${acts ? `&act=${acts}` : ""}`, tick };
}

/** The marks in the markup, each with the names of its lane. */
function marksIn(markup) {
  const marks = { poll: [], arrival: [], await: [] };
  const pattern = />R(\d)<|class="lane"><text[^>]*>([^<]*)|class="(poll|arrival|await)[^>]*>(.*?)<\/g>/g;
  let [replica, lane] = [0, ""];
  for (const [, id, name, kind, content] of markup.matchAll(pattern)) {
    if (id) replica = id;
    else if (!kind) lane = `R${replica} ${name}`;
    else {
      const x = Number(/(?:translate\(| x=")([\d.]+)/.exec(content)[1]);
      marks[kind].push({ lane, x, words: />([^<]+)<\/text>/.exec(content)?.[1] });
    }
  }
  return marks;
}

/** The same from raw schedules. `after` counts the polls up to and including the one that caused the mark. */
function marksOf(schedules) {
  const marks = { poll: [], arrival: [], await: [] };
  for (const { tick, shards, moments } of schedules) {
    const pump = (replica, shard) => `R${replica} pump${shards > 1 ? ` ${shard}` : ""}`;
    const laneOf = ({ replica, shard, name }) => (name === "pump" ? pump(replica, shard) : `R${replica} ${name.split(" ")[0]}`);
    for (const [index, { poll, effects, changed, inboxes }] of moments.entries()) {
      if (poll) marks.poll.push({ lane: laneOf(poll.task), tick, number: poll.number });
      const add = (kind, lane, words) => marks[kind].push({ lane, words, after: marks.poll.length });
      for (const { kind, replica, entry, owner, message } of effects) {
        if (kind === "arrival") add("arrival", pump(replica, entry), message);
        if (kind === "hop") add("arrival", pump(poll.task.replica, owner), message);
      }
      for (const task of changed) if (task.waits_for) add("await", laneOf(task), `${task.name} ${task.waits_for}`);
      if (!poll || poll.task.name === "pump") continue;
      const { replica, shard } = poll.task;
      const hasGrown = inboxes[replica][shard] > moments[index - 1].inboxes[replica][shard];
      if (hasGrown) add("arrival", pump(replica, shard), "disk result");
    }
  }
  return marks;
}

function assertMatches(drawn, raw, numbered, context) {
  const polls = drawn.poll.sort((a, b) => a.x - b.x);
  const lanesIn = (marks) => marks.map(({ lane }) => lane);
  assert.deepEqual(lanesIn(polls), lanesIn(raw.poll), context);
  for (const [index, { words }] of polls.entries()) {
    if (words) assert.deepEqual([numbered, Number(words)], [raw.poll[index].tick, raw.poll[index].number], context);
  }
  const pollsUpTo = (x) => polls.filter((poll) => poll.x <= x + 0.11).length;
  for (const kind of ["arrival", "await"]) {
    for (const { lane, x, words = "" } of drawn[kind]) {
      const there = raw[kind].filter((mark) => mark.lane === lane && mark.after === pollsUpTo(x));
      const known = there.flatMap((mark) => mark.words.split(" "));
      const claimed = words.replace(/awaits |the |[:,]| [×+]\d+/g, "").match(/\S+/g) ?? [];
      const isTrue = there.length > 0 && claimed.every((word) => known.includes(word));
      assert.ok(isTrue, `${context}: ${lane} has the ${kind} "${words}", but the trace has "${known}"`);
    }
  }
  for (const { lane, after, words } of raw.arrival) {
    const isDrawn = drawn.arrival.some((mark) => mark.lane === lane && pollsUpTo(mark.x) === after);
    assert.ok(isDrawn, `${context}: ${lane} lacks its ${words}`);
  }
}

/** The engine's own account of each message names the events of the poll that handled it. */
function assertHandled(sim, ticks, context) {
  const { arrows } = sim.sequence(ticks[0].tick, ticks.at(-1).tick, true);
  for (const { entry } of placesOf(ticks).filter(({ entry }) => entry.took?.packet)) {
    const hop = entry.effects.find(({ kind }) => kind === "hop");
    if (hop) assert.equal(entry.took.name, hop.message, context);
    const arrow = arrows.find(({ key }) => key === entry.took.packet);
    // The engine knows a message by its checksum, so it cannot tell two identical ones apart.
    const twins = arrows.filter((other) => ["from", "to", "kind", "op"].every((key) => other[key] === arrow?.[key]));
    if (twins.length !== 1) continue;
    const isPassedOn = hop || entry.rows.some(({ text }) => text.startsWith("buffered"));
    const isItsOwn = isPassedOn || !arrow.response || entry.rows.some(({ number }) => number === arrow.response);
    assert.ok(isItsOwn, `${context}: another poll handled ${entry.took.packet}`);
  }
}

sweep("in random runs, every poll, inbox message and await matches the trace, and no labels overlap", async (t) => {
  const totals = { poll: 0, arrival: 0, await: 0 };
  for (let seed = FIRST; seed <= LAST; seed += 1) {
    const { link, tick } = randomRun(seed);
    const sim = await startAt(link, tick);
    const traceTick = t.mock.method(sim, "traceTick");
    const ticks = readTasks(sim, tick + 16);
    const schedules = traceTick.mock.calls.map(({ result }) => result);
    t.mock.reset();
    assertHandled(sim, ticks, link);
    const traced = ticks.slice(8).reduce((busiest, other) => (other.polls > busiest.polls ? other : busiest));
    const selected = { traced, entry: traced.entries.at(-2) };
    for (const size of SIZES) {
      const context = `${link}&at=${traced.tick}, ${size.width} px`;
      const page = pageAround([{ ticks }], traced.tick, size);
      const { markup, height, range } = drawTasks(page, { ...FIGURE, ...size, detailed: traced.tick, selected });
      const drawn = marksIn(markup);
      const shown = schedules.filter((schedule) => schedule.tick >= range.from && schedule.tick <= range.to);
      assertMatches(drawn, marksOf(shown), traced.tick, context);
      assert.deepEqual(inspect(markup, { ...size, height }).faults, [], context);
      for (const kind in totals) totals[kind] += drawn[kind].length;
    }
    const size = SIZES[seed % SIZES.length];
    const figure = tasksPicture([{ ticks: ticks.slice(7, 12) }], { ...FIGURE, ...size, now: tick + 9 + (seed % 3) });
    assert.deepEqual(inspect(figure, size).faults, [], `the figure of ${link}`);
  }
  t.diagnostic(JSON.stringify(totals));
  for (const kind in totals) assert.ok(totals[kind] > LAST - FIRST, kind);
});

test("two runs share one axis, and their names stay text", async () => {
  const link = "v=1&load=0&delay-mean=1&act=60.send.c0.hi";
  const runs = [
    { name: "<b>", ticks: await trace(link, 61, 64) },
    { name: "With a crash", ticks: await trace(`${link}_63.crash.0`, 61, 64) },
  ];
  const { labels, faults } = inspect(tasksPicture(runs, FIGURE), FIGURE);
  const counts = ["&#60;b&#62;", "tick 62", "R0"].map((words) => labels.filter((label) => label === words).length);
  assert.deepEqual([counts, faults], [[1, 1, 2], []]);
});

test("a queued message is a lost wakeup only if the checker says so", async () => {
  assert.match(await draw("v=1&story=a54&mutations=M45", 1, 4), /lost wakeup/);
  const acts = "1.delay.c0c1to0.1.exact_60.send.c0.hi_62.send.c1.ho_63.mutate.M45";
  const ticks = await trace(`v=1&load=0&delay-mean=1&seed=2&replicas=1&shards=2&clients=2&act=${acts}`, 61, 63);
  assert.match(tasksPicture([{ ticks }], { ...FIGURE, width: 300, height: 170 }), /lost wakeup/, "on a phone");
  const paused = await draw("v=1&load=0&delay-mean=1&act=59.pause.0_60.send.c0.hi", 61, 64);
  assert.match(paused, /\d in inbox/);
  assert.doesNotMatch(paused, /lost wakeup/);
});

test("a replica that was down before the first tick is drawn as down, until it restarts", async () => {
  const { downs } = lanesOf(await trace("v=1&load=0&act=20.crash.1_32.restart.1", 30, 33));
  assert.deepEqual(
    downs.map(({ replica, from, until, dropped }) => [replica, from, until > 0, dropped]),
    [[1, 0, true, null]],
  );
});

test("the window fills up from the start of its range, and then follows", () => {
  const windows = [60, 63, 70].map((now) => windowAround(now, { from: 60, to: 90 }).join());
  assert.deepEqual([...windows, windowAround(0, { from: 0, to: 2 }).join()], ["60,63", "60,63", "67,70", "1,2"]);
});
