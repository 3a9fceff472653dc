/** The range and the shots of a clip, against the real engine and without a browser. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { QUICK } from "../../e2e/person.mjs";
import { actsOf, tickOf } from "../../pure/link.js";
import { logsPicture } from "../../pure/logs/picture.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { cardsOf, countWords } from "../../pure/story/playback.js";
import { replayRun, startRun } from "../../sim/replay.js";
import { byCaption, lengthOf } from "../../state/clip/captions.js";
import { storyClip } from "../../state/clip/choices.js";
import { suggestRange } from "../../state/clip/range.js";
import { CLIP_MS_MAX, storyboardOf } from "../../state/clip/storyboard.js";
import { addTimeline } from "../../state/clip/timeline.js";
import { playAhead, StoryLookahead } from "../../state/story/lookahead.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories, storyParser } from "../../tools/story-files.mjs";
import "../sim/node-engine.mjs";

const FORM = { width: 700, height: 200, colours: PALETTES.light };
const always = () => true;
const stories = await builtInStories(dist);

/** Three words a second. */
function assertReadable(shots) {
  for (const group of byCaption(shots)) {
    const { title, text } = group[0].caption;
    assert.ok(lengthOf(group) >= Math.min(20, countWords(`${title} ${text}`) / 3) * 1000 - 1, `${lengthOf(group)} ms for: ${title} ${text}`);
  }
}

/** The clip of a whole story, given as its id or parsed. */
async function wholeStory(story, acts = []) {
  const telling = stories.find(({ name }) => name === story) ?? story;
  const lookahead = new StoryLookahead(playAhead, () => {});
  await lookahead.findCards(telling.link, telling);
  const { ticks, quietUntil } = lookahead;
  const { run, range } = await storyClip({ telling, ticks, quietUntil }, { link: telling.link, group: null, acts }, always);
  const { shots } = await storyboardOf(run, range, always);
  assertReadable(shots);
  const starts = byCaption(shots).map(([shot]) => shot);
  return { telling, ticks, shots, starts, titles: starts.map(({ caption }) => caption.title) };
}

/** The suggested clip of a run that is shown at `tick`. */
async function suggested(settings, tick, group) {
  const link = `v=1&${settings}`;
  const sim = await startRun(link);
  sim.advanceTicks(tick);
  const frame = sim.frame();
  const run = { link, group: group ?? frame.group };
  const actions = actsOf(link).map(tickOf);
  const range = await suggestRange(run, { tick, faults: sim.faultHistory(0), actions, violation: frame.violations[0]?.tick }, always, replayRun);
  const { shots } = await storyboardOf(run, range, always);
  assertReadable(shots);
  return { range, shots };
}

/** Each title, with how long it is shown. */
function titlesOf(shots) {
  const titles = new Map();
  for (const { caption, ms } of shots) if (caption.title) titles.set(caption.title, (titles.get(caption.title) ?? 0) + ms);
  return titles;
}

test("a failover shows the fault and every phase for long enough to read, wherever the run was paused", async () => {
  for (const [settings, tick, fault, group] of [
    ["act=200.crash.0", 200, /^R0 crashed/],
    [`${QUICK}&replicas=9&act=200.crash.0`, 5000, /^R0 crashed/],
    [`${QUICK}&replicas=5&act=200.cut.0-1234`, 210, /^Partition R0 from R1, R2, R3 and R4/],
    [`${QUICK}&partitions=3&act=200.pause.0`, 210, /^Pause R0/, "g2"],
  ]) {
    const { range, shots } = await suggested(settings, tick, group);
    assert.equal(range.ending, "commit", settings);
    assert.deepEqual([shots[0].frame.tick, shots.at(-1).frame.tick], [192, range.to]);
    const titles = titlesOf(shots);
    const [title, first, ...phases] = titles.keys();
    assert.match(title, /^Viewstamped Replication with \d replicas$/);
    assert.match(first, fault);
    assert.deepEqual(phases.slice(0, 6), ["Timeout", "Votes", "DoViewChange", "Merge", "StartView", "First commit"], settings);
    for (const [title, ms] of titles) assert.ok(ms >= 1500, `${settings}: ${title} for ${ms} ms`);
    assert.ok(shots.every(({ frame }) => frame.group === (group ?? "g0")));
  }
});

test("one failover takes at most 20 s, however long the run is, unless detailed captions are asked for", async () => {
  const free = "seed=211&load=0.1&retry=50&ordered=yes";
  for (const [settings, tick] of [
    ["act=200.crash.0", 1500],
    ["act=200.crash.0", 6000],
    ["replicas=5&act=200.cut.0-1234", 300],
  ]) {
    const { shots } = await suggested(`${free}&${settings}`, tick);
    assert.ok(lengthOf(shots) <= 20_000, `${settings}: ${lengthOf(shots)} ms`);
    assert.equal(shots.at(-1).caption.text, "R1 committed in view 1.");
  }
  const run = { link: `v=1&${free}&act=200.crash.0`, group: null, isDetailed: true };
  const { shots } = await storyboardOf(run, { from: 680, to: 720 }, always);
  assertReadable(shots);
  assert.ok(shots.some(({ caption }) => caption.text.includes("a view change needs 2 logs")));
});

