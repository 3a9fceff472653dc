/** The theme that the user chose on an earlier visit. */

export const THEME_KEY = "vsr-theme";

/** @returns {string | null} null if there is none, or storage is blocked */
export function savedTheme() {
  try {
    return localStorage.getItem(THEME_KEY);
  } catch {
    return null;
  }
}
