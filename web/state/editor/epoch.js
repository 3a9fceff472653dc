/** Writes an epoch into a story's `Settings:`, where the page and the CLI read it. */

import { runOf, valueIn } from "../../pure/link.js";
import { Engine } from "../../sim/engine.js";
import { parseStory } from "../../sim/stories.js";

/** An epoch that no story uses, written to test whether an edit changes the parsed settings. */
const PROBE = 999_999;
const PLACES_MAX = 12;
/** Records the epoch in a text that does not parse. */
const COMMENT = /\n*<!-- epoch=(\d+) -->\n?/;

/** @param {string} text @returns whether it is the editor's file of a draft that does not parse */
export const isUnfinishedDraft = (text) => COMMENT.test(text);

/** @type {number | null} */
let current = null;

export async function currentEpoch() {
  current ??= (await Engine.make()).epoch;
  return current;
}

/**
 * @param {string} text
 * @param {number} epoch
 * @returns {Promise<string>} the same story, pinned to `epoch`
 */
export async function withEpoch(text, epoch) {
  const bare = text.replace(COMMENT, "\n");
  const write = await findEdit(bare, [...replacements(bare), ...insertions(bare)]);
  return write ? write(epoch) : `${bare.replace(/\n+$/, "")}\n\n<!-- epoch=${epoch} -->\n`;
}

/** @param {string} text @returns {Promise<number | null>} the epoch that the text states */
export async function statedEpoch(text) {
  const isInSettings = await findEdit(text, replacements(text));
  return Number(isInSettings ? valueIn((await parseStory(text)).link, "epoch") : COMMENT.exec(text)?.[1]) || null;
}

/** @typedef {(epoch: number) => string} Edit */

/**
 * Settings have many accepted forms, so the parser decides which edit changes the epoch and nothing else.
 * @param {string} text
 * @param {Edit[]} edits
 */
async function findEdit(text, edits) {
  const parse = (/** @type {string} */ markdown) => parseStory(markdown).catch(() => null);
  const story = edits.length > 0 ? await parse(text) : null;
  if (!story) return null;
  for (const edit of edits) {
    const edited = await parse(edit(PROBE));
    if (edited && valueIn(edited.link, "epoch") === String(PROBE) && contentOf(edited) === contentOf(story)) return edit;
  }
  return null;
}

/** @param {import("../../pure/types.js").Telling} story */
function contentOf({ link, words, action_lines, ...rest }) {
  return JSON.stringify([runOf(link), rest], (key, value) => (key === "line" ? undefined : value));
}

/**
 * @param {string} text
 * @param {RegExp} pattern
 * @param {(epoch: number, match: RegExpMatchArray) => string} replacement
 * @returns {Edit[]} one for each match
 */
function editsAt(text, pattern, replacement) {
  const matches = [...text.matchAll(pattern)].slice(0, PLACES_MAX);
  return matches.map((match) => (epoch) => text.slice(0, match.index) + replacement(epoch, match) + text.slice(match.index + match[0].length));
}

/** @param {string} text */
function replacements(text) {
  return editsAt(text, /(\bepoch["'`]? {0,20}[=:|][ "'`]{0,20})\d+/gi, (epoch, [, key]) => key + epoch);
}

/** @param {string} text */
function insertions(text) {
  const field = /\bsettings\b/i.exec(text)?.index ?? text.length;
  const [before, rest] = [text.slice(0, field), text.slice(field)];
  const inField = [
    editsAt(rest, /\b[a-z-]{1,30}=[\w.&=-]*\w/gi, (epoch, [pairs]) => `${pairs}&epoch=${epoch}`),
    // A line of a list, a table or front matter, and a member of a JSON or TOML object.
    editsAt(
      rest,
      /^([ \t*|-]{0,20}["`]?)[a-z-]{1,30}(["`]? {0,20}[:=|] {0,20})["`]?[\w.-]+["`]?( *[|,]?)$/gim,
      (epoch, [line, lead, sign, end]) => `${lead}epoch${sign}${epoch}${end}\n${line}`,
    ),
    editsAt(rest, /\{(?=\s*("?)[a-z-]{1,30}"?( ?[:=]))/gi, (epoch, [, quote, sign]) => `{${quote}epoch${quote}${sign} ${epoch}, `),
    editsAt(rest, /\b[a-z-]{1,30}( ?[:=] ?)[\w.-]*\w/gi, (epoch, [pair, sign]) => `${pair}, epoch${sign}${epoch}`),
    editsAt(rest, /\b(none|defaults?)\b/gi, (epoch) => `epoch=${epoch}`),
  ];
  const aboveCard = editsAt(text, /^(?=#{1,6} |.+\n(?:=+|-+)$)|$(?![\s\S])/gm, (epoch) => `\nSettings: \`epoch=${epoch}\`\n\n`);
  const tidy = (/** @type {Edit} */ edit) => (/** @type {number} */ epoch) => edit(epoch).replace("\n\n\nSettings: `epoch", "\n\nSettings: `epoch");
  // Try the second heading first, since the first is usually the title.
  const headings = [...aboveCard.slice(1, 2), ...aboveCard.slice(0, 1), ...aboveCard.slice(2)].map(tidy);
  return [...inField.flat().map((edit) => (/** @type {number} */ epoch) => before + edit(epoch)), ...headings];
}
