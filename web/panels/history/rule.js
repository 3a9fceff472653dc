/** An event's rule, the input that it followed, the manual's section, and the code that decided it. */

import { css, html, nothing } from "lit";
import { isEmbedsOnly } from "../../browser/site.js";
import { secondsText } from "../../pure/format.js";
import { ruleUrl } from "../../pure/help/manual.js";
import { rowText } from "../../pure/labels.js";
import { findEventDetail } from "../../state/analysis/event-detail.js";
import { branchOf } from "../../state/store.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";

/** @import { EventDetail, Row } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

const code = lazy("the code", () => import("./code.js"));

const styles = css`
  :host {
    margin-block: 4px 8px;
    font-size: 14px;
    line-height: 18px;
  }
  dl {
    grid-template-columns: 48px minmax(0, 1fr);
    gap: 6px 8px;
    margin-bottom: 8px;
  }
  .references {
    margin-block: 8px 0;
  }
  dd {
    grid-column: 2;
    text-align: left;
    overflow-wrap: anywhere;
  }
  a {
    color: inherit;
  }
  .num {
    white-space: nowrap;
  }
  .lazy {
    padding: 0;
  }
`;

export class Rule extends Panel {
  /** `event`: its number. `tick`: its tick, needed only if it is far from the shown position. @override */
  static properties = { ...Panel.properties, event: { attribute: false }, tick: { attribute: false } };

  /** @override */
  static styles = [shared, styles];

  /** What `#detail` is for. Another branch, or a new action, gives the number to another event. @type {unknown[]} */
  #asked = [];
  /** Undefined until the first answer. @type {EventDetail | null | undefined} */
  #detail;

  constructor() {
    super();
    /** @type {number | null} */
    this.event = null;
    /** @type {number | null} */
    this.tick = null;
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#asked = [];
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.run.branch, branchOf(state)?.acts];
  }

  /** @override */
  willUpdate() {
    const asked = [this.event, ...this.watched(this.state)];
    if (this.event === null || asked.every((value, index) => value === this.#asked[index])) return;
    this.#asked = asked;
    const isWanted = () => this.#asked === asked;
    void findEventDetail(this.app, this.event, this.tick, isWanted).then((detail) => {
      if (!isWanted()) return;
      this.#detail = detail;
      this.requestUpdate();
    });
  }

  /** @override */
  render() {
    if (this.event === null) return nothing;
    if (this.#detail === undefined) return html`<p class="soft" aria-busy="true">Finding the event…</p>`;
    if (this.#detail === null) return html`<p class="soft">This event is no longer recorded.</p>`;
    const { causes, rule, mutation, manual, source, written_rule: written } = this.#detail;
    const ruleLink = mutation ? manualLink(ruleUrl(mutation), mutation) : nothing;
    const builtIn = html`${rule === null ? nothing : html`<dl><dt>Rule</dt><dd>${rule} ${ruleLink}</dd></dl>`}
      ${code(html`<vsr-code .path=${source.path} .line=${source.line}></vsr-code>`)}`;
    return html`${written ? html`<dl><dt>Written rule</dt><dd>${written.sentence}</dd></dl>` : builtIn}
      <dl class="references">
        ${causes.length === 0 ? nothing : html`<dt>After</dt>`}
        ${causes.map(causeRow)}
        <dt>Manual</dt>
        <dd>${manualLink(`docs/${manual.page}.html#${manual.anchor}`, manual.heading)}</dd>
      </dl>`;
  }
}

/** @param {Row} cause */
function causeRow(cause) {
  return html`<dd>${rowText(cause)} <span class="soft num">(at ${secondsText(cause.tick)})</span></dd>`;
}

/** The copy for embeds only has no manual. @param {string} url @param {string} text */
export function manualLink(url, text) {
  return isEmbedsOnly ? text : html`<a href=${url} target="_blank">${text}</a>`;
}

customElements.define("vsr-rule", Rule);
