/** The embed code that Share offers, for each kind of file that posts are written in. Captions are escaped for that kind of file. */

import { queryForm } from "./url-forms.js";

/**
 * @typedef {object} Embed
 * @property {string} address the URL of the frame, which may be a path
 * @property {boolean} [isOwnCopy] whether that is in the author's own copy of the site
 * @property {string} page the URL of the run in the playground
 * @property {string} image the file name of the saved image
 * @property {string} caption
 * @property {number} height
 * @property {string} [fluidHeight] a CSS length that replaces `height` in a narrow column. It may use `cqw`
 */
/** @typedef {"html" | "element" | "markdown" | "mdx" | "vue" | "hugo" | "mdbook" | "url" | "image-markdown" | "image-html"} FileKind */

const OWN_PARAGRAPH = "Paste it on its own line, with a blank line before and after.";
const SAVE_IMAGE = "For pages that allow no frames, such as a README. Save the image beside your page, or upload it and change its path.";

/** @type {Record<FileKind, { name: string, hint: string }>} */
export const FILE_KINDS = {
  html: { name: "HTML", hint: "Paste it into your page. It needs no script." },
  element: { name: "HTML element", hint: "The element sets its own height and can be scripted. Include the script once per page." },
  markdown: { name: "Markdown", hint: OWN_PARAGRAPH },
  mdx: { name: "MDX", hint: "For Docusaurus, Astro, Next.js and other MDX sites." },
  vue: { name: "VitePress", hint: "A Vue template cannot hold a script. Load embed.js in your site’s config, as the manual’s recipe does." },
  hugo: { name: "Hugo", hint: "Save the first line once as layouts/shortcodes/vsr.html. Paste the second line into your post." },
  mdbook: { name: "mdBook", hint: OWN_PARAGRAPH },
  url: { name: "Embed URL", hint: "For editors that ask for a URL to embed and make the frame themselves." },
  "image-markdown": { name: "Linked image (Markdown)", hint: SAVE_IMAGE },
  "image-html": { name: "Linked image (HTML)", hint: SAVE_IMAGE },
};

const STYLE = "border:0;border-radius:8px";
/** Where a content security policy blocks that style, the default border would make the frame wider than its column. */
const NO_BORDER = 'frameborder="0"';
/** Makes `cqw` refer to the post's column. A container has no width of its own. */
export const CONTAINER = { "container-type": "inline-size", width: "100%" };

/**
 * @param {string} kind of file
 * @param {Record<string, string>} style by CSS property
 * @returns {string} an attribute, with a space before it; empty for no style
 */
export function styleAttribute(kind, style) {
  const entries = Object.entries(style);
  if (entries.length === 0) return "";
  if (kind !== "mdx") return ` style="${entries.map((entry) => entry.join(":")).join(";")}"`;
  const camelCase = (/** @type {string} */ name) => name.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
  return ` style={{ ${entries.map(([name, value]) => `${camelCase(name)}: "${value}"`).join(", ")} }}`;
}

/**
 * Some hosts drop the query when they redirect `embed.html`. A frame keeps its name, so the name repeats the options.
 * @param {string} address
 */
