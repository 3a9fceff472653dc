/** Find bugs: everything about many runs, with one tab for each task. */

import { css, html } from "lit";
import { openBugTask } from "../../state/navigation/places.js";
import { tabList, tabStyles } from "../controls/tab-list.js";
import { Panel, shared } from "../panel.js";
import { RENDER } from "../shell/views.js";
import "./experiment.js";
import "./experiment-export.js";
import { CHOICES } from "./fuzz-run.js";
import "./plant.js";

/** @import { App, State } from "../panel.js" */
/** @import { ChoiceName } from "./fuzz-run.js" */

/** @typedef {"bug" | "rule" | "fuzz" | "experiment"} Tab */

/** @type {Record<Tab, { label: string, render: (app: App, choice: ChoiceName) => unknown }>} */
const TABS = {
  bug: { label: "Plant a bug", render: (app) => html`<vsr-plant .app=${app}></vsr-plant>` },
  rule: { label: "Write a rule", render: (app) => RENDER.rule(app, null) },
  fuzz: { label: "Fuzz this run", render: (app, choice) => html`<vsr-fuzz .app=${app} .choice=${choice}></vsr-fuzz>` },
  experiment: { label: "Compare settings", render: (app) => html`<vsr-experiment .app=${app}></vsr-experiment>` },
};

/** @param {string} task @returns {task is ChoiceName} */
const isChoice = (task) => task in CHOICES;

export class FindBugs extends Panel {
  /** @override */
  static styles = [
    shared,
    tabStyles,
    css`
      :host {
        display: grid;
        grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
      }
      [role="tablist"] {
        box-shadow: inset 0 -1px var(--rule);
      }
      [role="tab"]:first-child {
        margin-left: auto;
      }
      [role="tab"]:last-child {
        margin-right: auto;
      }
      [role="tabpanel"] {
        grid-row: 2;
        display: grid;
      }
      /* A failed rule needs the room of the tabs, which return with the editor. */
      @media (width >= 660px) and (height < 480px) {
        [role="tablist"]:has(~ * vsr-write-rule[reading]) {
          display: none;
        }
      }
      @media (width < 720px) {
        button[role="tab"] {
          flex: 1 1 auto;
          min-height: 48px;
          padding: 0 4px;
          font-size: min(14px, 3.7vw);
          line-height: 1.15;
          white-space: normal;
        }
        button[role="tab"] + button {
          border-left: 1px solid var(--rule);
        }
      }
    `,
  ];

  /** The choice to which Fuzz this run returns. @type {ChoiceName} */
  #choice = "fuzz";

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.task];
  }

  /** @override */
  render() {
    const { app } = this;
    const { task } = this.state.route;
    if (isChoice(task)) this.#choice = task;
    const tab = isChoice(task) ? "fuzz" : task;
    const show = (/** @type {Tab} */ name) => openBugTask(app.store, name === "fuzz" ? this.#choice : name);
    return html`${tabList("Find bugs", TABS, tab, show)}
      <div role="tabpanel" aria-label=${TABS[tab].label}>${TABS[tab].render(app, this.#choice)}</div>`;
  }
}

customElements.define("vsr-find-bugs", FindBugs);
