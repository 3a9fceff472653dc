/** Builds the manual in the site's `docs/` folder. The README's tables of pages are its navigation. */

import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { MOVED } from "../../manual/moved.js";
import { ASSETS, bundleOne, writeAsset, writePage } from "../site/assets.mjs";
import { repositoryUrl } from "../source-url.mjs";
import { escapeHtml, renderMarkdown } from "./markdown.mjs";

/** @typedef {{ group: string, label: string, description: string, path: string, url: string }} Page */

const root = fileURLToPath(new URL("../../../", import.meta.url));
const read = (/** @type {string} */ path) => readFileSync(join(root, path), "utf8");

/** @param {string} site the site's folder @param {string | null} repository its URL */
export async function writeManual(site, repository = repositoryUrl(process.env)) {
  const folder = join(site, "docs");
  mkdirSync(folder, { recursive: true });
  const pages = listPages();
  const template = read("web/manual/page.html");
  const source = repository ? `<ul><li><a href="${escapeHtml(repository)}">Source repository</a></li></ul>` : "";
  /** The HTML of each page, by file name. @type {Record<string, string>} */
  const files = {};
  const index = pages.flatMap((page) => {
    const { html, sections } = renderMarkdown(read(page.path), (path) => publish(posix.join(page.path, "..", path), pages, folder));
    /** @type {Record<string, string>} */
    const parts = {
      title: escapeHtml(page.label),
      description: escapeHtml(page.description),
      navigation: navigation(pages, page, sections) + source,
      content: html,
    };
    files[page.url] = template.replace(/\{\{(\w+)\}\}/g, (_, name) => parts[name]);
    return sections.map(({ id, heading, text }) => ({ id: `${page.url}#${id}`, page: page.label, heading, text }));
  });
  const redirect = read("web/manual/redirect.html");
  for (const [from, to] of Object.entries(MOVED)) {
    if (!from.includes("#")) files[from] = redirect.replaceAll("{{url}}", to);
  }
  const define = { SEARCH_INDEX: JSON.stringify(`../${ASSETS}/${await writeAsset(site, "search.json", JSON.stringify(index))}`) };
  const assets = {
    "manual.js": await writeAsset(site, "manual.js", await bundleOne("manual/manual.js", { define })),
    "manual.css": await writeAsset(site, "manual.css", await bundleOne("manual/manual.css", { external: ["*.woff2"] })),
  };
  for (const [name, html] of Object.entries(files)) await writePage(site, `docs/${name}`, html, assets);
}

/** @returns {Page[]} */
function listPages() {
  const description = "Deterministic simulation testing of Viewstamped Replication, in a browser tab";
  const pages = [{ group: "", label: "Overview", description, path: "docs/index.md", url: "index.html" }];
  let group = "";
  for (const [, heading, label, path, contents] of read("README.md").matchAll(/^### (.+)|^\| \[(.+?)\]\((\S+\.md)\) \| (.+) \|/gm)) {
    if (heading) group = heading;
    else pages.push({ group, label, description: contents.replaceAll("`", ""), path, url: `${posix.basename(path, ".md").toLowerCase()}.html` });
  }
  const readme = { label: "README", description: "Building the project, its limits and its prior art" };
  return [...pages, { group, ...readme, path: "README.md", url: "readme.html" }];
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
  const moved = MOVED[path.replace(/^docs\/(.+)\.md$/, "$1.html")];
  if (moved) return moved.split("#")[0];
  if (path.startsWith("web/article/")) return `../${posix.basename(path)}`;
  // Browsers display source code only if it is served as text, and some hosts do not serve dotfiles.
  const name = path.replace(/^\./, "").replaceAll("/", "-") + (/\.(png|gif)$/.test(path) ? "" : ".txt");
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
  const list = (/** @type {string} */ group) => {
    const items = pages.filter((page) => page.group === group).map((page) => `<li>${item(page)}</li>`);
    return `${group && `<h2>${escapeHtml(group)}</h2>`}<ul>${items.join("")}</ul>`;
  };
  return [...new Set(pages.map(({ group }) => group))].map(list).join("");
}
