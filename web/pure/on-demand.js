/** Wraps a dynamic `import()` so that a failed download has a clear error and can be retried. */

/** Retries that are pending or have succeeded, by chunk URL, so that no chunk is evaluated twice. @type {Map<string, Promise<any>>} */
const retries = new Map();
let attempts = 0;

/**
 * @template T
 * @param {string} name for the error message, such as "the story editor"
 * @param {() => Promise<T>} load exactly `() => import("./module.js")`, with no `.then`
 * @returns {Promise<T>}
 */
export async function onDemand(name, load) {
  try {
    return await load().catch(retry);
  } catch (cause) {
    throw new Error(`Could not load ${name}. Check your connection and try again, or reload the page.`, { cause });
  }
}

/**
 * Chromium remembers a failed import until the page is reloaded, so a retry needs another URL.
 * @param {unknown} error
 */
function retry(error) {
  const url = /^TypeError: Failed to fetch dynamically imported module: (\S+)$/.exec(String(error))?.[1];
  if (!url) throw error;
  const module = retries.get(url) ?? import(url.concat(`?retry=${++attempts}`));
  retries.set(url, module);
  module.catch(() => retries.delete(url));
  return module;
}
