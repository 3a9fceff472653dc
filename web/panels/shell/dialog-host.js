/** Downloads each dialog when it is first opened. It then stays in the DOM, so that closing it restores the focus. */

import { css, html, nothing } from "lit";
import { onDemand } from "../../pure/on-demand.js";
import { loadFailure } from "../lazy.js";
import { Panel, shared } from "../panel.js";

/** @typedef {{ name: string, load: () => Promise<unknown>, render: (app: import("../panel.js").App) => unknown }} LazyDialog */

/** @type {Record<string, LazyDialog>} */
const DIALOGS = {
  keys: { name: "the keyboard shortcuts", load: () => import("./help-dialog.js"), render: (app) => html`<vsr-help-dialog .app=${app}></vsr-help-dialog>` },
  share: { name: "the Share dialog", load: () => import("../share/share-dialog.js"), render: (app) => html`<vsr-share-dialog .app=${app}></vsr-share-dialog>` },
  members: {
    name: "the Change members dialog",
    load: () => import("../stage/members-dialog.js"),
    render: (app) => html`<vsr-members-dialog .app=${app}></vsr-members-dialog>`,
  },
};

export class DialogHost extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .lazy {
        position: fixed;
        z-index: 10;
        top: 50%;
        left: 50%;
        translate: -50% -50%;
        border-radius: 12px;
        background: var(--sheet);
        box-shadow: var(--shadow);
      }
    `,
  ];

  /** @type {Set<LazyDialog>} */
  #loaded = new Set();
  /** @type {{ id: NonNullable<import("../../state/store.js").State["route"]["dialog"]>, error: unknown } | null} */
  #failure = null;

  /** The dialog that should be open but is still downloading. */
  get #pending() {
    const dialog = DIALOGS[this.state.route.dialog ?? ""];
    return dialog && !this.#loaded.has(dialog) ? dialog : null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.route.dialog];
  }

  /** @override */
  render() {
    const pending = this.#pending;
    if (this.state.route.dialog) this.#failure = null;
    const failure = this.#failure;
    const dismiss = () => {
      this.#failure = null;
      this.requestUpdate();
    };
    return html`${[...this.#loaded].map((dialog) => dialog.render(this.app))}
    ${pending ? html`<p class="lazy" aria-busy="true">Loading ${pending.name}…</p>` : nothing}
    ${failure ? html`<p class="lazy" role="alert">${loadFailure(failure.error, () => this.app.store.route.showDialog(failure.id))} <button @click=${dismiss}>Close</button></p>` : nothing}`;
  }

  /** @override */
  async updated() {
    const dialog = this.#pending;
    if (!dialog) return;
    const { store } = this.app;
    const cancel = (/** @type {KeyboardEvent} */ { key }) => key === "Escape" && store.route.showDialog(null);
    window.addEventListener("keydown", cancel);
    try {
      await onDemand(dialog.name, dialog.load);
      this.#loaded.add(dialog);
      this.requestUpdate();
    } catch (error) {
      const id = this.state.route.dialog;
      if (this.#pending !== dialog || !id) return;
      store.route.showDialog(null);
      this.#failure = { id, error };
      this.requestUpdate();
    } finally {
      window.removeEventListener("keydown", cancel);
    }
  }
}

customElements.define("vsr-dialog-host", DialogHost);
