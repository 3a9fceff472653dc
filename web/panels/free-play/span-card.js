/** The card of the run strip: an outage's facts and proved cause, a fault that can be removed, or all spans as a list. */

import { html, nothing } from "lit";
import { focusedElement } from "../controls/focus.js";
import { isEmbed } from "../../browser/host.js";
import { repeat } from "lit/directives/repeat.js";
import { factTime, LIST, lengthText, listOf } from "../../pure/strip/spans.js";
import { minutesText } from "../../pure/strip/time.js";
import { inquire, removeFault, showOutageGroup, watchBoth } from "../../state/analysis/inquiry.js";
import { branchOf, inspectedOf } from "../../state/store.js";
import { wholeStrip } from "../../state/strip.js";
import { Panel, shared } from "../panel.js";
import { spanCardStyles } from "./span-card-styles.js";

/** @typedef {import("../../pure/strip/spans.js").Inspected} Inspected */

/** @type {Record<import("../../pure/types.js").Actor, string>} */
const ACTORS = {
  person: isEmbed ? "An action injected it" : "You injected it",
  story: "The script injected it",
  nemesis: "It was injected at random",
  settle: "The quiesce phase injected it",
};

export class SpanCard extends Panel {
  /** @override */
  static styles = [shared, spanCardStyles];

