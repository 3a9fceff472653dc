/** Recovers a story's Markdown from HTML. MDX renders whatever stands between two tags as Markdown, even inside `<pre>`. */

/**
 * @param {string} run a link, a story, or the HTML that a story was rendered to
 * @returns {string} the link, or the story's Markdown
 */
export function sourceText(run) {
  if (!run.startsWith("<h1")) return run;
  return markdownOf(new DOMParser().parseFromString(run, "text/html").body).replaceAll("\u200b", "").trim();
}

/**
 * @param {Node} node
 * @returns {string}
 */
function markdownOf(node) {
  // The parser would take a bare `<` for the start of a tag.
  if (node instanceof Text) return node.parentElement?.closest("pre, code") ? node.data : node.data.replaceAll("<", "\\<");
  if (!(node instanceof Element)) return "";
  if (node.matches("button, script, style, .lang, [aria-hidden=true]")) return "";
  const inner = [...node.childNodes].map(markdownOf).join("");
  const block = (/** @type {string} */ text) => `\n\n${text}\n\n`;
  const fenced = () => block(`\`\`\`\n${inner.trim()}\n\`\`\``);
  switch (node.localName) {
    case "h1":
    case "h2":
    case "h3":
      return block(`${"#".repeat(Number(node.localName[1]))} ${inner.trim()}`);
    case "p":
      return isActions(inner) ? fenced() : block(inner.trim());
    case "pre":
      return fenced();
    case "code":
      return node.closest("pre") ? inner : `\`${inner}\``;
    case "ul":
    case "ol":
      return block([...node.children].map((item) => `- ${markdownOf(item).trim()}`).join("\n"));
    case "input":
      return node.hasAttribute("checked") ? "[x]" : "[ ]";
    case "a": {
      const href = node.getAttribute("href") ?? "";
      return href.startsWith("#") || href === inner ? inner : `[${inner}](${href})`;
    }
    case "em":
      return `*${inner}*`;
    case "strong":
      return `**${inner}**`;
    case "br":
    case "div":
      return `${inner}\n`;
    default:
      return inner;
  }
}

/**
 * MDX has no indented code blocks, so actions arrive as a paragraph of words such as `a10.crash.0`.
 * @param {string} paragraph
 */
function isActions(paragraph) {
  const words = paragraph.trim().split(/\s+/);
  const dotted = words.filter((word) => word.includes(".") || word.startsWith("expect-"));
  return words.every((word) => /^[a-z\d][\w.-]*\w$/.test(word)) && dotted.length >= Math.floor(words.length / 2);
}
