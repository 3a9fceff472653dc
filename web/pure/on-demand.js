/** Wraps a dynamic `import()` so that a failed download has a clear error and can be retried. */

/** Imports that are pending or have succeeded, by chunk, so that none is evaluated twice. @type {Map<string, Promise<any>>} */
const imports = new Map();
let attempts = 0;
/** They hear the message of a failed download whenever a view shows it. Other failures are optional, or are tried again. @type {Set<(message: string) => void>} */
export const failureListeners = new Set();

/**
 * @template T
 * @param {string} name for the error message, such as "the story editor"
 * @param {() => Promise<T>} load exactly `() => import("./module.js")`, with no `.then`
 * @returns {Promise<T>}
 */
export async function onDemand(name, load) {
  // Read the chunk's path from the function's source, where the bundler put it. Not every browser names it in the error.
  const chunk = /import\("(.+?)"\)/.exec(String(load))?.[1] ?? name;
  // Browsers remember a failed import until the page is reloaded, so a retry needs another URL.
  const retry = (/** @type {unknown} */ error) => (error instanceof TypeError ? import(chunk.concat(`?retry=${++attempts}`)) : Promise.reject(error));
  const module = imports.get(chunk) ?? load().catch(retry);
  imports.set(chunk, module);
  try {
    return await module;
  } catch (cause) {
    imports.delete(chunk);
    await globalThis.recoverFromRedeploy?.();
    throw new Error(`Could not load ${name}. Check your connection and try again, or reload the page.`, { cause });
  }
}
