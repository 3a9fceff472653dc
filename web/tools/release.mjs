/**
 * Packages a built site and CLI as the files of a release. It compiles nothing: `cargo xtask release` builds both, and then runs it.
 *
 * Usage: node web/tools/release.mjs OUTPUT_FOLDER CLI [SITE]
 */

import { execFileSync, execSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { cliNotices } from "./notices.mjs";
import { writeEmbedsZip, writeZip } from "./site/zip.mjs";

const web = fileURLToPath(new URL("../", import.meta.url));
const { version } = JSON.parse(readFileSync(join(web, "package.json"), "utf8"));

/** The name under which each shell looks for completions. */
const COMPLETIONS = { bash: "workload-fuzz.bash", zsh: "_workload-fuzz", fish: "workload-fuzz.fish", powershell: "_workload-fuzz.ps1" };

/**
 * @param {string} site
 * @param {string} output
 * @param {(string | number)[]} epochs the earlier epochs that the site must have
 * @returns {string} the path of a zip that holds the folder `vsr/`
 */
export function packSite(site, output, epochs = readFileSync(join(web, "../engine/epochs.txt"), "utf8").match(/^\d+/gm) ?? []) {
  const missing = ["index.html", ...epochs.map((epoch) => `v/${epoch}/index.html`)].find((page) => !existsSync(join(site, page)));
  if (missing) throw new Error(`${join(site, missing)} is missing. Run \`cargo xtask dist\` in a clone with the whole git history.`);
  const paths = readdirSync(site, { recursive: true, encoding: "utf8" }).filter((path) => !path.startsWith(".") && statSync(join(site, path)).isFile());
  const files = paths.sort().map((path) => ({ path: `vsr/${path.replaceAll("\\", "/")}`, bytes: readFileSync(join(site, path)) }));
  return writeZip(join(output, `vsr-playground-${version}-site.zip`), files);
}

/** @param {string} site @param {string} output @returns {string} the path of a zip that holds the copy for embeds only, as the folder `vsr/` */
export function packEmbeds(site, output) {
  return writeEmbedsZip(join(output, `vsr-playground-${version}-embeds.zip`), site);
}

/**
 * Stages the package in a temporary folder, to leave `web/` as it is.
 * @param {string} site
 * @param {string} output
 * @returns {string} the tarball's path
 */
export function packNpm(site, output) {
  const cwd = mkdtempSync(join(tmpdir(), "vsr-npm-"));
  try {
    for (const file of ["package.json", "README.md"]) copyFileSync(join(web, file), join(cwd, file));
    execFileSync(process.execPath, [join(web, "tools/package.mjs")], { cwd, env: { ...process.env, VSR_SITE: resolve(site) } });
    // On Windows, npm is a script that only a shell can start.
    const name = execSync("npm pack --ignore-scripts --loglevel=error", { cwd, encoding: "utf8" }).trim();
    copyFileSync(join(cwd, name), join(output, name));
    return join(output, name);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/**
 * @param {string} cli a `workload-fuzz` that runs on this machine
 * @param {string} output
 * @returns {string} the path of a zip that holds one folder
 */
export function packCli(cli, output) {
  const name = `workload-fuzz-${version}-${process.platform}-${process.arch}`;
  return writeZip(join(output, `${name}.zip`), [
    { path: `${name}/${basename(cli)}`, bytes: readFileSync(cli), mode: 0o755 },
    { path: `${name}/LICENSE`, bytes: readFileSync(join(web, "../LICENSE")) },
    { path: `${name}/THIRD-PARTY-NOTICES.txt`, bytes: Buffer.from(cliNotices()) },
    ...Object.entries(COMPLETIONS).map(([shell, file]) => ({
      path: `${name}/completions/${file}`,
      bytes: execFileSync(resolve(cli), ["completions", shell], { maxBuffer: 1 << 24 }),
    })),
  ]);
}

/** @param {string[]} words */
function main([output, cli, site, ...rest]) {
  if (!output || !cli || rest.length > 0) throw new Error("usage: node web/tools/release.mjs OUTPUT_FOLDER CLI [SITE]");
  mkdirSync(output, { recursive: true });
  const paths = [...(site ? [packSite(site, output), packEmbeds(site, output), packNpm(site, output)] : []), packCli(cli, output)];
  for (const path of paths) console.log(`${path} (${(statSync(path).size / 1e6).toFixed(1)} MB)`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  try {
    main(process.argv.slice(2));
  } catch (error) {
    console.error(`error: ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  }
}
