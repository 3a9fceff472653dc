/** Latency breakdowns against real traces. Expected values come from the engine's event text, which the breakdown does not read. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";
import { breakdownText } from "../pure/analysis/latency.js";

/** @typedef {import("../pure/types.js").EventRow} EventRow */

const { Playground } = await engine("latency");

/**
 * @param {string} link
 * @param {number} ticks
 */
function traceOf(link, ticks) {
  const run = new Playground(link);
  run.advance_ticks(ticks);
  /** @type {EventRow[]} */
  const trace = run.events(0, 100_000);
  const replies = trace.filter(({ op, text }) => op !== null && text.startsWith("got the reply to request #"));
  const breakdowns = replies.map(({ number }) => run.latency_breakdown(number));
  run.free();
  return { trace, replies, breakdowns };
}

/** The tick at which each phase ended, and what the words of the phases claim. */
function ticksOf({ sent, phases }) {
  const length = (pattern) => phases.find(({ text }) => pattern.test(text))?.ticks ?? 0;
  const prepared = sent + length(/^until/);
  const committed = prepared + length(/^to (reach|commit)/);
  const firstReply = committed + length(/^from commit/);
  const words = phases.map(({ text }) => text).join();
  const attempts = Number(/(\d+) attempts/.exec(words)?.[1] ?? 1);
  const claims = { attempts, isReplyLost: words.includes("lost"), hasViewChange: words.includes("view change") };
  return { sent, prepared, committed, firstReply, lastReply: firstReply + length(/^to recover/), ...claims };
}

test("a lost Reply is not blamed on the quorum", () => {
  const { breakdowns } = traceOf("v=1&seed=211&replicas=5&faults=heavy", 2400);
  assert.equal(
    breakdownText(breakdowns[0]),
    "C0 waited 20.15 s for op 2: 10 ms until a primary prepared it, 440 ms to reach a quorum, 19.59 s to recover from a lost Reply (10 retries), 110 ms to deliver the Reply.",
  );
});

test("a request whose events are no longer kept has no breakdown", () => {
  const run = new Playground("v=1&load=1");
  run.advance_ticks(100);
  const { number } = run.events(0, 1000).find(({ text }) => text.startsWith("got the reply to request #"));
  assert.notEqual(run.latency_breakdown(number), null);
  run.advance_ticks(20_000);
  assert.equal(run.latency_breakdown(number), null);
  run.free();
});

test("every phase matches the trace over many seeds", () => {
  const runs = [
    "replicas=5&clients=3&faults=heavy&load=0.1&retry=40",
    "clients=3&faults=light&crash=0.004&restart=0.05&crash-primary=yes&heartbeat=10&heartbeat-wait=50&retry=40",
    "clients=2&partitions=2&shards=2&plane=mixed&faults=light&replay=0.2",
    "replicas=1&loss=0.2&retry=20",
  ];
  const seen = { replies: 0, lostReplies: 0, viewChanges: 0, retriedRequests: 0 };
  for (let seed = 0; seed < 60; seed += 1) {
    const link = `v=1&seed=${seed}&${runs[seed % runs.length]}`;
    const { trace, replies, breakdowns } = traceOf(link, 1500);
    for (const [index, reply] of replies.entries()) {
      const { client, op } = reply;
      const where = `${link}, op ${op} at tick ${reply.tick}`;
      const found = ticksOf(breakdowns[index] ?? assert.fail(where));
      const rows = trace.filter((row) => row.group === reply.group && row.number < reply.number && row.tick >= found.sent);
      const request = /request #\d+/.exec(reply.text)?.[0];
      const sends = rows.filter((row) => row.client === client && new RegExp(`^(re)?sent ${request} to`).test(row.text));
      assert.equal(found.sent, sends.find(({ text }) => text.startsWith("sent"))?.tick, where);
      const prepare = rows.findLast(({ text, tick }) => text === `prepared C${client}'s request as op ${op}` && tick === found.prepared) ?? assert.fail(where);
      if (found.prepared > found.sent) assert.equal(found.attempts, sends.filter(({ number }) => number < prepare.number).length, where);
      assert.equal(found.committed, rows.find(({ text }) => text.startsWith(`executed op ${op}:`))?.tick, where);
      const replied = rows.filter(({ text }) => text.startsWith(`sent to C${client}: Reply for op ${op} `)).map(({ tick }) => tick);
      assert.equal(found.firstReply, replied[0], where);
      assert.ok(replied.includes(found.lastReply), where);
      if (found.isReplyLost)
        assert.ok(
          rows.some(({ text }) => text.startsWith(`could not deliver Reply for op ${op} to C${client}`)),
          where,
        );
      if (found.hasViewChange)
        assert.ok(
          rows.some((row) => row.class === "view-change"),
          where,
        );
      assert.equal(
        breakdowns[index].phases.reduce((sum, { ticks }) => sum + ticks, 0),
        reply.waited_ticks,
        where,
      );
      seen.replies += 1;
      seen.lostReplies += Number(found.isReplyLost);
      seen.viewChanges += Number(found.hasViewChange);
      seen.retriedRequests += Number(found.attempts > 1);
    }
  }
  assert.ok(seen.replies > 500 && Object.values(seen).every((count) => count >= 3), JSON.stringify(seen));
});