export function frameName(address) {
  const query = new URLSearchParams(/^[^#?]*\?([^#]*)/.exec(address)?.[1]);
  query.delete("still");
  return `?${query}`;
}

/**
 * A copy of 0.1.11 refuses private parameters in the fragment, but reads all options from the name. Elsewhere they stay in the URL,
 * since a blog's editor may remove the name.
 * @param {string} address
 * @param {boolean} isOwnCopy
 */
function frameAttributes(address, isOwnCopy) {
  const [, page, query, run] = /^([^?#]*)([^#]*)(.*)/s.exec(queryForm(address)) ?? [];
  const [src, name] = isOwnCopy ? [page + run, query] : [address, frameName(address)];
  return `src="${escaped(src)}" name="${escaped(name)}"`;
}

/** @param {string} address of a frame @returns {string} that of the element's script */
export const scriptUrl = (address) => address.replace(/[^/?#]*([?#].*)?$/s, "embed.js");

/**
 * Returns the embed code. The iframe is not lazy, because one that was never scrolled to prints as an empty box. The link is outside the
 * iframe, because browsers ignore an iframe's content and sanitisers remove it.
 * @param {FileKind} kind
 * @param {Embed} embed
 * @returns {string}
 */
export function codeFor(kind, { address, isOwnCopy = false, page, image, caption, height, fluidHeight }) {
  const name = caption.trim() || "VSR Playground";
  const [href, title, text] = [escaped(page), escaped(name), inline(name)];
  const frame = `${frameAttributes(address, isOwnCopy)} title="${title}" width="100%" height="${height}"`;
  const inContainer = (/** @type {string} */ iframe) => `<div${styleAttribute(kind, CONTAINER)}>${iframe}</div>`;
  const contained = (/** @type {string} */ iframe) => (fluidHeight ? inContainer(iframe) : iframe);
  switch (kind) {
    case "url":
      return address;
    case "image-markdown":
      return `[![${text}](${image})](${page.replaceAll("(", "%28").replaceAll(")", "%29")})`;
    case "image-html":
      return `<a href="${href}"><img src="${escaped(image)}" alt="${title}" width="100%" style="max-width:600px"></a>`;
    case "element":
    case "vue": {
      // Private parameters become attributes too, since earlier copies refuse them in `link`.
      const { hash, searchParams } = new URL(queryForm(address), "file:///");
      const attributes = [["link", hash.slice(1)], ...searchParams].map(([key, value = ""]) => `${key}="${escaped(value)}"`);
      const script = kind === "vue" ? "" : `<script src="${escaped(scriptUrl(address))}"></script>\n`;
      return `${script}<vsr-playground ${attributes.join(" ")}><a slot="fallback" href="${href}">${text}</a></vsr-playground>`;
    }
    case "mdx": {
      const more = fluidHeight ? `, height: "${fluidHeight}"` : "";
      return withLink(contained(`<iframe ${frame} frameBorder="0" style={{ border: 0, borderRadius: 8${more} }} allow="clipboard-write" />`), href, text);
    }
    case "hugo": {
      const hugoTitle = '{{ .Get "title" | htmlUnescape }}';
      const style = `${STYLE}{{ with .Get "fluid" }};height:{{ . | safeCSS }}{{ end }}`;
      const template = `<iframe src="{{ .Get "src" | safeURL }}" title="${hugoTitle}" width="100%" height="{{ .Get "height" }}" ${NO_BORDER} style="${style}" allow="clipboard-write"></iframe>`;
      // Posts written for an earlier version of the shortcode pass no `href`.
      const shortcode = withLink(inContainer(template), '{{ or (.Get "href") (.Get "src") | safeURL }}', hugoTitle);
      const more = fluidHeight ? ` fluid="${fluidHeight}"` : "";
      return `${shortcode}\n\n{{< vsr src=${quoted(address)} href=${quoted(page)} title=${quoted(name)} height="${height}"${more} >}}`;
    }
    default: {
      const more = fluidHeight ? `;height:${fluidHeight}` : "";
      return withLink(contained(`<iframe ${frame} ${NO_BORDER} style="${STYLE}${more}" allow="clipboard-write"></iframe>`), href, text);
    }
  }
}

/** @param {string} frame @param {string} href @param {string} text both already escaped */
function withLink(frame, href, text) {
  return `${frame}<div><small>Open in VSR Playground: <a href="${href}">${text}</a></small></div>`;
}

/**
 * @param {string} text
 * @returns {string} text between tags, where Markdown and MDX would read punctuation as markup
 */
export function inline(text) {
  return escaped(text).replace(/[\\`*_~$|[\]]/g, (letter) => `&#${letter.charCodeAt(0)};`);
}

/**
 * @param {string} text
 * @returns {string} an attribute value, on one line
 */
export function escaped(text) {
  const names = /** @type {Record<string, string>} */ ({ "&": "&amp;", '"': "&quot;", "<": "&lt;", ">": "&gt;", "{": "&#123;", "}": "&#125;" });
  return text.replace(/\s+/g, " ").replace(/[&"<>{}]/g, (letter) => names[letter] ?? letter);
}

/**
 * Hugo has no escape for a backslash, so it is written as an entity that the shortcode decodes.
 * @param {string} text
 * @returns {string} a shortcode parameter
 */
function quoted(text) {
  return `"${text
    .replace(/\s+/g, " ")
    .replace(/&(?=#?\w+;)/g, "&amp;")
    .replaceAll("\\", "&#92;")
    .replaceAll('"', '\\"')}"`;
}
