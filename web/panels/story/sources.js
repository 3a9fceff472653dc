/** A story's sources as links, for the library and the story card. */

import { html } from "lit";
import { parseSources } from "../../pure/story/sources.js";

/**
 * Links open in a new tab, so that the reader keeps the run.
 * @param {string[]} sources the story's `Source:` lines
 */
export function sourceLinks(sources) {
  return sources
    .flatMap(parseSources)
    .map(
      ({ label, url }, index) =>
        html`${index > 0 ? " · " : ""}${url === null ? label : html`<a href=${url} target="_blank" rel="noopener noreferrer">${label}</a>`}`,
    );
}
