/** Escapes text for GitHub-flavoured Markdown, so that it shows as it was typed, in a paragraph or a table cell. */

import { cleanNote } from "./note.js";

/** Printable ASCII without the characters that would end a code span or a cell, or else one of those. */
const WORD_OR_MARK = /[!-[\]-_a-{}~]+|[\\`|]/g;
const MARK = /[\\`|*_~[\]<>&$]/g;
/** Mentions, references to issues and commits, URLs, domains and emoji codes, which a backslash does not disarm. */
const LINKED = /@|#\d|gh-\d|(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{7}|\/\/|\.[a-z]{2}|www\.|\w:\w*[a-z]|:[\w+-]+:/i;

/** @param {string} text */
const escapeMarks = (text) => text.replace(MARK, "\\$&");

/**
 * @param {string} text
 * @returns {string} one line, for use after the start of a Markdown line
 */
export function markdownText(text) {
  return cleanNote(text).replace(WORD_OR_MARK, (word) => {
    if (!LINKED.test(word)) return escapeMarks(word);
    const code = word.replace(/[.,;]$/, "");
    return `\`${code}\`${word.slice(code.length)}`;
  });
}
