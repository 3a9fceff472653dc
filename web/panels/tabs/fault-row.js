/** A row of the list of faults: a button, and what it does. */

import { css, html } from "lit";
import { inGroup } from "../../pure/acts.js";
import { useOn } from "../../pure/stage/tools.js";

export const PROCESS_TOOLS = ["crash", "kill", "pause", "restart", "boot"];

export const faultRowStyles = css`
  ul {
    list-style: none;
    margin: 0;
    padding: 0;
  }
  li {
    display: grid;
    grid-template-columns: 128px minmax(0, 1fr);
    gap: 2px 12px;
    align-items: center;
    padding: 5px 0;
    border-top: 1px solid var(--rule);
  }
  li button {
    padding-inline: 4px;
    white-space: normal;
  }
  li p {
    color: var(--soft);
    font-size: 14px;
    text-wrap: pretty;
  }
`;

/** @param {string} label @param {() => void} work @param {string} text @param {boolean} isOff */
export function row(label, work, text, isOff = false) {
  return html`<li><button ?disabled=${isOff} @click=${work}>${label}</button><p>${text}</p></li>`;
}

/**
 * One of the engine's tools, or its undo if its fault is active.
 * @param {import("../panel.js").App} app
 * @param {import("../../pure/types.js").Frame} frame
 * @param {import("../../pure/types.js").ToolText} tool
 * @param {import("../../pure/types.js").Replica} replica
 */
export function toolRow({ hand }, frame, tool, replica) {
  const { label, acts, isUndo } = useOn(tool, replica, frame.replica_count);
  const use = () => hand.act(...acts.map((text) => (tool.name === "corrupt-snapshot" ? inGroup(text, frame) : text)));
  return row(PROCESS_TOOLS.includes(tool.name) ? `${label} R${replica.id}` : label, use, `${isUndo ? "Active now. " : ""}${tool.hint}.`, acts.length === 0);
}
