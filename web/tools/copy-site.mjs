#!/usr/bin/env node
/** The package's `vsr-playground` command: copies the built site, which lies beside it, into a folder of static files, or renders a poster. */

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { embedCopy } from "./site/embed-copy.mjs";

const USAGE = `Usage: vsr-playground copy [--embeds-only] FOLDER
       vsr-playground poster URL FILE.svg

copy    Copies the playground into your site's static files:
          vsr-playground copy public/vsr
        --embeds-only copies only what embeds and figures need, which is about 3.6 MB.
poster  Draws a run or a story file for a figure's poster attribute:
          vsr-playground poster "?to=90&hide=sessions#v=1&story=rescue" rescue.svg
          vsr-playground poster "clog.md?steps&step=2" clog.svg`;

const site = fileURLToPath(new URL("site/", import.meta.url));
const isEmbedsOnly = process.argv.includes("--embeds-only");
const words = process.argv.slice(2).filter((word) => word !== "--embeds-only");
const [command, folder, file] = words;

/**
 * The manual quotes template code, which a generator such as Eleventy would try to run. Archived builds have manuals too.
 * @param {string} copy
 */
function escapeTemplateTags(copy) {
  for (const path of readdirSync(site, { recursive: true, encoding: "utf8" })) {
    if (/(^|[\\/])docs[\\/].*\.html$/.test(path)) writeFileSync(join(copy, path), readFileSync(join(site, path), "utf8").replace(/\{(?=[{%#])/g, "&#123;"));
  }
}

/** @param {string} target */
function copy(target) {
  const isEarlierCopy = ["embed.js", "embed.html", "THIRD-PARTY-NOTICES.txt"].every((name) => existsSync(join(target, name)));
  const clash = isEarlierCopy ? undefined : readdirSync(site).find((name) => existsSync(join(target, name)));
  if (clash) throw new Error(`${join(target, clash)} would be overwritten. Use a separate folder, such as ${join(target, "vsr")}.`);
  if (isEmbedsOnly && existsSync(join(target, "sim-wasm_bg.wasm"))) {
    throw new Error(`${target} holds a full copy, whose pages would break. Delete it first, or leave out --embeds-only.`);
  }
  removeOldAssets(target);
  if (!isEmbedsOnly) {
    cpSync(site, target, { recursive: true });
    return escapeTemplateTags(target);
  }
  for (const { path, bytes } of embedCopy(site)) {
    mkdirSync(dirname(join(target, path)), { recursive: true });
    writeFileSync(join(target, path), bytes);
  }
}

/** Their names change with each release, so they would pile up. A file of the user's has no hash in its name. @param {string} target */
function removeOldAssets(target) {
  const assets = join(target, "assets");
  for (const name of existsSync(assets) ? readdirSync(assets) : []) {
    if (/^app-.*-[A-Z\d]{8}\.js$|-[a-f\d]{10}(\.|$)/.test(name)) rmSync(join(assets, name), { recursive: true });
  }
}

/** @param {unknown} error */
function fail(error) {
  console.error(`error: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}

if (words.includes("--help") || words.includes("-h")) {
  console.log(USAGE);
} else if (command === "poster" && words.length === 3 && /\.svg$/i.test(file)) {
  try {
    const { poster, decodeText } = await import(new URL("site/poster.mjs", import.meta.url).href);
    const [, story, query = ""] = /^([^?#]+\.md)(\?[^#]*)?$/i.exec(words[1]) ?? [];
    const text = story && decodeText(readFileSync(story), () => console.warn(`warning: ${story} is not UTF-8, so it was read as Windows-1252`));
    if (text === null) throw new Error(`${story} is not text, or it is damaged. Save it as UTF-8 text`);
    if (story && !text.trim()) throw new Error(`${story} is empty`);
    writeFileSync(file, poster(story ? `${query}#${encodeURIComponent(text)}` : words[1]));
    console.log(`Saved the poster as ${file}`);
  } catch (error) {
    fail(error);
  }
} else if (command !== "copy" || !folder || folder.startsWith("-") || words.length > 2) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  try {
    copy(folder);
    const lacks = "It lacks the playground's own page, the manual, stories' posters and earlier epochs, as its index.html says.";
    console.log(isEmbedsOnly ? `Copied what embeds need to ${folder}. ${lacks}` : `Copied the playground to ${folder}`);
  } catch (error) {
    fail(error);
  }
}
