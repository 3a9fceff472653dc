/** The styles of the embed layout. If the frame is too short, the views shrink first; then the content scrolls. */

import { css } from "lit";
import { viewLayout } from "./view-layout.js";

export const embedStyles = css`
  :host {
    height: 100dvh;
    display: flex;
    flex-direction: column;
    overflow: hidden auto;
  }
  :host > * {
    flex: none;
  }
  ${viewLayout}
  .views > * {
    contain: size;
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 10px;
    align-items: center;
    padding: 4px 8px;
    border-bottom: 1px solid var(--rule);
  }
  vsr-fault-tools {
    flex: 1 1 auto;
    min-width: 0;
  }
  .tools:has(~ * vsr-stage[has-field]) vsr-send {
    display: none;
  }
  vsr-send {
    flex: 1 1 260px;
    min-width: 0;
  }
  vsr-groups,
  .reaction {
    background: var(--stage);
    padding: 0 10px;
  }
  .chips {
    --requests-inset: 0;
    display: grid;
    grid-template-columns: minmax(0, 1fr) fit-content(62%);
  }
  @media (max-height: 360px) {
    .reaction :is(vsr-active-faults, vsr-narration) {
      display: none;
    }
  }
  vsr-notices {
    position: fixed;
    inset: auto 8px 46px;
    z-index: 5;
    pointer-events: none;
  }
  :host > .guided-screen {
    flex: 1 0 auto;
  }
  .embed.guided-screen .guided-picture > .views {
    flex: 1 1 0;
    grid-template-rows: none;
    min-height: auto;
  }
  /* A story leaves its view little height, so a history also stands beside the logs picture. */
  @media (width >= 660px) {
    .embed .guided-picture:has(> .views:not(.crowded) > .inset) {
      position: relative;
      & > .views {
        position: static;
      }
      & > .rows {
        margin-right: min(50%, 400px);
      }
    }
  }
  .guided-picture > [hidden] {
    display: none !important;
  }
  .guided-status > * {
    padding: 0;
  }
  footer {
    position: sticky;
    bottom: 0;
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 5px 10px;
    background: var(--paper);
    border-top: 1px solid var(--rule);
  }
  .toggle {
    position: fixed;
    inset: 3px 3px auto auto;
    width: 30px;
    min-height: 30px;
    padding: 6px;
    border-radius: 50%;
  }
  .toggle svg {
    display: block;
    fill: none;
    stroke: var(--soft);
    stroke-width: 1.8;
    stroke-linejoin: round;
  }
  vsr-timeline {
    padding: 2px 10px 0;
  }
  vsr-run-bar,
  .credit {
    flex: 1;
    min-width: 0;
  }
  .caption,
  .note {
    padding: 0 10px 5px;
    font-size: 14px;
    overflow-wrap: anywhere;
  }
  .note {
    padding-top: 5px;
    background: var(--mark);
  }
  .note.written {
    padding-block: 1px;
    font-size: 13px;
  }
  a {
    color: inherit;
  }
  vsr-sheet {
    position: fixed;
    bottom: var(--bar-height, 0);
  }
  vsr-sheet:has(~ .toggle:not([hidden])) {
    top: 32px;
  }
  /* The card takes its room from the views, so the frame keeps its height and Play stays in view. */
  :host([with-card]) {
    background: var(--stage);
    display: grid;
    grid-template: "tools tools" auto "views card" minmax(0, 1fr) "status card" auto "bar bar" auto / minmax(0, 1fr) clamp(310px, 46%, 400px);
    & > * {
      grid-column: 1 / -1;
    }
    .tools {
      grid-area: tools;
      background: var(--paper);
    }
    .views, .rows {
      grid-area: views;
      min-height: 0;
      overflow: hidden auto;
    }
    .views {
      grid-auto-rows: minmax(90px, 1fr);
    }
    .views:not([hidden]) ~ .rows, vsr-tool-prompt {
      display: none;
    }
    .reaction {
      grid-area: status;
    }
    vsr-details {
      grid-area: card;
      width: auto;
      margin: 4px 6px;
      contain: size;
    }
    footer, vsr-figure-steps {
      grid-area: bar;
    }
    .toggle {
      inset-inline: 3px auto;
    }
    @media (width < 560px) {
      grid-template: "views" minmax(0, 2fr) "card" minmax(130px, 3fr) "bar" auto / minmax(0, 1fr);
      .tools, .reaction {
        display: none;
      }
    }
  }
`;
