/** Builds the articles with the posters of their figures, and the module that renders those for the npm command. */

import { copyFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { POSTER_SIZE } from "../../pure/share/figure-poster.js";
import { ASSETS, writeAsset, writePage } from "../site/assets.mjs";
import { cached } from "../site/cache.mjs";
import { escapeHtml } from "../manual/markdown.mjs";

/** @typedef {{ markup: string, attributes: Record<string, string>, run: string, sentences: string[] }} ArticleFigure run: its link or story */

export const ARTICLES = ["article.html", "simulation.html"];

/** @type {Record<string, string>} */
const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"' };

const source = (/** @type {string} */ name) => fileURLToPath(new URL(`../../article/${name}`, import.meta.url));

/** @param {string} html @returns {ArticleFigure[]} */
export function figuresIn(html) {
  return [...html.matchAll(/<vsr-playground\s([^>]*)>(.*?)<\/vsr-playground>/gs)].map(([markup, tag, content]) => {
    const pairs = [...tag.replaceAll("&amp;", "&").matchAll(/(\w+)(?:="([^"]*)")?/g)].map(([, name, value = ""]) => [name, value]);
    const { link, ...attributes } = Object.fromEntries(pairs);
    const [, indent = "", indented = ""] = /<pre hidden>\n( *)(.*)<\/pre>/s.exec(content) ?? [];
    const story = indented
      .replaceAll(`\n${indent}`, "\n")
      .replace(/&(amp|lt|gt|quot);/g, (_, name) => ENTITIES[name])
      .trim();
    const [ownCards] = story.split("## If chosen:");
    return { markup, attributes, run: link ?? story, sentences: [...ownCards.matchAll(/^## (.*)/gm)].map(([, sentence]) => sentence) };
  });
}

/** @returns {Promise<string[]>} the Markdown of the articles' figures, exactly as the element reads it */
export async function articleStories() {
  const pages = await Promise.all(ARTICLES.map((name) => readFile(source(name), "utf8")));
  return pages.flatMap(figuresIn).flatMap(({ run, sentences }) => (sentences.length > 0 ? run : []));
}

/** @param {string} folder the built site, as an absolute path @param {string} engine its name in `assets/` */
export async function writeArticles(folder, engine) {
  const posterModule = await writePosterModule(folder);
  await copyFile(source("sample-post.html"), join(folder, "sample-post.html"));
  /** @type {Record<string, string>} */
  const assets = {};
  for (const name of ["article.css", "article.js"]) assets[`article/${name}`] = await writeAsset(folder, name, await readFile(source(name)));
  for (const name of ARTICLES) {
    let html = await readFile(source(name), "utf8");
    const figures = figuresIn(html);
    const inputs = [JSON.stringify(figures), await readFile(posterModule, "utf8")];
    const drawn = await cached({ name, folder, module: import.meta.url, inputs }, async () => {
      const { poster } = await import(pathToFileURL(posterModule).href);
      return figures.map((figure) => drawPosters(figure, poster));
    });
    for (const [index, figure] of figures.entries()) {
      const pictures = await writePosters(folder, figure.attributes.id, drawn[index]);
      assets[figure.attributes.poster] = pictures.first;
      html = html.replace(figure.markup, () => `${figure.markup}<div class="storyboard">${pictures.storyboard}</div>`);
    }
    // The connection would otherwise idle until the first figure's frame asks for the engine. After the element's
    // script, which blocks the parser, the download would start a round trip later.
    html = html.replace("</title>", `</title><link rel="prefetch" href="${ASSETS}/${engine}" />`);
    await writePage(folder, name, html, assets);
  }
}

/** @param {string} folder @returns {Promise<string>} its path */
async function writePosterModule(folder) {
  const contents = `import { readFileSync } from "node:fs";
    import * as engine from "./sim-wasm.js";
    import * as parser from "./story-wasm.js";
    import { posterOfUrl } from ${JSON.stringify(source("../tools/figures/poster.mjs"))};
    export { decodeText } from ${JSON.stringify(source("../pure/text-encoding.js"))};
    const site = new URL(".", import.meta.url);
    engine.initSync({ module: readFileSync(new URL("sim-wasm_bg.wasm", site)) });
    parser.initSync({ module: readFileSync(new URL("story-wasm_bg.wasm", site)) });
    export const poster = (url) => posterOfUrl({ engine, readStory: parser.read_story, site }, url);`;
  const outfile = join(folder, "poster.mjs");
  await build({ stdin: { contents, resolveDir: folder }, outfile, bundle: true, platform: "node", format: "esm", minify: true, logLevel: "warning" });
  return outfile;
}

/**
 * The poster is the figure's first picture, so that nothing jumps when it starts.
 * @param {ArticleFigure} figure
 * @param {(url: string) => string} poster
 * @returns {{ first: string, storyboard: { svg: string, alt: string }[] }} the poster, and the images that stand in for the figure in print and
 *   without scripts: every step, or else its end
 */
function drawPosters({ attributes, run, sentences }, poster) {
  const { act, adjust, caption, from, to, show } = attributes;
  const image = (/** @type {Record<string, string>} */ moment, /** @type {string} */ alt) => {
    const query = new URLSearchParams({ ...attributes, ...moment, settings: act ? `act=${act}` : "" });
    return { svg: poster(`?${query}#${sentences.length > 0 ? encodeURIComponent(run) : run}`), alt };
  };
  const first = image(to ? { at: from ?? "0" } : {}, sentences[0] ?? caption);
  // Only the poster needs a layout for each width.
  const width = String(POSTER_SIZE.width);
  const later = sentences.slice(1).map((sentence, index) => image({ step: String(index + 2), width }, sentence));
  return { first: first.svg, storyboard: to && show !== "crashes" && !adjust ? [image({ width }, caption)] : [first, ...later] };
}

/**
 * @param {string} folder
 * @param {string} id of the figure
 * @param {ReturnType<typeof drawPosters>} posters
 * @returns {Promise<{ first: string, storyboard: string }>} the poster's name, and the storyboard's HTML
 */
async function writePosters(folder, id, { first, storyboard }) {
  let html = "";
  for (const { svg, alt } of storyboard) {
    const name = await writeAsset(folder, `${id}.svg`, svg);
    html += `<img src="${ASSETS}/${name}" ${/width="\d+" height="\d+"/.exec(svg)?.[0]} loading="lazy" alt="${escapeHtml(alt)}" />`;
  }
  return { first: await writeAsset(folder, `${id}.svg`, first), storyboard: html };
}
