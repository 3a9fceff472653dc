/**
 * The sender's note: a line of plain text in the `note` parameter of a share URL.
 * The engine's `scenario/pasted/note.rs` has the same rules, for the CLI.
 */

import { fragmentForm, percentEncode, queryForm } from "./url-forms.js";

/** In Unicode code points. */
export const NOTE_LENGTH_MAX = 280;

const KEY = /(?:[?&]|&amp;)note=/g;
const RUN_START = /^[A-Za-z\d-]+(?:=|%3D)/;
const SPACE = /[ \t\n\f\r]/;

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

/**
 * A note may quote a run or a command, so it must be taken out before the text is searched for one.
 * @param {string} text a link, or pasted text that contains one
 * @returns {{ rest: string, note: string | null }} the text with empty notes, and the first note
 */
export function splitNote(text) {
  /** @type {string | null} */
  let note = null;
  if (!text.includes("note=")) return { rest: text, note };
  const parts = text.split("#").map((part, index, all) => {
    const range = RUN_START.test(all[index + 1] ?? "") && noteRange(part);
    if (!range) return part;
    note ??= noteIn(`note=${joinLines(part.slice(range.from, range.until))}`);
    return part.slice(0, range.from) + part.slice(range.until);
  });
  return { rest: parts.join("#"), note };
}

/** Finds the value of the first `note` in the query at the end of a text. @param {string} text */
function noteRange(text) {
  // Only the note's own value may have spaces, so it starts in or just before the last word.
  const lastSpace = Math.max(...[..." \t\n\f\r"].map((space) => text.lastIndexOf(space)));
  let from = -1;
  for (const { index, 0: key } of text.matchAll(KEY)) {
    from = index + key.length;
    if (index > lastSpace) break;
  }
  if (from < 0) return null;
  const [value] = text.slice(from).split("&", 1);
  const until = from + value.length;
  // The parameter of some other URL, followed by prose.
  const hasUrl = SPACE.test(value) && value.includes("://");
  const isProse = lastSpace >= until || hasUrl || (value.includes("\n") && SPACE.test(joinLines(value)));
  return isProse ? null : { from, until };
}

/** Undoes the wrapping and quoting of an email. @param {string} value */
function joinLines(value) {
  const lines = value.split("\n");
  return lines.map((line) => line.replace(/^[> \t]+/, "").trimEnd()).join("");
}
