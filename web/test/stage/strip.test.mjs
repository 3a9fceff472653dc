/** Overview as a pure function of the engine's summary. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { FAULT, PALETTES } from "../../pure/stage/palette.js";
import { drawRunBar } from "../../pure/strip/bar.js";
import { drawOverview } from "../../pure/strip/draw.js";
import { overviewPicture, readOverview } from "../../pure/strip/picture.js";
import { listOf } from "../../pure/strip/spans.js";
import { axisTicks, windowStart } from "../../pure/strip/time.js";
import { continued } from "../../state/strip.js";
import { inspect } from "./covered.mjs";

const colours = PALETTES.light;
const FAILOVER = "seed=4&act=200.crash.0_900.restart.0";
const { Playground } = await engine("strip");

function stripOf(link, ticks, from = 0, columns = 600) {
  const run = new Playground(`v=1&${link}`);
  run.advance_ticks(ticks);
  const strip = run.strip(from, ticks, columns);
  run.free();
  return strip;
}

const draw = (strip, width, height = 200) => drawOverview({ runs: [{ strip, branch: 0 }], range: { from: 0, to: strip.now } }, { width, height, colours });

const labelsOf = ({ markup }) => inspect(markup, { width: 0, height: 0 }).labels;

test("only a fault's band has its colour along the axis, so its label cannot pass for its duration", () => {
  const strip = stripOf("act=100.cut.1-02_900.heal", 1000);
  for (const [height, text] of [
    [100, "R1 cut from R0, R2, for 8 s"],
    [200, "R1 cut from R0, R2"],
  ]) {
    const drawing = draw(strip, 1000, height);
    assert.ok(labelsOf(drawing).includes(text), `${labelsOf(drawing)}`);
    const boxes = [...drawing.markup.matchAll(new RegExp(`<rect [^>]*?width="([\\d.]+)"[^>]*fill="${FAULT.fill}"`, "g"))];
    const widerThanIcons = boxes.map(([, width]) => Math.round(Number(width))).filter((width) => width > 20);
    assert.deepEqual(widerThanIcons, [Math.round(drawing.xOf({ tick: 900 }) - drawing.xOf({ tick: 100 }))]);
  }
});

test("the strip names the outages, the primaries and the faults, and says where two replicas are both primary", () => {
  const strip = stripOf("load=0.1&retry=50&act=300.crash.0_1300.restart.0_1800.cut.1-02_3200.heal_3500.crash.0_3700.crash.1", 4300);
  const texts = labelsOf(draw(strip, 1364));
  assert.equal(texts.filter((text) => /^no reply for \d\.\d s(\. Why\?)?$/.test(text)).length, 2);
  for (const text of ["view 0", "primary, view 1", "primary, view 2", "crashed", "R1 cut from R0, R2", "stale primary, view 1", "backup"])
    assert.ok(texts.includes(text), text);
  assert.match(texts.join(), /6\.1 s so far/);
  assert.deepEqual(
    listOf(strip).map(({ kind }) => kind),
    [...listOf(strip)].sort((a, b) => a.from - b.from).map(({ kind }) => kind),
  );
  assert.deepEqual(
    [...new Map(draw(strip, 1300).targets.map(({ key, selection }) => [key, selection.kind])).values()].filter((kind) => kind === "outage" || kind === "fault"),
    ["outage", "outage", "outage", "fault", "fault", "fault", "fault"],
  );
});

test("a failover shows one heartbeat timeout, and its view change and primary zoom in on the same ticks", () => {
  const drawing = draw(stripOf(FAILOVER, 1500), 1400);
  const waits = labelsOf(drawing).filter((text) => text.startsWith("waiting"));
  assert.deepEqual(waits, ["waiting 5 s for a heartbeat from R0"]);
  const targets = drawing.targets.filter(({ selection }) => selection.kind === "view" && selection.id === 1);
  const sentences = new Set(targets.map(({ text }) => text));
  assert.deepEqual(sentences, new Set(["View change to view 1, for 130 ms", "R1 is primary of view 1"]));
  for (const { span } of targets) assert.deepEqual(span, { from: 691, to: 724 });
});

test("a backoff's arrow is drawn on the primary's bar, in the colour of its text", () => {
  const drawing = draw(stripOf("load=0.1&act=200.cut.0-12_620.heal", 1200), 1400);
  assert.ok(labelsOf(drawing).some((text) => text.endsWith("for its next resend")));
  const arrows = drawing.markup.match(/<path[^>]*class="timeout"[^>]*>/g);
  assert.ok(arrows.some((arrow) => arrow.includes(`stroke="${colours.on}"`)));
});

test("no fault hides a primary or a view change, with or without room under the lanes", () => {
  const strip = stripOf("replicas=5&load=0.1&act=66.cut.04-12_300.crash.0_400.slow.1.2", 2500);
  for (const height of [110, 220]) {
    const drawing = draw(strip, 1300, height);
    assert.ok(labelsOf(drawing).includes("primary, view 1"));
    const [faults, roles] = ["fault", "view"].map((kind) => drawing.targets.filter((it) => it.selection.kind === kind));
    assert.ok(roles.length >= 4);
    for (const role of roles) {
      const [x, y] = [role.left + 2, (role.top + role.bottom) / 2];
      assert.ok(!faults.some(({ left, right, top, bottom }) => left < x && x < right && top < y && y < bottom), role.text);
    }
  }
});

test("a one-way fault says its direction on a replica's lane, however brief it is", () => {
  for (const act of ["clog.1to0.300", "clog.1to0.2", "mute.1-0"]) {
    for (const width of [370, 1300]) assert.match(labelsOf(draw(stripOf(`act=100.${act}`, 900), width)).join(), /R1 → R0/, act);
  }
});

test("a view change whose primary is cut off is marked as failed, once the next has begun", () => {
  const labelsAt = (tick) => labelsOf(draw(stripOf("replicas=5&act=100.cut.01-234", tick), 1300)).join();
  assert.match(labelsAt(1000), /changing to view 1/);
  assert.match(labelsAt(1500), /failed change to view 1/);
});

test("nine replicas fit a low window", () => {
  assert.ok(draw(stripOf(`replicas=9&${FAILOVER}`, 1000), 820, 145).height <= 145);
});

test("the axis is in seconds, however long the run", () => {
  const second = (from, to) => axisTicks(from, to, 1300)[1].text;
  const texts = [second(0, 1500), second(700, 750), second(60_000, 66_000), second(0, 720_000)];
  assert.deepEqual(texts, ["2 s", "7.05 s", "605 s", "1000 s"]);
});

test("the key names each fault of a link or a packet, and no other", () => {
  const run = new Playground("v=1&load=1");
  run.advance_ticks(100);
  const { key, sent } = run.sequence(50, 90, false).arrows.find(({ sent, ended }) => ended > sent + 1);
  run.free();
  const acts = {
    "dropped packet": `drop.${key}`,
    "duplicated packet": `dup.${key}`,
    "early delivery": `deliver.${key}`,
    "delayed packet": `delay-packet.${key}.20`,
    "message filter": "filter.0to1.Prepare",
    "held messages": "hold.0to1.Prepare",
    clog: "clog.0to1.20",
    delay: "delay.0to1.20",
  };
  for (const [name, act] of Object.entries(acts)) {
    const labels = labelsOf(draw(stripOf(`load=1&act=${sent + 1}.${act}`, 200), 1300));
    assert.equal(labels[labels.indexOf("primary") - 1], name);
  }
});

test("a figure's totals add up to the replies, at any width", () => {
  for (const link of [FAILOVER, "clients=3&load=0.3&plane=lifecycle", "clients=4&sessions=2&load=0.3"]) {
    const run = new Playground(`v=1&${link}`);
    run.advance_ticks(1000);
    const replies = run.events(0, 30_000).filter((row) => row.waited_ticks !== null).length;
    for (const width of [340, 720]) {
      const markup = overviewPicture(readOverview(run, { from: 0, to: 1000 }, false), { width, height: 200, colours });
      const totals = [...markup.matchAll(/(\d+) (write|read|registration|expected error)/g)];
      const sum = totals.reduce((sum, [, count]) => sum + Number(count), 0);
      assert.equal(sum, replies, link);
    }
    run.free();
  }
});

test("the charts of two runs have one scale", () => {
  const range = { from: 0, to: 1500 };
  const runs = [FAILOVER, "seed=4"].flatMap((link) => {
    const run = new Playground(`v=1&${link}`);
    run.advance_ticks(range.to);
    return readOverview(run, range, true).runs;
  });
  const labels = labelsOf(drawOverview({ runs, range }, { width: 900, height: 400, colours }));
  const tops = labels.filter((_, index) => labels[index + 1] === "Latency");
  assert.deepEqual(tops, ["6 s", "6 s"]);
});

test("overlapping outages get rows of their own, and a short label still says who waited", () => {
  const strip = stripOf("clients=3&load=0.1&retry=50&act=100.cut.c1-012_1000.crash.0_2000.crash.1_2300.restart.1", 4000);
  const drawing = draw(strip, 580);
  const bands = drawing.targets.filter(({ selection }) => selection.kind === "outage");
  assert.ok(bands.length >= 2);
  for (const [index, a] of bands.entries()) assert.ok(bands.slice(index + 1).every((b) => a.top !== b.top || a.right <= b.left));
  assert.match(labelsOf(drawing).join(), /C0 and C2: /);
});

test("a partition's outage looks like a crash's, on the whole-run bar too", () => {
  for (const act of ["crash.0", "cut.0-12"])
    assert.match(drawRunBar(stripOf(`load=1&act=100.${act}`, 1200), { width: 600, until: 1200, colours }), /class="outages"/);
});

test("the window follows the end of the run, and stays put while the playhead is in it", () => {
  const start = (shown, previous) => windowStart({ end: 20_000, live: 20_000, shown }, 6000, previous);
  assert.deepEqual([start(20_000, 0), start(15_000, 14_000), start(9000, 14_000), start(100, 6000)], [14_000, 14_000, 6000, 0]);
});

test("after a rewind, the whole run supplies what is still to come", () => {
  const link = "load=0.1&retry=50&act=300.crash.0_1300.restart.0_1800.crash.1";
  const whole = stripOf(link, 3000);
  const { outages, faults, timeouts } = continued(stripOf(link, 500), whole);
  assert.deepEqual({ outages, faults, timeouts }, { outages: whole.outages, faults: whole.faults, timeouts: whole.timeouts });
});
