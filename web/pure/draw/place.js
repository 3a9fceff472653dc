/** Places labels so that they cover nothing. A picture proposes spots, and this chooses one. */

/**
 * @typedef {{ x: number, y: number }} Point
 * @typedef {{ width: number, height: number }} Size
 * @typedef {{ left: number, top: number, right: number, bottom: number }} Box
 * @typedef {Point & Size & { cost?: number }} Spot a label's centre and size
 */

/** @param {Point} centre @param {number} width @param {number} height @returns {Box} */
export function boxAround({ x, y }, width, height) {
  return { left: x - width / 2, top: y - height / 2, right: x + width / 2, bottom: y + height / 2 };
}

/** @param {Box} a @param {Box} b */
export const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** Whether a box is inside the picture and covers nothing. @param {Size} picture @param {Box[]} taken @param {Box} box */
export function isFree({ width, height }, taken, box) {
  const isInside = box.left >= 0 && box.top >= 0 && box.right <= width && box.bottom <= height;
  return isInside && !taken.some((other) => overlap(box, other));
}

/**
 * @template {Spot} S
 * @param {Size} picture
 * @param {Box[]} taken
 * @param {Iterable<S>} spots
 * @param {(box: Box, spot: S) => number} [penaltyOf] added to the cost of a free spot. Infinity rules it out
 * @returns {(S & { box: Box }) | undefined} the first of the cheapest spots that are free
 */
export function bestSpot(picture, taken, spots, penaltyOf) {
  let best;
  let least = Number.POSITIVE_INFINITY;
  for (const spot of spots) {
    const { cost = 0 } = spot;
    if (cost >= least) continue;
    const box = boxAround(spot, spot.width, spot.height);
    if (!isFree(picture, taken, box)) continue;
    const total = cost + (penaltyOf?.(box, spot) ?? 0);
    if (total < least) [best, least] = [{ ...spot, box }, total];
    if (least === 0) break;
  }
  return best;
}

/**
 * Spots in rings around an anchor. Each costs its gap, plus the label's own cost.
 * @param {Size} picture
 * @param {Point & Size} anchor
 * @param {Size & { cost?: number }} label
 * @param {number} towards the first direction, in sixteenths of a turn, clockwise from the right
 * @returns {Generator<Spot>}
 */
export function* spotsAround(picture, anchor, { width, height, cost = 0 }, towards) {
  const squared = (/** @type {number} */ unit) => Math.max(-1, Math.min(1, 1.3 * unit));
  for (const gap of [3, 9, 16, 25, 36, 50, 70, 95]) {
    for (let turn = 0; turn < 16; turn += 1) {
      const angle = ((towards + (-1) ** turn * Math.ceil(turn / 2)) * Math.PI) / 8;
      const dx = squared(Math.cos(angle)) * ((anchor.width + width) / 2 + gap);
      const dy = squared(Math.sin(angle)) * ((anchor.height + height) / 2 + gap);
      const x = Math.max(width / 2 + 1, Math.min(picture.width - width / 2 - 1, anchor.x + dx));
      yield { x, y: anchor.y + dy, width, height, cost: cost + gap };
    }
  }
}
