/** What a guided frame is about, and that no size of screen drops any of it: in the opening, and at and between the cards of stories. */

import assert from "node:assert/strict";
import { KINDS } from "../../pure/message-kinds.js";
import { splitOf } from "../../pure/stage/sides.js";
import { shownPacket } from "../../pure/stage/subject.js";
import { dist } from "../../tools/server.mjs";
import { builtInStories } from "../../tools/story-files.mjs";
import { sized, sweep, test } from "../soak.mjs";
import { inspect } from "./covered.mjs";
import { guidedSceneOf, QUICK, start } from "./scenes.mjs";

/** The picture's room on screens that are 1440 and 390 px wide, without and with a table. */
const ROOM = { desktop: { width: 1440, height: 530 }, phone: { width: 390, height: 380 } };
const ROOM_WITH_TABLE = { desktop: { width: 820, height: 530 }, phone: { width: 390, height: 190 } };
const TICKS_MAX = 20_000;
const RESCUE = "v=1&story=rescue&act=28.crash.0";

function sceneAt(link, tick, sentence = "") {
  const run = start(link);
  run.advance_ticks(tick);
  const scene = guidedSceneOf(run, sentence, 0.5);
  run.free();
  return scene;
}

const labelsOf = ({ draw }, size) => inspect(draw(size), size).labels;
const tilesInFlight = ({ still }) => still.packets.map((packet) => shownPacket(packet, still)).filter(({ cells }) => cells);

test("in the opening, the write travels only in messages that have its body, and never away from a replica that lacks it", () => {
  const run = start(RESCUE);
  const carriers = new Set();
  for (let tick = 0; tick < 90; tick += 1) {
    run.advance_ticks(1);
    const scene = guidedSceneOf(run, "", 0.5);
    const tiles = tilesInFlight(scene);
    for (const { kind, from, to } of tiles) carriers.add(`${KINDS[kind]} ${from}to${to}`);
    const held = scene.still.subject.tiles.filter(({ word }) => word === "hi").length;
    for (const size of Object.values(ROOM))
      assert.equal(labelsOf(scene, size).filter((label) => label === "hi").length, held + tiles.length, `tick ${run.tick()} at ${size.width} px`);
  }
  run.free();
  assert.deepEqual([...carriers].sort(), ["Prepare 0to1", "Prepare 0to2", "RepairPrepare 2to1", "Request c0to0"]);
});

test("the quorums are the replicas that were counted, and they overlap in the one that has the write", () => {
  const quorumsAt = (link, tick) => sceneAt(link, tick).still.subject.quorums.map(({ members, labels }) => `${labels[0]} ${members.join("")}`);
  assert.deepEqual(quorumsAt(RESCUE, 27), ["stored “hi” 02"]);
  assert.deepEqual(quorumsAt(RESCUE, 60), ["stored “hi” 02", "reported to R1 12"]);
  assert.deepEqual(quorumsAt(RESCUE, 200), ["quorum for “hi” 02", "reported to R1 12"]);
  assert.deepEqual(quorumsAt(`v=1&load=0&${QUICK}&act=20.cut.0-12_20.send.c0.hi`, 30), ["1 ack so far 0"]);
  assert.deepEqual(quorumsAt("v=1&story=m88", 400), [], "a change of members is no election");
  const split = `v=1&load=0&clients=2&${QUICK}&act=20.cut.0c0-12c1_21.send.c1.jam_22.send.c0.tea`;
  assert.deepEqual(quorumsAt(split, 200), ["stored “jam” 12"], "the followed write is “tea”, which has the same op on R0");
  assert.deepEqual(quorumsAt(RESCUE, 12), [], "the write waits behind the registration of its client");
});

test("a phone shows that a write is missing, acknowledged or lost", () => {
  const link = `v=1&load=0&${QUICK}&mutations=M25&act=20.mute.0-12_22.send.c0.hi`;
  for (const size of [ROOM.phone, { width: 358, height: 400 }]) {
    const [before, after] = [30, 90].map((tick) => labelsOf(sceneAt(link, tick), size));
    assert.equal(before.filter((label) => label === "no “hi”").length, 2);
    assert.match(before.join(), /acked/);
    assert.match(after.join(), /lost/);
  }
});

