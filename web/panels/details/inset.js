/**
 * On a small screen and in an embed, a history is read together with the story or the logs picture that opened it. Its
 * card therefore takes room only from the view, and covers a view that is too narrow or has the class `crowded`.
 */

import { css } from "lit";
import { isEmbed } from "../../browser/host.js";
import { openCard } from "../../state/store.js";
import { isCued } from "../../state/story/cued-history.js";

/** @param {Readonly<import("../panel.js").State>} state */
export function isInset(state) {
  const { target } = state.selection;
  if (openCard(state) === "panel") return false;
  if (target.kind === "entry") return target.replica === null;
  return target.kind === "verdict" && (isEmbed || isCued(state));
}

/** @param {Readonly<import("../panel.js").State>} state */
export const insetClass = (state) => (isCued(state) ? "inset cued" : "inset");

export const insetStyles = css`
  :has(> .inset) {
    position: relative;
  }
  vsr-details.inset {
    position: absolute;
    grid-area: 1 / 1 / 2 / 2;
    inset: 0;
    width: auto;
    margin: 2px 6px;
  }
  :first-child:has(~ .inset) {
    visibility: hidden;
  }
  /* The timeline highlights the history's events, so half of it stays visible. */
  vsr-timeline:first-child:has(~ .inset) {
    visibility: visible;
    height: 55%;
  }
  vsr-timeline:first-child ~ .inset {
    top: 55%;
  }
  @media (width >= 660px) {
    :not(.crowded):has(> .inset) {
      padding-right: min(50%, 400px);
      /* Only a step of the story may move the replicas. */
      &:has(> vsr-stage ~ .inset:not(.cued)) {
        padding-right: 0;
      }
      & > :first-child {
        visibility: visible;
        height: auto;
      }
      & > :first-child ~ .inset {
        grid-area: auto;
        inset: 0 0 0 auto;
        width: calc(min(50%, 400px) - 12px);
      }
    }
  }
`;
