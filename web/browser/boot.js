/** A small script that runs before the first paint: sets the theme, starts the engine download and drives the loading screen. */

import { downloadEarly } from "./early-download.js";
import { initialTheme } from "./saved-theme.js";
import { BROWSERS } from "../pure/browsers.js";
import { withRestoredHash } from "../pure/link.js";
import { refreshCachedScripts } from "../sim/refresh-cache.js";
import { isReturning } from "../state/course/progress-keys.js";
import { fragmentForm } from "../pure/share/url-forms.js";

// A stored URL may have private parameters in its query, which every reload would send again.
const address = fragmentForm(withRestoredHash(location.href));
if (address !== location.href) history.replaceState(history.state, "", address);

document.documentElement.dataset.theme = initialTheme();
// Hide the loading screen's card for a share URL. It shows the opening story, and would be mistaken for the shared run.
document.documentElement.toggleAttribute("data-shared", location.hash.length > 1 || isReturning());

window.earlyEngine = downloadEarly();

// `app.js` acts on the press once the story is open.
document.addEventListener("click", ({ target }) => {
  if (!(target instanceof Element) || !target.matches("#first-card button")) return;
  document.documentElement.toggleAttribute("data-next", true);
  target.textContent = "Starting…";
});

// Module scripts have run by now, unless they failed to download or parse.
document.addEventListener("DOMContentLoaded", async () => {
  const status = document.querySelector("#loading-status");
  if (customElements.get("vsr-app") || !status) return;
  await refreshCachedScripts();
  status.setAttribute("role", "alert");
  status.textContent = `The page could not be loaded. Check your connection and reload. It needs at least ${BROWSERS}.`;
});
