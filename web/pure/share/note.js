/**
 * The sender's note: a line of plain text in the `note` parameter of a share URL.
 * The engine's `scenario/pasted/note.rs` has the same rules, for the CLI.
 */

import { fragmentForm, percentEncode, queryForm } from "./url-forms.js";

/** In Unicode code points. */
export const NOTE_LENGTH_MAX = 280;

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

/** @param {string} note one that is too long */
export function noteRefusal(note) {
  return `The sender’s note is not shown: it has ${noteLength(note)} characters, and the limit is ${NOTE_LENGTH_MAX}.`;
}

/** @param {string} query @returns {string} its note, even one that is too long; empty if it has none */
export const noteIn = (query) => cleanNote(new URLSearchParams(query).get("note") ?? "");

/**
 * @param {string} url absolute
 * @param {string} note replaces the URL's own; an empty one only removes that
 * @returns {string}
 */
export function withNote(url, note) {
  const result = new URL(queryForm(url));
  const pairs = result.search.slice(1).split("&");
  const kept = pairs.filter((pair) => pair !== "" && !new URLSearchParams(pair).has("note"));
  result.search = (note === "" ? kept : [...kept, `note=${encodeNote(note)}`]).join("&");
  return fragmentForm(result.href);
}

/**
 * Markdown and chat apps format, or end a URL at, the punctuation that `encodeURIComponent` leaves.
 * @param {string} note
 */
function encodeNote(note) {
  return encodeURIComponent(note).replace(/[!'()*._~-]/g, percentEncode);
}
