/** Stepping, seeking, branches and undo. Every position is compared with a fresh replay of its link. */

import assert from "node:assert/strict";
import { engine, QUICK, replayer } from "../../e2e/person.mjs";
import { rowText } from "../../pure/labels.js";
import { actsOf, positionText } from "../../pure/link.js";
import { branchOf } from "../../state/store.js";
import { sized, sweep, test } from "../soak.mjs";
import { makeParts, openPage } from "../state/node-page.mjs";

const replay = await replayer();

const QUICK_TIMEOUTS = QUICK.split("&").filter((pair) => !/^(load|delay)/.test(pair));
const HEAVY = `v=1&seed=11&replicas=5&clients=3&faults=heavy&crash=0.003&restart=0.02&${QUICK_TIMEOUTS.join("&")}&load=0.1`;

/** Checks the shown position against a fresh replay, and returns it. */
function verifiedPlace(app) {
  const { shown, frame } = app.store.state.run;
  const link = app.now.link();
  assert.equal(frame.hash, replay(link), `the hash at ${positionText(shown)}`);
  return { tick: shown.tick, hash: frame.hash, link, acts: actsOf(link) };
}

const seek = (app, tick) => app.commands.seek({ tick, step: 0 });
const replicasUp = (app) => app.store.state.run.frame.replicas.map(({ up }) => up);

