/** The card for each kind of selection. They are downloaded on first use. */

import { html } from "lit";
import { guard } from "lit/directives/guard.js";
import { cards } from "../shell/secondary.js";

/** @import { Control } from "../../pure/faults.js" */
/** @import { Selection } from "../../state/slices/selection.js" */
/** @import { App } from "../panel.js" */

/** @param {string} tag of the card's element */
function card(tag) {
  return (/** @type {App} */ app, /** @type {readonly Control[] | null} */ controls) =>
    html`${cards(guard([tag, app, controls?.join()], () => Object.assign(document.createElement(tag), { app, controls })))}`;
}

const span = card("vsr-span-card");

/** @type {Record<Exclude<Selection["kind"], "none">, ReturnType<typeof card>>} */
export const CARDS = {
  cluster: card("vsr-cluster-card"),
  replicas: card("vsr-replica-card"),
  client: card("vsr-client-card"),
  wire: card("vsr-link-card"),
  packet: card("vsr-message-card"),
  poll: card("vsr-poll-card"),

  write: card("vsr-write-card"),

  entry: card("vsr-entry-card"),
  edit: card("vsr-edit-card"),
  fault: span,
  outage: span,
  view: span,
  wait: card("vsr-wait-card"),
  latency: card("vsr-latency-card"),
  verdict: card("vsr-verdict-card"),
};
