/** The card of a fault that is being edited: its fields, Repeat…, what the edit changed, and the curve. */

import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { isEmbed } from "../../browser/host.js";
import { lengthOf } from "../../pure/fault-edit/grid.js";
import { lookOf, recordedParts } from "../../pure/fault-edit/handle.js";
import { MEASURES } from "../../pure/fault-edit/measures.js";
import { durationText, secondsText } from "../../pure/format.js";
import { faultEffect } from "../../pure/help/fault-effects.js";
import { mergeLink, runOf } from "../../pure/link.js";
import { actionText } from "../../pure/strip/actions.js";
import { messageOf } from "../../state/errors.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { linkShown } from "../../state/store.js";
import { DetailsCard } from "../details/card.js";
import { cardStyles } from "../details/card-styles.js";
import { faultMessages, meanwhile } from "../history/fault-parts.js";
import { shared } from "../panel.js";
import "./curve.js";
import { NUDGE_HINT, nudgeOf } from "./input.js";
import { editCardStyles } from "./styles.js";

/** @import { FaultHandle, RunOutcome } from "../../pure/types.js" */
/** @import { Session } from "../../state/slices/fault-edit.js" */
/** @import { State } from "../panel.js" */

/** @typedef {"Starts at" | "At" | "Lasts" | "Times" | "Every"} Field */

const ENDLESS = "forever";
/** A repetition leaves a failover and this much more, for the replica to catch up. */
const CATCH_UP_TICKS = 300;
const COMPARED_SEEDS = "100";

export class EditCard extends DetailsCard {
  /** @override */
  static styles = [shared, cardStyles, editCardStyles];

  #measure = MEASURES[0];
  /** What has been typed and not yet applied. @type {Partial<Record<Field, string>>} */
  #typed = {};
  /** @type {{ field: Field, text: string } | null} */
  #error = null;
  #isRepeating = false;
  #inTurn = false;
  /** @type {FaultHandle | undefined} */
  #fault;

