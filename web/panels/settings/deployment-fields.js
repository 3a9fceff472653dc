/** What Settings shows under the rows of quorums and regions: the quorums' overlap, and a menu for each node's region. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { lettersOf } from "../../pure/stage/deployment.js";
import { MACHINES_MAX } from "../../state/resize.js";
import { quorumPicture, quorumStyles } from "../stage/quorums.js";

/** @import { Row } from "../../pure/settings/rows.js" */
/** @import { Edits } from "../../state/settings/edits.js" */
/** @import { Preview } from "../../state/settings/preview.js" */

const QUORUM_KEYS = ["replicas", "members", "replication-quorum", "view-change-quorum"];
const REGIONS = ["a", "b", "c"];

export const deploymentStyles = [
  quorumStyles,
  css`
    .quorums, .placement {
      margin: 2px 0 10px;
    }
  `,
];

/** @param {Row} row @param {Edits} edits @param {Preview} preview */
export function deploymentFields(row, edits, preview) {
  if (row.key === "regions") return placement(row, edits, "R", edits.next("replicas"));
  if (row.key === "client-regions") return placement(row, edits, "C", edits.next("clients"));
  if (row.key !== "view-change-quorum") return nothing;
  const frame = preview.of(["v=1", ...QUORUM_KEYS.map((key) => `${key}=${edits.next(key)}`)].join("&"))?.frame;
  return frame ? quorumPicture(frame.membership.members, frame.quorums.replication, frame.quorums.view_change) : nothing;
}

/** @param {Row} row @param {Edits} edits @param {string} prefix @param {string} count as typed */
function placement(row, edits, prefix, count) {
  const letters = lettersOf(edits.next(row.key), Math.min(Number(count), MACHINES_MAX));
  const menus = letters.map((letter, id) => {
    const move = (/** @type {Event} */ event) => {
      const { value } = /** @type {HTMLSelectElement} */ (event.target);
      edits.type(row, letters.map((old, index) => (index === id ? value : old)).join(""));
    };
    return html`<label>${prefix}${id} <select aria-label="Region of ${prefix}${id}" @change=${move}>
      ${REGIONS.map((region) => html`<option value=${region} .selected=${live(region === letter)}>${region.toUpperCase()}</option>`)}
    </select></label>`;
  });
  return html`<div class="placement row small">${menus}</div>`;
}