test("one request, step by step: Request, Prepare, PrepareOk, Reply", async () => {
  const app = await openPage("v=1&seed=7&load=0&act=1.warm.1&at=102");
  await app.commands.act("send.c0.hello");
  const events = () => app.store.state.run.rows.map(rowText);
  for (let step = 0; step < 40 && !events().some((text) => /got the reply to request #2/.test(text)); step += 1) {
    const before = app.now.link();
    await app.commands.stepEvent();
    assert.notEqual(verifiedPlace(app).link, before);
  }
  const order = [
    /^Client 0 sent to R0: Request #2/,
    /^Replica 0 received from C0: Request #2/,
    /^Replica 0 sent to R[12]: Prepare for op 3/,
    /^Replica [12] received from R0: Prepare for op 3/,
    /^Replica [12] sent to R0: PrepareOk for op 3/,
    /^Replica 0 received from R[12]: PrepareOk for op 3/,
    /^Replica 0 committed op 3/,
    /^Replica 0 sent to C0: Reply for op 3/,
    /^Client 0 received from R0: Reply for op 3/,
    /^Client 0 got the reply to request #2/,
  ].map((pattern) => events().findIndex((text) => pattern.test(text)));
  assert.ok(
    order.every((index, at) => index > (order[at - 1] ?? -1)),
    `${order}\n${events().join("\n")}`,
  );
});

/** Steps forwards and then back by `count` events, and returns the positions of both ways in ascending order. */
async function stepThereAndBack(link, count) {
  const app = await openPage(link);
  const position = () => positionText(app.store.state.run.shown);
  const [there, back] = [[], []];
  for (let step = 0; step < count; step += 1) {
    there.push(position());
    await app.commands.stepEvent();
  }
  for (let step = 0; step < count; step += 1) {
    await app.commands.stepEventBack();
    back.unshift(position());
  }
  assert.equal(new Set(there).size, count);
  return { there, back };
}

test("a step back retraces the steps forwards that have a row in the event log", async () => {
  const { there, back } = await stepThereAndBack(`v=1&seed=7&${QUICK}&at=150`, 12);
  // The first position is a whole tick, and a step back stops at its last event instead.
  const expected = there.slice(1).filter((position) => !["152.3", "152.4", "152.5"].includes(position));
  assert.equal(expected.length, 8);
  assert.deepEqual(back.slice(-expected.length), expected);
});

test("a step back also stops at events that send nothing", async () => {
  const { there, back } = await stepThereAndBack("v=1&seed=7&load=0&act=1.warm.1_101.write.c0&at=104", 6);
  assert.deepEqual(back.slice(1), there.slice(1));
});

sweep("seeking back and forth lands on the same hash at the same tick", async () => {
  const app = await openPage(`${HEAVY}&at=3000`);
  const end = verifiedPlace(app);
  const ticks = sized([1500, 300, 1500], [1500, 300, 2700, 1500, 990, 300, 2700]);
  const hashes = new Map([[end.tick, end.hash]]);
  for (const tick of [...ticks, 1499, 1498, 1499, 1500, 0, 3000, 0]) {
    await seek(app, tick);
    const place = verifiedPlace(app);
    assert.deepEqual([place.tick, place.hash], [tick, hashes.get(tick) ?? place.hash]);
    hashes.set(tick, place.hash);
  }
  await app.commands.returnToLive();
  assert.deepEqual(verifiedPlace(app), end);
});

sweep("from a checkpoint, going on and acting gives what a fresh replay gives", async () => {
  const { app, seeker } = makeParts();
  await app.commands.open(`${HEAVY}&at=20000`, { isCalm: true });
  const end = verifiedPlace(app);
  const root = app.store.state.run.branch;
  const checkpoints = seeker.sim.checkpointTicks;
  const gaps = checkpoints.map((from, index) => [from, checkpoints[index + 1] ?? end.tick]).filter(([from, to]) => from > 0 && to - from > 1);
  assert.ok(gaps.length >= 3, `checkpoints at ${checkpoints}`);
  // Each one costs three replays from the start.
  for (const [from, to] of gaps.filter((_, index) => index % Math.ceil(gaps.length / sized(1, 8)) === 0)) {
    const tick = Math.floor((from + to) / 2);
    await seek(app, tick);
    assert.equal(verifiedPlace(app).tick, tick);
    await app.commands.act("send.c0.hello");
    assert.deepEqual(verifiedPlace(app).acts, [`${tick + 1}.send.c0.hello`]);
    await app.commands.stepTicks(100);
    verifiedPlace(app);
    await app.commands.switchBranch(root);
    assert.deepEqual(verifiedPlace(app), end);
  }
});

test("acting in the past forks, and both branches keep their hashes, also after another run", async () => {
  const app = await openPage(`v=1&seed=7&${QUICK}&act=300.crash.0&at=500`);
  const original = verifiedPlace(app);
  await seek(app, 200);
  await app.commands.act("crash.2");
  assert.deepEqual(verifiedPlace(app).acts, ["201.crash.2"]);
  await app.commands.stepTicks(200);
  const fork = verifiedPlace(app);
  assert.deepEqual([fork.tick, replicasUp(app)], [401, [true, true, false]]);
  const [root, branch] = app.store.state.run.branches;
  assert.match(branch.name, /^crash R2 at 2\.01\ss$/);
  for (const visitsOtherRun of [false, true]) {
    if (visitsOtherRun) await app.commands.open("v=1&story=a5", { isCalm: true, isGiven: true });
    await app.commands.switchBranch(root.id);
    assert.deepEqual([verifiedPlace(app), replicasUp(app)], [original, [false, true, true]]);
    if (visitsOtherRun) await app.commands.open("v=1&story=a5", { isCalm: true, isGiven: true });
    await app.commands.switchBranch(branch.id);
    assert.deepEqual(verifiedPlace(app), fork);
  }
});

test("undo goes back to before the action, and redo to where undo was pressed", async () => {
  const app = await openPage(`v=1&seed=7&${QUICK}&at=200`);
  const before = verifiedPlace(app);
  await app.commands.act("crash.0");
  await app.commands.stepTicks(100);
  const crashed = verifiedPlace(app);
  assert.equal(app.commands.undoable.words, "crash R0");
  await app.commands.undo();
  assert.deepEqual([verifiedPlace(app), replicasUp(app)], [before, [true, true, true]]);
  await app.commands.redo();
  assert.deepEqual(verifiedPlace(app), crashed);
});

test("undo never moves the playhead forwards", async () => {
  for (const [tick, start] of [
    [0, ""],
    [150, ""],
    // Acting before a later action forks the run, and Undo returns to that run.
    [0, "&act=900.crash.1"],
  ]) {
    const app = await openPage(`v=1&seed=7&${QUICK}${start}&at=200`);
    const { acts } = branchOf(app.store.state);
    await app.commands.act("crash.0");
    await app.commands.seek({ tick, step: 0 });
    await app.commands.undo();
    assert.deepEqual([app.store.state.run.shown.tick, branchOf(app.store.state).acts], [tick, acts]);
    await app.commands.stepTicks(300);
    verifiedPlace(app);
    assert.deepEqual(replicasUp(app), [true, true, true]);
    await app.commands.redo();
    assert.deepEqual([app.store.state.run.shown.tick, branchOf(app.store.state).acts], [tick, ["201.crash.0"]]);
  }
});

test("paused actions share a tick, through undo, redo and a branch", async () => {
  const app = await openPage("v=1&seed=7&load=0&delay-min=20&delay-mean=20&act=1.warm.1_300.write.c0&at=344");
  const given = verifiedPlace(app).acts;
  const added = () => verifiedPlace(app).acts.slice(given.length);
  const [first, second] = app.store.state.run.packets.filter(({ from, op }) => from === "0" && op === 3).map(({ key }) => key);
  await app.commands.act(`drop.${first}`);
  await app.commands.act(`drop.${second}`);
  assert.deepEqual(added(), [`345.drop.${first}`, `345.drop.${second}`]);
  const both = verifiedPlace(app);
  assert.match(both.link, /&at=345\.2&/);
  assert.ok(app.store.state.run.rows.some(({ text }) => /dropped by a drop action/.test(text)));

  await app.commands.undo();
  assert.deepEqual(added(), [`345.drop.${first}`]);
  await app.commands.redo();
  assert.deepEqual(verifiedPlace(app), both);
  await app.commands.undo();
  await app.commands.act(`delay-packet.${second}.20`);
  await app.commands.stepTicks(100);
  assert.deepEqual(added(), [`345.drop.${first}`, `345.delay-packet.${second}.20`]);
});

test("memory images, restored in any order, give the state in which they were taken", async () => {
  const { memory, Playground } = await engine("images");
  const run = new Playground(`v=1&seed=7&${QUICK}`);
  const state = () => JSON.stringify([run.frame(), run.events(0, 1000), run.verdict(), [...run.packets()]]);
  const capture = () => ({ bytes: new Uint8Array(memory.buffer).slice(), state: state() });
  const restore = ({ bytes }) => new Uint8Array(memory.buffer).set(bytes);
  const start = capture();
  run.advance_ticks(30);
  const early = capture();
  run.act("crash.2");
  run.advance_ticks(1);
  const crashed = capture();
  restore(early);
  run.act("cut.0-12");
  run.advance_ticks(60);
  const cut = capture();
  for (const image of [crashed, start, cut, crashed]) {
    restore(image);
    assert.equal(state(), image.state);
  }
});
