/** Lays out an excerpt of Rust for a narrow card: the depth of each line, where lines are left out, and its tokens. */

/**
 * @typedef {[line: number, text: string][]} Excerpt lines of one file, in order
 * @typedef {{ line: number | null, depth: number, text: string }} CodeRow a row without a line stands for omitted ones
 * @typedef {{ kind: "comment" | "string" | "keyword" | "plain", text: string }} Token
 */

const INDENT = 4;
const KEYWORDS = "as async await break const continue else fn for if in let loop match mut pub return while";
const TOKEN = new RegExp(String.raw`(//.*|"(?:\\.|[^"\\])*"|\b(?:${KEYWORDS.replaceAll(" ", "|")})\b)`);

/** @param {Excerpt} excerpt @returns {CodeRow[]} */
export function codeRows(excerpt) {
  const margin = excerpt[0][1].search(/\S/);
  /** @type {CodeRow[]} */
  const rows = [];
  for (const [line, text] of excerpt) {
    const depth = Math.max(0, text.search(/\S/) - margin) / INDENT;
    if (rows.length > 0 && rows.at(-1)?.line !== line - 1) rows.push(omission(depth));
    rows.push({ line, depth, text: text.trim() });
  }
  const openDepth = rows.findLast(({ text }) => text !== "")?.depth ?? 0;
  return openDepth > 0 ? [...rows, omission(openDepth)] : rows;
}

/** @param {number} depth @returns {CodeRow} */
const omission = (depth) => ({ line: null, depth, text: "…" });

/** Joins the lines of each paragraph of a comment, which would otherwise wrap twice. @param {CodeRow[]} rows */
export function joinComments(rows) {
  /** @type {CodeRow[]} */
  const joined = [];
  for (const row of rows) {
    const previous = joined.at(-1);
    // A list item, a heading or a table row starts a paragraph.
    const [, marker, words] = /^(\/\/[/!]? ) *([^-#| ].*)/.exec(row.text) ?? [];
    const continues = marker && previous?.text.startsWith(marker) && !previous.text.startsWith(`${marker}#`);
    if (previous && continues) previous.text += ` ${words}`;
    else joined.push({ ...row });
  }
  return joined;
}

/** @param {string} line @returns {Token[]} */
export function tokensOf(line) {
  return line.split(TOKEN).map((text, index) => {
    if (index % 2 === 0) return { kind: "plain", text };
    if (text.startsWith("//")) return { kind: "comment", text };
    return { kind: text.startsWith('"') ? "string" : "keyword", text };
  });
}
