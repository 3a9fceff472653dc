/** The table of memory checkpoints: sharing, lineage, thinning, restoring. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { CheckpointTable, thinnest } from "../sim/checkpoints.js";
import { Images } from "../sim/image.js";
import { PAGE_BYTES, Packer } from "../sim/packs.js";
import { Slots } from "../sim/slots.js";
import { sumsOf } from "../sim/sums.js";
import { bytesOf } from "../tools/wat.mjs";

const sumsCode = await bytesOf("sim/sums.wat");
const packer = new Packer(await bytesOf("sim/packs.wat"));
const PAGE_WORDS = PAGE_BYTES / Int32Array.BYTES_PER_ELEMENT;

/** A memory, and the table of its images. */
class Kept {
  /** @param {number} budgetPages */
  constructor(budgetPages) {
    this.memory = new WebAssembly.Memory({ initial: 1 });
    this.images = new Images(this.memory, sumsOf(sumsCode, this.memory), packer);
    this.table = new CheckpointTable(budgetPages * PAGE_BYTES, this.images);
  }

  /** @returns {Int32Array} */
  get words() {
    return new Int32Array(this.memory.buffer);
  }

  /**
   * @param {number} tick
   * @param {number[]} values one for each of the first pages, in all its words
   * @param {number} [branch]
   */
  add(tick, values, branch = 1) {
    for (const [page, value] of values.entries()) this.words.fill(value, page * PAGE_WORDS, (page + 1) * PAGE_WORDS);
    return this.table.add(tick, branch);
  }

  /**
   * @param {import("../sim/checkpoints.js").Checkpoint} entry
   * @returns {Int32Array} what it puts back over other things
   */
  restored(entry) {
    this.words.fill(77);
    this.images.restore(entry.image);
    return this.words;
  }
}

const own = [{ branch: 1, until: Number.POSITIVE_INFINITY }];

test("unchanged pages are shared and counted once", () => {
  const kept = new Kept(100);
  const { bytes } = kept.images;
  const first = kept.add(0, [1, 2, 3]);
  const pageBytes = (kept.images.bytes - bytes) / 3;
  const second = kept.add(10, [1, 9, 3]);
  assert.equal(kept.images.bytes, bytes + 4 * pageBytes);
  assert.equal(second.image[0], first.image[0]);
  assert.notEqual(second.image[1], first.image[1]);
  kept.table.remove(first);
  assert.equal(kept.images.bytes, bytes + 3 * pageBytes);
});

test("a memory that grew keeps its new pages, and what was before it grew can be put back", () => {
  const kept = new Kept(100);
  const before = kept.add(0, [1]);
  const small = kept.words.slice();
  kept.memory.grow(1);
  kept.words.fill(5, small.length);
  const after = kept.add(1, [1]);
  assert.equal(after.image.length, 2 * before.image.length);
  assert.equal(after.image[0], before.image[0]);
  assert.deepEqual(kept.restored(before).subarray(0, small.length), small);
  assert.equal(kept.words.at(-1), 77, "what grew since is left alone");
  assert.equal(kept.restored(after).at(-1), 5);
});

test("a difference in any word of a page is seen, and is nearly all that it takes to keep", () => {
  const kept = new Kept(100);
  const before = kept.add(0, [5]);
  const words = kept.words.slice();
  for (const word of [0, 1, 500, PAGE_WORDS - 1]) {
    const { bytes } = kept.images;
    kept.words[word] = -1;
    const after = kept.table.add(1 + word, 1);
    const changed = kept.words.slice();
    assert.notEqual(after.image[0], before.image[0]);
    assert.ok(kept.images.bytes - bytes < PAGE_BYTES / 8);
    assert.deepEqual(kept.restored(after), changed);
  }
  assert.deepEqual(kept.restored(before), words);
});

test("words of any size are put back as they were", () => {
  const kept = new Kept(100);
  const edges = [0, 1, 0xff, 0x100, 0xffff, 0x1_0000, 0xff_ffff, 0x7fff_ffff, -1, -0x8000_0000];
  // Any four of them stand side by side somewhere.
  for (let place = 0; place < kept.words.length; place += 1) kept.words[place] = edges[Math.floor(place / 10 ** (place % 4)) % 10] ?? 0;
  const words = kept.words.slice();
  assert.deepEqual(kept.restored(kept.table.add(0, 1)), words);
});

