/** A figure from Share: its range and poster for each view, and its code in a Markdown post. */

import assert from "node:assert/strict";
import { test } from "node:test";
import MarkdownIt from "markdown-it";
import { axisOf, defaultSteps } from "../../pure/figure/ranges.js";
import { figureCode } from "../../pure/figure/snippet.js";
import { proposedSentence, proposeSteps, storyOfSteps } from "../../pure/figure/steps.js";
import { figureOf, widened } from "../../pure/share/figure.js";
import { sketchOf } from "../../pure/share/sketch.js";
import { playbackSetting } from "../../pure/story/playback.js";
import { parse, record } from "./figures.mjs";

const failover = await record("load=0.2&seed=1", "300.crash.0", 900);
const wordsOf = (svg) => svg.replace(/(<[^>]*>)+/g, "|");

test("each view's poster shows the failover, and the crash grid has one write", async () => {
  const expected = { cluster: /R1\|view 1/, clients: /no reply for/, messages: /DoViewChange/, executor: /commits op/ };
  for (const [view, words] of Object.entries(expected)) assert.match(wordsOf(await failover.posterOf(view)), words);
  const cells = Number(/(\d+) crashes/.exec(await failover.posterOf("crashes"))[1]);
  assert.ok(cells >= 20 && cells <= 80, `${cells} cells`);
});

const FREE_PLAY = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const VIEWS = ["cluster", "logs", "clients", "charts", "messages", "executor"];
const OWN = "extras others";
const retried = await record(FREE_PLAY, "272.cut.0c0-12_623.send.c0.milk_797.heal", 923);
const survived = await record(FREE_PLAY, "200.send.c0.milk_300.crash.0", 1300);

const sentencesOf = ({ recording }) => recording.happened.steps.flatMap(({ sentences }) => sentences);
/** @returns {number} from 1, the step that tells the last sentence of that kind */
function stepTelling(run, view, kind) {
  const { text } = sentencesOf(run).findLast((sentence) => sentence.kind === kind);
  return defaultSteps(run.recording, view).findIndex(({ proposed }) => proposed.includes(text)) + 1;
}

test("every view has the engine's sentences in order, and no others, each once it has happened", async () => {
  const stalled = await record(`${FREE_PLAY}&replicas=5`, "200.cut.01c0-234_300.send.c0.fig_1000.heal", 1500);
  for (const run of [failover, retried, survived, stalled]) {
    const { recording } = run;
    const waits = recording.happened.steps.flatMap((step) => step.waits);
    assert.ok(waits.length > 0);
    for (const view of VIEWS) {
      const steps = defaultSteps(recording, view);
      const whole = steps.map(({ proposed }) => proposed).join(" ");
      for (const line of waits) assert.ok(whole.includes(line), `${view}: ${line}`);
      const rest = waits.reduce((text, line) => text.replace(`${line} `, ""), whole);
      assert.equal(rest, recording.happened.steps.map(({ text }) => text).join(" "), view);
      for (const { text, until } of sentencesOf(run)) {
        assert.ok(steps.findLast(({ proposed }) => proposed.includes(text)).tick >= until, `${view}: ${text}`);
      }
      assert.ok(steps.every(({ tick }, index) => tick > (steps[index - 1]?.tick ?? 0) && tick <= recording.axis.to));
      assert.ok((axisOf(recording, view, steps)?.from ?? 0) < steps[0].tick, view);
      const story = parse(storyOfSteps(recording, steps, "Figure", view));
      assert.deepEqual([story.cards.map(({ title }) => title), story.problems], [steps.map((it) => it.proposed), []]);
    }
  }
});

test("a lost write's figure ends with its loss", async () => {
  const script = "114.lie.0_480.lie.1_554.lie.2_565.send.c0.hello_707.crash.0_1202.crash.1_1204.crash.2";
  const lost = await record(FREE_PLAY, script, 2000);
  for (const view of VIEWS) {
    const [reply, harm] = ["reply", "harm"].map((kind) => stepTelling(lost, view, kind));
    assert.ok(reply > 0 && reply < harm, view);
    assert.equal(harm, defaultSteps(lost.recording, view).length, view);
  }
});

