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

/** @returns {"light" | "dark"} from the URL, else the saved choice, else the system setting */
export function initialTheme() {
  const theme = new URLSearchParams(location.search).get("theme") ?? savedTheme();
  return theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches) ? "dark" : "light";
}
