/** The page's table of message kinds against the engine's: packets come with a number alone. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { CLIENT_KINDS, classOf, KINDS, packetText, REPLICA_KINDS, SHARING } from "../pure/message-kinds.js";
import { violatedProperties } from "../pure/violations.js";
import { dist } from "../tools/server.mjs";
import { storyParser } from "../tools/story-files.mjs";

test("message kinds are those of the engine, in its order", async () => {
  const { tables } = await storyParser(dist);
  assert.deepEqual(KINDS.map((kind, number) => [kind, number]), tables.message_kinds);
  assert.deepEqual([...KINDS, ...SHARING], tables.message_names);
});

test("every kind is said by clients, to them, or between replicas", () => {
  const { up, down } = CLIENT_KINDS;
  assert.deepEqual([...up, ...down, ...REPLICA_KINDS].sort(), [...KINDS].sort());
  for (const kind of [...up, ...down]) assert.equal(classOf(/** @type {readonly string[]} */ (KINDS).indexOf(kind)), "client");
});

test("a redirect is not labelled as a heartbeat", () => {
  assert.deepEqual(["1", "c0"].map((to) => packetText(KINDS.indexOf("Commit"), -1, to)), ["Commit", "Redirect"]);
  assert.equal(packetText(KINDS.indexOf("Commit"), -1, "1", "Ping"), "Ping");
});

test("a property that broke again and again is told once, with its first violation and a count", () => {
  const violation = (/** @type {string} */ property, /** @type {number} */ tick) => ({ property, tick, group: 1, op: null, replicas: [], text: "", felt: property === "I4" });
  const found = violatedProperties([violation("I3", 5), violation("I4", 5), violation("I3", 6), violation("I3", 9)]);
  assert.deepEqual(found.map(({ property, first, count }) => [property, first.tick, count]), [["I4", 5, 1], ["I3", 5, 3]], "a lost write is told before the log that lacks it");
});
