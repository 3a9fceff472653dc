/** Renders each view of `pure/screens.js`, and the panels of the side column. An embed imports the elements that only it shows. */

import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import "../stage/stage.js";
import { charts, diagram, events, executor, experiment, freePlay, fuzz, plant, sidePanel } from "./secondary.js";

/** @typedef {import("../panel.js").App} App */

/**
 * `controls` are the fault tools that an embed allows, and `hasTable` says that the log table is shown too.
 * @type {Record<import("../../pure/screens.js").ViewName, (app: App, controls: string[] | null, hasTable?: boolean) => unknown>}
 */
export const RENDER = {
  cluster: (app, controls, hasTable) => html`<vsr-stage .app=${app} .controls=${controls} .hasTable=${hasTable}></vsr-stage>`,
  compare: (app, controls) => html`<vsr-pair .app=${app} .controls=${controls}></vsr-pair>`,
  messages: (app) => diagram(html`<vsr-diagram .app=${app}></vsr-diagram>`),
  charts: (app) => charts(html`<vsr-charts .app=${app}></vsr-charts>`),
  executor: (app) => executor(html`<vsr-executor .app=${app}></vsr-executor>`),
  fuzz: (app) => fuzz(html`<vsr-fuzz .app=${app}></vsr-fuzz>`),
  experiment: (app) => experiment(html`<vsr-experiment .app=${app}></vsr-experiment>`),
  bug: (app) => plant(html`<vsr-plant .app=${app}></vsr-plant>`),
  crashes: (app) => html`<vsr-crashes .app=${app}></vsr-crashes>`,
  clients: (app) => freePlay(html`<vsr-clients .app=${app}></vsr-clients>`),
  summary: (app) => html`<vsr-account alone .app=${app}></vsr-account>`,
  logs(app) {
    const { beside } = app.store.state;
    return html`<vsr-matrix .app=${app}></vsr-matrix>${beside && keyed(beside, html`<vsr-matrix .app=${beside.app} inert></vsr-matrix>`)}`;
  },
};

/** @type {Record<import("../../state/store.js").Tab, { label: string, render: (app: App) => unknown }>} */
export const PANELS = {
  events: { label: "Events", render: (app) => events(html`<vsr-events .app=${app}></vsr-events>`) },
  run: { label: "Settings", render: (app) => sidePanel(html`<vsr-run .app=${app}></vsr-run>`) },
  faults: { label: "Faults", render: (app) => sidePanel(html`<vsr-faults .app=${app}></vsr-faults>`) },
  protocol: { label: "Rules", render: (app) => sidePanel(html`<vsr-protocol .app=${app}></vsr-protocol>`) },
  checks: { label: "Invariants", render: (app) => sidePanel(html`<vsr-checks .app=${app}></vsr-checks>`) },
  inspector: { label: "Inspector", render: (app) => sidePanel(html`<vsr-inspector .app=${app}></vsr-inspector>`) },
};
