/** Editing a fault through the page's state layer: its undo steps, branches, previews and curve. */

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { makeParts, openPage } from "./node-page.mjs";
import { snapped } from "../../pure/fault-edit/grid.js";
import { actsOf, mergeLink } from "../../pure/link.js";
import { Engine, EngineTrap } from "../../sim/engine.js";
import { WorkerPool } from "../../sim/jobs.js";
import { RunEdits } from "../../sim/run-edits.js";
import { completeStrip } from "../../state/analysis/overview.js";
import { listedBranches } from "../../state/branches.js";
import { CurveJob } from "../../state/fault-edit/curve.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { railsOf } from "../../state/scale.js";
import { branchOf } from "../../state/store.js";
import { wholeStrip } from "../../state/strip.js";
import { test } from "../soak.mjs";

const CLUSTER = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const CUT = "300.cut.0-12";
const RUN = `${CLUSTER}&act=${CUT}_450.heal_800.send.c0.hi&at=900`;

async function until(condition) {
  for (const end = Date.now() + 30_000; !condition(); await sleep(2)) assert.ok(Date.now() < end, `never: ${condition}`);
}

/** The cluster follows a drag only if replays are quick, which must not depend on the machine. */
const stopClock = (t) => t.mock.method(performance, "now", () => 0);

async function edit(link = RUN, name = CUT) {
  const app = await openPage(link);
  const editor = editorOf(app);
  await editor.open(name);
  const session = () => app.store.state.faultEdit.session;
  const settled = () => until(() => app.commands.isIdle && editor.isCurrent && session().before?.preview !== null);
  await settled();
  return { ...app, app, editor, session, settled, acts: () => branchOf(app.store.state).acts.join("_") };
}

/** A full replay from tick 0, in an instance of its own. */
async function replayed(link, tick) {
  const { glue } = (await Engine.make()).instance;
  const run = new glue.Playground(link);
  run.advance_ticks(tick);
  return run;
}

test("an edit keeps the later actions and the playhead, and its URL replays to the page's hash", async () => {
  const { editor, store, now, acts, session, settled } = await edit();
  await editor.set("length", 420);
  await settled();
  assert.equal(acts(), `${CUT}_720.join.0-12_800.send.c0.hi`);
  assert.deepEqual(store.state.run.shown, { tick: 900, step: 0 });
  assert.equal((await replayed(now.link(), 900)).hash(), store.state.run.frame.hash);
  const whole = await replayed(now.link(), session().horizon);
  assert.deepEqual(session().preview.outcome, whole.run_outcome("g0"));
  assert.deepEqual(session().preview.strip, whole.strip(0, session().horizon, 700));
  assert.deepEqual(session().before.preview.outcome, (await replayed(RUN, session().horizon)).run_outcome("g0"));
});

test("a drag is one undo step and one branch without a rail, although the cluster follows it", async (t) => {
  stopClock(t);
  const { editor, store, commands, acts, session } = await edit();
  const drag = editor.drag("move");
  for (const tick of [200, 100]) {
    drag.move(tick);
    await until(() => acts().startsWith(`${tick}.cut`) && commands.isIdle);
  }
  await drag.release();
  assert.equal(acts(), "100.cut.0-12_250.join.0-12_800.send.c0.hi");
  const { branches, branch } = store.state.run;
  assert.deepEqual([branches.length, railsOf(branches, branch), listedBranches(branches, branch).length], [2, [], 1]);
  assert.equal(commands.undoable.words, "move the partition to 1.00 s");
  await commands.undo();
  assert.deepEqual([acts(), session().fault.from], [actsOf(RUN).join("_"), 300]);
  await commands.redo();
  assert.equal(session().fault.from, 100);
});

test("a cancelled drag leaves the run, its branches and Redo as they were", async (t) => {
  stopClock(t);
  const { editor, store, commands, acts, session } = await edit();
  await editor.set("length", 200);
  await commands.undo();
  const before = [acts(), store.state.run.branches.length, commands.redoable.words];
  const drag = editor.drag("end");
  drag.move(700);
  await until(() => acts().includes("700.join") && commands.isIdle);
  await drag.cancel();
  assert.deepEqual([acts(), store.state.run.branches.length, commands.redoable?.words], before);
  assert.equal(session().fault.until, 450);
});

