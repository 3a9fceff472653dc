/** Styles of the story editor panel. */

import { css } from "lit";

export const editorStyles = css`
  :host,
  section {
    height: 100%;
  }
  section {
    display: flex;
    flex-direction: column;
    overflow-wrap: anywhere;
  }
  .bar,
  .foot {
    display: flex;
    gap: 5px;
    align-items: center;
    padding: 4px 6px 4px 12px;
  }
  .bar {
    container-type: inline-size;
    border-bottom: 1px solid var(--rule);
    font-size: 14px;
  }
  .bar button {
    padding-inline: min(9px, 2cqw);
  }
  h2 {
    flex: 1 1 100%;
    margin: 0;
  }
  h2:focus-visible {
    outline: none;
  }
  .close {
    flex: 0 0 28px;
    margin-left: auto;
    font-size: 18px;
    line-height: 1;
  }
  @container (width < 430px) {
    .optional {
      position: absolute;
      clip-path: inset(50%);
    }
  }
  .code {
    flex: 1;
    min-height: 0;
    font-size: 13.5px;
  }
  /* iOS zooms in on smaller text when it gets the focus. */
  @supports (-webkit-touch-callout: none) {
    .code {
      font-size: 16px;
    }
  }
  .warning {
    padding: 6px 12px;
    background: var(--mark);
    font-size: 14px;
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .problems {
    max-height: 25%;
    overflow: auto;
    border-top: 1px solid var(--rule);
    font-size: 14px;
  }
  .problems button {
    width: 100%;
    border: 0;
    border-radius: 0;
    background: var(--bad-wash);
    outline-offset: -2px;
    text-align: left;
    white-space: normal;
  }
  .foot {
    gap: 12px;
    padding: 2px 12px;
    border-top: 1px solid var(--rule);
    color: var(--soft);
    font-size: 13px;
  }
  .foot span {
    flex: 1;
  }
  .foot a {
    color: inherit;
    line-height: 24px;
    text-underline-offset: 3px;
  }
  .list {
    padding: 12px;
    overflow: auto;
  }
  .list p,
  .list li {
    margin-top: 8px;
  }
  .list li {
    display: flex;
    gap: 6px;
  }
  .draft {
    flex: 1;
    display: grid;
    text-align: left;
    white-space: normal;
  }
`;
