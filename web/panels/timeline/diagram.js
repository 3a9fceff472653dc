/**
 * The message diagram: a lane per process, an arrow per message, markers for major events and bands for active faults. Time runs to the
 * right, or downwards on a narrow screen. A side-by-side run gets its own lanes on the same time axis. Only the visible part is drawn, and
 * clicking seeks.
 */

import { css, html, nothing, svg } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { facesInline } from "../../browser/fonts.js";
import { pngOf, save, svgFile } from "../../browser/picture-files.js";
import { exportVisibleSvg } from "../../browser/svg-export.js";
import { round } from "../../pure/stage/geometry.js";
import { isHeartbeat, lanesOf, placeLabel, placeNames, Scale, DiagramLayout, UPTIME_KINDS } from "../../pure/analysis/diagram.js";
import { shownHistory } from "../../pure/analysis/history.js";
import { isShown } from "../../pure/groups.js";
import { comparePositions } from "../../pure/link.js";
import { breakdownText } from "../../pure/analysis/latency.js";
import { nodeLabel } from "../../pure/stage/sides.js";
import { rowText } from "../../pure/labels.js";
import { classOf, isAboutOp, isAnswer, packetText } from "../../pure/message-kinds.js";
import { shortViewText } from "../../pure/views.js";
import { keepHistoryCurrent } from "../../state/analysis/history-replay.js";
import { figure, hueOf, shared, Panel } from "../panel.js";
import { axisStyles, timeAxis } from "./diagram-axis.js";

/** @typedef {import("../../pure/analysis/diagram.js").Arrow} Arrow */
/** @typedef {import("../../pure/types.js").EventRow} EventRow */
/** @typedef {import("../../pure/analysis/latency.js").Breakdown} Breakdown */
/** @typedef {import("../../pure/analysis/diagram.js").Mark} Mark */
/** @typedef {(name: string) => number} Lane returns a lane's position across the time axis, in pixels */

/**
 * @typedef {object} Track the lanes of one run
 * @property {{ store: import("../../state/store.js").Store }} app
 * @property {DiagramLayout} layout
 * @property {string[]} lanes
 * @property {Lane} lane
 * @property {[number, number]} sides where its lanes start and end, across the time axis
 */

/** Below this width time runs downwards. */
const NARROW = 520;
const HEAD = { wide: 50, narrow: 30 };
/** Room for the labels of the time axis. */
const GUTTER = { wide: 24, narrow: 44 };
const END = 26;
/** The gap between the lanes of two runs, in pixels. */
const TRACK_GAP = 20;
/** How far lanes extend past the last tick, in pixels. */
const TAIL = 16;
/** Above this many arrows, the diagram is rebuilt from the loaded events, which drops the oldest. */
const ARROWS_MAX = 30_000;
/** Pixels drawn beyond each end of the viewport, so that scrolling shows no gap. */
const OVERSCAN = 200;
/** With more visible arrows than this, their labels are omitted. */
const LABELLED_ARROWS_MAX = 250;
/** The fraction of its arrow at which a lost message ends. */
const LOST_REACH = 0.62;
/** It points along the x axis, and ends at the origin. */
const ARROWHEAD = "M-1 0l-9 -3.6v7.2Z";
/** The offsets of the rows in which a view or a fault may be labelled. */
const LABEL_ROWS = [0, 16, 32, 48, 64, 80];

/** @typedef {import("../../pure/analysis/diagram.js").Point} Point */

/**
 * @typedef {object} View the geometry of the viewport
 * @property {(along: number, over: number) => Point} at converts a position along and across the time axis to SVG coordinates
 * @property {number} end the position of the last tick on the time axis
 * @property {number} across
 * @property {number} gutter the offset of the time axis from the edge
 * @property {boolean} isDown time runs downwards
 * @property {number} from
 * @property {number} to
 * @property {(start: number, end: number) => boolean} isSeen
 * @property {import("../../pure/analysis/diagram.js").Box[]} labels the labels placed so far
 */

