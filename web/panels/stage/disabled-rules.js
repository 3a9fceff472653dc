/** A label that names the run's written and disabled rules, and opens them in Settings. */

import { css, html, nothing } from "lit";
import { writtenLabel } from "../../pure/rule/written.js";
import { plantedBugOf } from "../../pure/story/library.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @import { State } from "../panel.js" */

const styles = css`
  :host {
    display: contents;
  }
  button {
    flex: none;
    align-self: start;
    max-width: clamp(230px, 26vw, 380px);
    min-height: 26px;
    margin-block: 3px;
    padding: 0 10px;
    overflow: hidden;
    border-color: transparent;
    background: var(--mark);
    font-size: 13px;
    text-overflow: ellipsis;
  }
`;

export class DisabledRules extends Panel {
  /** @override */
  static styles = [shared, styles];

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [labelOf(state)];
  }

  /** @override */
  render() {
    const label = labelOf(this.state);
    return label ? html`<button title=${label} @click=${() => this.app.store.route.showPanel("rules")}>${label}</button>` : nothing;
  }
}

/** @param {Readonly<State>} state */
function labelOf(state) {
  return [writtenLabel(state.run.frame), disabledLabel(state)].filter(Boolean).join(" · ");
}

/** @param {Readonly<State>} state */
function disabledLabel(state) {
  const rules = state.run.frame?.mutations.filter(({ on }) => on).map(({ id }) => id) ?? [];
  const story = branchOf(state)?.telling;
  if (rules.length === 0) return "";
  if (story?.isBrokenRun && plantedBugOf(story)) return `Bug: ${story.title}`;
  return `${rules.length === 1 ? "Rule" : "Rules"} disabled: ${rules.join(", ")}`;
}

customElements.define("vsr-disabled-rules", DisabledRules);
