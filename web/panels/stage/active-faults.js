/** One chip per active fault, which opens its card and has a button that undoes it. The row has a fixed height, so the stage never jumps. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { repeat } from "lit/directives/repeat.js";
import { isDamaged } from "../../pure/replica-state.js";
import { isStoryOnly } from "../../state/store.js";
import "../controls/strip.js";
import { shared } from "../panel.js";
import { controlStyles, FaultPanel } from "./controls.js";

/** The partition chip's direction button cycles through these. */
const NEXT_FLOW = /** @type {const} */ ({ both: ["right", "Make one-way"], right: ["left", "Reverse"], left: ["both", "Block both ways"] });

export class ActiveFaults extends FaultPanel {
  /** @override */
  static styles = [
    shared,
    controlStyles,
    css`
      :host {
        min-width: 0;
        font-size: 13.5px;
      }
      [role="group"] {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        align-content: center;
        height: 32px;
        white-space: nowrap;
        outline: none;
      }
      p {
        overflow: hidden;
        text-overflow: ellipsis;
      }
      .chip {
        display: inline-flex;
        flex: none;
        gap: 3px;
        align-items: center;
        padding: 2px 2px 2px 11px;
        border-radius: 14px;
        background: var(--fault);
        color: var(--on-fault);
      }
      b {
        margin-right: 4px;
        font-weight: 600;
      }
      .chip button {
        min-height: 24px;
        padding: 0 9px;
        border: 0;
        border-radius: 12px;
        background: #fff6d6;
        outline-color: var(--on-fault);
        outline-offset: -1px;
      }
      .chip button:hover {
        background: #fff;
      }
      .chip button.label {
        margin-left: -9px;
        padding-right: 0;
        background: none;
      }
      .label:hover {
        text-decoration: underline;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 150;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.story.caption, state.selection.table, isStoryOnly(state)];
  }

  /** @override */
  render() {
    const { faults } = this.app.tools;
    const canDrag = this.state.selection.table === null;
    const hint = matchMedia("(pointer: coarse)").matches ? " Hold and drag a replica to isolate it." : " Drag a replica away to isolate it.";
    const canPartition = canDrag && this.allows("partition") && (this.state.run.frame?.replica_count ?? 0) > 1;
    const hasDamage = this.state.run.frame?.replicas.some(({ log }) => log.some(isDamaged));
    // Random loss has no chip, so “no active faults” would be false.
    const loss = this.state.run.frame?.faults.loss_per_million ?? 0;
    const network = loss > 0 ? `Links lose ${loss / 10_000}% of packets.` : "No active faults.";
    return html`<div role="group" aria-label="Active faults" tabindex="-1">
      ${
        faults.length === 0
          ? html`<p class="soft" ?hidden=${!isEmbed && isStoryOnly(this.state)}>${hasDamage ? "A disk has damaged data." : network}${canPartition ? hint : ""}</p>`
          : html`<vsr-strip>${repeat(
              faults,
              ({ split, label }) => (split ? "partition" : label),
              (fault) => this.#chip(fault),
            )}</vsr-strip>`
      }
    </div>`;
  }

  /** @param {import("../../pure/faults.js").Fault} fault */
  #chip({ label, verb, undo, control, split, incident }) {
    const [flow, change] = NEXT_FLOW[split?.flow ?? "both"];
    const remove = () => {
      // Move the focus first, because the button is about to disappear.
      /** @type {HTMLElement} */ (this.renderRoot.querySelector("[role=group]")).focus({ preventScroll: true });
      void this.app.commands.act(...undo);
    };
    return html`<span class="chip">
      ${incident === null ? html`<b>${label}</b>` : this.#opener(label, incident)}
      ${split && this.allows(control) ? html`<button @click=${() => this.app.tools.partition({ ...split, flow })}>${change}</button>` : nothing}
      ${this.allows(control) || this.allows("heal") ? html`<button aria-label="${verb}: ${label}" @click=${remove}>${verb}</button>` : nothing}
    </span>`;
  }

  /** @param {string} label @param {number} incident */
  #opener(label, incident) {
    const open = () => {
      const { tick } = this.state.run.shown;
      // Cuts that began in the same tick can share a span, which names only the first of them.
      const named = this.app.now.strip(tick, tick, 1)?.faults.findLast((fault) => fault.label === label);
      this.app.store.selection.inspect({ kind: "fault", id: named?.id ?? incident, tick, isOpen: true });
    };
    return html`<button class="label" aria-label="Explain: ${label}" @click=${open}><b>${label}</b></button>`;
  }
}

customElements.define("vsr-active-faults", ActiveFaults);
