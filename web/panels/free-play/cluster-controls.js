/** The cluster's size and load. A new size starts a new run, and a new load applies at once. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { percentText } from "../../pure/format.js";
import { MACHINES_MAX, restartWith } from "../../state/resize.js";
import { Panel, shared } from "../panel.js";

const CLIENTS_MAX = 8;
const PARTITIONS_MAX = 8;
/** The slider's positions, in ppm. */
const LOADS = [0, 5_000, 20_000, 50_000, 100_000, 300_000, 1_000_000];

export class ClusterControls extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .grid {
        display: grid;
        gap: 6px;
        font-size: 14px;
      }
      .grid > * {
        display: flex;
        align-items: center;
      }
      span {
        flex: 1;
        color: var(--soft);
        line-height: 1;
      }
      button {
        flex: none;
        width: 28px;
        min-height: 28px;
        padding: 0;
      }
      [aria-disabled="true"] {
        opacity: 0.4;
      }
      b {
        width: 22px;
        text-align: center;
      }
      input {
        width: 130px;
        margin: 0;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame }) {
    return [frame?.replica_count, frame?.membership.members.length, frame?.client_count, frame?.partition_count, frame?.workload.load_per_million];
  }

  /** @override */
  render() {
    const { frame } = this.state;
    if (!frame) return nothing;
    const load = frame.workload.load_per_million;
    const setLoad = (/** @type {Event} */ { target }) => this.app.hand.act(`load.${LOADS[/** @type {HTMLInputElement} */ (target).valueAsNumber]}`);
    return html`<div class="grid" role="group" aria-label="Size and load">
      ${this.#stepper("replicas", frame.membership.members.length < frame.replica_count ? "machines, with spares" : "replicas", frame.replica_count, MACHINES_MAX)} ${this.#stepper("clients", "clients", frame.client_count, CLIENTS_MAX)}
      ${this.#stepper("partitions", "topic partitions", frame.partition_count, PARTITIONS_MAX)}
      <label title="An idle client sends a request in ${percentText(load)} of ticks"><span>load</span>
        <input type="range" max=${LOADS.length - 1} aria-valuetext=${percentText(load)} .value=${live(String(LOADS.findIndex((it) => it >= load)))} @change=${setLoad} />
      </label>
      <p class="soft small">Changing a count starts a new run.</p>
    </div>`;
  }

  /** At a limit, a button stays focusable. @param {string} key @param {string} noun @param {number} count @param {number} max */
  #stepper(key, noun, count, max) {
    const button = (/** @type {string} */ sign, /** @type {string} */ word, /** @type {number} */ value) => {
      const isOff = value < 1 || value > max;
      return html`<button aria-label="${word} ${noun}" aria-disabled=${isOff} @click=${() => isOff || this.#resize(key, value)}>${sign}</button>`;
    };
    return html`<div><span>${noun}</span>${button("−", "Fewer", count - 1)}<b class="num" aria-live="polite">${count}</b>${button("+", "More", count + 1)}</div>`;
  }

  /** @param {string} key @param {number} value */
  async #resize(key, value) {
    await restartWith(this.app, { [key]: value }, this.state.isCalm);
    this.app.store.notifyRunError();
  }
}

customElements.define("vsr-cluster-controls", ClusterControls);
