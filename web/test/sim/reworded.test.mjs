/** Rewords the text that the engine generates, and checks that the page still draws and decides the same. */

import "./node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { readCloseUp } from "../../pure/executor/close-up.js";
import { foldIdle, isAsleep, lanesOf } from "../../pure/executor/lanes.js";
import { awaitLabels } from "../../pure/executor/text.js";
import { readTasks } from "../../pure/executor/trace.js";
import { drawTile } from "../../pure/logs/tiles.js";
import { layOutMessages } from "../../pure/messages/draw.js";
import { readMessages } from "../../pure/messages/read.js";
import { belongsToProfile, customFaultsText } from "../../pure/settings/random-faults.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { stepReport } from "../../pure/stage/step-text.js";
import { overviewPicture, readOverview } from "../../pure/strip/picture.js";
import { startRun } from "../../sim/replay.js";

const FORM = { width: 1400, height: 300, colours: PALETTES.light };

/** Mirrors a text, so that it keeps its width and stays different from others. */
const reword = (text) => [...text].reverse().join("");

/** @returns a copy of `value` in which the text under these keys is reworded */
function reworded(value, keys, isText = false) {
  if (typeof value === "string") return isText ? reword(value) : value;
  if (Array.isArray(value)) return value.map((each) => reworded(each, keys, isText));
  if (value === null || typeof value !== "object") return value;
  const fields = Object.entries(value).map(([key, each]) => [key, reworded(each, keys, keys.includes(key))]);
  return Object.fromEntries(fields);
}

/** @param {Record<string, string[]>} [keysByCall] the keys to reword in the result of each of its methods */
async function runAt(link, tick, keysByCall = {}) {
  const sim = await startRun(`v=1&${link}`);
  sim.advanceTicks(tick);
  for (const [name, keys] of Object.entries(keysByCall)) {
    const call = sim[name].bind(sim);
    sim[name] = (...values) => reworded(call(...values), keys);
  }
  return sim;
}

const labelsIn = (markup) => [...markup.matchAll(/>([^<]+)<\/text>/g)].map(([, label]) => label);

test("tasks keep their lanes, states and subjects", async () => {
  const link = "seed=3&shards=2&partitions=2&clients=3&load=1&act=60.pause.2";
  const read = async (keysByCall) => {
    const { lanes } = foldIdle(lanesOf(readTasks(await runAt(link, 55, keysByCall), 75)));
    const stateOf = (task) => [isAsleep(task), task.wait?.disk && awaitLabels(task)[0]];
    const shapes = lanes.map(({ kind, states }) => [kind, states.map(({ from, task }) => [from, stateOf(task)])]);
    const { rows } = readCloseUp(await runAt(link, 60, keysByCall), 66, new URLSearchParams(), [0]);
    return { shapes, rows: rows.map(({ role, state, notes, inbox }) => ({ role, state, notes, inbox })) };
  };
  const plain = await read({});
  assert.match(JSON.stringify(plain.shapes), /"op \d+: awaits fsync".*"g1 op \d+: awaits the write"/);
  assert.match(JSON.stringify(plain.rows), /timer at .*stores op \d+/);
  assert.deepEqual(await read({ traceTick: ["name", "waits_for"] }), plain);
});

test("a setting stays in its fault profile", async () => {
  const sim = await runAt("clock-offset-max=500&act=2.skew.0.0_2.skew.1.0_2.skew.2.0", 3);
  const read = (settings) => [settings.map(belongsToProfile), customFaultsText({ frame: sim.frame(), settings })];
  const { settings } = sim.catalog();
  assert.equal(read(settings)[1], null);
  assert.deepEqual(read(reworded(settings, ["topic", "label"])), read(settings));
});

