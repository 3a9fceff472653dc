/** Writes the zip files of the site and of a release. */

import { writeFileSync } from "node:fs";
import { zipSync } from "fflate";
import { embedCopy } from "./embed-copy.mjs";

/** Deflate would gain nothing on these. */
const COMPRESSED = /\.(png|gif|woff2|xz|zip)$/;
/** The zip format's code for file attributes that hold Unix permissions. */
const UNIX = 3;

/**
 * @param {string} zip
 * @param {{ path: string, bytes: Uint8Array, mode?: number }[]} files
 */
export function writeZip(zip, files) {
  /** @type {import("fflate").Zippable} */
  const entries = {};
  for (const { path, bytes, mode = 0o644 } of files) {
    entries[path] = [bytes, { level: COMPRESSED.test(path) ? 0 : 6, os: UNIX, attrs: (0o100000 | mode) << 16 }];
  }
  writeFileSync(zip, zipSync(entries));
  return zip;
}

/** Zips the copy for embeds only, as the folder `vsr/`. @param {string} zip @param {string} site */
export function writeEmbedsZip(zip, site) {
  const files = embedCopy(site).map(({ path, bytes }) => ({ path: `vsr/${path}`, bytes }));
  return writeZip(zip, files);
}
