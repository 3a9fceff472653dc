/** Which decision the drawing shows, that it always finds room, and that it stays long enough to be read. */

import assert from "node:assert/strict";
import { candidatesOf } from "../../pure/decisions/choice.js";
import { DecisionPacer, READING_MS } from "../../pure/decisions/pacer.js";
import { figureOf } from "../../pure/share/figure.js";
import { detailedPictureOf, pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import { configurationOf, viewText } from "../../pure/views.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { inspect } from "./covered.mjs";
import { guidedSceneOf, QUICK, SIZES, sceneAt, sceneOf, start } from "./scenes.mjs";

const POSTER = { width: 720, height: 370, look: "light" };
/** R0 has “hi”, and no ack but its own. */
const FILTERED = `v=1&load=0&${QUICK}&act=20.filter.0to12.Prepare_21.send.c0.hi`;

const wordsOf = (svg, size) => inspect(svg, size).labels.join(" ");

/** The scene at each tick of a run. */
function* scenesOf(link, ticks, draw = sceneOf) {
  const run = start(link);
  while (run.tick() < ticks) {
    run.advance_ticks(1);
    yield draw(run);
  }
  run.free();
}

test("a new primary is not credited with the acks of the crashed one", () => {
  const scenes = [...scenesOf("v=1&story=rescue&act=28.crash.0", 120)];
  const shown = scenes.flatMap(({ still }) => (still.decision?.replica === 1 ? still.decision.label : []));
  assert.match(shown.join(), /acks/);
  assert.doesNotMatch(shown.join(), /R0 \+/);
});

test("a failover shows what the timer awaits, then the votes, then the logs", () => {
  const shown = [...scenesOf("v=1&seed=4&load=0&act=200.crash.0", 730)].filter(({ frame }) => frame.tick > 200).flatMap(({ still }) => still.decision ?? []);
  const labels = [...new Set(shown.map(({ label }) => label))].join();
  assert.match(labels, /^awaits a heartbeat,.*1 of 2 votes.*2 of 2 votes.*1 of 2 logs.*2 of 2 logs/);
  assert.ok(shown.every(({ kind, replica }) => kind !== "logs" || replica === 1));
});

test("with M51, the tally includes the log from before a wipe", () => {
  const run = start("v=1&story=m51&mutations=M51");
  run.advance_ticks(610);
  const [{ compared }] = run.moments(0, 1, "start-view", false);
  assert.deepEqual([compared.have, compared.need], [2, 2]);
  run.free();
});

test("a picture has the tally, and it and its poster say what a filter drops", () => {
  const { frame, still, draw } = sceneAt(FILTERED, 32);
  const poster = readStill(codeOf(still));
  assert.match(wordsOf(draw(POSTER), POSTER), /drops Prepare .*1 of 2 acks/);
  assert.match(wordsOf(pictureOf(poster, POSTER), POSTER), /drops Prepare/);
  const marked = { ...still, decision: { ...still.decision, label: "<b>" } };
  assert.match(detailedPictureOf(frame, marked, POSTER), />&#60;b&#62;</);
});

test("a figure without quorums has no tally, and no quiz has a decision", async () => {
  const { frame } = sceneAt(FILTERED, 32);
  const kindIn = (options, sentence) => figureOf(new URLSearchParams(options)).draw(frame, [], frame.tick, marksInText(sentence ?? "")).decision?.kind;
  assert.deepEqual([kindIn(""), kindIn("hide=quorums timers")], ["acks", undefined]);
  const quizzes = (await builtInStories(dist)).flatMap(({ cards }) => cards.filter(({ answers }) => answers.length > 0));
  assert.ok(quizzes.length > 10);
  for (const { title, text } of quizzes) assert.equal(kindIn("highlight=R0 op2", `${title} ${text}`), undefined, text);
});

test("a refusal is listed only while the replica still has the view, configuration or head that it cites", () => {
  const seen = new Set();
  const links = ["v=1&story=a5", "v=1&story=replace", `v=1&load=1&${QUICK}&act=50.cut.2-01_70.heal_100.clog.0to12.100`];
  for (const link of links) {
    const run = start(link);
    while (run.tick() < (link.includes("a5") ? 800 : 300)) {
      run.advance_ticks(1);
      const { decisions, replicas, tick } = run.frame();
      for (const { replica, compared, label } of decisions.filter(({ kind }) => kind === "refusal")) {
        const { view, head } = replicas[replica];
        const own = { view: viewText(view), configuration: `${configurationOf(view)}`, op: `${head}` }[compared?.of];
        if (!own) continue;
        assert.equal(compared.ours, own, `${link}, tick ${tick}: R${replica} says "${label}"`);
        seen.add(compared.of);
      }
    }
    run.free();
  }
  assert.deepEqual(seen, new Set(["view", "configuration", "op"]));
});

test("under load and faults, no decision appears before the last could be read", () => {
  const scenes = [...scenesOf(`v=1&seed=3&replicas=5&clients=4&load=1&ordered=yes&${QUICK}&act=100.cut.0c0-1234_300.heal`, 400)];
  for (const [motion, tickMs] of Object.entries({ slow: 100, fast: 10 })) {
    const pacer = new DecisionPacer();
    const shown = scenes.map(({ frame, still }) => pacer.choose(candidatesOf(frame, still), { motion, quiz: "none" }, "", frame.tick * tickMs));
    const starts = shown.flatMap((decision, index) => (decision && decision.key !== shown[index - 1]?.key ? [index * tickMs] : []));
    assert.ok(starts.length > 0 && starts[0] >= 99 * tickMs, `a healthy cluster shows none: ${starts}`);
    for (const [index, time] of starts.slice(1).entries()) assert.ok(time - starts[index] >= READING_MS, `${motion}: ${starts}`);
  }
});

sweep("at every size, a decision has all its words and covers no label", (context) => {
  const sizes = [...Object.values(SIZES), { width: 390, height: 215, hasStrips: true }];
  const [faults, seen] = [[], new Set()];
  for (const replicas of [3, 5, 9]) {
    const rest = "12345678".slice(0, replicas - 1);
    for (const fault of [`cut.0c0-${rest}`, `clog.0to${rest}.0`]) {
      const link = `v=1&replicas=${replicas}&load=0&${QUICK}&act=30.${fault}_31.send.c0.hi_110.heal`;
      for (const { frame, still, draw } of [sceneOf, guidedSceneOf].flatMap((each) => [...scenesOf(link, 140, each)])) {
        const { decision } = still;
        const key = [decision?.kind, link, Boolean(still.subject), sized("", decision?.key + decision?.label)].join();
        if (!decision || seen.has(key)) continue;
        seen.add(key);
        for (const size of sizes) {
          const found = inspect(draw(size), size);
          const label = decision.kind === "truncation" ? "truncated" : decision.label;
          if (!found.labels.join(" ").includes(label)) found.faults.push(`"${label}" has no room`);
          faults.push(...found.faults.map((each) => `${fault}, tick ${frame.tick}, ${size.width}×${size.height}: ${each}`));
        }
      }
    }
  }
  context.diagnostic(`${seen.size} decisions`);
  assert.deepEqual(new Set([...seen].map((key) => key.split(",")[0])), new Set(["acks", "votes", "logs", "refusal", "truncation", "timer"]));
  assert.deepEqual(faults, []);
});
