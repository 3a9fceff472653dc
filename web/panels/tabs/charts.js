/**
 * What the run did, over the timeline's own scale: answers, how long clients waited for them, views, messages by what they are for, and
 * the slowest answers with their reason. Must never keep a place of its own: a press goes there.
 */

import { css, html, nothing, svg } from "lit";
import { CLASSES, columnsOf } from "../../pure/charts.js";
import { Unrolled } from "../../pure/diagram.js";
import { clockText, countText, durationText } from "../../pure/format.js";
import { round } from "../../pure/geometry.js";
import { groupNameOf, isShown } from "../../pure/groups.js";
import { wayOf, wayText } from "../../pure/request-way.js";
import { historyOf } from "../../state/branches.js";
import { markOf } from "../../state/marks.js";
import { endOf } from "../../state/scale.js";
import { shared, Panel } from "../panel.js";

/** @typedef {import("../../pure/types.js").SlowReply} SlowReply */
/** @typedef {import("../../pure/charts.js").Column} Column */

/** Drawn in these units, and stretched to the room that there is. */
const SIZE = { width: 1000, height: 100 };

/** Strips, one below the other. */
export class Charts extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        background: var(--stage);
        min-height: 0;
        min-width: 0;
      }
      .scroll {
        height: 100%;
        overflow: auto;
        overscroll-behavior: contain;
        padding: 10px 20px 16px;
      }
      figure {
        margin: 0 0 8px;
        position: relative;
      }
      figcaption {
        display: flex;
        justify-content: space-between;
        font-size: 13px;
        color: var(--soft);
        line-height: 18px;
      }
      figcaption b {
        color: var(--ink);
        font-weight: 600;
      }
      svg {
        display: block;
        width: 100%;
        height: 44px;
        background: var(--sheet);
        border: 1px solid var(--rule);
        border-radius: 5px;
        cursor: pointer;
      }
      .low svg {
        height: 24px;
      }
      .bar {
        fill: var(--edge);
      }
      .strong {
        fill: var(--ink);
      }
      .view {
        fill: none;
        stroke: var(--ink);
        stroke-width: 2;
        vector-effect: non-scaling-stroke;
      }
      .now {
        stroke: var(--ink);
        stroke-width: 2;
        vector-effect: non-scaling-stroke;
      }
      ul {
        list-style: none;
        margin: 0;
        padding: 0;
      }
      li {
        padding: 3px 0;
      }
      li .soft {
        font-size: 14px;
      }
      @media (max-width: 820px) {
        .scroll {
          padding: 8px 12px 12px;
        }
      }
    `,
  ];

  /** @type {{ branch: number, series: import("../../pure/types.js").Series }} */
  #known = { branch: -1, series: { seconds: [], slowest: [] } };

  /** @override */
  get restMs() {
    return 400;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.shown.tick, state.branch, state.frame?.group];
  }

  /** @override */
  render() {
    const series = this.#series();
    if (!series) return nothing;
    const end = endOf(this.state);
    const columns = columnsOf(series.seconds, end);
    const most = (/** @type {(column: Column) => number} */ of) => Math.max(1, ...columns.map(of));
    const wait = most(({ slowest }) => slowest);
    const views = this.#views(end);
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Charts">
        ${this.#chart("Answers a second", `at most ${countText(Math.round(most(({ replies }) => replies)))}`, end, this.#bars(columns, end, most(({ replies }) => replies), ({ replies }) => replies, "strong"))}
        ${this.#chart(
          html`Time to an answer <span class="soft">dark: half of them, light: the slowest</span>`,
          `at most ${durationText(wait)}`,
          end,
          html`${this.#bars(columns, end, wait, ({ slowest }) => slowest, "bar")}${this.#bars(columns, end, wait, ({ median }) => median, "strong")}`,
        )}
        ${this.#chart("View", `up to ${views.most}`, end, svg`<path class="view" d=${views.path}/>`, "low")}
        ${CLASSES.map(([name, text]) => {
          const of = (/** @type {Column} */ { messages }) => messages[name] ?? 0;
          return this.#chart(html`Messages a second: ${text}`, `at most ${countText(Math.round(most(of)))}`, end, this.#bars(columns, end, most(of), of, "bar"), "low");
        })}
        ${series.slowest.length === 0 ? nothing : html`<h3>The slowest answers</h3><ul>${series.slowest.map((reply) => this.#slow(reply))}</ul>`}
      </div>`;
  }

  /** What is known of a branch, also behind the shown moment once that was farther on. */
  #series() {
    const { branch } = this.state;
    const now = this.app.now.series();
    if (now && (branch !== this.#known.branch || now.seconds.length >= this.#known.series.seconds.length)) this.#known = { branch, series: now };
    return branch === this.#known.branch ? this.#known.series : null;
  }

  /**
   * @param {unknown} name
   * @param {string} most
   * @param {number} end
   * @param {unknown} drawn
   * @param {string} kind
   */
  #chart(name, most, end, drawn, kind = "") {
    const now = round((this.state.shown.tick / end) * SIZE.width);
    const go = (/** @type {MouseEvent} */ event) => {
      const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
      void this.app.time.seek({ tick: Math.round(((event.clientX - box.left) / box.width) * end), step: 0 });
    };
    return html`<figure class=${kind}>
      <figcaption><b>${name}</b><span class="num">${most}</span></figcaption>
      <svg viewBox="0 0 ${SIZE.width} ${SIZE.height}" preserveAspectRatio="none" aria-hidden="true" @click=${go}>${drawn}<path class="now" d="M${now} 0V${SIZE.height}"/></svg>
    </figure>`;
  }

  /**
   * @param {Column[]} columns
   * @param {number} end
   * @param {number} most
   * @param {(column: Column) => number} of
   * @param {string} kind
   */
  #bars(columns, end, most, of, kind) {
    const x = (/** @type {number} */ tick) => round((Math.min(tick, end) / end) * SIZE.width);
    const bars = columns.filter((column) => of(column) > 0).map((column) => {
      const height = round(Math.max(2, (of(column) / most) * (SIZE.height - 6)));
      return `M${x(column.from)} ${SIZE.height}V${SIZE.height - height}H${round(Math.max(x(column.from) + 0.5, x(column.to) - 0.8))}V${SIZE.height}Z`;
    });
    return svg`<path class=${kind} d=${bars.join("")}/>`;
  }

  /** @param {number} end */
  #views(end) {
    const { branches, branch, frame, shown } = this.state;
    const { marks } = historyOf(branches, branch, frame?.group);
    const begun = marks.filter(({ kind, view, tick }) => kind === "view" && view !== null && tick <= shown.tick);
    const most = Math.max(0, ...begun.map(({ view }) => view ?? 0));
    const y = (/** @type {number} */ view) => round(SIZE.height - 12 - (view / Math.max(1, most)) * (SIZE.height - 24));
    const steps = [];
    let last = 0;
    for (const { tick, view } of begun) {
      if ((view ?? 0) <= last) continue;
      last = view ?? 0;
      steps.push(`H${round((tick / end) * SIZE.width)}V${y(last)}`);
    }
    return { most, path: `M0 ${y(0)}${steps.join("")}H${round((shown.tick / end) * SIZE.width)}` };
  }

  /** @param {SlowReply} reply */
  #slow(reply) {
    const { tick, client, op, group, waited_ticks } = reply;
    const go = async () => {
      this.app.now.showGroup(groupNameOf(this.state.frame?.groups ?? [], group));
      this.app.store.showScene("messages");
      await this.app.time.seek({ tick, step: 0 });
      // The page has moved below the pointer, which lights what it leaves.
      requestAnimationFrame(() => this.app.store.light(op));
    };
    return html`<li>
      <button class="link" @click=${go}>${durationText(waited_ticks)}: client ${client}, at ${clockText(tick)}</button>
      <span class="soft">${this.#reasonOf(reply)}</span>
    </li>`;
  }

  /**
   * Read off the log, as far back as that goes.
   * @param {SlowReply} reply
   */
  #reasonOf({ tick, op, group, waited_ticks }) {
    const { rows, frame } = this.state;
    const since = tick - waited_ticks - 1;
    if (op === null) return "A read: the leader answered it alone.";
    if (!frame || (rows[0]?.tick ?? Infinity) > since) return nothing;
    const name = groupNameOf(frame.groups, group);
    const unrolled = new Unrolled((row) => isShown(row, { group: name }), (row) => {
      const mark = markOf(row);
      return mark && { ...mark, op: row.op, lane: row.client === null ? null : `c${row.client}` };
    });
    for (const row of rows) if (row.tick >= since && row.tick <= tick) unrolled.take(row);
    const way = wayOf(op, unrolled.arrows, unrolled.marks);
    return way ? wayText(way) : nothing;
  }
}

customElements.define("vsr-charts", Charts);
