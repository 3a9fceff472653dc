/**
 * Records the README's clip from the built page, and writes the recorded run into the README.
 *
 * Usage: node web/tools/readme/record.mjs
 */

import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { openSite } from "../../e2e/harness.mjs";
import { Person } from "../../e2e/person.mjs";
import { Recorder } from "./recorder.mjs";

/** @import { Site } from "../../e2e/harness.mjs" */

const README = new URL("../../../README.md", import.meta.url);
const CLIP = new URL("../../../docs/clip.gif", import.meta.url);
/** The smallest window in which the page has its whole layout, so that its text is readable in a README. */
const SIZE = { width: 1120, height: 720 };
/** Free play's own settings. */
const RUN = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
/** By now the logs have entries, so the first frame works as a still. */
const START_TICK = 100;
/** Where the pointer covers nothing. */
const REST = { x: 900, y: 686 };
/** Far enough from the other replicas to isolate R0. */
const AWAY = { x: 290, y: 140 };

/** @param {Person} person */
async function record(person) {
  await person.open(`${RUN}&at=${START_TICK}`);
  await person.page.clock.runFor(1000);
  await person.button("Play").click();
  await person.page.clock.runFor(100);
  const recorder = new Recorder(person, REST);
  await recorder.capture(800);

  await recorder.drag(person.replica(0), AWAY);
  await recorder.glideTo(REST);
  await recorder.watchUntil(person.replica(1, "primary, view 1"));
  await recorder.watch(7500);
  recorder.hold(1000);

  await recorder.press(person.button("Heal"));
  await recorder.glideTo(REST);
  await recorder.watchUntil(person.replica(0, "backup, view 1"));
  await recorder.watch(4500);
  recorder.hold(3000);
  return recorder.frames;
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
  const fragment = `${RUN}&act=${acts.join("_")}&at=${START_TICK}`;
  const readme = await readFile(README, "utf8");
  await writeFile(README, readme.replace(/^v=1\S+/m, fragment));
  const seconds = frames.reduce((sum, { ms }) => sum + ms, 0) / 1000;
  console.log(`docs/clip.gif: ${seconds} s, ${Math.ceil(gif.length / 1024)} KiB\nREADME.md: ${fragment}`);
} finally {
  await site.close();
}
