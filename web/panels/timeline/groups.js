/**
 * Which group the page shows: metadata, or one of the partitions, as tabs. Hidden where there is one group alone, during a story that
 * has no `Group:` line, and in the overview of the only topic partition.
 * Selecting a group does not affect the run: every group keeps running.
 */

import { css, html, nothing } from "lit";
import { groupText } from "../../pure/groups.js";
import { shortViewText, viewText } from "../../pure/views.js";
import { showsGroups } from "../../state/store.js";
import "../controls/strip.js";
import { hueOf, shared, Panel } from "../panel.js";

/** Tabs above the stage. */
export class Groups extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      [role="tab"] {
        display: inline-flex;
        gap: 8px;
        align-items: center;
        border-color: transparent;
        background: none;
        color: var(--soft);
        flex: none;
        min-height: 26px;
        padding: 0 9px;
        font-size: 13px;
      }
      [role="tab"]:hover {
        color: var(--ink);
      }
      [role="tab"][aria-selected="true"] {
        color: var(--ink);
        background: var(--wash);
        font-weight: 600;
      }
      small {
        font: 400 13px/1 var(--sans);
        color: var(--h);
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    const { frame } = state.run;
    return [showsGroups(state), frame?.group, frame?.groups.map(({ name, view, primary, commit_max: commit }) => `${name} ${view} ${primary} ${commit}`).join()];
  }

  /** @override */
  render() {
    const groups = this.state.run.frame?.groups ?? [];
    const shown = this.state.run.frame?.group;
    if (!showsGroups(this.state)) return nothing;
    return html`<nav aria-label="Groups">
      <vsr-strip role="tablist" aria-label="Shown group" @keydown=${this.#keyed}>
        ${groups.map(
          (group) => html`<button
            role="tab"
            id="group-${group.name}"
            class=${hueOf(group.view)}
            aria-selected=${group.name === shown}
            tabindex=${group.name === shown ? 0 : -1}
            title=${titleOf(group)}
            @click=${() => this.app.now.showGroup(group.name)}
          >
            ${group.name === "meta" ? "" : "topic "}${groupText(group.name)} <small class="num">view ${shortViewText(group.view)}</small>
          </button>`,
        )}
      </vsr-strip>
    </nav>`;
  }

  /** @type {Element | null} */
  #revealed = null;

  /** @override */
  updated() {
    const tab = this.renderRoot.querySelector('[aria-selected="true"]');
    if (tab === this.#revealed) return;
    this.#revealed = tab;
    const strip = /** @type {import("../controls/strip.js").Strip | null} */ (this.renderRoot.querySelector("vsr-strip"));
    if (tab) void strip?.updateComplete.then(() => strip.reveal(tab));
  }

  /** @param {KeyboardEvent} event */
  #keyed(event) {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const groups = this.state.run.frame?.groups ?? [];
    if (step === undefined || event.shiftKey || groups.length === 0) return;
    event.preventDefault();
    event.stopPropagation();
    const index = groups.findIndex(({ name }) => name === this.state.run.frame?.group);
    const next = groups[(index + step + groups.length) % groups.length];
    if (!next) return;
    this.app.now.showGroup(next.name);
    void this.updateComplete.then(() => /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(`#group-${next.name}`))?.focus());
  }
}

/**
 * @param {import("../../pure/types.js").GroupSummary} group
 * @returns {string}
 */
function titleOf({ primary, view, commit_max: commit, head, shard }) {
  const leads = primary === null ? "no primary" : `R${primary} is primary in view ${viewText(view)}`;
  return `Replication group: ${leads}; ${commit} of ${head} ops committed; shard ${shard}`;
}

customElements.define("vsr-groups", Groups);
