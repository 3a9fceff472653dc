/** The Messages level of the timeline. It lays out a page of the run at a time, and reveals it as the run plays. */

import { html } from "lit";
import { comparePositions } from "../../pure/link.js";
import { layOutMessages, wantedHeight } from "../../pure/messages/draw.js";
import { distanceTo } from "../../pure/messages/episodes.js";
import { fullCapacity, pageCapacity } from "../../pure/messages/scale.js";
import { fitted } from "../../pure/timeline/zoom.js";
import { keepHistoryCurrent } from "../../state/analysis/history-replay.js";
import { findActivity, focusOf } from "../../state/analysis/message-focus.js";
import { MessagePages } from "../../state/analysis/message-pages.js";
import { branchOf, liveOf } from "../../state/store.js";

/** @import { Messages } from "../../pure/messages/types.js" */
/** @import { Form, Range } from "../../pure/timeline/types.js" */
/** @import { App } from "../panel.js" */

/**
 * @typedef {object} Page
 * @property {Messages} messages
 * @property {unknown[]} scope what it was read from
 * @property {Range | null} asked the range of which it is all or a part
 * @property {number} width
 */

/** How far a page that follows the playhead may reach beyond it. */
const AHEAD_TICKS = 600;
/** At high speeds, pages turn no more often than this. */
const TURN_MS = 250;
/** A page is kept when a card narrows the timeline, unless it loses more than this share of its width. */
const SHRINK_MAX = 0.45;

/** @param {unknown[]} one @param {unknown[]} other */
const areSame = (one, other) => one.every((value, index) => value === other[index]);

/** @param {Range} range @param {Range | null} other */
const isSameRange = (range, other) => range.from === other?.from && range.to === other.to;

export class Level {
  #app;
  #onChange;
  #pages;
  #showsAll = false;
  #isLoading = false;
  #loadedAt = -Infinity;
  /** @type {Page | null} */
  #page = null;
  /** @type {{ inputs: unknown[], drawAt: ReturnType<typeof layOutMessages> } | null} */
  #layout = null;
  /** @type {{ inputs: unknown[], drawing: ReturnType<ReturnType<typeof layOutMessages>> } | null} */
  #drawn = null;

  /** @param {App} app @param {() => void} onChange */
  constructor(app, onChange) {
    this.#app = app;
    this.#onChange = onChange;
    this.#pages = new MessagePages(app);
    keepHistoryCurrent(app);
  }

