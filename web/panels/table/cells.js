/** Shared by all modes of the log table: cell styles, and the click handler that opens an op's history. */

import { css } from "lit";

/**
 * Opens the history of the op whose cell was clicked, or activated with Enter.
 * @param {import("../panel.js").App} app
 * @param {Event} event
 */
export function followCell({ store }, event) {
  const op = Number(/** @type {Element} */ (event.target).closest("td")?.dataset.op);
  if (!op) return;
  event.preventDefault();
  store.selection.followOp(op);
}

export const cellStyles = css`
  table {
    border-spacing: 2px;
    border-collapse: separate;
    margin-left: -2px;
  }
  th {
    font-weight: 400;
    text-align: left;
    color: var(--soft);
    font-size: 13.5px;
    line-height: var(--cell);
    padding: 0 10px 0 0;
    white-space: nowrap;
  }
  th b {
    color: var(--ink);
    font-weight: 600;
  }
  thead th {
    font-size: 12px;
    line-height: 16px;
    color: var(--faint);
    text-align: center;
    padding: 0;
  }
  td {
    padding: 0;
  }
  td[data-op] {
    cursor: pointer;
  }
  .c {
    position: relative;
    display: block;
    height: var(--cell);
    border-radius: 4px;
    border: 1.5px solid var(--h);
    color: var(--h);
    font-size: 11.5px;
    line-height: calc(var(--cell) - 2px);
    text-align: center;
  }
  bdi {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .committed {
    background: var(--h);
    color: var(--on);
  }
  .folded {
    border: 0;
    background: var(--rule);
    color: var(--ink);
  }
  .c svg {
    position: absolute;
    inset: -1.5px -1.5px auto auto;
    width: 24px;
    height: var(--cell);
    overflow: visible;
  }
  .gap {
    fill: none;
    stroke: var(--paper);
    stroke-width: 4.2;
  }
  .crack {
    fill: none;
    stroke: var(--ink);
    stroke-width: 1.5;
    stroke-linejoin: round;
    stroke-linecap: round;
  }
  td[tabindex]:focus-visible {
    outline: none;
  }
  td:focus-visible > span {
    outline: 2px solid var(--ink);
    outline-offset: 1px;
  }
  .struck {
    border-style: dashed;
  }
  .struck bdi {
    text-decoration: line-through 1px;
  }
  thead th.skips::before {
    content: "⋯";
    float: left;
    width: 0;
    margin-left: -6px;
  }
  thead th.discussed {
    color: var(--ink);
    font-weight: 600;
    background: var(--press);
    border-radius: 4px 4px 0 0;
  }
  /* Underline the range of ops that a replica has requested from a peer. */
  td.asked {
    position: relative;
  }
  td.asked::after {
    content: "";
    position: absolute;
    inset: auto -1px -2px;
    border-top: 2px solid var(--ink);
  }
  span.asked {
    text-decoration: underline 1.5px var(--ink);
    text-underline-offset: 2px;
  }
  @media (max-width: 820px) {
    th {
      padding-right: 6px;
    }
  }
  @media (forced-colors: active) {
    .c.committed {
      forced-color-adjust: none;
      background: CanvasText;
      border-color: CanvasText;
      color: Canvas;
    }
  }
`;
