/** Views whose code is downloaded when they are first rendered. */

import { html } from "lit";
import { AsyncDirective, directive } from "lit/async-directive.js";
import { reloadPage } from "../browser/address.js";
import { rendering } from "../browser/translation.js";
import { failureListeners, onDemand } from "../pure/on-demand.js";

/**
 * Call it once, at module level: `const legend = lazy("the legend", () => import("./legend.js"))`. In a template,
 * `legend(content)` shows a loading state, then the content or an error with Retry and Reload buttons.
 * @param {string} name
 * @param {() => Promise<unknown>} load imports the module that defines the content's elements
 * @returns {((content: unknown) => unknown) & { preload: () => Promise<void> }}
 */
export function lazy(name, load) {
  let isLoaded = false;
  const loading = html`<p class="lazy" aria-busy="true">Loading ${name}…</p>`;

  /** Every use that shows a failure, since one retry serves them all. @type {Set<() => void>} */
  const waiting = new Set();
  const preload = async () => {
    await onDemand(name, load);
    isLoaded = true;
    for (const show of waiting) show();
    waiting.clear();
  };

  const view = directive(
    class extends AsyncDirective {
      /** @type {unknown} */
      #content;
      /** @type {unknown} */
      #placeholder;

      /** @param {unknown} content */
      render(content) {
        this.#content = content;
        if (isLoaded) return content;
        if (!this.#placeholder) void this.#load();
        return this.#placeholder;
      }

      async #load() {
        this.#placeholder = loading;
        try {
          await preload();
        } catch (error) {
          waiting.add(() => this.#show());
          this.#placeholder = html`<p class="lazy" role="alert">${loadFailure(error, this.#retry)}</p>`;
        }
        this.#show();
      }

      #retry = () => {
        void this.#load();
        this.#show();
      };

      #show() {
        if (this.isConnected) rendering(() => this.setValue(isLoaded ? this.#content : this.#placeholder));
      }

      /** @override */
      reconnected() {
        this.#show();
      }
    },
  );
  return Object.assign(view, { preload });
}

/**
 * Offers Reload as well as Retry, since a retry cannot help if a nested import failed or the site was updated. A reload keeps the run.
 * @param {unknown} error from `onDemand`
 * @param {() => void} retry
 */
export function loadFailure(error, retry) {
  const { message } = /** @type {Error} */ (error);
  for (const listener of failureListeners) listener(message);
  return html`${message} <button @click=${retry}>Retry</button> <button @click=${reloadPage}>Reload</button>`;
}
