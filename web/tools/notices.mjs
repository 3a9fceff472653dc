/**
 * Collects the licences of the third-party code in the built site: bundled npm packages, fonts, and the crates in the wasm module.
 *
 * Usage: node web/tools/notices.mjs    rewrites web/THIRD-PARTY-NOTICES.txt
 */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";

/** @typedef {{ name: string, license: string, folder: string, source?: string }} Dependency */

const web = fileURLToPath(new URL("../", import.meta.url));
export const NOTICES = join(web, "THIRD-PARTY-NOTICES.txt");

/** @returns {string} the site's notices */
export function notices() {
  return noticesOf([...npmPackages(), ...crates("--package sim-wasm --package story-wasm", "wasm32-unknown-unknown")]);
}

/** @returns {string} the notices of the CLI, as built for this machine */
export function cliNotices() {
  return noticesOf(crates("--package cli", execFileSync("rustc", ["--print", "host-tuple"], { cwd: web, encoding: "utf8" }).trim()));
}

/** Dependencies with the same licence text share a section. @param {Dependency[]} dependencies */
function noticesOf(dependencies) {
  /** @type {Map<string, Set<string>>} */
  const sections = new Map();
  for (const dependency of dependencies) {
    const text = licenceOf(dependency);
    // The MPL requires telling recipients where to get the source.
    const source = dependency.license.includes("MPL") ? `\nSource code: ${dependency.source}` : "";
    sections.set(text, (sections.get(text) ?? new Set()).add(`${dependency.name} (${dependency.license})${source}`));
  }
  const rule = "-".repeat(80);
  const body = [...sections].map(([text, names]) => [rule, ...names, rule, "", text, ""].join("\n"));
  return ["VSR Playground includes the Rust standard library (MIT OR Apache-2.0) and the\nfollowing third-party software.\n", ...body].join("\n");
}

/** @returns {Dependency[]} */
function npmPackages() {
  const { metafile } = buildSync({
    absWorkingDir: web,
    entryPoints: ["app.js", "manual/manual.js"],
    outdir: "build",
    bundle: true,
    format: "esm",
    write: false,
    metafile: true,
  });
  const bundled = Object.keys(metafile.inputs).flatMap((path) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []);
  const fonts = readdirSync(join(web, "node_modules/@fontsource")).map((font) => `@fontsource/${font}`);
  return [...new Set([...bundled, ...fonts])].sort().map((name) => {
    const folder = join(web, "node_modules", name);
    const { license, version, repository } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    return { name, folder, license, source: `${repository?.url?.replace(/^git\+|\.git$/g, "")}, version ${version}, unmodified` };
  });
}

const MIMALLOC = ["mimalloc", "libmimalloc-sys"];

/**
 * @param {string} roots cargo's flags that select packages
 * @param {string} target
 * @returns {Dependency[]}
 */
function crates(roots, target) {
  const cargo = (/** @type {string} */ line) => execFileSync("cargo", line.split(" "), { cwd: web, encoding: "utf8", maxBuffer: 1 << 26 });
  const linked = cargo(`tree --locked ${roots} --target ${target} --edges normal,no-proc-macro --prefix none`).split(/\r?\n/);
  /** @type {{ packages: { name: string, version: string, license: string, manifest_path: string }[] }} */
  const { packages } = JSON.parse(cargo(`metadata --locked --format-version 1 --filter-platform ${target}`));
  const folderOf = (/** @type {string} */ crate) => dirname(packages.find(({ name }) => name === crate)?.manifest_path ?? "");
  // The workspace's own crates are listed with a path, so they do not match.
  return packages
    .filter(({ name, version }) => linked.includes(`${name} v${version}`))
    .map(({ name, version, license, manifest_path }) => ({
      name,
      license,
      // mimalloc's two crates ship their repository's licence only with its C sources.
      folder: MIMALLOC.includes(name) ? join(folderOf("libmimalloc-sys"), "mimalloc") : dirname(manifest_path),
      source: `https://crates.io/crates/${name}/${version}`,
    }));
}

/** Where there is a choice of licences, MIT is used. @param {Dependency} dependency */
function licenceOf({ name, license, folder }) {
  const all = readdirSync(folder)
    .filter((file) => /^(\w+-)?(licen[sc]e|copying|notice)/i.test(file))
    .sort();
  const files = all.some((file) => /mit/i.test(file)) && !license.includes("AND") ? all.filter((file) => /mit|notice/i.test(file)) : all;
  if (files.length === 0) return bannerOf({ name, license, folder });
  return files
    .map((file) =>
      readFileSync(join(folder, file), "utf8")
        .replace(/[ \t\r]+$/gm, "")
        .trim(),
    )
    .join("\n\n");
}

/** For an npm package without a licence file: its author, and the legal comment of its main file. @param {Dependency} dependency */
function bannerOf({ name, license, folder }) {
  const manifest = join(folder, "package.json");
  const { author, main } = existsSync(manifest) ? JSON.parse(readFileSync(manifest, "utf8")) : { author: null, main: null };
  const banner = main && /^\/\*!(.*?)\*\//s.exec(readFileSync(join(folder, main), "utf8"))?.[1];
  if (!banner) throw new Error(`${name} has no licence file in ${folder}`);
  return `By ${author}. License: ${license}\n${banner.replace(/^ \* /gm, "").trim()}`;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(NOTICES, notices());
