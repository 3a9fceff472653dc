/** Finds the URL under which the page links to the engine's source. It names a commit, so that line numbers stay right. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { BUGS } from "../pure/bugs/ladder.js";

/** @param {Record<string, string | undefined>} env @returns {string | null} the repository's front page, if it is known */
export function repositoryUrl(env) {
  const github = env.GITHUB_SERVER_URL && env.GITHUB_REPOSITORY ? `${env.GITHUB_SERVER_URL}/${env.GITHUB_REPOSITORY}` : "";
  const given = env.VSR_REPOSITORY_URL?.trim() || github;
  if (given === "") return null;
  const web = given
    .replace(/^git\+/i, "")
    // The port of an SSH or Git URL is not that of the web server.
    .replace(/^(?:ssh|git):\/\/(?:[^/@]*@)?(\[.*?\]|[^/:]+)(?::\d+\/|[:/])/i, "https://$1/")
    // The short form has no port: in `git@host:2222/vsr`, 2222 is the owner.
    .replace(/^[^/:@]+@([^/:]+)[:/]\/?/, "https://$1/");
  const url = /^https?:\/\//i.test(web) && URL.canParse(web) ? new URL(web) : null;
  if (!url) throw new Error("VSR_REPOSITORY_URL must be a repository's URL, such as https://github.com/OWNER/NAME");
  // The origin leaves out any user name and password.
  return url.origin + url.pathname.replace(/(\.git)?\/*$/, "");
}

/**
 * @param {Record<string, string | undefined>} env
 * @param {string} root the checkout
 * @returns {string | null} a URL to which a file's path is appended, or null if paths are to be shown as text
 */
export function sourceUrl(env, root) {
  const repository = repositoryUrl(env);
  if (!repository) return null;
  const git = (/** @type {string[]} */ ...words) => spawnSync("git", words, { cwd: root, encoding: "utf8" });
  const head = git("rev-parse", "HEAD");
  if (head.status !== 0 || git("diff", "--quiet", "HEAD", "--", "engine/src", "vsr/src").status !== 0) {
    console.warn("Source links are left out: the Rust source does not match a git commit.");
    return null;
  }
  return `${repository}/blob/${head.stdout.trim()}/`;
}

/** @param {string} root the checkout @returns {Record<string, { path: string, line: number }>} the line that each planted bug changes */
export function bugLines(root) {
  const places = BUGS.map(({ id, source: [file, text] }) => {
    const path = `vsr/src/protocol/${file}`;
    const line =
      1 +
      readFileSync(join(root, path), "utf8")
        .split("\n")
        .findIndex((each) => each.includes(text));
    if (line === 0) throw new Error(`${path} no longer has "${text}". Update the bug ${id} in web/pure/bugs/ladder.js`);
    return [id, { path, line }];
  });
  return Object.fromEntries(places);
}