  get #editor() {
    return editorOf(this.app);
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [...super.watched(state), state.faultEdit.session];
  }

  /** @override */
  subjectChanged() {
    super.subjectChanged();
    this.#isRepeating = false;
  }

  /** Any other edit replaces what was typed. @override */
  willUpdate() {
    const fault = this.state.faultEdit.session?.fault;
    if (fault !== this.#fault) [this.#typed, this.#error] = [{}, null];
    this.#fault = fault;
  }

  /** @override */
  render() {
    const { faultEdit, run } = this.state;
    const { session } = faultEdit;
    if (!session) return nothing;
    const { fault, preview } = session;
    const { label } = lookOf(session);
    const parts = preview ? recordedParts(preview.strip, preview.fault) : [];
    const isWrite = fault.verb === "send";
    const active = run.frame?.active_faults.filter(({ incident }) => parts.some(({ id }) => id === incident)) ?? [];
    const { undoable } = this.app.commands;
    const goThere = () => this.app.commands.seek({ tick: fault.from, step: 0 });
    const watchBoth = () => this.#editor.watchWithout(`Without “${label}”`);
    return this.card({
      name: isWrite ? "Write" : "Fault",
      title: label,
      subtitle: isWrite ? "write" : active.length > 0 ? "active fault" : "fault",
      isBusy: preview === null && session.failure === "",
      faults: active,
      hasFaultsLast: true,
      body: html`<div class="editing">
          ${this.#isRepeating ? this.#repeatForm(fault) : this.#fields(fault)}
          <p class="message" role="status">${this.#error?.text ?? (session.message || session.failure)}</p>
          ${this.#table(session)}
          <vsr-fault-curve .app=${this.app} .measure=${this.#measure}></vsr-fault-curve>
        </div>
        ${isEmbed ? nothing : html`<p><button @click=${() => this.#compare(session)}>Compare on ${COMPARED_SEEDS} seeds</button></p>`}
        ${preview?.strip.actions.map((action) => (action.refusal === null ? nothing : html`<p>At ${secondsText(action.tick)}: ${actionText(action)}.</p>`))}
        <p>${faultEffect(fault.verb, run.frame?.tools ?? [])}</p>
        ${preview?.service ? html`<p class="num">${preview.service}</p>` : nothing}
        ${preview && parts[0] && !session.dragged ? meanwhile(this.app, preview.strip, parts[0]) : nothing}
        <p class="row">
          ${faultMessages(this.app, { from: fault.from, until: fault.has_length ? fault.until : fault.from })}
          <button @click=${watchBoth}>Watch both runs</button> <span class="soft small">with and without it</span>
        </p>`,
      actions: [
        html`<button aria-expanded=${this.#isRepeating} @click=${this.#toggleRepeat}>Repeat…</button>`,
        html`<button aria-label="Remove this ${isWrite ? "write" : "fault"}" @click=${() => this.#editor.remove()}>Remove</button>`,
        html`<button title="Shows the cluster as it begins" @click=${goThere}>Go to ${secondsText(fault.from)}</button>`,
        undoable && html`<button class="undo" aria-label="Undo: ${undoable.words}" @click=${() => this.app.commands.undo()}>Undo</button>`,
      ],
    });
  }

  /** Starts Compare settings on the curve's quantity. @param {Session} session */
  #compare({ acts, fault, quantity }) {
    const { store } = this.app;
    const base = mergeLink(runOf(linkShown(this.state)), { act: acts.join("_") });
    const key = `${fault.key}.${fault.has_length ? quantity : "start"}`;
    const values = this.#editor.edits.edit(base, (editor) => editor.suggested_values(key)).replaceAll(" ", "");
    store.jobs.requestExperiment({ base, vary: `${key}=${values}`, seeds: COMPARED_SEEDS, ticks: "" });
    store.route.showView("experiment");
  }

  /** @param {FaultHandle} fault */
  #fields(fault) {
    const length = lengthOf(fault);
    const { session } = this.state.faultEdit;
    const start = this.#timeField(fault.has_length ? "Starts at" : "At", "move", fault.from, secondsText(fault.from));
    const upToHorizon = (session?.horizon ?? 0) - fault.from;
    return html`<div class="times">
      ${start} ${fault.has_length ? this.#timeField("Lasts", "length", length ?? upToHorizon, length === null ? ENDLESS : secondsText(length)) : nothing}
    </div>`;
  }

  /** @param {Field} field @param {"move" | "length"} grip @param {number} ticks where a nudge starts @param {string} shown */
  #timeField(field, grip, ticks, shown) {
    const read = () => (field in this.#typed ? this.#read(field, shown, (text) => this.#editor.edits.readTime(field, text)) : ticks);
    const apply = () => {
      const isEndless = grip === "length" && this.#typed[field]?.trim().toLowerCase() === ENDLESS;
      const value = isEndless ? null : field in this.#typed ? read() : undefined;
      if (value === undefined) return;
      delete this.#typed[field];
      void this.#editor.set(grip, value);
    };
    const press = (/** @type {KeyboardEvent} */ event) => {
      if (event.key === "Enter") {
        apply();
        const input = /** @type {HTMLInputElement} */ (event.target);
        void this.updateComplete.then(() => input.select());
      }
      // Left and Right move the caret.
      const nudge = /Left|Right/.test(event.key) ? 0 : nudgeOf(event);
      const from = nudge === 0 ? undefined : read();
      if (from !== undefined) void this.#editor.set(grip, from + nudge, true);
    };
    const hint = `Seconds, or a time with a unit${grip === "length" ? `, or “${ENDLESS}”` : ""}. ${NUDGE_HINT}`;
    return html`<label title=${hint} @change=${apply} @keydown=${press}>${field} ${this.#input(field, shown)}</label>`;
  }

  /** @param {Field} field @param {string} shown unless something else has been typed */
  #input(field, shown) {
    const type = (/** @type {InputEvent} */ { target }) => {
      this.#typed[field] = /** @type {HTMLInputElement} */ (target).value;
    };
    const restore = (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== "Escape" || !(field in this.#typed)) return;
      event.stopPropagation();
      delete this.#typed[field];
      this.#error = null;
      this.requestUpdate();
    };
    // A value is nearly always replaced as a whole, also right after the last one.
    const selectAll = (/** @type {Event} */ { target }) => field in this.#typed || /** @type {HTMLInputElement} */ (target).select();
    return html`<input type="text" class="num" inputmode="decimal" enterkeyhint="done" autocomplete="off" spellcheck="false"
      aria-invalid=${this.#error?.field === field} .value=${live(this.#typed[field] ?? shown)} @input=${type} @keydown=${restore} @focus=${selectAll} @click=${selectAll} />`;
  }

  /** @param {Field} field @param {string} shown @param {(text: string) => number} parse @returns {number | undefined} nothing after an error */
  #read(field, shown, parse) {
    this.#error = null;
    this.requestUpdate();
    try {
      return parse(this.#typed[field] ?? shown);
    } catch (error) {
      this.#error = { field, text: `${messageOf(error)}.` };
      return undefined;
    }
  }

  async #toggleRepeat() {
    this.#isRepeating = !this.#isRepeating;
    [this.#typed, this.#error] = [{}, null];
    this.requestUpdate();
    await this.updateComplete;
    this.renderRoot.querySelector(".content")?.scrollTo(0, 0);
    // A field would bring up a phone's keyboard, which covers the form.
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("form, .actions button"))?.focus({ preventScroll: true });
  }

  /** @param {FaultHandle} fault */
  #repeatForm(fault) {
    const length = lengthOf(fault);
    if (fault.has_length && length === null) {
      return html`${this.#fields(fault)}
        <p class="message">It never ends. Give it a length, and then it can be repeated.</p>`;
    }
    const times = String(Math.max(2, this.state.run.frame?.replica_count ?? 0));
    const every = secondsText(Math.ceil(((length ?? 0) + fault.failover_ticks + CATCH_UP_TICKS) / 100) * 100);
    const submit = (/** @type {Event} */ event) => {
      event.preventDefault();
      const count = this.#read("Times", times, (text) => this.#editor.edits.readCount("Times", text));
      const ticks = count && this.#read("Every", every, (text) => this.#editor.edits.readTime("Every", text));
      if (count && ticks && this.#editor.repeat({ times: count, every: ticks, inTurn: this.#inTurn && fault.can_rotate })) void this.#toggleRepeat();
    };
    const choice = (/** @type {boolean} */ inTurn, /** @type {string} */ text) => {
      const choose = () => {
        this.#inTurn = inTurn;
      };
      return html`<label class="check"><input type="radio" name="turn" .checked=${this.#inTurn === inTurn} @change=${choose} />${text}</label>`;
    };
    // A sandboxed embed may not submit a form, so the button and Enter do not rely on that.
    const enter = (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && event.target instanceof HTMLInputElement && submit(event);
    return html`<form aria-label="Repeat" tabindex="-1" @keydown=${enter}>
      <div class="times">
        <label>Times ${this.#input("Times", times)}</label>
        <label title="From one start to the next">Every ${this.#input("Every", every)}</label>
      </div>
      ${fault.can_rotate ? html`<div class="times" role="radiogroup" aria-label="Where">${choice(false, "Same replica")} ${choice(true, "Each replica in turn")}</div>` : nothing}
      <p class="row">
        <button type="button" class="main" @click=${submit}>Repeat</button>
        <button type="button" @click=${this.#toggleRepeat}>Cancel</button>
      </p>
    </form>`;
  }

  /** @param {Session} session */
  #table({ fault, preview, before, horizon }) {
    const [old, now] = [before?.preview?.outcome, preview?.outcome];
    /** @type {(name: unknown, text: (outcome: RunOutcome) => string, isBad: (outcome: RunOutcome) => unknown) => unknown} */
    const row = (name, text, isBad) => {
      const isChanged = old && now && text(old) !== text(now);
      return html`<tr>
        <th scope="row">${name}</th>
        <td class=${old && isBad(old) ? "harmed" : ""}>${old ? text(old) : ""}</td>
        <td class="${isChanged ? "changed" : ""} ${now && isBad(now) ? "harmed" : ""}">${now ? text(now) : "…"}</td>
      </tr>`;
    };
    const rows = MEASURES.map((measure) => {
      const choose = () => {
        this.#measure = measure;
        this.requestUpdate();
      };
      const name = html`<label title="Plot this row"><input type="radio" name="measure" .checked=${measure === this.#measure} @change=${choose} />${measure.label}</label>`;
      return row(name, measure.text, (outcome) => measure.isHarm && measure.of(outcome));
    });
    const violated = (/** @type {RunOutcome} */ { violation }) => violation ?? "none";
    return html`<table class="num" aria-label="What the edit changed">
      <thead>
        <tr>
          <th scope="col">In the first ${durationText(horizon)}</th>
          <th scope="col">${before ? beforeText(before, fault) : html`<span class="unseen">Before</span>`}</th>
          <th scope="col">Now</th>
        </tr>
      </thead>
      <tbody>
        ${rows} ${old?.violation || now?.violation ? row(html`<b class="harmed">Invariant violated</b>`, violated, ({ violation }) => violation) : nothing}
      </tbody>
    </table>`;
  }
}

/** Names the old version by what the edit changed. @param {NonNullable<Session["before"]>} before @param {FaultHandle} fault */
function beforeText({ fault: old, acts }, fault) {
  if (!acts.includes(old.acts[0])) return "Without it";
  const length = lengthOf(old);
  if (old.from !== fault.from) return `Before (at ${secondsText(old.from)})`;
  if (length === lengthOf(fault)) return "Before";
  return `Before (${length === null ? ENDLESS : secondsText(length)})`;
}

customElements.define("vsr-edit-card", EditCard);
