/**
 * Stages the npm package in the current folder: the built site, the licences and the `vsr-playground` command. npm runs it
 * before packing `web/`, and with `--build` when it installs the repository from a git URL.
 *
 * Usage: node web/tools/package.mjs [--build]
 * `VSR_SITE` names a built site to use instead of building or reading `dist/`.
 */

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, readFile, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { dist as site } from "./server.mjs";
import { EMBEDS_ZIP, FILE_ARCHIVE, FILE_LIST } from "./site/file-list.mjs";

const LICENCES = ["LICENSE", "THIRD-PARTY-NOTICES.txt"];

/** @param {string} message */
function fail(message) {
  console.error(`error: ${message}`);
  process.exit(1);
}

if (process.argv.includes("--build") && !process.env.VSR_SITE) {
  const { status, error } = spawnSync("cargo", ["xtask", "dist"], { stdio: "inherit" });
  if (status !== 0) fail(error ? "building the site needs Rust, but `cargo` is not on PATH" : "`cargo xtask dist` failed");
}
const missing = ["index.html", "embed.js", "sim-wasm_bg.wasm", "embed-files.json", "story-wasm_bg.wasm", "stories.json", ...LICENCES].find(
  (file) => !existsSync(join(site, file)),
);
if (missing) fail(`the site is not built (${join(site, missing)} is missing). Run \`cargo xtask dist\` first.`);

await rm("build/site", { recursive: true, force: true });
// `copy --embeds-only` replaces the zip, and `copy` changes the manual, so that no list of hashes would hold.
const filter = (/** @type {string} */ path) => ![EMBEDS_ZIP, FILE_ARCHIVE, FILE_LIST].includes(basename(path));
await cp(site, "build/site", { recursive: true, dereference: true, filter });
const front = await readFile("build/site/index.html", "utf8");
await writeFile("build/site/index.html", front.replace(` data-embeds-zip="${EMBEDS_ZIP}"`, ""));
const [command, copier] = await Promise.all(["copy-site.mjs", "site/embed-copy.mjs"].map((name) => readFile(new URL(name, import.meta.url), "utf8")));
await writeFile("build/cli.mjs", command.replace("./site/embed-copy.mjs", "./embed-copy.mjs"), { mode: 0o755 });
await writeFile("build/embed-copy.mjs", copier);
for (const file of LICENCES) await cp(join(site, file), file, { force: false });
