/** The document's own URL, in the form that code reads. */

import { queryForm } from "../pure/share/url-forms.js";

/** @returns {URL} whose `search` has every parameter, and whose `hash` has only the run */
export const currentUrl = () => new URL(queryForm(location.href));
