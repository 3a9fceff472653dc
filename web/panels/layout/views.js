/** The views of the main column and the panels of the side column. To add one, add a row here and its id in `state/store.js`. */

import { html } from "lit";
import { lazy } from "../lazy.js";
import "../fuzz/workspace.js";
import "../stage/stage.js";
import "../tabs/charts.js";
import "../tabs/checks.js";
import "../tabs/diagram.js";
import "../tabs/events.js";
import "../tabs/faults.js";
import "../tabs/inspector.js";
import "../tabs/protocol.js";
import "../tabs/run.js";

const executor = lazy("the Executor view", () => import("../executor/executor.js"));

/** @typedef {import("../panel.js").App} App */

/**
 * @typedef {object} View
 * @property {string} label
 * @property {(app: App) => unknown} render
 * @property {boolean} [hasTools] shows the fault tools above it and the narration below
 * @property {boolean} [hasLogs] shows the replicas' logs below it
 * @property {boolean} [canCompare] can show two runs side by side
 */

/** @type {Record<import("../../state/store.js").Scene, View>} */
export const VIEWS = {
  stage: { label: "Cluster", hasTools: true, hasLogs: true, canCompare: true, render: (app) => html`<vsr-stage .app=${app}></vsr-stage>` },
  messages: { label: "Messages", hasLogs: true, canCompare: true, render: (app) => html`<vsr-diagram .app=${app}></vsr-diagram>` },
  charts: { label: "Charts", render: (app) => html`<vsr-charts .app=${app}></vsr-charts>` },
  executor: { label: "Executor", render: (app) => executor(html`<vsr-executor .app=${app}></vsr-executor>`) },
  fuzz: { label: "Fuzz", render: (app) => html`<vsr-fuzz .app=${app}></vsr-fuzz>` },
};

/** @type {Record<import("../../state/store.js").Tab, Pick<View, "label" | "render">>} */
export const PANELS = {
  events: { label: "Events", render: (app) => html`<vsr-events .app=${app}></vsr-events>` },
  run: { label: "Run", render: (app) => html`<vsr-run .app=${app}></vsr-run>` },
  faults: { label: "Faults", render: (app) => html`<vsr-faults .app=${app}></vsr-faults>` },
  protocol: { label: "Rules", render: (app) => html`<vsr-protocol .app=${app}></vsr-protocol>` },
  checks: { label: "Invariants", render: (app) => html`<vsr-checks .app=${app}></vsr-checks>` },
  inspector: { label: "Inspector", render: (app) => html`<vsr-inspector .app=${app}></vsr-inspector>` },
};