test("Messages and Tasks follow a write over a range that is too long for one page", async () => {
  const long = await record(FREE_PLAY, "200.crash.0_260.send.c0.tea_2900.restart.0", 3100);
  const shown = async (view, step) => wordsOf(await long.stepOf(view, OWN, step));
  const sent = defaultSteps(long.recording, "messages").findIndex(({ tick }) => tick >= 260) + 1;
  assert.match(await shown("messages", sent), /Request “tea”/, "although R0 is down");
  for (const view of ["messages", "executor"]) {
    assert.match(await shown(view, stepTelling(long, view, "commit")), /commits “tea”/);
  }
});

test("the pictures follow a typed write through its truncation and its retry", async () => {
  const shown = async (view, kind) => wordsOf(await retried.stepOf(view, OWN, stepTelling(retried, view, kind)));
  assert.match(await shown("messages", "request"), /Request “milk”/);
  assert.match(await shown("messages", "view-start"), /DoViewChange/);
  assert.match(await shown("messages", "copy-lost"), /truncates “milk”/);
  assert.match(await shown("messages", "reply"), /Reply 14/);
  assert.doesNotMatch(await shown("messages", "reply"), /Prepare(Ok)? 13/);
  assert.match(await shown("executor", "request"), /prepares “milk”/);
  assert.match(await shown("executor", "view-start"), /prepares “milk”.*chooses the log/);
  assert.match(await shown("executor", "reply"), /commits “milk”/);
  assert.doesNotMatch(await shown("cluster", "prepare"), /op 13/);
});

test("a write that was acknowledged before a crash is drawn before the view change", async () => {
  const commit = stepTelling(survived, "messages", "commit");
  assert.ok(commit > 0 && commit < stepTelling(survived, "messages", "fault"));
  assert.match(wordsOf(await survived.stepOf("messages", OWN, commit)), /commits “milk”/);
  assert.doesNotMatch(wordsOf(await survived.stepOf("messages", "extras", commit)), /commits “milk”/, "it is opt-in");
});

test("a proposal reaches an outcome that is ahead of the playhead, or long past", async () => {
  for (const shown of [10, 270, 20_000]) {
    const { recording, stepOf } = await record(FREE_PLAY, "200.crash.0_260.send.c0.tea", shown);
    const { request } = recording.happened;
    const steps = defaultSteps(recording, "messages");
    assert.ok(request.is_answered && steps.at(-1).tick >= request.until && steps.at(-1).tick < 4000, `at ${shown}`);
    const step = steps.findIndex(({ tick }) => tick >= request.until) + 1;
    assert.match(wordsOf(await stepOf("messages", OWN, step)), /commits “tea”/, `at ${shown}`);
  }
});

test("of several typed writes, the figure follows the one that is asked for", async () => {
  const script = "100.send.c0.one_200.crash.0_260.send.c0.two";
  for (const [question, word] of Object.entries({ run: "two", "write.0": "one" })) {
    const { recording } = await record(FREE_PLAY, script, 1000, question);
    const story = storyOfSteps(recording, defaultSteps(recording, "messages"), "Figure", "messages");
    assert.deepEqual([...new Set(story.match(/(?<=^Marks: .*“)\w+/gm))], [word]);
  }
});

test("steps show the write's topic partition, which does not exist when the figure opens", async () => {
  const { recording } = await record("load=0", "20.create.c0_200.send.c0.milk.g1", 300);
  const story = parse(storyOfSteps(recording, defaultSteps(recording, "cluster"), "Figure"));
  assert.deepEqual(story.problems, []);
  assert.deepEqual([...new Set(story.cards.map((_, index) => playbackSetting(story, "group", index + 1)))], ["g1"]);
});