test("pages that changed a little, much, and back are put back as they were", () => {
  const kept = new Kept(1000);
  const { bytes } = kept.images;
  /** @type {{ entry: import("../sim/checkpoints.js").Checkpoint, words: Int32Array }[]} */
  const taken = [];
  let word = 1;
  for (let tick = 0; tick < 60; tick += 1) {
    for (let change = 0; change < tick * 7; change += 1) {
      word = (word * 48_271) % 2_147_483_647;
      kept.words[word % (4 * PAGE_WORDS)] = word;
    }
    if (tick % 20 === 19) kept.words.fill(tick % 40 === 19 ? 0 : 2, PAGE_WORDS, 2 * PAGE_WORDS);
    taken.push({ entry: kept.table.add(tick, 1), words: kept.words.slice() });
    // Others take the places of those that go.
    const gone = tick % 3 === 2 ? taken.splice(tick / 2, 1) : [];
    for (const { entry } of gone) kept.table.remove(entry);
  }
  for (const { entry, words } of taken) assert.deepEqual(kept.restored(entry), words);
  for (const { entry } of taken) kept.table.remove(entry);
  assert.equal(kept.images.bytes, bytes);
});

test("the nearest checkpoint is one's own past, never a sibling's", () => {
  const { table } = new Kept(100);
  for (const tick of [0, 10, 20]) table.add(tick, 1);
  table.add(15, 2);
  assert.equal(table.nearest(19, own)?.tick, 10);
  const fork = [{ branch: 2, until: Number.POSITIVE_INFINITY }, { branch: 1, until: 12 }];
  assert.equal(table.nearest(19, fork)?.branch, 2);
  assert.equal(table.nearest(14, fork)?.tick, 10);
  assert.equal(table.nearest(25, fork)?.tick, 15);
  assert.equal(table.nearest(5, [{ branch: 3, until: 100 }]), null);
});

test("checkpoints taken out of order stand in order", () => {
  const { table } = new Kept(100);
  for (const tick of [30, 10, 20]) table.add(tick, 1);
  assert.deepEqual(table.entries.map((entry) => entry.tick), [10, 20, 30]);
});

test("thinning keeps to the budget, the ends, and an even spread", () => {
  const kept = new Kept(8);
  // Numbers that take all bytes of their words.
  for (let tick = 0; tick <= 400; tick += 10) kept.add(tick, [0x1234_5678 + tick * 0x101_0101]);
  const ticks = kept.table.entries.map((entry) => entry.tick);
  assert.ok(kept.images.bytes <= 8 * PAGE_BYTES);
  assert.equal(ticks[0], 0);
  assert.equal(ticks.at(-1), 400);
  const gaps = ticks.slice(1).map((tick, index) => tick - (ticks[index] ?? 0));
  assert.ok(Math.max(...gaps) <= 160, `gaps ${gaps}`);
});

test("images that outgrow the budget never exceed it, even while they are taken", (t) => {
  const kept = new Kept(8);
  const { keep } = Slots.prototype;
  let peak = 0;
  t.mock.method(Slots.prototype, "keep", function (bytes) {
    const slot = keep.call(this, bytes);
    peak = Math.max(peak, this.bytes);
    return slot;
  });
  const pages = (count, tick) => Array.from({ length: count }, (_, page) => 0x1234_5678 + (tick + page) * 0x101_0101);
  const first = kept.add(0, pages(1, 0));
  kept.add(1, pages(5, 1));
  const alone = kept.add(2, pages(5, 2));
  assert.deepEqual(kept.table.entries, [first, alone], "an image that fits only by itself replaces the last");
  assert.equal(kept.restored(alone)[0], pages(1, 2)[0]);

  assert.equal(kept.add(3, pages(16, 3)), null);
  assert.ok(peak <= 8 * PAGE_BYTES, `${peak} bytes`);
  assert.equal(kept.restored(kept.table.nearest(3, own))[0], pages(1, 0)[0]);
});

test("the tick that is missed least has the nearest neighbours", () => {
  assert.equal(thinnest([0, 10, 11, 12, 50]), 2);
  assert.equal(thinnest([0, 100, 101]), 1);
});
