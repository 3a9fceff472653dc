/**
 * The sender's note: a line of plain text in the `note` parameter of a share URL's query. It is never in the fragment,
 * where earlier releases would refuse it. The engine's `scenario/pasted/note.rs` has the same rules, for the CLI.
 */

/** In Unicode code points. */
export const NOTE_LENGTH_MAX = 280;

/** The lookahead requires a run after the query. */
const NOTE_IN_URL = /([?&](?:amp;)?note=)([^&#]{0,65536})(?=(?:&[^#\s]*)?#[\w-]+(?:=|%3D))/gi;
const LINE_WRAP = /\s*\n[>\s]*/g;

/**
 * @param {string} text
 * @returns {string} one line, without the characters that control a terminal or reorder the text around them
 */
export function cleanNote(text) {
  return text
    .replace(/\r\n|[\t-\r\x85\u2028\u2029]/g, " ")
    .replace(/[\p{Cc}\p{Bidi_Control}\ufeff]/gu, "")
    .replace(/\p{Cs}/gu, "\ufffd")
    .trim();
}

/** @param {string} note */
export const noteLength = (note) => [...note].length;

/** @param {string} note */
export const isNoteTooLong = (note) => noteLength(note) > NOTE_LENGTH_MAX;

/** @param {string} query @returns {string} its note, even one that is too long; empty if it has none */
export const noteIn = (query) => cleanNote(new URLSearchParams(query).get("note") ?? "");

/**
 * @param {string} url absolute
 * @param {string} note replaces the URL's own; an empty one only removes that
 * @returns {string}
 */
export function withNote(url, note) {
  const result = new URL(url);
  const pairs = result.search.slice(1).split("&");
  const kept = pairs.filter((pair) => pair !== "" && !new URLSearchParams(pair).has("note"));
  result.search = (note === "" ? kept : [...kept, `note=${encodeNote(note)}`]).join("&");
  return result.href;
}

/** Markdown and chat apps format, or end a URL at, the punctuation that `encodeURIComponent` leaves. @param {string} note */
function encodeNote(note) {
  const encode = (/** @type {string} */ mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`;
  return encodeURIComponent(note).replace(/[!'()*._~-]/g, encode);
}

/**
 * A note may quote a run or a command, so it must be taken out before the text is searched for one.
 * @param {string} text a link, or pasted text that contains one
 * @returns {{ rest: string, note: string | null }} the text with empty notes, and the first note
 */
export function splitNote(text) {
  /** @type {string | null} */
  let note = null;
  const rest = text.replace(NOTE_IN_URL, (all, key, value) => {
    const joined = value.replace(LINE_WRAP, "");
    // The parameter of some other URL, followed by prose.
    if (/\s/.test(value) && (value.includes("://") || (joined !== value && /\s/.test(joined)))) return all;
    note ??= noteIn(`note=${joined}`);
    return key;
  });
  return { rest, note };
}
