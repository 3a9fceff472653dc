/**
 * The two forms of a URL. A browser sends the query to the host, so every URL that is shown, copied or requested has its private parameters
 * in the fragment, after the run. The query form has all parameters in the query. Code reads and edits that form, and earlier builds need it.
 */

import { ONLY_WITH_VARY, PRIVATE_PARAMETERS } from "./private-parameters.js";

/** @param {string} pair such as `note=Hi` */
const keyOf = (pair) => pair.split("=", 1)[0];

/** @param {string[]} pairs @returns {{ hidden: string[], others: string[] }} the private ones, and the rest */
function partition(pairs) {
  const hasVary = pairs.some((pair) => keyOf(pair) === "vary");
  const keys = PRIVATE_PARAMETERS.filter((key) => hasVary || !ONLY_WITH_VARY.includes(key));
  return { hidden: pairs.filter((pair) => keys.includes(keyOf(pair))), others: pairs.filter((pair) => !keys.includes(keyOf(pair))) };
}

/**
 * Values stay encoded as they are. Where both parts of the URL have a parameter, the fragment's counts.
 * @param {string} url absolute or relative, in either form
 * @returns {{ path: string, parameters: string[], run: string }}
 */
function parse(url) {
  // An embed's run may itself be a whole URL, whose query is left alone.
  const [, path, query = "", outer = "", fragment = ""] = /^([^?#]*)(?:\?([^#]*))?(?:#(.*#)?(.*))?$/s.exec(url) ?? [];
  const { hidden, others } = partition(fragment.split("&"));
  const keys = hidden.map(keyOf);
  const queried = query.split("&").filter((pair) => pair !== "" && !keys.includes(keyOf(pair)));
  return { path, parameters: [...queried, ...hidden], run: outer + others.join("&") };
}

/** @param {string} path @param {string[]} query @param {string[]} fragment */
function write(path, query, fragment) {
  const [search, hash] = [query, fragment].map((parts) => parts.filter(Boolean).join("&"));
  return `${path}${search && `?${search}`}${hash && `#${hash}`}`;
}

/** @param {string} url @returns {string} the same URL with only the run in its fragment. It must not be requested from this build */
export function queryForm(url) {
  const { path, parameters, run } = parse(url);
  return write(path, parameters, [run]);
}

/** @param {string} url @returns {string} the same URL with nothing private in its query */
export function fragmentForm(url) {
  const { path, parameters, run } = parse(url);
  const { hidden, others } = partition(parameters);
  // Chat apps leave final punctuation out of a URL.
  return write(path, others, [run, hidden.join("&").replace(/[!'()*._~-]$/, percentEncode)]);
}

/** @param {string} fragment without `#` @returns {string} without its private parameters */
export const runIn = (fragment) => parse(`#${fragment}`).run;

/** @param {string} mark an ASCII character */
export const percentEncode = (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`;
