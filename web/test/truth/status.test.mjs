/** The verdict, the status line and the drawn replicas agree with real runs. */

import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { headlineOf } from "../../pure/headline.js";
import { slideOf } from "../../pure/share/slide.js";
import { stillOf } from "../../pure/share/still.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { statusLine } from "../../pure/stage/status-line.js";
import { invariantState, verdictOf } from "../../pure/verdict.js";
import { brokenOps } from "../../pure/violations.js";
import { withCacheFaults } from "../../sim/frames.js";
import { announceStatus } from "../../state/announcer.js";
import { Store } from "../../state/store.js";
import { open } from "./runs.mjs";

const LOST = "seed=9&load=0&act=50.lie.0_50.lie.1_50.lie.2_60.send.c0.pay_200.crash.0_200.crash.1_200.crash.2_210.restart.0_210.restart.1_210.restart.2";
const TWO_DOWN = "load=1&act=100.crash.1_100.crash.2_1500.restart.1_1500.restart.2";
const WIPED = "load=1&act=100.crash.0_100.crash.1_100.crash.2_101.wipe.0_101.wipe.1_101.wipe.2_110.heal";
const HALTED = "story=spin&mutations=M72";
const SHORT_TIMEOUT = "regions=3&region-latency=100&view-change-wait=3&act=500.crash.0_600.restart.0";
const THREE_OF_SEVEN = "seed=5&replicas=7&act=51.cut.056-1234";

/** @param {string} link @param {number[]} ticks */
async function framesAt(link, ...ticks) {
  const { run } = await open(`v=1&${link}`);
  const frames = ticks.map((tick) => {
    run.advance_to(tick, 0);
    return withCacheFaults(run.frame());
  });
  run.free();
  return frames;
}

/** @param {string} link @param {number} tick @returns the replicas as a poster draws them */
async function posterReplicas(link, tick) {
  const [frame] = await framesAt(link, tick);
  return readStill(codeOf(stillOf(frame, [], tick)))?.replicas ?? [];
}

for (const [link, tick, label, exceptions] of /** @type {const} */ ([
  ["load=1", 500, "Invariants hold", {}],
  [LOST, 3000, "Data lost", { I4: "lost", I19: "suspended" }],
  [TWO_DOWN, 1000, "Safe, may stall", { I16: "suspended", I19: "suspended" }],
  ["clients=8&sessions=1&load=1", 3000, "Safe, may stall", { I16: "suspended" }],
  [TWO_DOWN, 4000, "Invariants hold", {}],
  ["load=0&act=100.crash.0_100.crash.1", 600, "Safe, may stall", { I16: "suspended", I19: "suspended" }],
  [SHORT_TIMEOUT, 1500, "Safe, may stall", { I16: "suspended", I19: "suspended" }],
  [THREE_OF_SEVEN, 607, "Invariants hold", {}],
  [HALTED, 600, "1 invariant violated", { I0: "violated", I19: "suspended" }],
])) {
  test(`${link} at tick ${tick}: ${label}`, async () => {
    const [frame] = await framesAt(link, tick);
    const verdict = verdictOf(frame);
    assert.equal(verdict.label, label);
    const states = frame.checks.map((check) => [check.id, invariantState(frame, check)]);
    assert.deepEqual(Object.fromEntries(states.filter(([, state]) => state !== "holds")), exceptions);
    const { svg } = slideOf({ title: "", text: "", look: "light", size: "post", faces: "", verdict, draw: () => "" });
    assert.equal(svg.includes(label), verdict.state !== "holds", "an exported image names any other verdict");
  });
}

test("under a story card, the status line reports only losses, and stalls that the reader caused", async () => {
  const context = { caption: { step: "card", text: "A card." } };
  const [healthy, stalled] = await framesAt(TWO_DOWN, 90, 1000);
  assert.match(statusLine(healthy)?.text ?? "", /has a quorum/);
  assert.equal(statusLine(healthy, context), null);
  assert.equal(statusLine(stalled, context), null);
  assert.match(statusLine(stalled, { caption: { step: "outcome", text: "An outcome." } })?.text ?? "", /^No quorum/);
  const [lost] = await framesAt(LOST, 3000);
  assert.equal(statusLine(lost, context)?.loss, "1 acknowledged op lost, outside the fault model.");
  const [fresh, old] = await framesAt(HALTED, 3, 600);
  assert.equal(statusLine(fresh, context)?.tone, "violated");
  assert.equal(statusLine(old, context), null);
  assert.equal(statusLine(old)?.tone, "violated");
});

test("under an outcome, the status line describes the reader's faults that the card does not", async () => {
  const context = { caption: { step: "outcome", text: "It survived." } };
  for (const fault of ["clog.1to2.0", "delay.1to2.3", "slow.2.2"]) {
    const [crashed, faulty] = await framesAt(`story=rescue&act=28.crash.0_100.${fault}`, 99, 102);
    assert.equal(statusLine(crashed, context), null);
    assert.match(statusLine(faulty, context)?.text ?? "", /R\d/, fault);
  }
});

test("replicas lose their violation badges once the disabled rules are restored, and the verdict stays", async () => {
  const [before, after] = await framesAt("story=iggy4433", 2792, 2807);
  const hasBadge = (frame) => stillOf(frame, [], frame.tick).replicas.some(({ isBroken }) => isBroken) || brokenOps(frame, 0).size > 0;
  assert.deepEqual([hasBadge(before), hasBadge(after), verdictOf(after).state], [true, false, "violated"]);
});

