/** Offers the site's copy for embeds only, to an author who wants to host the embed beside the post. */

import { html } from "lit";

/** The build names the zip here. The npm package lacks it, and so does this build once it is an earlier epoch. */
const zip = /\/v\/\d+\/[^/]*$/.test(location.pathname) ? undefined : document.documentElement.dataset.embedsZip;

const link = html`<a href=${zip} download>download the copy for embeds</a>`;
const offer = zip ? html`To host it yourself, ${link} (zip). That copy` : "A copy made with --embeds-only";

export const embedsCopyNote = html`${offer} cannot open the link to the run: point that link at a full site.`;
