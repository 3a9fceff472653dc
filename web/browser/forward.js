/** The script of a link preview page. It forwards the visitor to the run in the URL, or else to the page's own run. */

import { withRestoredHash } from "../pure/link.js";
import { fragmentForm } from "../pure/share/url-forms.js";
import { currentUrl } from "./current-url.js";
import { FRONT_PAGE } from "./site.js";

history.replaceState(null, "", withRestoredHash(location.href));
const { run = "" } = /** @type {HTMLScriptElement} */ (document.currentScript).dataset;
const { search, hash } = currentUrl();
// Some sites append a fragment of their own, such as `#_=_`.
const hasRun = /[a-z](=|%3D)/i.test(hash);
const target = new URL(`../${FRONT_PAGE}${hasRun ? search + hash : run}`, location.href);
if (!hasRun) for (const [key, value] of new URLSearchParams(search)) target.searchParams.set(key, value);
location.replace(fragmentForm(target.href));
