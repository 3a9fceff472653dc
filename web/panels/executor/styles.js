/** Styles of the Executor view. */

import { css } from "lit";

export const executorStyles = css`
  :host {
    position: relative;
    display: flex;
    flex-direction: column;
    gap: 8px;
    height: 100%;
    min-height: 0;
    padding: 12px 20px 0;
    font-size: 14px;
    contain: size;
    overflow: auto;
  }
  ol,
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .phases {
    display: flex;
    flex: none;
    gap: 5px;
    padding: 2px;
    flex-wrap: var(--phases-wrap, nowrap);
    overflow-x: auto;
    white-space: nowrap;
    font-size: 13px;
    scrollbar-width: thin;
  }
  .phases li {
    display: flex;
    gap: 4px;
    align-items: center;
  }
  .phases li + li::before {
    content: "›";
    color: var(--soft);
  }
  .phases button {
    min-width: 28px;
    padding: 2px 7px;
  }
  button[aria-current="true"] {
    background: var(--ink);
    border-color: var(--ink);
    color: var(--on);
  }
  .summary {
    flex: none;
    min-height: 2lh;
  }
  .body {
    position: relative;
    flex: 1;
    min-height: 110px;
    overflow: auto;
    padding: 2px 2px 12px;
  }
  .alternatives {
    min-height: 32px;
    gap: 2px 6px;
  }
  .alternatives button {
    min-height: 26px;
    padding: 0 8px;
  }
  .whole {
    position: absolute;
    inset: 0 4px;
  }
  .failure {
    margin-bottom: 6px;
    padding: 5px 10px;
    border-left: 3px solid var(--bad);
    background: var(--bad-wash);
  }
  .effects {
    padding: 8px 0 8px 18px;
    border-top: 1px solid var(--rule);
    list-style: disc;
  }
  p.row {
    gap: 0 20px;
  }
  summary {
    padding: 6px 0;
    font-weight: 600;
    cursor: pointer;
  }
  .seeds {
    box-sizing: border-box;
    display: grid;
    grid-template-columns: repeat(3, auto);
    gap: 4px 8px;
    justify-content: start;
    align-items: center;
    margin-top: 6px;
    font-size: 13px;
  }
  @media (max-width: 560px) {
    :host {
      gap: 5px;
      padding: 8px 10px 0;
      font-size: 13px;
    }
  }
`;
