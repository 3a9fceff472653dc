/** The styles of the run strip's card. */

import { css, unsafeCSS } from "lit";
import { FAULT } from "../../pure/stage/palette.js";

export const spanCardStyles = css`
  :host {
    overflow-y: auto;
    overscroll-behavior: contain;
  }
  section {
    padding: 12px 16px 16px;
    outline: none;
  }
  header {
    display: flex;
    gap: 8px;
    align-items: start;
    justify-content: space-between;
  }
  h2 {
    margin: 2px 0 8px;
    font-size: 20px;
  }
  .close {
    flex: none;
    width: 30px;
    margin-right: -8px;
    padding: 0;
    font-size: 18px;
  }
  ol {
    margin: 0 -6px;
    padding: 0;
    list-style: none;
  }
  li button {
    position: relative;
    display: grid;
    grid-template-columns: 52px minmax(0, 1fr);
    gap: 0 10px;
    align-items: baseline;
    width: 100%;
    min-height: 26px;
    padding: 3px 6px;
    border: 0;
    background: none;
    font-size: 14.5px;
    line-height: 20px;
    text-align: left;
    white-space: normal;
  }
  li button:hover {
    background: var(--wash);
  }
  time {
    border-radius: 4px;
    color: var(--soft);
    font-size: 13px;
    text-align: right;
    white-space: nowrap;
  }
  .facts button {
    column-gap: 28px;
  }
  /* A line joins the facts. Those that the playhead has passed are filled. */
  .facts button::before,
  .facts li:not(:last-child) button::after {
    content: "";
    position: absolute;
    left: 67px;
    top: 8px;
    width: 10px;
    height: 10px;
    border: 1.5px solid var(--ink);
    border-radius: 50%;
  }
  .facts li:not(:last-child) button::after {
    inset: 18px auto -8px 71px;
    width: 2px;
    height: auto;
    border: 0;
    border-radius: 0;
    background: var(--rule);
  }
  .past button::before {
    background: var(--ink);
  }
  [aria-current] span,
  .outage span,
  b {
    font-weight: 600;
  }
  .spans time {
    text-align: center;
  }
  .fault time {
    background: ${unsafeCSS(FAULT.fill)};
    color: ${unsafeCSS(FAULT.ink)};
  }
  .outage time {
    background: var(--soft);
    color: var(--on);
  }
  .causes {
    display: grid;
    gap: 10px;
    margin-top: 10px;
    padding-top: 12px;
    border-top: 1px solid var(--rule);
  }
  /* A long list of facts must not push the cause out of sight. */
  .causes.leading {
    margin: 0 0 10px;
    padding: 0 0 12px;
    border-top: 0;
    border-bottom: 1px solid var(--rule);
  }
  .wide {
    min-height: 36px;
    border-color: var(--edge);
    font-weight: 600;
  }
`;