test("without a recovery to wait for, the last shot says what happened instead", async () => {
  for (const [settings, tick, ending, last] of [
    [QUICK, 500, "no-fault", /R0 is the primary of view 0/],
    [`${QUICK}&act=200.crash.2`, 210, "unaffected", /R0 still has a quorum/],
    ["load=0&act=200.crash.0", 210, "quorum", /quorum in view 1/],
    [`${QUICK}&act=200.crash.0_200.crash.1`, 210, "stall", /No quorum/],
    [`${QUICK}&act=200.crash.0_200.crash.1_3500.restart.1`, 4000, "commit", /view \d/],
    ["story=a1&mutations=M06", 1640, "violation", /acknowledged and then lost/],
    ["story=a1&mutations=M06", 700, "violation", /acknowledged and then lost/],
  ]) {
    const { range, shots } = await suggested(settings, tick);
    assert.equal(range.ending, ending, settings);
    assert.match(shots.at(-1).caption.text, last, settings);
  }
});

test("the range covers the visitor's actions and their effects, as far as they fit into a clip", async () => {
  const free = "seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
  for (const [acts, tick, from, words] of [
    ["50.cut.0c0-12_70.send.c0.milk_700.heal", 1500, 42, [/Partition/, /“milk”/, /[Hh]eal/]],
    ["100.send.c0.milk_400.crash.0_1200.restart.0", 1200, 92, [/“milk”/, /R0 crashed/, /R0 restarted/]],
    ["100.send.c0.milk", 3000, 92, [/“milk”/]],
    ["100.crash.2_200.restart.2_4100.crash.0_4800.restart.0_4900.crash.1_5000.restart.1", 5000, 4092, [/R0 crashed/, /R1 restarted/]],
  ]) {
    const { range, shots } = await suggested(`${free}&act=${acts}`, tick);
    assert.equal(range.from, from, acts);
    const captions = shots.map(({ caption }) => `${caption.title} ${caption.text}`).join("\n");
    for (const pattern of words) assert.match(captions, pattern, acts);
  }
});

test("among random faults, the range starts at the visitor's own", async () => {
  const { range } = await suggested(`${QUICK}&crash=0.01&restart=0.1&act=100.pause.1_120.resume.1`, 1000);
  assert.equal(range.from, 92);
});

test("a slow machine gets the same shots", async (context) => {
  const plan = async () => (await suggested("act=200.crash.0", 200)).shots.map(({ ms, now, frame, caption }) => [ms, now, frame.hash, caption]);
  const quick = await plan();
  let now = 0;
  context.mock.method(performance, "now", () => (now += 50));
  assert.deepEqual(await plan(), quick);
});

test("the longest story fits into a clip, with every card up to its tick and no other caption but its quiz's answer", async () => {
  const { telling, ticks, starts, shots } = await wholeStory("iggy4433");
  const ends = byCaption(shots).map((group) => group.at(-1));
  const answer = starts.findIndex(({ caption }) => caption.title === "Answer");
  assert.match(starts[answer - 1].caption.text, /\n\(A\)\sAt op 5.* \(B\)\sAt op 1/);
  assert.match(starts[answer].caption.text, /^\(B\)\sAt op 1, the first not executed$/);
  assert.deepEqual(
    ends.filter((_, index) => index !== answer).map(({ frame, caption }) => [frame.tick, caption.title]),
    cardsOf(telling).map(({ title }, index) => [ticks[index], title]),
  );
});

test("the opening's clip answers its question within 45 s, with the visitor's actions if there are any", async (context) => {
  const start = ["Can a crash lose your write?", "You write “hi”", "Two of three is enough", "Crash R0: is “hi” lost?"];
  const { titles, shots } = await wholeStory("rescue");
  assert.deepEqual(titles, [...start, "R0 is down", "R1 must first hear from a majority", "R2 is in both majorities", "It survived"]);
  context.diagnostic(byCaption(shots).map(lengthOf).join(" + "));
  assert.ok(lengthOf(shots) <= 45_000, `${lengthOf(shots)} ms`);
  const lost = await wholeStory("rescue", ["28.crash.0", "28.crash.2", "30.wipe.0", "32.wipe.2"]);
  assert.deepEqual([lost.titles.slice(0, 5), lost.titles.at(-1)], [[...start, "Stalled, but not lost"], "You lost it"]);
});

test("a walkthrough's clip presses the button of every step", async () => {
  const { titles } = await wholeStory("clog-it");
  assert.ok(titles.includes("The late messages are refused"));
  assert.equal(titles.at(-1), "Late messages did no harm");
});

test("a clip answers a card in the middle of a story, and goes on without that action", async () => {
  const cards = "## Ask\n\n    20.send.c0.hi\n\n[Crash](crash.2)\n\nWait: reader\n\n### Down\n\nOutcome: r2-down\n\n## Later\n\n    60.expect-r2-up\n";
  const { titles, starts } = await wholeStory((await storyParser(dist)).read(`# Title\n\nA summary.\n\n${cards}`));
  assert.deepEqual(titles, ["Title", "Ask", "Down", "Back to the story", "Later"]);
  assert.deepEqual(
    starts.map(({ frame }) => frame.replicas[2].up),
    [true, true, false, true, true],
  );
});

