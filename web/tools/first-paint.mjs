/** Inlines the opening story's first card and its picture into the built `index.html`, so that they can be read while the engine downloads. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pictureOf } from "../pure/share/picture.js";
import { readStill } from "../pure/share/still-code.js";
import { OPENING_ID } from "../pure/story/library.js";
import { escapeHtml } from "./manual/markdown.mjs";

const SIZE = { width: 520, height: 340 };

/**
 * @param {string} folder the built site, with its `stills/`
 * @param {string} glue URL of the engine's glue module, to preload
 */
export async function writeFirstPaint(folder, glue) {
  const still = readStill(JSON.parse(await readFile(join(folder, `stills/${OPENING_ID}.json`), "utf8")).still);
  if (!still) throw new Error("the poster of the opening story cannot be read");
  const images = /** @type {const} */ (["light", "dark"]).map((look) => {
    const svg = encodeURIComponent(pictureOf(still, { ...SIZE, look }));
    return `<img class="${look}" width="${SIZE.width}" height="${SIZE.height}" alt="A cluster of three replicas and a client" src="data:image/svg+xml,${svg}" />`;
  });
  const { title, hook } = JSON.parse(await readFile(join(folder, `stories/${OPENING_ID}.json`), "utf8"));
  const card = `<section id="first-card">${images.join("")}<h2>${escapeHtml(title)}</h2><p>${escapeHtml(hook)}</p><button>Next</button></section>`;
  const path = join(folder, "index.html");
  const page = await readFile(path, "utf8");
  await writeFile(path, page.replace("<!-- first card -->", () => card).replace("<!-- preload -->", `<link rel="modulepreload" href="${glue}" />`));
}
