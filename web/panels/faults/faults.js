/** More…: one searchable list of faults. A fault then asks for its target, unless a replica is selected. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { byTopic } from "../../pure/filter.js";
import { clockText, diskText, isClockOff } from "../../pure/replica-state.js";
import { rowsOf } from "../../pure/settings/rows.js";
import { searchRows } from "../../pure/settings/search.js";
import { shared } from "../panel.js";
import { catalogStyles, otherMatches, searchBox, takePassedQuery } from "../settings/catalog-panel.js";
import { FaultPanel } from "../stage/controls.js";
import { ARGUMENTS } from "./arguments.js";
import { faultsOf } from "./fault-list.js";

/** @import { Replica, ToolText } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */
/** @import { Fault } from "./fault-list.js" */

const styles = css`
  h3 {
    margin: 0 0 2px;
    color: var(--soft);
    font: 600 13px var(--sans);
  }
  li {
    border-top: 1px solid var(--rule);
  }
  /* The hint lies over the button: the whole row can be pressed, but only the label names it. */
  .choice {
    display: grid;
    margin: 0 -8px;
    line-height: 1.25;
    & > * {
      position: relative;
      grid-area: 1 / 1;
    }
  }
  .hint {
    padding: calc(6px + 1lh) 25px 6px 9px;
    pointer-events: none;
    & span {
      display: block;
    }
  }
  button.fault {
    display: grid;
    padding: 5px 24px 5px 8px;
    color: var(--ink);
    line-height: inherit;
    text-align: left;
    outline-offset: -2px;
    & b {
      align-self: start;
    }
  }
  .fault[aria-disabled="false"]::after {
    content: "›" / "";
    position: absolute;
    right: 10px;
    align-self: center;
    color: var(--soft);
    font-size: 20px;
  }
  .fault[aria-disabled="true"] {
    color: var(--soft);
    cursor: default;
  }
  .fault[aria-disabled="true"] b {
    font-weight: 400;
  }
  b {
    font-weight: 600;
  }
  .fields {
    padding: 0 1px 8px;
  }
  .fields input {
    width: 68px;
  }
  .target {
    margin-top: 6px;
  }
  .target span {
    flex: 1;
  }
`;

export class Faults extends FaultPanel {
  /** @override */
  static styles = [shared, catalogStyles, styles];

  query = takePassedQuery();

  /** @override */
  get restMs() {
    return 250;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, selection, story }) {
    return [run.frame, selection.target, story.caption];
  }

  get #selected() {
    const { target } = this.state.selection;
    return target.kind === "replicas" && target.ids.length === 1 ? this.state.run.frame?.replicas[target.ids[0]] : undefined;
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const allowed = faultsOf(this.app, frame).filter(({ control }) => this.allows(control));
    const faults = searchRows(allowed, this.query);
    const catalog = this.query && this.allows("set") && this.app.now.catalog();
    const settings = catalog ? searchRows(rowsOf({ frame, settings: catalog.settings }), this.query) : [];
    const list = (/** @type {Fault[]} */ group) =>
      html`<ul>${repeat(
        group,
        ({ key }) => key,
        (fault) => this.#row(fault),
      )}</ul>`;
    const sections = this.query
      ? html`<section>${list(faults)}</section>`
      : byTopic(faults).map(([topic, group]) => html`<section><h3>${topic}</h3>${list(group)}</section>`);
    return html`${searchBox(this, "Search faults", faults.length + settings.length > 0, this.#selected && this.#target(this.#selected))} ${sections}
      ${otherMatches(this, "settings", settings)}`;
  }

  /** @param {Replica} replica */
  #target(replica) {
    const clock = isClockOff(replica) ? ` Clock: ${clockText(replica)}.` : "";
    return html`<p class="row small target">
      <span><b>Target: R${replica.id}.</b> Disk: ${diskText(replica)}.${clock}</span>
      <button class="link" @click=${() => this.app.store.selection.clear()}>Clear target</button>
    </p>`;
  }

  /** @param {ToolText} tool @returns {import("../../pure/stage/tools.js").ReplicaFault} */
  #replicaFault(tool) {
    return { ...tool, crashesFirst: tool.name === "wipe" && this.allows("crash"), hasArguments: tool.name in ARGUMENTS };
  }

  /** @param {Fault} fault */
  #row(fault) {
    const { key, tool, hint } = fault;
    const replica = tool?.needs === "link" ? undefined : this.#selected;
    const use = tool && replica && this.app.tools.useOf(this.#replicaFault(tool), replica.id);
    const label = use?.label ?? fault.label;
    const isOff = use?.acts.length === 0;
    const fields = tool && ARGUMENTS[tool.name]?.fields;
    const hintId = key.replace(/\W/g, "-");
    const submit = (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      if (!tool) fault.run?.();
      else if (!isOff) this.#use(tool, replica, /** @type {HTMLFormElement} */ (event.currentTarget));
    };
    return html`<li><form @submit=${submit}>
      <div class="choice">
        <button class="quiet fault" aria-describedby=${hintId} aria-disabled=${isOff}><b>${label}</b></button>
        <div class="hint"><span class="soft small" id=${hintId}>${hint}. ${use?.note ? `R${replica?.id}: ${use.note}.` : nothing}</span></div>
      </div>
      ${fields ? html`<div class="row small fields" role="group" aria-label=${fault.label}>${fields}</div>` : nothing}
    </form></li>`;
  }

  /** @param {ToolText} tool @param {Replica | undefined} replica @param {HTMLFormElement} form */
  #use(tool, replica, form) {
    const { tools, store } = this.app;
    const values = new FormData(form);
    const action = ARGUMENTS[tool.name]?.action((name) => String(values.get(name))) ?? tool.action;
    const fault = this.#replicaFault({ ...tool, action });
    if (replica) void tools.inject(fault, replica.id);
    else if (form.querySelector(":focus-visible")) {
      // The focus first returns to More…, from where the stage takes it to a target and back.
      store.route.closePanel();
      setTimeout(() => tools.arm(tool.name, fault));
    } else tools.arm(tool.name, fault);
  }
}

customElements.define("vsr-faults", Faults);
