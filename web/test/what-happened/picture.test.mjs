/** What happened as SVG: it has every word of the engine's answer, inside its box, and so has its poster. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { figureOf } from "../../pure/share/figure.js";
import { viewsIn } from "../../pure/share/embed-views.js";
import { FAULT, PALETTES } from "../../pure/stage/palette.js";
import { packView } from "../../pure/views.js";
import { drawWhatHappened, whatHappenedHeight } from "../../pure/what-happened/picture.js";
import { keyOf, timeLabel, viewNote } from "../../pure/what-happened/table.js";
import { Engine } from "../../sim/engine.js";
import { renderPoster } from "../../sim/poster.js";
import { whatHappenedIn } from "../../sim/what-happened.js";
import "../sim/node-engine.mjs";
import { MILK, OWN_CLIENT, VIOLATED } from "./runs.mjs";

const engine = await Engine.make();
const tell = (link) => whatHappenedIn(link, 0, { looksAhead: true });
const failover = (replicas) => `${OWN_CLIENT}&replicas=${replicas}&act=200.crash.0_210.send.c0.fig_400.pause.3_900.restart.0`;
const results = await Promise.all([MILK, VIOLATED, failover(5), failover(9), "v=1&faults=heavy&act=900.heal", "v=1"].map(tell));
const [milk] = results;

function poster(query, link = MILK, at = null) {
  const options = new URLSearchParams(`show=what-happened&theme=light&${query}`);
  return engine.use((glue) => renderPoster(glue, { link, at, story: null }, options, ""));
}

const draw = (result, width, height = whatHappenedHeight(result, width)) => drawWhatHappened(result, { width, height, colours: PALETTES.light });
const unescaped = (text) => text.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code));
const squeezed = (text) => text.replace(/[\s\u2068\u2069]/g, "");

/** @returns the text and the box of each `<text>`, after the transforms around it */
function linesOf(markup) {
  const frames = [{ x: 0, y: 0, scale: 1 }];
  const lines = [];
  for (const [whole, attributes = "", content] of markup.matchAll(/<g\b[^>]*>|<\/g>|<text([^>]*)>([^<]*)/g)) {
    const { x, y, scale } = frames.at(-1);
    if (whole === "</g>") frames.pop();
    else if (content === undefined) {
      const [, dx = 0, dy = 0, zoom = 1] = /translate\((\S+) ([^)]+)\)(?:scale\(([^)]+)\))?/.exec(whole) ?? [];
      frames.push({ x: x + scale * dx, y: y + scale * dy, scale: scale * zoom });
    } else {
      const scaled = (name) => scale * Number(new RegExp(` ${name}="([^"]*)"`).exec(attributes)[1]);
      const [left, baseline, size] = [x + scaled("x"), y + scaled("y"), scaled("font-size")];
      lines.push({ text: unescaped(content), left, right: left + scaled("textLength"), top: baseline - 0.7 * size, bottom: baseline + 0.2 * size });
    }
  }
  return lines;
}

