/** The cluster as a list: a button for everything that can be pressed in the drawing. */

import { nothing } from "lit";
import { groupText, isShown } from "../../pure/groups.js";
import { isAboutOp, packetText } from "../../pure/message-kinds.js";
import { nodeLabel } from "../../pure/stage/sides.js";
import { wireEnds, wireOf, wireWords } from "../../pure/wires.js";
import { subjectList } from "./parts.js";
import { SubjectCard } from "./subject-card.js";

/** @import { Frame, Packet, Wire } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const PACKETS_MAX = 40;

export class ClusterCard extends SubjectCard {
  /** @override */
  get restMs() {
    return 250;
  }

  /** @override */
  get isTable() {
    return true;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.selection.lit];
  }

  /** @override */
  render() {
    const { frame, packets } = this.state.run;
    if (!frame) return nothing;
    const { selection } = this.app.store;
    const replicas = frame.replicas.map(({ id }) => ({
      prefix: `Select replica ${id}:`,
      text: `R${id}`,
      note: this.details("replica", String(id))?.subtitle ?? "",
      open: () => selection.selectReplicas([id]),
    }));
    const clients = frame.clients.map(({ id, state }) => ({
      prefix: `Select client ${id}:`,
      text: `C${id}`,
      note: state,
      open: () => selection.selectClient(id),
    }));
    const messages = packets.slice(0, PACKETS_MAX).map((packet) => this.#message(frame, packet));
    const links = frame.links.filter(({ from, to }) => wireEnds(from, to)[0] === from).map((wire) => this.#link(frame, wire));
    return this.card({
      title: "Cluster",
      name: "Cluster as a list",
      body: [
        subjectList("Replicas", replicas),
        subjectList("Clients", clients),
        subjectList(`Messages in flight: ${packets.length}`, messages, packets.length),
        subjectList("Links", links),
      ],
    });
  }

  /** @param {Frame} frame @param {Wire} wire */
  #link(frame, wire) {
    const { from, to } = wire;
    return {
      prefix: "Select link",
      text: `${nodeLabel(from)}–${nodeLabel(to)}`,
      note: [wire, wireOf(frame, to, from)].map(wireWords).filter(Boolean).join("; "),
      open: () => this.app.store.selection.selectWire(from, to),
    };
  }

  /** @param {Frame} frame @param {Packet} packet */
  #message(frame, { key, kind, op, from, to, message, group }) {
    const isOfShownGroup = isShown({ group }, frame);
    return {
      prefix: `Select packet ${key}:`,
      text: packetText(kind, op, to, message),
      note: `${isOfShownGroup ? "" : `${groupText(group)}, `}${nodeLabel(from)} → ${nodeLabel(to)}`,
      isLit: op === this.state.selection.lit && isAboutOp(kind) && isOfShownGroup,
      open: () => this.app.store.selection.selectPacket(key),
    };
  }
}

customElements.define("vsr-cluster-card", ClusterCard);
