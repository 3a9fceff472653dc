/** Runs the built engine, and draws its moments as the page and a clip do. */

import { readFile } from "node:fs/promises";
import { withDecision } from "../../pure/decisions/choice.js";
import { detailedPictureOf } from "../../pure/share/picture.js";
import { stillOf } from "../../pure/share/still.js";
import { mentionsOf } from "../../pure/stage/mentions.js";
import { guidedStill } from "../../pure/stage/subject.js";
import { marksInText } from "../../pure/story/prose-marks.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";
import { glueUrl } from "../../tools/glue.mjs";
import { dist } from "../../tools/server.mjs";

const glue = await import(glueUrl(dist));
glue.initSync({ module: await readFile(`${dist}sim-wasm_bg.wasm`) });

/** The stage in a laptop's window, on a phone, and in an embed of 720 × 420. */
export const SIZES = { desktop: { width: 1050, height: 640 }, phone: { width: 390, height: 430 }, embed: { width: 720, height: 230 } };

/** Short timeouts, and two ticks on every link. */
export const QUICK = "retry=30&delay-min=2&delay-mean=2&heartbeat=6&heartbeat-wait=18&view-change-wait=60&vote-resend=10&prepare-resend=20&repair-retry=20";

/** @param {string} link @returns {import("../../pure/types.js").Playground} */
export const start = (link) => new glue.Playground(link);

/** @param {import("../../pure/types.js").Playground} run @param {string} sentence that the reader sees @param {number} fraction of a tick */
export function sceneOf(run, sentence = "", fraction = 0) {
  const frame = withCacheFaults(run.frame());
  const plain = stillOf(frame, packetsOf(run.packets(), frame.groups), frame.tick + fraction, {}, mentionsOf(marksInText(sentence), frame));
  const still = withDecision(frame, plain, marksInText(sentence));
  const draw = (/** @type {{ width: number, height: number, hasStrips?: boolean }} */ size) => detailedPictureOf(frame, still, { ...size, look: "light" });
  return { frame, still, draw };
}

/** Like `sceneOf`, as a story or a figure shows it. @param {import("../../pure/types.js").Playground} run */
export function guidedSceneOf(run, sentence = "", fraction = 0) {
  const frame = withCacheFaults(run.frame());
  const plain = guidedStill(frame, packetsOf(run.packets(), frame.groups), frame.tick + fraction, { marks: marksInText(sentence) });
  const still = withDecision(frame, plain, marksInText(sentence));
  return { frame, still, draw: (/** @type {{ width: number, height: number }} */ size) => detailedPictureOf(frame, still, { ...size, look: "light" }) };
}

/** @param {string} link @param {number} tick with a fraction @param {string} [sentence] */
export function sceneAt(link, tick, sentence) {
  const run = start(link);
  run.advance_ticks(Math.floor(tick));
  const scene = sceneOf(run, sentence, tick % 1);
  run.free();
  return scene;
}
