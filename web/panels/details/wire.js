/**
 * One link of the network, both directions: what lies on each, and forms for cut, clog, delay, filter and hold. Each form appends an
 * act. Must never judge whether an act is possible.
 */

import { css, html, nothing } from "lit";
import { nodeLabel } from "../../pure/stage/sides.js";
import { wireOf, wireWords } from "../../pure/wires.js";
import { CLIENT_KINDS, REPLICA_KINDS } from "../../pure/message-kinds.js";
import "../controls/term.js";
import { shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/types.js").Wire} Wire */

/** Both directions of a wire. */
export class WirePanel extends Panel {
  /** @override */
  static properties = { ...Panel.properties, a: { type: String }, b: { type: String } };

  /** @override */
  static styles = [
    shared,
    css`
      section {
        border-top: 1px solid var(--rule);
        padding: 12px 0 14px;
      }
      h3 {
        margin: 0 0 6px;
      }
      .row {
        margin: 6px 0;
      }
      fieldset {
        border: 0;
        padding: 0;
        margin: 8px 0 0;
      }
      legend {
        padding: 0;
        margin-bottom: 4px;
        color: var(--soft);
      }
      .kinds {
        display: grid;
        grid-template-columns: 1fr 1fr;
        gap: 0 10px;
      }
      input[type="number"] {
        width: 76px;
      }
      p.state {
        color: var(--soft);
        margin-bottom: 6px;
      }
    `,
  ];

  constructor() {
    super();
    this.a = "";
    this.b = "";
  }

  /** @override */
  get restMs() {
    return 120;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const { a, b } = this;
    const isClient = a.startsWith("c");
    const ends = isClient ? `client ${a.slice(1)} and replica ${b}` : `replicas ${a} and ${b}`;
    const isCut = wireOf(frame, a, b)?.cut || wireOf(frame, b, a)?.cut;
    return html`<h2>Link between ${ends}</h2>
      ${
        isClient
          ? nothing
          : html`<div class="row">
              <button @click=${() => this.app.hand.act(`cut.${a}-${b}`)}>Cut both ways</button>
              ${isCut ? html`<button @click=${() => this.app.hand.act(`join.${a}-${b}`)}>Reconnect both ways</button>` : nothing}
            </div>`
      }
      ${this.#direction(a, b)} ${this.#direction(b, a)}`;
  }

  /**
   * @param {string} from
   * @param {string} to
   */
  #direction(from, to) {
    const { frame } = this.state.run;
    const wire = frame ? wireOf(frame, from, to) : undefined;
    if (!wire) return nothing;
    const name = `${from}to${to}`;
    const way = `${nodeLabel(from)} to ${nodeLabel(to)}`;
    const isReplica = !from.startsWith("c") && !to.startsWith("c");
    const kinds = isReplica ? REPLICA_KINDS : from.startsWith("c") ? CLIENT_KINDS.up : CLIENT_KINDS.down;
    const words = wireWords(wire).replace(`${way} `, "");
    const { hand } = this.app;
    return html`<section aria-label="From ${way}">
      <h3>${nodeLabel(from)} → ${nodeLabel(to)}</h3>
      <p class="state num">${words === "" ? "healthy" : words}; ${wire.in_flight} in flight</p>
      <div class="row">
        ${
          isReplica
            ? wire.cut
              ? html`<button @click=${() => hand.act(`join.${from}-${to}`)}>Reconnect ${way}</button>`
              : html`<button @click=${() => hand.act(`mute.${from}-${to}`)}>Cut ${way}</button>`
            : nothing
        }
        <button @click=${() => hand.act(`release.${name}`)} ?disabled=${wire.held_kinds.length === 0}>Release held</button>
        <button @click=${() => hand.act(`clog.${name}.1`)} ?disabled=${!wire.clogged}>Unclog</button>
      </div>
      ${this.#number(`Clog ${way}`, "clog", `ticks (0: until healed)`, 200, (ticks) => hand.act(`clog.${name}.${ticks}`))}
      ${this.#number(`Delay ${way}`, "delay", `extra ticks`, 20, (ticks) => hand.act(`delay.${name}.${ticks}`))}
      <fieldset>
        <legend><vsr-term word="filter">Filter</vsr-term> ${way}: drop these message types</legend>
        <div class="kinds">
          ${kinds.map(
            (kind) =>
              html`<label class="check small"
                ><input type="checkbox" .checked=${wire.filtered.includes(kind)} @change=${(/** @type {Event} */ event) => this.#filter(wire, kind, event)} />${kind}</label
              >`,
          )}
        </div>
      </fieldset>
      <div class="row">
        <label class="small soft" for="hold-${name}"><vsr-term word="hold">Hold</vsr-term> ${way}</label>
        <select id="hold-${name}" @change=${(/** @type {Event} */ event) => this.#hold(name, event)}>
          <option value="">message type…</option>
          ${kinds.map((kind) => html`<option value=${kind}>${kind}</option>`)}
        </select>
      </div>
    </section>`;
  }

  /**
   * @param {string} label
   * @param {string} id
   * @param {string} unit
   * @param {number} value
   * @param {(ticks: number) => void} work
   */
  #number(label, id, unit, value, work) {
    return html`<form
      class="row"
      @submit=${(/** @type {SubmitEvent} */ event) => {
        event.preventDefault();
        const form = /** @type {HTMLFormElement} */ (event.currentTarget);
        const field = /** @type {HTMLInputElement} */ (form.elements.namedItem(id));
        work(Number(field.value));
      }}
    >
      <button>${label}</button>
      <input name=${id} type="number" min="0" max="1000000" .defaultValue=${String(value)} aria-label="${label}, ${unit}" />
      <span class="small soft">${unit}</span>
    </form>`;
  }

  /**
   * @param {Wire} wire
   * @param {string} kind
   * @param {Event} event
   */
  #filter(wire, kind, event) {
    const isOn = /** @type {HTMLInputElement} */ (event.target).checked;
    const kinds = isOn ? [...wire.filtered, kind] : wire.filtered.filter((other) => other !== kind);
    void this.app.hand.act(`filter.${wire.from}to${wire.to}.${kinds.length === 0 ? "none" : kinds.join("-")}`);
  }

  /**
   * @param {string} name
   * @param {Event} event
   */
  #hold(name, event) {
    const select = /** @type {HTMLSelectElement} */ (event.target);
    if (select.value !== "") void this.app.hand.act(`hold.${name}.${select.value}`);
    select.value = "";
  }
}

customElements.define("vsr-wire", WirePanel);