test("what the sentence does not name is dimmed, unless it is down or in a quorum", () => {
  const dimmed = (tick, sentence) => sceneAt(RESCUE, tick, sentence).still.subject.dimmed;
  assert.deepEqual([dimmed(5, "All is well."), dimmed(5, "R0 is primary."), dimmed(27, "R0 replies."), dimmed(60, "R2 has it.")], [[], [1, 2], [1], []]);
});

/** What is wrong with a frame at one size. The expectations come from the engine's frame, and the findings from the markup. */
function faultsIn(scene, size) {
  const { frame, still } = scene;
  const { labels, faults } = inspect(scene.draw(size), size);
  for (const { kind, cells } of tilesInFlight(scene)) {
    if (!["Request", "Prepare", "RepairPrepare"].includes(KINDS[kind])) faults.push(`a ${KINDS[kind]} is drawn as op ${cells[0].op}`);
  }
  const { op, tiles } = still.subject;
  const unclaimed = [...labels];
  for (const [id, { word }] of tiles.entries()) {
    if (still.replicas[id].standing !== undefined) continue;
    const { head, checkpoint, commit_min: executed, pinned } = frame.replicas[id];
    const isInWal = pinned.some((entry) => entry.op === op);
    const isTruncated = frame.truncated.some(({ replica, entry }) => replica === id && entry.op === op);
    if (op > Math.max(head, checkpoint, executed) && !isTruncated && !isInWal && !word.startsWith("no ")) faults.push(`R${id} seems to have op ${op}`);
    const forms = [word, word.replace(/[“”()]/g, "")];
    const isTile = (label) => forms.some((form) => form.startsWith(label.replace(/( ✓|…)$/, ""))) && label.length >= Math.min(4, word.length);
    const index = unclaimed.findIndex(isTile);
    if (index < 0) faults.push(`R${id} has no tile “${word}”`);
    else unclaimed.splice(index, 1);
  }
  for (const [id, { result }] of still.clients.entries()) {
    const pattern = { acknowledged: `acknowledged|acked|C${id} ✓`, lost: `lost|C${id} ×`, pending: `pending|C${id} …` }[result?.state];
    if (pattern && !new RegExp(pattern).test(labels.join())) faults.push(`C${id} does not say ${result.state}`);
  }
  return faults.map((fault) => `${size.width} px${splitOf(still) ? ", partitioned" : ""}: ${fault}`);
}

sweep("at and between the cards of stories, packets show what they carry, the followed write is whole, and no labels overlap", async (context) => {
  const faults = [];
  let count = 0;
  const stories = (await builtInStories(dist)).filter((_, index) => index % sized(3, 1) === 0);
  for (const { name, link, cards, stops, cues } of stories) {
    const sizes = Object.values(cues.some(({ query }) => !/^(follow|picture)=/.test(query)) ? ROOM_WITH_TABLE : ROOM);
    const run = start(link);
    run.set_card_stops(stops);
    const check = (sentence, fraction) => {
      const scene = guidedSceneOf(run, sentence, fraction);
      faults.push(...sizes.flatMap((size) => faultsIn(scene, size)).map((fault) => `${name}, tick ${run.tick()}, ${fault}`));
      count += 1;
    };
    let sentence = "";
    for (const [index, { title, text }] of cards.entries()) {
      // Most happens just after a card, so the samples thin out.
      for (let since = 0, due = 2; run.tick() < TICKS_MAX && run.cards_reached() <= index; since += 1) {
        if (since >= due) {
          check(sentence, 0.5);
          due = since * sized(12, 1.5);
        }
        run.advance_ticks(1);
      }
      sentence = `${title}. ${text}`;
      check(sentence, 0);
    }
    run.free();
  }
  context.diagnostic(`${count} frames`);
  assert.ok(count > 500);
  assert.deepEqual(faults, []);
});
