/** The store and the pure transitions around it. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { restOf, sidesAct } from "../pure/acts.js";
import { listText, offsetText, paceText, percentText, secondsText } from "../pure/format.js";
import { toggleReplica } from "../state/slices/selection.js";
import { Store } from "../state/store.js";
import { isQuiet, signatureOf, skippableTicks } from "../state/pacing.js";
import { Player } from "../state/player.js";

/** @typedef {import("../pure/types.js").Frame} Frame */

/**
 * @param {object} change
 * @returns {any}
 */
function replica(change) {
  return {
    id: 0, up: true, paused: false, status: "normal", primary: false, view: 0, log_view: 0, head: 0, held: 0, asked: null,
    commit_min: 0, commit_max: 0, leave_votes: [], log_votes: [], timers: [], ...change,
  };
}

/**
 * @param {any[]} replicas
 * @param {any[]} clients
 * @returns {Frame}
 */
function frame(replicas, clients = []) {
  return /** @type {any} */ ({ replicas, clients, groups: [], quorums: { replication: 2, view_change: 2 } });
}

test("a click selects one, a second click nothing, shift adds", () => {
  const one = toggleReplica({ kind: "none" }, 2, false);
  assert.deepEqual(one, { kind: "replicas", ids: [2] });
  assert.deepEqual(toggleReplica(one, 2, false), { kind: "none" });
  const two = toggleReplica(one, 0, true);
  assert.deepEqual(two, { kind: "replicas", ids: [0, 2] });
  assert.deepEqual(toggleReplica(two, 2, true), { kind: "replicas", ids: [0] });
  assert.deepEqual(toggleReplica(two, 1, false), { kind: "replicas", ids: [1] });
});

test("the store tells its listeners, and only those", () => {
  const store = new Store();
  const seen = /** @type {string[]} */ ([]);
  const leave = store.subscribe((state) => seen.push(state.route.panel));
  store.route.showPanel("faults");
  leave();
  store.route.showPanel("settings");
  assert.deepEqual(seen, ["faults"]);
  assert.equal(store.state.route.panel, "settings");
});

test("the first tick is over at once, and the second takes its time", () => {
  const store = new Store();
  const player = new Player(store);
  const due = (/** @type {number} */ tick) => {
    store.playback.set({ isAutoPace: false });
    store.run.set({ frame: { ...frame([]), tick, diagnosis: { phase: "normal", quorum: [0, 1] }, view: { configuration: 1, count: 0 } } });
    player.leave();
    return player.due(16, null);
  };
  assert.equal(due(0), 1);
  assert.equal(due(1), 0);
});

test("sides of a cut are digits before and behind a dash", () => {
  assert.deepEqual(restOf([0, 2], 4), [1, 3]);
  assert.equal(sidesAct("cut", [0, 1], [2]), "cut.01-2");
});

test("numbers read as people say them", () => {
  assert.equal(secondsText(731), "7.31 s");
  assert.equal(secondsText(360_000), "3600.00 s");
  assert.deepEqual([0, 1, 90_000, -4_940_000, 3_605_000_000].map(offsetText), ["+0 µs", "+1 µs", "+90 ms", "−4.9 s", "+1 h"]);
  assert.equal(paceText(2), "0.02×");
  assert.equal(paceText(100), "1×");
  assert.equal(percentText(5000), "0.5 %");
  assert.equal(listText([0, 1, 2]), "0, 1 and 2");
});

test("heartbeats and retries are quiet, a prepare is not", () => {
  const clients = [{ attempts: 2, state: "waiting", request: 1, replies: 0 }];
  const still = frame([replica({})], clients);
  const packet = (/** @type {number} */ kind, from = "0") => /** @type {any} */ ({ kind, from, isHeld: false });
  assert.equal(isQuiet(still, [packet(5), packet(0, "c0")], 0), true);
  assert.equal(isQuiet(still, [packet(1)], 0), false);
  assert.equal(isQuiet(still, [packet(1)], 100), true);
});

test("skipping stops before a timer that decides", () => {
  const waits = replica({ timers: [{ timer: "heartbeat-wait", left: 40, of: 500 }, { timer: "heartbeat", left: 2, of: 50 }] });
  assert.equal(skippableTicks(frame([waits])), 37);
  assert.equal(skippableTicks(frame([replica({ ...waits, up: false })])), Number.POSITIVE_INFINITY);
  assert.equal(skippableTicks(frame([replica({ timers: [{ timer: "heartbeat-wait", left: 1, of: 9 }] })])), 0);
});

test("the signature changes with a replica and not with its timers", () => {
  const a = frame([replica({ timers: [{ timer: "heartbeat", left: 1, of: 2 }] })]);
  const b = frame([replica({})]);
  assert.equal(signatureOf(a), signatureOf(b));
  assert.notEqual(signatureOf(b), signatureOf(frame([replica({ head: 1 })])));
});

test("listeners see only the end of a batch, and an earlier snapshot stays as it was", () => {
  const store = new Store();
  const [before, seen] = [store.state, []];
  store.playback.play();
  store.subscribe(({ route, playback }) => seen.push([route.screen, playback.isPlaying]));
  store.route.showView("bug");
  assert.deepEqual(seen, [["bugs", false]]);
  assert.equal(before.route.screen, "free");
});
