/** Finding the op at which two runs' logs diverge. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { firstDivergentOp } from "../pure/analysis/divergence.js";

/**
 * @param {string[]} checksums from op 1 on
 * @param {{ commit?: number, view?: number, up?: boolean, first?: number }} how
 */
const replica = (checksums, { commit = checksums.length, view = 0, up = true, first = 1 } = {}) => ({
  up,
  log_view: view,
  commit_min: commit,
  head: first + checksums.length - 1,
  log: checksums.map((checksum, index) => ({ op: first + index, checksum, view, state: first + index <= commit ? "committed" : "prepared" })),
});

/** @param {object[]} replicas */
const frame = (...replicas) => /** @type {any} */ ({ replicas });

test("logs do not diverge if they are equal, or if one is only slower to commit", () => {
  assert.equal(firstDivergentOp(frame(replica(["a", "b"])), frame(replica(["a", "b"]))), null);
  assert.equal(firstDivergentOp(frame(replica(["a", "b"])), frame(replica(["a", "b"], { commit: 1 }))), null);
});

test("logs diverge at the first op that one of them lost or reassigned", () => {
  const whole = frame(replica(["a", "b", "c"]));
  assert.equal(firstDivergentOp(whole, frame(replica(["a"], { view: 2 }))), 2);
  assert.equal(firstDivergentOp(frame(replica(["a", "x", "c"], { view: 2 })), whole), 2);
});

test("only the newest log of a running replica is compared", () => {
  const lost = frame(replica(["a", "b"]), replica(["a"], { view: 2 }), replica(["a", "b", "c"], { view: 3, up: false }));
  assert.equal(firstDivergentOp(lost, frame(replica(["a", "b"]))), 2);
});

test("ops before the tail of either log are ignored", () => {
  assert.equal(firstDivergentOp(frame(replica(["a", "b", "c"])), frame(replica(["c"], { first: 3 }))), null);
  assert.equal(firstDivergentOp(frame(), frame()), null);
});
