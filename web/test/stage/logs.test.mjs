/** What the cluster drawing says of the logs, of entries in flight, and of whatever a sentence names. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { KINDS } from "../../pure/message-kinds.js";
import { pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { columnsOf, trayOf } from "../../pure/stage/draw-log.js";
import { layoutOf } from "../../pure/stage/layout.js";
import { mentionsOf } from "../../pure/stage/mentions.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { frameLayout } from "../../pure/stage/regions.js";
import { entryAt } from "../../pure/stage/stage-motion.js";
import { sendAction } from "../../pure/data.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import { inspect } from "./covered.mjs";
import { guidedSceneOf, QUICK, SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

/** R1 misses “hi”, and then becomes primary. */
const RESCUE = `v=1&load=0&${QUICK}&act=12.send.c0.hi_12.filter.0to1.Prepare-RepairPrepare_40.crash.0`;
/** R0 has just truncated ops 9 to 11. */
const TRUNCATED = /** @type {const} */ (["v=1&seed=211&story=a1", 1660]);

/** @param {ReturnType<typeof sceneOf>} scene */
const labelsOf = ({ draw }, size = SIZES.desktop) => inspect(draw(size), size).labels;
/** @param {import("../../pure/share/still.js").Still} still @param {number} op */
const statesOf = ({ replicas, ops }, op) => replicas.map(({ cells }) => cells[ops.indexOf(op)].state);

test("a write is one object from the client to the logs, and back to the replica that lacked it", () => {
  const run = start(RESCUE);
  const [carriers, states] = [new Set(), [new Set(), new Set(), new Set()]];
  for (let tick = 0; tick < 150; tick += 1) {
    run.advance_ticks(1);
    const scene = sceneOf(run, "", 0.5);
    for (const [id, state] of statesOf(scene.still, 2).entries()) states[id].add(state);
    const carrying = scene.still.packets.filter(({ cells }) => cells?.some(({ request }) => request?.text === "hi"));
    for (const { kind, from, to } of carrying) carriers.add(`${KINDS[kind]} ${from}to${to}`);
    const inLogs = statesOf(scene.still, 2).filter((state) => state !== "" && state !== "header").length;
    if (carrying.length > 0) assert.ok(labelsOf(scene).filter((label) => label === "hi").length > inLogs, `“hi” is drawn in flight at tick ${run.tick()}`);
  }
  run.free();
  for (const carrier of ["Request c0to0", "Prepare 0to2", "RepairPrepare 2to1"]) assert.ok(carriers.has(carrier), carrier);
  assert.doesNotMatch([...carriers].join(), /Reply|View/);
  assert.deepEqual([...states[2]], ["", "memory", "known", "done"]);
  assert.deepEqual([...states[1]], ["", "header", "done"]);
});

test("a gap is named, the client has its ack, and a DoViewChange has its name", () => {
  assert.ok(labelsOf(sceneAt(RESCUE, 20)).includes("missing"));
  assert.ok(labelsOf(sceneAt(RESCUE, 35)).includes("“hi” acked"));
  const votes = Array.from({ length: 25 }, (_, index) => labelsOf(sceneAt(RESCUE, 55 + index)));
  assert.ok(votes.some((labels) => labels.includes("DoViewChange")));
});

test("truncated entries are seen to leave, also where a new one took the slot", () => {
  const scene = sceneAt(...TRUNCATED);
  assert.deepEqual(statesOf(scene.still, 11), ["truncated", "", ""]);
  assert.equal(scene.still.replicas[0].cells[scene.still.ops.indexOf(9)].view, 1);
  assert.ok(labelsOf(scene).includes("truncated its old ops 9–11"));
});

test("an old op keeps its label while it is named, even in a strip", () => {
  const link = `v=1&replicas=9&load=1&${QUICK}`;
  const strips = { ...SIZES.phone, hasStrips: true };
  const count = (/** @type {string} */ sentence, /** @type {string} */ label, size = SIZES.desktop) =>
    labelsOf(sceneAt(link, 400, sentence), size).filter((each) => each === label).length;
  assert.deepEqual([count("", "op 7"), count("R1 has op 7.", "op 7")], [0, 9]);
  assert.deepEqual([count("", "7", strips), count("R1 has op 7.", "7", strips)], [0, 9]);
});

