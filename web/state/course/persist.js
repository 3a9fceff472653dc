/** Asks the browser not to evict the site's storage, once there is something to lose. */

let hasAsked = false;

/** Firefox shows a prompt, so this asks once per page load. After a refusal, storage works as before. */
export function requestPersistence() {
  if (hasAsked) return;
  hasAsked = true;
  globalThis.navigator?.storage?.persist?.().catch(() => {});
}
