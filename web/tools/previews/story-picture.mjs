/** Draws a built-in story at one of its cards, as the page does, for link previews and the loading screen. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { captionedStill, detailedPictureOf, pictureText } from "../../pure/share/picture.js";
import { cardsOf } from "../../pure/story/playback.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";
import { glueUrl } from "../glue.mjs";

const TICKS_MAX = 20_000;

/** @typedef {new (link: string) => import("../../pure/types.js").Playground} Engine */

/** @param {string} folder the built site @returns {Promise<Engine>} a new instance */
export async function loadEngine(folder) {
  const glue = await import(glueUrl(folder));
  glue.initSync({ module: await readFile(join(folder, "sim-wasm_bg.wasm")) });
  return glue.Playground;
}

/**
 * @param {Engine} Playground
 * @param {import("../../pure/types.js").Telling} story
 * @param {number} wanted the card's number; 0 is the cover. A shorter story shows its last
 * @returns {{ alt: string, draw: (form: Parameters<typeof detailedPictureOf>[2]) => string }}
 */
export function drawStory(Playground, story, wanted) {
  const card = Math.min(wanted, story.cards.length);
  const run = new Playground(story.link);
  run.set_card_stops(story.stops);
  while (run.tick() < TICKS_MAX && run.cards_reached() < card) run.advance_ticks(1);
  const frame = /** @type {import("../../pure/types.js").Frame} */ (withCacheFaults(run.frame()));
  const { title, text } = cardsOf(story)[card];
  const still = captionedStill(frame, packetsOf(run.packets(), frame.groups), frame.tick, { sentence: `${title}. ${text}` });
  run.free();
  return { alt: pictureText(still), draw: (form) => detailedPictureOf(frame, still, form) };
}
