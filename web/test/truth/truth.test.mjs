/** A short run of the checks in `runs.mjs`, and regression tests for false statements by the page. */

import assert from "node:assert/strict";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { cardReader } from "./cards.mjs";
import { rawNames, shownAt } from "./claims.mjs";
import { EXPLAINED_MIN, open, Tally } from "./runs.mjs";
import { checkScreen } from "./screen.mjs";

sweep("nothing that the page says about generated runs is false", async () => {
  const tally = new Tally();
  await tally.checkSeeds(1, sized(30, 300));
  assert.deepEqual(tally.failures, []);
  assert.ok(tally.stalls >= sized(8, 80) && tally.explained >= EXPLAINED_MIN * tally.stalls, `${tally.explained} of ${tally.stalls}`);
  for (const claim of [
    "“can commit” commits",
    "“no quorum” does not commit",
    "“No quorum” does not commit",
    "a countdown is right within half a second",
    "undoing the named causes ends the stall",
    "undoing every span leaves no fault",
    "a commit names the acks that it counted",
    "an outage's parts add up to its length",
    "the card, the labels and the status line agree on a primary",
    "a card asserts no guarantee that the reader has removed",
  ]) {
    assert.ok(tally.checked[claim] >= sized(1, 20), `${claim}: checked ${tally.checked[claim]} times`);
  }
});

test("a contradiction on one screen fails the check, and so do parts that do not add up", async () => {
  const { run, copy } = await open("v=1&load=1&act=100.crash.1_100.crash.2");
  run.advance_to(1000, 0);
  const real = { shown: shownAt(run, copy), card: { step: "outcome", title: "", text: "" }, account: run.account(), outages: run.series().worst_outages };
  run.free();
  for (const [falsify, expected] of /** @type {[(screen: typeof real) => unknown, RegExp][]} */ ([
    [() => {}, /^$/],
    [({ card }) => Object.assign(card, { title: "You lost it" }), /agree on a loss/],
    [({ shown }) => Object.assign(shown.frame, { lost_ops: 1 }), /agree on a loss/],
    [({ shown }) => Object.assign(shown.frame.diagnosis, { is_expected: false }), /not under “Invariants hold”/],
    [({ shown }) => Object.assign(shown, { tone: "ok" }), /not under “Safe, may stall”.*not shown as healthy/],
    [({ shown }) => shown.labels.push({ hasQuorum: true, title: "has quorum", detail: "can commit" }), /agree on a primary/],
    [({ card }) => Object.assign(card, { text: "R0 has a quorum." }), /agree on a primary/],
    [({ shown }) => Object.assign(shown, { text: shown.text.replace("R1", "R0") }), /repeats the status line/],
    [({ outages }) => outages[0].parts.push(["in the view change", 1]), /parts add up/],
  ])) {
    const screen = structuredClone(real);
    falsify(screen);
    /** @type {string[]} */
    const failed = [];
    const source = { account: () => screen.account, series: () => ({ worst_outages: screen.outages }) };
    checkScreen(screen.shown, screen.card, source, (claim, isTrue) => isTrue || failed.push(claim));
    assert.match(failed.join(), expected);
  }
});

/** @param {string} link @param {number} tick */
async function look(link, tick) {
  const { run, copy } = await open(`v=1&${link}`);
  run.advance_to(tick, 0);
  const shown = shownAt(run, copy);
  const bands = run.fault_history(0);
  run.free();
  return { ...shown, bands, text: shown.text.replaceAll("\u00a0", " "), sides: shown.labels.map(({ title }) => title) };
}