test("a step of the author's has the engine's words, and a new range keeps what they typed", () => {
  const { recording } = retried;
  const sentenceAt = (tick) => proposedSentence(recording, { tick, sentence: "" });
  const [fault] = sentencesOf(retried);
  assert.equal(sentenceAt(fault.until), fault.text);
  assert.equal(sentenceAt(fault.until + 10), `100 ms earlier: ${fault.text}`);
  const merge = recording.moments.find(({ kind }) => kind === "merge");
  assert.equal(sentenceAt(merge.tick), merge.text);
  const typed = { tick: 100, sentence: "Mine" };
  const steps = proposeSteps(recording, { from: 700, to: 900 }, [typed, { tick: 300, sentence: "" }]);
  const ticks = steps.map(({ tick }) => tick);
  assert.deepEqual([steps[0], ticks[1], ticks.at(-1)], [typed, 700, 900]);
  for (const { tick } of recording.happened.steps) assert.equal(ticks.includes(tick), tick > 700 && tick < 900);
});

test("a run without a fault or a typed write rests on the moments of a generated one", async () => {
  const { recording, stepOf } = await record("load=0.2", "", 900);
  const moments = defaultSteps(recording, "messages").map(({ tick, proposed }) => {
    return recording.moments.find((moment) => moment.tick === tick && moment.text === proposed).kind;
  });
  assert.deepEqual(moments, ["prepared", "commit", "reply"]);
  assert.match(wordsOf(await stepOf("executor", OWN)), /commits op/);
});

test("Logs names a partition, and Messages leaves out what was not counted", async () => {
  const { posterOf } = await record("load=0.2&retry=50", "300.cut.0-12", 900);
  assert.match(wordsOf(await posterOf("logs")), /R0 cut from R1, R2/);
  const [whole, brief] = [await posterOf("messages"), await posterOf("messages", "extras")];
  assert.equal(await posterOf("messages", "minor"), whole);
  const arrowsIn = (svg) => svg.match(/class="arrow/g).length;
  assert.ok(arrowsIn(brief) <= 9 && arrowsIn(whole) > 9, `${arrowsIn(brief)} of ${arrowsIn(whole)}`);
  const [arrow] = /<g class="arrow strong".*?<\/g><\/g>/.exec(brief);
  assert.equal(sketchOf(arrow).shapes.length, 3, "a sketched arrow has a shaft and two barbs");
});

test("a wider axis and a crash by one press are opt-in", () => {
  const effectsOf = (query) => {
    const figure = figureOf(new URLSearchParams(`steps&controls=crash+restart&${query}`));
    return [widened(figure, { from: 50, to: 90 }).from, figure.togglesReplicas, figure.error];
  };
  assert.deepEqual(effectsOf("range=10-90&hide=details"), [50, false, ""]);
  assert.deepEqual(effectsOf("from=10&hide=cards"), [10, true, ""]);
});

test("Logs hides checkpoints with its extras", async () => {
  const lag = await record("load=0.2", "500.crash.2_650.restart.2", 900);
  assert.match(wordsOf(await lag.posterOf("logs")), /snapshot/);
  assert.doesNotMatch(wordsOf(await lag.posterOf("logs", "extras")), /checkpoint|snapshot/);
});

test("Messages folds a wait, and leaves out a timeout that led to nothing", async () => {
  const split = await record(`seed=45&${FREE_PLAY}`, "140.cut.0c0-12_170.send.c0.fig_820.heal", 1100);
  const messages = wordsOf(await split.posterOf("messages", "extras"));
  assert.match(messages, /\|C0\|.* s skipped/);
  assert.doesNotMatch(messages, /abdication|waiting for a commit/);
});

test("Tasks follows one write to its commit, and simultaneous clogs are one fault", async () => {
  const clogs = await record("seed=65&load=0.1", "160.clog.0to1.300_160.clog.0to2.300", 800);
  const tasks = wordsOf(await clogs.stepOf("executor", OWN, stepTelling(clogs, "executor", "reply")));
  assert.match(tasks, /Request.*commits op.*fsync.*R0 → R1, R2 clogged.*acks op/);
  assert.doesNotMatch(tasks, /Commit|timers/);
  assert.match(wordsOf(await clogs.stepOf("executor", "")), /\|tick \d+/);
  assert.match(wordsOf(await clogs.posterOf("clients")), /R0 → R1, R2 clogged/);
  assert.doesNotMatch(wordsOf(await clogs.stepOf("cluster", "", 1)), /\|0 queued/);
});

test("the totals count the marks on the axis, and a log that is far behind says where it ends", async () => {
  const lag = await record("load=0.2", "350.crash.2_650.restart.2", 900);
  const svg = await lag.posterOf("clients", "sessions");
  const totals = wordsOf(svg).matchAll(/(\d+) (?:write|read|expected error)/g);
  assert.match(wordsOf(svg), /expected errors? \(invalid on purpose\)/);
  const sum = [...totals].reduce((sum, [, count]) => sum + Number(count), 0);
  assert.equal(/<path d="([^"]*)"[^>]*class="replies"/.exec(svg)[1].split("M").length - 1, sum);
  assert.match(wordsOf(await lag.stepOf("cluster", "", stepTelling(lag, "cluster", "fault-end"))), /log ends at op \d+/);
  const young = await record("load=0", "20.crash.2", 100);
  assert.doesNotMatch(wordsOf(await young.posterOf("cluster")), /log ends|empty log/);
});

