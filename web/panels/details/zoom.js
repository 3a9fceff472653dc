/** The buttons that lead from a card to its subject on the timeline. An embed has none, since its levels are fixed. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";

/** @import { Level } from "../../pure/routes.js" */
/** @import { Range } from "../../pure/timeline/types.js" */
/** @import { App } from "../panel.js" */

/**
 * Pauses, because the timeline of a playing run follows the playhead.
 * @param {App} app
 * @param {Level} level
 * @param {Range | null} span null opens on the selection
 */
function zoom({ store }, level, span) {
  store.takeOver();
  store.route.zoom(level, span);
}

/** @param {App} app @param {Range | null} span @param {{ look?: string, prepare?: () => void }} [options] */
export function showMessages(app, span, { look = "", prepare } = {}) {
  const show = () => {
    prepare?.();
    zoom(app, "messages", span);
  };
  return isEmbed ? nothing : html`<button class=${look} @click=${show}>Show messages</button>`;
}

/** @param {App} app */
export function zoomButtons(app) {
  if (isEmbed) return nothing;
  return html`<p class="row">
    ${showMessages(app, null)} <button @click=${() => zoom(app, "executor", null)}>Show tasks</button>
  </p>`;
}
