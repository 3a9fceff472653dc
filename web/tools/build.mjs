/**
 * Puts the page into a folder, beside the wasm module: its own modules and Lit in one bundle, fonts, style and HTML.
 * `cargo xtask` calls it; by hand, `node web/tools/build.mjs dist` takes over a change of JavaScript.
 *
 * The engine's glue, which wasm-bindgen has put there, gets a twin inside a function: a browser never unloads a module, and
 * that one holds its instance with all the memory of it; what a function made goes when nobody holds it. This file must
 * never know what the page does.
 *
 * Each address in the page carries a mark of what lies there, so that whatever a browser has stored of it is right for good.
 *
 * Usage: node web/tools/build.mjs FOLDER [--debug]
 */

import { createHash } from "node:crypto";
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { tableCues } from "../pure/table/choice.js";
import { bundleApp } from "./bundle.mjs";
import { writeArticle } from "./figures/article.mjs";
import { writeFirstPaint } from "./first-paint.mjs";
import { writeManual } from "./manual/build.mjs";
import { writePreviews } from "./previews/build.mjs";
import { bugLines, sourceUrl } from "./source-url.mjs";
import { writeStills } from "./stills.mjs";
import { builtInStories, storyParser, writeStoryFiles } from "./story-files.mjs";
import { bytesOf } from "./wat.mjs";
import { writeXz } from "./xz.mjs";

const [folder, ...flags] = process.argv.slice(2);
if (folder === undefined || flags.some((flag) => flag !== "--debug")) {
  console.error("usage: node web/tools/build.mjs FOLDER [--debug]");
  process.exit(2);
}
const web = fileURLToPath(new URL("../", import.meta.url));
const isRelease = flags.length === 0;

const files = ["index.html", "style.css", "favicon.svg", "_headers", "THIRD-PARTY-NOTICES.txt", "../LICENSE"];
const embedFiles = ["embed.html", "embed.d.ts"];
/** The pages, and what they load by its mark. */
const marked = { "index.html": ["style.css", "boot.js"], "embed.html": ["embed-still.js", "style.css"] };
const fonts = [
  "source-sans-3/files/source-sans-3-latin-400-normal.woff2",
  "source-sans-3/files/source-sans-3-latin-600-normal.woff2",
  "source-serif-4/files/source-serif-4-latin-600-normal.woff2",
];

await mkdir(join(folder, "fonts"), { recursive: true });
for (const file of files) await copyFile(join(web, file), join(folder, basename(file)));
for (const file of embedFiles) await copyFile(join(web, "embed", file), join(folder, file));
for (const font of fonts) {
  await copyFile(join(web, "node_modules/@fontsource", font), join(folder, "fonts", basename(font)));
}

const digest = (/** @type {Uint8Array} */ bytes) => createHash("sha256").update(bytes);
const withHash = async (/** @type {string} */ name) => `${name}?${digest(await readFile(join(folder, name))).digest("hex").slice(0, 12)}`;
const codeOf = async (/** @type {string} */ name) => JSON.stringify(Buffer.from(await bytesOf(name)).toString("base64"));
const engine = await writeXz(join(folder, "sim-wasm_bg.wasm"));
const integrity = `sha256-${digest(engine).digest("base64")}`;
const wasmIntegrity = `sha256-${digest(await readFile(join(folder, "sim-wasm_bg.wasm"))).digest("base64")}`;
const mark = digest(engine).update(await readFile(join(folder, "sim-wasm.js"))).digest("hex").slice(0, 12);

const small = { absWorkingDir: web, bundle: true, target: "es2022", minify: isRelease, legalComments: /** @type {const} */ ("none"), logLevel: /** @type {const} */ ("warning") };
await build({ ...small, entryPoints: ["sim/worker.js"], outfile: resolve(folder, "sim-worker.js"), format: "esm" });
const worker = digest(await readFile(join(folder, "sim-worker.js"))).digest("hex").slice(0, 12);
const ENGINE = JSON.stringify({ mark, integrity, wasmIntegrity, worker, file: `./sim-wasm_bg.wasm.xz?${mark}`, bytes: engine.length });

await build({ ...small, entryPoints: ["browser/boot.js"], outfile: resolve(folder, "boot.js"), format: "iife", define: { ENGINE } });
const { app, embed } = await bundleApp(folder, {
  isRelease,
  define: {
    ENGINE,
    STORIES: await writeStoryFiles(folder),
    SOURCE_URL: JSON.stringify(sourceUrl(process.env, join(web, ".."))),
    BUG_LINES: JSON.stringify(bugLines(join(web, ".."))),
    SUMS: await codeOf("sim/sums.wat"),
    PACKS: await codeOf("sim/packs.wat"),
  },
});

await build({
  entryPoints: [resolve(folder, "sim-wasm.js")],
  outfile: resolve(folder, "sim-glue.js"),
  format: "iife",
  globalName: "glue",
  banner: { js: "export function makeGlue() {" },
  footer: { js: `return glue;\n}\nexport const mark = "${mark}";` },
  // The page hands in a compiled module, so the glue never looks for it by its own address.
  define: { "import.meta.url": "undefined" },
  target: "es2022",
  minify: isRelease,
  legalComments: "none",
  logLevel: "warning",
});

// Inlined to save an unpressed embed a request.
const posterCss = (await build({ ...small, entryPoints: ["embed/embed.css"], write: false })).outputFiles[0]?.text;
await build({ ...small, define: { POSTER_CSS: JSON.stringify(posterCss) }, entryPoints: ["embed/still.js"], outfile: resolve(folder, "embed-still.js"), format: "iife" });
// By these the element tells run settings from a framework's own attributes.
const linkKeys = [...(await storyParser(folder)).tables.url_keys.filter((key) => key !== "v"), "challenge"];
const tableStories = (await builtInStories(folder)).filter(({ cues }) => tableCues(cues).length > 0).map(({ name }) => name);
await build({ ...small, entryPoints: ["embed/element.js"], outfile: resolve(folder, "embed.js"), format: "iife", define: { LINK_KEYS: JSON.stringify(linkKeys.sort().join(" ")), TABLE_STORIES: JSON.stringify(tableStories.join(" ")) } });
await writeStills(folder);
await build({ ...small, entryPoints: ["browser/forward.js"], outfile: resolve(folder, "forward.js"), format: "iife" });
await writePreviews(folder, { script: await withHash("forward.js"), style: await withHash("style.css") });
await writeArticle(resolve(folder));
await writeManual(resolve(folder));
await writeFirstPaint(folder, `./sim-glue.js?${mark}`);

for (const [page, names] of Object.entries(marked)) {
  let text = (await readFile(join(folder, page), "utf8")).replaceAll('"./app.js"', `"${app}"`).replace("./app-embed.js", embed);
  for (const name of names) text = text.replaceAll(`"./${name}"`, `"./${await withHash(name)}"`);
  await writeFile(join(folder, page), text);
}