test("a card's shots have the picture that it asks for", async () => {
  const logsAt = ({ shots }, title) => shots.findLast(({ caption }) => caption.title.startsWith(title)).logs;
  const raft = await wholeStory("raft");
  assert.equal(logsAt(raft, "Difference 1"), null, "the drawing has the logs");
  const words = logsPicture(logsAt(raft, "Difference 4"), FORM).replace(/(<.*?>)+/g, "|");
  assert.match(words, /nack\|R1.*abstain.*nack\|R3.*New log.*\|waiting\|/);
  const iggy = await wholeStory("iggy4433");
  assert.match(logsPicture(logsAt(iggy, "R0 fetches"), FORM), />op 4<.*>op 5</);
  assert.ok((await wholeStory("a24")).shots.some(({ logs }) => logs?.disks?.length === 3));
});

test("a clip has the chosen picture, and each level of the timeline up to the shot's tick", async () => {
  const run = { link: "v=1&seed=4&act=200.crash.0", group: "g0", picture: { mode: "disk", view: null, ops: null } };
  const range = { from: 690, to: 724 };
  const { shots } = await storyboardOf(run, range, always);
  assert.ok(shots.every(({ logs, hidesCluster }) => hidesCluster && logs.mode === "disk"));
  const merged = 710;
  const levels = { clients: /view change/, messages: /2 of 2 logs/, executor: /chooses the log/ };
  for (const [level, words] of Object.entries(levels)) {
    await addTimeline(shots, level, { run, range }, always, replayRun);
    const drawnAt = (at) => shots.find(({ frame }) => frame.tick >= at).timeline(FORM);
    assert.doesNotMatch(drawnAt(range.from), words);
    assert.match(drawnAt(merged), words);
    assert.doesNotMatch(drawnAt(merged), /<(?!\/|(g|rect|circle|path|text)\b)/, "a canvas can paint it");
  }
});

test("a range that is too long comes with an end that fits", async () => {
  const run = { link: `v=1&${QUICK}&crash=0.005&restart=0.05`, group: null };
  const { fitsUntil, shots } = await storyboardOf(run, { from: 0, to: 90_000 }, always);
  assert.equal(shots, undefined);
  const ms = lengthOf((await storyboardOf(run, { from: 0, to: fitsUntil }, always)).shots);
  assert.ok(ms > 0.8 * CLIP_MS_MAX && ms <= CLIP_MS_MAX, `${ms} ms`);
});

test("the clip of a run that loses its write ends with the loss, and promises nothing after the damage", async () => {
  const each = (act) => [0, 1, 2].map((id) => act.replace("#", id));
  const acts = ["28.crash.0", "100.crash.1", "100.crash.2", ...each("101.corrupt.#.op2.prepare"), ...each("110.restart.#")];
  const { shots, titles } = await wholeStory("rescue", acts);
  assert.equal(titles.at(-1), "You lost it");
  assert.equal(shots.at(-1).frame.lost_ops, 1);
  for (const { frame, caption } of shots) assert.ok(frame.tick <= 101 || !/always has it/.test(caption.text), caption.text);
});

test("a clip shows a decision for long enough to read it, and not before its quiz is answered", async () => {
  const { shots } = await wholeStory("m14");
  const refusals = shots.filter(({ decision }) => decision?.label.includes("view 0 is older"));
  const titles = refusals.map(({ caption }) => caption.title).filter((title) => title !== "Answer");
  assert.equal(titles[0], "R2 ignores the Prepare");
  // The quiz of a39 asks for the tally that R0 has at that tick.
  const withQuizzes = [...shots, ...(await wholeStory("a39")).shots];
  assert.ok(withQuizzes.every(({ caption, decision }) => !(caption.isQuiz && decision)));
  let shownMs = 0;
  for (const [index, { decision, ms }] of shots.entries()) {
    shownMs += ms;
    if (decision?.key === shots[index + 1]?.decision?.key) continue;
    assert.ok(!decision || shownMs >= 1200, `${decision?.label} for ${shownMs} ms`);
    shownMs = 0;
  }
});

test("a clip rests on each stage of the own client's write, under load", async () => {
  const settings = "seed=211&load=0.1&retry=50&ordered=yes&clients=2&own-client=yes";
  const link = `v=1&${settings}&act=100.cut.0c0-12_120.send.c0.hi_800.heal`;
  const { shots } = await storyboardOf({ link, group: null }, { from: 110, to: 960 }, always);
  for (const stage of ["stored", "truncated", "retried", "acknowledged"]) {
    const { tick } = shots.find(({ frame }) => frame.data.writes[0]?.stage === stage).frame;
    assert.ok(lengthOf(shots.filter(({ frame }) => frame.tick === tick)) >= 800, stage);
  }
});
