/** Share's Figure for a run: one that plays, or one that the reader adjusts. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { byTopic } from "../../pure/filter.js";
import { capitalised } from "../../pure/format.js";
import { messageOf } from "../../state/errors.js";
import { editorOf } from "../../state/fault-edit/editor.js";
import { runLink, toldUntil } from "../../state/what-happened/shown.js";
import { Panel, shared } from "../panel.js";
import "./adjust-figure.js";
import { typed } from "./figure-fields.js";
import "./figure-maker.js";

/** @import { SliderOffer } from "../../pure/types.js" */

/** The author's choice for a run, which outlasts the dialog. Its key is empty for a figure that plays. @type {WeakMap<object, { link: string, key: string }>} */
const choices = new WeakMap();

export class RunFigure extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .row {
        min-height: 34px;
        margin: -4px 0 8px;
        gap: 4px 12px;
        font-size: 14px;
      }
      select {
        max-width: 100%;
      }
    `,
  ];

  /** Null until the engine has listed them. @type {SliderOffer[] | null} */
  #offers = null;
  #error = "";

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    void this.#list();
  }

  async #list() {
    const editor = editorOf(this.app);
    try {
      await editor.prepare();
      this.#offers = editor.edits.edit(runLink(this.state), (edits) => edits.slider_offers(toldUntil(this.state), this.state.faultEdit.lastEdit?.name ?? ""));
    } catch (error) {
      [this.#offers, this.#error] = [[], messageOf(error)];
    }
    this.requestUpdate();
  }

  /** The quantity that the author edited last, if the run still has its fault. */
  get #edited() {
    const { lastEdit } = this.state.faultEdit;
    return this.#offers?.find(({ acts, is_length: isLength }) => lastEdit && acts.includes(lastEdit.name) && isLength === lastEdit.isLength);
  }

  get #chosen() {
    const choice = choices.get(this.app);
    return choice?.link === runLink(this.state) ? this.#offers?.find(({ key }) => key === choice.key) : this.#edited;
  }

  /** @param {string} key */
  #choose(key) {
    choices.set(this.app, { link: runLink(this.state), key });
    this.requestUpdate();
  }

  /** @override */
  render() {
    const [offers, chosen] = [this.#offers ?? [], this.#chosen];
    // A figure that plays need not wait for the offers, unless one of them may take its place.
    if (!this.#offers && (this.state.faultEdit.lastEdit || choices.get(this.app)?.key)) return html`<p class="soft" aria-busy="true">Loading…</p>`;
    const toggle = () => this.#choose(chosen ? "" : (this.#edited ?? offers[0]).key);
    const option = (/** @type {SliderOffer} */ { key, label }) => html`<option value=${key} .selected=${live(key === chosen?.key)}>${label}</option>`;
    const groups = byTopic(offers.map((offer) => ({ offer, topic: offer.topic ?? "your actions" })));
    const list = html`<select aria-label="What the reader adjusts" @change=${(/** @type {Event} */ event) => this.#choose(typed(event))}>
      ${groups.map(([topic, group]) => html`<optgroup label=${capitalised(topic)}>${group.map(({ offer }) => option(offer))}</optgroup>`)}
    </select>`;
    const hint = this.#offers?.length !== 0 ? "a fault’s length or start, or a setting" : this.#error || "only in a run whose actions end within 10 minutes";
    return html`<div class="row">
        <label class="check"><input type="checkbox" .checked=${live(Boolean(chosen))} ?disabled=${offers.length === 0} @change=${toggle} />Let the reader adjust</label>
        ${chosen ? list : html`<span class="soft">${hint}</span>`}
      </div>
      ${chosen ? keyed(chosen.key, html`<vsr-adjust-figure .app=${this.app} .offer=${chosen}></vsr-adjust-figure>`) : nothing}
      ${chosen ? nothing : html`<vsr-figure-maker .app=${this.app}></vsr-figure-maker>`}`;
  }
}

customElements.define("vsr-run-figure", RunFigure);
