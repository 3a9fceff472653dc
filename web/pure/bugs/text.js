/** Wording that the tasks of Find bugs share. */

import { countText } from "../format.js";

/** @param {number} count @param {string} one */
export const counted = (count, one, many = `${one}s`) => `${countText(count)} ${count === 1 ? one : many}`;

/** @param {string} text */
export const capitalised = (text) => text.charAt(0).toUpperCase() + text.slice(1);
