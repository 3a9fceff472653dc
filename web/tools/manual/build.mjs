/** Builds the manual in the site's `docs/` folder. The README is its front page, and the README's table of pages is its navigation. */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { escapeHtml, renderMarkdown } from "./markdown.mjs";

/** @typedef {{ label: string, path: string, url: string }} Page */

const root = fileURLToPath(new URL("../../../", import.meta.url));
const read = (/** @type {string} */ path) => readFileSync(join(root, path), "utf8");

/** @param {string} site the site's folder */
export async function writeManual(site) {
  const folder = join(site, "docs");
  mkdirSync(folder, { recursive: true });
  const pages = listPages();
  const template = read("web/manual/page.html");
  const index = pages.flatMap((page) => {
    const { html, sections } = renderMarkdown(read(page.path), (path) => publish(posix.join(page.path, "..", path), pages, folder));
    /** @type {Record<string, string>} */
    const parts = { title: escapeHtml(page.label), navigation: navigation(pages, page, sections), content: html };
    writeFileSync(
      join(folder, page.url),
      template.replace(/\{\{(\w+)\}\}/g, (_, name) => parts[name]),
    );
    return sections.map(({ id, heading, text }) => ({ id: `${page.url}#${id}`, page: page.label, heading, text }));
  });
  writeFileSync(join(folder, "search.json"), JSON.stringify(index));
  const entryPoints = ["manual.js", "manual.css"].map((file) => join(root, "web/manual", file));
  await build({ entryPoints, outdir: folder, bundle: true, minify: true, target: "es2022", external: ["*.woff2"], logLevel: "warning" });
}

/** @returns {Page[]} */
function listPages() {
  const rows = [...read("README.md").matchAll(/^\| \[(.+?)\]\((\S+\.md)\) \|/gm)];
  const pages = rows.map(([, label, path]) => ({ label, path, url: `${posix.basename(path, ".md").toLowerCase()}.html` }));
  return [{ label: "Overview", path: "README.md", url: "index.html" }, ...pages];
}

/**
 * Returns the URL of a linked repository file, and copies the file if the site lacks it. A missing file fails the build.
 * @param {string} path
 * @param {Page[]} pages
 * @param {string} folder
 */
function publish(path, pages, folder) {
  const page = pages.find((page) => page.path === path);
  if (page) return page.url;
  if (path === "web/embed/sample-post.html") return "../sample-post.html";
  // Browsers display source code only if it is served as text.
  const name = path.replaceAll("/", "-") + (path.endsWith(".png") ? "" : ".txt");
  copyFileSync(join(root, path), join(folder, name));
  return name;
}

/** @param {Page[]} pages @param {Page} current @param {import("./markdown.mjs").Section[]} sections of the current page */
function navigation(pages, current, sections) {
  const outline = sections.filter(({ level }) => level === 2).map(({ id, heading }) => `<li><a href="#${id}">${escapeHtml(heading)}</a></li>`);
  const item = (/** @type {Page} */ { url, label }) =>
    url === current.url
      ? `<a href="${url}" aria-current="page">${escapeHtml(label)}</a><ul>${outline.join("")}</ul>`
      : `<a href="${url}">${escapeHtml(label)}</a>`;
  return pages.map((page) => `<li>${item(page)}</li>`).join("");
}
