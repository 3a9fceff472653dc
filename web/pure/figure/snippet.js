/** The code of a figure from Share: an element that holds its story as Markdown, which the author can edit in place. */

import { pairsOf, runOf, valueIn } from "../link.js";
import { CONTAINER, codeFor, escaped, FILE_KINDS, inline, scriptUrl, styleAttribute } from "../share/snippets.js";
import { queryForm } from "../share/url-forms.js";
import { fluidHeightOf, heightCss } from "../what-happened/fluid-height.js";

/**
 * @import { Embed } from "../share/snippets.js"
 * @import { WhatHappened } from "../types.js"
 * @typedef {keyof typeof FORMATS} Format
 * @typedef {Embed & { markdown: string, changes?: Record<string, string>, told?: WhatHappened | null }} Figure
 *   image: its poster, if one was saved; told: what a figure of What happened shows;
 *   markdown: empty without steps; changes: the URL keys in which the run differs from the Markdown's
 */

export const FORMATS = {
  element: { name: "HTML or Markdown", hint: "In Markdown, leave a blank line before and after it." },
  mdx: { name: "MDX", hint: "If your site does not run script tags in MDX, load the script in its layout." },
  vue: FILE_KINDS.vue,
  hugo: { name: "Hugo", hint: "Save the first line as layouts/shortcodes/vsr-figure.html, and paste the rest." },
  html: { name: "Plain iframe", hint: "It needs no script, but has no poster, and its sentences cannot be edited." },
  url: FILE_KINDS.url,
};
const SWITCHES = ["figure", "steps", "loop"];

/** @param {Format} format */
export const isElement = (format) => format !== "html" && format !== "url";

/** @param {Format} format @param {Figure} given @returns {string} */
export function figureCode(format, given) {
  const figure = given.told ? { ...given, fluidHeight: heightCss(fluidHeightOf(given.told, given.height)) } : given;
  if (!isElement(format)) return codeFor(format, figure);
  const storyBlock = format === "mdx" ? fenced : preformatted;
  const story = figure.markdown && `\n${storyBlock(figure.markdown.trim())}`;
  // React loads only scripts that are async. Elsewhere, a blocking one reserves the figure's height before the first paint.
  const script = format === "mdx" ? "script async" : "script";
  // Markdown does not know that the element is a block, and would split it into paragraphs without the `<div>`.
  const code = [
    ...(format === "vue" ? [] : [`<${script} src="${escaped(scriptUrl(figure.address))}"></script>`]),
    `<div${styleAttribute(format, figure.fluidHeight ? CONTAINER : {})}><vsr-playground ${attributesOf(figure)}>`,
    fallbackOf(format, figure),
    `${story}</vsr-playground></div>`,
  ].join("\n");
  return format === "hugo" ? `{{ .Inner }}\n\n{{< vsr-figure >}}\n${code}\n{{< /vsr-figure >}}` : code;
}

/** @param {Figure} figure @returns {string} a CSS length */
const heightOf = ({ height, fluidHeight }) => fluidHeight ?? `${height}px`;

/** @param {Figure} figure */
function attributesOf({ address, markdown, image, fluidHeight, changes = {} }) {
  const [, search, link] = /\?([^#]*)#?(.*)/s.exec(queryForm(address)) ?? [];
  const options = new URLSearchParams(search);
  if (!markdown) options.set("link", link);
  if (fluidHeight) options.set("height", fluidHeight);
  for (const [key, value] of Object.entries(changes)) options.set(key, value);
  const epoch = new URLSearchParams(link).get("epoch");
  if (markdown && epoch && !/\bepoch=/.test(markdown)) options.set("epoch", epoch);
  if (image) {
    options.delete("still");
    options.set("poster", image);
  }
  return [...options].map(([key, value]) => (SWITCHES.includes(key) ? key : `${key}="${escaped(value)}"`)).join(" ");
}

/**
 * Reader modes and feeds see only the element's children. The image has the figure's box: by attributes, since they drop styles, and by a
 * style, since a site's rules for images override attributes.
 * @param {Format} format
 * @param {Figure} figure
 */
function fallbackOf(format, figure) {
  const { page, image, caption, height, fluidHeight } = figure;
  // What happened would be too small on a phone at a column's height.
  const size = `width="100%"${fluidHeight ? "" : ` height="${height}"`}`;
  const style = styleAttribute(format, { display: "block", margin: "0", height: heightOf(figure) });
  const name = caption.trim() || "VSR Playground";
  // Vue imports a plain `src` as a module, which fails the build if the site has a base path or lacks the file.
  const source = format === "vue" ? `:src="'${escaped(image.replaceAll("'", "%27"))}'"` : `src="${escaped(image)}"`;
  const content = image ? `<img ${source} alt="${escaped(name)}" ${size}${style} loading="lazy" />` : inline(name);
  // Without a poster, the link holds the figure's place until an async script has run.
  const holdsPlace = !image && format === "mdx" && /[?&]figure=/.test(figure.address);
  return `<a slot="fallback" href="${escaped(page)}"${holdsPlace ? style : ""}>${content}</a>`;
}

/**
 * After a blank line, `<pre>` begins a block that CommonMark leaves alone up to `</pre>`, even across blank lines.
 * @param {string} markdown
 */
function preformatted(markdown) {
  const text = markdown.replace(/[&<>{}]/g, escaped);
  return `<pre hidden>\n${text}\n</pre>`;
}

/** MDX reads Markdown even inside `<pre>`. @param {string} markdown */
function fenced(markdown) {
  const longest = Math.max(2, ...(markdown.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = "`".repeat(longest + 1);
  return `<div hidden>\n\n${fence}markdown\n${markdown}\n${fence}\n\n</div>`;
}

/**
 * @param {{ telling?: import("../types.js").Telling | null, acts: string[], cluster: string } | null} [branch]
 * @returns its story, if the Markdown reproduces the run, with attributes for the keys that were changed
 */
export function intactStory(branch) {
  const story = branch?.telling;
  if (!branch || !story || story.cards.length === 0 || story.challenge_fields) return null;
  const original = story.answered?.story ?? story;
  // An attribute cannot remove a key.
  if (pairsOf(runOf(original.link)).some(([key]) => valueIn(branch.cluster, key) === null)) return null;
  return branch.acts.every((act) => story.given?.includes(act)) ? original : null;
}
