/** Runs commands as a reader of the manual does: in a shell, in an empty folder, with the CLI on PATH. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
export const builtCli = (profile) => resolve(ROOT, process.env.CARGO_TARGET_DIR ?? "target", profile, "workload-fuzz");
export const NEEDS_SHELL = { skip: process.platform === "win32" && "Windows has no sh" };

/** @param {import("node:test").TestContext} context @param {string} cli the path of `workload-fuzz` */
export function openShell(context, cli) {
  const folder = mkdtempSync(join(tmpdir(), "vsr-shell-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const bin = join(folder, "bin");
  mkdirSync(bin);
  symlinkSync(resolve(cli), join(bin, "workload-fuzz"));
  const run = (/** @type {string} */ command, variables = {}) => {
    const env = { ...process.env, PATH: `${bin}:${process.env.PATH}`, ...variables };
    return spawnSync("sh", ["-c", command], { cwd: folder, env, encoding: "utf8", maxBuffer: 1 << 26 });
  };
  return { folder, run };
}
