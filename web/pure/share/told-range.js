/**
 * The last tick that the sender's What happened covers, as `subject=run.TICK` in a share URL.
 * It is a private parameter that an embed does not take from its `link`, and that the CLI skips.
 */

import { fragmentForm } from "./url-forms.js";

/** @param {string} text a URL, or pasted text with one @returns {number} 0 if it names no such tick */
export function toldUntilIn(text) {
  return Number(/(?:[?&#;]|%26)subject(?:=|%3D)run\.(\d{1,8})(?!\d)/.exec(text)?.[1] ?? 0);
}

/** @param {string} url without that parameter @param {number} tick 0 adds nothing */
export function withToldUntil(url, tick) {
  return tick === 0 ? url : fragmentForm(`${url}${url.includes("#") ? "&" : "#"}subject=run.${tick}`);
}
