/** The buttons that lead from a card to its subject on the timeline. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";

/** The timeline opens on the selection. An embed's levels are fixed. @param {import("../panel.js").App} app */
export function zoomButtons({ store }) {
  if (isEmbed) return nothing;
  const open = (/** @type {import("../../pure/routes.js").Level} */ level) => () => {
    store.takeOver();
    store.route.zoom(level);
  };
  return html`<p class="row">
    <button @click=${open("messages")}>Show messages</button> <button @click=${open("executor")}>Show tasks</button>
  </p>`;
}
