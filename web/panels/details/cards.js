/** The card for each kind of selection. Each is downloaded on first use. */

import { html } from "lit";
import { guard } from "lit/directives/guard.js";
import { lazy } from "../lazy.js";

/** @import { Control } from "../../pure/faults.js" */
/** @import { Selection } from "../../state/slices/selection.js" */
/** @import { App } from "../panel.js" */

/** @param {string} tag of the card's element @param {() => Promise<unknown>} load defines that element */
function card(tag, load) {
  const whenLoaded = lazy("the card", load);
  return (/** @type {App} */ app, /** @type {readonly Control[] | null} */ controls) =>
    html`${whenLoaded(guard([tag, app, controls?.join()], () => Object.assign(document.createElement(tag), { app, controls })))}`;
}

const span = card("vsr-span-card", () => import("../history/index.js"));

/** @type {Record<Exclude<Selection["kind"], "none">, ReturnType<typeof card>>} */
export const CARDS = {
  cluster: card("vsr-cluster-card", () => import("./cluster-card.js")),
  replicas: card("vsr-replica-card", () => import("./replica-card.js")),
  client: card("vsr-client-card", () => import("./client-card.js")),
  wire: card("vsr-link-card", () => import("./link-card.js")),
  packet: card("vsr-message-card", () => import("./message-card.js")),

  write: card("vsr-write-card", () => import("../data/write-card.js")),

  entry: card("vsr-entry-card", () => import("../history/index.js")),
  fault: span,
  outage: span,
  list: span,
  verdict: card("vsr-verdict-card", () => import("../history/index.js")),
};
