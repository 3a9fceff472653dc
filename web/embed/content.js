/** Reads the link or story that an author wrapped in the element, after their site generator has processed it. */

/** @param {string} content */
export const isRun = (content) => /^(# |===|<h1|\S*\bv=\d)/m.test(content);

/**
 * @param {Element} element
 * @returns {string} the source text; HTML from the first heading on if the generator rendered the story as Markdown
 */
export function contentOf(element) {
  // Python-Markdown gives each tag a paragraph of its own, which leaves the code block between an empty element and an empty paragraph.
  const stray = element.matches("p:has(+*+p:empty)>:empty:only-child") && element.parentElement?.nextElementSibling;
  if (stray && isRun(contentOf(stray))) {
    // Set `display`, because site themes override the `hidden` attribute.
    /** @type {HTMLElement} */ (stray).style.display = "none";
    return contentOf(stray);
  }
  if (element.querySelector("h1")) return element.innerHTML.replace(/^.*?(?=<h1)| style="[^"]*"/gs, "");
  // Unless a blank line comes before `<pre>`, Markdown renders what follows the first blank line inside it.
  const [source, ...rendered] = element.querySelector("pre:has(>p,>h2,>pre)")?.childNodes ?? [];
  if (source) return `${dedent(textOf(source))}\n\n${rendered.map(textOf).join("")}`.trim();
  // Generators put language labels, copy buttons and line numbers around a code block. The code comes last.
  return dedent(textOf([...element.querySelectorAll("pre,pre code")].pop() ?? element));
}

/** @param {string} text */
function dedent(text) {
  const indent = /^[ \t]*(?=\S)/m.exec(text)?.[0].length ?? 0;
  return text.replace(new RegExp(`^[ \t]{0,${indent}}`, "gm"), "").trim();
}

/**
 * Some highlighters end a line with `<br>` or wrap it in a `<div>`, which `textContent` would drop.
 * @param {Node} node
 * @returns {string}
 */
function textOf(node) {
  // A site may put its Copy button inside the code block.
  if (node instanceof Element && node.matches("button,[role=button]")) return "";
  const text = node instanceof Text ? node.data : [...node.childNodes].map(textOf).join("");
  if (/^H\d$/.test(node.nodeName)) return `${"#".repeat(Number(node.nodeName[1]))} ${text}\n`;
  return /^(BR|DIV|P)$/.test(node.nodeName) && !text.endsWith("\n") ? `${text}\n` : text;
}
