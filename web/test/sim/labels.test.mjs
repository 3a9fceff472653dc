/** Labels from the engine that must not mislead beside the rest of the screen. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { activeFaults } from "../../pure/faults.js";
import { headlineOf } from "../../pure/headline.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { listOf } from "../../pure/strip/spans.js";
import { verdictOf } from "../../pure/verdict.js";
import { withCacheFaults } from "../../sim/frames.js";

const { Playground } = await engine("labels");

const FREE_PLAY = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";

function runAt(link, tick) {
  const run = new Playground(`v=1&${link}`);
  run.advance_ticks(tick);
  return run;
}

test("an action and its fault give their duration in seconds", () => {
  const run = runAt("act=5.delay.0to2.600", 10);
  assert.match(run.act("clog.0to1.1000").words, /for 10 s$/);
  assert.match(run.frame().active_faults[0].label, / 6 s$/);
});

test("the totals explain invalid requests, and more lost ops than writes", () => {
  const wipeAll = [0, 1, 2].map((id) => `900.crash.${id}_900.wipe.${id}`).join("_");
  const { refusals, lost } = runAt(`load=1&act=${wipeAll}`, 1000).strip(0, 0, 1).headline;
  assert.match(refusals, /^\d+ expected errors?$/);
  assert.match(lost, /^\d+ ops lost \(not only writes\)$/);
});

test("a network fault has its direction, and a dropped packet is on its receiver's lane", () => {
  const run = runAt("load=1&act=50.clog.0to2.0_60.crash.1", 100);
  const { packet } = run.events(0, 10_000).findLast((row) => row.packet?.startsWith("0to2."));
  run.act(`drop.${packet}`);
  run.advance_ticks(2);
  const { faults } = run.strip(0, 102, 100);
  assert.deepEqual(
    faults.map(({ links }) => links.join()),
    ["0,2", "", "0,2"],
  );
  assert.deepEqual(faults[2].replicas, [2]);
});

test("the action that ends a fault is not named like the one that began it", () => {
  const ofLinks = ["cut.0-1", "mute.0-1", "clog.0to1.0", "delay.0to1.9", "delay.0to1.9.exact", "filter.0to1.all"];
  const ofReplicas = ["crash", "kill", "pause", "fill", "hang", "lie", "tear", "fail-sync", "partial-writeback"];
  const others = ["hold.0to1.all", "slow.1.20", "skew.1.500", "fail-read.1", "fail-region.a"];
  for (const action of [...ofLinks, ...ofReplicas.map((verb) => `${verb}.1`), ...others]) {
    const run = runAt("load=0", 50);
    const begun = run.act(action).words;
    run.advance_ticks(1);
    const ended = run.act(run.frame().active_faults[0].undo[0]).words;
    // The Undo button has room for only a few words.
    assert.notEqual(ended.split(" ")[0], begun.split(" ")[0], `${begun}: ${ended}`);
  }
});

test("a network partition is one fault, also where its links were cut before", () => {
  for (const [acts, expected] of Object.entries({
    "200.cut.c1-0_300.cut.01-2c1": ["C1–R0 cut", "R0, R1 cut from R2, C1"],
    "200.cut.0-1_300.cut.03-12": ["R0–R1 cut", "R0, R3 cut from R1, R2"],
    "200.mute.0-1_300.cut.0-123": ["R0 → R1 cut", "R0 cut from R1, R2, R3"],
    "200.mute.0-2_300.mute.01-23": ["R0 → R2 cut", "R0, R1 → R2, R3 cut"],
  })) {
    const run = runAt(`${FREE_PLAY}&replicas=4&act=${acts}`, 400);
    const labelsOf = (faults) => faults.map(({ label }) => label);
    assert.deepEqual(labelsOf(run.frame().active_faults), expected, acts);
    assert.deepEqual(labelsOf(run.strip(0, 400, 400).faults), expected, acts);
  }
});

test("after random cuts and joins, the faults name exactly the cut links, and only one-way cuts as such", () => {
  const nodes = ["0", "1", "2", "3", "4", "c0", "c1"];
  let state = 1;
  const below = (count) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % count;
  };
  let compared = 0;
  for (let round = 0; round < 200; round += 1) {
    const verbs = round % 2 === 0 ? ["cut", "cut", "join"] : ["cut", "mute", "join"];
    const acts = [0, 1, 2, 3].flatMap((index) => {
      const places = nodes.map(() => below(3));
      const sides = [0, 1].map((side) => nodes.filter((_, node) => places[node] === side).join(""));
      if (!sides.every((side) => /^\d/.test(side))) return [];
      return `${2 + index - below(2)}.${verbs[below(3)]}.${sides.join("-")}`;
    });
    if (acts.length === 0) continue;
    const run = runAt(`replicas=5&clients=2&load=0&act=${acts.join("_")}`, 6);
    const frame = run.frame();
    const cut = frame.links.filter((link) => link.cut).map(({ from, to }) => `${from}to${to}`);
    assert.deepEqual(new Set(frame.active_faults.flatMap(({ links }) => links)), new Set(cut), String(acts));
    const labels = frame.active_faults.map(({ label }) => label);
    if (!verbs.includes("mute")) assert.doesNotMatch(labels.join(), /→/, String(acts));
    const chips = activeFaults(withCacheFaults(frame)).map(({ label }) => label);
    assert.equal(new Set(chips).size, chips.length, `${acts}: ${chips}`);
    compared += cut.length;
    run.free();
  }
  assert.ok(compared > 1000, `${compared} links`);
});

test("a primary that has abdicated is not counted or drawn as one", () => {
  const run = runAt(`${FREE_PLAY}&act=51.mute.12-0`, 1700);
  const frame = run.frame();
  assert.ok(frame.replicas[0].abdicated && frame.replicas[1].primary);
  assert.equal(headlineOf(frame), "R1 is the primary, and has a quorum.");
  assert.ok(frame.goals.includes("new-primary") && !frame.goals.includes("two-primaries"), String(frame.goals));
  const strip = run.strip(0, 1700, 600);
  const roles = strip.roles.filter(({ replica }) => replica === 0).map(({ role }) => role);
  assert.deepEqual(roles.slice(-2), ["primary", "abdicated"]);
  assert.ok(listOf(strip).some(({ text, from }) => text === "R0 abdicated in view 0" && from === 1055));
});

test("an outage is not titled “no reply” once some of its clients are served again", () => {
  const run = runAt("clients=2&load=0.1&retry=50&act=100.crash.0_400.cut.c1-012", 800);
  const { outages, replies } = run.strip(0, 800, 800);
  assert.ok(replies.some(([tick]) => tick > 600));
  assert.match(outages[0].title, /^waits of up to .* so far$/);
});

test("quorums that “always overlap” have the sizes that the cluster is seen to need", () => {
  const timeouts = "heartbeat=6&heartbeat-wait=30&vote-resend=10&delay-min=1&delay-mean=1";
  const variants = ["", "&mutations=M01", "&mutations=M02", "&rule-commit=acks.ge.1", "&rule-commit=acks.ge.4"];
  let compared = 0;
  for (const count of [4, 5, 6, 7, 8, 9]) {
    for (const variant of [...variants, `&replication-quorum=2&view-change-quorum=${count - 1}`]) {
      const link = `replicas=${count}&load=1&${timeouts}${variant}`;
      const [claims, committing, changing] = [[], [], []];
      for (let size = 1; size < count; size += 1) {
        // R0 has `size` replicas on its side, and R1, the next primary, has the others.
        const ids = [...Array(count).keys()].slice(1);
        const sides = [[0, ...ids.slice(count - size)], ids.slice(0, count - size)];
        const run = runAt(`${link}&act=20.cut.${sides[0].join("")}c0-${sides[1].join("")}`, 30);
        const before = run.frame();
        run.advance_ticks(70);
        const after = run.frame();
        run.free();
        if (after.replicas[0].commit_min > before.replicas[0].commit_min) committing.push(size);
        if (after.replicas[1].primary && after.replicas[1].status === "normal") changing.push(count - size);
        const claim = /needs only (\d) of \d, because a view change needs (\d)/.exec(statusLine(before)?.text ?? "");
        if (claim) claims.push([Number(claim[1]), Number(claim[2])]);
      }
      const seen = [Math.min(...committing), Math.min(...changing)];
      for (const claim of claims) {
        assert.deepEqual(claim, seen, link);
        assert.ok(seen[0] + seen[1] > count, link);
        compared += 1;
      }
    }
  }
  assert.ok(compared >= 15, `${compared} claims`);
});

test("the verdict on a permitted loss gives no reason of its own", () => {
  const all = (tick, verb) => [0, 1, 2].map((id) => `${tick}.${verb}.${id}`).join("_");
  const acts = [all(50, "lie"), "60.send.c0.pay", all(200, "crash"), all(210, "restart")].join("_");
  const { detail } = verdictOf(runAt(`seed=9&load=0&act=${acts}`, 3000).frame());
  assert.match(detail, /lost, outside the fault model\. No invariant is violated\.$/);
});

test("a read misses a write although it returned another with the same text", () => {
  const acts = "50.send.c0.a_160.cut.2-01_170.send.c0.a_250.read-local.c0.to2";
  const { texts, missed } = runAt(`load=0&act=${acts}`, 300).frame().data.read;
  assert.deepEqual([texts, missed.length], [["a"], 1]);
});
