/** A poster's code keeps what a guided frame is about, and no code can break the picture. */

import assert from "node:assert/strict";
import { pictureOf } from "../../pure/share/picture.js";
import { painterOf, recentScene } from "../../pure/share/pictures.js";
import { pictureCoder } from "../../pure/share/poster-code.js";
import { codeOf, readStill } from "../../pure/share/still-code.js";
import { replayPicture } from "../../sim/pictures.js";
import { test } from "../soak.mjs";
import { guidedSceneOf, start } from "./scenes.mjs";

const FORM = { width: 720, height: 370, look: "light" };

/** The climax of the opening, where the picture has both quorums. */
function climax() {
  const run = start("v=1&story=rescue&act=28.crash.0");
  run.advance_ticks(58);
  const { still } = guidedSceneOf(run, "R2 is in both majorities");
  run.free();
  return still;
}

test("a story's poster has the page's tiles, quorums and acknowledgement", () => {
  const still = climax();
  const read = readStill(codeOf(still));
  assert.deepEqual([read.ops, read.subject.tiles, read.clients[0].result], [still.ops, still.subject.tiles, still.clients[0].result]);
  const picture = pictureOf(read, FORM);
  for (const text of ["no “hi”", "stored “hi”", "reported to R1", "next primary", "“hi” ack"]) assert.ok(picture.includes(`>${text}`), text);
});

test("texts in a code stay text, and a damaged code is drawn or refused", () => {
  const still = climax();
  const markup = "<b>";
  still.subject.tiles = still.subject.tiles.map(() => ({ word: markup, status: markup }));
  still.subject.quorums[0].labels = [markup];
  still.clients[0].result.name = markup;
  const code = codeOf(still);
  assert.doesNotMatch(pictureOf(readStill(code), FORM), /<b>/);
  for (let index = 1; index < code.length; index += 1) {
    for (const damaged of [code.slice(0, index), ...["A", "_"].map((letter) => code.slice(0, index) + letter + code.slice(index + 1))]) {
      const read = readStill(damaged);
      if (read) assert.doesNotMatch(pictureOf(read, FORM), /<b>|NaN|undefined/, damaged);
    }
  }
});

test("the sketch of each picture has valid marks and fits its length, from an empty run to a crowded one", () => {
  const runs = { "replicas=1&load=0": 0, "replicas=9&clients=8&load=1&shards=2&faults=heavy": 400 };
  for (const view of ["clients", "charts", "messages", "executor", "logs"]) {
    for (const [settings, tick] of Object.entries(runs)) {
      const scene = recentScene(view, tick);
      const code = pictureCoder(view, painterOf(view, scene, [replayPicture(start(`v=1&${settings}`), view, scene)]));
      for (const mark of code(Infinity).split("_")) assert.match(mark, /^([lrfp][\da-z]{9}|t[\da-z]{9}.+)$/, view);
      assert.match(code(Infinity), /R0/, view);
      assert.ok(code(900).length <= 900, view);
    }
  }
});