test("a burst of keys is one undo step, and an edit that leads back to earlier actions is undone too", async () => {
  const { editor, commands, acts, store } = await edit(`${CLUSTER}&act=100.crash.1_200.restart.1&at=300`, "100.crash.1");
  await Promise.all([110, 120, 130].map((tick) => editor.set("move", tick, true)));
  assert.equal(store.state.run.branches.length, 2);
  await editor.set("move", 100);
  await editor.remove();
  const seen = [acts()];
  for (let step = 0; step < 4; step += 1) {
    await commands.undo();
    seen.push(acts());
  }
  assert.deepEqual(seen, ["", "100.crash.1_200.restart.1", "130.crash.1_230.restart.1", "100.crash.1_200.restart.1", "100.crash.1"]);
});

test("Undo goes back through a removal, also after later actions were undone", async () => {
  const { editor, commands, acts } = await edit(`${CLUSTER}&act=10.crash.1&at=20`, "10.crash.1");
  await commands.actAndFinishTick("crash.2");
  await editor.open("21.crash.2");
  await editor.remove();
  await commands.actAndFinishTick("pause.0");
  const seen = [];
  while (commands.undoable && seen.length < 9) {
    await commands.undo();
    seen.push(acts());
  }
  assert.deepEqual(seen, ["10.crash.1", "10.crash.1_21.crash.2", "10.crash.1", ""]);
});

test("an edited branch stays listed while a fork of its original is shown", async () => {
  const { editor, commands, store } = await edit();
  await commands.seek({ tick: 100, step: 0 });
  await commands.actAndFinishTick("crash.2");
  await commands.switchBranch(1);
  await editor.open(CUT);
  await editor.set("length", 420);
  await commands.switchBranch(2);
  assert.deepEqual(
    listedBranches(store.state.run.branches, 2).map(({ id }) => id),
    [1, 2, 3],
  );
});

test("a version with actions of its own stays listed", async () => {
  const { editor, commands, store } = await edit();
  await editor.set("length", 420);
  await commands.undo();
  await commands.actAndFinishTick("crash.2");
  await commands.open("v=1&seed=2", { isCalm: true });
  const listed = listedBranches(store.state.run.branches, store.state.run.branch);
  assert.ok(listed.some(({ acts }) => acts.includes("901.crash.2")));
});

test("a mistyped length does not leave the run long", async () => {
  const { editor, store, session } = await edit();
  await editor.set("length", 35_000);
  await editor.set("length", 350);
  assert.deepEqual([session().horizon, session().grids.length.to, branchOf(store.state).live.tick], [2500, 1000, 2500]);
  store.selection.clear();
});

test("a preview is that of its own horizon, also after a later fault was selected", async () => {
  const { editor, commands, session, settled, now, store } = await edit();
  editor.repeat({ times: 2, every: 6000, inTurn: false });
  await commands.idle();
  await editor.open("6300.cut.0-12");
  await settled();
  await commands.undo();
  await editor.open(CUT);
  await settled();
  assert.deepEqual(session().preview.outcome, (await replayed(now.link(), session().horizon)).run_outcome("g0"));

  await commands.redo();
  await editor.remove();
  assert.ok(branchOf(store.state).live.tick > 6450, "a removal keeps the later fault in sight");
});

test("the card stays for a step beyond the horizon, and returns with Redo of its fault", async () => {
  const { commands, session } = await edit(`${CLUSTER}&act=${CUT}&at=400`);
  await commands.seek({ tick: 2001, step: 0 });
  assert.equal(session().horizon, 2001);
  await commands.undo();
  assert.equal(session(), null);
  await commands.redo();
  assert.deepEqual(session().fault.acts, [CUT]);
});

test("after a removal, Overview has the faults that come after the playhead", async () => {
  const { app, editor, commands } = await edit(`${CLUSTER}&act=${CUT}_450.heal_700.crash.1&at=900`);
  await commands.seek({ tick: 100, step: 0 });
  await editor.remove();
  await completeStrip(app, () => {});
  assert.deepEqual(
    wholeStrip(app).faults.map(({ act }) => act),
    ["700.crash.1"],
  );
});

test("an edit beyond what its base has played does not share the base's later actions", async () => {
  const { editor, commands, store, now } = await edit(`${CLUSTER}&act=50.send.c0.a&at=100`, "50.send.c0.a");
  await editor.set("move", 60);
  await commands.undo();
  await editor.repeat({ times: 2, every: 5000, inTurn: false });
  await commands.idle();
  const edited = store.state.run.branch;
  await commands.undo();
  await commands.act("crash.0");
  await commands.seek({ tick: 4900, step: 0 });
  await commands.switchBranch(edited);
  assert.equal((await replayed(now.link(), store.state.run.shown.tick)).hash(), store.state.run.frame.hash);
});