for (const [name, link, tick, expected, sides] of /** @type {[string, string, number, RegExp, string[]?][]} */ ([
  ["a primary with a full disk", "act=100.fill.0", 3400, /^R0’s disk is full\. (?!.*has a quorum)/],
  ["a needed backup with a full disk", "act=100.cut.2-01_110.fill.1", 2500, /^R1’s disk is full\. R2 is cut off/, ["no quorum", "no quorum"]],
  ["two full disks and no other fault", "load=0.2&act=100.fill.1_100.fill.2", 900, /^The disks of R1 and R2 are full\./],
  [
    "backups with full disks that have yet to learn of a commit",
    "seed=4003217&load=0.005&heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30&ordered=yes&crash=0.002&restart=0.005&crash-primary=yes&plane=consumer&offset-quorum=0.5&durability=replicated&act=137.drop.0to1.27_395.fill.1_395.load.500000_395.fill.0_395.fill.2",
    795,
    /are full\. No quorum/,
  ],
  ["a hung disk", "act=100.crash.2_110.hang.1", 600, /^R2 is down\. R1’s disk is hung\. No quorum/],
  ["a hung disk that cannot persist a view", "act=100.hang.1_100.kill.0", 9000, /^R0 is down\. R1’s disk is hung\. No quorum: a view change needs 2/],
  [
    "clients on both sides of a partition",
    "clients=2&act=100.cut.0c0-12c1",
    3000,
    /^R0 and C0 are cut off from R1, R2 and C1\. .*Only C0 is stalled/,
    ["no quorum", "has quorum"],
  ],
  [
    "a client that has yet to find the new primary, beside one that is cut off",
    "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes&act=169.cut.0c0-12_200.send.c0.pear",
    703,
    /C0 is stalled\. C1 is still waiting/,
    ["no quorum", "has quorum"],
  ],
  ["a hung disk that is never fsynced", "mutations=M74&act=100.crash.2_110.hang.1", 150, /R1’s disk is hung\. R0 still has a quorum/],
  [
    "a side whose primary may be deposed by chance",
    "seed=9007601&faults=heavy&load=0&heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30&act=211.crash.2_254.crash.1_277.restart.2_277.restart.1_290.cut.0-21",
    661,
    /R1 still has a quorum/,
  ],
  ["a hung disk that acks from memory", "durability=replicated&act=100.crash.2_110.hang.1", 150, /R1’s disk is hung\. R0 still has a quorum/],
  ["a lone voter beside a full disk", "act=100.cut.2-01_110.fill.1", 2500, /can get only 1/],
  ["timeouts that outlast the lookahead", "heartbeat-wait=50000&act=100.cut.0-12", 400, /Timeout/, ["no quorum", "2 running"]],
  ["a clog inside the majority", "act=100.cut.2-01_110.clog.0to1.1000_110.clog.1to0.1000", 400, /No quorum/, ["no quorum", "no quorum"]],
  ["an earlier vote that stands", "act=100.cut.0-1_300.crash.0", 760, /view change begins in 0\.4 s/],
  ["an old primary beside a recovering replica of a later view", "story=a20", 639, /R0 is in a view before view 1/],
  [
    "timeouts that are too short for the regions",
    "seed=6004412&replicas=3&clients=1&faults=swarm-4&regions=3&client-regions=1&region-latency=40&retry-to=all&act=173.fill.0",
    414,
    /Healing brings no commit/,
  ],
  [
    "a side that commits only by luck",
    "seed=7008544&clients=2&faults=light&load=0.1&heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30&ordered=yes&delay-min=10&delay-mean=30&retry-to=all&act=124.mute.2-01",
    124,
    /R2 cannot send/,
    ["no quorum", "2 running"],
  ],
  [
    "a minority that counts duplicate acks",
    "seed=11005552&replicas=5&clients=2&faults=heavy&heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30&mutations=M04&act=94.fill.3",
    705,
    /R2 is replicating to 2 of the 3/,
    ["2 running", "has quorum"],
  ],
  [
    "a side that has a quorum, though the lookahead sees no new commit",
    "seed=12003196&replicas=5&clients=8&faults=swarm&retry-to=all&act=57.pause.1",
    693,
    /R0 still has a quorum/,
    ["no quorum", "has quorum"],
  ],
  [
    "a side that a bridge joins after losing heartbeats",
    "seed=15006825&replicas=4&clients=2&faults=heavy&heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20&retry=30&partitions=3&act=65.cut.21-0_86.crash.1_86.crash.3_102.restart.0_102.restart.3_102.restart.2_102.restart.1",
    65,
    /R0 still has a quorum/,
  ],
  ["a handover that hung disks cannot ack", "story=m85&act=175.cut.0314-2", 180, /R1 and R2 are hung\.(?!.*has a quorum)/],
  [
    "a stall that healing does not end, in a cluster too busy to run far ahead",
    "seed=8005156&replicas=6&clients=2&faults=swarm-4&view-change-quorum=6&retry-to=all&act=124.filter.3to5.Prepare.op2_149.crash.2_154.wipe.2_225.restart.2_362.crash.0_363.corrupt.0.op4.both_368.restart.0",
    2554,
    /Healing brings no commit within 1\d/,
  ],
  [
    "a stall that hides an op without copies",
    "story=rescue&act=38.corrupt.2.op2.both_48.corrupt.0.op2.both_53.crash.0_53.crash.2",
    519,
    /No replica has an intact copy of op 2.* within 20\.0 s: no log has a copy of op 2,/,
  ],
  ["a handover that no member has entered yet", "story=swap&act=85.fill.0_99.hang.3_99.hang.0_99.hang.1_99.hang.2_99.hang.4", 85, /Handover: [^.]*\.$/],
  ["a handover that only a spare has entered", "load=0&members=01&do=0.warm.1_a0.members.2_when-sealed.clog.01to2.220", 180, /view change begins in 1\.5/],
  ["a primary that commits alone", "seed=5&load=0.005&mutations=M01&act=1.mute.0-12", 400, /R0 needs no quorum to commit\./],
  ["a client that tries backups", "seed=211&replicas=9&faults=heavy", 3200, /C0 is trying R\d, but the primary is R0/],
  ["a backup that still gets heartbeats", "seed=211&replicas=5&act=101.cut.01-234", 101, /Timeout: R2, R3 and R4 are waiting for a heartbeat/],
])) {
  test(`the page is right about ${name}`, async () => {
    const shown = await look(link, tick);
    assert.match(shown.text, expected);
    if (sides) assert.deepEqual(shown.sides, sides);
    const tally = new Tally();
    await tally.check(`v=1&${link}`, [{ tick, step: 0 }]);
    assert.deepEqual(tally.failures, []);
  });
}

