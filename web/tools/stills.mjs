/** Generates the poster of each built-in story with the engine that was just built, so that an embed can show it before Play. */

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { comparisonOf } from "../pure/comparison.js";
import { EMBEDDABLE } from "../pure/share/embed-views.js";
import { groupNameOf } from "../pure/groups.js";
import { posterCode } from "../pure/share/poster-code.js";
import { codeOf } from "../pure/share/still-code.js";
import { AUTOMATIC, cuedTable, TABLE_MODES, tableCues } from "../pure/table/choice.js";
import { ASSETS, hashOf, writeAsset } from "./site/assets.mjs";
import { cached } from "./site/cache.mjs";
import { loadEngine, playToCard, sceneOf } from "./previews/story-picture.mjs";
import { builtInChallenges, builtInStories } from "./story-files.mjs";
import { withCacheFaults } from "../sim/frames.js";

/** Enough events to hold the messages that a poster shows. */
const EVENTS = 200;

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
    const { name, title, link, rules, cues, stops } = story;
    const run = new Playground(link);
    run.set_card_stops(stops);
    // Play starts from the poster's tick, so the poster shows the first card.
    const sentence = playToCard(run, story, 1);
    const tick = run.tick();
    const other = new Playground(comparisonOf(link, "", rules)?.other ?? link);
    other.advance_ticks(tick);
    const still = clusterCode(run, sentence);
    const moment = momentOf(run, cuedTable(cues, { step: "card", told: { number: 1 } }) ?? AUTOMATIC);
    const compared = clusterCode(other, sentence);
    // One for each view, and for each `table` attribute.
    const posters = [
      ...EMBEDDABLE.filter((view) => view !== "cluster").map((view) => [view, posterCode([view], moment, "", compared)]),
      ...TABLE_MODES.map((mode) => [`logs-${mode.slice(0, 4)}`, posterCode(["logs"], { ...moment, choice: { ...AUTOMATIC, mode } }, "")]),
    ];
    // The library shows the second card: the first only sets the scene.
    all[name] = clusterCode(run, playToCard(run, story, 2));
    run.free();
    other.free();
    const show = tableCues(cues).length > 0 ? "cluster logs" : undefined;
    files[name] = { title, still, tick, show, views: Object.fromEntries(posters.filter(([, code]) => code)) };
  }
  // A challenge has no poster of its own, but an embed checks its id and shows its title.
  for (const { name, title } of await builtInChallenges(folder)) files[`${name}.challenge`] = { title };
  return { files, all };
}

/** @param {import("../pure/types.js").Playground} run @param {string} sentence */
const clusterCode = (run, sentence) => codeOf(sceneOf(run, sentence).still);

/**
 * @param {import("../pure/types.js").Playground} run
 * @param {import("../pure/table/choice.js").TableChoice} choice
 */
function momentOf(run, choice) {
  const frame = withCacheFaults(run.frame());
  const events = run.events(Math.max(0, frame.next_event - EVENTS), EVENTS);
  const rows = events.map((row) => ({ ...row, group: row.group === null ? null : groupNameOf(frame.groups, row.group) }));
  const tables = { recentChanges: () => run.recent_changes(), viewChange: (/** @type {number} */ view) => run.view_change(view), disks: () => run.disks() };
  return { frame, rows, seconds: run.series().seconds, choice, tables };
}
