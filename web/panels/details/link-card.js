/** A network link's card: its faults, and the messages in flight on it. */

import { nothing } from "lit";
import { clogTicksFor } from "../../pure/speed.js";
import { nodeLabel } from "../../pure/stage/sides.js";
import { hasCut, staysClogged, wireOf } from "../../pure/wires.js";
import { DELAY_TICKS } from "../../state/tools.js";
import { actionContent } from "./actions.js";
import { directionForm, formStyles } from "./link-forms.js";
import { fieldTable, subjectList } from "./parts.js";
import { SubjectCard } from "./subject-card.js";

/** @import { Frame, Wire } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

export class LinkCard extends SubjectCard {
  /** @override */
  static styles = [SubjectCard.styles, formStyles];

  /** The length of a clog depends on the speed. @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.playback.pace, state.playback.isAutoPace];
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const { target } = this.state.selection;
    if (!frame || target.kind !== "wire") return nothing;
    const { a, b } = target;
    const ends = `${nodeLabel(a)}–${nodeLabel(b)}`;
    const details = this.details("link", `${a}-${b}`);
    if (!details) return this.card({ title: ends });
    const wires = [wireOf(frame, a, b), wireOf(frame, b, a)].filter((wire) => wire !== undefined);
    const packets = details.packets.map(([key, text]) => ({ text, open: () => this.app.store.selection.selectPacket(key) }));
    // The engine lists only the first few of each direction, and only those of the shown group.
    const onLink = this.state.run.packets.filter(({ from, to }) => (from === a && to === b) || (from === b && to === a));
    const total = Math.max(onLink.length, packets.length);
    const waiting = wires.reduce((sum, wire) => sum + wire.waiting, 0);
    const heading = `Messages in flight: ${total}${waiting > 0 ? `, ${waiting} of them waiting` : ""}`;
    const renderForms = () => wires.map((wire) => directionForm(this, wire));
    const hasForms = ["clog", "delay", "filter", "hold"].some((control) => this.allows(control));
    return this.card({
      ...details,
      name: `Link ${ends}`,
      body: [fieldTable(details.fields), subjectList(heading, packets, total)],
      sections: [this.eventsSection(details), this.fieldsSection(details)],
      ...actionContent(this, this.#actions(frame, wires, ends), hasForms ? renderForms : null),
    });
  }

  /** @param {Frame} frame @param {Wire[]} wires both directions @param {string} ends */
  #actions(frame, wires, ends) {
    const [{ from: a, to: b }] = wires;
    const clogged = wires.filter((wire) => staysClogged(wire, frame.tick));
    const clogTicks = clogTicksFor({ ...this.state.playback, frame });
    /** @param {string} verb @param {number} ticks */
    const timed = (verb, ticks, on = wires) => on.map(({ from, to }) => `${verb}.${from}to${to}.${ticks}`);
    /** @param {string} control @param {string} label @param {string[]} acts */
    const both = (control, label, acts) => ({ control, label, name: `${label} ${ends}`, acts });
    const oneWay = (/** @type {Wire} */ wire) => {
      const way = `${nodeLabel(wire.from)} → ${nodeLabel(wire.to)}`;
      const [verb, ticks] = clogged.includes(wire) ? ["Unclog", 1] : ["Clog", clogTicks];
      return [
        { control: "partition", label: `Cut ${way}`, acts: [`mute.${wire.from}-${wire.to}`], isRare: true },
        { control: "clog", label: `${verb} ${way}`, acts: timed("clog", ticks, [wire]), isRare: true },
      ];
    };
    return [
      hasCut(frame, a, b) ? both("partition", "Rejoin", [`join.${a}-${b}`]) : both("partition", "Cut", [`cut.${a}-${b}`]),
      clogged.length > 0 ? both("clog", "Unclog", timed("clog", 1, clogged)) : both("clog", "Clog", timed("clog", clogTicks)),
      both("delay", "Delay", timed("delay", DELAY_TICKS)),
      ...wires.flatMap(oneWay),
    ];
  }
}

customElements.define("vsr-link-card", LinkCard);
