/**
 * The cluster as a list of real buttons: replicas, clients, links that something lies on, packets under way. What the
 * stage draws, without a picture. Must never offer less than the stage does.
 */

import { css, html, nothing } from "lit";
import { groupText, isShown } from "../../pure/groups.js";
import { nodeLabel } from "../../pure/stage/sides.js";
import { wireWords } from "../../pure/wires.js";
import { isAboutOp, packetText } from "../../pure/message-kinds.js";
import { roleInTruth } from "../../pure/replica-state.js";
import { membershipNote } from "../../pure/stage/membership.js";
import { viewText } from "../../pure/views.js";
import { hueOf, shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/types.js").Packet} Packet */

const PACKETS_MAX = 40;

/** Buttons for everything that can be selected. */
export class Roster extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      section {
        margin-bottom: 16px;
      }
      ul {
        list-style: none;
        margin: 0;
        padding: 0;
        display: grid;
        gap: 3px;
      }
      li button {
        position: relative;
        width: 100%;
        display: flex;
        gap: 10px;
        align-items: baseline;
        text-align: left;
        border-color: transparent;
        background: none;
        padding: 3px 8px;
        margin: 0 -8px;
      }
      li button:hover {
        background: var(--wash);
        border-color: transparent;
      }
      li button.lit {
        border-color: var(--ink);
        background: var(--press);
      }
      b {
        color: var(--h);
        font-weight: 600;
        min-width: 12px;
      }
      .grow {
        flex: 1;
        white-space: normal;
      }
      .pairs {
        display: flex;
        flex-wrap: wrap;
        margin: 0 -8px;
      }
      .pairs button {
        padding: 0 8px;
        min-height: 26px;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 250;
  }

  /** @override */
  get isTable() {
    return true;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.lit];
  }

  /** @override */
  render() {
    const { frame, packets } = this.state.run;
    if (!frame) return nothing;
    const { store } = this.app;
    const touched = frame.links.filter((wire) => wireWords(wire) !== "");
    return html`<section>
        <h2>Replicas</h2>
        <ul>
          ${frame.replicas.map(
            (replica) => html`<li>
              <button class=${hueOf(replica.view)} @click=${() => store.selection.selectReplica(replica.id, false)}>
                <span class="unseen">Select replica ${replica.id}:</span>
                <b>R${replica.id}</b>
                <span class="grow">${roleInTruth(replica, frame)}</span>
                <span class="soft num">${progressText(replica, frame)}</span>
              </button>
            </li>`,
          )}
        </ul>
      </section>
      <section>
        <h3>Clients</h3>
        <ul>
          ${frame.clients.map(
            (client) => html`<li>
              <button @click=${() => store.selection.selectClient(client.id)}>
                <span class="unseen">Select client ${client.id}:</span>
                <span class="grow">C${client.id}: ${client.state}</span>
                <span class="soft num">${client.replies} ${client.replies === 1 ? "reply" : "replies"}</span>
              </button>
            </li>`,
          )}
        </ul>
      </section>
      ${
        touched.length === 0
          ? nothing
          : html`<section>
              <h3>Faulty links</h3>
              <ul>
                ${touched.map(
                  (wire) => html`<li>
                    <button @click=${() => store.selection.selectWire(wire.from, wire.to)}>
                      <span class="unseen">Select link ${nodeLabel(wire.from)} to ${nodeLabel(wire.to)}:</span>
                      <span class="grow">${wireWords(wire)}</span>
                    </button>
                  </li>`,
                )}
              </ul>
            </section>`
      }
      <section>
        <h3>Links</h3>
        <p class="pairs">
          ${pairsOf(frame.replica_count).map(
            ([a, b]) => html`<button class="quiet num" aria-label="Select link R${a}–R${b}" @click=${() => store.selection.selectWire(a, b)}>R${a}–R${b}</button>`,
          )}
        </p>
      </section>
      <section>
        <h3>Packets in flight <span class="soft small num">${packets.length}</span></h3>
        <ul>
          ${packets.slice(0, PACKETS_MAX).map(
            (packet) => html`<li>
              <button class="${hueOf(packet.view)} ${this.#isLit(packet) ? "lit" : ""}" @click=${() => store.selection.selectPacket(packet.key)}>
                <span class="unseen">Select packet ${packet.key}:</span>
                <span class="grow">${packetText(packet.kind, packet.op, packet.to, packet.message)}</span>
                <span class="soft num">${groupOf(packet, frame)}${nodeLabel(packet.from)} → ${nodeLabel(packet.to)}, due at tick ${packet.due}</span>
              </button>
            </li>`,
          )}
        </ul>
      </section>`;
  }

  /**
   * @param {Packet} packet
   * @returns {boolean} about the op that is pointed at
   */
  #isLit({ kind, op, group }) {
    const { lit } = this.state.selection;
    const { frame } = this.state.run;
    return lit !== null && op === lit && isAboutOp(kind) && isShown({ group }, frame);
  }
}

/** @param {import("../../pure/types.js").Replica} replica @param {import("../../pure/types.js").Frame} frame */
function progressText(replica, frame) {
  const note = membershipNote(replica, roleInTruth(replica, frame), frame);
  return note ?? `view ${viewText(replica.view)}${replica.up ? `, committed ${replica.commit_min} of ${replica.head}` : ""}`;
}

/**
 * @param {Packet} packet
 * @param {import("../../pure/types.js").Frame} frame
 * @returns {string} whose it is, where it is not of the group that is shown
 */
function groupOf({ group }, frame) {
  return group === null || isShown({ group }, frame) ? "" : `${groupText(group)}, `;
}

/**
 * @param {number} count
 * @returns {[string, string][]}
 */
function pairsOf(count) {
  const pairs = /** @type {[string, string][]} */ ([]);
  for (let a = 0; a < count; a += 1) for (let b = a + 1; b < count; b += 1) pairs.push([String(a), String(b)]);
  return pairs;
}

customElements.define("vsr-roster", Roster);
