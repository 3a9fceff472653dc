/** Draws a built-in story at one of its cards, as the page does, for posters, link previews and the loading screen. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { captionedStill, detailedPictureOf, pictureText } from "../../pure/share/picture.js";
import { marksAt } from "../../pure/story/card-marks.js";
import { cueAt } from "../../pure/story/playback.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";
import { glueUrl } from "../glue.mjs";

const TICKS_MAX = 20_000;

/** @typedef {new (link: string) => import("../../pure/types.js").Playground} Engine */
/** @typedef {Parameters<typeof captionedStill>[3]} Narration */

/** @param {string} folder the built site @returns {Promise<Engine>} a new instance */
export async function loadEngine(folder) {
  const glue = await import(glueUrl(folder));
  glue.initSync({ module: await readFile(join(folder, "sim-wasm_bg.wasm")) });
  return glue.Playground;
}

/**
 * Plays a run on to a card of its story.
 * @param {import("../../pure/types.js").Playground} run
 * @param {import("../../pure/types.js").Telling} story
 * @param {number} wanted the card's number; 0 is the cover. A shorter story stops at its last
 * @returns {Narration}
 */
export function playToCard(run, story, wanted) {
  const card = Math.min(wanted, story.cards.length);
  while (run.tick() < TICKS_MAX && run.cards_reached() < card) run.advance_ticks(1);
  return { marks: marksAt(story, card), cue: cueAt(story, card) };
}

/** @param {import("../../pure/types.js").Playground} run @param {Narration} narration */
export function sceneOf(run, narration) {
  const frame = /** @type {import("../../pure/types.js").Frame} */ (withCacheFaults(run.frame()));
  return { frame, still: captionedStill(frame, packetsOf(run.packets(), frame.groups), frame.tick, narration) };
}

/**
 * @param {Engine} Playground
 * @param {import("../../pure/types.js").Telling} story
 * @param {number} card as for `playToCard`
 * @returns {{ alt: string, draw: (form: Parameters<typeof detailedPictureOf>[2]) => string }}
 */
export function drawStory(Playground, story, card) {
  const run = new Playground(story.link);
  run.set_card_stops(story.stops);
  const { frame, still } = sceneOf(run, playToCard(run, story, card));
  run.free();
  return { alt: pictureText(still), draw: (form) => detailedPictureOf(frame, still, form) };
}
