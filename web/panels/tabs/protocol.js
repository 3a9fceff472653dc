/** The Rules panel: protocol rules that can be disabled. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { matches } from "../../pure/filter.js";
import { countText } from "../../pure/format.js";
import { shared } from "../panel.js";
import { CatalogPanel, catalogStyles } from "./catalog-panel.js";

/** @typedef {import("../../pure/types.js").Mutation & { topic: string, name: string, protects: string }} Rule */

export class Protocol extends CatalogPanel {
  /** @override */
  static styles = [
    shared,
    catalogStyles,
    css`
      li {
        display: grid;
        gap: 3px;
        margin: 0 -8px 4px;
        padding: 8px;
        border-radius: 7px;
      }
      li.disabled,
      mark {
        background: var(--mark);
        color: var(--ink);
      }
      mark {
        padding: 1px 8px;
        border-radius: 10px;
      }
      li .check {
        margin-right: auto;
      }
      li .row {
        font-size: 14px;
      }
      li button {
        min-height: 28px;
        padding-block: 2px;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, stories }) {
    return [stories, frame && JSON.stringify(frame.mutations)];
  }

  /** @override */
  render() {
    const { frame } = this.state;
    if (!frame) return nothing;
    const rules = this.#rules(frame).filter(({ id, topic, name, rule, instead, protects, on }) => matches(this.query, id, topic, name, rule, instead, protects, on ? "disabled" : ""));
    return html`${this.filterBox("Filter rules", rules.length > 0)}
      <section aria-label="Rules" ?hidden=${rules.length === 0}>
        <h2>Protocol rules</h2>
        <p class="lead" ?hidden=${this.query !== ""}>Disable a rule to inject a bug, then add faults or fuzz until an invariant fails. “Break it” opens a run that exposes the bug.</p>
        ${this.topics(rules, (group) => html`<ul>${group.map((rule) => this.#rule(rule))}</ul>`, disabledNote)}
      </section>`;
  }

  /**
   * @param {import("../../pure/types.js").Frame} frame
   * @returns {Rule[]}
   */
  #rules({ mutations, checks }) {
    const invariantText = (/** @type {string} */ id) => `${checks.find((check) => check.id === id)?.name} (${id})`;
    return this.catalog.rules.flatMap((entry) => {
      const mutation = mutations.find(({ id }) => id === entry.id);
      return mutation ? { ...entry, ...mutation, protects: mutation.oracles.map(invariantText).join("; ") } : [];
    });
  }

  /** @param {Rule} rule */
  #rule({ id, on, hits, rule, instead, protects }) {
    const { audience, hand, store } = this.app;
    const toggle = (/** @type {Event} */ event) => hand.act(/** @type {HTMLInputElement} */ (event.target).checked ? `mutate.${id}` : `mutate.${id}.off`);
    const story = this.state.stories.find(({ rules }) => rules.includes(id));
    const others = story?.rules.filter((other) => other !== id) ?? [];
    const show = async (/** @type {unknown} */ opening) => {
      store.showScene("stage");
      store.closeDrawer();
      await opening;
    };
    return html`<li class=${on ? "disabled" : ""}>
      <p id="rule-${id}">${rule}</p>
      <p class="soft small">
        <b>If disabled:</b> ${instead} ${protects && html`<b>Protects:</b> ${protects}.`}
        ${others.length === 0 ? nothing : `“Break it” also disables ${others.join(", ")}.`}
        ${hits === 0 ? nothing : `Skipped ${hits === 1 ? "once" : `${countText(hits)} times`} in this run.`}
      </p>
      <div class="row">
        <label class="check"><input type="checkbox" .checked=${live(on)} aria-describedby="rule-${id}" @change=${toggle} />Disable ${id}</label>
        <a class="soft small" href=${ruleUrl(id)} target="_blank" aria-label="Docs for ${id}">Docs</a>
        ${
          story &&
          html`<button title=${story.title} aria-label="Story of ${id}: ${story.title}" @click=${() => show(audience.open(story))}>Story</button>
            <button aria-label="Break it without ${id}" @click=${() => show(audience.breakStory(story))}>Break it</button>`
        }
      </div>
    </li>`;
  }
}

/** @param {Rule[]} rules */
function disabledNote(rules) {
  const { length } = rules.filter(({ on }) => on);
  return length === 0 ? rules.length : html`<mark>${length} of ${rules.length} disabled</mark>`;
}

customElements.define("vsr-protocol", Protocol);
