/** Lists the keys of a link, so that the element can tell run settings from a framework's own attributes. */

import { readFile } from "node:fs/promises";

/**
 * They are read from the reference tables, which an engine test keeps equal to the keys that the engine accepts.
 * @returns {Promise<string[]>} every key except `v`, and the page's own `challenge`
 */
export async function linkKeys() {
  const page = await readFile(new URL("../../docs/links.md", import.meta.url), "utf8");
  const keys = [...page.matchAll(/^\| `(?:[^`]*&)?([a-z][\w-]*)=/gm)].map(([, key = ""]) => key);
  if (!keys.includes("seed")) throw new Error("docs/links.md has no table of link keys");
  return [...new Set([...keys, "challenge"])].filter((key) => key !== "v").sort();
}
