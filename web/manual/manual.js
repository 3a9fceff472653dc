/** Entry point of the manual's pages: theme, navigation and search. */

import { initialTheme } from "../browser/saved-theme.js";
import { enableSearch } from "./search.js";

const theme = initialTheme();
document.documentElement.dataset.theme = theme;

document.addEventListener("DOMContentLoaded", () => {
  for (const embed of document.querySelectorAll("vsr-playground")) embed.setAttribute("theme", theme);
  document.querySelector("nav details")?.toggleAttribute("open", matchMedia("(width >= 860px)").matches);
  enableSearch();
});
