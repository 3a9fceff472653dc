/** Checks the settings panels' controls against the engine's catalog, and tests their filter. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";
import { matches } from "../pure/filter.js";
import { commandLink, freePlayLink, newRunLink } from "../pure/new-run.js";
import { controlOf, numberOf } from "../pure/settings.js";

const { Playground, read_link: readLink } = await engine("settings");

test("the engine accepts both ends of every slider and every menu option", () => {
  /** @type {import("../pure/settings.js").Setting[]} */
  const settings = new Playground("v=1").catalog().settings;
  assert.equal(new Set(settings.filter(({ is_protocol }) => is_protocol).map(({ topic }) => topic)).size, 3);
  for (const [index, setting] of settings.entries()) {
    if (!setting.live) continue;
    const { unit, min = 0, max, options } = controlOf(setting);
    for (const value of unit ? [/^(heartbeat-wait|vote-expiry)$/.test(setting.key) ? 2 : min, max] : options ? Object.keys(options) : [setting.value]) {
      // Some settings bound each other, so start from values that leave every range free.
      const run = new Playground("v=1&delay-mean=50&heartbeat=1&vote-resend=1&vote-expiry=2000");
      run.act(`set.${setting.key}.${value}`);
      run.advance_ticks(1);
      const changed = run.catalog().settings[index];
      assert.equal(unit ? numberOf(changed) : changed.value, value, setting.key);
      run.free();
    }
  }
});

test("a filter ignores case, hyphens and plurals, and matches ids whole", () => {
  const texts = ["M08", "View change", "A crash loses an ack (I11)"];
  for (const query of ["", " VIEW-changes ", "crashes", "acks view", "m8", "i11"]) assert.ok(matches(query, ...texts), query);
  for (const query of ["I1", "nack", "loss", "view fsync"]) assert.ok(!matches(query, ...texts), query);
});

test("a seed and a profile give the run of the command line, also after swarm", () => {
  for (const profile of ["chaos", "none", "light", "heavy", "swarm"]) {
    const { settings } = readLink(`workload-fuzz --seed 42 --faults ${profile}`);
    assert.equal(readLink(commandLink(42, profile)).settings, settings);
    assert.equal(readLink(newRunLink(newRunLink(commandLink(42, "heavy"), { faults: "swarm" }), { faults: profile })).settings, settings);
  }
});

test("free play is the same cluster with and without chaos", () => {
  const chaos = readLink(newRunLink(freePlayLink(5), { faults: "chaos" })).settings;
  assert.match(chaos, /^v=1&seed=5&faults=chaos&epoch=/);
  assert.equal(readLink(newRunLink(chaos, { faults: "none" })).settings, readLink(freePlayLink(5)).settings);
});
