/**
 * Keeps text current under a browser's translator, which replaces text nodes with nodes of its own. Lit would go on
 * writing to the replaced ones, or fail to find them. So each is put back, empty, in front of its translation. When Lit
 * next changes their parent, the translation is removed, and the translator starts again on the new sentence.
 */

import { LitElement } from "lit";

/**
 * @typedef {object} Translation of the text nodes of one parent
 * @property {Map<Node, string>} originals the emptied nodes, and their text
 * @property {Set<Node>} nodes what the translator added
 */

/** By parent. @type {WeakMap<Node, Translation>} */
const translations = new WeakMap();
const observer = new MutationObserver(keepOriginals);

/** Only Lit and translators edit a parent that has one of Lit's markers. @param {Node} parent */
const hasMarker = (parent) => [...parent.childNodes].some((node) => node instanceof Comment);

/** @param {MutationRecord[]} records of changes that no render made */
function keepOriginals(records) {
  const edits = records.filter(({ type, target }) => type === "childList" && hasMarker(target));
  for (const parent of new Set(edits.map(({ target }) => target))) {
    const own = edits.filter(({ target }) => target === parent);
    keepOriginalsOf(parent, childrenBefore(parent, own));
  }
  observer.takeRecords();
}

/** @param {Node} parent @param {Node[]} before its children before the translator's change */
function keepOriginalsOf(parent, before) {
  const { originals, nodes } = translations.get(parent) ?? { originals: new Map(), nodes: new Set() };
  const replaced = before.filter((node) => node instanceof Text && !node.parentNode && !nodes.has(node));
  if (replaced.length === 0 && originals.size === 0) return;
  translations.set(parent, { originals, nodes });
  for (const node of parent.childNodes) if (!before.includes(node)) nodes.add(node);
  for (const node of replaced) {
    const previous = before.slice(0, before.indexOf(node)).findLast((each) => each.parentNode === parent);
    parent.insertBefore(node, previous ? previous.nextSibling : parent.firstChild);
    originals.set(node, originals.get(node) ?? node.nodeValue);
    node.nodeValue = "";
    observer.observe(node, { characterData: true });
  }
  // The reader has gone back to the original language.
  if (nodes.size > 0 && ![...nodes].some((node) => node.parentNode === parent)) restore(parent);
}

/** @param {Node} parent @param {MutationRecord[]} edits @returns {Node[]} its children before those edits */
function childrenBefore(parent, edits) {
  /** @type {Node[]} */
  const children = [...parent.childNodes];
  for (const { previousSibling, addedNodes, removedNodes } of edits.toReversed()) {
    const start = previousSibling ? children.indexOf(previousSibling) + 1 : 0;
    children.splice(start, addedNodes.length, ...removedNodes);
  }
  return children;
}

/** @param {MutationRecord[]} records of a render */
function dropStale(records) {
  for (const { type, target } of records) {
    // Lit has given this node its new text.
    if (type === "characterData" && target.parentNode) translations.get(target.parentNode)?.originals.delete(target);
  }
  for (const { type, target } of records) restore(type === "characterData" ? target.parentNode : target);
  observer.takeRecords();
}

/** @param {Node | null} parent */
function restore(parent) {
  const translation = parent && translations.get(parent);
  if (!translation) return;
  translations.delete(parent);
  for (const node of translation.nodes) if (node.parentNode === parent) parent.removeChild(node);
  for (const [node, text] of translation.originals) node.nodeValue = text;
}

/** For a render outside an element's update. @param {() => void} render */
export function rendering(render) {
  keepOriginals(observer.takeRecords());
  render();
  dropStale(observer.takeRecords());
}

// This reaches every element whose class is defined after this module has run.
LitElement.addInitializer((element) =>
  element.addController({
    hostConnected: () => observer.observe(element.renderRoot, { childList: true, subtree: true }),
    hostUpdate: () => keepOriginals(observer.takeRecords()),
    hostUpdated: () => dropStale(observer.takeRecords()),
  }),
);
