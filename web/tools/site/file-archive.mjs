/** The zip of a published epoch's listed files, by which a later deployment copies it in one request. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unzipSync } from "fflate";
import { FILE_ARCHIVE, sha256 } from "./file-list.mjs";
import { writeZip } from "./zip.mjs";

/** @typedef {import("./file-list.mjs").FileList} FileList */

/** @param {string} site @param {FileList} list */
export function writeArchive(site, list) {
  const files = Object.keys(list.files).map((path) => ({ path, bytes: readFileSync(join(site, path)) }));
  writeZip(join(site, FILE_ARCHIVE), files);
}

/**
 * @param {Uint8Array | null} archive from a host, so it may be missing, damaged or left from another deployment
 * @param {FileList} list
 * @returns {Map<string, Uint8Array>} the files in it that have their listed hash
 */
export function unpack(archive, list) {
  try {
    const files = archive ? unzipSync(archive, { filter: ({ name }) => Object.hasOwn(list.files, name) }) : {};
    return new Map(Object.entries(files).filter(([path, bytes]) => sha256(bytes) === list.files[path]));
  } catch {
    return new Map();
  }
}