  /** @type {import("../../state/analysis/inquiry.js").Findings} */
  #findings = {};
  /** What the findings are about. @type {{ inspected: Inspected | null, acts: unknown }} */
  #asked = { inspected: null, acts: null };
  /** Where the focus returns when the card closes. @type {Element | null} */
  #trigger = null;
  /** Whether the card was opened from the list, to which closing returns. */
  #isFromList = false;
  #wantsFocus = false;

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#trigger = focusedElement();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#asked = { inspected: null, acts: null };
    if (focusedElement() === document.body && this.#trigger instanceof HTMLElement) this.#trigger.focus({ preventScroll: true });
  }

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [inspectedOf(state), state.run.shown, state.run.seeking === null, state.playback.isPlaying, state.run.branch, state.run.frame?.group];
  }

  /** Asks again when the subject or the run's actions change. @override */
  willUpdate() {
    const [inspected, acts] = [inspectedOf(this.state), branchOf(this.state)?.acts];
    const before = this.#asked;
    if (inspected === before.inspected && acts === before.acts) return;
    const asked = { inspected, acts };
    this.#asked = asked;
    if (inspected?.kind !== before.inspected?.kind || inspected?.id !== before.inspected?.id) {
      this.#findings = {};
      this.#wantsFocus = inspected !== null || before.inspected !== null;
    }
    if (!inspected || inspected.kind === "list") return;
    const report = (/** @type {import("../../state/analysis/inquiry.js").Findings} */ findings) => {
      if (findings.outage && !this.#findings.outage) showOutageGroup(this.app, findings.outage.group);
      this.#findings = findings;
      this.requestUpdate();
    };
    void inquire(this.app, inspected, () => this.#asked === asked, report);
  }

  /** @override */
  updated() {
    // The card is far from the strip in tab order. A pointer leaves the focus there, so that the arrow keys go on scrubbing.
    if (this.#wantsFocus && focusedElement()?.role !== "slider")
      /** @type {HTMLElement} */ (this.renderRoot.querySelector("section")).focus({ preventScroll: true });
    this.#wantsFocus = false;
    this.#catchUp();
  }

  /** An outage that had not ended is examined again once it has, or once the run pauses. */
  #catchUp() {
    const [
      inspected,
      {
        run: { shown },
        playback: { isPlaying },
      },
    ] = [inspectedOf(this.state), this.state];
    if (inspected?.kind !== "outage" || !inspected.isOpen || shown.tick <= inspected.tick) return;
    const outage = this.app.now.strip(inspected.id, inspected.id, 1)?.outages.find(({ from }) => from === inspected.id);
    if (outage && (outage.until !== null || !isPlaying))
      this.app.store.selection.inspect({ ...inspected, tick: outage.until ?? shown.tick, isOpen: outage.until === null });
  }

  /** @override */
  render() {
    const inspected = inspectedOf(this.state);
    const { outage, fault, hasFailed } = this.#findings;
    const isList = inspected === null || inspected.kind === "list";
    const title = isList ? "What happened" : (outage?.title ?? fault?.label ?? (inspected.kind === "outage" ? "Outage" : "Fault"));
    const close = () => {
      this.app.store.selection.inspect(!isList && this.#isFromList ? LIST : null);
      this.#isFromList = false;
    };
    const body = isList ? this.#list() : outage ? this.#outage(outage) : inspected.kind === "fault" && "removal" in this.#findings ? this.#fault() : nothing;
    const status = hasFailed ? "The engine crashed in a replay." : outage === null ? "This run has no such outage." : "Replaying…";
    return html`<section tabindex="-1" aria-label=${isList ? title : inspected.kind === "outage" ? "Outage" : "Fault"}>
      <header>
        <h2 class="num">${title}</h2>
        ${inspected ? html`<button class="quiet close" aria-label="Close the card" @click=${close}>×</button>` : nothing}
      </header>
      ${body === nothing ? html`<p class="soft" role="status">${status}</p>` : body}
    </section>`;
  }

  /** @param {number} tick */
  #seek(tick) {
    return this.app.time.seek({ tick, step: 0 });
  }

  /** @param {import("../../pure/types.js").OutageCard} card */
  #outage({ since, facts, causes, trial, is_forgotten: isForgotten }) {
    const { tick: shown } = this.state.run.shown;
    const current = facts.findLastIndex(({ tick }) => tick <= shown);
    const fact = (/** @type {(typeof facts)[number]} */ { tick, text }, /** @type {number} */ index) =>
      html`<li class=${index <= current ? "past" : ""}><button title="Go to tick ${tick}" aria-current=${index === current ? "step" : nothing} @click=${() => this.#seek(tick)}>
        <time class="num">${factTime(tick, since)}</time> <span>${text}</span>
      </button></li>`;
    const cause = (/** @type {(typeof causes)[number]} */ { removal, proof }) =>
      html`<p><b>Cause: ${removal.label}.</b> ${proof}</p><button class="wide" @click=${() => watchBoth(this.app, removal)}>Watch both runs</button>`;
    const unproved = isForgotten ? "This outage is too long to tell its cause." : "No replay showed a cause.";
    const rest = trial ? "Replaying without each fault…" : unproved;
    return html`<div class="causes leading" role="status" aria-busy=${trial !== null}>${causes.length > 0 ? causes.map(cause) : html`<p class="soft">${rest}</p>`}</div>
      <ol class="facts">${facts.map(fact)}</ol>`;
  }

  #fault() {
    const { fault, removal, service } = this.#findings;
    const when =
      fault &&
      html`<p class="num">${fault.by ? ACTORS[fault.by] : "The replica stopped by itself"} at ${minutesText(fault.from, true)}${lengthText(fault)}.</p>
        ${service ? html`<p class="num">${service}</p>` : nothing}`;
    if (!removal) return when ?? html`<p>No action injected this, so it cannot be removed.</p>`;
    // A challenge's setup is not the visitor's to change.
    const canRemove = this.state.story.caption?.step !== "challenge";
    return html`${when}<div class="causes">
      ${canRemove ? html`<button class="wide" title="Opens the same run without it, as a branch" @click=${() => removeFault(this.app, removal)}>Remove this fault</button>` : nothing}
      <button class="wide" @click=${() => watchBoth(this.app, removal)}>Watch both runs</button>
    </div>`;
  }

  #list() {
    const strip = wholeStrip(this.app);
    const entries = strip ? listOf(strip) : [];
    const open = (/** @type {(typeof entries)[number]} */ { from, inspected }) => {
      this.#isFromList = inspectedOf(this.state) !== null;
      void this.#seek(from);
      if (inspected) this.app.store.selection.inspect(inspected);
    };
    const item = (/** @type {(typeof entries)[number]} */ entry) =>
      html`<li class=${entry.kind}><button @click=${() => open(entry)}><time class="num">${minutesText(entry.from, true)}</time> <span>${entry.text}</span></button></li>`;
    return html`<ol class="spans">${repeat(entries, ({ kind, from, inspected, text }) => `${kind} ${from} ${inspected?.id ?? text}`, item)}</ol>
      ${strip?.brief_faults.length ? html`<p class="soft small">Brief random faults, such as lost packets, are not listed.</p>` : nothing}`;
  }
}

customElements.define("vsr-span-card", SpanCard);
