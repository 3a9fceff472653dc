/** A client's card: the request that it is waiting on, and its links. */

import { html, nothing } from "lit";
import { nodeNames } from "../../pure/stage/sides.js";
import { hasCut } from "../../pure/wires.js";
import "../data/requests.js";
import "../data/send.js";
import { actionContent } from "./actions.js";
import { fieldTable } from "./parts.js";
import { SubjectCard } from "./subject-card.js";

export class ClientCard extends SubjectCard {
  /** @override */
  render() {
    const { frame } = this.state.run;
    const { target } = this.state.selection;
    if (!frame || target.kind !== "client") return nothing;
    const { id } = target;
    const details = this.details("client", String(id));
    if (!details) return this.card({ title: `C${id}` });
    const { store } = this.app;
    const replicas = nodeNames(frame.replica_count);
    const isCut = replicas.some((replica) => hasCut(frame, `c${id}`, replica));
    const [label, verb] = isCut ? ["Rejoin", "join"] : ["Isolate", "cut"];
    const links = replicas.map((replica) => ({
      label: `Link to R${replica}`,
      isRare: true,
      run: () => store.selection.selectWire(`c${id}`, replica),
    }));
    const canSend = this.allows("send") || this.allows("read");
    return this.card({
      ...details,
      name: `Client ${id}`,
      body: html`${canSend ? html`<vsr-send .app=${this.app} .client=${id}></vsr-send>` : nothing}
        ${fieldTable(details.fields)}
        <vsr-requests .app=${this.app} .client=${id}></vsr-requests>`,
      sections: [this.eventsSection(details), this.fieldsSection(details)],
      ...actionContent(this, [{ control: "partition", label, name: `${label} C${id}`, acts: [`${verb}.c${id}-${replicas.join("")}`] }, ...links]),
    });
  }
}

customElements.define("vsr-client-card", ClientCard);
