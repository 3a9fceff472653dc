/**
 * Plays an embed that is pinned to an earlier epoch. That epoch's own `embed.html` runs in a nested frame, and messages are
 * relayed between it and the host page. Archived builds never change, so only their public message API is used.
 */

import { readReport, written } from "../pure/messages.js";

/** Epoch 1 had no embed page. */
export const FIRST_EMBED_EPOCH = 2;

/** The frame of an archived build, covering this page. */
export class ArchivedEmbed {
  #frame = document.createElement("iframe");
  /** Commands sent before the frame was listening. @type {import("../pure/messages.js").Command[] | null} */
  #pending = [];
  #listening = new AbortController();

  /**
   * @param {string} site the URL of the archived build
   * @param {string} link
   * @param {URLSearchParams} query
   * @param {(report: import("../pure/messages.js").Report) => void} relay
   */
  constructor(site, link, query, relay) {
    const receive = (/** @type {MessageEvent} */ { source, data }) => {
      const report = source === this.#frame.contentWindow ? readReport(data) : null;
      if (report?.type === "ready") {
        const pending = this.#pending ?? [];
        this.#pending = null;
        for (const command of pending) this.send(command);
      } else if (report) relay(report);
    };
    window.addEventListener("message", receive, { signal: this.#listening.signal });
    this.#frame.id = "archived";
    this.#frame.title = document.title;
    this.#frame.allow = "clipboard-write";
    this.#frame.src = `${site}embed.html?${query}#${link}`;
    document.body.append(this.#frame);
    // Without a command it would wait for a second press on its own poster.
    this.send({ type: "load", run: link });
  }

  /** @param {import("../pure/messages.js").Command} command */
  send(command) {
    if (this.#pending) this.#pending.push(command);
    else this.#frame.contentWindow?.postMessage(written(command), "*");
  }

  close() {
    this.#listening.abort();
    this.#frame.remove();
  }
}
