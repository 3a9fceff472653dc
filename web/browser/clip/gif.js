/** Encodes a clip as a looping GIF. */

import { inSlices } from "../../sim/replay.js";
import { Camera } from "./camera.js";
import { addAreas, GifWriter, paletteFor } from "./gif-writer.js";

/** @typedef {import("./camera.js").Shot} Shot */

const SIZE = { width: 720, height: 480 };
/** 10 frames a second. */
const FRAME_MS = 100;
/** How many evenly spaced frames the palette is made from, besides the cards. */
const SAMPLES = 10;

/** @type {import("./camera.js").Encoder} */
export async function encode(shots, style, isWanted, onProgress) {
  const frames = thinned(shots);
  const camera = new Camera(shots, SIZE, style);
  const palette = await paletteOf(camera, frames, style.look, isWanted);
  if (!palette) return null;
  const gif = new GifWriter(palette, SIZE);
  let done = 0;
  const isComplete = await inSlices(() => {
    camera.draw(frames[done]);
    gif.add(camera.pixels(), frames[done].ms);
    done += 1;
    onProgress(done / frames.length);
    return done === frames.length;
  }, isWanted);
  return isComplete ? { file: new Blob([gif.finish()], { type: "image/gif" }), extension: "gif" } : null;
}

/** @param {Shot[]} shots @returns {Shot[]} fewer and longer ones, of the same total length */
function thinned(shots) {
  /** @type {Shot[]} */
  const frames = [];
  for (const shot of shots) {
    const last = frames.at(-1);
    if (last && last.ms + shot.ms <= FRAME_MS) last.ms += shot.ms;
    else frames.push({ ...shot });
  }
  return frames;
}

/**
 * @param {Camera} camera
 * @param {Shot[]} frames
 * @param {import("../../pure/stage/palette.js").Look} look
 * @param {() => boolean} isWanted
 */
async function paletteOf(camera, frames, look, isWanted) {
  const stride = Math.ceil(frames.length / SAMPLES);
  const samples = frames.filter(({ ms }, index) => index % stride === 0 || ms > FRAME_MS);
  /** @type {Map<number, number>} */
  const areas = new Map();
  const isComplete = await inSlices(() => {
    const sample = samples.pop();
    if (!sample) return true;
    camera.draw(sample);
    addAreas(areas, camera.pixels());
    return false;
  }, isWanted);
  return isComplete ? paletteFor(areas, look) : null;
}
