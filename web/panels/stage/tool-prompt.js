/**
 * The bar shown while a fault tool is active: a prompt for its target, its options, and the partition builder's controls. It overlays the
 * content below it, so that selecting a tool does not shift the layout.
 */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { isValidSplit, partitionPresets } from "../../pure/faults.js";
import { durationText } from "../../pure/format.js";
import { clogTicksFor } from "../../pure/speed.js";
import { nodeLabel, nodeNames } from "../../pure/stage/sides.js";
import { laneAction } from "../../pure/stage/tools.js";
import { mayEdit } from "../../state/store.js";
import "../controls/strip.js";
import { Panel, shared } from "../panel.js";
import { controlStyles, icon } from "./controls.js";

const CLOG_TICKS = [200, 1000, 3000];
const FLOWS = /** @type {const} */ ([
  ["both", "Both ways", "Block both ways"],
  ["left", "1→2", "One-way 1→2: block side 1 to side 2"],
  ["right", "2→1", "One-way 2→1: block side 2 to side 1"],
]);

export class ToolPrompt extends Panel {
  /** @override */
  static styles = [
    shared,
    controlStyles,
    css`
      :host {
        position: relative;
        z-index: 3;
        height: 0;
        container-type: inline-size;
      }
      .bar {
        position: absolute;
        inset: var(--prompt-inset, 0 6px auto);
        min-height: 62px;
        display: flex;
        flex-wrap: wrap;
        gap: 0 10px;
        align-items: center;
        padding: 2px 4px 4px 12px;
        border: 1px solid var(--edge);
        border-radius: 10px;
        background: var(--sheet);
        box-shadow: inset 5px 0 var(--fault), var(--shadow);
        font-size: 14px;
      }
      p {
        flex: auto;
        font-weight: 600;
      }
      .purpose {
        display: flex;
        flex: 1;
        flex-wrap: wrap;
        column-gap: 10px;
        line-height: 1.15;
      }
      small {
        color: var(--soft);
        font-size: inherit;
        font-weight: 400;
      }
      b {
        color: var(--ink);
        font-weight: 400;
      }
      .hint {
        flex-basis: 100%;
      }
      .group {
        display: flex;
        gap: 4px;
        align-items: center;
      }
      .end {
        margin-left: auto;
      }
      .check {
        margin-right: 6px;
      }
      vsr-strip {
        min-width: 0;
        max-width: 100%;
      }
      button {
        flex: none;
        min-width: 32px;
        padding: 0 8px;
      }
      @container (max-width: 1020px) {
        .soft {
          display: none;
        }
      }
      @container (max-width: 460px) {
        .bar {
          min-height: var(--prompt-height, 72px);
          font-size: 13px;
        }
        vsr-strip button {
          padding: 0 5px;
        }
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ selection: { tool } }) {
    return [tool, this.#hasTarget(), this.#notes()];
  }

  /** Says why a replica cannot be picked, or what else picking it does: "R1, R2: already down." */
  #notes() {
    const { tool } = this.state.selection;
    if (tool?.kind !== "replica") return "";
    if (tool.fault.crashesFirst) return "A running replica is crashed first.";
    const notes = this.state.run.frame?.replicas.map(({ id }) => this.app.tools.useOf(tool.fault, id)?.note) ?? [];
    const sentences = [...new Set(notes)].filter(Boolean).map((note) => {
      const names = notes.flatMap((other, id) => (other === note ? `R${id}` : []));
      return `${names.join(", ")}: ${note}.`;
    });
    return sentences.join(" ");
  }

  /** @param {string} text shown if the tool can be dragged on the timeline */
  #laneHint(text) {
    const { selection, run, route } = this.state;
    const isOffered = !isEmbed && route.level === "overview" && mayEdit(this.state);
    return isOffered && laneAction(selection.tool, 0, run.frame?.replica_count ?? 0) ? html`<span class="lane">${text}</span>` : nothing;
  }

  #hasTarget() {
    return nodeNames(this.state.run.frame?.replica_count ?? 0).some((node) => this.app.tools.accepts(node));
  }

  /** @override */
  updated() {
    // The screen hides what the bar covers.
    const { tool } = this.state.selection;
    if (tool) this.setAttribute("armed", tool.kind);
    else this.removeAttribute("armed");
  }

  /** @override */
  render() {
    const { tool } = this.state.selection;
    if (!tool) return nothing;
    const cancel = html`<button class="quiet" aria-label="Cancel" title="Cancel (Esc)" @click=${() => this.app.tools.cancel()}>${icon("close")}</button>`;
    if (tool.kind === "partition") return this.#builder(tool.draft, cancel);
    if (tool.kind === "link") return this.#link(tool, cancel);
    const { label, hint } = tool.fault;
    return html`<div class="bar">
      <p role="status" class="purpose"><span>${label}: ${this.#hasTarget() ? "pick a replica" : "it applies to no replica now"}</span>
        <small>${hint}. ${this.#laneHint("Or drag along its lane in the timeline.")} <b>${this.#notes()}</b></small></p>
      ${cancel}
    </div>`;
  }

  /** @param {import("../../state/tools.js").LinkTool} tool @param {unknown} cancel */
  #link({ name, from, isOneWay, clogTicks }, cancel) {
    const { tools } = this.app;
    const first = isOneWay ? "Pick the sender, then the receiver" : `Pick a link to ${name}, or its two ends`;
    const durations = [
      ...[...new Set([clogTicksFor({ ...this.state.playback, frame: this.state.run.frame }), clogTicks, ...CLOG_TICKS])].filter(Boolean).sort((a, b) => a - b),
      0,
    ];
    const setDuration = (/** @type {Event} */ event) => tools.configure({ clogTicks: Number(/** @type {HTMLSelectElement} */ (event.target).value) });
    return html`<div class="bar">
      <p role="status">${from === null ? first : `From ${nodeLabel(from)}: now pick the other end`}
        <small>${from === null ? this.#laneHint(name === "cut" ? "Or drag along a timeline lane, for all its links." : "Or drag along a timeline lane, for its outgoing links.") : nothing}</small></p>
      <div class="group end">
        <div class="group">
          <label class="check"><input type="checkbox" .checked=${isOneWay} @change=${() => tools.configure({ isOneWay: !isOneWay })} />One-way</label>
          ${
            name === "clog"
              ? html`<select aria-label="Clog duration" @change=${setDuration}>
                  ${durations.map((ticks) => html`<option value=${ticks} ?selected=${ticks === clogTicks}>${ticks ? `for ${durationText(ticks)}` : "until healed"}</option>`)}
                </select>`
              : nothing
          }
        </div>
        ${cancel}
      </div>
    </div>`;
  }

  /** @param {import("../../pure/stage/sides.js").Split} draft @param {unknown} cancel */
  #builder(draft, cancel) {
    const { tools } = this.app;
    // Recomputed on click, because the primary may have changed since the render.
    const presets = () => (this.state.run.frame ? partitionPresets(this.state.run.frame) : []);
    return html`<div class="bar" role="group" aria-label="Partition builder">
      <p class="hint">Pick replicas or clients to change their side, then Apply. <small>${this.#laneHint("Or drag along a replica’s lane in the timeline to isolate it.")}</small></p>
      <vsr-strip role="group" aria-label="Presets">
        <span class="soft">Presets</span>
        ${presets().map(({ label, hint, split }, index) => html`<button title=${hint} @click=${() => tools.partition(presets()[index]?.split ?? split)}>${label}</button>`)}
      </vsr-strip>
      <div class="group" role="group" aria-label="Direction">
        <span class="soft">Direction</span>
        ${FLOWS.map(([flow, label, name]) => html`<button aria-pressed=${flow === draft.flow} aria-label=${name} title=${name} ?disabled=${draft.sides.length > 2} @click=${() => tools.setFlow(flow)}>${label}</button>`)}
      </div>
      <div class="group end">
        <button ?disabled=${draft.sides.length >= (this.state.run.frame?.replica_count ?? 0) || draft.sides.some((side) => side.length === 0)} @click=${() => tools.addSide()}>Add side</button>
        <button class=${isValidSplit(draft) ? "main" : ""} aria-label="Apply partition" ?disabled=${!isValidSplit(draft)} @click=${() => tools.partition(draft)}>Apply</button>
        ${cancel}
      </div>
    </div>`;
  }
}

customElements.define("vsr-tool-prompt", ToolPrompt);