/** A scrollable SVG that follows the current tick. */
export class Diagram extends Panel {
  /** @override */
  static styles = [
    shared,
    axisStyles,
    css`
      :host {
        position: relative;
        display: grid;
        grid-template: minmax(0, 1fr) auto / minmax(0, 1fr);
        min-height: 0;
        min-width: 0;
        background: var(--stage);
      }
      .scroll {
        overflow-anchor: none;
        overflow: auto;
        overscroll-behavior: contain;
        position: relative;
      }
      svg {
        display: block;
      }
      .lane {
        stroke: var(--edge);
        stroke-width: 1.2;
      }
      .down {
        stroke-dasharray: 2 6;
        opacity: 0.7;
      }
      .name {
        fill: var(--ink);
        font-size: 13.5px;
        font-weight: 600;
      }
      .names {
        position: absolute;
        left: 0;
        top: 0;
        pointer-events: none;
      }
      .names rect {
        fill: var(--stage);
      }
      .line {
        fill: none;
        stroke: var(--h, var(--ink));
        stroke-width: 1.5;
      }
      .lost .line {
        stroke-dasharray: 4 3;
      }
      .way .line {
        stroke-dasharray: 1 4;
        stroke-linecap: round;
      }
      .tip {
        fill: var(--h, var(--ink));
        stroke: var(--h, var(--ink));
        stroke-width: 1.4;
      }
      .hollow .tip {
        fill: var(--stage);
      }
      .end {
        fill: none;
        stroke: var(--ink);
        stroke-width: 1.6;
      }
      .quiet,
      .ahead {
        opacity: 0.5;
      }
      .hit {
        fill: none;
        stroke: transparent;
        stroke-width: 11;
        cursor: pointer;
      }
      g.arrow:hover .line,
      g.lit .line {
        stroke-width: 3;
      }
      .step {
        fill: var(--mark);
        stroke: var(--ink);
        stroke-width: 1.4;
      }
      .faded {
        opacity: 0.22;
      }
      text.word {
        fill: var(--ink);
        font-size: 11.5px;
      }
      text.word,
      .band-text,
      .view-text {
        paint-order: stroke;
        stroke: var(--stage);
        stroke-width: 4px;
        stroke-linejoin: round;
      }
      .now {
        stroke: var(--ink);
        stroke-width: 2;
      }
      .mark {
        fill: var(--ink);
      }
      .commit {
        fill: none;
        stroke: var(--ink);
        stroke-width: 1.6;
      }
      .band {
        fill: var(--wash);
      }
      .band-extent {
        stroke: var(--edge);
        stroke-width: 1;
      }
      .band-text {
        fill: var(--soft);
        font-size: 11.5px;
      }
      .part {
        stroke: var(--accent);
        stroke-width: 2;
        stroke-dasharray: 2 4;
      }
      .part-text {
        fill: var(--accent);
        font-size: 12px;
        font-weight: 600;
      }
      .mark.violation {
        fill: var(--bad);
      }
      .view {
        stroke: var(--h);
        stroke-width: 2;
        stroke-dasharray: 6 3;
      }
      .view-text {
        fill: var(--h);
        font-size: 12px;
        font-weight: 600;
      }
      .foot {
        display: flex;
        flex-wrap: wrap;
        gap: 0 16px;
        align-items: center;
        min-height: 34px;
        padding: 2px 14px;
        border-top: 1px solid var(--rule);
        color: var(--soft);
        font-size: 14px;
      }
      /* Room for two lines, so that hovering does not resize the diagram. */
      .foot p {
        flex: 1 1 300px;
        align-content: center;
        min-height: 32px;
        font-size: 13px;
        line-height: 16px;
      }
      @media ${figure} {
        .scroll {
          overscroll-behavior: auto;
        }
        .save {
          display: none;
        }
        .foot p {
          flex-basis: 0;
          max-height: 48px;
          overflow: auto;
        }
      }
    `,
  ];

