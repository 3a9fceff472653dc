/** The story card's styles: in Explore's side column, and on a phone. The guided screen overrides some. */

import { css } from "lit";
import { short, upright } from "../layout/sizes.js";

export const cardStyles = css`
  /* As tall as its text. When space runs out, the text scrolls and the buttons stay visible. */
  :host {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  article {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
    background: var(--sheet);
    flex: auto;
    padding: 12px 18px 18px;
  }
  .content {
    min-width: 0;
    min-height: 0;
    display: flex;
    flex-direction: column;
  }
  .stack {
    flex: auto;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    min-height: 0;
    overflow: auto;
    overscroll-behavior: contain;
    margin: 0 -5px -4px;
    padding: 0 5px 4px;
  }
  .stack > * {
    grid-area: 1 / 1;
  }
  .spacer {
    visibility: hidden;
  }
  [data-text]::before {
    content: attr(data-text);
  }
  .head {
    display: flex;
    gap: 10px;
    margin-right: 24px;
    min-height: 20px;
    color: var(--soft);
    font-size: 13.5px;
  }
  .head span:first-child {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .head .num {
    white-space: nowrap;
  }
  h2,
  .title {
    font: 600 21px/1.25 var(--serif);
    letter-spacing: -0.003em;
    margin: 8px 0 6px;
    text-wrap: balance;
    overflow-wrap: anywhere;
  }
  p {
    text-wrap: pretty;
    overflow-wrap: anywhere;
  }
  p + p {
    margin-top: 6px;
  }
  .keep {
    white-space: nowrap;
  }
  code {
    font-family: var(--mono);
    font-size: 0.86em;
  }
  del {
    color: var(--soft);
    text-decoration-color: var(--bad);
  }
  .answers {
    display: grid;
    gap: 6px;
    margin-top: 10px;
    scroll-margin-bottom: 44px;
  }
  .answers button {
    text-align: left;
    white-space: normal;
    padding: 5px 11px;
  }
  .answers [aria-disabled="true"] {
    cursor: default;
    color: var(--soft);
    background: none;
  }
  .answers .right {
    color: var(--ink);
    border-color: var(--ink);
    font-weight: 600;
  }
  .sources {
    display: block;
    margin-top: 6px;
    color: var(--soft);
    font-size: 12.5px;
  }
  .words a {
    color: inherit;
  }
  .answers .wrong {
    text-decoration: line-through;
  }
  .row {
    margin-top: 12px;
  }
  .row button {
    position: relative;
    overflow: hidden;
  }
  .choices {
    display: flex;
  }
  .choices button {
    flex: 1 1 0;
    min-width: fit-content;
    max-width: 12em;
    border-color: var(--ink);
    font-weight: 600;
    text-align: center;
  }
  .row .step {
    min-width: 7.2em;
  }
  .row .long {
    flex: 0 1 auto;
    text-overflow: ellipsis;
  }
  /* The progress bar of the auto-advance countdown. */
  i {
    position: absolute;
    left: 0;
    right: 0;
    bottom: 0;
    height: 3px;
    background: var(--on);
    opacity: 0.55;
    transform-origin: left;
    animation: wait linear both var(--rest, 0s);
  }
  @keyframes wait {
    from {
      transform: scaleX(0);
    }
  }
  .close {
    position: absolute;
    top: 7px;
    right: 7px;
    padding: 0;
    width: 28px;
    min-height: 28px;
  }
  @media ${upright}, ${short} {
    article {
      padding: 7px 12px 2px;
      font-size: 14px;
      line-height: 1.35;
    }
    h2,
    .title {
      font-size: 16px;
      margin: 0 0 2px;
    }
    .stack {
      overscroll-behavior: auto;
    }
    .answers {
      display: flex;
      flex-wrap: wrap;
      margin-top: 6px;
    }
    .answers button {
      padding: 2px 9px;
    }
    .row {
      margin: 0;
      padding: 6px 0;
    }
    .close {
      top: 2px;
    }
    .more {
      display: none;
    }
  }
  @media ${upright} {
    /* Reserve space for the active faults and the status line, which the page puts in the slot. */
    .spacer {
      min-height: 184px;
    }
    /* A short screen has no space to reserve for them while the story's cards are showing. */
    @media (height < 760px) {
      .content:has(.counts) .spacer {
        min-height: 0;
      }
    }
    .words {
      display: flex;
      flex-direction: column;
      contain: size;
    }
    .words > * {
      flex: none;
    }
    .head {
      position: absolute;
      inset: auto 12px 12px auto;
      margin: 0;
    }
    .head span:first-child,
    .head:not(.counts),
    .row .optional {
      display: none;
    }
    h2,
    .title {
      margin-right: 24px;
    }
    .row {
      gap: 6px;
    }
    .row button {
      padding-inline: 9px;
    }
  }
`;
