/** Renders one Markdown file of the manual, with GitHub's heading ids so that links work in the repository too. */

import Slugger from "github-slugger";
import MarkdownIt from "markdown-it";
import { drawMark } from "./marks.mjs";

/** @typedef {import("markdown-it").Token} Token */
/** @typedef {{ id: string, level: number, heading: string, text: string, isTerm?: true }} Section */

/** A paragraph that is only a link to a built-in story becomes a live embed. A comment after it holds further attributes. */
const EXAMPLE = /^Example: \[([^\]]+)\]\(\.\.\/engine\/stories\/([\w-]+)\.md\)\.?(?: <!--((?: [a-z]+="[\w.-]+")+) -->)?$/;

/** A paragraph that is an embed stays HTML. GitHub shows its fallback. */
const EMBED = /^<vsr-playground .*<\/vsr-playground>$/s;

/** A list item that ends in this comment gets the mark's picture. */
const MARK = / <!-- mark="([\w-]+)" -->$/;

/** A code block with arrows is a diagram, which must be seen whole. */
const DIAGRAM = /-->|<--/;

/** Each row of such a table is a section of its own, so that the search can lead to it. */
const TERMS_HEADER = "| Term | Meaning |";

const markdown = new MarkdownIt();
export const { escapeHtml } = markdown.utils;

/**
 * @param {string} source
 * @param {(path: string) => string} resolve maps a relative path in the file to its URL on the site
 * @returns {{ html: string, sections: Section[] }}
 */
export function renderMarkdown(source, resolve) {
  const tokens = markdown.parse(source, {});
  const slugger = new Slugger();
  /** @type {Section[]} */
  const sections = [];
  /** @type {Section[]} */
  const terms = [];
  const lines = source.split("\n");
  let hasTerms = false;
  for (const [index, token] of tokens.entries()) {
    if (token.type === "table_open") hasTerms = lines[token.map?.[0] ?? 0] === TERMS_HEADER;
    const [, label, story, attributes] = (token.type === "inline" && EXAMPLE.exec(token.content)) || [];
    if (story) {
      const show = attributes?.includes(" show=") ? "" : ' show="cluster logs"';
      token.type = "html_inline";
      token.content = `<vsr-playground story="${story}"${show}${attributes ? `${attributes} caption="${escapeHtml(label)}"` : ""}><a slot="fallback" href="../story/${story}.html">${escapeHtml(label)}</a></vsr-playground>`;
      continue;
    }
    if (token.type === "inline" && EMBED.test(token.content)) {
      token.type = "html_inline";
      continue;
    }
    const picture = takeMark(token);
    // Wide tables and code scroll sideways, which needs keyboard focus.
    if (["table_open", "fence", "code_block"].includes(token.type)) token.attrSet("tabindex", "0");
    // A column's alignment comes as a style attribute, which the content security policy would block.
    const alignment = token.attrGet("style")?.toString().replace("text-align:", "");
    if (alignment) token.attrs = [["class", `align-${alignment}`]];
    if (token.type === "fence" && !token.info && DIAGRAM.test(token.content)) {
      const columns = Math.max(...token.content.split("\n").map(({ length }) => length));
      token.attrSet("class", `diagram ${columns > 75 ? "wide" : columns > 50 ? "medium" : ""}`);
    }
    for (const child of token.children ?? []) resolveLink(child, resolve);
    const text = token.children?.map(({ type, content }) => (type === "softbreak" ? " " : content)).join("") ?? token.content;
    const parent = tokens[index - 1];
    const section = sections.at(-1);
    if (parent?.type === "heading_open") {
      const id = slugger.slug(text);
      parent.attrSet("id", id);
      sections.push({ id, level: Number(parent.tag[1]), heading: text, text: "" });
    } else if (hasTerms && parent?.type === "td_open" && token.type === "inline") {
      const row = tokens[index - 2];
      if (row.type === "tr_open") {
        const id = slugger.slug(`term ${text}`);
        row.attrSet("id", id);
        terms.push({ id, level: 0, heading: text, text: "", isTerm: true });
      } else terms[terms.length - 1].text = text;
    } else if (section && text) section.text += `${text} `;
    if (picture) illustrate(token, tokens[index - 2], picture);
  }
  return { html: markdown.renderer.render(tokens, markdown.options, {}), sections: [...sections, ...terms] };
}

/** Removes a mark's comment from the text. @param {Token} token @returns {string | undefined} its picture */
function takeMark(token) {
  const last = token.children?.at(-1);
  const name = last && MARK.exec(last.content)?.[1];
  if (!name) return;
  last.content = last.content.replace(MARK, "");
  return drawMark(name);
}

/** @param {Token} text @param {Token} item the list item that holds it @param {string} picture */
function illustrate(text, item, picture) {
  const words = markdown.renderer.renderInline(text.children ?? [], markdown.options, {});
  Object.assign(text, { type: "html_inline", content: `${picture}<span>${words}</span>` });
  item.attrSet("class", "mark");
}

/** @param {Token} token @param {(path: string) => string} resolve */
function resolveLink(token, resolve) {
  for (const name of ["href", "src"]) {
    const url = token.attrGet(name)?.toString();
    if (url && !URL.canParse(url)) token.attrSet(name, url.replace(/^[^#]+/, resolve));
  }
}
