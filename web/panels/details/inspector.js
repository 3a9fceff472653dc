/**
 * What is selected, whole: a replica's frontiers, timers, journal, votes and sessions; a packet's header and way; a
 * link's layers, with what can be done to each; a client. What changed since the tick before is marked. Must never know
 * more of a replica than its frame says.
 */

import { css, html, nothing } from "lit";
import { writeAct } from "../../pure/acts.js";
import { durationText } from "../../pure/format.js";
import { nodeLabel } from "../../pure/stage/sides.js";
import { rowText, timerText } from "../../pure/labels.js";
import { classOf, KINDS, packetText } from "../../pure/message-kinds.js";
import { clockText, diskText, roleInTruth } from "../../pure/replica-state.js";
import { membersOfView, viewText } from "../../pure/views.js";
import "./wire.js";
import "../stage/roster.js";
import "../controls/term.js";
import { DELAY_TICKS } from "../../state/tools.js";
import { hueOf, shared, Panel } from "../panel.js";
import { followButton } from "../stage/actions.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../pure/types.js").Replica} Replica */

/** The rows of a replica, with the glossary's word for each. */
const FRONTIERS = /** @type {const} */ ([
  ["log_view", "log_view"],
  ["head", "head"],
  ["held", "held"],
  ["commit_min", "commit"],
  ["checkpoint", "checkpoint"],
  ["incarnation", "incarnation"],
]);

/** @type {Record<string, string>} */
const LABELS = { commit_min: "executed through op", head: "head op", held: "stored through op", checkpoint: "checkpoint op" };

/** @param {number[]} ids */
const replicasText = (ids) => ids.map((id) => `R${id}`).join(", ");

