/** Styles and helpers shared by the sections of the Fuzz view. */

import { css } from "lit";

export const toolStyles = css`
  :host {
    padding: 12px 16px 14px;
    border: 1px solid var(--rule);
    border-radius: 8px;
    background: var(--sheet);
    scroll-margin: 10px;
  }
  section {
    display: flex;
    flex-direction: column;
    gap: 10px;
    height: 100%;
  }
  h2,
  h3 {
    margin: 0 0 2px;
  }
  form.row {
    align-items: end;
  }
  form label {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
  }
  form label span {
    color: var(--soft);
    font-size: 13px;
  }
  select {
    text-overflow: ellipsis;
  }
  progress {
    flex: none;
    width: 100%;
    height: 8px;
    accent-color: var(--accent);
  }
  ul,
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  ol.steps {
    max-height: 220px;
    padding: 6px 8px 6px 38px;
    overflow: auto;
    border-radius: 7px;
    background: var(--paper);
    font-size: 14px;
    list-style: decimal;
  }
  li::marker {
    color: var(--soft);
  }
  .bad {
    color: var(--bad);
  }
  .empty {
    flex: 1;
    display: grid;
    place-content: center;
    padding: 14px 20px;
    border-radius: 7px;
    background: var(--paper);
    color: var(--soft);
    font-size: 14px;
    text-align: center;
  }
`;

/**
 * Shows a failing run in the Cluster view. The results stay in the Fuzz view.
 * @param {import("../panel.js").App} app
 * @param {string} link
 */
export function openRun({ opener, store }, link) {
  store.showScene("stage");
  void opener.open(link, { isCalm: true, isGiven: true });
}

/**
 * @param {number} count
 * @param {string} noun
 */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;
