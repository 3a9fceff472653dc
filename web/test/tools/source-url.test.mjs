/** Source links name a commit, and are left out when the build differs from it. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { writeManual } from "../../tools/manual/build.mjs";
import { repositoryUrl, sourceUrl } from "../../tools/source-url.mjs";

test("the source URL comes from the setting or the GitHub workflow", (context) => {
  const root = mkdtempSync(join(tmpdir(), "source-url-"));
  context.after(() => rmSync(root, { recursive: true }));
  const git = (...words) => execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...words], { cwd: root, encoding: "utf8" }).trim();
  mkdirSync(join(root, "engine/src"), { recursive: true });
  writeFileSync(join(root, "engine/src/lib.rs"), "one");
  git("init", "--quiet");
  git("add", ".");
  git("commit", "--quiet", "--no-gpg-sign", "-m", "one");
  const blob = `blob/${git("rev-parse", "HEAD")}/`;

  assert.equal(sourceUrl({}, root), null);
  const workflow = { GITHUB_SERVER_URL: "https://github.com", GITHUB_REPOSITORY: "a/b" };
  assert.equal(sourceUrl(workflow, root), `https://github.com/a/b/${blob}`);
  for (const given of ["https://example.org/c/d", " https://example.org/c/d/\n", "git+https://me:secret@example.org/c/d.git", "git@example.org:c/d.git"]) {
    assert.equal(sourceUrl({ ...workflow, VSR_REPOSITORY_URL: given }, root), `https://example.org/c/d/${blob}`, given);
  }
  const remotes = {
    "ssh://git@host:2222/team/vsr.git": "https://host/team/vsr",
    "git+ssh://forgejo@host:2222/team/vsr.git": "https://host/team/vsr",
    "ssh://host/team/vsr": "https://host/team/vsr",
    "ssh://git@[::1]:2222/team/vsr": "https://[::1]/team/vsr",
    "ssh://git@host:team/vsr.git": "https://host/team/vsr",
    "git://host:9418/team/vsr.git": "https://host/team/vsr",
    "gitea@host:2222/vsr.git": "https://host/2222/vsr",
    "https://host:8443/team/vsr.git": "https://host:8443/team/vsr",
  };
  for (const [given, web] of Object.entries(remotes)) assert.equal(sourceUrl({ VSR_REPOSITORY_URL: given }, root), `${web}/${blob}`, given);
  assert.throws(() => sourceUrl({ VSR_REPOSITORY_URL: "c/d" }, root), /VSR_REPOSITORY_URL must be/);

  writeFileSync(join(root, "engine/src/lib.rs"), "two");
  const warn = context.mock.method(console, "warn", () => {});
  assert.equal(sourceUrl(workflow, root), null);
  assert.equal(warn.mock.callCount(), 1);
});

test("the manual links to the repository, without its credentials", async (context) => {
  const site = mkdtempSync(join(tmpdir(), "source-url-"));
  context.after(() => rmSync(site, { recursive: true }));
  await writeManual(site, repositoryUrl({ VSR_REPOSITORY_URL: "https://me:secret@example.org/c/d.git" }));
  const page = readFileSync(join(site, "docs/hosting.html"), "utf8");
  assert.ok(page.includes('<a href="https://example.org/c/d">Source repository</a>'));
});
