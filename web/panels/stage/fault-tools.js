/** The row of fault buttons. Each selects a tool, and the user then picks its target in the cluster. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { figure, shared } from "../panel.js";
import { controlStyles, FaultPanel, icon } from "./controls.js";

const TOOLBAR = ["crash", "restart", "partition", "clog", "heal", "send", "read"];
/** Hints for the tools that are only on a replica's card. @type {Record<string, string>} */
const MENU_HINTS = { members: "Select a replica to add, remove or replace it.", "step-down": "Select the primary to make it step down." };

export class FaultTools extends FaultPanel {
  /** @override */
  static styles = [
    shared,
    controlStyles,
    css`
      .bar {
        display: flex;
        gap: 6px;
      }
      .wraps {
        flex-wrap: wrap;
      }
      .bar > button {
        height: 36px;
        padding: 0 13px 0 11px;
        font-weight: 600;
        border-color: var(--edge);
      }
      .bar > .needed {
        background: var(--ink);
        border-color: var(--ink);
        color: var(--on);
      }
      small {
        display: block;
        color: var(--soft);
      }
      .bar > small {
        align-self: center;
        font-size: 14px;
      }
      @media (max-width: 560px), (820px < width < 1120px) {
        .bar {
          gap: 4px;
        }
        .bar > button {
          flex: auto;
          gap: 3px;
          padding: 0 5px;
          font-size: 14px;
        }
      }
      @container toolbar (width < 460px) {
        .bar > button {
          padding: 0 7px;
        }
        .icon {
          display: none;
        }
      }
      @media (max-width: 374px), (980px < width < 1040px) {
        .icon {
          display: none;
        }
      }
      /* Hide the icons, so that the Send field fits on the same line. */
      @media ${figure} {
        @media (560px < width < 800px) {
          .icon {
            display: none;
          }
        }
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ selection: { tool }, run: { frame }, story: { caption }, route: { panel } }) {
    return [tool?.name, frame, caption, panel];
  }

  /** @override */
  render() {
    const { tools } = this.app;
    const isNeeded = tools.suggested === "heal";
    return html`<div class="bar ${this.offered?.some((name) => !TOOLBAR.includes(name)) || (!isEmbed && this.offered) ? "wraps" : ""}" role="group" aria-label="Fault tools">
      ${this.#tool("crash", "Crash", "Cut a replica’s power: unsynced writes are lost")}
      ${this.allows("more") ? nothing : this.#tool("restart", "Restart", "Restart a replica that is down")}
      ${this.#tool("partition", "Partition", "Split the network")}
      ${this.#tool("clog", "Clog", "Queue a link’s packets for a while")}
      ${this.#offeredTools()}
      ${this.allows("more") ? this.#more() : nothing}
      ${
        this.allows("heal")
          ? html`<button class=${isNeeded ? "needed" : ""} title="Heal the network and restart crashed replicas" @click=${() => tools.heal()}>${icon("heal")}Heal</button>`
          : nothing
      }
    </div>`;
  }

  /** @param {"crash" | "restart" | "partition" | "clog"} name @param {string} label @param {string} hint */
  #tool(name, label, hint) {
    if (!this.allows(name)) return nothing;
    const { tool } = this.state.selection;
    const isNeeded = !tool && this.app.tools.suggested === name;
    return html`<button class=${isNeeded ? "needed" : ""} aria-pressed=${tool?.name === name} title=${hint}
      @click=${() => this.app.tools.toggle(name)}>${icon(name)}${label}</button>`;
  }

  /** Each tool that an embed or a challenge names gets a button of its own. */
  #offeredTools() {
    const { tools, store } = this.app;
    const buttons = (this.offered?.filter((id) => !TOOLBAR.includes(id)) ?? []).map((id) => {
      if (id === "fail-region")
        return this.regionActions.map(({ label, hint, act }) => html`<button title=${hint} @click=${() => this.app.commands.act(act)}>${label}</button>`);
      if (id === "members" && !isEmbed) return html`<button @click=${() => store.route.showDialog("members")}>Change members…</button>`;
      if (MENU_HINTS[id]) return html`<small>${MENU_HINTS[id]}</small>`;
      const tool = tools.describe(id === "one-way" ? "cut" : id);
      if (!tool) return nothing;
      const { name, label, hint } = tool;
      const arm = () => {
        tools.toggle(name);
        tools.configure({ isOneWay: id === "one-way" });
      };
      return html`<button aria-pressed=${this.state.selection.tool?.name === name} title=${hint} @click=${arm}>${id === "one-way" ? "One-way cut" : label}</button>`;
    });
    return [buttons, buttons.includes(nothing) && !isEmbed ? html`<button @click=${() => store.route.showPanel("faults")}>All faults…</button>` : nothing];
  }

  #more() {
    const { store } = this.app;
    const { panel } = this.state.route;
    const isOpen = panel === "faults";
    const toggle = () => {
      // From here, a fault asks for its target, whichever replica was selected before.
      store.selection.clear();
      store.route.togglePanel("faults");
    };
    return html`<button aria-label="More faults" aria-expanded=${isOpen} @click=${toggle}>More…</button>`;
  }
}

customElements.define("vsr-fault-tools", FaultTools);
