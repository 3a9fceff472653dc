/** The writes and the last read that actions gave to clients: the latest under the drawing, and all in a client's card. */

import { css, html, nothing } from "lit";
import { clientStatus, ownWrite, writeState } from "../../pure/data.js";
import { secondsText } from "../../pure/format.js";
import "../controls/strip.js";
import { Panel, shared } from "../panel.js";

/** @import { Read, Write } from "../../pure/data.js" */
/** @import { App, State } from "../panel.js" */

const STATES = {
  queued: { sign: "…", help: "The client sends this write once its earlier requests have replies" },
  pending: { sign: "…", help: "The client has no reply yet" },
  acknowledged: { sign: "✓", help: "The client has the reply" },
  lost: { sign: "✕", help: "The client had the reply, but the log went on without this write" },
  unknown: { sign: "?", help: "The client lost its session, so this write may or may not have taken effect" },
};

const styles = css`
  :host {
    flex: none;
    min-width: 0;
    font-size: 13.5px;
  }
  ul {
    margin: 0;
    padding: 0;
  }
  li {
    display: flex;
    gap: 8px;
    align-items: center;
    white-space: nowrap;
  }
  li button.link {
    min-width: 24px;
    max-width: 11em;
    min-height: 24px;
    overflow: hidden;
    color: inherit;
    text-overflow: ellipsis;
  }
  p {
    overflow-wrap: anywhere;
  }
  bdi {
    font-weight: 600;
  }
  /* A read that lacks a write is the point of the run that shows it. */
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
`;

/** One client's requests, newest first. */
export class Requests extends Panel {
  /** @override */
  static properties = { ...Panel.properties, client: { attribute: false } };

  /** @override */
  static styles = [shared, styles, css`.state { margin-left: auto; }`];

  constructor() {
    super();
    this.client = 0;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run }) {
    return [JSON.stringify(run.frame?.data)];
  }

  /** @override */
  render() {
    const { read, writes = [] } = this.state.run.frame?.data ?? {};
    const rows = writes.filter(({ client }) => client === this.client).map((write) => writeRow(this.app, write, false));
    return html`${read?.client === this.client ? readLine(read, writes) : nothing}
      ${rows.length > 0 ? html`<ul aria-label="Writes">${rows.reverse()}</ul>` : nothing}`;
  }
}

/** The last read, the latest write and the latest lost one. It takes no space while there are none. */
export class LatestRequests extends Panel {
  /** @override */
  static properties = { ...Panel.properties, hasWrites: { attribute: false }, hasCluster: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    styles,
    css`
      [role="status"] {
        padding-inline: var(--requests-inset, 12px);
      }
      ul {
        display: flex;
        flex-wrap: wrap;
        column-gap: 20px;
      }
      p {
        max-height: 56px;
        overflow: hidden;
      }
      /* As high as the fault chips beside it, so that it does not move the drawing. */
      vsr-strip > div {
        display: flex;
        flex: none;
        gap: 14px;
        align-items: center;
        height: 24px;
        white-space: nowrap;
      }
      vsr-strip strong {
        display: inline-block;
        margin: 0;
        padding-block: 0;
        font-size: 15px;
      }
    `,
  ];

  constructor() {
    super();
    /** A story's cards describe its writes, so it shows only the read. */
    this.hasWrites = false;
    /** Whether the drawing is on screen, which shows the own client's write. */
    this.hasCluster = true;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run: { frame }, playback }) {
    return [JSON.stringify(frame?.data), frame?.client_count, playback.isPlaying];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    const { read } = frame.data;
    const writes = this.hasWrites ? frame.data.writes.filter(({ by, text }) => by === "person" || text !== null) : [];
    const own = ownWrite(frame);
    // The client cannot know that its write is lost, so its box does not say so.
    const drawn = this.hasCluster && own?.state !== "lost" ? own : undefined;
    const notable = [writes.at(-1), writes.findLast(({ state }) => state === "lost")];
    const shown = writes.filter((write) => notable.includes(write) && write !== drawn).reverse();
    const rows = shown.map((write) => writeRow(this.app, write, frame.client_count > 1));
    const isUnmoved = drawn?.stage === "sent" || [read, ...shown].some((request) => request?.state === "pending");
    const needsPlay = this.hasWrites && isUnmoved && !this.state.playback.isPlaying;
    const parts = [
      read && readLine(read, frame.data.writes),
      rows.length > 0 && html`<ul aria-label="Latest writes">${rows}</ul>`,
      needsPlay && html`<p class="soft">Paused: press Play.</p>`,
    ].filter(Boolean);
    // A long read scrolls, which the keyboard must be able to do too.
    const line = html`<vsr-strip><div tabindex=${read ? 0 : nothing}>${parts}</div></vsr-strip>`;
    return html`<div role="status">
      ${this.hasWrites && parts.length > 0 ? line : parts}
      ${drawn && this.hasWrites ? html`<span class="unseen">Your write “${drawn.text}”: ${clientStatus(drawn)}</span>` : nothing}
    </div>`;
  }
}

/** @param {Read} read @param {Write[]} writes */
export function readLine(read, writes) {
  const source = read.replica === null ? "" : ` from R${read.replica}`;
  const label = `Read${source} at ${secondsText(read.tick)}:`;
  const missing = writes.filter(({ id }) => read.missed.includes(id));
  // It comes first, since a long result may be cut off.
  const warning = missing.length > 0 ? html`<strong>${missingText(missing)}</strong> ` : nothing;
  return html`<p data-testid="read-back">${warning}<span class="soft">${label}</span> ${readResult(read)}</p>`;
}

/** @param {Read} read */
function readResult({ state, texts, is_sent: isSent }) {
  if (texts?.length === 0) return "no messages";
  if (texts) return texts.map((text, index) => html`${index > 0 ? ", " : ""}“<bdi>${text}</bdi>”`);
  if (state === "unknown") return "no reply, the session was lost";
  if (state !== "pending") return "the read failed";
  return isSent ? "waiting for the reply" : "queued behind an earlier request";
}

/** @param {Write[]} missing at least one */
function missingText(missing) {
  if (missing.length > 1) return `${missing.length} acknowledged writes are missing`;
  return html`acknowledged “<bdi>${missing[0].text}</bdi>” is missing`;
}

/** @param {App} app @param {Write} write @param {boolean} namesClient */
function writeRow({ store }, write, namesClient) {
  const { id, client, text, op } = write;
  const state = writeState(write);
  const { sign, help } = STATES[state];
  const name = text === null ? "write" : html`“<bdi>${text}</bdi>”`;
  return html`<li class=${state}>
    <button class="link" title="Show what happened to this write" @click=${() => store.selection.selectWrite(id)}>${name}</button>
    ${namesClient ? html`<span class="soft num">C${client}</span>` : nothing}
    ${op === null ? nothing : html`<span class="soft num">op ${op}</span>`}
    <span class="state" title=${help}><span aria-hidden="true">${sign}</span> ${state}</span>
  </li>`;
}

customElements.define("vsr-requests", Requests);
customElements.define("vsr-latest-requests", LatestRequests);
