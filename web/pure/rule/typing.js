/** Edits an expression one token at a time, for the editor's buttons. */

/** @typedef {{ text: string, start: number, end: number }} Line an expression and its selection */

const LAST_TOKEN = /([a-z_][\w.]*|[<>=!]=|&&|\|\||\S)?\s*$/iu;

/** @param {Line} line @param {string} content @returns {Line} with the caret after the content */
export function replaceSelection({ text, start, end }, content) {
  const caret = start + content.length;
  return { text: text.slice(0, start) + content + text.slice(end), start: caret, end: caret };
}

/** @param {Line} line @param {string} token @returns {Line} spaced as a person would type it */
export function insertToken(line, token) {
  const [before, after] = [line.text.slice(0, line.start), line.text.slice(line.end)];
  return replaceSelection(line, gap(before, token) + token + gap(token, after));
}

/** @param {Line} line @returns {Line} without its selection, or else without the token before the caret */
export function deleteToken(line) {
  if (line.start < line.end) return replaceSelection(line, "");
  const kept = line.text.slice(0, line.start).replace(LAST_TOKEN, "").trimEnd();
  return replaceSelection({ ...line, start: kept.length }, "");
}

/**
 * @param {string} before
 * @param {string} after
 * @returns {Line} the shortest range of `before` to replace, and the text that takes its place
 */
export function changeBetween(before, after) {
  const shorter = Math.min(before.length, after.length);
  let [start, kept] = [0, 0];
  while (start < shorter && before[start] === after[start]) start += 1;
  while (start + kept < shorter && before.at(-1 - kept) === after.at(-1 - kept)) kept += 1;
  return { text: after.slice(start, after.length - kept), start, end: before.length - kept };
}

/** @param {string} left @param {string} right */
function gap(left, right) {
  const isOneNumber = /\d$/.test(left) && /^\d/.test(right);
  const isCall = /\b(min|max)$/.test(left) && right.startsWith("(");
  return isOneNumber || isCall || /(^|[\s(!])$/.test(left) || /^($|[\s),])/.test(right) ? "" : " ";
}
