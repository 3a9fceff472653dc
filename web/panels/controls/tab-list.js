/** A row of tabs with the standard keyboard behaviour: one tab stop, and arrow keys to switch. */

import { css, html } from "lit";

export const tabStyles = css`
  [role="tablist"] {
    display: flex;
    min-width: 0;
    overflow-x: auto;
    scrollbar-width: none;
  }
  button[role="tab"] {
    min-height: 40px;
    padding: 0 12px;
    border: 0;
    border-block: 2px solid transparent;
    border-radius: 0;
    background: none;
    color: var(--soft);
    outline-offset: -3px;
  }
  button[role="tab"]:hover {
    color: var(--ink);
  }
  button[role="tab"][aria-selected="true"] {
    color: var(--ink);
    border-bottom-color: var(--ink);
  }
  @media (forced-colors: active) {
    button[role="tab"][aria-selected="false"] {
      border-color: Canvas;
    }
  }
`;

/** The same tabs as a segmented control. */
export const segmentStyles = css`
  [role="tablist"] {
    display: flex;
    padding: 2px;
    border-radius: 9px;
    background: var(--press);
  }
  button[role="tab"] {
    min-height: 28px;
    padding: 0 clamp(6px, 0.9vw, 14px);
    border-color: transparent;
    background: none;
    font-size: 14px;
    outline-offset: -1px;
  }
  button[role="tab"][aria-selected="true"] {
    border-color: var(--edge);
    background: var(--sheet);
  }
  @media (forced-colors: active) {
    button[role="tab"][aria-selected="false"] {
      border-color: Canvas;
    }
  }
`;

/**
 * @template {string} Id
 * @param {string} name accessible name of the list
 * @param {Partial<Record<Id, { label: string }>>} tabs
 * @param {Id} selected
 * @param {(id: Id) => void} select
 */
export function tabList(name, tabs, selected, select) {
  const ids = /** @type {Id[]} */ (Object.keys(tabs));
  return html`<div role="tablist" aria-label=${name} @keydown=${switchByKey}>
    ${ids.map((id) => html`<button role="tab" aria-selected=${id === selected} tabindex=${id === selected ? 0 : -1} @click=${() => select(id)}>${tabs[id]?.label}</button>`)}
  </div>`;
}

/** @param {KeyboardEvent} event */
function switchByKey(event) {
  const step = { ArrowLeft: -1, ArrowUp: -1, ArrowRight: 1, ArrowDown: 1 }[event.key];
  if (step === undefined || event.shiftKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  const tabs = [.../** @type {HTMLElement} */ (event.currentTarget).querySelectorAll("button")];
  const next = tabs.at((tabs.indexOf(/** @type {HTMLButtonElement} */ (event.target)) + step) % tabs.length);
  next?.focus();
  next?.click();
}
