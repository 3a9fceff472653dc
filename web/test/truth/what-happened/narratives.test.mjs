/** What happened tells only what the trace and the frames of its run confirm. */

import assert from "node:assert/strict";
import { isSoak, sized, sweep, test } from "../../soak.mjs";
import { FREE_PLAY } from "./ordinary.mjs";
import { NarrativeTally, UNEXPLAINED_MAX } from "./runs.mjs";

const TRUNCATED = "v=1&clients=2&load=0.1&retry=50&own-client=yes&act=272.cut.0c0-12_623.send.c0.milk_797.heal";
/** More faults than fit into the steps. */
const CROWDED = `v=1&act=${Array.from({ length: 12 }, (_, at) => `${100 + 40 * at}.delay.0to1.${at + 1}`).join("_")}`;
/** The primary crashes with its successor, so the first view change times out. */
const twoDown = (tick, delay = 0) => `v=1&seed=211&${FREE_PLAY}&replicas=5&act=${tick}.crash.0_${tick + delay}.crash.1`;
/** R2 comes back with “milk” in its WAL, but too far behind for repair. */
const FAR_BEHIND = `v=1&seed=211&${FREE_PLAY}&act=101.send.c0.milk_215.crash.2_1500.restart.2`;
/** R0 restarts, and its probes go unanswered. */
const PROBING = `v=1&seed=211&${FREE_PLAY}&act=105.cut.2c0-01_185.crash.0_225.restart.0`;
/** Incidents with results that generated runs seldom have, and the tick at which each is told. */
const INCIDENTS = [
  ["load=0&act=100.clog.c0to0.500_100.send.c0.old_200.respawn.c0_300.send.c0.new_1500.read-back.c0", 1600],
  ["load=0&clients=2&act=100.clog.c0to0.500_100.send.c0.old_200.respawn.c0_300.send.c1.new_1500.read-back.c1", 1600],
  ["clients=3&sessions=2&load=0.05", 2000],
  ["clients=3&sessions=2&load=0&act=100.send.c0.a", 500],
  ["load=0.2&act=200.fill.0_200.fill.1_200.fill.2", 3000],
  ["load=0&act=100.write.c0.meta_200.kill.1_200.kill.2_300.write.c0.meta", 1000],
  ["load=0&act=100.cut.2-01_200.send.c0.a_300.read-local.c0.to2", 500],
  ["load=0.2&act=200.crash.2_300.step-down.0_300.crash.1_1000.restart.2", 2000],
  ["replicas=7&regions=aaabbcc&load=0.2&act=200.cut.012-34", 6000],
  ["load=0&act=1.send.c0.a_100.filter.0to12.Prepare.op3_110.send.c0.b", 900],
  ["replicas=5&load=0.1&act=200.crash.0_200.crash.1_900.cut.1-0234_900.restart.1", 1500],
  // R3 stores the write in view 0 after view 1 has started.
  [
    "seed=21938&replicas=5&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=110.cut.0-1234_124.cut.3-0124_607.cut.c1-1_607.crash.2_731.send.c0.milk_1074.restart.2_1747.heal",
    1958,
  ],
  // The cut-off primary commits alone while the backups' heartbeat timers run.
  ["seed=11024&faults=heavy&load=1&partitions=2&durability=replicated&mutations=M01&act=38.profile.none_178.cut.21-0", 609],
  ["seed=2361&replicas=3&clients=1&faults=swarm-4&mutations=M03", 1669],
];

/** @returns {Promise<string>} the false claims */
async function failuresOf(link, tamper, ticks = 1000) {
  const tally = new NarrativeTally();
  await tally.check(link, ticks, { tamper });
  return tally.failures.join("\n");
}

const sentencesOf = ({ steps }) => steps.flatMap(({ sentences }) => sentences);

sweep("every step, cell, fault and wait of generated runs is true, and few waits are not explained", async (t) => {
  const tally = new NarrativeTally();
  for (let seed = 1; seed <= sized(56, 1000); seed += 1) await tally.checkSeed(seed);
  await tally.check("v=1", 100);
  for (const [settings, ticks] of INCIDENTS) await tally.check(`v=1&${settings}`, ticks);
  // Only with unsafe quorums can a view change stall while the old primary still commits.
  await tally.check("v=1&replicas=5&load=0.2&replication-quorum=2&view-change-quorum=2&act=100.cut.23-014", 800);
  for (const line of tally.summary().split("\n")) t.diagnostic(line);
  assert.deepEqual(tally.failures, []);
  assert.ok(tally.outages >= sized(25, 500), tally.summary());
  assert.ok(tally.unexplained.length <= UNEXPLAINED_MAX * tally.outages, tally.unexplained.join("\n"));
  const neverMade = Object.keys(tally.checked).filter((claim) => tally.checked[claim] === 0);
  if (isSoak) assert.deepEqual(neverMade, []);
});

test("the runs that are tampered with pass as they are", async () => {
  assert.equal((await failuresOf(TRUNCATED)) + (await failuresOf(CROWDED)) + (await failuresOf(PROBING)), "");
});

test("a wrong holder fails the check", async () => {
  const plant = (change) => (told) => {
    const step = told.steps.find(({ cells }) => cells[0].entry?.holding === "stored" && !cells[1].entry);
    if (step) change(step.cells);
  };
  const give = plant((cells) => Object.assign(cells[1], { entry: cells[0].entry }));
  assert.match(await failuresOf(TRUNCATED, give), /a cell holds: stored\n.*act=272/);
  const take = plant((cells) => Object.assign(cells[0], { entry: null }));
  assert.match(await failuresOf(TRUNCATED, take), /a cell without the subject lacks it/);
  const commit = plant((cells) => Object.assign(cells[0].entry, { holding: "committed" }));
  assert.match(await failuresOf(TRUNCATED, commit), /a cell holds: committed/);
});

