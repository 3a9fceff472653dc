/** The slowest requests of a run, each with a breakdown of its latency. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { durationText } from "../../pure/format.js";
import { groupNameOf } from "../../pure/groups.js";
import { phasesText } from "../../pure/analysis/latency.js";
import { Panel, shared } from "../panel.js";

/** @typedef {import("../../pure/types.js").SlowReply} SlowReply */

/** Waits this long before loading older events, so that scrubbing stays fast. */
const LOAD_DELAY_MS = 60;

export class Slowest extends Panel {
  /** @override */
  static properties = { ...Panel.properties, replies: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      h2 {
        font-size: 15.5px;
      }
      ul {
        margin: 0;
        padding: 0;
        font-size: 14px;
      }
      li {
        display: flex;
        flex-wrap: wrap;
        align-items: baseline;
        padding: 2px 0;
        border-top: 1px solid var(--rule);
      }
      button {
        min-width: 210px;
        text-align: left;
      }
      li span {
        flex: 1 1 300px;
      }
    `,
  ];

  /** Cached, so that a breakdown stays available after its events are unloaded. @type {Map<string, string>} */
  #known = new Map();
  #needsEvents = false;
  #timer = 0;

  constructor() {
    super();
    /** @type {SlowReply[]} */
    this.replies = [];
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ playback: { isPlaying }, run: { rowsVersion } }) {
    return [isPlaying || rowsVersion];
  }

  /** @override */
  render() {
    this.#needsEvents = false;
    const rows = this.replies.map((reply) => {
      const { tick, client, op, waited_ticks: latency } = reply;
      return html`<li>
        <button class="link num" @click=${() => this.#show(reply)}><b>${durationText(latency)}</b>: C${client}, ${op === null ? "" : `op ${op}, `}tick ${tick}</button>
        <span class="soft">${this.#explain(reply)}</span>
      </li>`;
    });
    return html`<h2>Slowest requests</h2>${rows.length === 0 ? html`<p class="soft">No request has completed yet.</p>` : html`<ul>${rows}</ul>`}`;
  }

  /** @override */
  updated() {
    clearTimeout(this.#timer);
    if (this.#needsEvents) this.#timer = setTimeout(() => this.isConnected && this.app.now.readBack(), LOAD_DELAY_MS);
  }

  /** @param {SlowReply} reply */
  #explain({ tick, client, op, waited_ticks: latency }) {
    if (op === null) return "Answered by the primary without a log entry.";
    const { rows, branch, shown } = this.state.run;
    const { isPlaying } = this.state.playback;
    const key = [branch, tick, client, op].join();
    if (!this.#known.has(key)) {
      const event = rows.findLast((row) => row.tick === tick && row.client === client && row.op === op && row.waited_ticks === latency);
      const breakdown = event && this.app.now.latencyBreakdown(event.number);
      if (breakdown) this.#known.set(key, `${phasesText(breakdown)}.`);
    }
    if (this.#known.has(key)) return this.#known.get(key);
    const isLoaded = tick <= shown.tick && (rows[0]?.tick ?? Infinity) < tick - latency;
    this.#needsEvents ||= !isLoaded && !isPlaying && tick <= shown.tick;
    return isLoaded && tick === shown.tick ? nothing : "Select it to see where the time went.";
  }

  /** @param {SlowReply} reply */
  async #show({ tick, op, group }) {
    const { now, store, time } = this.app;
    now.showGroup(groupNameOf(this.state.run.frame?.groups ?? [], group));
    if (!isEmbed) store.route.showView("messages");
    await time.seek({ tick, step: 0 });
    // Wait a frame: the layout change triggers a `pointerleave`, which would clear the highlight.
    requestAnimationFrame(() => store.selection.light(op));
  }
}

customElements.define("vsr-slowest", Slowest);
