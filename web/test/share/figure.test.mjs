/** A figure from Share: its range and poster for each view, and its code in a Markdown post. */

import assert from "node:assert/strict";
import { test } from "node:test";
import MarkdownIt from "markdown-it";
import { axisOf, defaultSteps } from "../../pure/figure/ranges.js";
import { figureCode } from "../../pure/figure/snippet.js";
import { storyOfSteps } from "../../pure/figure/steps.js";
import { secondsText } from "../../pure/format.js";
import { figureOf, widened } from "../../pure/share/figure.js";
import { sketchOf } from "../../pure/share/sketch.js";
import { parse, record } from "./figures.mjs";

const failover = await record("load=0.2&seed=1", "300.crash.0", 900);
const wordsOf = (svg) => svg.replace(/(<[^>]*>)+/g, "|");

test("each view's poster shows the failover, and the crash grid has one write", async () => {
  const expected = { cluster: /R1\|view 1/, clients: /no reply for/, messages: /DoViewChange/, executor: /commits op/ };
  for (const [view, words] of Object.entries(expected)) assert.match(wordsOf(await failover.posterOf(view)), words);
  const cells = Number(/(\d+) crashes/.exec(await failover.posterOf("crashes"))[1]);
  assert.ok(cells >= 20 && cells <= 80, `${cells} cells`);
});

test("a proposal runs from before the fault to the first reply, and each step states an event", () => {
  const { focus, recording } = failover;
  for (const view of ["cluster", "clients", "messages"]) {
    const steps = defaultSteps(focus, view);
    assert.ok((axisOf(focus, view, steps)?.from ?? steps[0].tick) < 300, view);
    // The cluster shows the reply as it leaves the primary.
    const served = view === "cluster" ? focus.incident.served.tick : recording.strip.outages[0].until;
    assert.ok(steps.at(-1).tick >= served, view);
    assert.match(steps.map(({ proposed }) => proposed).join(), /R0 crashed.*view 1.*(C0 got its reply|R1 committed)/);
  }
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

test("a proposal names faults of one tick, a lost quorum, and a replica that caught up", async () => {
  const told = ({ focus }) => defaultSteps(focus, "logs").map(({ proposed }) => proposed);
  const stall = await record("load=0.2", "300.crash.1_300.crash.2_500.restart.1", 900);
  assert.equal(told(stall)[1], "R1 crashed. R2 crashed. No quorum was left.");
  const lag = await record("load=0.2", "500.crash.2_650.restart.2", 900);
  assert.equal(told(lag).at(-1), "R2 caught up with the primary R0.");
  assert.match(wordsOf(await lag.posterOf("logs")), /snapshot/);
  assert.doesNotMatch(wordsOf(await lag.posterOf("logs", "extras")), /checkpoint|snapshot/);
});

const toldIn = ({ focus }, view) => defaultSteps(focus, view).map(({ proposed }) => proposed);

test("a proposal says that a view had not started, and where its primary was", async () => {
  const stalled = await record("load=0.1&replicas=5", "180.cut.01-234_950.heal", 1200);
  const fact = /View 1 had not started\. R1, its designated primary, was cut off from R[234]\./;
  for (const view of ["cluster", "logs", "clients", "messages"]) assert.match(toldIn(stalled, view).join(), fact, view);
  assert.doesNotMatch(toldIn(failover, "cluster").join(), /had not started/);
  assert.match(toldIn(failover, "executor")[0], /^R0 was down\. The pump of the new primary, R1, added/);
});

test("Messages tells of a stall before the heal that ends it, and Tasks gives the commit its time", async () => {
  const healed = await record("seed=72&clients=2&load=0.1&retry=50&ordered=yes&replicas=5", "200.cut.01-234_920.heal", 1200);
  assert.match(toldIn(healed, "messages").join(), /voted.*had not started.*healed.*chose the log.*took over/);
  const { focus, stepOf } = await record("seed=71&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes", "240.crash.0_950.restart.0", 1300);
  assert.ok(wordsOf(await stepOf("executor", "extras")).includes(`|${secondsText(focus.incident.commit.tick)}|`));
});

test("a proposal introduces the author's word, and names the client that still waits", async () => {
  const settings = "seed=45&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
  const split = await record(settings, "140.cut.0c0-12_170.send.c0.fig_820.heal", 1100);
  for (const view of ["cluster", "logs", "messages"]) assert.match(toldIn(split, view).join(), /C0 sent .*“fig”/);
  assert.match(toldIn(split, "clients").join(), /C1 got its reply.*C0 was still waiting.*highest latency was .*, for C0/);
  assert.match(toldIn(split, "logs").join(), /healed.*R0 truncated op 10/);
  const messages = wordsOf(await split.posterOf("messages", "extras"));
  assert.match(messages, /\|C0\|.* s skipped/);
  assert.doesNotMatch(messages, /abdication|waiting for a commit/);
});

test("Messages tells of a lost quorum before the restart that ends it", async () => {
  const told = toldIn(await record("load=0.1", "200.crash.1_260.crash.2_700.restart.2", 1300), "messages");
  assert.match(told[0], /^R1 was down\. R2 was down\. No quorum was left\./);
  assert.match(told[1], /^R2 restarted/);
});

test("Tasks follows one write to its commit, and simultaneous clogs are one fault", async () => {
  const clogs = await record("seed=65&load=0.1", "160.clog.0to1.300_160.clog.0to2.300", 800);
  const told = toldIn(clogs, "executor").join();
  assert.match(told, /^A clog held back messages from R0 to R1 and R2\. R0’s pump.*clog cleared.*committed op/);
  const tasks = wordsOf(await clogs.stepOf("executor", "extras"));
  assert.match(tasks, /Request.*commits op.*fsync.*R0 → R1, R2 clogged.*acks op/);
  assert.doesNotMatch(tasks, /Commit|timers/);
  assert.match(wordsOf(await clogs.stepOf("executor", "")), /\|tick \d+/);
  assert.match(wordsOf(await clogs.posterOf("clients")), /R0 → R1, R2 clogged/);
  assert.doesNotMatch(wordsOf(await clogs.stepOf("cluster", "", 2)), /\|0 queued/);
});

test("the totals count the marks on the axis, and a log that is far behind says where it ends", async () => {
  const lag = await record("load=0.2", "350.crash.2_650.restart.2", 900);
  const svg = await lag.posterOf("clients", "sessions");
  const totals = wordsOf(svg).matchAll(/(\d+) (?:write|read|expected error)/g);
  const sum = [...totals].reduce((sum, [, count]) => sum + Number(count), 0);
  assert.equal(/<path d="([^"]*)"[^>]*class="replies"/.exec(svg)[1].split("M").length - 1, sum);
  const restart = toldIn(lag, "cluster").findIndex((sentence) => sentence.startsWith("R2 restarted"));
  assert.match(wordsOf(await lag.stepOf("cluster", "", restart + 1)), /log ends at op \d+/);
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
  const code = figureCode("element", { address, page: "/vsr/", image: "a.svg", caption: sentences[0], markdown });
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