test("a dropped fault fails the check", async () => {
  const fromSteps = ({ steps }) => {
    for (const step of steps) step.sentences = step.sentences.filter(({ kind }) => kind !== "fault");
  };
  assert.match(await failuresOf(TRUNCATED, fromSteps), /a scripted fault is told or folded\n.*\n {2}272\.cut/);
  assert.match(await failuresOf(CROWDED, ({ folded }) => folded.pop()), /a scripted fault is told or folded/);
  const miscount = (told) => Object.assign(told, { folded_label: "1 more fault" });
  assert.match(await failuresOf(CROWDED, miscount), /the other faults are counted/);
});

test("a wrong name, duration or part of a wait fails the check", async () => {
  const reword = (before, after) => (told) => {
    for (const sentence of sentencesOf(told)) sentence.text = sentence.text.replace(before, after);
  };
  assert.match(await failuresOf(TRUNCATED, reword(/R1/, "R2")), /names match: view-start/);
  assert.match(await failuresOf(TRUNCATED, reword(/[\d.]+ s\b/, "9 s")), /a reply has its wait/);
  assert.match(await failuresOf(TRUNCATED, ({ request }) => request.parts.push(request.parts[0])), /the parts are in order/);
  const rename = ({ request }) => request.parts.map((part) => Object.assign(part, { kind: "view-change-timeout" }));
  assert.match(await failuresOf(TRUNCATED, rename), /a part fits: view-change-timeout/);
});

test("with the next primary down too, the wait is for its view and not for probes", async () => {
  for (const [tick, delay] of [100, 117, 163, 240, 305].flatMap((it) => [0, 30].map((delay) => [it, delay]))) {
    const lines = [];
    const collect = ({ steps }) => lines.push(...steps.flatMap(({ waits }) => waits));
    assert.equal(await failuresOf(twoDown(tick, delay), collect, tick + 1095), "");
    assert.match(lines.join("\n"), /waited for R1, which was down, to start view 1/, twoDown(tick, delay));
  }
});

test("a replica that is too far behind for repair has not lost its copy", async () => {
  for (const ticks of [1513, 1530, 1700]) assert.equal(await failuresOf(FAR_BEHIND, undefined, ticks), "");
});

test("a line with a wrong length, start, replica, timeout, state or shape fails the check", async () => {
  const rewordings = [
    [/^For [\d.]+ s/, "For 7 s", /a line is true: heartbeat-timeout/],
    [/from [\d.]+ s on/, "from 3.00 s on", /a line has its start/],
    [/R2, R3 and R4 waited/, "the backups waited", /a line is true: heartbeat-timeout\n.*\n.*R1’s heartbeat-wait timer covers 0 /],
    [/heartbeat from R0/, "heartbeat from R1", /a line is true: heartbeat-timeout/],
    [/timeout of 5 s/, "timeout of 6 s", /a line is true: view-change-timeout/],
    [/which was down/, "which was paused", /R1 paused covers 0 /],
    [/start view 1/, "start view 2", /a line is true: view-change-timeout/],
    [/waited for R1.*/, "probed for the current view, and no current primary answered (a recovering replica waits).", /a recovering replica probed/],
    [/R2, R3 and R4 waited for R1.*/, "there was no quorum: R0 and R2 were down.", /R2 down covers 0 /],
    [/R2, R3 and R4 waited for R1.*/, "there was no quorum: R2 was cut off from R3.", /2to3 cut covers 0 /],
    [/waited for R1.*/, "were busy.", /a line has a known shape/],
  ];
  for (const [before, after, failure] of rewordings) {
    const reword = ({ steps }) => {
      for (const step of steps) step.waits = step.waits.map((line) => line.replace(before, after));
    };
    assert.match(await failuresOf(twoDown(100), reword, 1195), failure, after);
  }
});

test("a part that outlasts its timer, names another replica or has no line fails the check", async () => {
  const stretch = ({ request }) => {
    const first = request.parts.find(({ kind }) => kind === "heartbeat-timeout");
    request.parts = [{ ...first, until: request.until }];
  };
  assert.match(await failuresOf(twoDown(100), stretch, 1195), /a part is true: heartbeat-timeout/);
  const rename = ({ request }) => request?.parts.map((part) => Object.assign(part, { text: part.text.replace("R0 probed", "R1 probed") }));
  assert.match(await failuresOf(PROBING, rename), /a part is true: probe-timeout/);
  const silence = ({ steps }) => steps.map((step) => Object.assign(step, { waits: [] }));
  assert.match(await failuresOf(twoDown(100), silence, 1195), /a long part has a line/);
});

test("an outage with a gap of over a second counts as not explained", async () => {
  const tally = new NarrativeTally();
  await tally.check(twoDown(100), 1195);
  assert.deepEqual(tally.unexplained, []);
  await tally.check(twoDown(100), 1195, { tamper: ({ request }) => request.parts.splice(1) });
  assert.notDeepEqual(tally.unexplained, []);
});

test("the loss of a copy that is on disk fails the check", async () => {
  const lose = ({ steps }) => {
    const step = steps.find(({ text, cells }) => text.includes("R2 crashed") && cells[2].entry);
    if (!step) return;
    step.cells[2].entry.holding = "lost";
    // The crash follows its action in the event log.
    const crash = step.sentences.at(-1).events[0] + 1;
    step.sentences.push({ tick: step.tick, kind: "copy-lost", text: "R2 lost its copy of “milk”.", events: [crash] });
  };
  const failures = await failuresOf(FAR_BEHIND, lose, 1513);
  assert.match(failures, /a lost cell's copy is not on disk/);
  assert.match(failures, /a lost copy is not on disk/);
});
