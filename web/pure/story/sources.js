/** Splits a story's `Source:` line into labels and URLs. Stories are untrusted text, so only HTTP(S) URLs and pages of the manual become links. */

import { citationUrl } from "../help/manual.js";

/** @typedef {{ label: string, url: string | null }} Source */

/** Parentheses belong to a URL only in pairs, as on Wikipedia. */
const URL_PATTERN = /(https?:\/\/(?:[^\s<>()[\]`"]|\([^\s<>()]*\))+)/i;

/**
 * @param {string} line `Title, URL`, `[Title](URL)`, a bare URL or plain text; or several of these
 * @returns {Source[]}
 */
export function parseSources(line) {
  const parts = line.split(URL_PATTERN);
  const [, title = line, citation = line] = /^\[([^\]]+)\]\((.+)\)$/.exec(line) ?? [];
  const manual = parts.length === 1 && citationUrl(citation);
  if (manual) return [{ label: title, url: manual }];
  /** @type {Source[]} */
  const sources = [];
  for (let index = 0; index < parts.length; index += 2) {
    const url = parts[index + 1]?.replace(/[.,;]$/, "") ?? null;
    const text = (parts[index] ?? "").replace(/[[\]*`]/g, "");
    const label = /[^\s,;.:()>](?:.*[^\s,;:(<])?/.exec(text)?.[0].replace(/^<$/, "") || url?.replace(/^https?:\/\//i, "");
    if (label) sources.push({ label, url });
  }
  return sources;
}
