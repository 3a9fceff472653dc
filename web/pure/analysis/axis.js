/** Round values for the axes of a chart. */

/**
 * @param {number} max the largest value to show
 * @param {number} count the most intervals that fit
 * @returns {number[]} whole multiples of 1, 2 or 5 times a power of ten, from 0 to the first one that covers `max`
 */
export function axisValues(max, count) {
  const rough = Math.max(1, max / Math.max(1, Math.floor(count)));
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= rough) ?? 10);
  return Array.from({ length: Math.max(1, Math.ceil(max / step)) + 1 }, (_, index) => index * step);
}
