/** The Settings panel. It opens on the common settings. The others, and the rules, are behind its search and its tabs. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { byTopic } from "../../pure/filter.js";
import { COMMON, rowsOf } from "../../pure/settings/rows.js";
import { searchRows } from "../../pure/settings/search.js";
import { valueText } from "../../pure/settings/values.js";
import { settingsVersion } from "../../state/settings/changes.js";
import { Edits } from "../../state/settings/edits.js";
import { Preview } from "../../state/settings/preview.js";
import { branchOf, challengeOf } from "../../state/store.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { faultsOf } from "../faults/fault-list.js";
import { shared } from "../panel.js";
import { CatalogPanel, catalogStyles, otherMatches } from "./catalog-panel.js";
import { deploymentFields, deploymentStyles } from "./deployment-fields.js";
import { ruleCount, ruleRow, ruleStyles, rulesOf } from "./rule-row.js";
import { fullHint, settingRow, settingStyles } from "./setting-row.js";
import { writtenRuleRow } from "./written-rules.js";

/** @import { Row } from "../../pure/settings/rows.js" */
/** @import { State } from "../panel.js" */
/** @import { Rule } from "./rule-row.js" */

const TABS = { common: { label: "Common" }, changed: { label: "Changed" }, all: { label: "All" }, rules: { label: "Rules" } };

const styles = css`
  :host {
    padding-bottom: 0;
  }
  [role="tablist"] > [role="tab"] {
    flex: auto;
  }
  section {
    margin: 6px 0;
  }
  section * {
    scroll-margin-bottom: 64px;
  }
  h3 {
    margin: 10px 0 2px;
  }
  .start {
    position: sticky;
    bottom: 0;
    gap: 4px;
    padding: 8px 0;
    border-top: 1px solid var(--rule);
    background: var(--sheet);
  }
  .start > span {
    flex: 1;
    line-height: 1.2;
    overflow-wrap: anywhere;
  }
  .start .error {
    flex: 100%;
  }
`;

export class Settings extends CatalogPanel {
  /** @override */
  static properties = { ...CatalogPanel.properties, tab: {} };

  /** @override */
  static styles = [shared, catalogStyles, segmentStyles, settingStyles, ruleStyles, deploymentStyles, styles];

  #refresh = () => this.requestUpdate();
  #defaults = new Preview(this.#refresh);
  #quorums = new Preview(this.#refresh);
  /** Replaced for each run. */
  #edits = new Edits(this.app, this.#refresh);
  /** @type {number | undefined} */
  #run;
  /** A row stays under Changed when it gets its default back, so that it does not vanish under the pointer. @type {Set<string>} */
  #changedKeys = new Set();
  /** The topics that are expanded. @type {Set<string>} */
  #openTopics = new Set();
  /** The settings that this render has shown so far. @type {Set<string>} */
  #shownKeys = new Set();
  /** @type {Element | null} */
  #alert = null;

  constructor() {
    super();
    /** @type {keyof typeof TABS} */
    this.tab = "common";
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const skips = state.run.frame?.mutations.reduce((sum, { hits }) => sum + hits, 0);
    return [...settingsVersion(state), state.story.stories, skips];
  }