test("a figure hides the count of registrations", async () => {
  const sim = await runAt("load=1", 200, { strip: ["others", "registrations"] });
  const overview = readOverview(sim, { from: 0, to: 200 }, false);
  const shows = (hidesSessions) => overviewPicture(overview, FORM, hidesSessions).includes(reword("1 registration"));
  assert.deepEqual([shows(false), shows(true)], [true, false]);
});

test("a wait has its length in its label, and a story's fixed latency is not drawn as a fault", async () => {
  const link = "seed=4&act=1.delay.0to1.1.exact_100.slow.1.20_100.slow.2.30";
  const sim = await runAt(link, 420, { sequence: ["labels", "text"], strip: ["word", "label"] });
  const range = { from: 310, to: 400 };
  const { markup, targets } = layOutMessages({ runs: [readMessages(sim, range)], range }, FORM)(range.to);
  assert.match(labelsIn(markup).join("\n"), /^waiting \d+ ms for request #\d+$/m);
  const faults = targets.flatMap(({ selection }) => (selection.kind === "fault" ? selection.id : []));
  assert.equal(new Set(faults).size, 2);
});

test("a full stop in a user's message does not end a wait's headline", async () => {
  const sim = await runAt(`load=0&act=50.send.c0.hex.${Buffer.from("Hi. Bye").toString("hex")}`, 90);
  const wait = sim.sequence(50, 90, false).waits.findLast(({ kind }) => kind === "reply");
  assert.match(wait.headline, /^C0 waited \d+ ms for “Hi\. Bye”\.$/);
  assert.equal(`${wait.headline} ${wait.reason}`, wait.text);
});

test("a narrow tile has its own short word, and a user's message is not abbreviated", () => {
  const cell = { state: "known", hue: 0, isDamaged: false };
  const options = { span: { from: 3, through: 3 }, size: 13, namesView: false, isDown: false };
  const drawn = (words) => {
    const markup = drawTile({ cell, ...words }, { left: 0, right: 60, top: 0, bottom: 20 }, PALETTES.light, options);
    return labelsIn(markup).join();
  };
  assert.equal(drawn({ word: "in the kernel’s buffers", shortWord: "kernel" }), "kernel");
  assert.match(drawn({ word: "lost: a · b" }), /^lost: a ·/);
});

test("the status line points at the same replicas and ops", async () => {
  const WORDS = ["text", "words", "context", "title"];
  const mentionsAt = (frame, context) => statusLine(reworded(frame, WORDS), reworded(context, WORDS)).mentions;

  const stalled = (await runAt("load=1&act=100.hang.1_100.hang.2", 400)).frame();
  const [, op] = /op (\d+)/.exec(stalled.diagnosis.text);
  assert.deepEqual(mentionsAt(stalled, {}).ops, [Number(op)]);

  const violated = (await runAt("story=a5&mutations=M03", 3000)).frame();
  const [violation] = violated.violations;
  assert.deepEqual(mentionsAt(violated, {}), { nodes: violation.replicas.map(String), ops: [violation.op], kinds: [] });

  const sim = await runAt("load=1&act=100.crash.0", 900);
  const milestone = sim.milestones(0).find(({ kind }) => kind === "first-commit");
  const { nodes, ops } = mentionsAt(sim.frame(), { milestone });
  assert.deepEqual([nodes, ops], [["1"], [Number(/op (\d+)/.exec(milestone.row.text)[1])]]);

  const lagging = await runAt("seed=4&act=100.crash.2_400.restart.2", 900);
  const repair = lagging.milestones(0).find(({ kind }) => kind === "repair");
  assert.match(repair.row.text, /ops 5 to 10/);
  assert.deepEqual(mentionsAt(lagging.frame(), { milestone: repair }).ops, [5, 6, 7, 8, 9, 10]);

  const [prepared] = sim.moments(0, ["prepared"]);
  const step = stepReport(reworded([prepared], WORDS), [], sim.frame());
  assert.deepEqual([step.mentions.nodes[0], step.mentions.ops], ["0", [1]]);
});
