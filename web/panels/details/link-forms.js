/** The faults of one direction of a link that take an argument: a timed clog, a delay, a filter and a hold. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { TICK_MS } from "../../pure/format.js";
import { CLIENT_KINDS, REPLICA_KINDS } from "../../pure/message-kinds.js";
import { isClient, nodeLabel } from "../../pure/stage/sides.js";

/** @import { Wire } from "../../pure/types.js" */
/** @import { DetailsCard } from "./card.js" */
/** @typedef {(argument: string | number) => void} Inject */

/** @param {DetailsCard} card @param {Wire} wire */
export function directionForm(card, wire) {
  const { commands } = card.app;
  const link = `${wire.from}to${wire.to}`;
  const way = `${nodeLabel(wire.from)} to ${nodeLabel(wire.to)}`;
  /** @param {string} verb @param {(inject: Inject) => unknown} render */
  const offer = (verb, render) => (card.allows(verb) ? render((argument) => commands.act(`${verb}.${link}.${argument}`)) : nothing);
  return html`<section class="direction" aria-label="From ${way}">
    <h3>From ${way}</h3>
    ${offer("clog", (inject) => durationForm(`Clog ${way}`, "s (0: until healed)", "2", inject))}
    ${offer("delay", (inject) => durationForm(`Delay ${way}`, "s", "0.2", inject))}
    ${offer("filter", (inject) => filterForm(wire, inject))}
    ${offer("hold", (inject) => holdForm(wire, way, inject, () => commands.act(`release.${link}`)))}
  </section>`;
}

/** @param {Wire} wire */
function messageKinds({ from, to }) {
  if (isClient(from)) return CLIENT_KINDS.up;
  return isClient(to) ? CLIENT_KINDS.down : REPLICA_KINDS;
}

/** @param {string} label @param {string} unit @param {string} seconds @param {Inject} inject */
function durationForm(label, unit, seconds, inject) {
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const values = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
    inject(Math.round((Number(values.get("seconds")) * 1000) / TICK_MS));
  };
  return html`<form class="row" @submit=${submit}>
    <button>${label}</button>
    <input name="seconds" type="number" required min="0" max="10000" step="0.01" value=${seconds}
      aria-label="${label}, seconds" />
    <span class="small soft">${unit}</span>
  </form>`;
}

/** @param {Wire} wire @param {Inject} inject */
function filterForm(wire, inject) {
  const checkbox = (/** @type {string} */ kind) => {
    const isDropped = wire.filtered.includes(kind);
    const toggled = isDropped ? wire.filtered.filter((other) => other !== kind) : [...wire.filtered, kind];
    return html`<label class="check small">
      <input type="checkbox" .checked=${live(isDropped)} @change=${() => inject(toggled.join("-") || "none")} />${kind}
    </label>`;
  };
  return html`<fieldset><legend>Filter: drop these message types</legend>${messageKinds(wire).map(checkbox)}</fieldset>`;
}

/** @param {Wire} wire @param {string} way @param {Inject} inject @param {() => void} release */
function holdForm(wire, way, inject, release) {
  const hold = (/** @type {Event} */ event) => {
    const select = /** @type {HTMLSelectElement} */ (event.target);
    if (select.value !== "") inject(select.value);
    select.value = "";
  };
  return html`<div class="row">
    <select aria-label="Hold ${way}" @change=${hold}>
      <option value="">Hold a message type…</option>
      ${messageKinds(wire).map((kind) => html`<option>${kind}</option>`)}
    </select>
    <button ?disabled=${wire.held_kinds.length === 0} @click=${release}>Release held</button>
  </div>`;
}

export const formStyles = css`
  .direction {
    display: grid;
    gap: 6px;
    padding-top: 8px;
    border-top: 1px solid var(--rule);
    font-size: 14px;
  }
  fieldset {
    display: grid;
    grid-template-columns: 1fr 1fr;
    margin: 0;
    padding: 0;
    border: 0;
  }
  legend {
    padding: 0;
  }
  input[type="number"] {
    width: 64px;
  }
`;
