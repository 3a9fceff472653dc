/** The card of a wait on the timeline: for a disk, a timeout, other replicas or a reply. */

import { html, nothing } from "lit";
import { durationText, secondsText } from "../../pure/format.js";
import { isClient, nodeLabel } from "../../pure/stage/sides.js";
import { liveOf } from "../../state/store.js";
import { DetailsCard } from "../details/card.js";
import { momentList } from "../details/parts.js";
import { showMessages } from "../details/zoom.js";

/** @import { LaneWait } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

/** @type {Record<LaneWait["kind"], string>} */
const TITLES = { disk: "Disk wait", timeout: "Timeout", peers: "Wait for other replicas", reply: "Wait for a reply" };

export class WaitCard extends DetailsCard {
  /** The selected wait as last seen, since it may end while its card is open. @type {LaneWait | null} */
  #wait = null;
  #seenAt = 0;
  #branch = 0;

  /** @override */
  get restMs() {
    return 400;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.route.level];
  }

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    const { target } = this.state.selection;
    this.#wait = target.kind === "wait" ? target.wait : null;
    this.#seenAt = liveOf(this.state).tick;
    this.#branch = this.state.run.branch;
  }

  /** @override */
  render() {
    if (this.#branch !== this.state.run.branch) {
      return this.card({ title: "Wait", headline: "This wait belongs to another branch of the run." });
    }
    this.#refresh();
    const wait = this.#wait;
    if (!wait) return nothing;
    const { lane, kind, from, until, headline, reason } = wait;
    const end = until ?? this.#seenAt;
    const isZoomedIn = this.state.route.level === "messages";
    const ending = until === null ? "Still waiting" : "The wait ends";
    return this.card({
      title: TITLES[kind],
      subtitle: `${nodeLabel(lane)}, ${durationText(end - from)} from ${secondsText(from)}`,
      headline,
      text: reason,
      body: momentList(this.app, [
        { tick: from, step: 0, text: "The wait begins" },
        { tick: end, step: 0, text: ending },
      ]),
      actions: [!isZoomedIn && showMessages(this.app, { from, to: end }), this.#showOwner(wait)],
    });
  }

  #refresh() {
    const wait = this.#wait;
    const { tick } = this.state.run.shown;
    if (wait?.until !== null || tick <= this.#seenAt) return;
    const fields = /** @type {const} */ (["lane", "kind", "from", "op"]);
    const waits = this.app.now.sequence(this.#seenAt, this.#seenAt, false)?.waits;
    const latest = waits?.find((other) => fields.every((field) => other[field] === wait[field]));
    if (!latest) return;
    this.#wait = latest;
    this.#seenAt = tick;
  }

  /** Opens the card of whoever waited, at the decision that ended the wait if there is one. @param {LaneWait} wait */
  #showOwner({ lane, until, event }) {
    const { store } = this.app;
    const hasDecision = !isClient(lane) && event !== null && until !== null;
    const at = hasDecision ? { at: { tick: until, step: 0 } } : {};
    const show = () => {
      if (isClient(lane)) store.selection.selectClient(Number(lane.slice(1)));
      else store.selection.select({ kind: "replicas", ids: [Number(lane)], event, ...at });
    };
    return html`<button @click=${show}>Show ${hasDecision ? "the decision" : nodeLabel(lane)}</button>`;
  }
}

customElements.define("vsr-wait-card", WaitCard);
