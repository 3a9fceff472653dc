/** Find bugs: everything about many runs, with one tab for each task. */

import { css, html } from "lit";
import { ALL_RULES, FIRST_EXERCISE } from "../../pure/rule/exercise.js";
import { tabList, tabStyles } from "../controls/tab-list.js";
import { Panel, shared } from "../panel.js";
import { RENDER } from "../shell/views.js";
import "./crash-points.js";
import "./experiment.js";
import "./fuzz.js";
import "./plant.js";
import "./search.js";

/** @import { BugTask } from "../../pure/routes.js" */
/** @import { App, State } from "../panel.js" */

/** @type {Record<BugTask, { label: string, render: (app: App) => unknown }>} */
const TASKS = {
  bug: { label: "Plant a bug", render: (app) => html`<vsr-plant .app=${app}></vsr-plant>` },
  rule: { label: "Write a rule", render: (app) => RENDER.rule(app, null) },
  fuzz: { label: "Fuzz this run", render: (app) => html`<vsr-fuzz .app=${app}></vsr-fuzz>` },
  search: { label: "Search from here", render: (app) => html`<vsr-search .app=${app}></vsr-search>` },
  crashes: { label: "Crash at every step", render: (app) => html`<vsr-crash-points .app=${app}></vsr-crash-points>` },
  experiment: { label: "Compare settings", render: (app) => html`<vsr-experiment .app=${app}></vsr-experiment>` },
};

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
        justify-content: safe center;
        box-shadow: inset 0 -1px var(--rule);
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

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.task];
  }

  /** A tab leaves the check of three rules or the finale, which borrow the rule editor. @param {BugTask} task */
  #show(task) {
    const { jobs, route } = this.app.store;
    if (jobs.value.exercise.rule === ALL_RULES) jobs.openExercise(FIRST_EXERCISE);
    route.showView(task);
  }

  /** @override */
  render() {
    const { app } = this;
    const { task } = this.state.route;
    return html`${tabList("Find bugs", TASKS, task, (name) => this.#show(name))}
      <div role="tabpanel" aria-label=${TASKS[task].label}>${TASKS[task].render(app)}</div>`;
  }
}

customElements.define("vsr-find-bugs", FindBugs);
