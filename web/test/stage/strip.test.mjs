/** The run strip as a pure function of the engine's summary. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { engine } from "../../e2e/person.mjs";
import { PALETTES } from "../../pure/stage/palette.js";
import { textWidth } from "../../pure/stage/svg.js";
import { drawStrip, outageRows } from "../../pure/strip/draw.js";
import { continued, listOf } from "../../pure/strip/spans.js";
import { windowStart } from "../../pure/strip/time.js";

const { Playground } = await engine("strip");

function stripOf(link, ticks, from = 0, columns = 600) {
  const run = new Playground(`v=1&${link}`);
  run.advance_ticks(ticks);
  const strip = run.strip(from, ticks, columns);
  run.free();
  return strip;
}

const draw = (strip, width, lane = 18) =>
  drawStrip(strip, { width, from: 0, until: strip.now, live: strip.now, colours: PALETTES.light, lane, rows: outageRows(strip) });

function labelsOf({ markup }) {
  return [...markup.matchAll(/<text x="([^"]+)" y="([^"]+)" font-size="([^"]+)"([^>]*)>([^<]*)/g)].map(([, x, y, size, rest, text]) => {
    const width = textWidth(text, Number(size)) * 0.9;
    return { text, y: Number(y), left: Number(x) - width * (rest.includes('"middle"') ? 0.5 : rest.includes('"end"') ? 1 : 0), width };
  });
}

test("the strip names the outages, the primaries and the faults, and says where two replicas are both primary", () => {
  const strip = stripOf("load=0.1&retry=50&act=300.crash.0_1300.restart.0_1800.cut.1-02_3200.heal_3500.crash.0_3700.crash.1", 4300);
  const texts = labelsOf(draw(strip, 1300)).map(({ text }) => text);
  assert.equal(texts.filter((text) => /^no reply for \d\.\d s$/.test(text)).length, 2);
  for (const text of ["view 0", "primary, view 1", "primary, view 2", "crashed", "cut off", "still acts as primary", "backup"])
    assert.ok(texts.includes(text), text);
  assert.match(texts.join(), /6\.1 s so far/);
  assert.deepEqual(
    listOf(strip).map(({ kind }) => kind),
    [...listOf(strip)].sort((a, b) => a.from - b.from).map(({ kind }) => kind),
  );
  assert.deepEqual(
    draw(strip, 1300).targets.map(({ inspected }) => inspected.kind),
    ["outage", "outage", "outage", "fault", "fault", "fault", "fault"],
  );
});

test("no two labels overlap, at any width", () => {
  for (const link of ["replicas=5&clients=3&faults=chaos", "seed=7&faults=heavy&load=1", "seed=7&faults=swarm"]) {
    const strip = stripOf(link, 4000);
    for (const width of [330, 700, 1330]) {
      const labels = labelsOf(draw(strip, width));
      for (const [index, a] of labels.entries()) {
        const other = labels.slice(index + 1).find((b) => Math.abs(a.y - b.y) < 8 && a.left < b.left + b.width && b.left < a.left + a.width);
        assert.equal(other, undefined, `${link} at ${width} px: ${a.text}`);
      }
    }
  }
});

test("overlapping outages get rows of their own, and a short label still says who waited", () => {
  const strip = stripOf("clients=3&load=0.1&retry=50&act=100.cut.c1-012_1000.crash.0_2000.crash.1_2300.restart.1", 4000);
  const drawing = draw(strip, 500);
  const bands = drawing.targets.filter(({ inspected }) => inspected.kind === "outage");
  assert.ok(bands.length >= 2);
  for (const [index, a] of bands.entries()) assert.ok(bands.slice(index + 1).every((b) => a.y !== b.y || a.right <= b.left));
  assert.match(
    labelsOf(drawing)
      .map(({ text }) => text)
      .join(),
    /C0 and C2: /,
  );
});

test("a partition's outage looks like a crash's, in the slim form too", () => {
  for (const act of ["crash.0", "cut.0-12"]) assert.match(draw(stripOf(`load=1&act=100.${act}`, 1200), 600, 0).markup, /class="outage"/);
});

test("the window follows the end of the run, and stays put while the playhead is in it", () => {
  const start = (shown, previous) => windowStart({ end: 20_000, live: 20_000, shown }, 6000, previous);
  assert.deepEqual([start(20_000, 0), start(15_000, 14_000), start(9000, 14_000), start(100, 6000)], [14_000, 14_000, 6000, 0]);
});

test("after a rewind, the whole run supplies what is still to come", () => {
  const link = "load=0.1&retry=50&act=300.crash.0_1300.restart.0_1800.crash.1";
  const whole = stripOf(link, 3000);
  const { outages, faults } = continued(stripOf(link, 500), whole);
  assert.deepEqual({ outages, faults }, { outages: whole.outages, faults: whole.faults });
});
