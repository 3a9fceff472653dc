/**
 * Builds the site around the wasm modules that are already in a folder. `cargo xtask` calls it. After a change of JavaScript or docs,
 * `node web/tools/build.mjs dist` is enough.
 *
 * Pages and the files that other programs name keep their names. Everything else goes to `assets/`, with a hash in its name.
 *
 * Usage: node web/tools/build.mjs FOLDER [--quick | --debug]
 *
 * Both flags compress the engine less. `--debug` also adds source maps and Lit's warnings.
 */

import { copyFile, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { transform } from "esbuild";
import { viewLayout } from "../panels/embed/view-layout.js";
import { FACES } from "../pure/fonts.js";
import { valueIn } from "../pure/link.js";
import { tableCues } from "../pure/table/choice.js";
import { ASSETS, bundleOne, readSource, writeAsset, writePage } from "./site/assets.mjs";
import { excerptsOf, sourceLines } from "./site/excerpts.mjs";
import { EMBEDS_ZIP } from "./site/file-list.mjs";
import { writeEmbedsZip } from "./site/zip.mjs";
import { bundleApp, bundleEmbed } from "./bundle.mjs";
import { articleStories, writeArticles } from "./figures/article.mjs";
import { withFirstPaint } from "./first-paint.mjs";
import { escapeHtml } from "./manual/markdown.mjs";
import { writeManual } from "./manual/build.mjs";
import { writePreviews } from "./previews/build.mjs";
import { bugLines, sourceUrl } from "./source-url.mjs";
import { writeStills } from "./stills.mjs";
import { builtInStories, storyParser, writeStoryFiles } from "./story-files.mjs";
import { bytesOf } from "./wat.mjs";
import { compressModule } from "./xz.mjs";

const [given, ...flags] = process.argv.slice(2);
if (given === undefined || flags.some((flag) => flag !== "--quick" && flag !== "--debug")) {
  console.error("usage: node web/tools/build.mjs FOLDER [--quick | --debug]");
  process.exit(2);
}
const [folder, web] = [resolve(given), fileURLToPath(new URL("../", import.meta.url))];
const isRelease = !flags.includes("--debug");

/** @param {string} name @param {string} entry @param {import("esbuild").BuildOptions} [options] */
const script = async (name, entry, options) => writeAsset(folder, name, await bundleOne(entry, { minify: isRelease, ...options }));
/** @param {Record<string, unknown>} values */
const constants = (values) => Object.fromEntries(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value)]));
const base64Of = async (/** @type {string} */ name) => Buffer.from(await bytesOf(name)).toString("base64");

const writeEngine = await compressModule(folder, "sim-wasm_bg.wasm", flags.length > 0);
const writeParser = await compressModule(folder, "story-wasm_bg.wasm", flags.length > 0);
await rm(join(folder, ASSETS), { recursive: true, force: true });
await mkdir(join(folder, "fonts"), { recursive: true });
const fixed = ["favicon.svg", "404.html", "_headers", "THIRD-PARTY-NOTICES.txt", "../LICENSE", "embed/embed.d.ts", "embed/embeds-only.html", "embed/shared.html"];
for (const file of fixed) await copyFile(join(web, file), join(folder, basename(file)));
for (const { family, file } of FACES) {
  await copyFile(join(web, "node_modules/@fontsource", family.toLowerCase().replaceAll(" ", "-"), "files", file), join(folder, "fonts", file));
}

