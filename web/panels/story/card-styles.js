/** The card's styles. The guided screen provides the grid areas and the sizes of the text. */

import { css } from "lit";

const words = css`
  :host,
  article {
    display: contents;
  }
  .head {
    grid-area: head;
    display: var(--head-display, none);
    gap: 10px;
    justify-content: var(--head-align, center);
    min-width: 0;
    min-height: 20px;
    margin-top: clamp(4px, 1.6cqh, 16px);
    margin-inline: var(--head-margin, 20px);
    color: var(--soft);
    font-size: 13.5px;
    white-space: nowrap;
  }
  .head span:first-child {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .stack {
    grid-area: words;
    justify-self: center;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    width: min(100%, 900px);
    min-height: 0;
    max-height: var(--words-height);
    padding: var(--words-padding, 10px 14px 4px);
    overflow: auto;
    container-type: inline-size;
    outline-offset: -2px;
    font-size: var(--text-size);
    line-height: 1.35;
    text-align: var(--words-align, start);
    overflow-wrap: anywhere;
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
  h2,
  .title {
    margin: 0 0 0.18em;
    font: 600 var(--title-size) / 1.18 var(--serif);
    letter-spacing: -0.003em;
    text-wrap: balance;
  }
  p {
    color: var(--soft);
    text-wrap: pretty;
  }
  :host([size="wide"]) p {
    text-wrap: balance;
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
  a {
    color: inherit;
  }
  .offer, .offer .link {
    min-height: 28px;
    font-size: max(14px, 0.85em);
  }
  .sources {
    margin-top: 6px;
    font-size: 12.5px;
  }
`;

const answers = css`
  .answers {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    justify-content: var(--words-align, start);
    margin-top: 0.5em;
    font-size: max(14px, 0.85em);
  }
  .answers button {
    padding: 2px 9px;
    text-align: start;
    white-space: normal;
  }
  :host([size="wide"]) .answers button {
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
  .answers .wrong {
    text-decoration: line-through;
  }
  .choices button {
    flex: 1 1 0;
    min-width: fit-content;
    max-width: 12em;
    min-height: 2.4em;
    border-color: var(--ink);
    font-weight: 600;
    text-align: center;
  }
`;

const challenge = css`
  /* A verdict can have any length. Only the spacers set the height, and longer text scrolls. */
  .fixed .words {
    contain: size;
    display: flex;
    flex-direction: column;
  }
  .fixed .words:only-child {
    contain: none;
  }
  .fixed b {
    color: var(--ink);
    font-weight: 600;
  }
  .solved {
    color: var(--ok);
  }
  .detail {
    margin-top: 0.3em;
    font-size: max(13.5px, 0.85em);
  }
  .terms {
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.2em;
    justify-content: var(--words-align, start);
  }
  .score {
    flex: 0 1 9.5em;
    line-height: 1.15;
    text-align: center;
  }
  .row:has(.score) button {
    flex-shrink: 0;
  }
  /* The copies are at the bottom, so that a shorter status line does not move them. */
  .copies,
  .copies-room {
    flex: none;
    display: grid;
    grid-template: minmax(0, 1fr) / repeat(3, minmax(0, 1fr));
    gap: clamp(6px, 2cqw, 18px);
    height: calc(4lh + 12px);
    margin: auto 0 0;
    padding: 6px 0 0;
    list-style: none;
    font-size: 13.5px;
    line-height: 1.15;
  }
  .copies li {
    padding-top: 3px;
    overflow: hidden;
    border-top: 3px solid var(--v0);
  }
  .copies .none {
    border-top: 3px dotted var(--edge);
    color: var(--soft);
  }
  @container (width > 560px) {
    .copies,
    .copies-room {
      height: calc(2lh + 12px);
      font-size: 15px;
    }
  }
`;

const lesson = css`
  .head:has(.lesson-steps) {
    flex-wrap: wrap;
    gap: 0 28px;
    align-items: center;
  }
  :host(:not([size="wide"])) .head:has(.lesson-steps) {
    justify-content: var(--words-align, start);
    margin: 4px 14px 0;
  }
  .lesson-name {
    display: flex;
    gap: 14px;
    min-width: 0;
  }
  /* It appears without moving the cluster. */
  .lesson-name button {
    flex: none;
    margin-block: -4px;
  }
  .lesson-steps,
  .lesson-steps li {
    display: flex;
    gap: 12px;
    align-items: center;
    height: 24px;
    margin: 0;
    padding: 0;
  }
  .lesson-steps li {
    gap: 5px;
  }
  .lesson-steps button {
    min-height: 24px;
    color: inherit;
  }
  .lesson-steps li::before {
    content: "";
    width: 10px;
    height: 10px;
    border: 1px solid;
    border-radius: 50%;
  }
  .lesson-steps .passed::before {
    width: 4px;
    margin: -3px 3px 0;
    border: solid var(--ok);
    border-width: 0 2px 2px 0;
    border-radius: 0;
    rotate: 40deg;
  }
  .lesson-steps [aria-current] {
    color: var(--ink);
    font-weight: 600;
    &::before {
      background: currentColor;
    }
  }
  article:has(.lesson-steps) .row:not(:has(button)) {
    display: none;
  }
`;

const buttons = css`
  .row {
    grid-area: next;
    visibility: var(--row-visibility);
    flex-wrap: nowrap;
    gap: 6px;
    min-width: 0;
    min-height: 50px;
    padding: 4px 10px 6px;
    font-size: 14px;
  }
  .row button {
    position: relative;
    min-height: 40px;
    padding: 0 9px;
    line-height: 1.1;
    white-space: normal;
  }
  .row [aria-disabled] {
    opacity: 0.5;
  }
  .row button:first-child {
    flex-grow: 1;
    font-weight: 600;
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
  :host([size="wide"]) {
    .row {
      flex-direction: row-reverse;
      padding: 0 20px 0 10px;
      font-size: 15px;
    }
    .row button {
      min-height: 42px;
      padding-inline: 11px;
    }
    .row button:first-child {
      max-width: 190px;
    }
  }
  :host([size="embed"]) {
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

export const cardStyles = [words, answers, challenge, lesson, buttons];