  get #state() {
    return this.#app.store.state;
  }

  get #scope() {
    const { branch, frame, beside } = this.#state.run;
    return [branch, branchOf(this.#state)?.acts, frame?.group, beside, this.#showsAll];
  }

  /** @param {Form} form */
  draw(form) {
    const page = this.#page;
    const isCurrent = page !== null && areSame(page.scope, this.#scope);
    if (!isCurrent || !this.#suits(page, form)) void this.#load(form);
    // After an action, the rest of the old page is a future that will not happen.
    if (isCurrent) this.#reveal(this.#layOut(page.messages, form));
    return this.#drawn?.drawing ?? null;
  }

  /** @param {Page} page @param {Form} form */
  #suits({ messages, asked, width }, form) {
    const { tick } = this.#state.run.shown;
    const hasPlayhead = distanceTo(messages.range, tick) === 0;
    if (Math.min(width, form.width) < Math.max(width, form.width) * (1 - SHRINK_MAX)) return false;
    if (!form.range) return hasPlayhead;
    if (isSameRange(form.range, fitted("messages", messages.range, Infinity))) return true;
    return isSameRange(form.range, asked) && (hasPlayhead || distanceTo(form.range, tick) > 0);
  }

  /** @param {Form} form */
  #request({ range, width }) {
    const { run, playback } = this.#state;
    const { tick } = run.shown;
    const isMovingOn = playback.isPlaying || tick - 1 === this.#page?.messages.range.to;
    const past = isMovingOn ? 0.3 : 0.6;
    if (range) {
      const centre = distanceTo(range, tick) === 0 ? tick : Math.round((range.from + range.to) / 2);
      return { bounds: range, tick: centre, capacity: fullCapacity(width), past };
    }
    // A page that reaches into the future need not be laid out again with each tick.
    const to = isMovingOn ? tick + AHEAD_TICKS : Math.max(1, tick, liveOf(this.#state).tick);
    return { bounds: { from: 0, to }, tick, capacity: pageCapacity(width), past };
  }

  /** @param {Form} form */
  async #load(form) {
    const scope = this.#scope;
    const isTooSoon = this.#state.playback.isPlaying && performance.now() - this.#loadedAt < TURN_MS;
    if (this.#isLoading || (isTooSoon && this.#page && areSame(scope, this.#page.scope))) return;
    this.#isLoading = true;
    const messages = await this.#pages.load({ ...this.#request(form), showsAll: this.#showsAll }).catch(reportError);
    this.#isLoading = false;
    this.#loadedAt = performance.now();
    if (messages) this.#page = { messages, scope, asked: form.range, width: form.width };
    if (messages || !areSame(scope, this.#scope)) this.#onChange();
  }

  /** @param {Messages} messages @param {Form} form */
  #layOut(messages, { width, height, colours }) {
    const { selection, playback, run } = this.#state;
    const hidesNames = playback.figure?.hidesNames;
    const inputs = [messages, width, height, hidesNames, selection.target, selection.lit, selection.history];
    if (!this.#layout || !areSame(inputs, this.#layout.inputs)) {
      const form = { width, height, colours, hidesNames, focus: focusOf(this.#state), branch: run.branch };
      this.#layout = { inputs, drawAt: layOutMessages(messages, form) };
    }
    return this.#layout.drawAt;
  }

  /** @param {ReturnType<typeof layOutMessages>} drawAt */
  #reveal(drawAt) {
    const { shown, frame } = this.#state.run;
    const edge = this.#state.playback.figure ? shown : liveOf(this.#state);
    const now = Math.min(edge.tick, this.#page?.messages.runs[0].now ?? 0);
    const isMidTick = edge.step > 0 && comparePositions(shown, edge) === 0;
    const nextEvent = isMidTick ? frame?.next_event : undefined;
    const inputs = [drawAt, now, nextEvent];
    if (!this.#drawn || !areSame(inputs, this.#drawn.inputs)) this.#drawn = { inputs, drawing: drawAt(now, nextEvent) };
  }

  /** @param {Range | null} span */
  async open(span) {
    if (this.#state.playback.isPlaying) return null;
    const range = await findActivity(this.#app, this.#pages, span, fullCapacity(this.#page?.width ?? innerWidth));
    return this.#state.playback.isPlaying ? null : range;
  }

  sentence() {
    const { summary, subject } = this.#drawn?.drawing ?? {};
    if (summary && !this.#state.run.beside) return summary;
    const bold = `Bold arrows are the messages that counted${subject ? ` for ${subject}` : ""}.`;
    return `${bold} Dots are decisions, × is a lost message, and a torn band skips time.`;
  }

  wantedHeight() {
    const { frame, beside } = this.#state.run;
    const frames = [frame, beside?.app.store.state.run.frame].flatMap((each) => each ?? []);
    const clusters = frames.map((each) => ({
      replicas: each.replica_count,
      clients: each.client_count,
      own_client: each.own_client,
    }));
    return wantedHeight(clusters);
  }

  controls() {
    const toggle = () => {
      this.#showsAll = !this.#showsAll;
      this.#onChange();
    };
    return html`<button class="quiet" aria-pressed=${this.#showsAll} @click=${toggle}
      title="Also show heartbeats, and messages to a crashed replica">Heartbeats</button>`;
  }

  dispose() {
    this.#onChange = () => {};
  }
}
