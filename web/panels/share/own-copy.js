/** Where the author's own site has its copy for embeds and its posters. Only embed code uses them: share URLs need a full site. */

import { parseFolder } from "../../pure/share/address.js";
import { embedUrl } from "../../browser/public-address.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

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

/** @param {string} url of a frame on this site @returns {{ address: string, isOwnCopy: boolean }} where a post loads that frame from */
export function frameSource(url) {
  const copy = addressOf("copy");
  return { address: copy ? fragmentForm(url.replace(/^[^?#]*\//, () => copy)) : embedUrl(url), isOwnCopy: copy !== "" };
}

/** @param {string} name of a saved poster, or an empty string @returns {string} where a post loads it from */
export const posterUrl = (name) => name && addressOf("posters") + name;

/** @returns {string} where the author must put a poster, as the end of a sentence */
export function posterPlace() {
  const folder = addressOf("posters");
  return folder ? `in ${folder}` : "beside your page";
}
