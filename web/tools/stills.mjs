/** Generates the poster of each built-in story with the engine that was just built, so that an embed can show it before Play. */

import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { comparisonOf } from "../pure/comparison.js";
import { EMBEDDABLE } from "../pure/screens.js";
import { groupNameOf } from "../pure/groups.js";
import { posterCode } from "../pure/share/poster-code.js";
import { stillOf } from "../pure/share/still.js";
import { codeOf } from "../pure/share/still-code.js";
import { AUTOMATIC, cuedTable, TABLE_MODES, tableCues } from "../pure/table/choice.js";
import { packetsOf } from "../sim/packets.js";
import { builtInChallenges, builtInStories } from "./story-files.mjs";
import { withCacheFaults } from "../sim/frames.js";

const TICKS_MAX = 20_000;
/** Enough events to hold the messages that a poster shows. */
const EVENTS = 200;

/** @param {string} folder the built site, to which `stills/` is added */
export async function writeStills(folder) {
  // Copy the glue to an `.mjs` file, because older Node versions do not load a `.js` file outside a package as a module.
  const scratch = await mkdtemp(join(tmpdir(), "vsr-stills-"));
  try {
    await copyFile(join(folder, "sim-wasm.js"), join(scratch, "sim-wasm.mjs"));
    const glue = await import(pathToFileURL(join(scratch, "sim-wasm.mjs")).href);
    glue.initSync({ module: await readFile(join(folder, "sim-wasm_bg.wasm")) });
    await mkdir(join(folder, "stills"), { recursive: true });
    /** @type {Record<string, string>} */
    const all = {};
    for (const { name, title, link, cards, rules, cues, stops } of await builtInStories(folder)) {
      const run = new glue.Playground(link);
      run.set_card_stops(stops);
      /** @param {number} card */
      const goTo = (card) => {
        while (run.tick() < TICKS_MAX && run.cards_reached() < Math.min(card + 1, cards.length)) run.advance_ticks(1);
      };
      // Play starts from the poster's tick, so the poster shows the first card.
      goTo(0);
      const tick = run.tick();
      const other = new glue.Playground(comparisonOf(link, "", rules)?.other ?? link);
      other.advance_ticks(tick);
      const still = clusterCode(run);
      const moment = momentOf(run, cuedTable(cues, { step: "card", told: { number: 1 } }) ?? AUTOMATIC);
      const compared = clusterCode(other);
      // One file per view and per `table` attribute, so that an embed downloads only what it shows.
      const posters = [
        ...EMBEDDABLE.filter((view) => view !== "cluster").map((view) => [view, posterCode([view], moment, "", compared)]),
        ...TABLE_MODES.map((mode) => [`logs-${mode.slice(0, 4)}`, posterCode(["logs"], { ...moment, choice: { ...AUTOMATIC, mode } }, "")]),
      ];
      // The library shows the second card: the first only sets the scene.
      goTo(1);
      all[name] = clusterCode(run);
      run.free();
      other.free();
      for (const [view, code] of posters) await writeFile(join(folder, "stills", `${name}.${view}.json`), JSON.stringify(code));
      const show = tableCues(cues).length > 0 ? "cluster logs" : undefined;
      await writeFile(join(folder, "stills", `${name}.json`), JSON.stringify({ title, still, tick, show }));
    }
    // A challenge has no poster of its own, but an embed checks its id and shows its title.
    for (const { name, title } of await builtInChallenges(folder)) await writeFile(join(folder, "stills", `${name}.challenge.json`), JSON.stringify({ title }));
    // The story library loads all thumbnails from one file.
    await writeFile(join(folder, "stills.json"), JSON.stringify(all));
  } finally {
    await rm(scratch, { recursive: true });
  }
}

/** @param {import("../pure/types.js").Playground} run */
function clusterCode(run) {
  const frame = withCacheFaults(run.frame());
  return codeOf(stillOf(frame, packetsOf(run.packets(), frame.groups), run.tick()));
}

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
