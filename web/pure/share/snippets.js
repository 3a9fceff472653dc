/** The embed code that Share offers, for each kind of file that posts are written in. Captions are escaped for that kind of file. */

/** @typedef {{ address: string, caption: string, height: number }} Embed address: the URL of the frame */
/** @typedef {"html" | "element" | "markdown" | "mdx" | "hugo" | "mdbook"} FileKind */

const OWN_PARAGRAPH = "Paste it on its own line, with a blank line before and after.";

/** @type {Record<FileKind, { name: string, hint: string }>} */
export const FILE_KINDS = {
  html: { name: "HTML", hint: "Paste it into your page. It needs no script." },
  element: { name: "HTML element", hint: "The element sets its own height and can be scripted. Include the script once per page." },
  markdown: { name: "Markdown", hint: OWN_PARAGRAPH },
  mdx: { name: "MDX", hint: "For Docusaurus, Astro, Next.js and other MDX sites." },
  hugo: { name: "Hugo", hint: "Save the first line once as layouts/shortcodes/vsr.html. Paste the second line into your post." },
  mdbook: { name: "mdBook", hint: OWN_PARAGRAPH },
};

const STYLE = "border:0;border-radius:8px";

/**
 * The frames are not lazy: a lazy frame that was never scrolled to prints as an empty box.
 * @param {FileKind} kind
 * @param {Embed} embed
 * @returns {string}
 */
export function codeFor(kind, { address, caption, height }) {
  const name = caption.trim() || "VSR Playground";
  const [src, title] = [escaped(address), escaped(name)];
  switch (kind) {
    case "element": {
      const { hash, searchParams } = new URL(address);
      const attributes = [["link", hash.slice(1)], ...searchParams].map(([key, value = ""]) => `${key}="${escaped(value)}"`);
      return `<script src="${escaped(new URL("embed.js", address).href)}"></script>\n<vsr-playground ${attributes.join(" ")}></vsr-playground>`;
    }
    case "mdx":
      return `<iframe src="${src}" title="${title}" width="100%" height="${height}" style={{ border: 0, borderRadius: 8 }} allow="clipboard-write" />`;
    case "hugo":
      return `<iframe src="{{ .Get "src" | safeURL }}" title="{{ .Get "title" | htmlUnescape }}" width="100%" height="{{ .Get "height" }}" style="${STYLE}" allow="clipboard-write"></iframe>

{{< vsr src=${quoted(address)} title=${quoted(name)} height="${height}" >}}`;
    default:
      return `<iframe src="${src}" title="${title}" width="100%" height="${height}" style="${STYLE}" allow="clipboard-write"></iframe>`;
  }
}

/**
 * @param {string} text
 * @returns {string} an attribute value, on one line
 */
function escaped(text) {
  const names = /** @type {Record<string, string>} */ ({ "&": "&amp;", '"': "&quot;", "<": "&lt;", ">": "&gt;", "{": "&#123;", "}": "&#125;" });
  return text.replace(/\s+/g, " ").replace(/[&"<>{}]/g, (letter) => names[letter] ?? letter);
}

/**
 * Hugo has no escape for a backslash, so it is written as an entity that the shortcode decodes.
 * @param {string} text
 * @returns {string} a shortcode parameter
 */
function quoted(text) {
  return `"${text.replace(/\s+/g, " ").replace(/&(?=#?\w+;)/g, "&amp;").replaceAll("\\", "&#92;").replaceAll('"', '\\"')}"`;
}
