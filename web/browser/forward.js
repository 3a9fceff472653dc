/** The script of a link preview page. It forwards the visitor to the run in the URL, or else to the page's own run. */

import { FRONT_PAGE } from "./site.js";

const { run = "" } = /** @type {HTMLScriptElement} */ (document.currentScript).dataset;
// Some sites append a fragment of their own, such as `#_=_`.
const hasRun = /[a-z](=|%3D)/i.test(location.hash);
const target = new URL(`../${FRONT_PAGE}${hasRun ? location.search + location.hash : run}`, location.href);
if (!hasRun) for (const [key, value] of new URLSearchParams(location.search)) target.searchParams.set(key, value);
location.replace(target);
