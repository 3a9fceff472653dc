/** Builds the article with the posters of its figures, and the module that renders them for the npm command. */

import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { mergeLink } from "../../pure/link.js";

const source = (/** @type {string} */ name) => fileURLToPath(new URL(`../../article/${name}`, import.meta.url));

/** @returns {Promise<Record<string, string>[]>} the attributes of each figure, with its `act` merged into its `link` */
export async function articleFigures() {
  const html = await readFile(source("article.html"), "utf8");
  return [...html.matchAll(/<vsr-playground\s([^>]*)>/g)].map(([, tag]) => {
    const given = Object.fromEntries([...tag.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, value.replaceAll("&amp;", "&")]));
    return { ...given, link: given.act ? mergeLink(given.link, { act: given.act }) : given.link };
  });
}

/** @param {string} folder the built site, as an absolute path */
export async function writeArticle(folder) {
  const contents = `import { readFileSync } from "node:fs";
    import * as engine from "./sim-wasm.js";
    import { renderPoster } from ${JSON.stringify(source("../tools/figures/poster.mjs"))};
    engine.initSync({ module: readFileSync(new URL("sim-wasm_bg.wasm", import.meta.url)) });
    export const poster = (url) => renderPoster(engine, url);`;
  const outfile = join(folder, "poster.mjs");
  await build({ stdin: { contents, resolveDir: folder }, outfile, bundle: true, platform: "node", format: "esm", minify: true, logLevel: "warning" });
  const { poster } = await import(pathToFileURL(outfile).href);

  await mkdir(join(folder, "article"), { recursive: true });
  for (const name of ["article.html", "sample-post.html"]) await copyFile(source(name), join(folder, name));
  for (const name of ["article.css", "article.js"]) await copyFile(source(name), join(folder, "article", name));
  for (const figure of await articleFigures()) {
    if (figure.poster) await writeFile(join(folder, figure.poster), poster(`?${new URLSearchParams(figure)}#${figure.link}`));
  }
}
