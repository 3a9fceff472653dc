/**
 * A cell shows only what its replica holds, a packet only what it carries, and damaged is not missing. The expectations come from the
 * simulator's own reading of each machine, which the drawing does not use.
 */

import assert from "node:assert/strict";
import { KINDS } from "../../pure/message-kinds.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { inspect } from "./covered.mjs";
import { guidedSceneOf, SIZES, sceneAt, start } from "./scenes.mjs";

const TICKS_MAX = 20_000;
const HELD = ["memory", "known", "done", "snapshot", "plain"];

function tileAt(story, tick, replica, op) {
  const run = start(`v=1&seed=211&story=${story}`);
  run.advance_ticks(tick);
  const { word, status } = guidedSceneOf(run, `op ${op}`).still.subject.tiles[replica];
  run.free();
  return [word, status];
}

test("a corrupt op above the head is damaged, not absent", () => {
  assert.deepEqual(tileAt("a24", 79, 1, 4), ["op 4", "damaged"]);
  assert.deepEqual(tileAt("a24", 79, 2, 4), ["no op 4", ""]);
  const { draw } = sceneAt("v=1&seed=211&story=a24", 79);
  assert.ok(inspect(draw(SIZES.desktop), SIZES.desktop).labels.includes("damaged"));
});

test("a copy that the log has dropped is drawn while the replica can serve it", () => {
  assert.deepEqual(tileAt("last-copy", 1851, 4, 3), ["op 3", "only in WAL"]);
});

test("a replica that awaits a snapshot lacks the ops that it skipped", () => {
  assert.deepEqual(tileAt("lost-history", 777, 2, 48), ["no op 48", ""]);
});

test("a stopped replica's ops are damaged with the only snapshot that has them", () => {
  assert.deepEqual(tileAt("snapshot", 304, 2, 12), ["op 12", "in snapshot"]);
  assert.deepEqual(tileAt("snapshot", 304, 2, 14), ["op 14", "damaged"]);
});

test("an op whose fsync was ignored is not drawn on disk", () => {
  const run = start("v=1&load=0&act=50.lie.0_50.cut.0-12_60.send.c0.hi");
  run.advance_ticks(100);
  assert.equal(guidedSceneOf(run, "op 2").still.subject.tiles[0].status, "not fsynced");
  run.free();
});

/** What is wrong with one cell, if anything. `slot` is its op's place in the WAL. */
function misstatement({ state, isDamaged }, copy, { slot, isInSnapshot }) {
  const isOnDisk = copy.in_wal || copy.in_snapshot || isInSnapshot || slot?.prepare === "cached";
  if (HELD.includes(state) && !isDamaged && !copy.in_memory && !isOnDisk) return `is drawn as ${state}, but there is no copy`;
  if (state === "known" && slot?.prepare === "cached" && !copy.in_wal) return "is drawn on disk, but is in the page cache";
  if (HELD.includes(state) || isDamaged) return null;
  if (copy.in_memory || copy.in_snapshot) return "is held, but drawn as absent";
  if (state !== "" || !slot) return null;
  if (slot.prepare === "corrupt") return "is damaged, but drawn as absent";
  return copy.in_wal && !slot.is_truncated ? "is in the WAL, but drawn as absent" : null;
}

function faultsIn(run, sentence) {
  const { still } = guidedSceneOf(run, sentence, 0.5);
  const disks = run.disks();
  const faults = still.ops.flatMap((op, column) =>
    run.copies(op).flatMap((copy, id) => {
      const { cells, standing } = still.replicas[id];
      const slot = disks[id].wal.find((each) => each.op === op);
      const isInSnapshot = disks[id].durable.snapshots.some((each) => each.state === "whole" && each.op >= op);
      const fault = standing === undefined && misstatement(cells[column], copy, { slot, isInSnapshot });
      return fault ? [`op ${op} of R${id} ${fault}`] : [];
    }),
  );
  for (const { kind, op, from, cells = [] } of still.packets) {
    for (const cell of cells) {
      const isItsEntry = ["Prepare", "RepairPrepare"].includes(KINDS[kind]) && cell.op === op;
      const isItsRequest = KINDS[kind] === "Request" && cell.op === 0 && `c${cell.request.client}` === from;
      if (!isItsEntry && !isItsRequest) faults.push(`a ${KINDS[kind]} from ${from} is drawn as op ${cell.op}`);
    }
  }
  return faults;
}

sweep("at and between the cards of every story, cells and packets show what is there", async (context) => {
  const faults = [];
  let count = 0;
  for (const { name, link, cards, stops } of await builtInStories(dist)) {
    const run = start(link);
    run.set_card_stops(stops);
    for (const [index, { title, text }] of cards.entries()) {
      // Most happens just after a card, so the samples thin out.
      for (let since = 1, due = 1; run.tick() < TICKS_MAX && run.cards_reached() <= index; since += 1) {
        run.advance_ticks(1);
        if (since < due && run.cards_reached() <= index) continue;
        faults.push(...faultsIn(run, `${title}. ${text}`).map((fault) => `${name}, tick ${run.tick()}: ${fault}`));
        due = since * sized(3, 1.2);
        count += 1;
      }
    }
    run.free();
  }
  context.diagnostic(`${count} frames`);
  assert.ok(count > 1000);
  assert.equal(faults.length, 0, faults.join("\n"));
});
