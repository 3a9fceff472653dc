/** The Change members dialog: choose the machines, and compare the quorums before and after. The engine decides whether the change is allowed. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isDownRole, roleInTruth } from "../../pure/replica-state.js";
import { membersAct, targetMembers } from "../../pure/stage/membership.js";
import { regionOf } from "../../pure/stage/regions.js";
import { addSpares, MACHINES_MAX } from "../../state/resize.js";
import { branchOf, challengeOf } from "../../state/store.js";
import { shared } from "../panel.js";
import { Dialog } from "../controls/dialog.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */

const SPARES = 2;

/** @param {number[]} ids */
const names = (ids) => ids.map((id) => `R${id}`).join(", ");

export class MembersDialog extends Dialog {
  /** @override */
  static styles = [
    shared,
    Dialog.dialogStyles,
    css`
      fieldset {
        display: grid;
        grid-template-columns: repeat(auto-fill, minmax(148px, 1fr));
        gap: 6px;
        margin: 12px 0;
        padding: 0;
        border: 0;
      }
      label {
        display: flex;
        gap: 7px;
        align-items: center;
        min-height: 40px;
        padding: 0 8px;
        border: 1px dashed var(--edge);
        border-radius: 8px;
        cursor: pointer;
      }
      label:has(:checked) {
        border: 1px solid var(--ink);
      }
      table {
        width: 100%;
        table-layout: fixed;
        border-collapse: collapse;
        text-align: left;
      }
      th,
      td {
        padding: 4px 6px 4px 0;
        border-bottom: 1px solid var(--rule);
      }
      tr > :first-child {
        width: 44%;
        font-weight: 400;
      }
      .note {
        min-height: 2.9em;
        margin: 10px 0;
      }
      .offer {
        margin: 10px 0;
        padding: 10px;
        border-radius: 8px;
        background: var(--press);
      }
      .offer button {
        margin-top: 6px;
      }
    `,
  ];

  /** The ticked machines, once they differ from the run's. @type {number[] | null} */
  #chosen = null;

  /** @override */
  get dialogName() {
    return /** @type {const} */ ("members");
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { frame } = state.run;
    const { dialog } = state.route;
    if (dialog !== "members" || !frame) return [false];
    return [true, branchOf(state)?.run, JSON.stringify([frame.membership, frame.replicas.map((replica) => roleInTruth(replica, frame))])];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const { dialog } = this.state.route;
    if (dialog !== "members") this.#chosen = null;
    return this.frame("Change members", frame && dialog === "members" ? this.#form(frame) : nothing);
  }

  /** @param {Frame} frame */
  #form(frame) {
    const { members } = frame.membership;
    const chosen = this.#chosen ?? targetMembers(frame);
    const toggle = (/** @type {number} */ id) => {
      this.#chosen = frame.replicas.map((replica) => replica.id).filter((other) => chosen.includes(other) !== (other === id));
      this.requestUpdate();
    };
    const submit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      this.close();
      void this.app.commands.act(membersAct(chosen));
    };
    return html`<p>Only members store the log and count in quorums. The other machines are spares.</p>
      ${members.length === frame.replica_count ? this.#offerSpares(frame) : nothing}
      <form @submit=${submit}>
        <fieldset aria-label="Members">
          ${frame.replicas.map((replica) => {
            const region = regionOf(frame, String(replica.id));
            return html`<label>
              <input type="checkbox" .checked=${live(chosen.includes(replica.id))} @change=${() => toggle(replica.id)} />
              <b>R${replica.id}</b> <span class="soft small">${roleInTruth(replica, frame)}${region ? `, region ${region.name}` : ""}</span>
            </label>`;
          })}
        </fieldset>
        ${comparison(frame, chosen)}
        <p class="note soft" role="status">${noteOn(frame, chosen)}</p>
        <button class="main" ?disabled=${chosen.length === 0 || names(chosen) === names(targetMembers(frame))}>Change members</button>
      </form>`;
  }

  /** @param {Frame} frame */
  #offerSpares({ replica_count: count }) {
    const spares = Math.min(SPARES, MACHINES_MAX - count);
    if (spares === 0 || challengeOf(this.state)) return nothing;
    const add = async () => {
      this.#chosen = null;
      if (!(await this.app.commands.send("rerun", (controls) => addSpares(controls, spares)))) this.close();
      await this.updateComplete;
      this.renderRoot.querySelector("input")?.focus();
    };
    return html`<div class="offer">
      <p>This run has no spares. Adding some replays it up to now, with the same actions.</p>
      <button @click=${add}>Add ${spares === 1 ? "a spare" : "two spares"}</button>
    </div>`;
  }
}

/** @param {Frame} frame @param {number[]} chosen */
function comparison({ membership }, chosen) {
  /** @param {string} label @param {(quorums: Frame["quorums"], ids: number[]) => string | number} cell */
  const row = (label, cell) =>
    html`<tr>
      <th scope="row">${label}</th>
      ${[membership.members, chosen].map((ids) => {
        const quorums = membership.quorums_by_size[ids.length - 1];
        return html`<td>${quorums ? cell(quorums, ids) : "–"}</td>`;
      })}
    </tr>`;
  return html`<table class="num" aria-label="Quorums">
    <thead><tr><td></td><th scope="col">Now</th><th scope="col">After</th></tr></thead>
    <tbody>
      ${row("Members", (_, ids) => names(ids))}
      ${row("Replication quorum", ({ replication }, { length }) => `${replication} of ${length}`)}
      ${row("View change quorum", ({ view_change: viewChange }, { length }) => `${viewChange} of ${length}`)}
      ${row("Crashes tolerated", ({ replication, view_change: viewChange }, { length }) => Math.max(0, length - Math.max(replication, viewChange)))}
    </tbody>
  </table>`;
}

/** @param {Frame} frame @param {number[]} chosen @returns {string} what the change would do */
function noteOn(frame, chosen) {
  const { members, wanted, text } = frame.membership;
  if (chosen.length === 0) return "Select at least one machine.";
  if (names(chosen) === names(targetMembers(frame))) return (wanted && text) || "Select the machines that should be members.";
  const [added, removed] = [chosen.filter((id) => !members.includes(id)), members.filter((id) => !chosen.includes(id))];
  const down = added.filter((id) => isDownRole(roleInTruth(frame.replicas[id], frame)));
  const sentences = [
    added.length > 0 && `Adds ${names(added)}.`,
    removed.length > 0 && `Removes ${names(removed)}.`,
    down.length > 0 && `The change waits while ${names(down)} ${down.length === 1 ? "is" : "are"} down.`,
  ];
  return sentences.filter(Boolean).join(" ") || "Withdraws the change, unless its handover is already in the log.";
}

customElements.define("vsr-members-dialog", MembersDialog);
