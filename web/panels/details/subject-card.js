/** The base of the cards whose content is the engine's `details`: a replica, a client, a link and a message. */

import { html } from "lit";
import { timeOf } from "../../state/slices/selection.js";
import "../controls/term.js";
import "../history/rule.js";
import { DetailsCard } from "./card.js";
import { fieldTable, momentList } from "./parts.js";

/** @import { Details } from "../../pure/engine-types.js" */
/** @import { App } from "../panel.js" */

export const RULE_SECTION = "Rule and code";

/** The glossary's term for a field. @type {Record<string, string | undefined>} */
const TERMS = {
  view: "view",
  log_view: "log_view",
  head: "head",
  complete: "held",
  commit_max: "commit",
  checkpoint: "checkpoint",
  incarnation: "incarnation",
  session: "session",
  group: "group",
  "state digest": "digest",
};

/** @param {[string, string]} field @returns {[unknown, string]} */
const withTooltip = ([name, value]) => [TERMS[name] ? html`<vsr-term word=${TERMS[name]}>${name}</vsr-term>` : name, value];

export class SubjectCard extends DetailsCard {
  /** @type {Map<string, Details | null>} */
  #latest = new Map();

  /** The engine has no answer during a seek, so the last one stays. @type {App["now"]["details"]} */
  details = (kind, name) => {
    const { now } = this.app;
    const details = now.details(kind, name);
    if (details || !now.isBusy) this.#latest.set(name, details);
    return this.#latest.get(name) ?? null;
  };

  /** @param {Details} details */
  eventsSection({ moments }) {
    const latestFirst = [...moments].reverse();
    const render = () => (moments.length > 0 ? momentList(this.app, latestFirst) : html`<p class="soft">No recent events.</p>`);
    return { label: "Events", render };
  }

  /** @param {Details} details @param {unknown} [after] */
  fieldsSection({ all_fields: fields }, after) {
    return fields.length > 0 && { label: "All fields", render: () => [fieldTable(fields.map(withTooltip)), after] };
  }

  /** @param {number | null} event @param {unknown} [buttons] under its sentence */
  ruleSection(event, buttons) {
    if (event === null) return null;
    const render = () => {
      const moment = this.app.now.moments(event, [], { max: 1, allGroups: true })?.find(({ number }) => number === event);
      const { target } = this.state.selection;
      const pressed = target.kind === "replicas" && target.event === event ? target : null;
      const text = moment?.text ?? pressed?.text;
      const tick = (target.kind === "poll" ? this.state.selection.poll : timeOf(target))?.tick ?? null;
      return html`<b ?hidden=${!text}>${text}</b>${buttons}
        <vsr-rule .app=${this.app} .event=${event} .tick=${tick}></vsr-rule>`;
    };
    return { label: RULE_SECTION, render };
  }
}
