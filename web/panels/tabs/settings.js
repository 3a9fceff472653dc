/** Every setting of the shown run: first those that differ from the defaults, then the cluster's fields, then the others by topic. */

import { css, html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { matches } from "../../pure/filter.js";
import { followsFromFaults, followsFromKnobs } from "../../pure/follows.js";
import { branchOf } from "../../state/store.js";
import { shared } from "../panel.js";
import { CatalogPanel, catalogStyles } from "./catalog-panel.js";
import { DEPLOYMENT_FIELDS } from "./deployment-fields.js";
import { filterSettings, settingRow, settingStyles } from "./setting-row.js";

/** @typedef {import("../../pure/settings.js").Setting} Setting */

export class Settings extends CatalogPanel {
  /** @override */
  static properties = { ...CatalogPanel.properties, edits: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    catalogStyles,
    settingStyles,
    css`
      :host {
        padding: 0;
      }
    `,
  ];

  /** The settings of a default run, by key. @type {Map<string, Setting> | null} */
  #defaults = null;
  /** The settings listed first. They are chosen once per run and fault profile, so that a row does not move while it is edited. */
  #changed = { run: "", keys: /** @type {Set<string>} */ (new Set()) };

  /** Sets a value for the next run. @type {(key: string, value: string) => void} */
  edit = () => {};

  constructor() {
    super();
    /** The values for the next run, by key. @type {Record<string, string>} */
    this.edits = {};
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, branch }) {
    return [branch, frame && JSON.stringify([frame.faults, frame.knobs, frame.workload, frame.shards, frame.quorums, frame.regions, frame.retries_to_all])];
  }

  /** @override */
  async firstUpdated() {
    this.#defaults = new Map((await this.app.now.defaultSettings()).map((setting) => [setting.key, setting]));
    this.requestUpdate();
  }

  /** @override */
  render() {
    const { frame } = this.state;
    const defaults = this.#defaults;
    if (!frame || !defaults) return html`<p class="lazy" aria-busy="true">Loading the settings…</p>`;
    const all = this.catalog.settings;
    const run = `${branchOf(this.state)?.run} ${frame.faults.profile}`;
    if (run !== this.#changed.run && !this.app.now.isBusy) {
      this.#changed = { run, keys: new Set(all.filter(({ key, value }) => value !== defaults.get(key)?.value).map(({ key }) => key)) };
    }
    const matching = filterSettings(all, this.query);
    const settings = matching.filter(({ key }) => !DEPLOYMENT_FIELDS.includes(key));
    const hasCluster = matching.length > settings.length || matches(this.query, "cluster seed replicas clients topic partitions fault profile");
    const changed = settings.filter(({ key }) => this.#changed.keys.has(key));
    const others = settings.filter((setting) => !changed.includes(setting));
    const rows = (/** @type {Setting[]} */ group) =>
      repeat(
        group,
        ({ key }) => key,
        (setting) => settingRow({ ...setting, value: this.edits[setting.key] ?? setting.value }, defaults.get(setting.key), this),
      );
    return html`${this.filterBox("Filter settings", settings.length > 0 || hasCluster)}
      ${changed.length === 0 ? nothing : html`<section aria-label="Changed settings"><h2>Changed from the defaults</h2>${rows(changed)}</section>`}
      ${[...followsFromKnobs(frame), ...followsFromFaults(frame, all)].map((text) => html`<p class="follows">${text}</p>`)}
      <section ?hidden=${!hasCluster}><h2>Cluster</h2><slot></slot></section>
      <section aria-label="Settings by topic" ?hidden=${others.length === 0}>
        <h2>Other settings</h2>
        ${this.topics(others, rows)}
      </section>`;
  }
}

customElements.define("vsr-settings", Settings);
