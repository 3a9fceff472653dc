/** Styles for the stage's layers and targets. The drawing carries its own colours, so that it can be exported. */

import { css } from "lit";

export const stageStyles = css`
  :host {
    position: relative;
    container-type: size;
    min-height: 0;
    overflow: hidden;
    background: var(--stage);
    direction: ltr;
    user-select: none;
    -webkit-user-select: none;
    -webkit-touch-callout: none;
    -webkit-tap-highlight-color: transparent;
  }
  svg,
  canvas {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
  }
  .drawing,
  canvas {
    pointer-events: none;
  }
  .targets {
    touch-action: pan-y pinch-zoom;
  }
  .partition-tool {
    touch-action: pinch-zoom;
  }
  [role="button"] {
    fill: transparent;
    cursor: pointer;
    outline: none;
  }
  .log {
    fill: transparent;
  }
  .targets:not(.armed):has(.lit) .log {
    cursor: pointer;
  }
  .node {
    stroke-width: 2;
  }
  .armed .node {
    stroke: var(--fault);
    stroke-width: 4;
  }
  .partition-tool .node {
    stroke-width: 2.5;
  }
  /* The tags of the sides lie over the targets' rings. */
  canvas + .drawing:has(~ .partition-tool) {
    z-index: 1;
  }
  .dragging {
    cursor: grabbing;
  }
  @media (hover: hover) {
    .targets :is(.node, .decision):hover,
    .targets .link:hover path {
      stroke: var(--edge);
    }
  }
  .targets .node[aria-pressed="true"] {
    stroke: var(--ink);
  }
  .armed .node[aria-disabled="true"] {
    fill: var(--stage);
    fill-opacity: 0.6;
    stroke: none;
    cursor: not-allowed;
  }
  .targets :is(.node, .decision):focus-visible {
    stroke: var(--ink);
    stroke-width: 3;
    stroke-dasharray: 5 4;
  }
  .link path {
    fill: none;
    stroke-width: 10;
    stroke-opacity: 0.2;
    pointer-events: stroke;
  }
  .armed .link path {
    stroke: var(--fault);
    stroke-opacity: 0.4;
  }
  .targets .link:is(:focus-visible, [aria-pressed="true"]) path {
    stroke: var(--ink);
  }
  .link:focus-visible circle,
  .lit {
    fill: none;
    stroke: var(--ink);
    stroke-width: 2;
  }
  .stroke {
    stroke: var(--fault);
    stroke-width: 7;
  }
  .stripes {
    stroke: var(--on-fault);
    stroke-dasharray: 9;
  }
  .own-client > * {
    --control-height: 30px;
    position: absolute;
    z-index: 1;
    font-size: 14px;
  }
  .own-client > button.quiet {
    min-height: 0;
    background: none;
  }
  .own-client > button.quiet:hover {
    border-color: var(--edge);
  }
  @media print {
    .own-client {
      display: none;
    }
  }
  .own-client[inert] > * {
    opacity: 0.4;
  }
  .own-client [aria-busy="true"] {
    display: none;
  }
  button.legend {
    position: absolute;
    top: 1px;
    right: 4px;
    min-height: 24px;
    padding: 0 8px;
    background: var(--stage);
    font-size: 13px;
  }
  button.legend.tall {
    min-height: 44px;
    background: none;
  }
  button.legend.left {
    right: auto;
    left: 4px;
  }
  button.legend.bottom {
    top: auto;
    bottom: 1px;
  }
  button.legend.no-room {
    display: none;
  }
  button.sizes {
    position: absolute;
    bottom: 2px;
    left: 50%;
    min-height: 24px;
    padding: 0 9px;
    translate: -50%;
    border-radius: 12px;
    color: var(--soft);
    font-size: 13px;
    white-space: nowrap;
  }
  @container (width < 480px) {
    button.sizes span {
      display: none;
    }
  }
  button.unsafe {
    border-color: var(--bad);
    color: var(--bad);
    font-weight: 600;
  }
  #quorums,
  #legend {
    padding: 12px;
  }
`;
