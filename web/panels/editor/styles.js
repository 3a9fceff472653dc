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
    overflow-y: auto;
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
    align-items: start;
    border-bottom: 1px solid var(--rule);
    font-size: 14px;
  }
  .bar button {
    padding-inline: 8px;
  }
  .tools,
  .tools span {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
  }
  .tools {
    flex: 1;
    justify-content: space-between;
  }
  h2 {
    margin: 0 8px 0 0;
    line-height: 30px;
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
  .optional {
    position: absolute;
    clip-path: inset(50%);
  }
  .bar [aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--press);
  }
  .code {
    flex: 1;
    min-height: 64px;
    font-size: 13.5px;
  }
  /* iOS zooms in when a field with smaller text gets the focus. */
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
  .warning :is(a, button) {
    margin-right: 8px;
    color: inherit;
    white-space: nowrap;
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .problems {
    flex: none;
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
  .problems .minor {
    background: var(--mark);
  }
  .foot {
    flex-wrap: wrap;
    gap: 0 12px;
    padding: 2px 12px;
    border-top: 1px solid var(--rule);
    color: var(--soft);
    font-size: 13px;
  }
  .foot span {
    flex: 1 1 10em;
  }
  .foot a {
    color: inherit;
    line-height: 24px;
    text-underline-offset: 3px;
  }
  vsr-drafts,
  vsr-versions {
    flex: 1;
    min-height: 96px;
    overflow: auto;
  }
  .list {
    padding: 12px;
  }
`;

export const listStyles = css`
  :host {
    padding: 12px;
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  p,
  li {
    margin-top: 8px;
  }
  p:first-child {
    margin-top: 0;
  }
  li {
    display: flex;
    gap: 6px;
  }
  .draft {
    flex: 1;
    display: grid;
    text-align: left;
    white-space: normal;
  }
  details {
    flex: 1;
    min-width: 0;
    padding: 4px 11px;
    border: 1px solid var(--rule);
    border-radius: 7px;
    background: var(--sheet);
  }
  summary {
    cursor: pointer;
  }
  .difference {
    display: block;
  }
  details .row {
    box-sizing: border-box;
    margin-top: 6px;
    font-size: 14px;
  }
  pre {
    margin: 8px 0 4px;
    font: 13px/1.5 var(--mono);
    white-space: pre-wrap;
  }
`;
