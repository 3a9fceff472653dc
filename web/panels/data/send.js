/** A text box that sends the visitor's message through a client, and a button that reads the messages back. */

import { css, html, nothing } from "lit";
import { sendAction } from "../../pure/data.js";
import { challengeOf, lessonOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** In a lesson each client has its own, so that their writes can be told apart. */
const DEFAULT_TEXTS = ["hello", "world", "again"];

export class Send extends Panel {
  /** @override */
  static properties = { ...Panel.properties, client: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      form {
        display: flex;
        gap: 6px;
      }
      input {
        flex: auto;
        width: var(--field-width, 130px);
        min-width: 0;
        user-select: text;
        -webkit-user-select: text;
      }
      select,
      button {
        flex: none;
      }
      p {
        /* Wraps within the form instead of widening it. */
        contain: inline-size;
        background: var(--sheet);
      }
      @media (pointer: coarse) {
        input {
          /* iOS zooms the page for smaller text. */
          font-size: 16px;
        }
      }
    `,
  ];

  #text = "";
  #chosenClient = 0;

  constructor() {
    super();
    /** The sender. If null, it is the visitor's own client, or else they choose one. @type {number | null} */
    this.client = null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame?.client_count, state.run.frame?.own_client, challengeOf(state)];
  }

  get #fixedClient() {
    return this.client ?? this.state.run.frame?.own_client ?? null;
  }

  get #client() {
    if (this.#fixedClient !== null) return this.#fixedClient;
    return this.#chosenClient < (this.state.run.frame?.client_count ?? 0) ? this.#chosenClient : 0;
  }

  get #defaultText() {
    return DEFAULT_TEXTS[lessonOf(this.state) ? this.#client % DEFAULT_TEXTS.length : 0];
  }

  get #error() {
    const bytes = new TextEncoder().encode(this.#text).length;
    const limit = this.state.run.frame?.data.message_bytes_max ?? 0;
    return bytes > limit ? `Message too long: ${bytes} bytes. The limit is ${limit}.` : "";
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const [canSend, canRead] = ["send", "read"].map((tool) => challengeOf(this.state)?.tools.includes(tool) ?? true);
    if (!frame?.client_count || !(canSend || canRead)) return nothing;
    // The own client reads from its card, or from its write's.
    const hasRead = canRead && !(canSend && this.client === null && frame.own_client !== null);
    const error = this.#error;
    const clients = frame.clients.map(({ id }) => html`<option value=${id} .selected=${id === this.#client}>C${id}</option>`);
    return html`<form @submit=${this.#send}>
        ${clients.length > 1 && this.#fixedClient === null ? html`<select aria-label="Send from" @change=${this.#choose}>${clients}</select>` : nothing}
        <input
          type="text"
          ?hidden=${!canSend}
          dir="auto"
          aria-label="Message"
          aria-invalid=${error !== ""}
          title="Any text, up to ${frame.data.message_bytes_max} bytes"
          placeholder=${this.#defaultText}
          autocomplete="off"
          enterkeyhint="send"
          .value=${this.#text}
          @input=${this.#type}
        />
        <button ?hidden=${!canSend} title="Write this message to the replicated log">Send</button>
        <button type="button" ?hidden=${!hasRead} title="Read your messages back from the cluster" @click=${() => actInTopic(this.app, `read-back.c${this.#client}`)}>Read</button>
      </form>
      ${error ? html`<p class="small" role="alert">${error}</p>` : nothing}`;
  }

  /** @param {Event} event */
  #type(event) {
    this.#text = /** @type {HTMLInputElement} */ (event.target).value;
    this.requestUpdate();
  }

  /** @param {Event} event */
  #choose(event) {
    this.#chosenClient = Number(/** @type {HTMLSelectElement} */ (event.target).value);
    this.requestUpdate();
  }

  /** @param {Event} event */
  async #send(event) {
    event.preventDefault();
    if (this.#error) return;
    const text = this.#text;
    const { branches } = this.state.run;
    await actInTopic(this.app, sendAction(this.#client, text.trim() === "" ? this.#defaultText : text));
    // A rejected action changes no branch, and the text stays for another try.
    if (this.state.run.branches !== branches && this.#text === text) this.#text = "";
    this.requestUpdate();
  }
}

/**
 * Performs an action in the topic partition on screen. The metadata group holds no messages, so from there it switches to the first one.
 * @param {import("../panel.js").App} app
 * @param {string} action
 */
export function actInTopic({ store, now, commands }, action) {
  const { group = "g0", groups = [] } = store.state.run.frame ?? {};
  if (group === "meta" && groups.length > 1) now.showGroup("g0");
  return commands.act(group === "meta" || group === "g0" ? action : `${action}.${group}`);
}

customElements.define("vsr-send", Send);
