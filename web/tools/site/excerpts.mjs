/**
 * Extracts the lines of Rust that the page shows for a decision. It reads the structure from the indentation, which
 * rustfmt guarantees, so it needs no parser.
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { glueUrl } from "../glue.mjs";

/** @import { Excerpt } from "../../pure/help/code.js" */
/** @import { SourceLine } from "../../pure/types.js" */
/** @typedef {[first: number, last: number]} Range indices of lines */

/** Of code, without the function's comment and signature. */
const LINES_MAX = 24;

const ROOT = new URL("../../../", import.meta.url);
const FUNCTION = /^\s*(pub(\(.*?\))? )?(const )?(async )?fn /;
/** A comment or an attribute, which belongs to the line below. */
const PREAMBLE = /^\s*(\/\/|#\[)/;
/** A line that continues a statement at the statement's own indentation. */
const CONTINUATION = /^\s*([)\]{}.]|else\b|where\b)/;

/** @param {string} line */
const indentOf = (line) => (line.trim() === "" ? Number.POSITIVE_INFINITY : line.search(/\S/));

/** @param {Range} range */
const lengthOf = ([first, last]) => last - first + 1;

/**
 * @param {string[]} lines
 * @param {Range} range the inside of a block, or a whole file
 * @returns {Range[]} its items, statements or match arms, each with its comment
 */
function statementsIn(lines, [first, last]) {
  const indent = Math.min(...lines.slice(first, last + 1).map(indentOf));
  /** @type {Range[]} */
  const statements = [];
  for (let index = first; index <= last; index++) {
    const line = lines[index];
    if (line.trim() === "") continue;
    const current = statements.at(-1);
    const continues = indentOf(line) > indent || CONTINUATION.test(line) || PREAMBLE.test(lines[index - 1] ?? "");
    if (current && continues) current[1] = index;
    else statements.push([index, index]);
  }
  return statements;
}

/** @param {string[]} lines @param {number} index @param {number} indent @returns {Range} the deeper lines around it */
function blockAround(lines, index, indent) {
  let [first, last] = [index, index];
  while (first > 0 && indentOf(lines[first - 1]) > indent) first--;
  while (last + 1 < lines.length && indentOf(lines[last + 1]) > indent) last++;
  return [first, last];
}

/**
 * Adds whole statements while they fit. Earlier ones come first, since they hold the conditions that led here.
 * @param {Range[]} statements
 * @param {number} place
 * @returns {Range}
 */
function withNeighbours(statements, place) {
  let [first, last] = [place, place];
  const fits = (/** @type {number} */ from, /** @type {number} */ to) =>
    from >= 0 && to < statements.length && lengthOf([statements[from][0], statements[to][1]]) <= LINES_MAX;
  while (fits(first - 1, last)) first--;
  while (fits(first, last + 1)) last++;
  const [start, end] = [statements[first][0], statements[last][1]];
  // A long `match` often follows a few short lines, and its first arms say more than nothing.
  const hasRoom = last + 1 < statements.length && lengthOf([start, end]) <= LINES_MAX / 2;
  return [start, hasRoom ? start + LINES_MAX - 1 : end];
}

/**
 * @param {string[]} lines
 * @param {Range} block
 * @param {number} target
 * @returns {Range[]} the statements around the target, after the opening line of each block that is too long to show
 */
function rangesIn(lines, block, target) {
  const statements = statementsIn(lines, block);
  const place = statements.findIndex(([, last]) => last >= target);
  const [first, last] = statements[place];
  const code = lines.findIndex((line, index) => index >= first && !PREAMBLE.test(line));
  const indent = indentOf(lines[code]);
  const isFunction = FUNCTION.test(lines[code]);
  const isImpl = /^(impl|trait|mod)\b/.test(lines[code]);
  if (isImpl) return rangesIn(lines, blockAround(lines, target, indent), target);
  if (lengthOf([code, last]) <= LINES_MAX) return [isFunction || indent === 0 ? [first, last] : withNeighbours(statements, place)];
  const opening = lines.findIndex((line, index) => index >= code && line.endsWith("{"));
  const inner = Math.max(target, opening + 1);
  if (opening < 0 || opening >= last || indentOf(lines[inner]) <= indent) return [[target, Math.min(last, target + LINES_MAX - 1)]];
  const body = blockAround(lines, inner, indent);
  // The line above the body may be an `else`, without which the excerpt would say the opposite.
  return [[first, opening], [body[0] - 1, body[0] - 1], ...rangesIn(lines, body, inner)];
}

/**
 * @param {string} text a file
 * @param {number} line from 1. The first line stands for the file's opening comment
 * @returns {Excerpt}
 */
export function excerptOf(text, line) {
  const lines = text.split(/\r?\n/);
  if (line === 1) {
    const length = lines.findIndex((each) => !each.startsWith("//!"));
    return lines.slice(0, length).map((each, index) => [index + 1, each]);
  }
  const ranges = rangesIn(lines, [0, lines.length - 1], line - 1);
  const isShown = (/** @type {number} */ index) => ranges.some(([first, last]) => first <= index && index <= last);
  return lines.flatMap((each, index) => (isShown(index) ? [[index + 1, each]] : []));
}

/** @param {string} folder a built site @returns {Promise<SourceLine[]>} every line that an event can name */
export async function sourceLines(folder) {
  const glue = await import(glueUrl(folder));
  glue.initSync({ module: await readFile(join(folder, "sim-wasm_bg.wasm")) });
  return glue.source_lines();
}

/** @param {SourceLine[]} sources @returns {Promise<Record<string, Excerpt>>} by `path:line` */
export async function excerptsOf(sources) {
  /** @type {Record<string, Excerpt>} */
  const excerpts = {};
  for (const { path, line } of sources) {
    excerpts[`${path}:${line}`] = excerptOf(await readFile(new URL(path, ROOT), "utf8"), line);
  }
  return excerpts;
}
