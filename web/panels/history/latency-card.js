/** The card of the throughput and latency lanes: percentiles, the slowest requests, outages and message rates. */

import { css, html, nothing } from "lit";
import { SECOND_TICKS } from "../../pure/analysis/charts.js";
import { phasesText } from "../../pure/analysis/latency.js";
import { counted, countText, durationText, secondsText } from "../../pure/format.js";
import { KINDS } from "../../pure/message-kinds.js";
import { showOutageGroup } from "../../state/analysis/inquiry.js";
import { breakdownOf, wholeSeries } from "../../state/analysis/overview.js";
import { DetailsCard } from "../details/card.js";
import { showMessages } from "../details/zoom.js";

/** @import { Percentiles, Series, SlowReply } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const COLUMNS = /** @type {const} */ (["p50", "p90", "p99", "max"]);

export class LatencyCard extends DetailsCard {
  /** @override */
  static styles = [
    DetailsCard.styles,
    css`
      table {
        width: 100%;
        border-collapse: collapse;
        text-align: right;
        white-space: nowrap;
      }
      th {
        font-weight: 400;
      }
      tr > :first-child {
        text-align: left;
      }
      tbody tr,
      .request {
        border-top: 1px solid var(--rule);
      }
      .request {
        padding: 4px 0;
      }
      .request .row {
        gap: 0 8px;
        justify-content: space-between;
      }
    `,
  ];

  /** Where each slow request's time went. @type {Map<string, string>} */
  #breakdowns = new Map();
  #isReplaying = false;

  /** @override */
  get restMs() {
    return 400;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.playback.isPlaying];
  }

  get #series() {
    return wholeSeries(this.app, this.state.playback.isPlaying);
  }

  /** @param {SlowReply} reply */
  #keyOf({ tick, client }) {
    return [this.state.run.branch, tick, client].join();
  }

  /** Explains one request after each render, until all are explained. @override */
  async updated() {
    const reply = this.#series?.slowest.find((reply) => reply.op !== null && !this.#breakdowns.has(this.#keyOf(reply)));
    if (!reply || this.#isReplaying || !this.isConnected) return;
    const key = this.#keyOf(reply);
    const isWanted = () => this.isConnected && key === this.#keyOf(reply);
    this.#isReplaying = true;
    const breakdown = await breakdownOf(this.app, reply, isWanted);
    this.#isReplaying = false;
    if (isWanted()) this.#breakdowns.set(key, breakdown ? `${phasesText(breakdown)}.` : "No breakdown is available.");
    this.requestUpdate();
  }

  /** @override */
  render() {
    const series = this.#series;
    const title = "Latency";
    if (!series) return this.card({ title, isBusy: true });
    const { latency, slowest } = series;
    const requests = html`<section aria-label="Slowest requests">
      <h3>Slowest requests</h3>
      ${slowest.map((reply) => this.#slowRequest(reply))}
    </section>`;
    return this.card({
      title,
      subtitle: "of all requests but registrations",
      headline: latency ? `The p50 latency is ${durationText(latency.p50 ?? 0)}.` : "No request has completed yet.",
      text: secondText(series, this.state.run.shown.tick),
      body: latency && [table("Percentiles", row("Latency", latency, durationText, latency.count)), requests],
      sections: [
        { label: "Worst outages", render: () => this.#outages(series) },
        { label: "Message rates", render: () => messageRates(series) },
      ],
    });
  }

  /** @param {SlowReply} reply */
  #slowRequest(reply) {
    const { tick, client, group, op, waited_ticks: latency } = reply;
    const name = `C${client}, ${op === null ? "" : `op ${op}, `}at ${secondsText(tick)}`;
    const text = op === null ? "The primary replied without a log entry." : this.#breakdowns.get(this.#keyOf(reply));
    const prepare = () => {
      showOutageGroup(this.app, group);
      if (op !== null) this.app.store.selection.selectEntry(null, op);
    };
    return html`<div class="request" role="group" aria-label="${durationText(latency)}: ${name}">
      <div class="row">
        <span class="num"><b>${durationText(latency)}</b>: ${name}</span> ${this.#jump(tick)}
        ${showMessages(this.app, { from: tick - latency, to: tick }, { look: "link small", prepare })}
      </div>
      <p class="soft small">${text ?? "Replaying…"}</p>
    </div>`;
  }

  /** @param {number} tick */
  #jump(tick) {
    const seek = () => this.app.commands.seek({ tick, step: 0 });
    return html`<button class="link small" @click=${seek}>Go to ${secondsText(tick)}</button>`;
  }

  /** @param {Series} series */
  #outages({ outages, worst_outages: worst, outage_threshold_ticks: threshold }) {
    const rows = worst.map(
      ({ client, from, ticks, is_answered: isAnswered, text }) => html`<div class="request">
        <div class="row">
          <span class="num"><b>${durationText(ticks)}</b>: C${client}, from ${secondsText(from)}</span>
          ${this.#jump(from)}
        </div>
        <p class="soft small">${isAnswered ? nothing : "Still no reply."} ${text}</p>
      </div>`,
    );
    return html`<p class="soft small">
        An outage is a client’s wait of more than ${durationText(threshold)} for a reply.
        This run has ${counted(outages.length, "outage")}, counting each client separately.
      </p>
      ${rows}`;
  }
}

/** @param {Series} series @param {number} tick @returns {string} the values of the charts at the playhead */
function secondText({ seconds }, tick) {
  const index = Math.floor(Math.max(0, tick - 1) / SECOND_TICKS);
  const second = seconds[index];
  const when = `From ${index} s to ${index + 1} s`;
  if (!second?.replies) return `${when}: no replies.`;
  const latencies = `p50 ${durationText(second.median_ticks)}, max ${durationText(second.slowest_ticks)}`;
  return `${when}: ${counted(second.replies, "reply", "replies")}, ${latencies}.`;
}

/** @param {Series} series */
function messageRates({ delivered }) {
  const rows = delivered.map((rates, kind) => (rates?.sum ? row(KINDS[kind], rates, countText, rates.sum) : nothing));
  return html`<p class="soft small">Messages delivered per second.</p> ${table("Messages per second", rows)}`;
}

/** @param {string} name @param {unknown} rows */
function table(name, rows) {
  const headings = [...COLUMNS, "count"].map((column) => html`<th scope="col" class="soft">${column}</th>`);
  return html`<table class="small num" aria-label=${name}>
    <thead><tr><td></td>${headings}</tr></thead>
    <tbody>${rows}</tbody>
  </table>`;
}

/**
 * @param {string} name
 * @param {Percentiles} percentiles
 * @param {(value: number) => string} format
 * @param {number} count
 */
function row(name, percentiles, format, count) {
  const cells = COLUMNS.map((column) => html`<td>${format(percentiles[column] ?? 0)}</td>`);
  return html`<tr><th scope="row">${name}</th>${cells}<td>${countText(count)}</td></tr>`;
}

customElements.define("vsr-latency-card", LatencyCard);