function assertWhole(result, markup, width, height) {
  const lines = linesOf(markup);
  const { headline, setup, steps, caption, folded_label: folded } = result;
  const ofSteps = steps.flatMap((step) => [caption, timeLabel(step), step.text, ...step.waits]);
  const drawn = squeezed(lines.map(({ text }) => text).join(""));
  for (const text of [headline, ...setup, ...ofSteps, folded ?? "", viewNote(steps), ...keyOf(steps).map(({ meaning }) => meaning)]) {
    assert.ok(drawn.includes(squeezed(text)), `${width} px lacks: ${text}`);
  }
  for (const [index, a] of lines.entries()) {
    assert.ok(a.left >= 0 && a.right <= width && a.top >= 0 && a.bottom <= height, `outside ${width} × ${height}: ${a.text}`);
    const other = lines.slice(0, index).find((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom);
    assert.equal(other?.text, undefined, `overlaps “${a.text}” at ${width} px`);
  }
}

test("at any width and number of replicas, it has every word, and none overlaps another or leaves the box", () => {
  for (const result of results) {
    for (const width of [200, 340, 480, 680, 1400]) assertWhole(result, draw(result, width), width, whatHappenedHeight(result, width));
  }
});

test("the height that it needs is the least at which it is not scaled, and in less it still has every word", () => {
  const height = whatHappenedHeight(milk, 680);
  assert.match(draw(milk, 680, height), /scale\(1\.0000\)/);
  assert.match(draw(milk, 680, height - 1), /scale\(0\./);
  assertWhole(milk, draw(milk, 340, 150), 340, 150);
});

test("a user's text stays text, however long or wide, and does not reorder the words around it", () => {
  const withWrite = (text) => JSON.parse(JSON.stringify(milk).replaceAll("milk", text));
  for (const text of ["<b>&amp;</text>", "W".repeat(120), "漢字".repeat(30), "👩‍👩‍👧".repeat(20), "שלום עולם"]) {
    const result = withWrite(text);
    const markup = draw(result, 340);
    assertWhole(result, markup, 340, whatHappenedHeight(result, 340));
    assert.doesNotMatch(markup, /<b>|&amp;/);
  }
  assert.match(draw(withWrite("שלום"), 680), /“\u2068שלום\u2069”/);
});

/** @returns a copy of a result in which each cell has the fields that `change` returns */
function withCells(result, change) {
  const steps = result.steps.map((step) => ({ ...step, cells: step.cells.map((cell, id) => ({ ...cell, ...change(cell, id) })) }));
  return { ...result, steps };
}
const textsOf = (result, width = 680) => linesOf(draw(result, width)).map(({ text }) => text);

test("a step has a range of times unless it is a single tick, and five replicas leave the times a column", () => {
  const label = (tick) => timeLabel({ tick, sentences: [{ kind: "fault", tick: 100 }] });
  assert.deepEqual([100, 101].map(label), ["1.00 s", "1.00–1.01 s"]);
  const five = results[2];
  const lines = linesOf(draw(five, 680));
  const labels = five.steps.map((step) => squeezed(timeLabel(step)));
  const indices = [...lines.keys()].filter((index) => labels.includes(squeezed(lines[index].text)));
  assert.equal(indices.length, labels.length);
  const right = Math.max(...indices.map((index) => lines[index].right));
  for (const index of indices) assert.ok(lines[index + 1].left >= right + 8, lines[index + 1].text);
});

test("a replica that is cut off has a frame and keeps its entry, and only then does the key explain that", () => {
  const frames = (result) => draw(result, 680).split(`stroke="${FAULT.fill}" stroke-width="3"`).length - 1;
  for (const result of [milk, results[2], results[3]]) {
    const [healthy, cut] = [-1, 0].map((cutId) => withCells(result, (_, id) => ({ is_cut_off: id === cutId })));
    assert.deepEqual([frames(healthy), frames(cut)], [0, result.steps.length + 1]);
    const others = textsOf(cut).filter((text) => text !== "cut off");
    assert.equal(squeezed(others.join("")), squeezed(textsOf(healthy).join("")));
    assertWhole(cut, draw(cut, 340), 340, whatHappenedHeight(cut, 340));
  }
});

test("the key says what v0 is, and what colours mean if there are several", () => {
  assert.match(viewNote(milk.steps), /^v0 is view 0\. Colour .*entry/);
  assert.equal(viewNote(milk.steps.slice(0, 1)), "v0 is view 0.");
  const cells = milk.steps[0].cells.map((cell) => ({ ...cell, view: packView(6, 1, [2]), entry: null }));
  assert.equal(viewNote([{ ...milk.steps[0], cells }]), "v6.1 is view 1 of configuration 6.");
});

test("a write's tiles show its text, but its ops if it has several or the text does not fit", () => {
  const ops = new Set(milk.steps.flatMap(({ cells }) => cells.flatMap(({ entry }) => (entry?.is_rival === false ? entry.op : []))));
  assert.equal(ops.size, 2);
  for (const op of ops) assert.ok(textsOf(milk).includes(`op ${op}`));
  const atOneOp = (label) => textsOf(withCells(milk, ({ entry }) => ({ entry: entry && { ...entry, op: 7, label } })));
  assert.ok(atOneOp("milk").includes("milk"));
  assert.ok(atOneOp("a long line of text").includes("op 7"));
});

test("a poster is the live picture, as high as its content unless it is given a height", () => {
  const height = whatHappenedHeight(milk, 680);
  assert.ok(poster("width=680").includes(`width="680" height="${height}"`));
  assert.ok(poster("width=680").includes(draw(milk, 680)));
  assertWhole(milk, poster("width=680&height=200"), 680, 200);
  // Without a width, it also has the layout of a figure that has grown on a phone.
  assert.ok(poster(`height=${height}`).includes(draw(milk, 340)));
});

test("a poster ends at `to`, or else after the run's position and its last action, and follows its subject", async () => {
  const isOf = (svg, result) => svg.includes(draw(result, 680));
  assert.ok(isOf(poster("width=680&to=700"), await whatHappenedIn(MILK, 700)));
  const random = "v=1&faults=heavy";
  assert.ok(isOf(poster("width=680", random, 2000), await whatHappenedIn(random, 2000, { looksAhead: true })));
  const outage = await whatHappenedIn(MILK, 0, { question: "outage.500", group: milk.group, looksAhead: true });
  assert.notEqual(outage.subject, milk.subject);
  assert.ok(isOf(poster("width=680&subject=outage.500"), outage));
  for (const subject of ["I4", "loss", "write.0"]) assert.match(poster(`subject=${subject}`, VIOLATED), /^<svg/);
});

test("a subject that is malformed or not in the run is an error, and so are steps", () => {
  assert.throws(() => poster("subject=milk"), /subject.*milk.*write\.ID/);
  for (const subject of ["I4", "loss", "write.7", "outage.5", "outage.90000"]) {
    assert.throws(() => poster(`subject=${subject}`), new RegExp(`subject "${subject}" is not in this run`));
  }
  assert.throws(() => poster("subject=I5", VIOLATED), /is not in this run/);
  assert.match(figureOf(new URLSearchParams("show=what-happened&steps")).error, /steps cannot be combined/);
});

test("it can stand beside other views", () => {
  assert.deepEqual(viewsIn("logs,What-Happened cluster", false), ["cluster", "what-happened", "logs"]);
  assert.deepEqual(viewsIn("what happened", false), ["cluster"]);
  const options = new URLSearchParams("show=cluster what-happened&to=900&width=680&height=900");
  const svg = engine.use((glue) => renderPoster(glue, { link: MILK, at: null, story: null }, options, ""));
  assert.match(svg, />primary<.*>stale primary</s);
});
