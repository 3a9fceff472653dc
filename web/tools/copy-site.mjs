#!/usr/bin/env node
/** The package's `vsr-playground` command: copies the built site, which lies beside it, into a folder of static files, or renders a poster. */

import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const USAGE = `Usage: vsr-playground copy FOLDER
       vsr-playground poster URL FILE.svg

copy    Copies the playground into your site's static files:
          vsr-playground copy public/vsr
poster  Draws a run for a figure's poster attribute:
          vsr-playground poster "?to=90&hide=sessions#v=1&story=rescue" rescue.svg`;

const site = fileURLToPath(new URL("site/", import.meta.url));
const words = process.argv.slice(2);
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

/** @param {unknown} error */
function fail(error) {
  console.error(`error: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}

if (words.includes("--help") || words.includes("-h")) {
  console.log(USAGE);
} else if (command === "poster" && words.length === 3 && /\.svg$/i.test(file)) {
  try {
    const { poster } = await import(new URL("site/poster.mjs", import.meta.url).href);
    writeFileSync(file, poster(words[1]));
    console.log(`Saved the poster as ${file}`);
  } catch (error) {
    fail(error);
  }
} else if (command !== "copy" || !folder || folder.startsWith("-") || words.length > 2) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  try {
    const isEarlierCopy = existsSync(join(folder, "embed-still.js"));
    const clash = isEarlierCopy ? undefined : readdirSync(site).find((name) => existsSync(join(folder, name)));
    if (clash) throw new Error(`${join(folder, clash)} would be overwritten. Use a separate folder, such as ${join(folder, "vsr")}.`);
    cpSync(site, folder, { recursive: true });
    escapeTemplateTags(folder);
    console.log(`Copied the playground to ${folder}`);
  } catch (error) {
    fail(error);
  }
}
