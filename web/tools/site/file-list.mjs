/**
 * The list of files that each published epoch has beside its `index.html`. A later deployment copies the epoch by it.
 *
 * Every later version must read the lists that are already published, so add keys, and change none.
 */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

export const FILE_LIST = "site-files.json";
export const FILE_ARCHIVE = "site-files.zip";
/** The copy for embeds only. Share links to it, except in an earlier epoch and in the npm package, which lack it. */
export const EMBEDS_ZIP = "vsr-embeds.zip";

/** An earlier epoch needs none of these, and some hosts do not serve the last two as files. */
const UNLISTED = ["v", FILE_LIST, FILE_ARCHIVE, EMBEDS_ZIP, "_headers", "404.html"];

/**
 * @typedef {object} FileList
 * @property {number} epoch
 * @property {number} patches the version of `xtask/src/epochs/patches.rs` that the files have, or 0
 * @property {Record<string, string>} files the SHA-256 of each, by its path
 */

/** @param {Uint8Array} bytes */
export const sha256 = (bytes) => createHash("sha256").update(bytes).digest("hex");

/**
 * Whether a path stays inside its folder on every system. Hidden files fail too, since GitHub Pages omits them.
 * @param {string} path
 */
function isListable(path) {
  const names = path.split("/");
  return !UNLISTED.includes(names[0]) && names.every((name) => /^[^.\\:\p{Cc}][^\\:\p{Cc}]*$/u.test(name));
}

/**
 * @param {string} site a built one, which must not change afterwards
 * @param {number} epoch
 * @param {number} patches
 * @returns {FileList}
 */
export function listFiles(site, epoch, patches) {
  const all = readdirSync(site, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll("\\", "/"));
  const paths = all.filter((path) => isListable(path) && statSync(join(site, path)).isFile()).sort();
  const files = Object.fromEntries(paths.map((path) => [path, sha256(readFileSync(join(site, path)))]));
  return { epoch, patches, files };
}

/** @param {string} text from a host, and so not trusted @returns {FileList} */
export function parseFileList(text) {
  const list = JSON.parse(text);
  const hasNumbers = [list?.epoch, list?.patches].every((number) => Number.isSafeInteger(number) && number >= 0);
  if (!hasNumbers || list.epoch === 0) throw new Error("it lacks its epoch or its patch version");
  if (!list.files?.["index.html"]) throw new Error("it lacks index.html");
  const unsafe = Object.keys(list.files).find((path) => !isListable(path));
  if (unsafe !== undefined) throw new Error(`the path ${JSON.stringify(unsafe)} is not allowed`);
  return list;
}
