/**
 * The table of memory checkpoints: images of a wasm memory, found by lineage and tick, thinned evenly to a budget. Pure
 * data: must never know wasm, the clock or the page.
 */

import { PAGE_BYTES } from "./packs.js";

/**
 * @typedef {{ tick: number, branch: number, image: import("./image.js").Image }} Checkpoint
 * @typedef {{ branch: number, until: number }} Ancestor a branch, and the last tick at which it is one's own past
 */

/** A page that does not compress takes a little more than its size. */
const STORED_PAGE_BYTES_MAX = 1.25 * PAGE_BYTES;

/** Checkpoints of one run, in order of tick. */
export class CheckpointTable {
  #images;
  /** Once one image alone exceeds the budget, so do all later ones, since wasm memory never shrinks. */
  #isOutgrown = false;

  /**
   * @param {number} budgetBytes
   * @param {import("./image.js").Images} images
   */
  constructor(budgetBytes, images) {
    this.budgetBytes = budgetBytes;
    this.#images = images;
    /** @type {Checkpoint[]} */
    this.entries = [];
  }

  /** @returns {boolean} whether another image would soon cost one that there is */
  get isFull() {
    return this.#images.bytes > this.budgetBytes * 0.75;
  }

  /**
   * Keeps an image of the memory as it is. What it has in common with the one before is shared with it.
   * @param {number} tick
   * @param {number} branch
   * @returns {Checkpoint | null} null if it does not fit the budget, which is not exceeded even while it is taken
   */
  add(tick, branch) {
    if (this.#isOutgrown) return null;
    const like = this.entries.findLast((other) => other.tick <= tick) ?? this.entries[0];
    const image = this.#images.take(like?.image ?? [], () => this.#makeRoom(tick, like));
    if (!image) {
      this.#isOutgrown = !like || like === this.entries[0];
      if (like && !this.#isOutgrown) this.remove(like);
      return this.add(tick, branch);
    }
    const entry = { tick, branch, image };
    this.entries.splice(this.entries.findLastIndex((other) => other.tick <= tick) + 1, 0, entry);
    return entry;
  }

  /**
   * The last checkpoint at or before a tick on a line of branches.
   * @param {number} tick
   * @param {Ancestor[]} lineage
   * @returns {Checkpoint | null}
   */
  nearest(tick, lineage) {
    for (let index = this.entries.length - 1; index >= 0; index -= 1) {
      const entry = this.entries[index];
      if (entry && entry.tick <= tick && isOf(entry, lineage)) return entry;
    }
    return null;
  }

  /** @param {Checkpoint} entry */
  remove(entry) {
    const place = this.entries.indexOf(entry);
    if (place < 0) return;
    this.entries.splice(place, 1);
    this.#images.drop(entry.image);
  }

  clear() {
    for (const { image } of this.entries.splice(0)) this.#images.drop(image);
  }

  /**
   * Thins the table until one more page fits.
   * @param {number} tick of the image that is being taken
   * @param {Checkpoint | undefined} like the checkpoint that it is compared with, which stays, as does the first
   * @returns {boolean} false if nothing is left to remove
   */
  #makeRoom(tick, like) {
    while (this.#images.bytes + STORED_PAGE_BYTES_MAX > this.budgetBytes) {
      const others = this.entries.filter((entry, index) => index === 0 || entry !== like);
      if (others.length < 2) return false;
      // The new image stands in for `like`, and is the last unless a later one exists.
      const ticks = [...others.map((entry) => entry.tick), tick].sort((a, b) => a - b);
      const victimTick = ticks[thinnest(ticks)];
      this.remove(others.find((entry, index) => index > 0 && entry.tick >= victimTick) ?? others[1]);
    }
    return true;
  }
}

/**
 * Which of many ticks is missed least: the one whose neighbours stand closest. The first and the last stay.
 * @param {number[]} ticks ascending, three or more
 * @returns {number} its index
 */
export function thinnest(ticks) {
  let best = 1;
  let bestGap = Number.POSITIVE_INFINITY;
  for (let index = 1; index < ticks.length - 1; index += 1) {
    const gap = (ticks[index + 1] ?? 0) - (ticks[index - 1] ?? 0);
    if (gap < bestGap) {
      best = index;
      bestGap = gap;
    }
  }
  return best;
}

/**
 * @param {Checkpoint} entry
 * @param {Ancestor[]} lineage
 * @returns {boolean}
 */
function isOf(entry, lineage) {
  return lineage.some(({ branch, until }) => branch === entry.branch && entry.tick <= until);
}
