/** Renders each view of `pure/share/embed-views.js`. An embed imports the elements that only it shows. */

import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import "../stage/stage.js";
import { charts, diagram, executor, experiment, freePlay, plant } from "./secondary.js";

/** @typedef {import("../panel.js").App} App */

/**
 * `controls` are the fault tools that an embed allows, and `hasTable` says that the log table is shown too.
 * @type {Record<import("../../pure/share/embed-views.js").ViewName, (app: App, controls: string[] | null, hasTable?: boolean) => unknown>}
 */
export const RENDER = {
  cluster: (app, controls, hasTable) => html`<vsr-stage .app=${app} .controls=${controls} .hasTable=${hasTable}></vsr-stage>`,
  compare: (app, controls) => html`<vsr-pair .app=${app} .controls=${controls}></vsr-pair>`,
  messages: (app) => diagram(html`<vsr-diagram .app=${app}></vsr-diagram>`),
  charts: (app) => charts(html`<vsr-charts .app=${app}></vsr-charts>`),
  executor: (app) => executor(html`<vsr-executor .app=${app}></vsr-executor>`),
  experiment: (app) => experiment(html`<vsr-experiment .app=${app}></vsr-experiment>`),
  bug: (app) => plant(html`<vsr-plant .app=${app}></vsr-plant>`),
  crashes: (app) => html`<vsr-crashes .app=${app}></vsr-crashes>`,
  clients: (app) => freePlay(html`<vsr-clients .app=${app}></vsr-clients>`),
  summary: (app) => html`<vsr-account alone .app=${app}></vsr-account>`,
  logs(app) {
    const { beside } = app.store.state.run;
    return html`<vsr-matrix .app=${app}></vsr-matrix>${beside && keyed(beside, html`<vsr-matrix .app=${beside.app} inert></vsr-matrix>`)}`;
  },
};