test("a user's message stays in the drawing after a checkpoint covers it", () => {
  const scene = sceneAt("v=1&act=100.send.c0.old", 12_000);
  assert.deepEqual(statesOf(scene.still, scene.still.kept[0]), ["snapshot", "snapshot", "snapshot"]);
  assert.equal(labelsOf(scene, SIZES.phone).filter((label) => label === "old").length, 3);
});

test("an entry is only its number, unless it is a user's word", () => {
  const labels = labelsOf(sceneAt(`v=1&load=0.2&${QUICK}&act=100.send.c0.hi_150.load.0`, 300));
  assert.equal(labels.filter((label) => label === "hi").length, 3);
  assert.ok(labels.filter((label) => /^\d+$/.test(label)).length >= 9);
  assert.doesNotMatch(labels.join(), /#/);
});

test("logs shrink as replicas are added and the stage narrows", () => {
  const width = (/** @type {keyof typeof SIZES} */ size, /** @type {number} */ replicas) => layoutOf(SIZES[size], replicas, 1, null).log?.width ?? 0;
  assert.ok(width("desktop", 3) > width("phone", 3) && width("phone", 3) > width("phone", 5) && width("phone", 5) > width("phone", 9));
  assert.ok(width("phone", 9) > 0 && layoutOf(SIZES.embed, 3, 1, null).log.tile.width >= 48);
});

test("a sentence names replicas, clients, ops and messages", () => {
  const { frame } = sceneAt(RESCUE, 35);
  const found = (/** @type {string} */ sentence) => mentionsOf(marksInText(sentence), frame);
  assert.deepEqual(found("C0 sent “hi” to R0, whose Prepares miss R1."), { nodes: ["c0", "0", "1"], ops: [2], kinds: [KINDS.indexOf("Prepare")] });
  assert.deepEqual(found("Ops 3, 5–6 and 9 to 10 follow op 1, and 4 acks.").ops, [3, 5, 6, 9, 10, 1]);
  assert.deepEqual(found("It repairs ops 1–4000000000.").ops, [1, 4000000000]);
  assert.deepEqual(found("C0's request #1 waits.").ops, [2]);
  assert.deepEqual(found("You write “R1 op 1”, and stop 3 times. Commits go on."), { nodes: [], ops: [], kinds: [] });
});

test("a point in an entry finds its op", () => {
  const { still } = sceneAt(RESCUE, 35);
  for (const size of Object.values(SIZES)) {
    const layout = layoutOf(size, 3, 1, null);
    const columns = columnsOf(still, layout.log);
    const tray = trayOf(layout, layout.log, "2", columns);
    const points = [...columns.map(({ x }) => ({ x: tray.x + x, y: tray.y })), layout.nodes[2]];
    assert.deepEqual(
      points.map((point) => entryAt(still, layout, point)?.op ?? null),
      [1, 2, null],
    );
  }
});

test("every log marks the ops that it skips, with or without a followed write", () => {
  const run = start("v=1&clients=2&load=0.1&own-client=yes&act=200.send.c0.milk");
  run.advance_ticks(600);
  for (const scene of [sceneOf(run), guidedSceneOf(run)]) {
    for (const size of Object.values(SIZES)) {
      const { log } = frameLayout({ ...size, isGuided: Boolean(scene.still.subject) }, scene.frame, null);
      const columns = columnsOf(scene.still, log);
      const after = columns.filter(({ op }, place) => place > 0 && op > columns[place - 1].op + 1);
      assert.equal(after.length, 1, `${size.width} px`);
      const before = columns[columns.indexOf(after[0]) - 1];
      assert.ok(after[0].x - before.x - (after[0].width + before.width) / 2 >= 10, "the mark has room");
      assert.equal(scene.draw(size).match(/class="skip"/g)?.length, 3, `${size.width} px`);
    }
  }
  run.free();
});

test("the marks of skipped ops push out none of a card's tiles", () => {
  const ops = [2, 5, 9];
  const cells = ops.map(() => ({ state: "done" }));
  const tile = { width: 50, height: 40 };
  const log = { width: 3 * 53 + 3, height: 43, cell: tile, tile, gap: 3 };
  const columns = columnsOf({ ops, kept: ops, replicas: [{ cells }] }, log);
  assert.deepEqual(
    columns.map(({ op, skip }) => `${skip ? "… " : ""}${op}`),
    ["2", "… 5", "… 9"],
  );
});

test("a poster code keeps the logs, and a user's message stays text", () => {
  const scene = sceneAt(`v=1&load=0&${QUICK}&act=12.${sendAction(0, "<a>&\u0001")}`, 40);
  const code = codeOf(scene.still);
  const poster = readStill(code);
  assert.ok(poster && code.length <= 200);
  assert.deepEqual([poster.ops, poster.kept, statesOf(poster, 2)], [scene.still.ops, [2], statesOf(scene.still, 2)]);
  for (const svg of [scene.draw(SIZES.desktop), pictureOf(poster, { ...SIZES.desktop, look: "dark" })]) {
    assert.equal(svg.split(">&#60;a&#62;&#38;\ufffd<").length, 4);
    assert.ok(!svg.includes("<a>"));
  }
});

test("no view has the colour of a fault or a violation", () => {
  for (const colour of Object.values(PALETTES).flatMap(({ views }) => views)) {
    const [red, green, blue] = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));
    const degrees = (Math.atan2(Math.sqrt(3) * (green - blue), 2 * red - green - blue) * 180) / Math.PI;
    const isGrey = Math.max(red, green, blue) - Math.min(red, green, blue) < 32;
    // Red is at 0°, and yellow at 60°.
    assert.ok(isGrey || degrees < -45 || degrees > 90, `${colour} is at ${degrees}°`);
  }
});

