/**
 * Records the README's clip from the built page, and writes the recorded run into the README.
 *
 * Usage: node web/tools/readme/record.mjs
 */

import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { centreOf, Editing, FREE_PLAY } from "../../e2e/free-play/editing.mjs";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { Recorder } from "./recorder.mjs";

/** @import { Site } from "../../e2e/harness.mjs" */

const README = new URL("../../../README.md", import.meta.url);
const CLIP = new URL("../../../docs/clip.gif", import.meta.url);
/** The smallest window in which the page has its whole layout, so that its text is readable in a README. */
const SIZE = { width: 1120, height: 720 };
/** By now the logs have entries, so the first frame works as a still. */
const START_TICK = 100;
/** Where the pointer covers nothing. */
const REST = { x: 900, y: 686 };
/** Far enough from the other replicas to isolate R0. */
const AWAY = { x: 290, y: 140 };
/** The partition's lengths at which the drag rests, in ticks. The last avoids the view change, and yet costs a longer wait. */
const LENGTHS = [150, 420];

/** @param {Person} person */
async function record(person) {
  await person.open(`${FREE_PLAY}&at=${START_TICK}`);
  await person.page.clock.runFor(1000);
  await person.button("Play").click();
  await person.page.clock.runFor(100);
  const recorder = new Recorder(person, REST);
  await recorder.capture(800);

  await recorder.drag(person.replica(0), [AWAY], 700);
  await recorder.glideTo(REST);
  await recorder.watchUntil(person.replica(1, "primary, view 1"));
  await recorder.watch(4800);
  recorder.hold(1000);

  await recorder.press(person.button("Heal"));
  await recorder.glideTo(REST);
  await recorder.watchUntil(person.replica(0, "backup, view 1"));
  await recorder.watch(3000);
  recorder.hold(700);

  await resizePartition(person, recorder);
  await recorder.glideTo(REST);
  recorder.hold(3000);
  return recorder.frames;
}

/** @param {Person} person @param {Recorder} recorder */
async function resizePartition(person, recorder) {
  const editing = new Editing(person);
  const [from, until] = (await person.place()).acts.map((act) => Number.parseInt(act, 10));
  const onBand = (/** @type {number} */ tick) => editing.pointAt(tick, 0, "band");
  await recorder.press(await onBand((from + until) / 2));
  recorder.hold(1200);

  const [grip, end] = [await centreOf(editing.grip("End of")), await onBand(until)];
  const ends = await Promise.all(LENGTHS.map((length) => onBand(from + length)));
  const stops = ends.map(({ x }) => ({ x: grip.x + x - end.x, y: grip.y }));
  await recorder.drag(grip, stops, 1600);
}

/** @param {Site} site @param {Recorder["frames"]} frames @returns {Promise<Uint8Array>} */
async function encode(site, frames) {
  const entryPoints = [fileURLToPath(new URL("encode.mjs", import.meta.url))];
  const { outputFiles } = await build({ entryPoints, bundle: true, globalName: "encoder", write: false });
  const { page } = await site.open();
  await page.addScriptTag({ content: outputFiles[0].text });
  return page.evaluate((args) => /** @type {any} */ (window).encoder.encode(...args), [frames, SIZE]);
}

const site = await openSite();
try {
  const person = await Person.clocked(site, { viewport: SIZE });
  const frames = await record(person);
  const { acts } = await person.place();
  await person.close();
  const gif = await encode(site, frames);
  await writeFile(CLIP, gif);
  const fragment = `${FREE_PLAY}&act=${acts.join("_")}&at=${START_TICK}`;
  const readme = await readFile(README, "utf8");
  await writeFile(README, readme.replace(/^v=1\S+/m, fragment));
  const seconds = frames.reduce((sum, { ms }) => sum + ms, 0) / 1000;
  console.log(`docs/clip.gif: ${seconds} s, ${Math.ceil(gif.length / 1024)} KiB\nREADME.md: ${fragment}`);
} finally {
  await site.close();
}
