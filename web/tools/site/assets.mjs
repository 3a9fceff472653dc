/** Writes the files of the site that can change. Each has the hash of its content in its name, so that no cache can hold a wrong one. */

import { createHash } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

export const ASSETS = "assets";

const web = fileURLToPath(new URL("../../", import.meta.url));

/** @param {string | Uint8Array} content @returns {string} as `integrity` and a content security policy write it */
export const integrityOf = (content) => `sha256-${createHash("sha256").update(content).digest("base64")}`;

/** @param {string | Uint8Array} content */
export const hashOf = (content) => createHash("sha256").update(content).digest("hex").slice(0, 10);

/** @param {string} site @param {string} name such as `boot.js` @param {string | Uint8Array} content @returns {Promise<string>} its name in `assets/` */
export async function writeAsset(site, name, content) {
  const hashed = name.replace(".", `-${hashOf(content)}.`);
  await mkdir(join(site, ASSETS), { recursive: true });
  await writeFile(join(site, ASSETS, hashed), content);
  return hashed;
}

/** @param {string} entry a path in `web/` @param {import("esbuild").BuildOptions} [options] @returns {Promise<string>} a classic script or a style sheet */
export async function bundleOne(entry, options) {
  const common = { absWorkingDir: web, bundle: true, target: "es2022", minify: true, entryPoints: [entry] };
  const { outputFiles } = await build({ ...common, format: "iife", legalComments: "none", logLevel: "warning", ...options, write: false });
  return outputFiles[0].text;
}

const recovery = (await bundleOne("browser/recover.js")).trim();

/**
 * Writes an HTML page, which keeps its name, with the inline script that recovers from a redeploy. Its policy allows that script alone,
 * and it sends no referrer.
 * @param {string} site
 * @param {string} path
 * @param {string} html
 * @param {Record<string, string>} assets the name in `assets/` for each URL that the source has
 */
export async function writePage(site, path, html, assets = {}) {
  const root = path.includes("/") ? "../" : "./";
  // The policy must come before the first element that makes a request.
  const withoutReferrer = html.replace(/<meta charset="utf-8" \/>/, '$&\n    <meta name="referrer" content="no-referrer" />');
  let page = withoutReferrer.replace(/(<meta\s+http-equiv="Content-Security-Policy"\s+content=")([^"]*)("\s*\/>)/, (_, before, policy, after) => {
    const directives = new Map(policy.split("; ").map((/** @type {string} */ each) => [each.split(" ")[0], each]));
    directives.set("script-src", `${directives.get("script-src") ?? "script-src 'self'"} '${integrityOf(recovery)}'`).set("connect-src", "connect-src 'self'");
    return `${before}${[...directives.values()].join("; ")}${after}\n    <script>${recovery}</script>`;
  });
  for (const [url, name] of Object.entries(assets)) page = page.replaceAll(`"${url}"`, `"${root}${ASSETS}/${name}"`);
  await mkdir(join(site, path, ".."), { recursive: true });
  await writeFile(join(site, path), page);
}

/** @param {string} path in `web/` */
export const readSource = (path) => readFile(join(web, path), "utf8");
