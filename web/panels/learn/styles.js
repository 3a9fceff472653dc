/** The styles of the search and the lists under the course. */

import { css } from "lit";

export const libraryStyles = css`
  :host {
    padding: clamp(16px, 12dvh - 66px, 44px) max(14px, 3%, 50% - 640px) 12px;
    overflow: hidden auto;
  }
  .reference {
    padding-top: clamp(14px, 3dvh, 32px);
  }
  /* A shorter list must not move the search box. */
  .tall {
    min-height: 100%;
  }
  .find {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 18px;
    align-items: center;
    margin-bottom: 12px;
  }
  .shortcuts [aria-expanded="true"] {
    background: var(--press);
    color: var(--ink);
  }
  input {
    width: min(100%, 382px);
    padding: 9px 14px;
    border: 1px solid var(--edge);
    border-radius: 8px;
    background: var(--sheet);
    font-size: 16px;
  }
  input::placeholder {
    color: var(--faint);
  }
  nav,
  .shortcuts {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  nav button {
    padding: 2px 12px;
    border-radius: 15px;
    font-size: 14px;
  }
  nav button[aria-pressed="true"] {
    border-color: var(--ink);
    background: var(--ink);
    color: var(--on);
  }
  h3 {
    margin: 20px 0 2px;
    font-size: 22px;
  }
  ol {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(340px, 100%), 1fr));
    gap: clamp(10px, 1.2vw, 18px);
    margin: 12px 0 0;
    padding: 0;
    list-style: none;
  }
  li,
  section {
    display: grid;
    border: 1px solid var(--rule);
    border-radius: 12px;
    background: var(--sheet);
  }
  li {
    grid-template: 1fr auto auto / minmax(0, 1fr);
  }
  li:has(.story:hover) {
    border-color: var(--ink);
  }
  li .story {
    display: grid;
    grid-template: auto 1fr / minmax(0, 1fr) 88px;
    gap: 4px 12px;
    align-content: start;
    padding: 14px 16px 10px;
    border: 0;
    border-radius: 12px;
    background: none;
    text-align: left;
    white-space: normal;
  }
  img,
  .blank {
    grid-area: 1 / 2 / 3;
    width: 88px;
    aspect-ratio: 3 / 2;
    border-radius: 6px;
    background: var(--stage);
  }
  b {
    font: 600 17px/1.25 var(--serif);
  }
  .hook {
    color: var(--soft);
    font-size: 14px;
    line-height: 1.4;
    text-wrap: pretty;
  }
  .level,
  .sources {
    margin: 0 16px 10px;
    color: var(--soft);
    font-size: 12.5px;
    overflow-wrap: anywhere;
  }
  .level {
    text-transform: capitalize;
  }
  .all,
  .intro {
    margin-top: 12px;
  }
  a {
    color: inherit;
  }
  section {
    gap: 10px;
    align-content: start;
    padding: 18px 22px;
    overflow-wrap: anywhere;
  }
  section button {
    font-size: 13.5px;
  }
  @media (width <= 560px) {
    .shortcuts,
    input {
      flex: auto;
    }
    .shortcuts {
      gap: 0;
      justify-content: space-between;
      font-size: 14px;
    }
    .shortcuts button {
      padding-inline: 3px;
    }
  }
`;
