/** Records a sequence of SVG images as a short video, with `MediaRecorder`. */

import { drawOn } from "./picture-files.js";

const FRAMES_PER_SECOND = 15;
const BITS_PER_SECOND = 4_000_000;
/** Video formats in order of preference. */
const FORMATS = [
  { type: "video/webm", ending: "webm" },
  { type: "video/mp4", ending: "mp4" },
];

/** @returns {{ type: string, ending: string } | null} the first supported format; null if the browser cannot record video */
export function videoFormat() {
  if (typeof MediaRecorder === "undefined" || !("captureStream" in HTMLCanvasElement.prototype)) return null;
  return FORMATS.find(({ type }) => MediaRecorder.isTypeSupported(type)) ?? null;
}

/**
 * @param {object} video
 * @param {string} video.type
 * @param {number} video.seconds
 * @param {() => { svg: string, width: number, height: number } | null} video.next returns the current image, or null to stop recording
 * @returns {Promise<Blob>}
 */
export async function recordVideo({ type, seconds, next }) {
  const first = next();
  if (!first) throw new Error("There is nothing to record.");
  const canvas = document.createElement("canvas");
  canvas.width = first.width;
  canvas.height = first.height;
  await drawOn(canvas, first);
  const recorder = new MediaRecorder(canvas.captureStream(FRAMES_PER_SECOND), { mimeType: type, videoBitsPerSecond: BITS_PER_SECOND });
  /** @type {Blob[]} */
  const parts = [];
  recorder.addEventListener("dataavailable", ({ data }) => parts.push(data));
  const ended = new Promise((resolve) => {
    for (const type of ["stop", "error"]) recorder.addEventListener(type, resolve);
  });
  let hasFailed = false;
  recorder.addEventListener("error", () => (hasFailed = true));
  recorder.start();
  const end = performance.now() + seconds * 1000;
  for (let due = performance.now(); due < end && recorder.state !== "inactive"; due += 1000 / FRAMES_PER_SECOND) {
    await new Promise((resolve) => setTimeout(resolve, due - performance.now()));
    const picture = next();
    if (!picture) break;
    await drawOn(canvas, picture);
  }
  recorder.stop();
  await ended;
  const video = new Blob(parts, { type });
  // Some encoders fail without an error event.
  if (hasFailed || video.size === 0) throw new Error("The browser could not encode the video. Save an image, or try another browser.");
  return video;
}
