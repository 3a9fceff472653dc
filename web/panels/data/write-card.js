/** The card of a write: whether it was acknowledged, and each step on the way. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { challengeOf } from "../../state/store.js";
import { runLink } from "../../state/what-happened/shown.js";
import { momentList } from "../details/parts.js";
import { SubjectCard } from "../details/subject-card.js";
import { detailsSection, whatHappened } from "../what-happened/in-card.js";
import { readLine } from "./requests.js";
import { actInTopic } from "./send.js";

/** @import { Write } from "../../pure/data.js" */

export class WriteCard extends SubjectCard {
  /**
   * The typed write that was last seen, whose steps stay while the reader visits those before it.
   * @type {{ title: string, link: string } | null} link: its run. After an action, the write may never happen
   */
  #typed = null;

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    this.#typed = null;
  }

  /** Ends the highlight of "Show its messages". @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.app.store.selection.light(null);
  }

  /** @override */
  render() {
    const { app, state } = this;
    const { target } = state.selection;
    const { frame } = state.run;
    if (target.kind !== "write" || !frame) return nothing;
    const details = this.details("write", String(target.id));
    const { read, writes } = frame.data;
    const write = writes.find(({ id }) => id === target.id);
    const link = runLink(state);
    if (details && write) this.#typed = write.text === null ? null : { title: details.title, link };
    const told = whatHappened(app, `write.${target.id}`);
    const typed = (/** @type {unknown} */ readResult) => html`${readResult}${told}`;
    if (!details && this.#typed?.link === link) return this.card({ title: this.#typed.title, body: typed(nothing) });
    if (!details) return this.card({ title: "Write", headline: "There is no such write at this point of the run." });
    const steps = details.moments.map(({ tick, step, title }) => ({ tick, step, text: title }));
    const isReadSince = read !== null && read.client === write?.client && read.tick >= (steps[0]?.tick ?? write.tick);
    const { op } = details;
    const follow = op && html`<p><button class="link" @click=${() => app.store.selection.followOp(op)}>Follow op ${op}</button></p>`;
    const readResult = isReadSince ? readLine(read, writes) : nothing;
    const moments = html`${momentList(app, steps)}${follow}`;
    const actions = write ? this.#actions(write, op, steps.at(-1)?.tick ?? write.tick) : [];
    if (this.#typed === null) return this.card({ ...details, body: html`${readResult}${moments}`, actions });
    const { title, subtitle, headline, text, faults } = details;
    const sections = [detailsSection(() => html`<p><b>${headline}</b> ${text}</p>${moments}`)];
    return this.card({ title, subtitle, faults, hasFaultsLast: true, body: typed(readResult), sections, actions });
  }

  /** @param {Write} write @param {number | null} op @param {number} lastTick of its steps */
  #actions(write, op, lastTick) {
    const { app, state } = this;
    const hasTimeline = !isEmbed && state.route.screen === "free";
    // An embed's `send` includes reading, but a challenge's does not.
    const canRead = write.text !== null && (this.allows("read") || (this.allows("send") && !challengeOf(state)));
    return [
      op && hasTimeline && html`<button @click=${() => this.#showMessages(lastTick, op)}>Show its messages</button>`,
      canRead && html`<button @click=${() => actInTopic(app, `read-back.c${write.client}`)}>Read it back</button>`,
    ];
  }

  /** @param {number} tick of the write's last step @param {number} op */
  #showMessages(tick, op) {
    const { store } = this.app;
    store.selection.light(op);
    store.route.zoom("messages", { from: tick, to: tick });
  }
}

customElements.define("vsr-write-card", WriteCard);
