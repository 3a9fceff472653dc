/** Full-text search over the manual's sections. The index loads on the first query. */

import MiniSearch from "minisearch";

/** @typedef {{ id: string, page: string, heading: string, text: string, isTerm?: boolean }} Entry a section, or a term's row */
/** @typedef {Entry & { terms?: string[] }} Hit with the words that matched */

/** The words around a term in "What is a clog?" */
const QUESTION = /^\s*(?:what(?: is| are| does|['’]s)|define|meaning of)\s+(?:(?:an?|the)\s+)?|\s+(?:mean|meaning|definition)\W*$/gi;
const RESULTS_MAX = 20;
const EXCERPT_LENGTH = 200;

/** @type {Promise<ManualIndex> | null} */
let loading = null;

export function enableSearch() {
  const input = /** @type {HTMLInputElement} */ (document.querySelector("header input"));
  const results = /** @type {HTMLElement} */ (document.querySelector("#search-results"));
  const [status, list] = results.children;
  const close = () => {
    input.value = "";
    results.hidden = true;
  };
  input.addEventListener("input", async () => {
    results.hidden = input.value.trim() === "";
    try {
      loading ??= loadIndex();
      const hits = (await loading).search(input.value).slice(0, RESULTS_MAX);
      status.textContent = `${hits.length > 0 ? "Best matches" : "No results"} for “${input.value}”`;
      list.replaceChildren(...hits.map(resultItem));
    } catch {
      loading = null;
      await globalThis.recoverFromRedeploy?.();
      status.textContent = "The search index could not be loaded. Check your connection and try again.";
    }
  });
  input.addEventListener("keydown", ({ key }) => {
    if (key === "Escape") close();
    if (key === "Enter") list.querySelector("a")?.click();
  });
  // The search results hide the article, so close them before a link scrolls to an anchor in it.
  document.addEventListener("click", ({ target }) => target instanceof HTMLAnchorElement && close());
}

async function loadIndex() {
  return new ManualIndex(await (await fetch(SEARCH_INDEX)).json());
}

const tokenize = (/** @type {string} */ text) => text.match(/[\p{L}\p{N}]+/gu) ?? [];

/** @param {string} text @returns {string[]} lightly stemmed, so that "Clogs" and "clogged" are "clog" */
function stemsOf(text) {
  return tokenize(text.toLowerCase()).map((word) =>
    word
      .replace(/ies$/, "y")
      .replace(/(?<=..)s$/, "")
      .replace(/(?<=...)(?:ing|ed|e)$/, "")
      .replace(/(?<=...)s$/, "")
      .replace(/([gmpt])\1$/, "$1"),
  );
}

export class ManualIndex {
  #index;
  /** The glossary's come first. One row can define several terms. @type {{ entry: Entry, names: string[][] }[]} */
  #definitions;

  /** @param {Entry[]} entries */
  constructor(entries) {
    const fields = ["page", "heading", "text"];
    const fuzzy = (/** @type {string} */ term) => (term.length > 4 ? 0.2 : false);
    /** @type {MiniSearch<Entry>} */
    this.#index = new MiniSearch({ fields, storeFields: fields, tokenize, searchOptions: { boost: { heading: 3 }, prefix: true, fuzzy, combineWith: "AND" } });
    this.#index.addAll(entries);
    const isInGlossary = (/** @type {Entry} */ { id }) => Number(id.startsWith("glossary."));
    const terms = entries.filter(({ isTerm }) => isTerm).sort((a, b) => isInGlossary(b) - isInGlossary(a));
    this.#definitions = terms.map((entry) => ({ entry, names: entry.heading.split(", ").map(stemsOf) }));
  }

  /** @param {string} query @returns {Hit[]} the term's definitions, the headings that match, and then the best other matches */
  search(query) {
    const wanted = stemsOf(query.replace(QUESTION, "")).join("");
    const named = (/** @type {(name: string[]) => boolean} */ isWanted) => this.#definitions.filter(({ names }) => names.some(isWanted));
    const exact = named((name) => name.join("") === wanted);
    // "Quiesce" is short for "quiesce phase".
    const defined = exact.length > 0 ? exact : named((name) => name.length === 2 && name.includes(wanted));
    const matches = [...this.#index.search(query, { fields: ["heading"] }), ...this.#index.search(query)];
    const hits = [...defined.map(({ entry }) => entry), .../** @type {Hit[]} */ (/** @type {unknown} */ (matches))];
    return hits.filter((hit, index) => hits.findIndex(({ id }) => id === hit.id) === index);
  }
}

/** @param {Hit} hit */
function resultItem({ id, page, heading, text, terms = [""] }) {
  const start = text.lastIndexOf(" ", text.toLowerCase().indexOf(terms[0]) - EXCERPT_LENGTH / 4) + 1;
  const end = start + EXCERPT_LENGTH;
  const item = document.createElement("li");
  item.append(
    Object.assign(document.createElement("a"), { href: id, textContent: page === heading ? page : `${page}: ${heading}` }),
    `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`,
  );
  return item;
}
