/** The Messages drawing against the trace. Expected values come from event rows and traced tasks, which it does not read. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { layOutMessages, messagesPicture } from "../../pure/messages/draw.js";
import { episodesOf } from "../../pure/messages/episodes.js";
import { readMessages } from "../../pure/messages/read.js";
import { fullCapacity, narrow, pageCapacity } from "../../pure/messages/scale.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { startRun } from "../../sim/replay.js";
import { inspect, shapesOf } from "../stage/covered.mjs";
import { randomOf } from "../truth/generate.mjs";
import { sized, sweep, test } from "../soak.mjs";

const FAILOVER = "seed=4&act=200.crash.0";
const WIDE = { width: 1400, height: 260, colours: PALETTES.light };
const SIZES = [
  [1400, 260],
  [1000, 420],
  [700, 200],
  [360, 170],
];
const PHONE_SIZES = [
  [340, 200],
  [370, 260],
  [370, 380],
  [410, 380],
];
const QUICK = "heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&retry=30";
const TRACED_TICKS = 70;

/** @returns the messages of a range, or of its first episode of a topic */
async function messagesOf(link, from, to, topic) {
  const sim = await startRun(`v=1&${link}`);
  sim.advanceTicks(to + 20);
  const episode = episodesOf(readMessages(sim, { from, to })).find((each) => each.topic === topic);
  const range = topic ? { from: episode.from - 2, to: episode.to + 2 } : { from, to };
  return { runs: [readMessages(sim, range)], range };
}

function drawn(messages, form = {}, now = messages.range.to) {
  const drawing = layOutMessages(messages, { ...WIDE, ...form })(now);
  return { ...drawing, ...inspect(drawing.markup, { ...WIDE, ...form, height: drawing.height }) };
}

function assertLabels({ labels }, patterns) {
  for (const pattern of patterns) assert.match(labels.join("\n"), pattern);
}

const strongCount = ({ markup }) => markup.match(/"arrow strong"/g).length;

test("a failover is framed from the timeout to the first reply, and has no gap", async () => {
  const messages = await messagesOf(FAILOVER, 600, 900, "view-change");
  assert.deepEqual(messages.range, { from: 694, to: 724 });
  const drawing = drawn(messages);
  assertLabels(drawing, [/^crashed/m, /no heartbeat for 5 s/, /disk: saving view 1, 50 ms/, /2 of 2 logs/, /^7\.10 s/m]);
  assert.equal(
    drawing.summary,
    "Failover from 1.96 s: 5 s of R1’s heartbeat timeout, 60 ms of voting, 120 ms for R1 to start view 1 (90 ms on its disk), 80 ms to the first reply.",
  );
  const waits = drawing.targets.filter(({ selection }) => selection.wait?.lane === "1");
  for (let tick = 694; tick < 720; tick += 1) {
    const x = drawing.xOf({ tick: tick + 0.5 });
    assert.ok(
      waits.some(({ left, right }) => left < x && x < right),
      `R1 in tick ${tick}`,
    );
  }
});

test("a slow commit and a repair say where their time went", async () => {
  const commit = drawn(await messagesOf("seed=4&act=100.slow.1.20_100.slow.2.30", 310, 400, "commit"));
  assertLabels(commit, [/slow disk/, /disk: saving op 7, 160 ms/, /260 ms in all for acks of op 7/]);
  assert.match(commit.summary, /^C0 waited 280 ms for op 7: /);
  const repair = drawn(await messagesOf("seed=4&act=100.crash.2_400.restart.2", 390, 900, "repair"));
  assertLabels(repair, [/asks for ops 5 to 10/, /RepairPrepare/]);
  assert.match(repair.summary, /^R2 spent 360 ms catching up: 290 ms on its disk, and 70 ms waiting/);
});

test("a fold has its length and its reason, and the axis can be read backwards", async () => {
  const drawing = drawn(await messagesOf("seed=4&load=0&act=100.send.c0.hi_200.crash.0", 60, 720));
  assertLabels(drawing, [/^4\d0 ms idle$/m, /^[45](\.\d+)? s: .*heartbeat/m]);
  for (let tick = 60; tick <= 720; tick += 1) assert.equal(drawing.positionAt(drawing.xOf({ tick })).tick, tick);
});