test("selecting shows the future only while the card is open, and an edit keeps it", async () => {
  const { app, editor, store, settled } = await edit();
  store.selection.clear();
  assert.deepEqual([store.state.faultEdit.session, wholeStrip(app).now], [null, 900]);
  await editor.open(CUT);
  await editor.set("length", 420);
  await settled();
  store.selection.clear();
  assert.deepEqual([branchOf(store.state).live.tick, wholeStrip(app).now], [2000, 2000]);
});

test("an edit clears the sender's note, and Undo brings it back", async () => {
  const { editor, store, commands } = await edit();
  store.notes.attach(branchOf(store.state), "Look at R0");
  await editor.set("move", 200);
  assert.equal(store.state.senderNote, "");
  await commands.undo();
  assert.equal(store.state.senderNote, "Look at R0");
});

test("a lesson and a fault that was healed in parts cannot be edited", async () => {
  for (const [link, name] of [
    ["v=1&story=one-write&act=5.crash.2&at=10", "5.crash.2"],
    [`${CLUSTER}&act=${CUT}_350.join.0-1&at=400`, CUT],
  ]) {
    const app = await openPage(link);
    const fallbacks = [];
    await editorOf(app).open(name, () => fallbacks.push(name));
    assert.deepEqual([app.store.state.faultEdit.session, fallbacks], [null, [name]]);
  }
});

test("the goal needs a shorter partition with the longer wait", async () => {
  const { editor, store, settled } = await edit();
  for (const [length, isReached] of [
    [420, false],
    [700, true],
  ]) {
    await editor.set("length", length);
    await settled();
    assert.equal(store.state.faultEdit.shorterHurtIn !== null, isReached);
  }
});

test("every point of a curve equals a separate replay of the URL that its slider gives", async () => {
  for (const [grip, link, count, blocked] of [
    // Nine more points find the tick at which the view change begins.
    ["length", RUN, 109, 0],
    ["move", `${CLUSTER}&act=700.cut.0-12_850.heal_1100.cut.1-02&at=900`, 100, 25],
  ]) {
    const { editor, now, session } = await edit(link, /\d+\.cut.0-12/.exec(link)[0]);
    await editor.set(grip, 600);
    const [job, request, { horizon }] = [new CurveJob(() => {}, new WorkerPool(async () => null)), editor.curveRequest, session()];
    job.want(request);
    await until(() => !job.isBusy);
    assert.equal(job.error, "");
    assert.deepEqual([job.points.length, job.points.filter(({ outcome }) => !outcome).length], [count, blocked]);
    for (const { value, outcome } of job.points) {
      await editor.set(grip, value);
      const url = mergeLink(now.link(), { at: null, hash: null });
      if (outcome) assert.deepEqual(outcome, (await replayed(url, horizon)).run_outcome("g0"), url);
      else assert.match(session().message, /^It stops at 11.00 s/);
      assert.equal(editor.curveRequest.key, request.key);
    }
  }
});

test("a hundred edits take about as much memory as ten", async () => {
  const { app, seeker } = makeParts();
  await app.commands.open(`${CLUSTER}&act=${CUT}_450.heal&at=6000`, { isCalm: true });
  const editor = editorOf(app);
  await editor.open(CUT);
  const sizes = [];
  for (let count = 1; count <= 100; count += 1) {
    await editor.set(count % 2 ? "move" : "length", 100 + ((count * 37) % 400));
    sizes.push(seeker.sim.footprint.checkpoints + seeker.sim.footprint.memory);
  }
  assert.ok(sizes[99] < 1.5 * Math.max(...sizes.slice(0, 10)), `${sizes}`);
});

test("an instance that trapped in an edit is not called again", async () => {
  const edits = await RunEdits.make();
  assert.throws(() => edits.readTime("Lasts", "soon"), /expected a time/);
  const trap = () => {
    throw new WebAssembly.RuntimeError("unreachable");
  };
  assert.throws(() => edits.edit(RUN, trap), EngineTrap);
  assert.throws(() => edits.readTime("Lasts", "1"), /already crashed/);
});

test("a drag snaps to a near edge, and otherwise to a round time after its origin", () => {
  const axis = { edges: [517], origin: 303, ticksPerPixel: 2 };
  assert.deepEqual(
    [508, 496, -40].map((tick) => snapped(tick, axis)),
    [517, 493, 1],
  );
});
