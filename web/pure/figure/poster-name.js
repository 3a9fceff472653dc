/** The file name of a poster, which changes with what it shows, so that an author can tell when to save it again. */

import { hashText } from "../share/hash.js";

/** @param {string} view @param {string} shown everything that decides the picture */
export function posterName(view, shown) {
  return `vsr-${view}-${hashText(shown).toString(16).padStart(8, "0")}.svg`;
}
