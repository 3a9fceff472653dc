/** The styles of a decision's panel. On a phone its height is fixed, so no card moves the picture. */

import { css } from "lit";

export const decisionStyles = css`
  :host {
    --gap: 4px;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    font-size: 14px;
    line-height: 1.25;
  }
  :host([size="wide"]) {
    --gap: clamp(4px, 2.2cqh - 7px, 12px);
    font-size: clamp(14px, min(2.4cqh, 1.5cqw), 18px);
  }
  section {
    display: flex;
    flex-direction: column;
    gap: var(--gap);
    padding: calc(2 * var(--gap)) calc(2 * var(--gap) + 4px);
    border: 1px solid var(--rule);
    border-radius: 14px;
    background: var(--sheet);
    overflow: auto;
    overflow-wrap: break-word;
  }
  :host([size="wide"]) section {
    --top: max(0px, 30cqh - 200px);
    align-self: start;
    max-height: calc(100% - var(--top) - 8px);
    margin-top: var(--top);
  }
  :host([size="upright"]) section {
    height: 240px;
    &.brief {
      height: 172px;
    }
  }
  section > * {
    flex: none;
  }
  h3 {
    margin: 0;
    font: 600 1.2em / 1.2 var(--serif);
  }
  .summary,
  .source {
    font-size: 0.92em;
  }
  table {
    --h: var(--soft);
    margin: auto -5px;
    border-spacing: 5px calc(0.7 * var(--gap));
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
  [scope="row"],
  .corner {
    width: 1px;
    padding-right: var(--gap);
    text-align: start;
    white-space: nowrap;
  }
  .corner {
    color: inherit;
    font: 600 1em var(--serif);
  }
  .fact {
    font-weight: 400;
    text-align: start;
  }
  .compared {
    width: 5em;
    font-size: 1.15em;
    white-space: nowrap;
  }
  .tile {
    width: 5.6em;
    max-width: 5.6em;
    padding: var(--gap) 2px;
    border: 1.5px solid var(--h);
    border-radius: 6px;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  small {
    display: block;
    font-size: max(11px, 0.72em);
    font-weight: 400;
  }
  .verdict + table .tile {
    padding-block: calc(var(--gap) / 2 - 1px);
  }
  .held {
    background: color-mix(in srgb, var(--h) 14%, transparent);
  }
  .committed {
    background: var(--h);
    color: var(--sheet);
  }
  .absent {
    border-style: dashed;
    font-weight: 400;
  }
  .damaged {
    border-color: var(--ink);
    background: var(--mark);
  }
  .empty {
    border-color: transparent;
    color: var(--soft);
    font-weight: 400;
  }
  .rule {
    display: grid;
    gap: 3px;
    padding: var(--gap) calc(var(--gap) + 4px);
    border-radius: 6px;
    background: var(--stage);
    overflow-wrap: anywhere;
    &.wrong {
      background: var(--mark);
    }
    b {
      font-weight: 600;
    }
    code {
      font: 0.88em var(--mono);
    }
  }
  .source {
    margin-block: -3px;
    button {
      min-height: 24px;
      padding: 0 4px;
      color: inherit;
      font: inherit;
    }
    button::before {
      content: "▸ " / "";
    }
    [aria-expanded="true"]::before {
      content: "▾ " / "";
    }
  }
  .verdict {
    min-height: 1.25em;
    font-weight: 600;
  }
  .harm {
    color: var(--bad);
    &::before {
      content: "× " / "";
    }
  }
  .safe::before {
    content: "✓ " / "";
    color: var(--ok);
  }
  .brief .verdict:empty,
  .source:not(:has(*)) {
    display: none;
  }
  .verdict + table {
    margin-top: 0;
    border-top: 1px solid var(--rule);
  }
  .buttons {
    position: sticky;
    bottom: 0;
    display: grid;
    gap: var(--gap);
    margin-top: auto;
    background: var(--sheet);
    button {
      min-height: calc(30px + 2 * var(--gap));
      border-color: var(--soft);
      font-size: 1.05em;
      font-weight: 600;
      line-height: 1.1;
      white-space: normal;
    }
  }
  :host([size="upright"]) h3 + .buttons {
    flex: 1;
  }
  table + .buttons {
    margin-top: 0;
  }
  vsr-code + .buttons {
    position: static;
  }
  :host([size="wide"]) table + .buttons {
    padding-top: calc(1.5 * var(--gap));
    border-top: 1px solid var(--rule);
  }
  /* Answers that stuck to the bottom of so low a panel would cover the facts that decide between them. */
  @media (height < 380px) {
    :host {
      --gap: 2px;
      font-size: 13px;
    }
    .buttons {
      position: static;
    }
  }
  :host(:not([size="wide"])) {
    h3 {
      font-size: 1.1em;
    }
    .tile {
      padding-block: 2px;
    }
    .optional {
      display: none;
    }
    .onward {
      grid-auto-flow: column;
      font-size: 13px;
    }
  }
`;
