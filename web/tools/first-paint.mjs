/** Inlines the opening story's first card and its picture into `index.html`, so that they can be read while the engine downloads. */

import { OPENING_ID } from "../pure/story/library.js";
import { escapeHtml } from "./manual/markdown.mjs";
import { builtInStories } from "./story-files.mjs";
import { drawStory, loadEngine } from "./previews/story-picture.mjs";

const SIZE = { width: 520, height: 340 };

/**
 * @param {string} folder the built site, with its stories
 * @param {string} page its HTML
 */
export async function withFirstPaint(folder, page) {
  const story = (await builtInStories(folder)).find(({ name }) => name === OPENING_ID);
  if (!story) throw new Error("the opening story is missing");
  const { draw } = drawStory(await loadEngine(folder), story, 0);
  const images = /** @type {const} */ (["light", "dark"]).map((look) => {
    const svg = encodeURIComponent(draw({ ...SIZE, look }));
    return `<img class="${look}" width="${SIZE.width}" height="${SIZE.height}" alt="A cluster of three replicas and a client" src="data:image/svg+xml,${svg}" />`;
  });
  const { title, hook } = story;
  const card = `<section id="first-card"><h2>${escapeHtml(title)}</h2><p>${escapeHtml(hook)}</p>${images.join("")}<button>Next</button></section>`;
  return page.replace("<!-- first card -->", () => card);
}
