/**
 * The comment that tells a story's generated sentences from its author's. It has a hash of each, so a sentence
 * becomes the author's once it is reworded. As part of the text, it travels in files and share URLs.
 */

import { hashText } from "../share/hash.js";
import { marksAt } from "../story/card-marks.js";
import { marksLine } from "./marks-line.js";

/**
 * @import { Telling } from "../types.js"
 * @typedef {object} Generated
 * @property {number[]} ends the ticks up to which the engine was asked what happened, oldest first
 * @property {Set<string>} hashes
 */

const COMMENT = /<!-- Generated captions, until tick (\d{1,7}(?:, \d{1,7})*):([0-9a-z ]*)-->/;
/** Checking replays the run for each end. */
const ENDS_MAX = 8;
const HASH_LENGTH = 5;

/** @type {Generated} */
export const NOTHING_GENERATED = { ends: [], hashes: new Set() };

/** @param {string} text */
export const sentencesOf = (text) =>
  text
    .replace(/[\s\p{Cc}]+/gu, " ")
    .trim()
    .split(/(?<=[.?!]) (?![^“]*”)/)
    .filter(Boolean);

/** @param {string} sentence @returns {string} as a title */
export const withoutFullStop = (sentence) => sentence.replace(/\.$/, "");

/** A sentence has the same hash as a title and in a text. @param {string} sentence */
export function hashOf(sentence) {
  const title = withoutFullStop(sentencesOf(sentence).join(" "));
  return hashText(title).toString(36).slice(-HASH_LENGTH);
}

/** @param {{ title: string, text: string }} caption */
export const statementsOf = ({ title, text }) => [title, ...sentencesOf(text)];

/** @param {Telling} story @returns {Generated} without the sentences that it no longer has */
export function generatedIn(story) {
  const [, ends, hashes] = COMMENT.exec(story.words) ?? [];
  if (!ends) return NOTHING_GENERATED;
  const listed = new Set(hashes.split(" "));
  const captions = [{ title: story.title, text: story.hook }, ...story.cards];
  const marks = story.cards.map((_, index) => marksLine(marksAt(story, index + 1)));
  const used = [...captions.flatMap(statementsOf), ...marks].map(hashOf).filter((hash) => listed.has(hash));
  if (used.length === 0) return NOTHING_GENERATED;
  return { ends: ends.split(", ").map(Number).slice(-ENDS_MAX), hashes: new Set(used) };
}

/**
 * @param {string} markdown
 * @param {Generated} earlier
 * @param {number} end
 * @param {string[]} statements newly generated for the run up to `end`
 * @returns {string} the Markdown with one comment, at its end
 */
export function withGenerated(markdown, earlier, end, statements) {
  const ends = [...earlier.ends.filter((tick) => tick !== end), end].slice(-ENDS_MAX);
  const hashes = new Set([...earlier.hashes, ...statements.map(hashOf)]);
  const comment = `<!-- Generated captions, until tick ${ends.join(", ")}: ${[...hashes].join(" ")} -->`;
  return `${markdown.replace(COMMENT, "").trimEnd()}\n\n${comment}\n`;
}