// A browser never unloads a module, so an instance that the glue held would never be freed. What a function made goes when nobody holds it.
const glue = await script("sim-glue.js", join(folder, "sim-wasm.js"), {
  globalName: "glue",
  banner: { js: "export function makeGlue() {" },
  footer: { js: "return glue;\n}" },
  // The page hands in a compiled module, so the glue never looks for it by its own address.
  define: { "import.meta.url": "undefined" },
});
const ENGINE = {
  ...(await writeEngine()),
  glue,
  worker: await script("sim-worker.js", "sim/worker.js", { format: "esm" }),
};
const parserGlue = await writeAsset(folder, "story-wasm.js", await readFile(join(folder, "story-wasm.js")));
const PARSER = { ...(await writeParser()), glue: parserGlue };
const STORIES = await writeStoryFiles(folder);
const STILLS = await writeStills(folder);
const [SUMS, PACKS] = [await base64Of("sim/sums.wat"), await base64Of("sim/packs.wat")];
// esbuild inlines a string into the one chunk that reads it, but would put an object into the first download.
const EXCERPTS = JSON.stringify(await excerptsOf(await sourceLines(folder)));
const BUG_LINES = JSON.stringify(bugLines(join(web, "..")));
const parser = await storyParser(folder);
const ARTICLE_STORIES = JSON.stringify((await articleStories()).map(parser.read));
const VERSION = `${JSON.parse(await readSource("package.json")).version} (epoch ${valueIn(STORIES.opening.link, "epoch")})`;
const define = constants({ VERSION, ENGINE, PARSER, STORIES, STILLS, SUMS, PACKS, EXCERPTS, ARTICLE_STORIES, BUG_LINES });
const app = await bundleApp(join(folder, ASSETS), { isRelease, define });
const embed = await bundleEmbed(join(folder, ASSETS), { isRelease, define });
const style = await writeAsset(folder, "style.css", await readSource("style.css"));
const boot = await script("boot.js", "browser/boot.js", { define: constants({ ENGINE }) });
// The poster's style is inlined, to save an unpressed embed a request.
const posterStyle = viewLayout.cssText + (await readSource("embed/embed.css"));
const posterConstants = constants({
  POSTER_CSS: (await transform(posterStyle, { loader: "css", minify: true })).code,
  "STILLS.posters": STILLS.posters,
  EMBED_FILES: { app: embed.main, style },
});
const still = await script("embed-still.js", "embed/still.js", { define: posterConstants });

// By these the element tells run settings from a framework's own attributes.
const linkKeys = [...parser.tables.url_keys.filter((key) => key !== "v"), "challenge"];
const tableStories = (await builtInStories(folder)).filter(({ cues }) => tableCues(cues).length > 0).map(({ name }) => name);
const elementConstants = constants({ LINK_KEYS: linkKeys.sort().join(" "), TABLE_STORIES: tableStories.join(" ") });
await writeFile(join(folder, "embed.js"), await bundleOne("embed/element.js", { minify: isRelease, define: elementConstants }));

// The source URL names the commit. In a script, it would rename every chunk with each push.
const withSource = (/** @type {string} */ html) => html.replace('data-source=""', () => `data-source="${escapeHtml(sourceUrl(process.env, join(web, "..")) ?? "")}"`);
const withZip = (/** @type {string} */ html) => html.replace(" data-source=", ` data-embeds-zip="${EMBEDS_ZIP}"$&`);
const front = await withFirstPaint(folder, withZip(withSource(await readSource("index.html"))));
await writePage(folder, "index.html", front, { "./boot.js": boot, "./style.css": style, "./app.js": app.main, "./sim-glue.js": glue });
await writePage(folder, "embed.html", withSource(await readSource("embed/embed.html")), { "./embed-still.js": still });
await writePreviews(folder, { "forward.js": await script("forward.js", "browser/forward.js"), "style.css": style });
await writeArticles(folder, ENGINE.file);
await writeManual(folder);

// The npm command and the zip make the copy for embeds only from this list.
const { library, challenges } = STORIES.files;
const assets = [still, style, ENGINE.file, glue, ENGINE.worker, library, challenges, PARSER.file, parserGlue, ...embed.chunks];
const embedFiles = ["embed.js", "embed.html", "shared.html", "LICENSE", "THIRD-PARTY-NOTICES.txt", ...FACES.map(({ file }) => `fonts/${file}`)];
await writeFile(join(folder, "embed-files.json"), JSON.stringify([...embedFiles, ...assets.map((name) => `${ASSETS}/${name}`)]));
writeEmbedsZip(join(folder, EMBEDS_ZIP), folder);
