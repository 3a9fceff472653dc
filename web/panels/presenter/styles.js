/** The layout of presenter mode. It is laid out as a small screen and then magnified by `--scale`, so that the panels need no large variants. */

import { css } from "lit";

export const presenterStyles = css`
  :host {
    position: fixed;
    inset: 0;
    overflow: clip;
    background: var(--stage);
  }
  main {
    position: relative;
    display: grid;
    grid-template: "bar card" auto "view card" minmax(0, 1fr) "line card" auto "logs logs" auto / minmax(0, 1fr) auto;
    width: calc(100% / var(--scale, 1));
    height: calc(100% / var(--scale, 1));
    scale: var(--scale, 1);
    transform-origin: 0 0;
    outline: none;
  }
  main:focus-visible {
    outline: none;
  }
  .bar {
    grid-area: bar;
    display: flex;
    gap: 0 4px;
    white-space: nowrap;
    align-items: center;
    padding: 2px 8px;
  }
  nav {
    display: flex;
    margin-left: auto;
    font-size: 12px;
  }
  nav button {
    min-height: 24px;
    padding: 0 5px;
  }
  .view {
    grid-area: view;
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  /* The Executor view takes the height that it needs, and is then scaled to fit. */
  vsr-executor {
    --phases-wrap: wrap;
    position: absolute;
    width: 560px;
    height: auto;
    contain: none;
    transform-origin: 0 0;
  }
  .line {
    grid-area: line;
    display: grid;
    min-height: 66px;
    padding: 0 14px;
    align-content: space-between;
  }
  vsr-narration {
    --line-height: 44px;
    font-size: 16px;
  }
  .alone vsr-narration {
    --line-height: 60px;
    font-size: 21px;
  }
  vsr-card {
    grid-area: card;
    width: calc(40vw / var(--scale, 1));
    border-left: 1px solid var(--rule);
  }
  vsr-matrix {
    grid-area: logs;
    /* Nobody scrolls a slide, so long notes make the table taller. */
    --notes-contain: none;
    min-height: var(--logs);
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  .messages {
    position: absolute;
    inset: 36px 8px auto;
    z-index: 5;
    pointer-events: none;
  }
  vsr-banners {
    pointer-events: auto;
  }
  @media (orientation: portrait) {
    main {
      grid-template: "bar" auto "view" minmax(0, 1fr) "line" auto "logs" auto "card" auto / minmax(0, 1fr);
    }
    vsr-card {
      width: auto;
      max-height: calc(35vh / var(--scale, 1));
    }
  }
`;
