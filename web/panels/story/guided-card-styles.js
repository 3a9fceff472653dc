/** The story card on the guided screen, where its head, words and buttons are items of the screen's grid. */

import { css } from "lit";

export const guidedCardStyles = css`
  :host([guided]) {
    :is(article, .content) {
      display: contents;
    }
    .head {
      grid-area: head;
      position: static;
      justify-content: center;
      min-width: 0;
      margin: clamp(4px, 1.6dvh, 16px) 40px 0;
    }
    .stack {
      grid-area: words;
      justify-self: center;
      width: min(100%, 900px);
      max-height: var(--words-height);
      margin: 0;
      padding: 0 20px 6px;
      font-size: var(--text-size);
      line-height: 1.35;
      text-align: center;
    }
    .words {
      display: block;
      contain: none;
    }
    .spacer {
      min-height: 0;
    }
    :is(h2, .title) {
      margin: 0 0 0.18em;
      font-size: var(--title-size);
      line-height: 1.18;
    }
    p {
      color: var(--soft);
      text-wrap: balance;
    }
    .answers {
      display: flex;
      flex-wrap: wrap;
      justify-content: center;
      margin-top: 0.5em;
      font-size: max(14px, 0.85em);
    }
    .choices button {
      min-height: 2.4em;
    }
    .row {
      grid-area: next;
      flex-flow: row-reverse nowrap;
      gap: 6px;
      min-width: 0;
      min-height: 44px;
      margin: 0;
      padding: 0 20px 0 10px;
      font-size: 15px;
    }
    .row button {
      flex: none;
      min-height: 42px;
    }
    .row button:first-child {
      flex: 0 1 190px;
      min-width: fit-content;
      font-weight: 600;
    }
    .more,
    .row:has(> :nth-child(4)) .optional {
      display: none;
    }
    .close {
      top: 6px;
    }
  }
  :host([guided]:not([guided="wide"])) {
    .head,
    .row .optional {
      display: none;
    }
    .stack {
      padding: 10px 14px 4px;
      text-align: start;
    }
    :is(h2, .title) {
      margin-right: 22px;
    }
    p {
      text-wrap: pretty;
    }
    .answers {
      justify-content: start;
    }
    .row {
      flex-direction: row;
      min-height: 50px;
      padding: 4px 10px 6px;
      font-size: 14px;
    }
    .row button {
      min-height: 40px;
      padding-inline: 9px;
    }
    .row button:first-child {
      flex: 1 0 auto;
      min-width: 0;
    }
  }
  :host([guided="short"]) .close {
    right: 65%;
  }
  :host([guided="embed"]:not([guided="wide"])) {
    .close {
      display: none;
    }
    .row {
      grid-row: 1 / -1;
      align-self: end;
      position: sticky;
      bottom: 0;
      z-index: 2;
      height: var(--row);
      min-height: 0;
      padding-block: 0;
      background: var(--paper);
      @media (width >= 640px) {
        border-top: 1px solid var(--rule);
      }
    }
    .row button {
      min-height: 32px;
    }
  }
`;
