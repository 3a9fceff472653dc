/**
 * The table of memory checkpoints: images of a wasm memory, found by lineage and tick, thinned evenly to a budget. Pure
 * data: must never know wasm, the clock or the page.
 */

/**
 * @typedef {{ tick: number, branch: number, image: import("./image.js").Image }} Checkpoint
 * @typedef {{ branch: number, until: number }} Ancestor a branch, and the last tick at which it is one's own past
 */

/** Checkpoints of one run, in order of tick. */
export class CheckpointTable {
  #images;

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
   * @returns {Checkpoint}
   */
  add(tick, branch) {
    const later = this.entries.findIndex((other) => other.tick > tick);
    const place = later < 0 ? this.entries.length : later;
    const like = this.entries[place - 1] ?? this.entries[place];
    const entry = { tick, branch, image: this.#images.take(like ? like.image : []) };
    this.entries.splice(place, 0, entry);
    this.#thin();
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

  #thin() {
    while (this.#images.bytes > this.budgetBytes && this.entries.length > 2) {
      const victim = this.entries[thinnest(this.entries.map((entry) => entry.tick))];
      if (!victim) return;
      this.remove(victim);
    }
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
