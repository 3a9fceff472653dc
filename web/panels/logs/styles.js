/** Styles for the controls and targets over the Logs, View change and Disks pictures. */

import { css } from "lit";

export const logsStyles = css`
  :host {
    position: relative;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    background: var(--stage);
  }
  /* The element's height, where its screen gives it none. */
  :host::before {
    content: "";
    display: block;
    height: var(--tallest, 140px);
  }
  .scroller {
    position: absolute;
    inset: 0;
    overflow: hidden auto;
    scroll-padding-top: 40px;
  }
  svg {
    position: absolute;
    user-select: none;
    -webkit-user-select: none;
  }
  .drawing {
    background: var(--stage);
    forced-color-adjust: none;
  }
  .controls {
    position: absolute;
    inset: 1px 6px auto auto;
    z-index: 1;
    display: flex;
  }
  .controls button {
    min-width: 24px;
    min-height: 24px;
    padding: 0 6px;
    font-size: 13px;
  }
  .controls button[aria-pressed="true"] {
    color: var(--ink);
    background: var(--press);
  }
  .controls [aria-disabled="true"] {
    opacity: 0.4;
    cursor: default;
  }
  .targets {
    pointer-events: none;
  }
  .targets rect {
    pointer-events: all;
    fill: transparent;
    cursor: pointer;
    outline-offset: 0;
  }
  .targets rect:not(:focus-visible) {
    outline: none;
  }
  /* A replica is marked by the ring that follows its target. */
  .targets circle {
    fill: none;
  }
  .targets [role="rowheader"] {
    stroke-opacity: 0;
  }
  .targets :is(.lit, rect:hover),
  .targets rect:hover + circle {
    stroke: var(--ink);
    stroke-width: 1.2;
  }
  .targets rect[aria-current="true"],
  .targets rect[aria-current="true"] + circle {
    stroke: var(--ink);
    stroke-width: 3;
  }
  .description {
    position: absolute;
    inset: auto 0 0;
    padding: 2px 12px;
    background: var(--sheet);
    font-size: 13px;
    line-height: 18px;
    text-align: center;
    pointer-events: none;
  }
  .description.above {
    inset: 0 0 auto;
    z-index: 1;
  }
`;