test("a stall keeps its lasting cause through every step of the view changes", async () => {
  const { run, copy } = await open("v=1&durability=replicated&act=100.crash.0_100.crash.1_100.crash.2_300.restart.0_300.restart.1");
  for (let tick = 350; tick < 3300; tick += 100) {
    run.advance_to(tick, 0);
    assert.match(shownAt(run, copy).text, /R0 and R1 may have lost ops in a restart, so no view can start while R2 cannot vote/, `tick ${tick}`);
  }
  run.free();
});

test("the narration names each phase of a view change, in order", async () => {
  const { run, copy } = await open("v=1&act=100.crash.0");
  /** @type {string[]} */
  const phases = [];
  for (run.advance_ticks(100); run.tick() < 1000; run.advance_event()) {
    const phase = /^R0 is down\. ([\w ]+?)(?: in view 1)?:/.exec(shownAt(run, copy).text)?.[1];
    if (phase && phase !== phases.at(-1)) phases.push(phase);
    if (phase === "First commit") break;
  }
  run.free();
  assert.deepEqual(phases, ["Timeout", "Votes", "DoViewChange", "Merge", "StartView", "First commit"]);
});

test("between two actions of a tick, the page does not blame healing for the second", async () => {
  const tally = new Tally();
  await tally.check("v=1&act=100.crash.0_100.crash.1_500.fill.2_500.hang.1_500.crash.2", [{ tick: 500, step: 1 }]);
  assert.deepEqual(tally.failures, []);
});

test("between two actions of a tick, the sides are labelled for the links as they are", async () => {
  const tally = new Tally();
  const acts = "57.hold.0toc0.StartViewChange.g0_57.settle_57.clog.2to1.300_57.clog.1to2.300";
  await tally.check(`v=1&seed=15009952&replicas=3&clients=2&faults=swarm&retry-to=all&mutations=M22&act=${acts}`, [{ tick: 57, step: 1 }]);
  assert.deepEqual(tally.failures, []);
});

test("full disks can still ack an op for a new primary that has not learned of its commit", async () => {
  const tally = new Tally();
  const timeouts = "heartbeat=10&heartbeat-wait=40&view-change-wait=60&vote-resend=10&vote-expiry=60&prepare-resend=10&abdicate=120&probe=20&repair-retry=20";
  const acts = "114.slow.0.20_364.load.500000_364.fill.1_364.fill.0_364.fill.2";
  await tally.check(`v=1&seed=15004269&clients=8&faults=heavy&load=0&${timeouts}&retry=30&replication-quorum=3&act=${acts}`, [{ tick: 1446, step: 0 }]);
  assert.deepEqual(tally.failures, []);
});

test("a wiped replica that gets a log from the primary before it crashes may still complete a quorum", async () => {
  const tally = new Tally();
  for (let tick = 240; tick < 260; tick += 1)
    await tally.check(`v=1&load=0&act=143.crash.2_148.wipe.2_230.clog.2to1.60_240.restart.2_${tick}.kill.0`, [{ tick: tick + 1, step: 0 }]);
  assert.deepEqual(tally.failures, []);
});

test("undoing a stall's causes may lead to a violation if a rule is disabled", async () => {
  const tally = new Tally();
  const acts = "114.crash.0_115.corrupt-snapshot.0_120.boot.0.4_421.crash.0_422.wipe.0_427.boot.0.4_427.slow.1.200_437.cut.0c0-12c1_437.mutate.M72";
  await tally.check(`v=1&seed=8013&replicas=3&clients=8&faults=none&mutations=M77&act=${acts}`, [{ tick: 1112, step: 0 }]);
  assert.equal(tally.checked["undoing the named causes ends the stall"], 1);
  assert.deepEqual(tally.failures, []);
});

