/**
 * The arithmetic of the tables of runs: reading, folding and comparing hashes. It must never run anything.
 */

/**
 * A golden Run as the native binary prints it. Where `links` stands instead of `link`, `hash` is the fold of theirs.
 * @typedef {{name: string, link?: string, links?: string[], ticks: number, hash: string}} GoldenRun
 */

/**
 * @param {string} text one JSON object a line
 * @returns {any[]}
 */
export function readLines(text) {
  return text
    .split("\n")
    .filter((line) => line.trim() !== "")
    .map((line) => JSON.parse(line));
}

/**
 * Folds hashes into one: FNV-1a of 64 bits over their bytes, most significant first.
 * @param {string[]} hashes 16 hexadecimal digits each
 * @returns {string} 16 hexadecimal digits
 */
export function fold(hashes) {
  let folded = 0xcbf29ce484222325n;
  for (const hash of hashes) {
    for (let at = 0; at < hash.length; at += 2) {
      const byte = BigInt(`0x${hash.slice(at, at + 2)}`);
      folded = BigInt.asUintN(64, (folded ^ byte) * 0x100000001b3n);
    }
  }
  return folded.toString(16).padStart(16, "0");
}

/**
 * @param {object} results
 * @param {GoldenRun[]} results.pinned
 * @param {GoldenRun[] | null} results.native null leaves out its column
 * @param {Map<string, string>} results.node
 * @param {Map<string, string>} results.chromium
 * @returns {{lines: string[], equal: number, different: number}} the table to print, and its counts
 */
export function compare({ pinned, native, node, chromium }) {
  const pinnedByName = new Map(pinned.map((run) => [run.name, run]));
  const nativeByName = native ? new Map(native.map((run) => [run.name, run])) : pinnedByName;
  const names = [...new Set([...nativeByName.keys(), ...pinnedByName.keys()])];
  const width = Math.max(4, ...names.map((name) => name.length));
  const row = (/** @type {string[]} */ cells) =>
    cells.map((cell, at) => cell.padEnd(at === 0 ? width : 16)).join("  ").trimEnd();
  const lines = [row(["Run", "pinned", ...(native ? ["native"] : []), "Node", "Chromium", ""])];
  let equal = 0;
  for (const name of names) {
    const was = pinnedByName.get(name);
    const is = nativeByName.get(name);
    const cells = [was?.hash, ...(native ? [is?.hash] : []), node.get(name), chromium.get(name)].map((cell) => cell ?? "missing");
    const isSameRun = JSON.stringify({ ...was, hash: "" }) === JSON.stringify({ ...is, hash: "" });
    const isEqual = isSameRun && cells.every((cell) => cell === cells[0]);
    if (isEqual) equal += 1;
    const verdict = isEqual ? "equal" : cells.every((cell) => cell === cells[0]) ? "ANOTHER RUN" : "DIFFERENT";
    lines.push(row([name, ...cells, verdict]));
  }
  return { lines, equal, different: names.length - equal };
}

/**
 * One form of a story where it ended.
 * @typedef {{link: string, ticks: number, hash: string, verdict: string}} Form
 */

/**
 * A story as the native binary played it; `without` is its form without rules, where it names some.
 * @typedef {Form & {
 *   name: string, title: string, rules: string, passed: boolean,
 *   without: Form & {broke: {property: string, tick: number} | null} | null,
 * }} Story
 */

/**
 * @param {Story[]} stories
 * @param {Map<string, string>} wasm hash and verdict in wasm, by link
 * @returns {{lines: string[], good: number, failed: number}} the table to print, and its counts
 */
export function judgeStories(stories, wasm) {
  const row = (/** @type {string[]} */ [name = "", verdict = "", broke = "", hash = "", title = ""]) =>
    `${name.padEnd(8)} ${verdict.padEnd(11)} ${broke.padEnd(26)} ${hash.padEnd(16)}  ${title}`;
  const lines = [row(["story", "verdict", "rules disabled", "hash", "title"])];
  let good = 0;
  for (const story of stories) {
    const { name, title, rules, verdict, hash, without } = story;
    const forms = without ? [story, without] : [story];
    const isEqual = forms.every((form) => wasm.get(form.link) === `${form.hash} ${form.verdict}`);
    const broke = without?.broke ? `${without.broke.property} at ${without.broke.tick}` : "nothing broke";
    if (story.passed && isEqual) good += 1;
    const failed = [story.passed ? "" : "  FAILED", isEqual ? "" : "  DIFFERS IN WASM"].join("");
    lines.push(row([name, verdict, without ? `${rules}: ${broke}` : "names none", hash, title + failed]));
  }
  return { lines, good, failed: stories.length - good };
}
