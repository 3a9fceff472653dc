/**
 * Recovers a page whose files are not where it expects them. A redeploy may have deleted every other script, so this one is inline, in each page.
 */

/** @type {Promise<void> | null} */
let checking = null;

/** @param {string} url @param {RequestCache} cache */
const get = (url, cache) => fetch(url, { cache, signal: AbortSignal.timeout(10_000) });

/** An error page may have been cached for a year. @param {PerformanceEntry} resource @returns whether one was replaced by the file */
async function repair({ name }) {
  if (!/assets\/.*\.(js|css|json)$/.test(name) || (await get(name, "force-cache")).ok) return false;
  const response = await get(name, "reload");
  await response.text();
  return response.ok;
}

/** Reloads only if the host now has other files than those that were loaded, so it cannot loop. It then never resolves. */
async function reloadIfUpdated() {
  const used = [...document.querySelectorAll("script[src], link[href]")].map((it) => it.getAttribute("src") ?? it.getAttribute("href") ?? "");
  const fresh = await get(location.href, "reload")
    .then((response) => (response.ok ? response.text() : ""))
    .catch(() => "");
  if (!fresh.includes("assets/")) return;
  if (used.every((url) => !/^\.\.?\/assets\//.test(url) || fresh.includes(url))) {
    const repairs = performance.getEntriesByType("resource").map((each) => repair(each).catch(() => false));
    if (!(await Promise.all(repairs)).includes(true)) return;
  }
  dispatchEvent(new Event("vsr-reload"));
  location.reload();
  await new Promise(() => {});
}

/** A host may serve a folder's page without the slash that relative URLs need. One that removes the slash again must not cause a loop. */
async function addSlash() {
  const folder = `${location.origin}${location.pathname}/`;
  const response = await get(folder, "no-store").catch(() => null);
  if (response?.url === folder) location.replace(folder + location.search + location.hash);
}

globalThis.recoverFromRedeploy = () => {
  checking ??= reloadIfUpdated().then(() => {
    checking = null;
  });
  return checking;
};

addEventListener(
  "error",
  ({ target }) => {
    if (!(target instanceof HTMLScriptElement || target instanceof HTMLLinkElement)) return;
    const lacksSlash = document.documentElement.hasAttribute("data-index") && !/(\/|\.html|\/index)$/.test(location.pathname);
    void (lacksSlash ? addSlash() : globalThis.recoverFromRedeploy?.());
  },
  true,
);