  #size = { width: 800, height: 400 };
  #scrollOffset = 0;
  /** The scroll offset at the last render. */
  #renderedOffset = 0;
  /** The position of the current tick on the time axis. */
  #now = 0;
  #hasHeartbeats = false;
  /** The layout of each run. After a rewind it still includes the later events. */
  #layout = { of: "", scale: new Scale(), runs: /** @type {DiagramLayout[]} */ ([]) };
  /** The distance from the viewport's start to the current tick, restored after earlier events have loaded. @type {number | null} */
  #scrollAnchor = null;
  /** Whether to keep the current tick in view. It turns off when the user scrolls away. */
  #isFollowing = true;
  #hoverText = "";
  /** The caption of the selected message, unless that is about an op. */
  #selected = "";
  /** The highlighted request was sent before the first loaded event. */
  #isRequestCut = false;
  /** @type {(() => void) | undefined} */
  #unfollowBeside;
  #resize = new ResizeObserver(([entry]) => {
    if (!entry || entry.contentRect.width === 0) return;
    this.#size = { width: entry.contentRect.width, height: entry.contentRect.height };
    this.requestUpdate();
  });

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#unfollowBeside?.();
  }

  /** @override */
  firstUpdated() {
    keepHistoryCurrent(this.app);
    const scroll = this.renderRoot.querySelector(".scroll");
    if (scroll) this.#resize.observe(scroll);
  }

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [
      state.run.rowsVersion,
      state.run.shown,
      state.run.frame?.group,
      state.selection.lit,
      state.selection.history,
      state.run.beside,
      state.playback.figure,
    ];
  }

  get #gutter() {
    return this.#isDown ? GUTTER.narrow : GUTTER.wide;
  }

  get #isDown() {
    return this.#size.width < NARROW;
  }

  /** Adds new events to the layout. The event log ends at the current tick, but later events are kept while the branch stays the same. */
  #updateLayout() {
    const { beside } = this.state.run;
    const apps = beside ? [this.app, beside.app] : [this.app];
    const states = apps.map(({ store }) => store.state);
    const of = [this.#hasHeartbeats, ...states.map(({ run: { branch, frame } }) => `${branch} ${frame?.group}`)].join();
    const isLost = (/** @type {DiagramLayout} */ { first, arrows }, /** @type {number} */ index) =>
      (states[index]?.run.rows[0]?.number ?? first) < first || arrows.length > ARROWS_MAX;
    if (this.#layout.of !== of || this.#layout.runs.some(isLost)) {
      const hasHeartbeats = this.#hasHeartbeats;
      const scale = new Scale();
      const runs = states.map(({ run: { frame } }) => new DiagramLayout((row) => isShown(row, frame) && (hasHeartbeats || !isHeartbeat(row)), scale));
      const [previous] = this.#layout.runs;
      const { rows } = this.state.run;
      const last = rows.at(-1)?.number ?? -1;
      // Earlier rows were loaded. Keep the later ones too, if there is no gap before them.
      if (this.#layout.of === of && !beside && previous && previous.first <= last && previous.arrows.length <= ARROWS_MAX) {
        takeInOrder(runs, [[...rows, ...previous.rows.filter(({ number }) => number > last)]], Infinity);
      }
      this.#layout = { of, scale, runs };
    }
    const { runs } = this.#layout;
    const fresh = states.map(({ run: { rows } }, index) => {
      let first = rows.length;
      while (first > 0 && (rows[first - 1]?.number ?? 0) > (runs[index]?.last ?? -1)) first -= 1;
      return rows.slice(first);
    });
    // One of two side-by-side runs is updated before the other, so add events only up to the tick that both have reached.
    const until = apps.length === 1 ? Infinity : Math.min(...states.map(({ run: { shown } }) => shown.tick));
    takeInOrder(runs, fresh, until);
    runs.forEach((run, index) => {
      const {
        run: { frame },
      } = states[index];
      // Keep the spans from the latest tick seen, because an earlier frame does not know when its faults will end.
      if (!frame || (frame.tick <= run.bands.tick && frame.next_event <= run.bands.next)) return;
      const spans = apps[index].now.faultHistory(run.rows[0]?.tick ?? 0);
      if (spans) run.bands = { tick: frame.tick, next: frame.next_event, spans };
    });
    return { apps, runs, scale: this.#layout.scale };
  }

  /**
   * @param {{ apps: { store: import("../../state/store.js").Store }[], runs: DiagramLayout[] }} known
   * @param {number} across
   * @returns {Track[]}
   */
  #tracks({ apps, runs }, across) {
    const lanes = apps.map(({ store: { state } }) => lanesOf(state.run.frame?.replica_count ?? 0, state.run.frame?.client_count ?? 0));
    const count = lanes.reduce((all, { length }) => all + length, 0);
    const room = (across - this.#gutter - 8 - TRACK_GAP * (apps.length - 1)) / count;
    let start = this.#gutter;
    return apps.flatMap((app, index) => {
      const [layout, names] = [runs[index], lanes[index]];
      if (!layout || !names) return [];
      const from = start;
      start += names.length * room + TRACK_GAP;
      return { app, layout, lanes: names, lane: (name) => from + (names.indexOf(name) + 0.5) * room, sides: [from, from + names.length * room] };
    });
  }

  /** A selected message's caption lasts until the run moves on. @override */
  willUpdate() {
    if (this.state.playback.isPlaying || this.state.selection.lit !== null) this.#selected = "";
  }

  /** @override */
  render() {
    const { frame, shown, beside } = this.state.run;
    const lit = this.state.selection.lit ?? shownHistory(this.state)?.op ?? null;
    if (!frame) return nothing;
    this.#renderedOffset = this.#scrollOffset;
    const known = this.#updateLayout();
    const { scale } = known;
    const isDown = this.#isDown;
    const head = isDown ? HEAD.narrow : HEAD.wide;
    const across = isDown ? this.#size.width : this.#size.height;
    const tracks = this.#tracks(known, across);
    const [own] = tracks;
    if (!own) return nothing;
    const { rows } = own.layout;
    const reply = lit === null ? undefined : rows.findLast((row) => row.op === lit && row.waited_ticks !== null);
    const breakdown = reply ? this.app.now.latencyBreakdown(reply.number) : null;
    this.#isRequestCut = reply !== undefined && breakdown === null && (rows[0]?.tick ?? 0) >= reply.tick - (reply.waited_ticks ?? 0);
    const last = Math.max(shown.tick, scale.last);
    const end = scale.at(last);
    const length = head + end + END;
    this.#now = head + scale.at(shown.tick);
    const [width, height] = isDown ? [across, Math.max(length, this.#size.height)] : [Math.max(length, this.#size.width), across];
    const at = (/** @type {number} */ along, /** @type {number} */ over) =>
      isDown ? { x: round(over), y: round(head + along) } : { x: round(head + along), y: round(over) };
    const from = this.#scrollOffset - head - OVERSCAN;
    const to = this.#scrollOffset + (isDown ? this.#size.height : this.#size.width) + OVERSCAN;
    /** @type {View} */
    const view = { at, end, across, gutter: this.#gutter, isDown, from, to, isSeen: (start, end) => end >= from && start <= to, labels: [] };
    const part = beside?.parting?.tick ?? null;
    const partName =
      part === null || part > last ? undefined : placeLabel("runs diverge", [at(scale.at(part) + (isDown ? -4 : 4), view.gutter + 13)], view.labels);
    const views = tracks.map((track) => this.#views(track, view));
    const bands = tracks.flatMap((track) => this.#bands(track, scale, view));
    return html`<div class="scroll" tabindex="0" role="group" aria-label="Messages over time" @scroll=${this.#onScroll}>
        <svg class="all" width=${width} height=${height} @click=${(/** @type {MouseEvent} */ event) => this.#onClick(event, scale, head)}>
          ${tracks.map((track) => this.#lanes(track, view))}
          ${timeAxis(scale, last, view)}
          ${bands.map(({ band }) => band)}
          ${this.#arrows(tracks, breakdown, head, view)}
          ${views}
          ${bands.map(({ label }) => label)}
          ${tracks.map((track) => track.layout.marks.filter(({ place }) => view.isSeen(place, place)).map((mark) => this.#mark(mark, at, track.lane)))}
          ${this.#steps(own, scale, view)}
          ${part === null || !partName ? nothing : svg`${lineOf("part", scale.at(part), [view.gutter, across - 6], at)}${textAt("part-text", partName, "runs diverge")}`}
          ${lineOf("now", scale.at(shown.tick), [view.gutter, across - 6], at)}
        </svg>
      </div>
      ${this.#names(tracks, across, head)}
      <div class="foot" ?hidden=${Boolean(this.state.playback.figure)}>
        <p role="status">${this.#hoverText || this.#selected || (breakdown ? breakdownText(breakdown) : "Select a message to go to it and follow its op. On the axis, // skips idle time and ◆ starts or ends a fault.")}</p>
        <span class="save">Save as <button class="link" @click=${() => this.#save("png")}>PNG</button> <button class="link" @click=${() => this.#save("svg")}>SVG</button></span>
        <label class="check"><input type="checkbox" .checked=${this.#hasHeartbeats} @change=${this.#toggleHeartbeats} /><span>Heartbeats</span></label>
      </div>`;
  }

  /**
   * Draws a band for the duration of each fault.
   * @param {Track} track
   * @param {Scale} scale
   * @param {View} view
   */
  #bands({ layout, sides }, scale, { at, end, isSeen, labels }) {
    return layout.bands.spans.flatMap(({ from, until: to, label: text }) => {
      const [start, stop] = [scale.at(from), Math.min(end + TAIL, to === null ? end + TAIL : scale.at(to))];
      if (!isSeen(start, stop)) return [];
      const [a, b] = [at(start, sides[0]), at(stop, sides[1])];
      // The label follows the scroll position, but not beyond the end of its band.
      const begins = Math.max(start, this.#scrollOffset + 6);
      const places = LABEL_ROWS.map((row) => (this.#isDown ? at(begins + 12 + row, sides[0] + 2) : at(begins + 4, sides[1] - 3 - row)));
      const place = begins <= stop ? placeLabel(text, places, labels) : undefined;
      // Bands overlap, so a line under each label shows how long that fault lasted.
      const extent = place && !this.#isDown ? svg`<line class="band-extent" x1=${a.x} x2=${b.x} y1=${place.y + 3} y2=${place.y + 3}/>` : nothing;
      const band = svg`<g><title>${text}</title><rect class="band" x=${a.x} y=${a.y} width=${Math.max(1, b.x - a.x)} height=${Math.max(1, b.y - a.y)}/>${extent}</g>`;
      return { band, label: place ? textAt("band-text", place, text) : nothing };
    });
  }

  /**
   * @param {Track} track
   * @param {View} view
   */
  #lanes({ layout: { marks }, lanes, lane, app }, { at, end }) {
    const isUpNow = (/** @type {string} */ name) => app.store.state.run.frame?.replicas[Number(name)]?.up ?? true;
    return lanes.flatMap((name) =>
      uptimeIntervals(name, marks, end, isUpNow(name)).map(({ from, to, isUp }) =>
        lineOf(`lane ${isUp ? "" : "down"}`, from, [lane(name), lane(name)], at, to),
      ),
    );
  }

  /**
   * @param {Track} track
   * @param {View} view
   */
  #views({ layout: { marks }, sides }, { at, isSeen, labels }) {
    const views = marks.filter(({ moment, place }) => moment === "start-view" && isSeen(place, place));
    return views.map(({ place, view }) => {
      const text = `view ${shortViewText(view ?? 0)}`;
      const name = placeLabel(
        text,
        LABEL_ROWS.map((row) => (this.#isDown ? at(place + 16 + row, sides[1] - 46) : at(place + 5, sides[1] - 3 - row))),
        labels,
      );
      return svg`<g class=${hueOf(view ?? 0)}>${lineOf("view", place, sides, at)}${name ? textAt("view-text", name, text) : nothing}</g>`;
    });
  }

  /**
   * Marks the events of the open history on their lanes.
   * @param {Track} track
   * @param {Scale} scale
   * @param {View} view
   */
  #steps({ layout, lane }, scale, { at, isSeen }) {
    const texts = new Map(shownHistory(this.state)?.lines.flatMap(({ events, text }) => events.map((number) => /** @type {const} */ ([number, text]))));
    return (texts.size === 0 ? [] : layout.rows.filter(({ number }) => texts.has(number))).map((row) => {
      const [name, place] = [laneOf(row), scale.at(row.tick)];
      if (name === null || row.big || !isSeen(place, place)) return nothing;
      const { x, y } = at(place, lane(name));
      return svg`<circle class="step" cx=${x} cy=${y} r="4"><title>${texts.get(row.number)}</title></circle>`;
    });
  }

  /**
   * @param {Track[]} tracks
   * @param {Breakdown | null} breakdown
   * @param {number} head
   * @param {View} view
   */
  #arrows(tracks, breakdown, head, { at, end, isSeen, labels }) {
    const isDown = this.#isDown;
    const visibleArrows = tracks.flatMap(({ layout, lane, app }) =>
      layout.arrows.filter((arrow) => isSeen(arrow.start, arrow.end)).map((arrow) => ({ arrow, isOwn: app === this.app, ...endsOf(arrow, end, at, lane) })),
    );
    const places = tracks.flatMap(({ lanes, lane }) => lanes.map(lane));
    const history = shownHistory(this.state);
    const followed = this.state.selection.lit === null && history?.messages.length ? new Set(history.messages) : null;
    // Messages of the selected op get their labels placed first.
    const first = visibleArrows.filter(({ arrow, isOwn }) => isOwn && followed?.has(arrow.sent.number));
    const names = placeNames(
      [...new Set([...first, ...(visibleArrows.length > LABELLED_ARROWS_MAX ? [] : visibleArrows)])].map(({ arrow, a, b }) => ({
        key: arrow,
        text: packetText(arrow.kind, arrow.sent.op ?? -1, arrow.sent.to, arrow.sent.message),
        a,
        b,
      })),
      ({ top, bottom, left, right }) =>
        (isDown ? top : left) < this.#scrollOffset + head || (isDown ? right > this.#size.width : places.some((place) => place > top && place < bottom)),
      labels,
      visibleArrows,
    );
    // Keyed, so that arrows that stay visible keep their DOM elements.
    return repeat(
      visibleArrows,
      ({ arrow, isOwn }) => `${isOwn} ${arrow.packet}`,
      ({ arrow, isOwn, a, b }) => this.#arrow(arrow, a, b, names.get(arrow), isOwn ? breakdown : null, isOwn ? followed : null),
    );
  }

  /**
   * @param {Track[]} tracks
   * @param {number} across
   * @param {number} head
   */
  #names(tracks, across, head) {
    const isDown = this.#isDown;
    const [width, height] = isDown ? [across, head - 4] : [head - 10, across];
    const texts = tracks.flatMap(({ lanes, lane }) =>
      lanes.map((name) => {
        const text = name === `c${this.state.run.frame?.own_client}` ? "You" : nodeLabel(name);
        return isDown
          ? svg`<text class="name" x=${round(lane(name))} y="17" text-anchor="middle">${text}</text>`
          : svg`<text class="name" x="10" y=${round(lane(name) + 4.5)}>${text}</text>`;
      }),
    );
    return html`<svg class="names" aria-hidden="true" width=${width} height=${height}><rect width=${width} height=${height} /><text class="tick" x="10" y="17">tick</text>${texts}</svg>`;
  }

  /**
   * @param {Arrow} arrow
   * @param {Point} a
   * @param {Point} b
   * @param {Point | undefined} name the position of its label, if there is room
   * @param {Breakdown | null} breakdown the latency breakdown of the highlighted request
   * @param {Set<number> | null} followed the numbers of the events that sent the selected op's messages
   */
  #arrow(arrow, a, b, name, breakdown, followed) {
    const { sent, met, fate, kind } = arrow;
    const { lit } = this.state.selection;
    const isLit =
      lit === null
        ? followed?.has(sent.number)
        : (sent.op === lit && isAboutOp(kind) && sent.tick >= (breakdown?.sent ?? 0)) || breakdown?.requests.includes(arrow.packet) === true;
    const form = classOf(kind);
    const classes = [
      "arrow",
      fate === "lost" ? "lost" : fate === "delivered" ? "" : "way",
      sent.view === null ? "" : hueOf(sent.view),
      isAnswer(kind) || form === "client" || form === "repair" ? "hollow" : "",
      form === "heartbeat" ? "quiet" : "",
      comparePositions(sent, this.state.run.shown) > 0 ? "ahead" : "",
      isLit ? "lit" : lit === null && !followed ? "" : "faded",
    ];
    const d = `M${a.x} ${a.y}L${b.x} ${b.y}`;
    const words = rowText(met ?? sent);
    return svg`<g class=${classes.join(" ")} @click=${(/** @type {Event} */ event) => this.#go(event, arrow)} @pointerenter=${() => this.#setHoverText(words)} @pointerleave=${() => this.#setHoverText("")}>
      <path class="hit" d=${d}/>
      <path class="line" d=${d}/>
      ${fate === "lost" ? svg`<path class="end" d="M${b.x - 4} ${b.y - 4}l8 8m0 -8l-8 8"/>` : svg`<path class="tip" d=${ARROWHEAD} transform="translate(${b.x} ${b.y}) rotate(${round((Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI)})"/>`}
      ${name ? svg`<text class="word" x=${round(name.x)} y=${round(name.y)}>${packetText(kind, sent.op ?? -1, sent.to, sent.message)}</text>` : nothing}
    </g>`;
  }

  /**
   * @param {Mark} mark
   * @param {(along: number, over: number) => { x: number, y: number }} at
   * @param {(name: string) => number} lane
   */
  #mark(mark, at, lane) {
    if (mark.moment === "fault") {
      const { x, y } = at(mark.place, this.#gutter);
      return svg`<path class="mark" d="M${x - 5} ${y}l5 -5l5 5l-5 5Z" @pointerenter=${() => this.#setHoverText(mark.text)} @pointerleave=${() => this.#setHoverText("")}/>`;
    }
    const name = laneOf(mark);
    if (name === null || mark.moment === "start-view") return nothing;
    const { x, y } = at(mark.place, lane(name));
    const text = html`${rowText(mark)}`;
    if (mark.moment === "commit") {
      const beside = at(mark.place, lane(name) - 13);
      return svg`<path class="commit" d="M${beside.x - 4} ${beside.y}l3 4l6 -9"><title>${text}</title></path>`;
    }
    if (mark.moment === "crash" || mark.moment === "kill")
      return svg`<path class="end" d="M${x - 6} ${y - 6}l12 12m0 -12l-12 12"><title>${text}</title></path>`;
    return svg`<circle class="mark ${mark.moment}" cx=${x} cy=${y} r="4.5"><title>${text}</title></circle>`;
  }

  /** @param {string} words */
  #setHoverText(words) {
    if (this.#hoverText === words) return;
    this.#hoverText = words;
    this.requestUpdate();
  }

  /** @param {"png" | "svg"} kind */
  async #save(kind) {
    const [all, names] = this.renderRoot.querySelectorAll("svg");
    const scroll = this.renderRoot.querySelector(".scroll");
    if (!all || !scroll) return;
    const box = { x: scroll.scrollLeft, y: scroll.scrollTop, width: scroll.clientWidth, height: scroll.clientHeight };
    const picture = exportVisibleSvg(all, box, { over: names ?? null, paper: getComputedStyle(this).backgroundColor, faces: await facesInline() });
    save(kind === "png" ? await pngOf(picture) : svgFile(picture.svg), `vsr-messages-${this.state.run.frame?.seed ?? ""}-${this.state.run.shown.tick}.${kind}`);
  }

  #toggleHeartbeats() {
    this.#hasHeartbeats = !this.#hasHeartbeats;
    this.requestUpdate();
  }

  /**
   * @param {Event} event
   * @param {Arrow} arrow
   */
  #go(event, { sent, met, kind }) {
    event.stopPropagation();
    const { store } = this.app;
    const row = met ?? sent;
    // Other messages name an op too, such as a log's head, but do not carry it.
    const isOwn = this.#layout.runs[0]?.rows.includes(sent);
    const op = !isOwn ? null : isAboutOp(kind) ? row.op : sent.kind === "Request" ? this.#preparedAs(row) : null;
    this.#selected = op ? "" : rowText(row);
    this.#hoverText = "";
    this.requestUpdate();
    store.selection.light(null);
    if (op) store.selection.showHistory(String(op));
    void this.app.time.seek({ tick: row.tick, step: row.step });
  }

  /**
   * @param {EventRow} delivery the event that delivered a request
   * @returns {number | null} the op that its receiver then prepared for the client
   */
  #preparedAs({ number, tick, replica, client }) {
    const isPrepare = (/** @type {EventRow} */ row) =>
      row.number > number && row.tick === tick && row.class === "replication" && row.replica === replica && row.client === client && row.view === null;
    return this.#layout.runs[0]?.rows.find(isPrepare)?.op ?? null;
  }

  /**
   * @param {MouseEvent} event
   * @param {Scale} scale
   * @param {number} head
   */
  #onClick(event, scale, head) {
    const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
    const along = (this.#isDown ? event.clientY - box.top : event.clientX - box.left) - head;
    this.#selected = "";
    this.app.store.selection.light(null);
    this.app.store.selection.showHistory(null);
    void this.app.time.seek({ tick: Math.round(scale.tickAt(along, Math.max(this.state.run.shown.tick, scale.last))), step: 0 });
  }

  /** @param {Element} scroll */
  #offsetOf(scroll) {
    return this.#isDown ? scroll.scrollTop : scroll.scrollLeft;
  }

  /** @param {Event} event */
  #onScroll(event) {
    const place = this.#offsetOf(/** @type {Element} */ (event.currentTarget));
    // Ignore scroll events caused by this component's own scrolling.
    if (place === this.#scrollOffset) return;
    const isBack = place < this.#scrollOffset;
    this.#scrollOffset = place;
    this.#isFollowing = this.#distanceOutOfView() === 0;
    if (isBack && place < OVERSCAN && this.#scrollAnchor === null) this.#loadEarlierEvents();
    if (Math.abs(place - this.#renderedOffset) > OVERSCAN / 2) this.requestUpdate();
  }

  /** Loads earlier events, without moving the visible part. */
  #loadEarlierEvents() {
    const { rowsVersion } = this.state.run;
    this.app.now.readBack();
    if (this.state.run.rowsVersion !== rowsVersion) this.#scrollAnchor = this.#now - this.#scrollOffset;
  }

  /** @returns {number} how far the current tick is outside the viewport, in pixels; negative if before it */
  #distanceOutOfView() {
    const now = this.#now - this.#scrollOffset;
    return now < 0 ? now : Math.max(0, now - this.#followRange);
  }

  /** The length of the part of the viewport in which the current tick is kept. */
  get #followRange() {
    return Math.max(END, (this.#isDown ? this.#size.height : this.#size.width) - END);
  }

  /** @override */
  updated() {
    const scroll = this.renderRoot.querySelector(".scroll");
    if (!scroll) return;
    // After a seek, the second run arrives later than this one.
    this.#unfollowBeside?.();
    this.#unfollowBeside = this.state.run.beside?.app.store.subscribe(() => this.state.playback.isPlaying || this.requestUpdate());
    const before = this.#scrollOffset;
    if (this.#scrollAnchor !== null) {
      const place = this.#now - this.#scrollAnchor;
      this.#scrollAnchor = null;
      scroll.scrollTo(this.#isDown ? { top: place } : { left: place });
    }
    this.#scrollOffset = this.#offsetOf(scroll);
    const distance = this.#isFollowing ? this.#distanceOutOfView() : 0;
    if (distance !== 0) {
      // Scroll a little further than needed, so that the view does not move on every tick. Overshooting the whole range would scroll back
      // and forth forever.
      const by = distance + Math.sign(distance) * Math.min(OVERSCAN, this.#followRange / 2);
      scroll.scrollBy(this.#isDown ? { top: by } : { left: by });
      this.#scrollOffset = this.#offsetOf(scroll);
    }
    // Rendering can move the scroll position again, so an immediate update could loop without yielding.
    if (this.#scrollOffset !== before) requestAnimationFrame(() => this.requestUpdate());
    // Load earlier events if the diagram does not fill the viewport, or the highlighted request starts before them.
    const { isPlaying } = this.state.playback;
    const { beside } = this.state.run;
    const isShort = this.#isDown ? scroll.scrollHeight <= scroll.clientHeight : scroll.scrollWidth <= scroll.clientWidth;
    if ((isShort || this.#isRequestCut) && !isPlaying && !beside && this.#scrollAnchor === null) this.#loadEarlierEvents();
  }
}

/**
 * Adds new events to their runs' layouts in tick order across all runs, because the runs share a time axis.
 * @param {DiagramLayout[]} runs
 * @param {EventRow[][]} fresh the new events of each run
 * @param {number} until the last tick to add
 */
function takeInOrder(runs, fresh, until) {
  const next = fresh.map(() => 0);
  for (;;) {
    const ticks = fresh.map((rows, index) => rows[next[index] ?? 0]?.tick ?? Infinity);
    const first = Math.min(...ticks);
    if (first === Infinity || first > until) return;
    const index = ticks.indexOf(first);
    const row = fresh[index]?.[next[index] ?? 0];
    if (row) runs[index]?.take(row);
    next[index] = (next[index] ?? 0) + 1;
  }
}

/**
 * @param {string} kind
 * @param {number} along
 * @param {[number, number]} sides
 * @param {View["at"]} at
 * @param {number} to the end position on the time axis, for a line along it
 */
function lineOf(kind, along, sides, at, to = along) {
  const [a, b] = [at(along, sides[0]), at(to, sides[1])];
  return svg`<path class=${kind} d="M${a.x} ${a.y}L${b.x} ${b.y}"/>`;
}

/**
 * @param {string} kind
 * @param {Point} place
 * @param {string} text
 */
function textAt(kind, { x, y }, text) {
  return svg`<text class=${kind} x=${x} y=${y}>${text}</text>`;
}

/**
 * @param {EventRow} row
 * @returns {string | null} the lane of the event's replica or client
 */
function laneOf({ replica, client }) {
  if (replica !== null) return String(replica);
  return client === null ? null : `c${client}`;
}

/**
 * @param {string} lane
 * @param {Mark[]} marks
 * @param {number} end
 * @param {boolean} isUpNow decides if no crash or restart is among the loaded events
 * @returns {{ from: number, to: number, isUp: boolean }[]} the intervals in which the process was up or down
 */
function uptimeIntervals(lane, marks, end, isUpNow) {
  const turns = marks.filter((mark) => laneOf(mark) === lane && UPTIME_KINDS.includes(mark.moment));
  const stretches = [{ from: 0, to: end + TAIL, isUp: turns[0] ? turns[0].moment !== "restart" : isUpNow }];
  for (const { moment, place: from } of turns) {
    const last = stretches[stretches.length - 1];
    if (last) last.to = from;
    stretches.push({ from, to: end + TAIL, isUp: moment === "restart" });
  }
  return stretches;
}

/**
 * @param {Arrow} arrow
 * @param {number} known the end of the time axis
 * @param {(along: number, over: number) => Point} at
 * @param {(name: string) => number} lane
 * @returns {{ a: Point, b: Point }} the arrow's ends; a lost or in-flight message stops partway
 */
function endsOf({ from, to, start, end: met, fate }, known, at, lane) {
  const end = Math.min(met, known);
  const reach = fate === "delivered" ? 1 : LOST_REACH;
  const [first, last] = [lane(from), lane(to)];
  return { a: at(start, first), b: at(start + (end - start) * reach, first + (last - first) * reach) };
}

customElements.define("vsr-diagram", Diagram);