/** The right-hand panel on what is selected. */
export class Inspector extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        padding: 16px 18px 24px;
      }
      section {
        margin-bottom: 18px;
      }
      .lead {
        color: var(--soft);
        margin-bottom: 8px;
      }
      h2 {
        display: flex;
        gap: 10px;
        align-items: center;
        flex-wrap: wrap;
      }
      .tag {
        color: var(--h);
      }
      .new {
        background: var(--mark);
        border-radius: 4px;
        padding: 0 5px;
        margin-right: -5px;
      }
      .timer {
        margin: 0 0 7px;
      }
      .timer div {
        display: flex;
        justify-content: space-between;
        font-size: 14px;
        color: var(--soft);
      }
      progress {
        display: block;
        width: 100%;
        height: 6px;
        appearance: none;
        border: 0;
        border-radius: 4px;
        background: var(--rule);
        overflow: hidden;
      }
      progress::-webkit-progress-bar {
        background: var(--rule);
      }
      progress::-webkit-progress-value {
        background: var(--h);
      }
      progress::-moz-progress-bar {
        background: var(--h);
      }
      .pair {
        display: flex;
        gap: 8px;
        flex-wrap: wrap;
        margin-bottom: 14px;
      }
      .feed {
        display: grid;
        gap: 5px;
        font-size: 14px;
      }
      .feed button {
        display: grid;
        grid-template-columns: 54px 1fr;
        gap: 8px;
        white-space: normal;
        text-align: left;
        border: 0;
        padding: 2px 0;
        min-height: 24px;
        background: none;
      }
      .feed button:hover .x {
        text-decoration: underline;
        text-decoration-color: var(--edge);
      }
      .feed .num {
        color: var(--faint);
      }
    `,
  ];

  /** @type {Frame | null} */
  #last = null;
  /** @type {Frame | null} */
  #before = null;

  /** @override */
  get restMs() {
    return 110;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.target];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const { target: selection } = this.state.selection;
    if (!frame) return nothing;
    if (frame !== this.#last) {
      this.#before = this.#last && frame.tick - this.#last.tick <= 1 && frame.tick >= this.#last.tick ? this.#last : null;
      this.#last = frame;
    }
    switch (selection.kind) {
      case "replicas":
        return selection.ids.map((id) => frame.replicas[id]).map((replica) => (replica ? this.#replica(replica, frame) : nothing));
      case "wire":
        return html`<vsr-wire .app=${this.app} .a=${selection.a} .b=${selection.b}></vsr-wire>`;
      case "packet":
        return this.#packet(selection.key);
      case "client":
        return this.#client(selection.id, frame);
      default:
        return html`<vsr-roster .app=${this.app}></vsr-roster>`;
    }
  }

  /**
   * @param {Replica} replica
   * @param {Frame} frame
   */
  #replica(replica, frame) {
    const role = roleInTruth(replica, frame);
    const before = this.#before?.replicas[replica.id];
    const leads = role.endsWith("primary") ? `${role} of view ${viewText(replica.view)}` : `${role}, view ${viewText(replica.view)}`;
    if (!replica.up) return this.#down(replica, role);
    return html`<section class=${hueOf(replica.view)} aria-label="Replica ${replica.id}">
      <h2>Replica ${replica.id} <span class="tag">${leads}</span></h2>
      <dl class="num">
        ${this.#row("view", "view", replica.view, before?.view, replica.durable_view)}
        ${FRONTIERS.map(([key, word]) =>
          this.#row(word, LABELS[key] ?? key, replica[key], before?.[key], key === "log_view" ? replica.durable_log_view : null),
        )}
        <dt>commit number</dt>
        <dd>${replica.commit_max}</dd>
        <dt>disk writes in flight</dt>
        <dd>${replica.writes_pending}</dd>
        ${replica.disk ? html`<dt>disk</dt><dd>${diskText(replica)}</dd>` : nothing}
        ${replica.clock ? html`<dt>clock</dt><dd>${clockText(replica)}</dd>` : nothing}
        <dt><vsr-term word="digest">digest</vsr-term></dt>
        <dd class="mono">${replica.digest}</dd>
      </dl>
    </section>
    ${this.#timers(replica)} ${this.#votes(replica, frame)} ${this.#diskLink()}
    ${this.#sessions(replica)}
    ${this.#feed(replica)}`;
  }

  #diskLink() {
    const { store } = this.app;
    const show = () => {
      store.route.showView("overview");
      store.selection.showTable({ mode: "disk", view: null, ops: null });
      store.route.closePanel();
    };
    return html`<section><button @click=${show}>Show WAL and superblock</button></section>`;
  }

  /**
   * Without power only the disk speaks.
   * @param {Replica} replica
   * @param {string} role
   */
  #down(replica, role) {
    return html`<section class=${hueOf(replica.view)} aria-label="Replica ${replica.id}">
        <h2>Replica ${replica.id} <span class="tag">${role}</span></h2>
        <p class="lead">Its in-memory state is lost. ${replica.disk.killed ? html`It will restart from this state on disk, plus any writes in its <vsr-term word="page cache">page cache</vsr-term>.` : "It will restart from this state on disk."}</p>
        <dl class="num">
          <dt><vsr-term word="view">view</vsr-term></dt>
          <dd>${viewText(replica.durable_view)}</dd>
          <dt><vsr-term word="log_view">log_view</vsr-term></dt>
          <dd>${viewText(replica.durable_log_view)}</dd>
          <dt>commit number</dt>
          <dd>${replica.commit_max}</dd>
          <dt>last op in the WAL</dt>
          <dd>${replica.log[replica.log.length - 1]?.op ?? 0}</dd>
          <dt><vsr-term word="incarnation">incarnation</vsr-term></dt>
          <dd>${replica.incarnation}</dd>
        </dl>
      </section>
      ${this.#diskLink()} ${this.#feed(replica)}`;
  }

  /**
   * @param {string} word
   * @param {string} label
   * @param {number} value
   * @param {number | undefined} before
   * @param {number | null} durable
   */
  #row(word, label, value, before, durable) {
    const isNew = before !== undefined && before !== value;
    const text = word.endsWith("view") ? viewText : String;
    const onDisk = durable !== null && durable !== value ? html` <span class="soft">(disk: ${text(durable)})</span>` : nothing;
    return html`<dt><vsr-term word=${word}>${label}</vsr-term></dt>
      <dd>${isNew ? html`<span class="new">${text(before)} → ${text(value)}</span>` : text(value)}${onDisk}</dd>`;
  }

  /** @param {Replica} replica */
  #timers(replica) {
    if (replica.timers.length === 0) return nothing;
    return html`<section class=${hueOf(replica.view)}>
      <h3>Timers</h3>
      ${replica.timers.map(
        ({ timer, left, of }) =>
          html`<div class="timer">
            <div class="num"><span>${timerText(timer)}</span><span>${left} of ${of} ticks left</span></div>
            <progress aria-label=${timerText(timer)} max=${Math.max(1, of)} value=${left}></progress>
          </div>`,
      )}
    </section>`;
  }

  /**
   * @param {Replica} replica
   * @param {Frame} frame
   */
  #votes(replica, frame) {
    // A replica that has not entered the newest configuration still counts the quorums of its own.
    const { length } = membersOfView(replica.view, frame.replica_count);
    const quorums = length === frame.membership.members.length ? frame.quorums : (frame.membership.quorums_by_size[length - 1] ?? frame.quorums);
    const rows = [];
    if (replica.leave_votes.length > 0) {
      rows.push(html`<dt>votes to leave view ${viewText(replica.view)}</dt>
        <dd>from ${replicasText(replica.leave_votes)}: ${replica.leave_votes.length} of ${quorums.view_change}</dd>`);
    }
    if (replica.log_votes.length > 0 && replica.status === "view-change") {
      rows.push(html`<dt>DoViewChange for view ${viewText(replica.view)}</dt>
        <dd>from ${replicasText(replica.log_votes)}: ${replica.log_votes.length} of ${quorums.view_change}</dd>`);
    }
    for (const { op, from } of replica.acks.slice(0, 8)) {
      rows.push(html`<dt>acks for op ${op}</dt>
        <dd>${from.length === 0 ? "none yet" : replicasText(from)}: ${from.length} of ${quorums.replication}</dd>`);
    }
    if (rows.length === 0) return nothing;
    return html`<section>
      <h3><vsr-term word="quorum">Quorums</vsr-term> in progress</h3>
      <dl class="num">${rows}</dl>
    </section>`;
  }

  /** @param {Replica} replica */
  #sessions(replica) {
    if (replica.sessions.length === 0) return nothing;
    return html`<section>
      <h3><vsr-term word="session">Sessions</vsr-term></h3>
      <dl class="num">
        ${replica.sessions.map(
          ({ client, session, request }) =>
            html`<dt>C${client}, session ${session}</dt>
              <dd>request #${request}</dd>`,
        )}
      </dl>
    </section>`;
  }

  /** @param {Replica} replica */
  #feed(replica) {
    const { rows } = this.state.run;
    const found = [];
    for (let index = rows.length - 1; index >= 0 && found.length < 6 && rows.length - index < 800; index -= 1) {
      const row = rows[index];
      if (row && row.replica === replica.id && row.class !== "packet" && row.class !== "timer") found.push(row);
    }
    if (found.length === 0) return nothing;
    return html`<section>
      <h3>Recent events</h3>
      <div class="feed">
        ${found.map(
          (row) =>
            html`<button @click=${() => this.app.time.seek({ tick: row.tick, step: row.step })}>
              <span class="num">${row.tick}</span><span class="x">${row.text}</span>
            </button>`,
        )}
      </div>
    </section>`;
  }

  /** @param {string} key */
  #packet(key) {
    const packet = this.state.run.packets.find((other) => other.key === key);
    const end = packet ? null : this.state.run.rows.findLast((row) => row.packet === key && row.fate !== null);
    const [link = "", number = ""] = key.split(".");
    const start = this.state.run.rows.findLast((row) => row.packet === key);
    if (!packet) {
      return html`<section>
        <h2>Packet ${key}</h2>
        <p>${end ? rowText(end) : "It is not in flight at this tick."}</p>
      </section>`;
    }
    const view = packet.from.startsWith("c") ? "" : `view ${viewText(packet.view)}`;
    const kind = KINDS[packet.kind] ?? "";
    return html`<section class=${hueOf(packet.view)}>
        <h2>${packetText(packet.kind, packet.op, packet.to, packet.message)} ${view === "" ? nothing : html`<span class="tag">${view}</span>`}</h2>
        <dl class="num">
          <dt>from, to</dt>
          <dd>${nodeLabel(packet.from)} → ${nodeLabel(packet.to)}, packet #${packet.number}</dd>
          <dt>message</dt>
          <dd>${packet.message ? `${packet.message}, which filters count as ${kind}` : `${kind}, ${classOf(packet.kind)}`}</dd>
          ${packet.op >= 0 ? html`<dt><vsr-term word="op">op</vsr-term></dt><dd>${packet.op}</dd>` : nothing}
          <dt>sent at tick</dt>
          <dd>${packet.sent}</dd>
          <dt>due at tick</dt>
          <dd>${packet.due}, after ${durationText(packet.due - packet.sent)}</dd>
          <dt>status</dt>
          <dd>${packet.isHeld ? "queued" : "in flight"}</dd>
        </dl>
      </section>
      <div class="pair">
        <button @click=${() => this.app.hand.act(`drop.${link}.${number}`)}>Drop</button>
        <button @click=${() => this.app.hand.act(`delay-packet.${link}.${number}.${DELAY_TICKS}`)}>Delay by ${DELAY_TICKS * 10} ms</button>
        <button @click=${() => this.app.hand.act(`dup.${link}.${number}`)}>Duplicate</button>
        <button @click=${() => this.app.hand.act(`deliver.${link}.${number}`)}>Deliver now</button>
        <button @click=${() => this.app.hand.act(`hold.${link}.${kind}`)}>Hold ${kind} on ${nodeLabel(packet.from)} → ${nodeLabel(packet.to)}</button>
        <button @click=${() => this.app.store.selection.selectWire(packet.from, packet.to)}>Show link</button>
        ${followButton(this.app, packet)}
      </div>
      ${start?.cause !== null && start?.cause !== undefined ? this.#cause(start.cause) : nothing}`;
  }

  /** @param {number} number */
  #cause(number) {
    const row = this.state.run.rows.findLast((other) => other.number === number);
    if (!row) return nothing;
    return html`<section>
      <h3>Cause</h3>
      <div class="feed">
        <button @click=${() => this.app.time.seek({ tick: row.tick, step: row.step })}>
          <span class="num">${row.tick}</span><span class="x">${rowText(row)}</span>
        </button>
      </div>
    </section>`;
  }

  /**
   * @param {number} id
   * @param {Frame} frame
   */
  #client(id, frame) {
    const client = frame.clients[id];
    if (!client) return nothing;
    const isWaiting = client.state === "waiting" || client.state === "registering";
    return html`<section>
        <h2>Client ${id}</h2>
        <dl class="num">
          <dt>state</dt>
          <dd>${client.state}</dd>
          <dt><vsr-term word="session">session</vsr-term></dt>
          <dd>${client.session}</dd>
          <dt>request</dt>
          <dd>#${client.request}${client.asks === null ? nothing : html`: ${client.asks}`}</dd>
          <dt>sends to</dt>
          <dd>R${client.target}</dd>
          ${
            isWaiting
              ? html`<dt>waiting since tick</dt>
                  <dd>${client.since_tick ?? frame.tick}, ${durationText(frame.tick - (client.since_tick ?? frame.tick))}</dd>
                  <dt>attempts</dt>
                  <dd>${client.attempts}</dd>`
              : nothing
          }
          ${client.queued > 0 ? html`<dt>requests queued</dt><dd>${client.queued}</dd>` : nothing}
          <dt>replies</dt>
          <dd>${client.replies}</dd>
        </dl>
      </section>
      <div class="pair">
        <button @click=${() => this.app.hand.act(writeAct(this.state.run.frame ?? frame, id))}>Write a request</button>
        ${frame.replicas.map(
          (replica) =>
            html`<button class="quiet" @click=${() => this.app.store.selection.selectWire(`c${id}`, String(replica.id))}>Link to R${replica.id}</button>`,
        )}
      </div>`;
  }
}

customElements.define("vsr-inspector", Inspector);
