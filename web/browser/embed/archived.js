/**
 * Plays an embed that is pinned to an earlier engine epoch. That epoch's own `embed.html` runs in a nested frame, and messages are relayed
 * between it and the host page. Archived builds never change, so only their public message API is used.
 */

import { EMBED_PAGE } from "../site.js";
import { actsOf, actsUpTo, mergeLink, valueIn } from "../../pure/link.js";
import { readReport, written } from "../../pure/messages.js";
import { forwardKeys } from "./keys.js";
import { report } from "./parent.js";

/** @typedef {import("../../pure/messages.js").Command} Command */

/** The first epoch that has an embed page. Its embed has no `act` command. */
export const FIRST_EMBED_EPOCH = 2;

/** The frame of an archived build, covering this page. */
export class ArchivedEmbed {
  #frame = document.createElement("iframe");
  /** Commands sent before the frame was listening. @type {Command[] | null} */
  #pending = [];
  #listening = new AbortController();
  #isFirstEpoch;
  #link;
  #tick;
  #isPlaying = false;

  /**
   * @param {string} site the URL of the archived build
   * @param {string} link
   * @param {URLSearchParams} query
   */
  constructor(site, link, query) {
    this.#link = link;
    this.#tick = Number.parseInt(valueIn(link, "at") ?? "0", 10);
    this.#isFirstEpoch = Number(valueIn(link, "epoch")) === FIRST_EMBED_EPOCH;
    window.addEventListener("message", (event) => this.#receive(event), { signal: this.#listening.signal });
    this.#frame.title = document.title;
    this.#frame.allow = "clipboard-write";
    this.#frame.style.cssText = "position: fixed; inset: 0; width: 100%; height: 100%; border: 0";
    this.#frame.src = `${site}${EMBED_PAGE}?${query}#${link}`;
    document.body.append(this.#frame);
    // Without a command, the nested embed would show its own poster and wait for a second click.
    this.send({ type: "load", run: link });
  }

  /** @param {Command} command */
  send(command) {
    if (command.type === "seek") this.#tick = Number(command.tick);
    if (["play", "pause", "seek"].includes(command.type)) this.#isPlaying = command.type === "play";
    if (command.type === "visible") this.#frame.hidden = !command.isVisible;
    else if (command.type === "act" && this.#isFirstEpoch) this.#reloadWith(command.action);
    else if (this.#pending) this.#pending.push(command);
    else this.#frame.contentWindow?.postMessage(written(command), "*");
  }

  close() {
    this.#listening.abort();
    this.#frame.remove();
  }

  /** Runs are deterministic, so replaying with one more action is the same as performing it live. @param {string} action */
  #reloadWith(action) {
    const earlier = actsUpTo(actsOf(this.#link), this.#tick);
    this.#tick += 1;
    this.#link = mergeLink(this.#link, { act: [...earlier, `${this.#tick}.${action}`].join("_"), at: this.#tick, hash: null });
    this.send({ type: "load", run: this.#link });
    if (this.#isPlaying) this.send({ type: "play" });
  }

  /** @param {MessageEvent} event */
  #receive({ source, data }) {
    const message = source === this.#frame.contentWindow ? readReport(data) : null;
    if (message?.type === "ready") {
      const pending = this.#pending ?? [];
      this.#pending = null;
      for (const command of pending) this.#frame.contentWindow?.postMessage(written(command), "*");
      const view = this.#frame.contentDocument?.defaultView;
      if (view) forwardKeys(view);
    } else if (message?.type === "key") {
      // `forwardKeys` already listens inside the frame. Relay the old build's key reports only if a sandbox prevents that.
      if (!this.#frame.contentDocument) report(message);
    } else if (message?.type === "status") {
      this.#tick = message.status.tick;
      this.#isPlaying = message.status.isPlaying;
      report({ ...message, link: message.link ?? mergeLink(this.#link, { at: this.#tick, hash: null }) });
    } else if (message) {
      if (message.type === "state") this.#link = message.link;
      report(message);
    }
  }
}
