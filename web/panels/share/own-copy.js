/** Where the author's own site has its copy for embeds and its posters. Only embed code uses them: share URLs need a full site. */

import { parseFolder } from "../../pure/share/address.js";
import { embedUrl } from "../../browser/public-address.js";

/** @typedef {"copy" | "posters"} Folder */

/** Used where storage is blocked. @type {Partial<Record<Folder, string>>} */
const unsaved = {};

/** @param {Folder} folder @returns {string} its URL or path, or an empty string */
export function addressOf(folder) {
  try {
    return unsaved[folder] ?? parseFolder(localStorage.getItem(`vsr-${folder}-address`) ?? "") ?? "";
  } catch {
    return "";
  }
}

/** @param {Folder} folder @param {string} address */
export function setAddress(folder, address) {
  try {
    localStorage.setItem(`vsr-${folder}-address`, address);
  } catch {
    unsaved[folder] = address;
  }
}

/** @param {string} url of a frame on this site @returns {string} where a post loads that frame from */
export function frameUrl(url) {
  const copy = addressOf("copy");
  // A copy of 0.1.11 refuses private parameters in the fragment. Its host also serves the post, so it has their values already.
  return copy ? url.replace(/^[^?#]*\//, () => copy) : embedUrl(url);
}

/** @param {string} name of a saved poster, or an empty string @returns {string} where a post loads it from */
export const posterUrl = (name) => name && addressOf("posters") + name;

/** @returns {string} where the author must put a poster, as the end of a sentence */
export function posterPlace() {
  const folder = addressOf("posters");
  return folder ? `in ${folder}` : "beside your page";
}
