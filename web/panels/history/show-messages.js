/** The button with which a card zooms the timeline in on its subject. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";

/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { App } from "../panel.js" */

/** @param {App} app @param {Range} span @param {{ look?: string, prepare?: () => void }} [options] */
export function showMessages({ store }, span, { look = "", prepare } = {}) {
  // An embed's levels are fixed.
  if (isEmbed) return nothing;
  const show = () => {
    prepare?.();
    store.route.zoom("messages", span);
  };
  return html`<button class=${look} @click=${show}>Show messages</button>`;
}
