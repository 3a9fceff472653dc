/** Lists the user's writes with their state, and the result of the last read. It takes no space while empty. */

import { css, html, nothing } from "lit";
import { clockText } from "../../pure/format.js";
import { short, upright } from "../controls/sizes.js";
import { figure, Panel, shared } from "../panel.js";

const STATES = {
  pending: { sign: "…", help: "The client has no reply yet" },
  acknowledged: { sign: "✓", help: "The client has the reply" },
  lost: { sign: "✕", help: "The client had the reply, but the log went on without this write" },
  unknown: { sign: "?", help: "The client lost its session, so this write may or may not have taken effect" },
};

export class Writes extends Panel {
  /** @override */
  static properties = { ...Panel.properties, only: { type: String } };

  /** @override */
  static styles = [
    shared,
    css`
      :host {
        flex: none;
        font-size: 13.5px;
      }
      section {
        /* Take the height of the logs beside it, so that new writes do not move the cluster. */
        contain: size;
        width: 270px;
        height: 100%;
        min-height: 72px;
        padding: 8px 14px;
        border-left: 1px solid var(--rule);
        overflow-y: auto;
        overflow-wrap: anywhere;
      }
      [role="status"] p {
        max-height: 56px;
        padding: 0 12px 2px;
        overflow: hidden;
        overflow-wrap: anywhere;
      }
      section:focus-visible {
        outline-offset: -2px;
      }
      ul {
        margin: 0;
        padding: 0;
      }
      li {
        position: relative;
        display: flex;
        align-items: center;
        min-height: 24px;
        gap: 8px;
        white-space: nowrap;
      }
      bdi {
        font-weight: 600;
      }
      /* A read that finds nothing is the point of the run that shows it. */
      strong {
        display: block;
        margin: 2px 0;
        padding: 3px 8px;
        border: 2px solid var(--bad);
        border-radius: 4px;
        background: var(--bad-wash);
        color: var(--bad);
        font-size: 17px;
        line-height: 1.2;
      }
      li bdi {
        overflow: hidden;
        text-overflow: ellipsis;
      }
      /* The whole row is the button's target. */
      button::after {
        content: "";
        position: absolute;
        inset: 0;
      }
      .state {
        margin-left: auto;
      }
      .acknowledged .state {
        color: var(--ok);
      }
      .lost {
        color: var(--bad);
        font-weight: 600;
      }
      .lost bdi {
        text-decoration: line-through;
      }
      @media ${upright}, ${short}, ${figure} {
        section {
          contain: inline-size;
          width: auto;
          min-height: 0;
          max-height: 64px;
          padding: 2px 12px;
          border: 0;
        }
      }
    `,
  ];

  constructor() {
    super();
    /** Limits what is shown. A story on a small screen has room only for the read's result. @type {"read" | "writes" | null} */
    this.only = null;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ run: { frame }, playback: { isPlaying } }) {
    return [JSON.stringify(frame?.data), frame?.client_count, isPlaying];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const { isPlaying } = this.state.playback;
    if (!frame) return nothing;
    const { read } = frame.data;
    if (this.only === "read") return html`<div role="status">${read ? readLine(read) : nothing}</div>`;
    // Omit a story's generated writes, which its cards already describe.
    const writes = frame.data.writes.filter(({ by, text }) => by === "person" || text !== null).reverse();
    const hasRead = read !== null && this.only !== "writes";
    if (writes.length === 0 && !hasRead) return nothing;
    const isWaiting = !isPlaying && [read, ...writes].some((request) => request?.state === "pending");
    return html`<section aria-label="Your writes" aria-live="polite" tabindex="0">
      ${hasRead ? readLine(read) : nothing}
      <ul>${writes.map((write) => writeRow(write, frame.client_count > 1, this.app))}</ul>
      ${isWaiting ? html`<p class="soft">Paused. Press Play to continue.</p>` : nothing}
    </section>`;
  }
}

/** @param {import("../../pure/data.js").Read} read */
function readLine(read) {
  const source = read.replica === null ? "" : ` from R${read.replica}`;
  return html`<p data-testid="read-back"><span class="soft">Read${source} at ${clockText(read.tick)}:</span> ${readResult(read)}</p>`;
}

/** @param {import("../../pure/data.js").Read} read */
function readResult({ state, texts }) {
  if (texts === null) return state === "pending" ? "waiting for the reply" : "no reply, the session was lost";
  if (texts.length === 0) return html`<strong>none of your messages found</strong>`;
  return texts.map((text, index) => html`${index > 0 ? ", " : ""}“<bdi>${text}</bdi>”`);
}

/**
 * @param {import("../../pure/data.js").Write} write
 * @param {boolean} withClient
 * @param {import("../panel.js").App} app
 */
function writeRow({ client, text, state, op }, withClient, { store }) {
  const { sign, help } = STATES[state];
  return html`<li class=${state}>
    <bdi title=${text ?? nothing}>${text ?? "write"}</bdi>
    ${withClient ? html`<span class="soft num">C${client}</span>` : nothing}
    ${op === null ? nothing : html`<button class="link soft num" aria-label="Follow op ${op}" title="Follow op ${op}" @click=${() => store.selection.followOp(op)}>op ${op}</button>`}
    <span class="state" title=${help}><span aria-hidden="true">${sign}</span> ${state}</span>
  </li>`;
}

customElements.define("vsr-writes", Writes);
