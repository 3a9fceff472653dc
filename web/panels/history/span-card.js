/** The card of a span of the timeline: an outage with its proved cause, a fault, or a view. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { capitalised, durationText, secondsText } from "../../pure/format.js";
import { faultEffect } from "../../pure/help/fault-effects.js";
import { lengthText, viewChangeRange, viewsOf } from "../../pure/strip/spans.js";
import { inquire, removeFault, showOutageGroup, watchBoth } from "../../state/analysis/inquiry.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { branchOf, challengeOf, inspectedOf, liveOf, mayEdit } from "../../state/store.js";
import { wholeStrip } from "../../state/strip.js";
import { DetailsCard } from "../details/card.js";
import { momentList } from "../details/parts.js";
import { faultMessages, meanwhile } from "./fault-parts.js";
import { toneOf } from "./history-card.js";
import { showMessages } from "../details/zoom.js";
import { detailsSection, whatHappened } from "../what-happened/in-card.js";

/** @import { Inspected, ViewChange } from "../../pure/strip/spans.js" */
/** @import { Actor, OutageCard, Removal, Strip, StripFault } from "../../pure/types.js" */
/** @import { Findings } from "../../state/analysis/inquiry.js" */
/** @import { Content } from "../details/card.js" */
/** @import { State } from "../panel.js" */

/** @type {Record<Actor, string>} */
const ACTORS = {
  person: isEmbed ? "An action injected it" : "You injected it",
  story: "The script injected it",
  nemesis: "It was injected at random",
  settle: "The quiesce phase injected it",
};
const VIEW_CHANGE =
  "In a view change, a quorum votes to replace the primary. " + "The next replica in turn collects their logs, and starts the view with the newest.";

