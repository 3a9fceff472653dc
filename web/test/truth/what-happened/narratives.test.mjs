/** What happened tells only what the trace and the frames of its run confirm. */

import assert from "node:assert/strict";
import { isSoak, sized, sweep, test } from "../../soak.mjs";
import { NarrativeTally, UNEXPLAINED_MAX } from "./runs.mjs";

const TRUNCATED = "v=1&clients=2&load=0.1&retry=50&own-client=yes&act=272.cut.0c0-12_623.send.c0.milk_797.heal";
/** More faults than fit into the steps. */
const CROWDED = `v=1&act=${Array.from({ length: 12 }, (_, at) => `${100 + 40 * at}.delay.0to1.${at + 1}`).join("_")}`;

/** @returns {Promise<string>} the false claims */
async function failuresOf(link, tamper) {
  const tally = new NarrativeTally();
  await tally.check(link, 1000, { tamper });
  return tally.failures.join("\n");
}

const sentencesOf = ({ steps }) => steps.flatMap(({ sentences }) => sentences);

sweep("every step, cell, fault and wait of generated runs is true, and few waits are not explained", async (t) => {
  const tally = new NarrativeTally();
  for (let seed = 1; seed <= sized(56, 1000); seed += 1) await tally.checkSeed(seed);
  await tally.check("v=1", 100);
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
  assert.equal((await failuresOf(TRUNCATED)) + (await failuresOf(CROWDED)), "");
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
  assert.match(await failuresOf(TRUNCATED, ({ request }) => request.parts.shift()), /the parts cover the wait/);
  const rename = ({ request }) => request.parts.map((part) => Object.assign(part, { kind: "retry-timeout" }));
  assert.match(await failuresOf(TRUNCATED, rename), /a part fits: retry-timeout/);
});
