/** Where progress is stored. The page asks whether there is any before it loads the code that reads it. */

export const KEY_PREFIX = "vsr-course-1:";

/** @returns {boolean} whether a visitor with progress has just arrived at the bare address */
export function isReturning() {
  return location.hash.length <= 1 && location.search === "" && history.state === null && hasProgress();
}

export function hasProgress() {
  try {
    return Object.keys(localStorage).some((key) => key.startsWith(KEY_PREFIX));
  } catch {
    return false;
  }
}
