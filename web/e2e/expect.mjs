/** Playwright's retrying assertions, without its test runner. Use them for whatever is read from a page. */

import { createRequire } from "node:module";

// As in the harness, `import` would first scan the whole bundle.
const playwright = createRequire(import.meta.url)("playwright/test");

/** Only a failing assertion waits this long. */
const TIMEOUT_MS = 20_000;
/** Playwright's own pauses between attempts grow to a second. */
const INTERVALS_MS = [20, 50, 100, 250];

/** @type {typeof import("playwright/test").expect} */
export const expect = playwright.expect.configure({ timeout: TIMEOUT_MS });

/**
 * Reads a value until a matcher accepts it: `await poll(() => person.place()).toMatchObject({ tick: 5 })`.
 * @param {() => unknown} read
 * @param {string} [message]
 */
export const poll = (read, message) => expect.poll(read, { ...(message && { message }), intervals: INTERVALS_MS });

/**
 * Repeats a block of reads and assertions until it passes. The block must not change the page.
 * @template T
 * @param {() => Promise<T>} check
 * @returns {Promise<T>} the result of the attempt that passed
 */
export async function eventually(check) {
  let result;
  const attempt = async () => {
    result = await check();
  };
  await expect(attempt).toPass({ timeout: TIMEOUT_MS, intervals: INTERVALS_MS });
  return /** @type {T} */ (result);
}
