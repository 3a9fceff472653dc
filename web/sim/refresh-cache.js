/** Recovery from a redeploy, or from a wrong script in the HTTP cache. A reload revalidates only the page, and scripts may be cached for a year. */

const TIMEOUT_MS = 10_000;

/** Downloads the page's scripts and styles again, so that the next reload uses what the host has now. Await it before asking for a reload. */
export async function refreshCachedScripts() {
  await globalThis.recoverFromRedeploy?.();
  const urls = new Set(performance.getEntriesByType("resource").map(({ name }) => name));
  const refresh = async (/** @type {string} */ url) => (await fetch(url, { cache: "reload" })).blob();
  const refreshed = Promise.allSettled([...urls].filter((url) => /\.(js|css)$/.test(url)).map(refresh));
  await Promise.race([refreshed, new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS))]);
}
