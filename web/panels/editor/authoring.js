/** The buttons that open the story editor. */

import { css, html, nothing } from "lit";
import { hasStoredDrafts } from "../../state/editor/draft-keys.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** Whether to offer the Drafts button. Once the editor has been opened, there may be drafts that exist only in memory. */
export function hasUsedEditor() {
  return customElements.get("vsr-editor") !== undefined || hasStoredDrafts();
}

export class Authoring extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .row {
        gap: 5px;
        font-size: 13.5px;
      }
      button {
        padding-inline: 8px;
      }
    `,
  ];

  listsDrafts = true;

  /** @override @param {Readonly<import("../panel.js").State>} state */
  watched(state) {
    return [branchOf(state)?.telling, state.route.editor];
  }

  /** @override */
  render() {
    const hasDrafts = this.listsDrafts && hasUsedEditor();
    return html`<div class="row">
      <button @click=${() => this.#open("run")}>Make a story from this run</button>
      ${branchOf(this.state)?.telling ? html`<button @click=${() => this.#open("story")}>Edit this story</button>` : nothing}
      ${hasDrafts ? html`<button @click=${() => this.#open("drafts")}>Drafts</button>` : nothing}
    </div>`;
  }

  /** @override */
  focus() {
    void this.updateComplete.then(() => this.renderRoot.querySelector("button")?.focus({ preventScroll: true }));
  }

  /** @param {"run" | "story" | "drafts"} kind */
  #open(kind) {
    const branch = branchOf(this.state);
    if (branch) this.app.store.route.openEditor({ kind, branch });
  }
}

customElements.define("vsr-authoring", Authoring);
