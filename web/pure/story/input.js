/** The values that a card's `Input:` line lets the reader choose. Each is a key of the run's URL. */

import { valueIn } from "../link.js";

/** @import { CardInput, CardSlider } from "../engine-types.js" */
/** @import { Telling } from "../types.js" */

/** Each position of a slider replays the run. */
const STEPS_MAX = 12;
const SEED_MAX = 2n ** 64n - 1n;

/** @param {Telling} story @returns {CardInput[]} */
export const inputsOf = ({ marked = [] }) => marked.flatMap(({ input }) => input ?? []);

/** @param {CardInput} input @param {string} value @returns {Record<string, string>} for `mergeLink` */
export const changesOf = ({ keys }, value) => Object.fromEntries(keys.map((key) => [key, value]));

/** @param {CardSlider} slider @returns {number[]} both ends, and round numbers between them */
export function stopsOf({ min, max }) {
  const least = Math.max(1, (max - min) / STEPS_MAX);
  const unit = 10 ** Math.floor(Math.log10(least));
  const step = unit * ([1, 2, 5].find((factor) => factor * unit >= least) ?? 10);
  const stops = [min];
  for (let value = min - (min % step) + step; value < max; value += step) stops.push(value);
  return [...stops, max];
}

/** @param {string} text @returns {string | null} null if it is no seed */
export function parseSeed(text) {
  const digits = text.normalize("NFKC").replace(/[\s,_]/g, "");
  return /^(\d+|0x[\da-f]+)$/i.test(digits) && BigInt(digits) <= SEED_MAX ? String(BigInt(digits)) : null;
}

/**
 * A URL omits a value that its built-in story implies, or else one that is the default.
 * @param {CardInput} input
 * @param {string} link
 */
export function inputValue({ keys, start, slider }, link) {
  return valueIn(link, keys[0]) ?? (valueIn(link, "story") ? start : String(slider?.default ?? start));
}

/** @param {Telling} story @param {string} link @returns {string[]} the keys whose values the reader could have chosen */
export function chosenKeys(story, link) {
  return inputsOf(story).flatMap((input) => {
    const value = Number(inputValue(input, link));
    return !input.slider || (value >= input.slider.min && value <= input.slider.max) ? input.keys : [];
  });
}
