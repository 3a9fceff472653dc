/** Styles of the Executor view. */

import { css } from "lit";

export const executorStyles = css`
  :host {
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
  button[aria-current="true"],
  button[aria-pressed="true"] {
    background: var(--ink);
    border-color: var(--ink);
    color: var(--on);
  }
  .summary {
    flex: none;
    min-height: 2lh;
  }
  .body {
    flex: 1;
    min-height: 110px;
    overflow: auto;
    padding: 2px 2px 12px;
  }
  .replica {
    display: flex;
    gap: 10px;
    align-items: start;
    padding: 8px 0;
    border-top: 1px solid var(--rule);
  }
  .replica > button {
    padding: 2px 8px;
    font-weight: 600;
  }
  .shards {
    flex: 1;
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(130px, 1fr));
    gap: 6px 10px;
    font-size: 13px;
  }
  .lane ul,
  .lane li {
    display: flex;
    flex-wrap: wrap;
    gap: 3px 6px;
  }
  .lane li {
    flex: 0 1 310px;
    align-items: center;
    justify-content: space-between;
    min-height: 34px;
    padding: 3px 8px;
    border: 1px dashed var(--edge);
    border-radius: 7px;
    line-height: 1.3;
  }
  .lane button {
    min-height: 26px;
    padding: 0 7px;
  }
  .lane .waiting {
    color: var(--soft);
  }
  .lane .ready {
    border: 1px solid var(--accent);
    background: var(--wash);
  }
  .lane .running {
    border: 1px solid var(--accent);
    background: var(--accent);
    color: var(--on);
  }
  .queued {
    color: var(--ink);
    font-weight: 600;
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
  .order {
    margin: 0;
    padding-left: 22px;
    list-style: decimal;
    display: block;
  }
  .order li > * {
    display: inline-block;
    margin: 4px 3px;
    padding: 6px 8px;
    border: 1px dashed var(--edge);
    border-radius: 7px;
  }
  .order b {
    border-color: transparent;
    background: var(--v0);
    color: var(--on);
  }
`;
