/** The card of a log entry: its state, its history, where its copies are, and ways to damage them. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { inGroup } from "../../pure/acts.js";
import { challengeOf } from "../../state/store.js";
import { fieldTable } from "../details/parts.js";
import { HistoryCard } from "./history-card.js";

/** @import { Details, Frame, OpCopies } from "../../pure/types.js" */

const styles = css`
  /* Going to a step changes the explanation, which should not move the steps. */
  .explanation p {
    min-height: 1lh;
  }
  .content > .link {
    justify-self: start;
  }
`;

export class EntryCard extends HistoryCard {
  /** @override */
  static styles = [HistoryCard.styles, styles];

  /** The engine cannot be read during a seek, so its last answer stays. @type {{ name: string, details: Details | null, copies: OpCopies[] }} */
  #entry = { name: "", details: null, copies: [] };

  /** @override */
  render() {
    const { target } = this.state.selection;
    const { frame } = this.state.run;
    if (target.kind !== "entry" || !frame) return nothing;
    const { op, replica } = target;
    const { details, copies } = this.#read(op, replica);
    const own = replica === null ? undefined : copies[replica];
    const isChallenge = challengeOf(this.state) !== null;
    const { fields = [], all_fields: allFields = [] } = details ?? {};
    // The pressed copy comes first, since the actions change it.
    const ownCopy = own ? html`<p>R${replica} ${own.text}</p>` : nothing;
    const faults = replica !== null && own ? this.#faults(frame, replica, op, own) : null;
    // Beside other actions, or in a story's small card, another button would take a row from the history.
    const hasRoom = faults === null && this.state.route.screen === "free";
    const history = html`${this.history()} ${hasRoom ? nothing : this.#showMessages("link")}`;
    const otherFields = fields.filter(([name]) => name !== `R${replica}`);
    return this.card({
      title: `Op ${op}`,
      ...details,
      name: `Op ${op}`,
      body: html`${ownCopy} ${isChallenge ? fieldTable(otherFields) : history}`,
      sections: [
        !isChallenge && { label: "Contents and copies", render: () => fieldTable(fields) },
        allFields.length > 0 && { label: "All fields", render: () => fieldTable(allFields) },
      ],
      actions: faults ?? [hasRoom && this.#showMessages()],
    });
  }

  /** @param {number} op @param {number | null} replica */
  #read(op, replica) {
    const { now } = this.app;
    const name = replica === null ? String(op) : `${op}@${replica}`;
    const copies = now.copies(op);
    if (copies || name !== this.#entry.name) this.#entry = { name, details: now.details("entry", name), copies: copies ?? [] };
    return this.#entry;
  }

  /** @param {Frame} frame @param {number} id a replica @param {number} op @param {OpCopies} copies that replica's */
  #faults(frame, id, op, { in_wal: isInWal, in_snapshot: isInSnapshot }) {
    const { commands, store } = this.app;
    const corrupt = () => {
      if (isInWal) void commands.act(inGroup(`corrupt.${id}.op${op}.prepare`, frame));
      else store.notices.notify(`R${id} has no intact copy on disk.`);
    };
    const offersCorrupt = this.allows("corrupt") && (isInWal || !isInSnapshot);
    const [verb, label] = frame.replicas[id].up ? ["crash", `Crash R${id}`] : ["restart", `Restart R${id}`];
    const corruptSnapshot = inGroup(`corrupt-snapshot.${id}`, frame);
    return [
      offersCorrupt && html`<button aria-disabled=${!isInWal} @click=${corrupt}>Corrupt on disk</button>`,
      this.action(verb, label, label, `${verb}.${id}`),
      isInSnapshot && this.action("corrupt-snapshot", "Corrupt snapshot", "Corrupt snapshot", corruptSnapshot),
    ];
  }

  #showMessages(look = "") {
    if (isEmbed || this.state.route.screen === "editor") return nothing;
    const show = () => {
      this.app.store.takeOver();
      this.app.store.route.zoom("messages");
    };
    return html`<button class=${look} @click=${show}>Show its messages</button>`;
  }
}

customElements.define("vsr-entry-card", EntryCard);
