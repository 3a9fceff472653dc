/** A message's card: what it carries, and what its receiver does with it. */

import { html, nothing } from "lit";
import { durationText } from "../../pure/format.js";
import { isShown } from "../../pure/groups.js";
import { KINDS } from "../../pure/message-kinds.js";
import { forecastArrival } from "../../state/analysis/arrival.js";
import { branchOf } from "../../state/store.js";
import { DELAY_TICKS } from "../../state/tools.js";
import { actionContent } from "./actions.js";
import { fieldTable, momentList } from "./parts.js";
import { SubjectCard } from "./subject-card.js";
import { zoomButtons } from "./zoom.js";

/** @import { Details } from "../../pure/engine-types.js" */
/** @import { Position } from "../../pure/link.js" */
/** @import { Packet } from "../../pure/types.js" */

/** The engine looks only so far ahead, so the forecast for a message that is held up is renewed this often. */
const RENEW_TICKS = 200;

export class MessageCard extends SubjectCard {
  /**
   * The message after its arrival in a copy of the run.
   * @type {{ question: string, tick: number, details: Details | null } | null}
   */
  #forecast = null;
  #isForecasting = false;
  /** The packet, as last seen in flight. @type {Packet | undefined} */
  #packet;

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    this.#packet = undefined;
  }

  /** @override */
  render() {
    const { target } = this.state.selection;
    if (target.kind !== "packet") return nothing;
    const { key } = target;
    this.#packet = this.state.run.packets.find((packet) => packet.key === key) ?? this.#packet;
    const present = this.details("message", key);
    // A message on the timeline may be sent after the playhead, or so long before it that the engine has forgotten it.
    const details = present ?? (target.at ? this.#arrival(key, target.at) : null);
    const actions = actionContent(this, this.#actions(key, details, present?.is_in_flight ?? false));
    if (!details && this.#isForecasting) return this.card({ title: "Message", text: "Replaying…", isBusy: true });
    if (!details) return this.card({ title: "Message", text: "It is not in flight at this time.", ...actions });
    const outcome = details.is_in_flight ? this.#arrival(key) : details;
    const heading = details.is_in_flight ? "On arrival" : "What happened";
    return this.card({
      ...details,
      isBusy: details.is_in_flight && this.#isForecasting,
      body: html`${fieldTable(details.fields)}
        <div role="group" aria-label=${heading}><h3>${heading}</h3>${this.#outcome(outcome)}</div>
        ${zoomButtons(this.app)}`,
      sections: [this.ruleSection(details.event), this.fieldsSection(details)],
      ...actions,
    });
  }

  /** @param {Details | null} outcome */
  #outcome(outcome) {
    if (!outcome) return html`<p class="soft">${this.#isForecasting ? "Running ahead…" : "Not known."}</p>`;
    if (outcome.is_in_flight) return html`<p>It is still in flight 10 s from now.</p>`;
    return outcome.moments.length > 0 ? momentList(this.app, outcome.moments) : html`<p>${outcome.text}</p>`;
  }

  /** The run is deterministic, so a forecast holds until its actions change. @param {string} key */
  #arrival(key, from = this.state.run.shown) {
    const { branch, shown, group } = this.state.run;
    const question = [key, branch, group, branchOf(this.state)?.acts].join();
    const known = this.#forecast?.question === question ? this.#forecast : null;
    const isOld = known?.details?.is_in_flight && Math.abs(shown.tick - known.tick) >= RENEW_TICKS;
    if ((!known || isOld) && !this.#isForecasting && !this.app.now.isBusy) void this.#runAhead(key, question, from);
    return known?.details ?? null;
  }

  /** @param {string} key @param {string} question @param {Position} from */
  async #runAhead(key, question, from) {
    const { shown } = this.state.run;
    this.#isForecasting = true;
    const details = await forecastArrival(this.app, key, () => this.isConnected, from);
    this.#forecast = { question, tick: shown.tick, details: details ?? null };
    this.#isForecasting = false;
    this.requestUpdate();
  }

  /** @param {string} key @param {Details | null} details @param {boolean} isInFlight at the playhead */
  #actions(key, details, isInFlight) {
    const { store, now } = this.app;
    const [link] = key.split(".");
    const [from, to] = link.split("to");
    const packet = this.#packet;
    const kind = packet && KINDS[packet.kind];
    const op = details?.op ?? 0;
    /** @param {string} control @param {string} label @param {string} name */
    const fault = (control, label, name, argument = "") => {
      return { control, label, name, acts: isInFlight ? [`${control}.${key}${argument}`] : [] };
    };
    const follow = () => {
      if (packet && !isShown(packet, store.state.run.frame)) now.showGroup(packet.group);
      store.selection.followOp(op);
    };
    return [
      fault("drop", "Drop", "Drop this packet"),
      fault("delay-packet", "Delay", `Delay this packet by ${durationText(DELAY_TICKS)}`, `.${DELAY_TICKS}`),
      fault("dup", "Duplicate", "Duplicate this packet"),
      fault("deliver", "Deliver", "Deliver this packet now"),
      op > 0 && { label: `Follow op ${op}`, run: follow },
      { label: "Show link", run: () => store.selection.selectWire(from, to) },
      kind !== undefined && { control: "hold", label: `Hold every ${kind} on this link`, acts: [`hold.${link}.${kind}`] },
    ];
  }
}

customElements.define("vsr-message-card", MessageCard);
