/** Where the author has published the site, for URLs that are made on a local server. */

import { isLocal, parseSiteAddress } from "../pure/share/address.js";
import { fragmentForm } from "../pure/share/url-forms.js";

const KEY = "vsr-public-address";

/** Used where storage is blocked. */
let unsaved = "";

/** @returns {string} the URL or path of the published site's folder, or an empty string */
export function publicAddress() {
  if (!isLocal(location.href)) return "";
  try {
    return parseSiteAddress(unsaved || (localStorage.getItem(KEY) ?? "")) ?? "";
  } catch {
    return "";
  }
}

/** @param {string} address */
export function setPublicAddress(address) {
  try {
    localStorage.setItem(KEY, address);
  } catch {
    unsaved = address;
  }
}

/**
 * @param {string} url a URL of this site
 * @returns {string} that URL as it is handed out: with nothing private in its query, and on the published site if its address is known
 */
export function publicUrl(url) {
  return publicAddress().startsWith("/") ? fragmentForm(url) : embedUrl(url);
}

/** As `publicUrl`, for code in a page of the published site, where a path is enough. @param {string} url */
export function embedUrl(url) {
  const [here, there] = [new URL(".", location.href).href, publicAddress()];
  return fragmentForm(there && url.startsWith(here) ? there + url.slice(here.length) : url);
}
