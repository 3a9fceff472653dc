/**
 * What can be done to one replica's disk, each with a sentence on what follows: rot, erase, misplace an op, tear the next
 * crash, lie, be slow or full, fail the next sync or read. Each appends an act. Must never judge whether an act is possible.
 */

import { css, html, nothing } from "lit";
import { inGroup } from "../../pure/acts.js";
import { diskFaults } from "../../pure/replica-state.js";
import { shared, Panel } from "../panel.js";
import { faultRowStyles, PROCESS_TOOLS, row, toolRow } from "./fault-row.js";

/** @typedef {import("../../pure/types.js").Replica} Replica */

/** The tools that have a row with fields for their arguments, or a place elsewhere in the tab. */
const OWN_ROWS = ["corrupt", "punch", "misdirect", "corrupt-superblock", "skew", ...PROCESS_TOOLS];
const SUPERBLOCK_COPIES = [0, 1, 2, 3];
const PARTS = ["prepare", "header", "both"];

/** Verbs of the disk of the selected replica. */
export class DiskVerbs extends Panel {
  /** @override */
  static styles = [
    shared,
    faultRowStyles,
    css`
      .field {
        display: flex;
        flex-wrap: wrap;
        gap: 6px 8px;
        align-items: center;
        margin-bottom: 8px;
      }
      .field label {
        color: var(--soft);
      }
      input[type="number"] {
        width: 76px;
      }
    `,
  ];

  /** What was typed; nothing means the replica's last op, and one beside it. @type {{ op: string | null, other: string | null }} */
  #typed = { op: null, other: null };
  #part = "prepare";
  #copy = "0";

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.frame, state.selection];
  }

  /** @override */
  render() {
    const { frame, selection } = this.state;
    if (!frame) return nothing;
    const id = selection.kind === "replicas" ? (selection.ids[0] ?? 0) : 0;
    const replica = frame.replicas[id];
    if (!replica) return nothing;
    const last = replica.log[replica.log.length - 1]?.op ?? 1;
    const op = opOf(this.#typed.op) ?? last;
    const other = opOf(this.#typed.other) ?? (op > 1 ? op - 1 : op + 1);
    const act = (/** @type {string} */ text) => this.app.hand.act(text);
    // Damage hits the data of one group. The other faults affect the whole disk.
    const damage = (/** @type {string} */ text) => act(inGroup(text, frame));
    const tools = frame.tools.filter(({ name, needs }) => needs !== "link" && !OWN_ROWS.includes(name) && (needs !== "down" || !replica.up));
    const rows = tools.map((tool) => toolRow(this.app, frame, tool, replica));
    return html`<div class="field">
        <label for="op">Op</label>
        <input id="op" type="number" min="1" .value=${this.#typed.op ?? String(op)} @input=${(/** @type {Event} */ event) => this.#type(event, "op")} />
        <label for="part">Part</label>
        <select id="part" aria-label="Part of the op" @change=${this.#choosePart}>
          ${PARTS.map((part) => html`<option value=${part} ?selected=${part === this.#part}>${part === "both" ? "prepare and header" : part}</option>`)}
        </select>
      </div>
      <ul aria-label="Disk faults for R${id}">
        ${row(`Corrupt op ${op}`, () => damage(`corrupt.${id}.op${op}.${this.#part}`), `Bit rot: the checksum no longer matches. R${id} detects it on the next read, such as at restart.`)}
        ${row(`Erase op ${op}`, () => damage(`punch.${id}.op${op}`), "Removes its prepare and header from the WAL, like a lost write.")}
        <li>
          <button @click=${() => damage(`misdirect.${id}.op${op}.op${other}`)}>Misdirect op ${op}</button>
          <p>
            Its prepare overwrites op
            <input type="number" min="1" aria-label="Overwritten op" .value=${this.#typed.other ?? String(other)} @input=${(/** @type {Event} */ event) => this.#type(event, "other")} />
            and this disk loses both.
          </p>
        </li>
        <li>
          <button @click=${() => damage(`corrupt-superblock.${id}.${this.#copy}`)}>Corrupt superblock</button>
          <p>
            <select aria-label="Superblock copy" @change=${this.#chooseCopy}>${SUPERBLOCK_COPIES.map((copy) => html`<option value=${copy}>copy ${copy}</option>`)}</select>
            R${id} needs two matching copies to restart.
          </p>
        </li>
        ${rows}
      </ul>`;
  }

  /** @param {Event} event */
  #chooseCopy(event) {
    this.#copy = /** @type {HTMLSelectElement} */ (event.target).value;
  }

  /** @param {Event} event */
  #choosePart(event) {
    this.#part = /** @type {HTMLSelectElement} */ (event.target).value;
    this.requestUpdate();
  }

  /**
   * @param {Event} event
   * @param {"op" | "other"} which
   */
  #type(event, which) {
    this.#typed[which] = /** @type {HTMLInputElement} */ (event.target).value;
    this.requestUpdate();
  }
}

/**
 * @param {string | null} typed
 * @returns {number | null}
 */
function opOf(typed) {
  const value = Number(typed);
  return Number.isSafeInteger(value) && value > 0 ? value : null;
}

/**
 * @param {Replica} replica
 * @returns {string} how its disk is, in a few words
 */
export function stateOf(replica) {
  const { starts_again: startsAgain } = replica.disk;
  return [...diskFaults(replica), ...(startsAgain === null ? [] : [`restarts at tick ${startsAgain}`])].join(", ") || "healthy";
}

customElements.define("vsr-disk-verbs", DiskVerbs);
