/** Finds CSS that a supported browser would drop. No bundler lowers the styles in Lit's templates. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { BROWSERS } from "../../pure/browsers.js";

const web = fileURLToPath(new URL("../..", import.meta.url));
const FOLDERS = ["article", "browser", "embed", "manual", "panels", "pure", "tools"];
const inFolder = (folder) => readdirSync(join(web, folder), { recursive: true }).map((name) => join(folder, name));
const files = [...readdirSync(web), ...FOLDERS.flatMap(inFolder)].filter((name) => /\.(css|html|m?js)$/.test(name));

/** Each limit holds until the oldest supported Safari is `fixedIn`. The versions are MDN's. */
const LIMITS = [
  {
    advice: "text-decoration takes only a line: use text-decoration-style, -color and -thickness for the rest",
    fixedIn: 26.2,
    pattern: /(?<![-\w])text-decoration\s*:(?!\s*(?:none|inherit|underline|overline|line-through)\s*[;}"!])[^;}]*/g,
  },
  { advice: "user-select needs -webkit-user-select beside it", fixedIn: 27.3, pattern: unprefixed("user-select") },
  { advice: "backdrop-filter needs -webkit-backdrop-filter beside it", fixedIn: 18, pattern: unprefixed("backdrop-filter") },
  { advice: "safe alignment has no effect: use auto margins", fixedIn: 17.6, pattern: /[-\w]+\s*:\s*safe\s[^;}]*/g },
];

/** @returns {RegExp} for a declaration whose block lacks the prefixed one */
function unprefixed(property) {
  const prefixed = `-webkit-${property}`;
  return new RegExp(`(?<![-\\w])${property}\\s*:(?<!${prefixed}[^{}]*)(?![^{}]*${prefixed})[^;}]*`, "g");
}

test("the styles use nothing that the oldest supported Safari is known to drop", () => {
  const safari = Number(/Safari ([\d.]+)/.exec(BROWSERS)[1]);
  assert.ok(files.includes("style.css") && files.includes(join("panels", "panel.js")));
  const found = files.flatMap((file) => {
    const source = readFileSync(join(web, file), "utf8");
    return LIMITS.flatMap(({ advice, fixedIn, pattern }) => {
      const declarations = safari < fixedIn ? (source.match(pattern) ?? []) : [];
      return declarations.map((declaration) => `${file}: ${declaration} (${advice})`);
    });
  });
  assert.deepEqual(found, []);
});
