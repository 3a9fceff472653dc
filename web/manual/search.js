/** Full-text search over the manual's sections. The index loads on the first query. */

import MiniSearch from "minisearch";

const RESULTS_MAX = 20;
const EXCERPT_LENGTH = 200;

/** @type {Promise<MiniSearch> | null} */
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
  const fields = ["page", "heading", "text"];
  const fuzzy = (/** @type {string} */ term) => (term.length > 4 ? 0.2 : false);
  const tokenize = (/** @type {string} */ text) => text.match(/[\p{L}\p{N}]+/gu) ?? [];
  const index = new MiniSearch({ fields, storeFields: fields, tokenize, searchOptions: { boost: { heading: 3 }, prefix: true, fuzzy, combineWith: "AND" } });
  index.addAll(await (await fetch(SEARCH_INDEX)).json());
  return index;
}

/** @param {import("minisearch").SearchResult} hit */
function resultItem({ id, page, heading, text, terms }) {
  const start = text.lastIndexOf(" ", text.toLowerCase().indexOf(terms[0]) - EXCERPT_LENGTH / 4) + 1;
  const end = start + EXCERPT_LENGTH;
  const item = document.createElement("li");
  item.append(
    Object.assign(document.createElement("a"), { href: id, textContent: page === heading ? page : `${page}: ${heading}` }),
    `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`,
  );
  return item;
}
