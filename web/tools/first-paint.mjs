/** Inlines the opening story's first card and its picture into `index.html`, so that they can be read while the engine downloads. */

import { PALETTES } from "../pure/stage/palette.js";
import { OPENING_ID } from "../pure/story/library.js";
import { escapeHtml } from "./manual/markdown.mjs";
import { builtInStories } from "./story-files.mjs";
import { drawStory, loadEngine } from "./previews/story-picture.mjs";

/** The picture's size on common screens. `style.css` shows the nearest, and scales it. */
const SIZES = { desktop: [1440, 554], laptop: [1280, 408], upright: [390, 420], short: [549, 254] };

/** One drawing then serves both themes. Only in the dark palette do all colours differ. @param {string} svg */
function withColourVariables(svg) {
  const { views, ...named } = PALETTES.dark;
  const colours = [...Object.entries(named), ...views.map((colour, index) => [`v${index}`, colour])];
  return colours.reduce((markup, [name, colour]) => markup.replaceAll(`"${colour}"`, `"var(--${name})"`), svg);
}

/**
 * @param {string} folder the built site, with its stories
 * @param {string} page its HTML
 */
export async function withFirstPaint(folder, page) {
  const story = (await builtInStories(folder)).find(({ name }) => name === OPENING_ID);
  if (!story) throw new Error("the opening story is missing");
  const { draw } = drawStory(await loadEngine(folder), story, 0);
  const drawings = Object.entries(SIZES).map(([name, [width, height]]) =>
    withColourVariables(draw({ width, height, look: "dark", isClear: true })).replace("<svg", `<svg class="${name}"`),
  );
  const words = `<hgroup><h2>${escapeHtml(story.title)}</h2><p>${escapeHtml(story.hook)}</p></hgroup>`;
  const picture = `<div role="img" aria-label="A cluster of three replicas and a client">${drawings.join("")}</div>`;
  return page.replace("<!-- first card -->", () => `<section id="first-card">${words}${picture}<button>Next</button></section>`);
}
