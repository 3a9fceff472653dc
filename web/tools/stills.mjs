/** Generates the poster of each built-in story with the engine that was just built, so that an embed can show it before Play. */

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { comparisonOf } from "../pure/comparison.js";
import { PICTURES, painterOf, readPicture, recentScene } from "../pure/share/pictures.js";
import { pictureCoder, posterCode, SKETCH_LENGTH_MAX } from "../pure/share/poster-code.js";
import { codeOf } from "../pure/share/still-code.js";
import { outlineOf } from "../pure/share/story-embed.js";
import { AUTOMATIC, cuedTable, TABLE_MODES } from "../pure/table/choice.js";
import { ASSETS, hashOf, writeAsset } from "./site/assets.mjs";
import { cached } from "./site/cache.mjs";
import { cardHeights } from "./previews/card-height.mjs";
import { loadEngine, playToCard, sceneOf } from "./previews/story-picture.mjs";
import { builtInChallenges, builtInStories } from "./story-files.mjs";
import { replayPicture, sourceOf } from "../sim/pictures.js";

/** @import { PictureName } from "../pure/share/pictures.js" */

/** @type {PictureName[]} */
const SKETCHED = ["logs", "clients", "charts", "messages", "executor"];

/** @param {string} folder the built site @returns {Promise<typeof STILLS>} */
export async function writeStills(folder) {
  const { files, all } = await cached({ name: "stills", folder, module: import.meta.url }, () => drawStills(folder));
  const posters = `stills-${hashOf(JSON.stringify(files))}`;
  await mkdir(join(folder, ASSETS, posters), { recursive: true });
  for (const [name, value] of Object.entries(files)) await writeFile(join(folder, ASSETS, posters, `${name}.json`), JSON.stringify(value));
  return { posters, thumbnails: await writeAsset(folder, "thumbnails.json", JSON.stringify(all)) };
}

/** @param {string} folder */
async function drawStills(folder) {
  const Playground = await loadEngine(folder);
  /** By file name. @type {Record<string, object>} */
  const files = {};
  /** @type {Record<string, string>} */
  const all = {};
  for (const story of await builtInStories(folder)) {
    const { name, link, rules, cues, stops } = story;
    const run = new Playground(link);
    run.set_card_stops(stops);
    // Play starts from the poster's tick, so the poster shows the first card.
    const narration = playToCard(run, story, 1);
    const tick = run.tick();
    const other = new Playground(comparisonOf(link, "", rules)?.other ?? link);
    other.advance_ticks(tick);
    const still = clusterCode(run, narration);
    const source = sourceOf(run);
    const frame = source.frame();
    const cued = cuedTable(cues, { step: "card", told: { number: 1 } });
    /** @type {(view: PictureName, choice?: typeof cued) => string} */
    const sketch = (view, choice = cued) => {
      const scene = { ...recentScene(view, tick), choice };
      const replay = PICTURES[view].advances && new Playground(link);
      const data = replay ? replayPicture(replay, view, scene) : readPicture(view, scene, source, frame);
      const code = pictureCoder(view, painterOf(view, scene, [data]));
      return posterCode("", { [view]: code(SKETCH_LENGTH_MAX) });
    };
    // One for each view, and for each `table` attribute.
    const views = Object.fromEntries([
      ["compare", posterCode("", { compare: clusterCode(other, narration) })],
      ...SKETCHED.map((view) => [view, sketch(view)]),
      ...TABLE_MODES.map((mode) => [`logs-${mode.slice(0, 4)}`, sketch("logs", { ...AUTOMATIC, mode })]),
    ]);
    // The library shows the second card: the first only sets the scene.
    all[name] = clusterCode(run, playToCard(run, story, 2));
    run.free();
    other.free();
    files[name] = { ...outlineOf(story, 1), cardHeights: cardHeights(story), still, tick, views };
  }
  // A challenge has no poster of its own, but an embed checks its id and shows its title.
  files.challenges = Object.fromEntries((await builtInChallenges(folder)).map((each) => [each.name, outlineOf(each)]));
  return { files, all };
}

/** @param {import("../pure/types.js").Playground} run @param {ReturnType<typeof playToCard>} narration */
const clusterCode = (run, narration) => codeOf(sceneOf(run, narration).still);
