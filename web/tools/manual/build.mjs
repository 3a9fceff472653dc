/** Builds the manual in the site's `docs/` folder. The tables of `docs/index.md` are its navigation. */

import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { ASSETS, bundleOne, writeAsset, writePage } from "../site/assets.mjs";
import { repositoryUrl } from "../source-url.mjs";
import { escapeHtml, renderMarkdown } from "./markdown.mjs";

/**
 * @typedef {object} Page
 * @property {string} part the index's section that lists it
 * @property {string} group its subsection there, if it has one
 * @property {string} label
 * @property {string} description
 * @property {string} path in the repository
 * @property {string} url
 */

const INDEX = "docs/index.md";
const HEADING_OR_ROW = /^## (.+)|^### (.+)|^\| \[(.+?)\]\((\S+\.md)\) \| (.+) \|/gm;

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
    return sections.map(({ id, heading, text, isTerm }) => ({ id: `${page.url}#${id}`, page: page.label, heading, text, isTerm }));
  });
  const define = { SEARCH_INDEX: JSON.stringify(`../${ASSETS}/${await writeAsset(site, "search.json", JSON.stringify(index))}`) };
  const assets = {
    "manual.js": await writeAsset(site, "manual.js", await bundleOne("manual/manual.js", { define })),
    "manual.css": await writeAsset(site, "manual.css", await bundleOne("manual/manual.css", { external: ["*.woff2"] })),
  };
  for (const [name, html] of Object.entries(files)) await writePage(site, `docs/${name}`, html, assets);
}

/** @returns {Page[]} the index itself, and then its pages */
function listPages() {
  /** @type {Page[]} */
  const pages = [];
  let [part, group] = ["", ""];
  for (const [, section, subsection, label, link, contents] of read(INDEX).matchAll(HEADING_OR_ROW)) {
    if (section) [part, group] = [section, ""];
    else if (subsection) group = subsection;
    else {
      const path = posix.join(INDEX, "..", link);
      const url = `${posix.basename(path, ".md").toLowerCase()}.html`;
      pages.push({ part, group, label, description: contents.replaceAll("`", ""), path, url });
    }
  }
  const description = "Deterministic simulation testing of Viewstamped Replication, in a browser tab";
  return [{ part: pages[0].part, group: "", label: "Overview", description, path: INDEX, url: "index.html" }, ...pages];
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
  if (path.startsWith("web/article/")) return `../${posix.basename(path)}`;
  // Browsers display source code only if it is served as text, and some hosts do not serve dotfiles.
  const name = path.replace(/^\./, "").replaceAll("/", "-") + (/\.(png|gif)$/.test(path) ? "" : ".txt");
  copyFileSync(join(root, path), join(folder, name));
  return name;
}

/**
 * The first part is always in view. Each other part is folded, unless it has the current page.
 * @param {Page[]} pages
 * @param {Page} current
 * @param {import("./markdown.mjs").Section[]} sections of the current page
 */
function navigation(pages, current, sections) {
  // The index's own sections are the parts, which are listed anyway.
  const headings = current.path === INDEX ? [] : sections.filter(({ level }) => level === 2);
  const outline = headings.map(({ id, heading }) => `<li><a href="#${id}">${escapeHtml(heading)}</a></li>`);
  const item = (/** @type {Page} */ { url, label }) =>
    url === current.url
      ? `<li><a href="${url}" aria-current="page">${escapeHtml(label)}</a><ul>${outline.join("")}</ul></li>`
      : `<li><a href="${url}">${escapeHtml(label)}</a></li>`;
  const parts = splitBy(pages, "part").map(([part, inPart], index) => {
    const lists = splitBy(inPart, "group").map(([group, inGroup]) => {
      const heading = group && `<h2>${escapeHtml(group)}</h2>`;
      return `${heading}<ul>${inGroup.map(item).join("")}</ul>`;
    });
    if (index === 0) return lists.join("");
    const open = part === current.part ? " open" : "";
    return `<details${open}><summary>${escapeHtml(part)}</summary>${lists.join("")}</details>`;
  });
  return parts.join("");
}

/** @param {Page[]} pages @param {"part" | "group"} key @returns {[string, Page[]][]} in the order of the index */
function splitBy(pages, key) {
  const names = [...new Set(pages.map((page) => page[key]))];
  return names.map((name) => [name, pages.filter((page) => page[key] === name)]);
}
