/** What happened, as a card's answer to “Why?”. The card's own facts are then one press further. */

import { html } from "lit";
import "./what-happened.js";

/**
 * @param {import("../panel.js").App} app
 * @param {string} question an invariant's code, `loss`, `write.ID` or `outage.TICK`
 * @param {number} group the id of an outage's group
 */
export function whatHappened(app, question, group = 0) {
  return html`<vsr-what-happened .app=${app} .question=${question} .group=${group}></vsr-what-happened>`;
}

/** @param {() => unknown} render @returns {import("../details/card.js").Section} */
export const detailsSection = (render) => ({ label: "Details", render });
