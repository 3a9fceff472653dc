/**
 * Shows the history panel inside a view where there is no room for a card: in an embed, on a small screen or beside the story editor. It goes
 * beside the view if there is room, and otherwise covers it, so that the logs and the story card do not move.
 */

import { css, html } from "lit";
import { historyPanel } from "../shell/secondary.js";

/** Styles for the grid that holds the view. With the class `crowded`, the history covers the view at any width. */
export const dockStyles = css`
  :has(> .dock) {
    position: relative;
  }
  .dock {
    position: absolute;
    grid-area: 1 / 1 / 2 / 2;
    inset: 0;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    border-block: 1px solid var(--rule);
    background: var(--paper);
  }
  :first-child:has(~ .dock) {
    visibility: hidden;
  }
  /* The message diagram highlights the history's events, so half of it stays visible. */
  vsr-diagram:first-child:has(~ .dock) {
    visibility: visible;
    height: 55%;
  }
  vsr-diagram:first-child ~ .dock {
    top: 55%;
  }
  @media (width >= 660px) {
    :not(.crowded):has(> .dock) {
      padding-right: min(50%, 400px);
      & > :first-child {
        visibility: visible;
        height: auto;
      }
      & > :first-child ~ .dock {
        grid-area: auto;
        inset: 0 0 0 auto;
        width: min(50%, 400px);
        border-left: 1px solid var(--rule);
      }
    }
  }
`;

/** @param {import("../panel.js").App} app */
export function historyDock(app) {
  return html`<div class="dock">${historyPanel(html`<vsr-history docked .app=${app}></vsr-history>`)}</div>`;
}