  /** @override */
  willUpdate() {
    super.willUpdate();
    const run = branchOf(this.state)?.run;
    if (run !== this.#run) this.#edits = new Edits(this.app, this.#refresh);
    if (run !== this.#run || this.tab !== "changed" || this.app.now.isBusy) this.#changedKeys.clear();
    this.#run = run;
    this.#shownKeys.clear();
  }

  /** @override */
  render() {
    const { frame } = this.state.run;
    if (!frame) return nothing;
    this.#edits.rows = rowsOf({ frame, settings: this.catalog.settings });
    const rows = searchRows(this.#edits.rows, this.query);
    const rules = searchRows(rulesOf(this.catalog, frame), this.query);
    const faults = this.query && !challengeOf(this.state) ? searchRows(faultsOf(this.app, frame), this.query) : [];
    const showTab = (/** @type {keyof typeof TABS} */ tab) => {
      this.tab = tab;
    };
    const content = this.query
      ? this.#results("Matching settings", rows, rules)
      : html`${tabList("Settings", TABS, this.tab, showTab)}${this.#writtenRules()}${this.#tabContent(rows, rules)}`;
    return html`${this.filterBox("Search settings and rules", rows.length + rules.length + faults.length > 0)} ${content}
      ${otherMatches(this, "faults", faults)} ${this.#startBar()}`;
  }

  #writtenRules() {
    const rules = this.state.run.frame?.written_rules;
    if (!rules || (this.tab !== "rules" && this.tab !== "changed")) return nothing;
    const rows = rules.map((rule) => writtenRuleRow(this.app, rule));
    return html`<section aria-label="Written rules"><ul>${rows}</ul></section>`;
  }

  /** The label of a disabled rule opens this panel, which then shows that rule. @override */
  async firstUpdated() {
    const { frame } = this.state.run;
    if (!frame || this.tab !== "rules") return;
    for (const { on, topic } of rulesOf(this.catalog, frame)) if (on) this.#openTopics.add(topic);
    this.requestUpdate();
    await this.updateComplete;
    this.renderRoot.querySelector(".rule.disabled")?.scrollIntoView({ block: "nearest" });
  }

  /** @override */
  updated() {
    const alert = this.renderRoot.querySelector(".setting .error");
    if (alert !== this.#alert) alert?.parentElement?.scrollIntoView({ block: "nearest" });
    this.#alert = alert;
  }

  /** @param {Row[]} rows @param {Rule[]} rules */
  #tabContent(rows, rules) {
    switch (this.tab) {
      case "changed":
        return this.#changed(rows, rules);
      case "all":
        return html`<section aria-label="All settings">${this.#topics(rows, (group) => this.#settings(group))}</section>`;
      case "rules":
        return html`<section aria-label="Rules">
          <p class="lead small">Disable a rule to inject a bug, then add faults or fuzz until an invariant fails.
            “Break it” opens a run that exposes the bug.</p>
          ${this.#topics(rules, (group) => this.#rules(group), ruleCount)}
        </section>`;
      default: {
        const common = Object.keys(COMMON).flatMap((key) => rows.filter((row) => row.key === key));
        const hint = (/** @type {Row} */ { key, isLive, value }) => {
          const isTyping = isLive && this.#edits.typed.has(key) && !this.#edits.errors.has(key);
          if (isTyping) return "Press Enter to apply";
          const { replaced } = this.#edits;
          return replaced?.key === key && replaced.value !== value ? `Applied. It was ${valueText(replaced)}` : COMMON[key];
        };
        return html`<section class="common" aria-label="Common settings">${common.map((row) => this.#setting(row, hint(row)))}</section>`;
      }
    }
  }

  /** @returns {Map<string, Row>} empty until the engine has answered. A seed has no meaningful default */
  #defaultRows() {
    const run = this.#defaults.of("v=1");
    const rows = run ? rowsOf(run).filter(({ key }) => key !== "seed") : [];
    return new Map(rows.map((row) => [row.key, row]));
  }

  /** @param {Row[]} rows @param {Rule[]} rules */
  #changed(rows, rules) {
    const defaults = this.#defaultRows();
    if (defaults.size === 0) return html`<p class="lazy" aria-busy="true">Loading the defaults…</p>`;
    const differing = rows.filter(({ key, value }) => value !== (defaults.get(key)?.value ?? value));
    const keys = new Set([...this.#changedKeys, ...[...differing, ...rules.filter(({ on }) => on)].map(({ key }) => key)]);
    // While another run opens, the catalog is still that of the last one.
    if (!this.app.now.isBusy) this.#changedKeys = keys;
    if (keys.size === 0) return html`<section class="soft">Every setting has its default, and no rule is disabled.</section>`;
    const isChanged = (/** @type {Row | Rule} */ { key }) => keys.has(key);
    return this.#results("Changed settings", rows.filter(isChanged), rules.filter(isChanged));
  }

  /** @param {string} name @param {Row[]} rows @param {Rule[]} rules */
  #results(name, rows, rules) {
    return html`<section aria-label=${name} ?hidden=${rows.length === 0}>${this.#settings(rows)}</section>
      <section aria-label="Rules" ?hidden=${rules.length === 0}><h3>Rules</h3>${this.#rules(rules)}</section>`;
  }

  /**
   * @template {{ topic: string }} T
   * @param {T[]} entries
   * @param {(group: T[]) => unknown} renderGroup
   * @param {(group: T[]) => unknown} count
   */
  #topics(entries, renderGroup, count = ({ length }) => length) {
    return byTopic(entries).map(([topic, group]) => {
      const isOpen = this.#openTopics.has(topic);
      const toggle = (/** @type {Event} */ event) => {
        event.preventDefault();
        if (!this.#openTopics.delete(topic)) this.#openTopics.add(topic);
        this.requestUpdate();
      };
      return html`<details aria-label=${topic} ?open=${isOpen}>
        <summary @click=${toggle}>${topic} <span class="soft small num">${count(group)}</span></summary>
        ${isOpen ? renderGroup(group) : nothing}
      </details>`;
    });
  }

  /** @param {Row[]} rows */
  #settings(rows) {
    const defaults = this.#defaultRows();
    const rendered = rows.map((row) => this.#setting(row, fullHint(row, defaults.get(row.key))));
    return repeat(rows, keyOf, (_, index) => rendered[index]);
  }

  /** @param {Row} row @param {unknown} hint */
  #setting(row, hint) {
    this.#shownKeys.add(row.key);
    return [settingRow(row, this.#edits, hint), deploymentFields(row, this.#edits, this.#quorums)];
  }

  /** @param {Rule[]} rules */
  #rules(rules) {
    return html`<ul>${repeat(rules, keyOf, (rule) => ruleRow(this.app, rule))}</ul>`;
  }

  /** It also has the error of a row that is not shown. */
  #startBar() {
    const edits = this.#edits;
    const { pending } = edits;
    if (pending.length === 0) return nothing;
    const hidden = pending.find(({ key }) => edits.errors.has(key) && !this.#shownKeys.has(key));
    const changes = pending.map(({ key, label }) => `${label.toLowerCase()} ${edits.typed.get(key)}`);
    /** The bar is about to go, and the focus would go with it. @param {() => unknown} action */
    const press = (action) => () => {
      this.parentElement?.focus({ preventScroll: true });
      action();
    };
    return html`<div class="row start">
      ${hidden ? html`<p class="error small" role="alert">${edits.errors.get(hidden.key)}</p>` : nothing}
      <span class="small" role="status"><b>New run:</b> ${changes.join(", ")}</span>
      <button class="quiet" aria-label="Discard changes" @click=${press(() => edits.discard(pending))}>Discard</button>
      <button class="main" @click=${press(() => edits.start())}>Start</button>
    </div>`;
  }
}

/** @param {Row | Rule} row */
const keyOf = ({ key }) => key;

customElements.define("vsr-settings", Settings);
