/** Stands in for a browser's translator. It translates to capitals, and knows which of its translations are stale. */

/**
 * Runs in the page, where it defines `translator`.
 * @param {"font" | "split" | "text"} style how it replaces a text node: with nested `<font>` elements, as Chrome does,
 *   with two elements that it inserts first, or with another text node
 */
export function installTranslator(style = "font") {
  /** @type {Set<{ original: Text, source: string, nodes: ChildNode[], written: string }>} */
  const made = new Set();
  const own = new WeakSet();
  const SKIPPED = "script, style, textarea, svg, code, option, [translate=no], [contenteditable]";

  /** @param {string} name @param {Node | string} content */
  function wrapped(name, content) {
    const element = document.createElement(name);
    element.append(content);
    return element;
  }

  /** @param {Text} original */
  function replace(original) {
    const text = original.data.toUpperCase();
    const nodes = {
      font: () => [wrapped("font", wrapped("font", text))],
      split: () => [wrapped("x-text", text.slice(0, 1)), wrapped("x-text", text.slice(1))],
      text: () => [new Text(text)],
    }[translator.style]();
    for (const node of nodes) own.add(node);
    made.add({ original, source: original.data, nodes, written: text });
    if (nodes.length === 1) return original.replaceWith(...nodes);
    for (const node of nodes) original.before(node);
    original.remove();
  }

  /** @param {Node} node */
  function translate(node) {
    if (own.has(node) || (node instanceof Element && node.matches(SKIPPED))) return;
    if (node instanceof Text && node.data.trim()) replace(node);
    if (node instanceof Element && node.shadowRoot) translate(node.shadowRoot);
    for (const child of [...node.childNodes]) translate(child);
  }

  const translator = {
    style,
    translate: () => translate(document.body),
    /** What "Show original" does. */
    revert() {
      for (const { original, nodes } of made) {
        if (nodes[0].isConnected) nodes[0].replaceWith(original);
        for (const node of nodes) node.remove();
      }
      made.clear();
    },
    /** @returns {{ shown: number, stale: string[] }} the translations on the page, and those whose text has changed */
    check() {
      const stale = [];
      for (const entry of made) {
        const { original, source, nodes, written } = entry;
        if (!nodes[0].isConnected) made.delete(entry);
        // The page has written to the element as if it were its text node, or to the node that it stands for.
        else if (Object.hasOwn(nodes[0], "data") || !["", source].includes(original.data)) stale.push(written);
      }
      return { shown: made.size, stale };
    },
  };
  Object.assign(window, { translator });
}