test("playing reveals a page without moving its labels or telling the future", async () => {
  const messages = await messagesOf(FAILOVER, 694, 724);
  const [early, late] = [drawn(messages, {}, 705), drawn(messages)];
  for (const [label] of early.markup.matchAll(/<text[^>]*"middle"[^>]*>[^<]*/g)) assert.ok(late.markup.includes(label), label);
  const told = [...early.labels, ...early.targets.map(({ text }) => text), early.summary].join("\n");
  assert.match(told, /^disk: saving view 1$/m);
  assert.doesNotMatch(told, /DoViewChange|2 of 2 logs|5\.34 s|70 ms|primary, view 1/);
});

test("only the subject's messages are emphasised", async () => {
  const nine = await messagesOf("seed=4&replicas=9&load=0&act=200.crash.0", 600, 900, "view-change");
  assert.ok(nine.runs[0].arrows.length > 100 && strongCount(drawn(nine)) <= 27);
  const commits = await messagesOf("seed=4", 390, 440);
  const followed = drawn(commits, { focus: { op: 10 } });
  assert.deepEqual([strongCount(drawn(commits)), strongCount(followed)], [10, 5]);
  assert.match(followed.summary, /for op 10: /);
});

test("lost and held messages are told apart, and users' words stay text", async () => {
  const messages = await messagesOf("load=0&act=40.cut.0-2_40.clog.0to1.25_50.send.c0.hi", 48, 85);
  assertLabels(drawn(messages), [/Prepare 2: link cut/, /Prepare 2: held/]);
  messages.runs[0].arrows[0].word = "<b>";
  assert.match(drawn(messages).markup, /&#60;b&#62;/);
  assert.doesNotMatch(drawn(messages, { hidesNames: true }).labels.join(), /Prepare/);
});

test("two runs share an axis, and a picture fits its box however busy its range", async () => {
  const [one, other] = await Promise.all([FAILOVER, "seed=4"].map((link) => messagesOf(link, 185, 215)));
  const pair = { ...one, runs: [...one.runs, ...other.runs], names: ["Crashed", "Healthy"], divergence: 200 };
  assertLabels(drawn(pair), [/Crashed/, /Healthy/, /^runs diverge$/m]);
  const busy = await messagesOf("replicas=9&clients=8&load=1", 0, 400);
  for (const [width, height] of SIZES) {
    for (const messages of [pair, busy, { ...one, range: { from: 200, to: 200 } }]) {
      const markup = messagesPicture(messages, { ...WIDE, width, height, now: 210 });
      assert.deepEqual(inspect(markup, { width, height }).faults, []);
      assert.ok(markup.split('"arrow').length < 300 + width / 2 && !markup.includes("NaN"));
    }
  }
});

test("on a phone, each message of a restart is named, and no name lies on another's arrow", async () => {
  const kinds = ["RequestStartView", "StartView", "RequestPrepares", "RepairPrepare"];
  const link = "load=0&delay-min=3&delay-mean=3&ordered=yes&act=20.crash.2_30.send.c0.hi_320.restart.2";
  const { runs, range } = await messagesOf(link, 300, 352);
  const run = { ...runs[0], arrows: runs[0].arrows.filter(({ kind }) => kinds.includes(kind)) };
  for (const [width, height] of PHONE_SIZES) {
    const { markup, targets, faults } = drawn({ runs: [run], range }, { width, height });
    assert.deepEqual(faults, []);
    const arrows = targets.filter(({ line, text }) => line && !text.includes("to R1"));
    for (const kind of kinds) {
      const isOfKind = ({ text }) => text?.match(/^\w+/)?.[0] === kind;
      const names = shapesOf(markup).filter(isOfKind);
      assert.ok(names.length > 0, `${kind} is named at ${width} px`);
      const boxes = names.flatMap(({ box, parts = [box] }) => parts);
      const crossed = arrows.filter((arrow) => !isOfKind(arrow) && boxes.some((box) => passesThrough(arrow.line, box)));
      assert.deepEqual(crossed, [], `${kind} at ${width} px`);
    }
  }
});

function passesThrough({ a, b }, { left, right, top, bottom }) {
  const shares = Array.from({ length: 101 }, (_, index) => index / 100);
  const points = shares.map((share) => [a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share]);
  return points.some(([x, y]) => x > left && x < right && y > top && y < bottom);
}

/** @returns {Map<number, object[]>} the tasks that are left waiting at the end of each tick */
function traceTasks(sim, ticks) {
  const byTick = new Map();
  for (let count = 0; count < ticks; count += 1) {
    const { tick, moments } = sim.traceTick();
    const tasks = new Map();
    for (const { changed, ended } of moments) {
      for (const id of ended) tasks.delete(String(id));
      for (const task of changed) tasks.set(String(task.id), task);
    }
    byTick.set(tick, [...tasks.values()]);
  }
  return byTick;
}

/** @returns {(node: string) => number} the height at which the markup names a node's lane */
function laneFinder(markup) {
  const names = [...markup.matchAll(/<text x="0" y="([\d.]+)"[^>]*>(\w+)</g)];
  const heights = new Map(names.map(([, y, name]) => [name, y - 4]));
  return (node) => heights.get(node.startsWith("c") ? node.toUpperCase() : `R${node}`) ?? heights.get("clients");
}

const assertNear = (actual, expected, slack, what) => assert.ok(Math.abs(actual - expected) <= slack, `${what}: ${actual} is not ${expected}`);

/** @returns {number[][]} the numbers in each match */
const numbersIn = (markup, pattern) => [...markup.matchAll(pattern)].map((match) => match.slice(1).map(Number));

const hasNear = (shapes, expected) => shapes.some((shape) => expected.every((value, index) => Math.abs(shape[index] - value) < 0.11));

function checkArrows({ markup, targets, range, xOf }, rows, y) {
  const shafts = numbersIn(markup, /"arrow[^>]*><path d="M([\d.]+) ([\d.]+)L([\d.]+) ([\d.]+)"/g);
  const ends = new Map(rows.filter(({ fate }) => fate !== null).map((row) => [row.packet, row]));
  const sends = rows.filter(({ packet, fate, tick }) => {
    const ended = ends.get(packet)?.tick;
    return packet && !fate && tick <= range.to && (tick >= range.from || (ended > range.from && ended <= range.to));
  });
  const arrows = new Map(targets.filter(({ line }) => line).map((target) => [target.key, target]));
  assert.deepEqual([...arrows.keys()].sort(), sends.map(({ packet }) => packet).sort());
  assert.ok(shafts.length <= arrows.size);
  for (const send of sends) {
    const { line, text } = arrows.get(send.packet);
    const { a, b } = line;
    const end = ends.get(send.packet);
    assert.ok(hasNear(shafts, [a.x, a.y, b.x, b.y]), text);
    assert.ok([send.kind, send.message, "Redirect"].includes(text.split(" ")[0]), text);
    assert.equal(Number(/^\w+ (\d+)/.exec(text)?.[1] ?? send.op), Number(send.op), text);
    if (send.tick >= range.from) {
      assertNear(a.x, xOf(send), 0.1, text);
      assertNear(a.y, y(send.from), 11, text);
    }
    const hasEnded = end !== undefined && end.tick <= range.to;
    if (hasEnded) assertNear(b.x, xOf(end), 0.1, text);
    assert.equal(Math.abs(b.y - y(send.to)) <= 11, hasEnded && end.fate === "delivered", `${text} reaches its lane`);
  }
  return sends.length;
}

function checkDecisions({ markup, targets, range, xOf }, rows, y) {
  const dots = numbersIn(markup, /"decision" cx="([\d.]+)" cy="([\d.]+)"/g);
  const events = new Set(targets.flatMap(({ selection }) => selection.event ?? []));
  assert.equal(dots.length, events.size);
  const inRange = rows.filter(({ tick }) => tick >= range.from && tick <= range.to);
  const expected = inRange.filter(({ number, moment }) => events.has(number) || ["merge", "timeout"].includes(moment));
  assert.equal(expected.length, events.size);
  for (const row of expected) assert.ok(hasNear(dots, [xOf(row), Math.round(y(String(row.replica)))]), row.text);
  return events.size;
}

/** In every tick, a lane has one disk wait for each of its replica's disk tasks. */
function checkDisks({ markup, targets, range, xOf }, tasks) {
  const bars = numbersIn(markup, /<rect x="([\d.]+)" y="([\d.]+)"[^>]*"disk"/g);
  const disks = targets.filter(({ selection }) => selection.wait?.kind === "disk");
  assert.equal(bars.length, disks.length);
  for (const { left, top, text } of disks) assert.ok(hasNear(bars, [left, top]), text);
  for (let tick = range.from; tick < range.to; tick += 1) {
    const x = xOf({ tick: tick + 0.5 });
    const waits = disks.filter(({ left, right }) => left < x && x < right).map(({ selection }) => selection.wait);
    // A booting replica has no view yet, and reads its disk from a task that serves all groups.
    const [booting, running] = [true, false].map((is) => waits.filter(({ view }) => (view === null) === is));
    const waiting = tasks.get(tick);
    const expected = waiting.filter(({ name }) => /^(append|write|serve) g0 /.test(name));
    assert.deepEqual(
      running.map(({ lane, op }) => `${lane} ${op}`).sort(),
      expected.map(({ replica, name }) => `${replica} ${/op (\d+)/.exec(name)?.[1] ?? null}`).sort(),
      `tick ${tick}`,
    );
    for (const { lane, text } of booting) {
      assert.ok(
        waiting.some(({ replica, waits_for }) => replica === Number(lane) && /disk|fsync/.test(waits_for)),
        text,
      );
    }
  }
  return disks.length;
}

function checkWaits({ targets, range, xOf }, rows, y) {
  const waits = targets.filter(({ selection }) => selection.kind === "wait");
  for (const { selection, left, right, top, bottom, text } of waits) {
    const { kind, lane, from, until, event } = selection.wait;
    assert.ok(hasNear([[left, right]], [xOf({ tick: from }), xOf({ tick: until ?? range.to })]), text);
    assertNear((top + bottom) / 2, y(lane), 1, text);
    const own = rows.filter(({ replica, client }) => String(replica ?? `c${client}`) === lane);
    const end = own.find(({ number }) => number === event);
    if (event !== null) assert.equal(end?.tick, until, text);
    if (kind === "reply" && end?.waited_ticks) assert.equal(until - from, end.waited_ticks, text);
    // Only an event of its own can start or end a process's wait for others.
    const turns = kind === "peers" || kind === "reply" ? [from, until ?? from] : [];
    for (const turn of turns)
      assert.ok(
        own.some(({ tick }) => tick === turn),
        `${text} In tick ${turn}`,
      );
  }
  return waits.length;
}

/** A run, and the first tick of a stretch with a crash, a failover or a restart. */
function randomRun(random, seed) {
  const pick = (items) => items[Math.floor(random() * items.length)];
  const cluster = `replicas=${pick([2, 3, 3, 5, 5, 9, 9])}&clients=${pick([1, 2, 8])}&shards=${pick([1, 2, 4])}`;
  const work = `partitions=${pick([1, 1, 2])}&load=${pick([0.02, 0.1, 1])}&faults=${pick(["none", "light", "heavy", "heavy"])}`;
  const fault = pick(["slow.1.10", "clog.0to1.50", "cut.0-1", "hold.1to0.PrepareOk", "send.c0.WWWW", "pause.1"]);
  const link = `v=1&seed=${seed}&${cluster}&${work}&${QUICK}&act=60.${fault}_100.crash.0_190.restart.0`;
  return { link, from: pick([1, 55, 125, 135, 185, 260]), size: pick(SIZES), capacity: pick([pageCapacity, fullCapacity]) };
}

sweep("in random runs, every arrow, wait and decision matches the trace, and no label is covered", async (context) => {
  const seen = { arrows: 0, decisions: 0, disks: 0, waits: 0, labels: 0 };
  const seeds = sized(8, 100);
  for (let seed = 1; seed <= seeds; seed += 1) {
    const random = randomOf(seed);
    const { link, from, size, capacity } = randomRun(random, seed);
    const form = { width: size[0], height: size[1] };
    const sim = await startRun(link);
    sim.advanceTicks(from - 1);
    const tasks = traceTasks(sim, TRACED_TICKS);
    const traced = { from, to: sim.tick() };
    const range = narrow([readMessages(sim, traced, true)], traced, { tick: from, capacity: capacity(form.width), past: 0 });
    const { groups, group } = sim.frame();
    const rows = sim.events(0, sim.eventCount(), groups).filter((row) => (row.group ?? group) === group);
    try {
      const drawing = drawn({ runs: [readMessages(sim, range, true)], range }, form);
      const y = laneFinder(drawing.markup);
      seen.arrows += checkArrows(drawing, rows, y);
      seen.decisions += checkDecisions(drawing, rows, y);
      seen.disks += checkDisks(drawing, tasks);
      seen.waits += checkWaits(drawing, rows, y);
      const focus = { key: drawing.targets[Math.floor(random() * drawing.targets.length)]?.key };
      const now = Math.round(range.from + random() * (range.to - range.from));
      const playing = drawn({ runs: [readMessages(sim, range)], range }, { ...form, focus }, now);
      assert.deepEqual([...drawing.faults, ...playing.faults], []);
      seen.labels += drawing.labels.length + playing.labels.length;
    } catch (cause) {
      throw new Error(`${link}, ticks ${range.from} to ${range.to} at ${size.join("x")}: ${cause.message}`, { cause });
    }
  }
  context.diagnostic(JSON.stringify(seen));
  assert.ok(
    Object.values(seen).every((count) => count > 3 * seeds),
    JSON.stringify(seen),
  );
});