test("a busy cluster shows committed entries in every log, and names the replica that lags", () => {
  for (const replicas of [3, 5, 9]) {
    const link = `v=1&replicas=${replicas}&clients=8&load=0.3&ordered=yes&slots=128`;
    const { still } = sceneAt(link, 1000);
    const columns = columnsOf(still, layoutOf(SIZES.desktop, replicas, 8, null).log);
    for (const { cells, lag } of still.replicas) assert.ok(!lag && columns.some(({ index }) => ["done", "snapshot"].includes(cells[index].state)));
    const labels = labelsOf(sceneAt(`${link}&act=800.clog.0to2.0`, 1000));
    assert.equal(labels.filter((label) => /^\d+ behind$|^ends at op/.test(label)).length, 2);
  }
});

test("a write that arrives in a snapshot is not missing, and a handover is no election", () => {
  const link = "v=1&seed=7&replicas=4&members=012&load=0&act=20.send.c0.paid_100.crash.2_120.members.013";
  for (let tick = 120; tick < 200; tick += 1) {
    const { frame, still } = sceneAt(link, tick);
    if (frame.replicas[3].commit_min >= 2) assert.notEqual(statesOf(still, 2)[3], "", `tick ${tick}`);
    assert.notEqual(still.replicas[2].standing, "still needed");
  }
  assert.equal(labelsOf(sceneAt(link, 400)).filter((label) => label === "config 2").length, 3);
});

test("a truncation is not mistaken for the op that replaced it, and an empty random clog is no obstacle", () => {
  const run = start("v=1&story=rescue&act=5.end-story_357.cut.0-12_357.send.c0.pay_400.heal");
  const labels = new Set();
  for (run.advance_ticks(400); run.tick() < 680; run.advance_ticks(10)) for (const label of labelsOf(sceneOf(run))) labels.add(label);
  assert.ok([...labels].some((label) => label.startsWith("truncated its old op")));
  const { still } = sceneAt("v=1&seed=7&replicas=5&clients=3&load=1&faults=heavy", 1500);
  assert.ok(still.idleClogs.length > 0 && still.lanes.every(({ isClogged, waiting }) => !isClogged || waiting > 0));
});
