/** What the visitor's writes, faults and new runs lead to, in the page's state layer. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { QUICK, replayer } from "../../e2e/person.mjs";
import { actsOf } from "../../pure/link.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { openPage } from "../state/node-page.mjs";

const { restartWith } = await import("../../state/resize.js");
const { chooseProfile } = await import("../../state/settings/changes.js");

const replay = await replayer();
const FRAME_MS = 100;

const frameOf = (app) => app.store.state.run.frame;
const actionsOf = (app) => actsOf(app.now.link());

/** Opens the run's link as a new visitor would, and checks that it is the same run. */
async function reopen(app) {
  const link = app.now.link();
  assert.equal(replay(link), frameOf(app).hash);
  const fresh = await openPage(link);
  assert.equal(fresh.store.state.run.proof?.is, "verified");
  return fresh;
}

/** Plays for some seconds of real time, and returns the status line's label in each frame. */
async function play(app, seconds) {
  const labels = [];
  app.store.playback.play();
  for (let ms = FRAME_MS; ms <= seconds * 1000; ms += FRAME_MS) {
    await app.commands.animate(ms);
    labels.push(statusLine(frameOf(app), { milestone: app.store.state.playback.milestone })?.label);
  }
  return labels;
}

test("in the opening story every write is accepted, and queues until its client is free", async () => {
  const app = await openPage("");
  await app.commands.stepTicks(100);
  for (let press = 0; press < 14; press += 1) await app.commands.act("send.c0.hello");
  assert.ok(frameOf(app).clients[0].queued > 10);
  await app.commands.stepTicks(500);
  assert.equal(frameOf(app).clients[0].queued, 0);
  assert.deepEqual(app.store.state.notices.shown, []);
  const writes = actionsOf(app).filter((action) => !action.endsWith(".end-story"));
  assert.deepEqual(writes, Array(14).fill("101.send.c0.hello"));
  await reopen(app);
});

test("a message is read back after the primary crashes, also from the run's link", async () => {
  const app = await openPage("v=1&at=200");
  await app.commands.act("send.c0.hello");
  await app.commands.stepTicks(200);
  await app.commands.act("crash.0");
  await app.commands.act("read-back.c0");
  await app.commands.stepTicks(1200);
  const { data } = frameOf(await reopen(app));
  assert.deepEqual(data.read.texts, ["hello"]);
  assert.equal(data.writes.find(({ text }) => text === "hello").state, "acknowledged");
});

test("without the quorum rule, an acknowledged message is lost, and playback pauses there", async (t) => {
  // The player drops ticks when a frame runs long, which would tie the result to the machine.
  t.mock.method(performance, "now", () => 0);
  const stateOfWrite = (app) => frameOf(app).data.writes.find(({ text }) => text === "hello").state;
  const app = await openPage("v=1&mutations=M01&act=200.cut.0-12&at=200");
  await app.commands.act("send.c0.hello");
  await app.commands.stepTicks(100);
  assert.equal(stateOfWrite(app), "acknowledged");
  await app.commands.act("crash.0");
  app.store.playback.setSpeed({ isAutoPace: false, pace: 100, skipsQuiet: false });
  await play(app, 10);
  assert.deepEqual([stateOfWrite(app), app.store.state.playback.isPlaying], ["lost", false]);
  const fresh = await reopen(app);
  assert.equal(stateOfWrite(fresh), "lost");
});

test("at the default speed, the status line shows each phase of a failover for 1.5 s, in order and within 20 s", async (t) => {
  t.mock.method(performance, "now", () => 0);
  const phases = ["Timeout", "Votes", "DoViewChange", "Merge", "StartView", "First commit"];
  for (const replicas of [3, 5]) {
    const app = await openPage("");
    await app.commands.stepTicks(30);
    await app.audience.openInFreePlay();
    if (replicas === 5) {
      await app.commands.send("edit", (controls) => restartWith(controls, { replicas }));
      await app.commands.stepTicks(30);
    }
    app.store.playback.play();
    await app.commands.act("crash.0");
    const labels = await play(app, 20);
    assert.deepEqual([...new Set(labels.filter((label) => phases.includes(label)))], phases);
    for (const phase of phases) {
      const shownMs = labels.filter((label) => label === phase).length * FRAME_MS;
      assert.ok(shownMs >= 1500, `${replicas} replicas: ${phase} is shown for ${shownMs} ms`);
    }
  }
});

test("after a failover the status line says how long requests waited", async () => {
  const app = await openPage("v=1&act=301.crash.0&at=1200");
  assert.match(statusLine(frameOf(app)).text, /^R0 is down\. First commit in view 1: R1 committed op \d+; requests resumed after [4-7](\.\d+)?\ss\.$/);
});

test("Undo names a changed partition as such, and not by the links that it reconnects first", async () => {
  const app = await openPage(`v=1&${QUICK}&act=100.cut.0-12&at=200`);
  app.tools.partition({ ...app.tools.split, flow: "right" });
  await app.commands.idle();
  assert.match(actionsOf(app).slice(1).join(" "), /^201\.join\.\S+ 201\.mute\.\S+$/);
  assert.equal(app.commands.undoable.words, "change the partition");
});

test("Cancel the script, or a fault, ends a story's script, also in the link", async () => {
  for (const cancels of [true, false]) {
    const app = await openPage("");
    if (cancels) await app.audience.dismiss();
    assert.deepEqual(actionsOf(app), cancels ? ["1.end-story"] : []);
    await app.commands.act("crash.2");
    assert.deepEqual(actionsOf(app), ["1.end-story", "1.crash.2"]);
    await app.commands.stepTicks(100);
    const [primary] = frameOf(await reopen(app)).replicas;
    assert.deepEqual([primary.up, primary.view], [true, 0]);
  }
});

test("from a story, a profile and a seed give the command line's run, also after swarm", async () => {
  const workload = "load=1&retry=50&offset-quorum=0.5&serial=yes&at=0&";
  const app = await openPage("");
  await app.audience.openInFreePlay();
  const choose = (profile) => app.commands.send("edit", (controls) => chooseProfile(controls, profile));
  await choose("heavy");
  await app.commands.send("edit", (controls) => restartWith(controls, { seed: "42" }, { leavesStory: true }));
  assert.match(app.now.link(), new RegExp(`^v=1&seed=42&faults=heavy&${workload}`));
  await choose("swarm");
  await choose("none");
  assert.match(app.now.link(), new RegExp(`^v=1&seed=42&${workload}`));
});

test("a story's steps and their rows in the event log are in words, not in script syntax", async () => {
  const app = await openPage("v=1&story=a1&at=650");
  app.now.readBack();
  const { script, rows } = app.store.state.run;
  assert.equal(script.steps.length, 12);
  for (const step of script.steps) assert.match(step, /^[A-Z0-9][^_]*: [a-zRC0-9]/);
  const scripted = rows.filter(({ text }) => text.includes("story: "));
  assert.ok(scripted.length > 0);
  for (const { text } of scripted) assert.doesNotMatch(text, /expect-|when-|warm\.|\.to\d/);
});