test("without a fault, the range is that of the latest write, however long ago", async () => {
  const { posterOf } = await record("load=0", "20.send.c0.hi", 900);
  assert.match(wordsOf(await posterOf("messages")), /Request “hi”/);
});

test("sentences stay text in a Markdown post, also in a list or a quote", () => {
  const sentences = ["</pre></vsr-playground></div><script>alert(1)</script> <!--", "*a* `b` ``` &amp; \\ $& %% c %%", "{{< /vsr-figure >}} {% raw %} {#id}"];
  const steps = sentences.map((sentence, index) => ({ tick: 299 + index, sentence }));
  const markdown = storyOfSteps(failover.recording, steps, sentences[0]);
  const address = `/vsr/embed.html?${new URLSearchParams({ figure: 1, steps: 1, caption: sentences[0] })}#v=1&text=x`;
  const code = figureCode("element", { address, page: "/vsr/", image: "a.svg", caption: sentences[0], markdown, height: 440 });
  assert.doesNotMatch(code, /[{}]|text=/);

  const renderer = new MarkdownIt({ html: true, typographer: true, linkify: true });
  const posts = [code, code.replace(/^## /gm, "\n$&"), code.replace(/^/gm, "> "), `1. Item\n\n${code.replace(/^(?=.)/gm, "   ")}`];
  for (const post of posts) {
    const html = renderer.render(`Before\n\n${post}\n\nAfter`);
    const tags = [...html.matchAll(/<([/!\w-]+)/g)].map(([, name]) => name).join(" ");
    assert.ok(tags.includes("script /script div vsr-playground a img /a pre /pre /vsr-playground /div"), tags);
    const story = parse(/<pre hidden>(.*?)<\/pre>/s.exec(html)[1].replace(/&#?\w+;/g, renderer.utils.unescapeAll));
    assert.deepEqual([story.cards.map(({ title }) => title), story.problems], [sentences, []]);
    for (const setting of ["load=0.2", "seed=1", "300.crash.0"]) assert.ok(story.link.includes(setting), story.link);
  }
});

test("a figure whose run is all in its Markdown keeps its attributes", () => {
  const figure = { address: "/vsr/embed.html?figure=1&steps=1#", page: "/vsr/", image: "", caption: "A", markdown: "# A", height: 320 };
  assert.match(figureCode("element", figure), /<vsr-playground figure steps>/);
});

test("in every format, the fallback image has the figure's box, and MDX has its styles as objects", () => {
  const figure = { address: "/vsr/embed.html?figure=1#v=1", page: "/vsr/", image: "a.svg", caption: "A", markdown: "", height: 320 };
  for (const format of ["element", "vue", "hugo"]) {
    assert.match(figureCode(format, figure), /<img [^>]* width="100%" height="320" style="display:block;margin:0;height:320px"/, format);
  }
  const style = 'style={{ display: "block", margin: "0", height: "320px" }}';
  assert.ok(figureCode("mdx", figure).includes(`width="100%" height="320" ${style}`));
  assert.ok(figureCode("mdx", { ...figure, image: "" }).includes(`${style}>A</a>`), "the link holds the place of a missing poster");
  assert.match(
    figureCode("mdx", { ...figure, told: failover.recording.answer }),
    /<div style=\{\{ containerType: "inline-size", width: "100%" \}\}>.* height="clamp\(/,
  );
});
