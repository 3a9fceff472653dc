/** Checks typed settings, their search and the fault profiles against the engine. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../e2e/person.mjs";
import { matches } from "../pure/filter.js";
import { commandLink, freePlayLink, newRunLink, PROFILES } from "../pure/new-run.js";
import { customFaultsText, profileActs, profileLink } from "../pure/settings/random-faults.js";
import { rowsOf } from "../pure/settings/rows.js";
import { searchRows } from "../pure/settings/search.js";
import { engineValue, parseValue, refusalText, valueText } from "../pure/settings/values.js";

const { Playground, link_refusal: linkRefusal, read_link: readLink } = await engine("settings");

const read = (run) => ({ frame: run.frame(), settings: run.catalog().settings });
const rows = rowsOf(read(new Playground("v=1")));
const row = (key) => rows.find((each) => each.key === key);
const presetOf = (run) => new Playground(profileLink(run.frame())).catalog().settings;
const faultsText = (run) => customFaultsText(read(run), presetOf(run));

test("every value that a row shows can be typed back, and the engine accepts every menu option", () => {
  const run = new Playground("v=1&faults=swarm-4&seed=3&partition=0&loss=0.123457&region-latency=4-7-10");
  for (const [index, shown] of rowsOf(read(run)).entries()) {
    if (shown.kind !== "menu") assert.deepEqual(parseValue(shown, valueText(shown)), { value: engineValue(shown) }, shown.key);
    if (!shown.isLive) continue;
    for (const value of [...Object.keys(shown.options), engineValue(shown)]) {
      run.act_now(`set.${shown.key}.${value}`);
      assert.equal(engineValue(rowsOf(read(run))[index]), value, shown.key);
    }
  }
});

test("a value takes units, and a bare number has the unit that its row shows", () => {
  for (const [key, value, ...texts] of [
    ["loss", "200000", "20%", "20", " 20,0 % ", "200000 ppm"],
    ["heartbeat-wait", "250", "2.5 s", "2,5s", "2.5", "2500MS", "2,500 ms", "2,500 s", "250 ticks", "2.5 seconds"],
    ["delay-mean", "15", "150ms", "150", ".15s"],
    ["clock-offset-max", "60000", "1 min"],
    ["region-latency", "4-7-10", "40 ms-70-0.1s"],
  ]) {
    for (const text of texts) assert.deepEqual(parseValue(row(key), text), { value }, text);
  }
  for (const [key, ...texts] of [
    ["loss", "", "-1", "2 s", "1e3", "0.00001"],
    ["delay-mean", "15", "20%", "1.2.3"],
    ["capacity", "", "2.5", "8_crash", "8&seed=1"],
  ]) {
    for (const text of texts) assert.match(parseValue(row(key), text).error, /^Expected /, text);
  }
});

test("the engine's refusals are shown with the rows' labels and units", () => {
  const run = new Playground("v=1&partition=0.1");
  const modes = "random size, random side per replica or isolate one replica";
  const change = (key, value) => {
    assert.throws(() => run.act(`set.${key}.${value}`));
    return run.setting_refusal(key, value);
  };
  for (const [refusal, text] of [
    [change("loss", "2000000"), "Expected at most 100%."],
    [change("heartbeat-wait", "0"), "Expected 10 ms to 1000 s."],
    [change("heartbeat-wait", "10"), "Heartbeat timeout must be more than Heartbeat interval, 500 ms."],
    [change("delay-min", "200"), "Mean latency must be at least Minimum latency, 2 s."],
    [change("probe-attempts", "0"), "Expected a whole number from 1 to 1000."],
    [change("partition-mode", "none"), `Partition mode must be ${modes}, or set Partition rate to 0.`],
    [linkRefusal("v=1&replicas=12"), "Replicas must be a whole number from 1 to 9."],
    [linkRefusal("v=1&slots=16&pipeline=8"), "WAL slots must be at least 3 times Pipeline, 24."],
    [linkRefusal("v=1&region-latency=4-999-4"), "Region latency must be 0 ms to 1 s."],
  ]) {
    assert.equal(refusalText(refusal, rows), text);
    // With a limit, the engine's own wording does not matter.
    if (refusal.limit) assert.equal(refusalText({ ...refusal, expected: "" }, rows), text);
  }
  assert.match(refusalText(linkRefusal("v=1&region-latency=4-7"), rows), /must be one latency, or three/);
  assert.equal(refusalText(linkRefusal("v=1&act=5.crash.7"), rows), null);
  assert.deepEqual([run.setting_refusal("loss", "5"), linkRefusal("v=1")], [null, null]);
});

test("the search knows Raft's terms", () => {
  const find = (query) => searchRows(rows, query).map(({ key }) => key);
  assert.deepEqual(find("election timeout"), ["heartbeat-wait", "view-change-wait"]);
  const terms = { leader: "abdicate", term: "view-change-wait", followers: "heartbeat-wait", AppendEntries: "prepare-resend", InstallSnapshot: "state-chunk" };
  for (const [query, key] of Object.entries(terms)) assert.ok(find(query).includes(key), query);
});

test("a profile is named only while the run has its rates", () => {
  for (const [link, text] of Object.entries({
    "delay-mean=9&load=1&restart=0.1": null,
    "faults=swarm-4&seed=3": null,
    "act=1.profile.heavy": null,
    "act=1.set.loss.200000": "20% packet loss",
    "story=seed211": "faults: custom",
    "rot=0.1": "faults: custom",
    "clock-offset-max=500": "faults: custom",
    "faults=heavy&loss=0": "heavy, modified",
    "faults=light&unpartition=0": "light, modified",
    "faults=chaos&act=1.set.view-change-crash.5": "chaos, modified",
  })) {
    const run = new Playground(`v=1&${link}`);
    run.advance_ticks(2);
    assert.equal(faultsText(run), text, link);
  }
});

test("random faults that were on are said to have stopped, whichever setting or action turned them on", () => {
  const rates = ["loss", "replay", "crash", "cluster-crash", "view-change-crash", "clog", "partition", "hold", "rot"];
  const noSkew = "clock-offset-max=0&clock-drift-max=0";
  for (const link of [
    ...[...rates, "tear", "slow", "region-spike"].map((key) => `${key}=0.01&act=5.settle`),
    ...rates.map((key) => `act=2.set.${key}.10000_5.set.${key}.0`),
    ...["chaos", "light", "heavy", "swarm-4"].map((profile) => `faults=${profile}&${noSkew}&act=5.settle`),
    ...["chaos", "heavy"].map((profile) => `act=2.profile.${profile}_5.profile.none`),
    "do=2.set.loss.10000_a3.set.loss.0",
  ]) {
    const run = new Playground(`v=1&${link}`);
    run.advance_ticks(3);
    assert.notEqual(faultsText(run), "faults: stopped", link);
    run.advance_ticks(7);
    assert.equal(faultsText(run), "faults: stopped", link);
  }
  const healthy = new Playground("v=1&restart=0.1&act=2.crash.0_5.settle");
  healthy.advance_ticks(10);
  assert.equal(faultsText(healthy), null);
  assert.equal(faultsText(new Playground("v=1&clock-offset-max=500")), "faults: custom", "before the skew is drawn");
});

test("switching to no random faults ends all of them, and keeps the visitor's cut and latency", () => {
  for (const link of ["faults=heavy", "faults=swarm-4&seed=4", "cluster-crash=0.02&cluster-restart=0.08"]) {
    const run = new Playground(`v=1&${link}&delay-mean=20&act=399.cut.0-1`);
    run.advance_ticks(400);
    run.act_now(profileActs(read(run), presetOf(run), "none").join("_"));
    run.advance_ticks(1000);
    const { faults, active_faults: active } = run.frame();
    assert.deepEqual([faultsText(run), faults.delay_mean_ticks, active.map(({ kind }) => kind)], ["faults: stopped", 20, ["cut"]], link);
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
  assert.match(chaos, /^v=1&seed=5&clients=2&faults=chaos&own-client=yes&epoch=/);
  assert.equal(readLink(newRunLink(chaos, { faults: "none" })).settings, readLink(freePlayLink(5)).settings);
});

test("the menu of random faults says which profiles crash replicas, and their packet loss, as the engine has them", () => {
  const CRASH_RATES = ["crash", "cluster-crash", "view-change-crash"];
  const hasCrashRate = (run) => read(run).settings.some(({ key, value }) => CRASH_RATES.includes(key) && Number(value) > 0);
  /** Chaos schedules its crashes without a rate, so only a run shows them. */
  const crashesInRun = (run) => {
    run.advance_ticks(6000);
    return run.frame().totals.crashes > 0;
  };
  for (const [profile, description] of Object.entries(PROFILES)) {
    const runOf = (seed) => new Playground(newRunLink(freePlayLink(seed), { faults: profile }));
    const runs = Array.from({ length: profile === "swarm" ? 60 : 3 }, (_, seed) => runOf(seed));
    const share = runs.filter((run) => hasCrashRate(run) || crashesInRun(run)).length / runs.length;
    const where = `${profile} crashes replicas in ${share} of its seeds`;
    assert.equal(description.startsWith("crashes replicas"), share === 1, where);
    assert.equal(description.startsWith("usually crashes replicas"), share > 0.5 && share < 1, where);
    assert.equal(description.startsWith("no crashes"), share === 0 && profile !== "none", where);
    const [, loss] = /(\d+)% packet loss/.exec(description) ?? [];
    if (loss) assert.equal(runOf(1).frame().faults.loss_per_million, loss * 10_000, profile);
  }
});
