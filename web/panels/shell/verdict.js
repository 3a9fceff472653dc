/** The verdict on the shown run, as a button that opens its card, and the icon and colours of every verdict on the page. */

import { css, html, nothing } from "lit";
import { comparePositions } from "../../pure/link.js";
import { VERDICT_ICONS, verdictOf } from "../../pure/verdict.js";
import { historyOf } from "../../state/branches.js";
import { liveOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** Colours the element with a verdict's state in `data-verdict`, and sizes its icon. */
export const verdictStyles = css`
  [data-verdict] {
    --verdict: var(--bad);
  }
  [data-verdict="holds"] {
    --verdict: var(--ok);
  }
  [data-verdict="suspended"] {
    --verdict: var(--soft);
  }
  .verdict-icon {
    width: 15px;
    height: 15px;
    vertical-align: -2px;
    fill: none;
    stroke: var(--verdict);
    stroke-width: 1.8;
  }
`;

/** @param {import("../../pure/verdict.js").VerdictState} state */
export function verdictIcon(state) {
  return html`<svg class="verdict-icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${VERDICT_ICONS[state]} /></svg>`;
}

/**
 * Like `verdictOf`, but knows of a violation that the timeline shows ahead of a rewound run.
 * @param {Readonly<import("../../state/store.js").State>} state
 */
export function shownVerdict(state) {
  const { frame, branches, branch, shown } = state.run;
  const marks = comparePositions(shown, liveOf(state)) < 0 ? historyOf(branches, branch).marks : [];
  return frame && verdictOf(frame, marks.find(({ kind }) => kind === "violation")?.tick);
}

export class Verdict extends Panel {
  /** @override */
  static styles = [
    shared,
    verdictStyles,
    css`
      button.quiet {
        padding-inline: 7px;
        color: var(--verdict);
      }
      button.quiet:is([data-verdict="violated"], [data-verdict="lost"]) {
        background: var(--bad-wash);
        font-weight: 600;
      }
      @media (width < 1200px) {
        :host(:not([labelled])) span {
          display: none;
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return Object.values(shownVerdict(state) ?? {});
  }

  /** @override */
  render() {
    const verdict = shownVerdict(this.state);
    if (!verdict) return nothing;
    const { state, label, detail } = verdict;
    return html`<button class="quiet" data-verdict=${state} aria-label=${label} title=${detail || label} @click=${() => this.app.store.selection.selectVerdict()}>
      ${verdictIcon(state)} <span>${label}</span>
    </button>`;
  }
}

customElements.define("vsr-verdict", Verdict);
