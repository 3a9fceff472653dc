/** The URL that Copy solution URL and Share give for a solved challenge or lesson. */

import { solutionLink } from "../state/challenge/solution.js";
import { isEmbed } from "./host.js";
import { publicUrl } from "./public-address.js";

/** @param {Readonly<import("../state/store.js").State>} state @returns {string | null} null until the goal is reached */
export function solutionUrl(state) {
  const link = solutionLink(state);
  return link && publicUrl(new URL(`${isEmbed ? "./" : location.pathname}#${link}`, location.href).href);
}
