/** The timeline fills the height that it is given. Without one, it takes what its level wants. */

import { css } from "lit";

export const timelineStyles = css`
  :host, section {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
  }
  section {
    flex: auto;
    container-type: inline-size;
  }
  .head, .whole, .controls, .zoom {
    display: flex;
    align-items: center;
    min-width: 0;
  }
  .head {
    flex: none;
    flex-wrap: wrap;
    gap: 0 12px;
    font-size: 13px;
  }
  .whole {
    flex: 1 1 150px;
  }
  .whole > span {
    width: var(--gutter);
    font-size: 12px;
  }
  vsr-run-bar {
    flex: 1;
  }
  ::slotted(*) {
    flex: 2 1 180px;
    min-width: 0;
    max-width: max-content;
  }
  .controls {
    flex-wrap: wrap;
    gap: 0 4px;
    justify-content: end;
    margin-left: auto;
  }
  .controls :is(button, select) {
    min-height: 26px;
    padding: 0 7px;
  }
  .controls button[aria-pressed="true"] {
    border-color: var(--edge);
    background: var(--sheet);
    color: var(--ink);
  }
  .controls .zoom button {
    width: 28px;
    padding: 0;
    font-size: 18px;
    line-height: 1;
  }
  /* Its height is fixed, so that a longer sentence does not move the lanes. */
  .sentence {
    flex: 1 1 300px;
    display: -webkit-box;
    height: calc(var(--lines, 2) * 16px);
    margin-block: 2px;
    overflow: hidden;
    line-height: 16px;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: var(--lines, 2);
  }
  .whole ~ .sentence {
    flex-basis: 100%;
    order: 1;
    @container (width >= 1000px) {
      --lines: 1;
    }
  }
  @container (width < 600px) {
    .whole > span > span {
      display: none;
    }
  }
  .lanes {
    flex: auto;
    position: relative;
    height: var(--wanted-height, 140px);
    min-height: 40px;
    overflow: hidden auto;
    scrollbar-width: thin;
    contain: strict;
  }
  /* The drawing keeps the theme's colours, so it needs the theme's background too. */
  @media (forced-colors: active) {
    .lanes {
      forced-color-adjust: none;
      background: var(--paper);
    }
  }
  .surface {
    position: relative;
    height: max(100%, var(--drawn-height, 0px));
    overflow: clip;
    cursor: grab;
    touch-action: pan-y;
    user-select: none;
    -webkit-user-select: none;
  }
  .overview .surface, .surface[title]:not([title=""]) {
    cursor: pointer;
  }
  .slider, .targets, :is(.surface, .rail) svg {
    position: absolute;
    inset: 0;
    outline-offset: -2px;
  }
  :is(.surface, .rail) svg {
    width: 100%;
    height: 100%;
    overflow: visible;
    direction: ltr;
  }
  .slider {
    left: var(--gutter);
  }
  .surface .slider svg {
    left: calc(-1 * var(--gutter));
  }
  .future, .hand, .targets, .surface svg + svg {
    pointer-events: none;
  }
  .future {
    fill: var(--paper);
    fill-opacity: 0.3;
  }
  /* A label under the playhead stays readable. */
  .hand {
    fill: var(--ink);
    fill-opacity: 0.55;
  }
  .targets {
    display: flex;
    align-items: end;
    fill: none;
    stroke: var(--accent);
    stroke-width: 2.5;
  }
  .targets:not(:focus-visible) {
    opacity: 0;
  }
  .targets path {
    stroke-width: 7;
    stroke-linecap: round;
    opacity: 0.6;
  }
  [role="option"] {
    position: sticky;
    bottom: 0;
    padding: 0 8px;
    overflow: hidden;
    background: var(--ink);
    color: var(--on);
    font-size: 13px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  /* It lies over the end of the axis, so that it moves nothing when it appears. */
  .away {
    position: relative;
  }
  .away button {
    position: absolute;
    inset: auto 0 0 auto;
    min-height: 24px;
    padding: 0 10px;
    border-color: var(--ink);
    border-radius: 12px;
    font-size: 13px;
    font-weight: 600;
  }
  .lazy {
    position: absolute;
    top: 0;
  }
  /* Most levels open too quickly for the message to be read. */
  .lazy[aria-busy] {
    background: var(--paper);
    animation: appear 0.3s step-end;
  }
  @keyframes appear {
    from {
      visibility: hidden;
    }
  }
`;
