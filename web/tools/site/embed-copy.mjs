/** The copy of the site for embeds only, which is small enough to commit to another project. The npm command and the zip both hold it. */

import { readFileSync } from "node:fs";
import { join } from "node:path";

/** @param {string} site a built one @returns {{ path: string, bytes: Buffer }[]} its front page says what it lacks */
export function embedCopy(site) {
  const read = (/** @type {string} */ path) => readFileSync(join(site, path));
  const marked = Buffer.from(read("embed.html").toString().replace("<html ", "<html data-embeds-only "));
  const served = /** @type {string[]} */ (JSON.parse(read("embed-files.json").toString()));
  // No browser asks for the types, but JSX in TypeScript does not compile without them.
  const files = [...served, "embed.d.ts"];
  return [{ path: "index.html", bytes: read("embeds-only.html") }, ...files.map((path) => ({ path, bytes: path === "embed.html" ? marked : read(path) }))];
}
