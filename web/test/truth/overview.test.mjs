/** Overview over random runs: no label is covered or clipped, and each drawn timeout matches the event log. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { PALETTES } from "../../pure/stage/palette.js";
import { drawOverview } from "../../pure/strip/draw.js";
import { overviewPicture, readOverview } from "../../pure/strip/picture.js";
import { inspect } from "../stage/covered.mjs";
import { randomOf } from "./generate.mjs";

const RUNS = 100;
const TICKS = 1800;
const SIZES = [
  { width: 340, height: 170 },
  { width: 700, height: 120 },
  { width: 1400, height: 330 },
];

const { Playground } = await engine("overview");

function linkOf(seed, random) {
  const pick = (items) => items[Math.floor(random() * items.length)];
  const replicas = [3, 5, 9][seed % 3];
  const others = "12345678".slice(0, replicas - 1);
  const fault = pick(["crash.0", "pause.0", `cut.0-${others}`, `mute.${others}-0`, "crash.0_300.crash.1", "cut.c0-01"]);
  const settings = pick(["", "", "&shards=3&partitions=2", "&retry=50", "&heartbeat-wait=150"]);
  const profile = ["none", "heavy", "chaos", "swarm"][seed % 4];
  return `v=1&seed=${seed}&replicas=${replicas}&clients=${pick([1, 2, 4])}&faults=${profile}${settings}&act=200.${fault}`;
}

/** The rows that end the timeouts whose expiry is no moment, by the words of their span. */
const EXPIRIES = {
  "its next resend": /^is due to resend unacked Prepares$/,
  "a part of a snapshot": /^timed out waiting for state transfer$/,
  "an answer to its probes": /^voted .*: no reply to \d+ probes?$/,
};

function checkTimeout(run, { lane, from, until, event, view, labels, text }, where) {
  const isOwn = (row) => (lane.startsWith("c") ? `c${row.client}` : `${row.replica}`) === lane;
  if (until === null && text.includes("its next resend")) {
    const { of, left } = run.frame().replicas[lane].timers.find(({ timer }) => timer === "prepare-resend");
    return assert.equal(run.tick() - from, of - left, where);
  }
  if (until === null) {
    const expiries = run.moments(0, 2 ** 31, "timeout,abdication", false);
    const isExpiry = (moment) => isOwn(moment) && moment.tick > from && moment.view === view && /no heartbeat/.test(moment.text);
    assert.equal(expiries.find(isExpiry), undefined, where);
    assert.equal(run.frame().replicas[lane].view, view, where);
    return;
  }
  const [row] = run.events(event, 1);
  assert.deepEqual([row.number, row.tick, isOwn(row)], [event, until, true], where);
  const expiry = Object.entries(EXPIRIES).find(([words]) => text.includes(words))?.[1];
  if (expiry) return assert.match(row.text, expiry, where);
  assert.match(row.moment, /^(timeout|abdication|retry)$/, where);
  const [, primary] = /heartbeat from (R\d)/.exec(labels[0]) ?? [];
  if (primary) assert.ok(row.text.includes(`no heartbeat from ${primary} for ${until - from} ticks`), `${where}: ${row.text}`);
  if (row.moment !== "retry") return;
  const attempts = run.moments(0, 2 ** 31, "request,retry", false);
  assert.equal(attempts.findLast((moment) => isOwn(moment) && moment.number < event).tick, from, where);
}

test(`over ${RUNS} random runs, Overview's labels are clear and its timeouts are those of the event log`, () => {
  const faults = [];
  let timeouts = 0;
  for (let seed = 1; seed <= RUNS; seed += 1) {
    const random = randomOf(seed);
    const link = linkOf(seed, random);
    const run = new Playground(link);
    // The log must still have every event.
    while (run.tick() < TICKS && run.event_count() < 20_000) run.advance_ticks(50);
    const now = run.tick();
    const from = Math.floor(random() * now);
    const waits = new Map();
    for (const range of [
      { from: 0, to: now },
      { from, to: from + 20 + Math.floor(random() * 800) },
    ]) {
      const [own] = readOverview(run, range, random() < 0.4).runs;
      const marked = { ...own, branch: 0, followed: [from, now], violations: [from + 10] };
      const runs =
        seed % 5 === 0
          ? [
              { ...marked, name: "This run" },
              { ...own, name: link },
            ]
          : [marked];
      for (const size of SIZES) {
        const where = `${link}, ticks ${range.from} to ${range.to}, ${size.width} px`;
        const form = { ...size, colours: PALETTES.light };
        const { markup, height, targets, xOf } = drawOverview({ runs, range }, form);
        const picture = overviewPicture({ runs: [own], range }, form);
        const found = [...inspect(markup, { ...size, height }).faults, ...inspect(picture, size).faults];
        faults.push(...found.map((fault) => `${where}: ${fault}`));
        for (const { key, left, right, selection } of targets.filter(({ selection }) => selection.kind === "wait")) {
          const { wait } = selection;
          assert.ok(left >= xOf({ tick: wait.from }) && right <= xOf({ tick: wait.until ?? now }), where);
          waits.set(key, wait);
        }
      }
    }
    for (const wait of waits.values()) checkTimeout(run, wait, `${link}: ${wait.text} From tick ${wait.from}`);
    timeouts += waits.size;
    run.free();
  }
  assert.deepEqual(faults, []);
  assert.ok(timeouts > RUNS, `only ${timeouts} timeouts were drawn`);
});
