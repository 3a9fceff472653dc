/** A small tile drops decoration before meaning: only a long word of the visitor's is ever shortened. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { freePlayLink } from "../../pure/new-run.js";
import { captionedStill, detailedPictureOf } from "../../pure/share/picture.js";
import { drawEntry } from "../../pure/stage/draw-log.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { inspect } from "./covered.mjs";
import { SIZES, sceneAt } from "./scenes.mjs";

const SMALL = [SIZES.phone, SIZES.embed, { width: 375, height: 200 }, { width: 375, height: 140 }, { width: 320, height: 260 }];

/** @returns {string[][]} the labels at each size, before and after the word is committed without R1 */
function labelsWith(word) {
  return [3, 5, 9].flatMap((replicas) =>
    [125, 400].flatMap((tick) => {
      const { frame } = sceneAt(`${freePlayLink(211)}&replicas=${replicas}&act=100.mute.0-1_120.send.c0.${word}`, tick);
      const still = captionedStill(frame, [], tick, { marks: null });
      return SMALL.map((size) => inspect(detailedPictureOf(frame, still, { ...size, look: "light" }), size).labels);
    }),
  );
}

test("a word of ordinary length is whole at every size", () => {
  for (const word of ["milk", "banana"]) {
    const labels = labelsWith(word).flat();
    assert.ok(labels.filter((label) => label === `no “${word}”` || label === `no ${word}`).length > 20, word);
    assert.deepEqual([...new Set(labels.filter((label) => /\S…/.test(label)))], []);
  }
});

test("a tile that lacks a long word says so in whole words", () => {
  const labels = labelsWith("strawberries").flat();
  assert.ok(labels.includes("missing"));
  assert.deepEqual([...new Set(labels.filter((label) => /^no .*…/.test(label)))], []);
});

test("the smallest tile keeps the mark that tells two entries apart, and the check mark of a shortened word", () => {
  const size = { width: 42, height: 15 };
  const labelOf = (word, state) => {
    const markup = drawEntry({ state, hue: 0, isDamaged: false }, size, PALETTES.light, { op: 9, tile: { word, status: "" } });
    return inspect(markup, size).labels.join();
  };
  assert.match(labelOf("op 129 (C3)", "known"), /^op 129 \(?C3/);
  assert.match(labelOf("handover", "done"), /^handover/);
  assert.match(labelOf("strawberries and cream", "done"), /^straw.*… ✓$/);
});
