/** Two runs side by side in lockstep. The user controls the first and the second follows. It shows where their events and logs diverge. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { secondsText } from "../../pure/format.js";
import { firstDivergentOp } from "../../pure/analysis/divergence.js";
import { showsTable } from "../../state/store.js";
import { figure, shared, Panel } from "../panel.js";
import "../logs/logs.js";
import "./stage.js";
import { shownVerdict, verdictIcon, verdictStyles } from "../shell/verdict.js";

/** The same picture of both runs. */
export class Pair extends Panel {
  /** @override */
  static styles = [
    shared,
    verdictStyles,
    css`
      :host {
        display: grid;
        grid-template: minmax(0, 1fr) auto / repeat(2, minmax(0, 1fr));
        min-height: 0;
      }
      section {
        display: grid;
        grid-template: auto / minmax(0, 1fr);
        grid-auto-rows: minmax(0, 1fr);
        min-width: 0;
        min-height: 0;
      }
      section + section {
        border-left: 1px solid var(--rule);
      }
      .head {
        display: flex;
        flex-wrap: wrap;
        align-items: baseline;
        gap: 0 12px;
        min-height: 42px;
        padding: 10px 20px 0;
      }
      h2 {
        font-size: 16px;
        margin: 0;
      }
      .state {
        color: var(--verdict);
        font-size: 14px;
      }
      vsr-stage + vsr-logs {
        border-top: 1px solid var(--rule);
      }
      .first {
        grid-column: 1 / -1;
        padding: 5px calc(20px + var(--switch-width, 0px)) 5px 20px;
        min-height: min(37px, var(--switch-width, 0px));
        border-top: 1px solid var(--rule);
        font-size: 14px;
        line-height: 1.3;
        max-height: 47px;
        overflow: auto;
      }
      .later {
        visibility: hidden;
      }
      .close {
        margin: -5px -9px 0 auto;
        padding: 0;
        width: 28px;
        min-height: 28px;
      }
      @media (max-width: 820px), (max-height: 700px) {
        vsr-stage + vsr-logs {
          display: none;
        }
        .head {
          min-height: 26px;
          padding: 5px 12px 0;
        }
      }
      @media (max-width: 560px) {
        :host {
          grid-template: repeat(2, minmax(0, 1fr)) auto / minmax(0, 1fr);
        }
        section + section {
          border-left: 0;
          border-top: 1px solid var(--rule);
        }
      }
      @media ${figure} {
        .head {
          min-height: 22px;
          padding: 2px 10px 0;
        }
        .state {
          display: none;
        }
      }
    `,
  ];

  /** @type {(() => void) | null} */
  #leaveOther = null;
  /** The fault actions that an embed allows. @type {string[] | null} */
  controls = null;

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#leaveOther = this.state.run.beside?.app.store.subscribe(() => this.requestUpdate()) ?? null;
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#leaveOther?.();
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.run.beside, state.playback.figure, state.route.screen, showsTable(state, false)];
  }

  /**
   * In free play, Logs and Disks take the cluster's place. An embed has them as a view of their own.
   * @param {unknown} app of either run
   * @param {number | null} divergence
   */
  #picture(app, divergence) {
    const hasLogs = !isEmbed && showsTable(this.state, false);
    const isSwitched = hasLogs && this.state.route.screen === "free";
    // The second run only follows the first.
    const isInert = app !== this.app;
    const cluster = html`<vsr-stage .app=${app} .isHalf=${true} .controls=${this.controls} ?inert=${isInert}></vsr-stage>`;
    const logs = html`<vsr-logs .app=${app} .divergence=${divergence} ?switched=${isSwitched} ?inert=${isInert}></vsr-logs>`;
    return html`${isSwitched ? nothing : cluster}${hasLogs ? logs : nothing}`;
  }

  /** @override */
  render() {
    const { frame, beside } = this.state.run;
    const other = beside?.app.store.state.run.frame;
    if (!frame || !beside || !other) return nothing;
    const parted = frame.tick === other.tick ? firstDivergentOp(frame, other) : null;
    const [here, there] = beside.names;
    const { parting } = beside;
    const close = html`<button class="quiet close" ?hidden=${this.state.playback.figure !== null} aria-label="Close the side-by-side view" @click=${() => this.app.beside.close()}>×</button>`;
    // The line keeps its room before the runs diverge, so that nothing moves when they do.
    const first =
      parting && !this.state.playback.figure
        ? html`<p class="first ${frame.tick < parting.tick ? "later" : ""}">The runs diverge at <button class="link" @click=${() => this.app.commands.seek({ tick: parting.tick, step: 0 })}>${secondsText(parting.tick)}</button>: ${eventText(parting.here)} in the first run, ${eventText(parting.there)} in the second.</p>`
        : nothing;
    return html`
      <section aria-label=${here}>
        <div class="head"><h2>${here}</h2>${stateOf(this.state, parted)}</div>
        ${this.#picture(this.app, parted || null)}
      </section>
      <section aria-label=${there}>
        <div class="head">
          <h2>${there}</h2>
          ${stateOf(beside.app.store.state, parted)}
          ${close}
        </div>
        ${this.#picture(beside.app, parted || null)}
      </section>
      ${first}
    `;
  }
}

/**
 * @param {Readonly<import("../../state/store.js").State>} run
 * @param {number | null} parted
 */
function stateOf(run, parted) {
  if (run.playback.figure) return html`<span class="soft small mono">hash ${run.run.frame?.hash.slice(0, 8)}</span>`;
  const verdict = shownVerdict(run);
  if (!verdict) return nothing;
  const { state, label, detail } = verdict;
  return html`<span class="state" data-verdict=${state} title=${detail || nothing}>${verdictIcon(state)} ${label}</span>
    ${parted === null ? nothing : html`<span class="soft small">${parted === 0 ? "runs differ" : `runs differ from op ${parted}`}</span>`}`;
}

/** @param {string} text */
const eventText = (text) => (text ? `“${text}”` : "no event");

customElements.define("vsr-pair", Pair);
