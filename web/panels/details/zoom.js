/** The buttons that lead from a card to its subject on the timeline. An embed cannot change its levels. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { secondsText } from "../../pure/format.js";
import { comparePositions } from "../../pure/link.js";
import { timeOf } from "../../state/slices/selection.js";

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

/** Moves the playhead to the card's subject. It stays once pressed, to keep the focus. @param {App} app */
export function goToButton({ store, commands }) {
  const at = timeOf(store.state.selection.target);
  if (!at) return nothing;
  const isThere = comparePositions(at, store.state.run.shown) === 0;
  return html`<button aria-disabled=${isThere} @click=${() => commands.seek(at)}>Go to ${secondsText(at.tick)}</button>`;
}

/** @param {App} app */
export function zoomButtons(app) {
  if (isEmbed) return goToButton(app);
  return html`<p class="row">
    ${showMessages(app, null)} <button @click=${() => zoom(app, "executor", null)}>Show tasks</button>
    ${goToButton(app)}
  </p>`;
}