test("a fixed delay has a chip, and Heal removes it", async () => {
  const { chips, frame } = await look("act=100.delay.0to1.300.exact_150.crash.2", 200);
  assert.deepEqual(
    chips.map(({ label }) => label),
    ["R0 → R1 fixed latency 3 s", "R2 crashed"],
  );
  assert.deepEqual(frame.heal, ["heal", "restart.2"]);
});

test("a band ends when its fault does", async () => {
  for (const [acts, expected] of /** @type {[string, unknown[]][]} */ ([
    ["100.delay.0to12.30_200.delay.0to1.0_200.delay.0to2.0", [["R0 → R1, R2 delayed 300 ms", "person", 100, 200]]],
    [
      "100.pause.1_150.crash.1_200.restart.1",
      [
        ["R1 paused", "person", 100, 150],
        ["R1 crashed", "person", 150, 200],
      ],
    ],
    [
      "100.mute.0-1_200.mute.1-0",
      [
        ["R0 → R1 cut", "person", 100, null],
        ["R1 → R0 cut", "person", 200, null],
      ],
    ],
    [
      "100.clog.0to1.30_110.clog.0to2.0_140.heal",
      [
        ["R0 → R1 clogged", "person", 100, 130],
        ["R0 → R2 clogged", "person", 110, 140],
      ],
    ],
    [
      "100.kill.2_120.crash.2",
      [
        ["R2 killed", "person", 100, 120],
        ["R2 crashed", "person", 120, null],
      ],
    ],
  ])) {
    const { bands } = await look(`act=${acts}`, 400);
    assert.deepEqual(
      bands.map(({ label, by, from, until }) => [label, by, from, until]),
      expected,
    );
  }
  const { bands } = await look("load=1&act=100.fail-sync.1", 400);
  assert.deepEqual(
    bands.map(({ by, from, until }) => [by, (until ?? 0) - from]),
    [[null, 100]],
  );
  assert.deepEqual(rawNames(bands), ["down 1"]);
});

const ALL_LIE = "5.lie.0_5.lie.1_5.lie.2";
for (const [name, link, tick, expected] of /** @type {[string, string, number, RegExp][]} */ ([
  ["a crash", "story=rescue&act=28.crash.0", 200, /always share a replica/],
  ["a wipe that the protocol survives", "story=rescue&act=28.crash.0_29.crash.1_30.wipe.1", 200, /can only stall/],
  ["a disabled rule", "story=rescue&act=28.mutate.M01_28.crash.0", 200, /^“hi” is on R0, R1 and R2\. You disabled rule M01, so /],
  ["two disabled rules and a stall", "story=rescue&act=28.mutate.M03_28.mutate.M17_28.crash.0_28.crash.1", 200, /You disabled rules M03 and M17, so /],
  ["a rule that was restored before it took effect", "story=rescue&act=28.mutate.M03_29.mutate.M03.off_30.crash.0", 200, /always share a replica/],
  ["a rule that was restored after it took effect", "story=survive&act=5.mutate.M74_40.mutate.M74.off_41.kill.0", 200, /You disabled rule M74/],
  ["disks that ignore fsync", `story=rescue&act=${ALL_LIE}_28.cut.0-12`, 200, /A disk was set to ignore fsync, so /],
  ["damage outside the fault model", "story=rescue&act=28.crash.0_28.crash.1_29.wipe.0_29.wipe.1", 200, /outside the fault model, so /],
  [
    "every copy is corrupt",
    "story=rescue&act=28.crash.0_100.crash.1_100.crash.2_101.corrupt.0.op2.prepare_101.corrupt.1.op2.prepare_101.corrupt.2.op2.prepare_110.restart.0_110.restart.1_110.restart.2",
    5000,
    /Losing it took/,
  ],
  ["a partition during a view change", "story=rescue&act=28.crash.0_101.restart.0_118.cut.1-02", 139, /no primary is serving/],
  ["a restart of the replica that fetched the write", "story=rescue&act=28.crash.0_100.crash.1_150.restart.0_150.restart.1", 170, /is on R0, R1 and R2/],
  ["a lost write", `story=rescue&act=${ALL_LIE}_28.crash.0_28.crash.1_28.crash.2`, 40, /Losing it took ignored fsyncs/],
])) {
  test(`a story's outcome is right after ${name}`, async () => {
    const tally = new Tally();
    await tally.check(`v=1&${link}`, [{ tick, step: 0 }]);
    assert.deepEqual(tally.failures, []);
    const readCard = await cardReader(`v=1&${link}`, await builtInStories(dist), open);
    const { run } = await open(`v=1&${link}`);
    run.advance_to(tick, 0);
    assert.match(readCard?.(run).caption?.text ?? "", expected);
    run.free();
  });
}
