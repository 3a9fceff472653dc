/** Parses custom stories. */

import { Engine } from "./engine.js";

/**
 * @param {string} markdown
 * @returns {Promise<import("../pure/types.js").Telling>} rejects with a message for the user if the text is not a story
 */
export async function parseStory(markdown) {
  return (await Engine.make()).readStory(markdown);
}
