/** Presenter mode is laid out as a small guided screen and then magnified by `--scale`, so that the panels need no large variants. */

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
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    width: calc(100% / var(--scale, 1));
    height: calc(100% / var(--scale, 1));
    scale: var(--scale, 1);
    transform-origin: 0 0;
  }
  main,
  main:focus-visible {
    outline: none;
  }
  /* The window's units are magnified too, so these sizes are fixed. */
  main .wide {
    --title-size: 30px;
    --text-size: 19px;
    --words-height: none;
    grid-template-rows: auto auto minmax(0, 1fr) auto 52px;
  }
  main .wide {
    grid-template-columns: 30% 25% 45%;
  }
  main .upright {
    --title-size: 22px;
    --text-size: 15px;
    --words-height: none;
  }
  .guided-words {
    --line-height: 60px;
    padding: 10px 14px 0;
  }
  .guided-words vsr-narration {
    font-size: 23px;
  }
  nav {
    display: flex;
    flex-wrap: wrap;
    font-size: 12px;
    white-space: nowrap;
  }
  nav button {
    min-height: 24px;
    padding: 0 5px;
  }
  .view {
    grid-template-columns: minmax(0, 1fr);
  }
  .messages {
    position: absolute;
    inset: 8px 8px auto;
    z-index: 5;
    pointer-events: none;
  }
  vsr-banners {
    pointer-events: auto;
  }
`;
