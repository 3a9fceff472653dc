/** The card of the selected replicas: what each is waiting for, and what it holds in memory and on disk. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { wide } from "../controls/sizes.js";
import { actionContent } from "./actions.js";
import { fieldTable } from "./parts.js";
import { replicaActions } from "./replica-actions.js";
import { storage, storageStyles } from "./storage.js";
import { RULE_SECTION, SubjectCard } from "./subject-card.js";
import { zoomButtons } from "./zoom.js";

/** @import { Details } from "../../pure/engine-types.js" */

export class ReplicaCard extends SubjectCard {
  /** @override */
  static styles = [SubjectCard.styles, storageStyles];

  /** The decision whose code is open. It stays while the replica makes later ones. @type {number | null} */
  #explained = null;

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    const { target } = this.state.selection;
    this.#explained = target.kind === "replicas" ? (target.event ?? null) : null;
    if (this.#explained !== null) this.showSection(RULE_SECTION);
    else if (this.section === RULE_SECTION) this.showSection(null);
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    const { target } = this.state.selection;
    if (!frame || target.kind !== "replicas") return nothing;
    const { ids } = target;
    const content = () => (ids.length === 1 ? this.#content(ids[0]) : { body: ids.map((id) => this.#summary(id)) });
    return this.card({
      title: ids.map((id) => `R${id}`).join(", "),
      name: `Replica ${ids.join(", ")}`,
      ...(this.state.playback.figure?.hidesDetails ? null : content()),
      ...actionContent(this, replicaActions(this, frame, ids)),
    });
  }

  /** @param {number} id */
  #content(id) {
    const details = this.details("replica", String(id));
    if (!details) return null;
    if (this.section !== RULE_SECTION) this.#explained = details.event;
    const { target } = this.state.selection;
    const isDecision = target.kind === "replicas" && target.event === this.#explained;
    const { sessions } = details;
    const renderSessions = () => (sessions.length > 0 ? fieldTable(sessions) : html`<p class="soft">No client sessions.</p>`);
    const disks = isEmbed ? nothing : html`<button @click=${this.#showDisks}>Show WAL and superblock</button>`;
    return {
      ...details,
      hasFaultsLast: true,
      body: [this.#storage(id, details), fieldTable(details.fields)],
      sections: [
        { label: "Sessions", render: renderSessions },
        this.eventsSection(details),
        this.fieldsSection(details, disks),
        this.ruleSection(this.#explained, isDecision ? zoomButtons(this.app) : nothing),
      ],
    };
  }

  /** One of several selected replicas. @param {number} id */
  #summary(id) {
    const details = this.details("replica", String(id));
    if (!details) return nothing;
    const open = () => this.app.store.selection.selectReplicas([id]);
    return html`<div>
        <button class="link" aria-label="Show only R${id}" @click=${open}><b>R${id}</b></button>
        <span class="subtitle">${details.subtitle}</span>
        <p><b>${details.headline}</b> ${details.text}</p>
      </div>
      ${this.#storage(id, details)}`;
  }

  /** @param {number} id @param {Details} details */
  #storage(id, { layers }) {
    const { playback, run } = this.state;
    const isChanging = playback.isPlaying && Boolean(run.frame?.replicas[id]?.up);
    return storage(layers, isChanging, (op) => this.app.store.selection.selectEntry(id, op));
  }

  #showDisks() {
    const { selection } = this.app.store;
    selection.showTable({ mode: "disk", view: null, ops: null });
    if (!matchMedia(wide.cssText).matches) selection.clear();
  }
}

customElements.define("vsr-replica-card", ReplicaCard);