test("the status line explains commits by a minority, and only those", async () => {
  const [whole, split] = await framesAt(THREE_OF_SEVEN, 50, 607);
  assert.doesNotMatch(statusLine(whole)?.text ?? "", /overlap/);
  assert.match(statusLine(split)?.text ?? "", /needs only 3 of 7, because a view change needs 5/);
});

test("a failover is announced in three sentences, not one for each phase or commit", async () => {
  const frames = await framesAt("load=1&act=200.crash.0", ...Array.from({ length: 300 }, (_, index) => 100 + 4 * index));
  mock.timers.enable({ apis: ["setTimeout"] });
  const store = new Store();
  const say = mock.method(store.notices, "say", () => {});
  announceStatus(store);
  for (const frame of frames) {
    store.run.set({ frame });
    mock.timers.tick(100);
  }
  mock.timers.reset();
  const said = say.mock.calls.map((call) => call.arguments[0]);
  assert.equal(said.length, 3, said.join("\n"));
  assert.match(said.join("\n"), /^R0 is the primary.*\nR0 is down\..*\nR0 is down\..*view 1/);
});

test("a poster keeps the log strips after a checkpoint", async () => {
  for (const { cells } of await posterReplicas("load=1", 3000)) assert.deepEqual(new Set(cells.slice(0, -1).map(({ state }) => state)), new Set(["done"]));
});

test("a poster tells an abdicated primary from a primary, and a halted replica from a crashed one", async () => {
  const rolesAt = async (/** @type {string} */ link, /** @type {number} */ tick) => (await posterReplicas(link, tick)).map(({ role }) => role);
  assert.deepEqual(await rolesAt(TWO_DOWN, 200), ["primary", "crashed", "crashed"]);
  assert.deepEqual(await rolesAt(TWO_DOWN, 1400), ["abdicated", "crashed", "crashed"]);
  assert.deepEqual(await rolesAt(HALTED, 600), ["halted", "primary", "backup"]);
});

test("the headline gives the situation", async () => {
  for (const [link, tick, headline] of /** @type {const} */ ([
    ["load=1", 100, "R0 is the primary, and has a quorum."],
    ["load=1&act=50.crash.2", 400, "R0 is the primary, and has a quorum."],
    ["load=1&act=50.crash.0", 200, "R1 and R2 have stopped hearing from R0."],
    ["replicas=5&act=50.cut.01-234", 200, "R2, R3 and R4 have stopped hearing from R0."],
    ["replicas=9&act=50.crash.0", 200, "8 replicas have stopped hearing from R0."],
    ["load=0&mutations=M01&act=50.cut.0-12", 200, "R0 is the primary, and needs no quorum to commit."],
    [WIPED, 200, "Acknowledged data is lost, and there is no quorum."],
    ["load=1&act=50.cut.0-12", 800, "Two primaries, but only R1 has a quorum."],
    [TWO_DOWN, 1000, "There is no quorum, so new writes must wait."],
    ["story=unheard&mutations=M71", 700, "The cluster has broken an invariant."],
  ])) {
    const [frame] = await framesAt(link, tick);
    assert.equal(headlineOf(frame), headline, link);
  }
});

test("under the headline, the status line has only what the headline, the chips and the picture lack", async () => {
  for (const [link, tick, expected] of /** @type {const} */ ([
    ["load=1", 100, null],
    ["load=1&act=50.crash.2", 400, null],
    ["load=1&act=50.crash.2_400.restart.2", 402, null],
    ["load=1&act=50.cut.2-01", 400, null],
    ["load=1&act=50.clog.0to1.900", 200, null],
    ["load=1&act=50.crash.0", 200, null],
    ["load=0&mutations=M01&act=50.cut.0-12", 200, null],
    ["load=1&act=50.crash.0", 1500, /^First commit in view 1/],
    ["load=1&clients=2&act=50.cut.c1-0", 400, /Only C1 is stalled/],
    ["load=1&clients=2&act=50.clog.c1to0.900", 400, /Only C1 is stalled/],
    [TWO_DOWN, 1000, /^No quorum: .* needs 2 of 3/],
    [THREE_OF_SEVEN, 300, /^A commit needs only 3 of 7/],
    [SHORT_TIMEOUT, 1500, /The timeout view-change-wait=3/],
  ])) {
    const [frame] = await framesAt(link, tick);
    const line = statusLine(frame, { hasHeadline: true });
    if (expected) assert.match(line?.text ?? "", expected, link);
    else assert.equal(line, null, link);
    assert.notEqual(statusLine(frame), null, `${link}: an embed has no headline`);
  }
});

test("a countdown, a loss and a violation stay under the headline", async () => {
  const [waiting] = await framesAt("load=1&act=50.crash.0", 200);
  const timeline = { from: 200, commits: [], view_changes: [[550, 1]], abdications: [], abdicating: [], stalls: [] };
  const countdown = statusLine(waiting, { hasHeadline: true, forecast: { timeline } });
  assert.equal(countdown?.text, "The next view change begins in 3.5\u00a0s.");
  const [lost] = await framesAt(LOST, 1500);
  assert.match(statusLine(lost, { hasHeadline: true })?.loss ?? "", /1 acknowledged op lost/);
  const [halted] = await framesAt(HALTED, 600);
  assert.equal(statusLine(halted, { hasHeadline: true })?.tone, "violated");
});