export class SpanCard extends DetailsCard {
  /** @type {Findings} */
  #findings = {};
  /** What the findings are about. @type {{ inspected: Inspected | null, acts: unknown }} */
  #asked = { inspected: null, acts: null };
  /** It stays the same while a span grows. */
  #subject = "";

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#asked = { inspected: null, acts: null };
  }

  /** @override */
  get restMs() {
    return 200;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.playback.isPlaying];
  }

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    const inspected = inspectedOf(this.state);
    const subject = `${inspected?.kind} ${inspected?.id}`;
    if (subject !== this.#subject) this.renderRoot.querySelector(".content")?.scrollTo(0, 0);
    this.#subject = subject;
  }

  /** Asks again when the subject or the run's actions change. @override */
  willUpdate() {
    const asked = { inspected: inspectedOf(this.state), acts: branchOf(this.state)?.acts };
    const { inspected, acts } = asked;
    const before = this.#asked;
    if (inspected === before.inspected && acts === before.acts) return;
    this.#asked = asked;
    if (inspected?.kind !== before.inspected?.kind || inspected?.id !== before.inspected?.id) this.#findings = {};
    if (!inspected) return;
    const report = (/** @type {Findings} */ findings) => {
      if (findings.outage && !this.#findings.outage) showOutageGroup(this.app, findings.outage.group);
      this.#findings = findings;
      this.requestUpdate();
    };
    void inquire(this.app, inspected, () => this.#asked === asked, report);
  }

  /** A span that had not ended is examined again once it has, or once the run pauses. @override */
  updated() {
    const inspected = inspectedOf(this.state);
    const { tick } = this.state.run.shown;
    if (!inspected?.isOpen || tick <= inspected.tick) return;
    const span = this.#spanNow(inspected);
    if (!span || (span.until === null && this.state.playback.isPlaying)) return;
    this.app.store.selection.inspect({ ...inspected, tick: span.until ?? tick, isOpen: span.until === null });
  }

  /** @param {Inspected} inspected */
  #spanNow({ kind, id, tick }) {
    const { now } = this.app;
    if (kind === "outage") return outageIn(now.strip(id, id, 1), id);
    const shown = this.state.run.shown.tick;
    if (kind === "view") return viewsOf(now.strip(Math.max(0, tick - 1), shown, shown) ?? { roles: [] }).get(id);
    const start = this.#findings.fault?.from ?? tick;
    return faultIn(now.strip(start, start, 1), id);
  }

  /** @override */
  render() {
    const inspected = inspectedOf(this.state);
    if (!inspected) return nothing;
    const strip = wholeStrip(this.app) ?? null;
    if (inspected.kind === "view") return this.card(this.#view());
    return this.card(inspected.kind === "outage" ? this.#outage(strip, inspected) : this.#fault(strip, inspected.id));
  }

  /** @param {Strip | null} strip @param {Inspected} inspected @returns {Content} */
  #outage(strip, { id: from, tick: to }) {
    const { outage, failure } = this.#findings;
    const name = "Outage";
    if (failure) return { title: name, headline: failure };
    if (outage === null) return { title: name, headline: "This run has no such outage." };
    const zoom = showMessages(this.app, { from, to });
    const subtitle = outageIn(strip, from)?.title;
    if (!outage) return { title: name, subtitle, text: "Replaying…", isBusy: true, actions: [zoom] };
    const [cause, ...others] = outage.causes;
    const facts = outage.facts.map(({ tick, text, kind }) => ({ tick, step: 0, text, tone: toneOf(kind) }));
    const headline = cause ? `Cause: ${cause.removal.label}.` : unprovedText(outage);
    const otherCauses = others.map(({ removal, proof }) => html`<p><b>Cause: ${removal.label}.</b> ${proof} ${this.#watchBoth(removal, "link")}</p>`);
    return {
      name,
      title: outage.title,
      subtitle: `outage, from ${secondsText(outage.since)}`,
      body: html`${whatHappened(this.app, `outage.${from}`, outage.group)}
        <p><b role="status" aria-busy=${outage.trial !== null}>${headline}</b> ${cause?.proof}</p>
        ${otherCauses}`,
      sections: [detailsSection(() => momentList(this.app, facts))],
      actions: [zoom, cause && this.#watchBoth(cause.removal)],
    };
  }

  /** @param {Strip | null} strip @param {number} id @returns {Content} */
  #fault(strip, id) {
    const { removal, service, failure } = this.#findings;
    const name = "Fault";
    if (failure) return { title: name, headline: failure };
    // The summary of a long run leaves out brief faults.
    const fault = faultIn(strip, id) ?? this.#findings.fault;
    const isBusy = removal === undefined;
    if (!fault && !removal) return { title: name, text: isBusy ? "Replaying…" : "No action injected this, so it cannot be removed.", isBusy };
    const { frame } = this.state.run;
    const active = frame?.active_faults.filter(({ incident }) => incident === id) ?? [];
    const { reason, button } = fault ? this.#editing(fault) : {};
    return {
      name,
      isBusy,
      title: fault?.label ?? removal?.label ?? name,
      subtitle: active.length > 0 ? "active fault" : "fault",
      headline: fault && faultEffect(fault.verb, frame?.tools ?? []),
      text: fault && originText(fault),
      faults: active,
      body: html`${fault && strip ? meanwhile(this.app, strip, fault) : nothing} ${service ? html`<p class="num">${service}</p>` : nothing}
        ${reason ? html`<p class="soft">${reason}</p>` : nothing}`,
      actions: [button, fault && faultMessages(this.app, fault), removal && [this.#remove(removal), this.#watchBoth(removal)]],
    };
  }

  /** @returns {Content} */
  #view() {
    const { change, steps = [], failure } = this.#findings;
    const name = "View";
    if (failure) return { title: name, headline: failure };
    if (change === null) return { title: name, headline: "This run has no such view." };
    if (!change) return { title: name, text: "Replaying…", isBusy: true };
    const hasChange = change.from !== change.until || steps.length > 0;
    return {
      name,
      title: capitalised(change.name),
      subtitle: `${hasChange ? "view change, from" : "from"} ${secondsText(change.from)}`,
      headline: viewText(change),
      text: hasChange ? VIEW_CHANGE : "A view has one primary, which orders all requests.",
      body: momentList(this.app, steps),
      actions: [showMessages(this.app, viewChangeRange(change, liveOf(this.state).tick))],
    };
  }

  /** Offers to edit a fault, or says why it has no grips. @param {StripFault} fault */
  #editing({ act, by }) {
    const { handle } = this.#findings;
    if (!mayEdit(this.state) || by === null) return {};
    if (act === null) return { reason: "Only your own faults can be moved." };
    if (handle?.lock) return { reason: `It cannot be moved. ${handle.lock}` };
    return { button: handle && html`<button title="Move, resize or repeat it" @click=${() => editorOf(this.app).open(act)}>Edit</button>` };
  }

  /** @param {Removal} removal */
  #remove(removal) {
    // A challenge's setup is not the visitor's to change.
    if (challengeOf(this.state)) return nothing;
    const hint = "Opens the same run without it, as a branch";
    return html`<button title=${hint} @click=${() => removeFault(this.app, removal)}>Remove this fault</button>`;
  }

  /** @param {Removal} removal */
  #watchBoth(removal, look = "") {
    return html`<button class=${look} title="Plays the run with and without the fault, side by side" @click=${() => watchBoth(this.app, removal)}>Watch both runs</button>`;
  }
}

/** @param {Strip | null} strip @param {number} from */
const outageIn = (strip, from) => strip?.outages.find((outage) => outage.from === from);

/** @param {Strip | null} strip @param {number} id */
const faultIn = (strip, id) => strip?.faults.find((fault) => fault.id === id);

/** @param {StripFault} fault */
function originText(fault) {
  const actor = fault.by ? ACTORS[fault.by] : "The replica stopped by itself";
  return `${actor} at ${secondsText(fault.from)}${fault.until === null ? "" : lengthText(fault)}.`;
}

/** @param {ViewChange} change */
function viewText({ from, until, primary }) {
  if (until === null) return "This view has no primary yet.";
  const length = durationText(until - from);
  if (primary === null) return `This view change was abandoned after ${length}.`;
  return until === from ? `R${primary} is the primary of this view.` : `R${primary} became primary after ${length}.`;
}

/** @param {OutageCard} outage */
function unprovedText({ trial, is_forgotten: isForgotten }) {
  if (trial) return "Replaying without each fault…";
  return isForgotten ? "This outage is too long to tell its cause." : "No replay showed a cause.";
}

customElements.define("vsr-span-card", SpanCard);
