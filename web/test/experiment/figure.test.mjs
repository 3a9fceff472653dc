/** What the figures of an experiment and of a run's totals say. */

import "../sim/node-engine.mjs";
import assert from "node:assert/strict";
import { test } from "node:test";
import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";

const engine = await Engine.make();

function posterWords(query, link = "v=1") {
  const options = new URLSearchParams(`${query}&width=680&theme=light`);
  const svg = engine.use((glue) => renderPoster(glue, { link, at: null, story: null }, options, ""));
  return [...svg.matchAll(/<text[^>]*>([^<]+)</g)].map(([, words]) => words);
}

test("a figure plots the measure that its author chose", () => {
  const experiment = "vary=faults=none,light,heavy&seeds=5";
  const words = posterWords(`${experiment}&measure=availability`);
  const [none, light, heavy] = words.flatMap((each) => /^median: ([\d.]+)%$/.exec(each)?.[1] ?? []).map(Number);
  assert.ok(none > light && light > heavy, `${words}`);
  assert.match(posterWords(`${experiment}&ticks=50&measure=View-Changes`)[0], /^View changes/);
  assert.throws(() => posterWords(`${experiment}&measure=constructor`), /no measure "constructor".*availability/);
});

test("without a measure, a figure does not rank heavy faults above light ones", () => {
  const [experiment, link] = ["vary=faults=none,light,heavy&seeds=40", "v=1&load=0.2&retry=50"];
  const words = posterWords(experiment, link);
  // Less time is better, and so is more availability.
  const badness = { ms: 1, s: 1000, "%": -1 };
  const [none, light, heavy] = words.flatMap((each) => {
    const [, value, unit] = /^median: ([\d.]+) ?(ms|s|%)$/.exec(each) ?? [];
    return unit ? value * badness[unit] : [];
  });
  assert.ok(none < light && light < heavy, `${words}`);
});

test("a figure of throughput names its unit, its variants and its runs, and one of availability its threshold", () => {
  const experiment = "vary=faults=none,light,heavy&seeds=3&height=400";
  const words = posterWords(`${experiment}&measure=throughput`, "v=1&load=1&retry=50");
  const [none, light, heavy] = words.flatMap((each) => /^median: ([\d.]+) replies\/s$/.exec(each)?.[1] ?? []).map(Number);
  assert.ok(none > light && light > 2 * heavy, `${words}`);
  assert.match(
    words.join(" "),
    /^Throughput by fault profile .*Heavy faults .*10% packet loss.*per second \(higher is better\).*40\ss, with 3 seeds.*3\sreplicas/,
  );
  for (const measure of ["availability", "latency_p50", "latency_p99"])
    assert.match(posterWords(`${experiment}&ticks=300&measure=${measure}&threshold=700ms`).join(" "), /more than 700\sms/);
});

test("a picture's totals explain the errors that the workload provokes", () => {
  const link = "v=1&load=0.3&plane=uniform";
  const { refusals, acknowledged } = engine.use((glue) => {
    const run = new glue.Playground(link);
    run.advance_ticks(1000);
    return run.strip(0, 1000, 1).headline;
  });
  assert.notEqual(refusals, "");
  const words = posterWords("show=clients&to=1000", link).join(" ");
  assert.ok(words.includes(acknowledged) && words.includes(`${refusals} (invalid on purpose)`), words);
});
