/** The list of invariants in the verdict's card: the state of each, what it demands, and when it is checked. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { byTopic, matches } from "../../pure/filter.js";
import { countText, durationText } from "../../pure/format.js";
import { invariantUrl } from "../../pure/help/manual.js";
import { invariantState } from "../../pure/verdict.js";
import { verdictIcon } from "../shell/verdict.js";
import { manualLink } from "./rule.js";

/** @import { Check, Frame, InvariantEntry } from "../../pure/types.js" */

/** What an invariant's icon means. */
const STATES = { holds: "holds", suspended: "suspended now", lost: "data lost outside the fault model", violated: "violated" };

export const invariantStyles = css`
  .invariants h3::first-letter {
    text-transform: uppercase;
  }
  .invariants ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .invariants li {
    border-top: 1px solid var(--rule);
  }
  .invariants summary {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr) auto 6px;
    gap: 8px;
    align-items: baseline;
    padding: 4px 0;
    cursor: pointer;
  }
  .invariants summary::-webkit-details-marker {
    display: none;
  }
  .invariants summary::after {
    content: "";
    height: 8px;
    background: var(--soft);
    clip-path: polygon(0 0, 100% 50%, 0 100%);
  }
  .invariants [open] summary::after {
    rotate: 90deg;
  }
  .invariants p {
    margin: 0 0 6px 24px;
    font-size: 14px;
  }
  .invariants .state {
    color: var(--verdict);
  }
  .suspended {
    padding-left: 8px;
    border-left: 3px solid var(--edge);
  }
`;

/** @param {InvariantEntry[]} catalog @param {Frame} frame @param {string} query rows that match it are expanded */
export function invariantList(catalog, frame, query) {
  const rows = catalog.flatMap((entry) => {
    const { id, kind, meaning, when } = entry;
    const check = frame.checks.find((other) => other.id === id);
    if (!check || !matches(query, id, check.name, kind, meaning, when)) return [];
    return { id, topic: kind, row: invariantRow(frame, entry, check, query !== "") };
  });
  if (rows.length === 0 && query !== "") return html`<p class="soft" role="status">Nothing matches this filter.</p>`;
  return byTopic(rows).map(([kind, group]) => {
    const items = repeat(
      group,
      ({ id }) => id,
      ({ row }) => row,
    );
    return html`<div class="invariants"><h3>${kind} invariants</h3><ul>${items}</ul></div>`;
  });
}

/** @param {Frame} frame @param {InvariantEntry} entry @param {Check} check @param {boolean} isOpen */
function invariantRow(frame, { id, meaning, when }, check, isOpen) {
  const { name, compared } = check;
  const state = invariantState(frame, check);
  const suspensions = frame.suspensions.filter(({ invariant }) => invariant === id);
  const count = `${countText(compared)} ${compared === 1 ? "check" : "checks"}`;
  return html`<li data-verdict=${state}>
    <details ?open=${isOpen}>
      <summary>
        <span>${verdictIcon(state)}</span>
        <span>
          ${name} <span class="soft small">${id}</span>
          <span class=${state === "holds" ? "unseen" : "state small"}>${STATES[state]}</span>
        </span>
        <span class="soft small num">${compared > 0 ? count : nothing}</span>
      </summary>
      <p>${meaning}</p>
      <p class="soft">Checked: ${when} ${manualLink(invariantUrl(id), `${id} in the manual`)}</p>
    </details>
    ${suspensions.map(({ ticks, text }) => html`<p class="suspended"><b>Suspended for ${durationText(ticks)}:</b> ${text}.</p>`)}
  </li>`;
}
