/** The drawing of a card that has a `Subject:` shows that subject, at every size. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { focusOf } from "../../pure/logs/brief.js";
import { logsPicture } from "../../pure/logs/picture.js";
import { readLogs, sourceOf } from "../../pure/logs/read.js";
import { detailedPictureOf, pictureOf } from "../../pure/share/picture.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { withAnswer } from "../../pure/story/alternatives.js";
import { cueAt } from "../../pure/story/playback.js";
import { cuedTable } from "../../pure/table/choice.js";
import { playToCard, sceneOf } from "../../tools/previews/story-picture.mjs";
import { dist } from "../../tools/server.mjs";
import { builtInStories, storyParser } from "../../tools/story-files.mjs";
import { inspect } from "./covered.mjs";
import { SIZES, start } from "./scenes.mjs";

/** What a phone leaves for the drawing above a decision's panel. */
const SMALL = { width: 390, height: 240 };
const stories = await builtInStories(dist);

/** @returns the scene of each card */
function play(story) {
  const run = start(story.given ? `${story.link}&act=${story.given.join("_")}` : story.link);
  run.set_card_stops(story.stops);
  const scenes = story.cards.map(({ title }, index) => {
    const narration = playToCard(run, story, index + 1);
    const { frame, still } = sceneOf(run, narration);
    const choice = cuedTable(story.cues, { step: "card", told: { number: index + 1 } });
    const focus = focusOf(narration.cue);
    const logs = choice?.mode && focus.isBrief && readLogs(sourceOf(run), frame, choice, focus);
    const draw = (size) => {
      if (logs) return logsPicture(logs, { ...size, colours: PALETTES.light });
      return detailedPictureOf(frame, still, { ...size, look: "light" });
    };
    return { title, frame, still, draw, words: inspect(draw(SMALL), SMALL).labels.join(" ") };
  });
  run.free();
  return scenes;
}

function playAnswers(story) {
  const right = play(story);
  const ticks = [0, ...right.map(({ frame }) => frame.tick)];
  const wrong = (story.alternatives ?? []).flatMap((each) => play(withAnswer(story, each, ticks)).slice(each.card));
  return { right, wrong, decision: right[story.alternatives?.[0]?.card - 1] };
}

const focused = stories.filter((story) => story.cards.some((_, index) => cueAt(story, index + 1)));
const played = Object.fromEntries(focused.map((story) => [story.name, playAnswers(story)]));
const wordsOf = (scenes) => scenes.map(({ words }) => words).join("\n");

test("no label is covered or clipped, and every card has a poster", () => {
  const faults = [];
  for (const [name, { right, wrong }] of Object.entries(played)) {
    for (const { title, still, draw } of [...right, ...wrong].filter((scene) => scene.still.focus)) {
      for (const size of [SMALL, ...Object.values(SIZES)]) {
        const where = `${name}, "${title}", ${size.width} × ${size.height}`;
        faults.push(...inspect(draw(size), size).faults.map((fault) => `${where}: ${fault}`));
      }
      assert.doesNotMatch(pictureOf(readStill(codeOf(still)), { ...SIZES.embed, look: "dark" }), /NaN|undefined/);
    }
  }
  assert.deepEqual(faults, []);
});

test("a decision shows the reader's replica, and only the logs that it knows", () => {
  const { still, words } = played["two-logs"].decision;
  const logs = still.focus.logs.map(({ tiles }) => tiles.map(({ word }) => word).join());
  assert.deepEqual(logs, ["pear,lime", "?,?", "plum,"]);
  assert.equal(still.focus.you, 2);
  assert.match(words, /\byou\b.*log report “pear”,? “lime”/);
  assert.doesNotMatch(words, /acknowledged|acked/);
  assert.equal(played["pull-the-plug"].decision.still.focus.you, undefined);
});

test("a phone shows what was struck out, and what a client read", () => {
  assert.match(wordsOf(played["two-logs"].right), /pear lime truncated/);
  assert.match(wordsOf(played["two-logs"].wrong), /“plum” missing.*plum lost/);
  assert.match(wordsOf(played["retried-payment"].wrong), /read: “rent”, “rent”/);
  assert.match(wordsOf(played["when-to-ack"].wrong), /read: empty/);
  const isHarmed = ({ still }) => still.focus?.clients.some(({ reports }) => reports.some(({ isHarm }) => isHarm));
  for (const name of ["two-logs", "retried-payment", "quick-read", "same-length", "rolling-restart"]) {
    assert.deepEqual([played[name].right.some(isHarmed), played[name].wrong.some(isHarmed)], [false, true], name);
  }
});

test("a named message is held, then arrives, and is refused", () => {
  const { right, decision } = played["late-prepare"];
  const fates = right.flatMap(({ still }) => still.focus.arrows.map(({ fate }) => fate));
  assert.deepEqual([...new Set(fates)], ["held", "", "refused"]);
  assert.match(decision.words, /Prepare “kale”,? view 0/);
});

test("the page cache, damage, nacks and a repair's window have words", () => {
  assert.match(wordsOf(played["pull-the-plug"].right), /plum empty.*page cache/);
  assert.match(wordsOf(played["unreadable-entry"].right), /damaged.*abstain.*1 of 2 nacks/s);
  assert.match(wordsOf(played["rolling-restart"].wrong), /one reply holds 4 ops/);
});

test("a user's word stays text, and a timer can be the subject, in a cluster of any size", async () => {
  const { read } = await storyParser(dist);
  for (const replicas of [3, 5, 9]) {
    const lines = [
      "# Markup\n\nA summary.",
      `Settings: \`replicas=${replicas}&load=0&delay-min=2&delay-mean=2\``,
      "## Sent\n\n    0.send.c0.hex.3c623e\n\nWait: r0-head-2\n\nSubject: R0, R1, C0, op 2, Prepare",
      "## No heartbeat arrives\n\n    100.crash.0\n\nWait: 200 ticks\n\nSubject: R1",
    ];
    const [sent, silent] = play(read(lines.join("\n\n")));
    for (const size of [SMALL, ...Object.values(SIZES)]) {
      assert.doesNotMatch(sent.draw(size), /<b>|NaN|undefined/);
      assert.deepEqual(inspect(sent.draw(size), size).faults, []);
    }
    assert.match(sent.draw(SIZES.desktop), /“&#60;b&#62;”/);
    assert.match(silent.still.decision.label, /^no heartbeat for 2\.\d s$/);
  }
});
