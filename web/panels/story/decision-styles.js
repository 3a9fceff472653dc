/** The styles of a decision's panel, for each `size` of the guided screen. */

import { css } from "lit";

export const decisionStyles = css`
  :host {
    --gap: 4px;
    grid-area: card;
    flex: 0 1 auto;
    display: flex;
    flex-direction: column;
    justify-content: center;
    min-width: 0;
    min-height: 0;
    margin: 2px 8px;
    font-size: 14px;
    line-height: 1.25;
  }
  :host([size="wide"]) {
    --gap: clamp(4px, 2.6cqh - 11px, 12px);
    width: min(40cqw, 580px);
    margin-right: 4cqw;
    font-size: clamp(14px, 2cqh, 18px);
  }
  :host([size="short"]) {
    width: 300px;
  }
  :host([size="upright"]) {
    grid-area: auto;
  }
  @media (width >= 560px) {
    :host([size="embed"]) {
      width: 48%;
    }
  }
  :host(:not([size="wide"])) .optional {
    display: none;
  }
  section {
    display: grid;
    gap: var(--gap);
    padding: calc(2 * var(--gap)) calc(2 * var(--gap) + 4px);
    border: 1px solid var(--rule);
    border-radius: 12px;
    background: var(--paper);
    overflow: auto;
    overflow-wrap: anywhere;
  }
  h3 {
    margin: 0;
    font: 600 1.2em / 1.2 var(--serif);
  }
  table {
    width: 100%;
    table-layout: fixed;
    border-spacing: 6px calc(0.7 * var(--gap));
    font-weight: 600;
    text-align: center;
  }
  th {
    font-weight: inherit;
  }
  [scope="col"] {
    color: var(--soft);
    font-size: 0.88em;
    font-weight: 400;
  }
  [scope="row"] {
    text-align: start;
  }
  .tile {
    padding: var(--gap) 2px;
    border: 1.5px solid var(--h);
    border-radius: 6px;
    background: color-mix(in srgb, var(--h) 14%, transparent);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .result,
  .buttons {
    display: grid;
    gap: var(--gap);
  }
  .harm {
    color: var(--bad);
  }
  .buttons {
    position: sticky;
    bottom: 0;
    background: var(--paper);
  }
  .buttons button {
    min-height: calc(32px + 2 * var(--gap));
    font-size: 1.05em;
    font-weight: 600;
    white-space: normal;
  }
`;
