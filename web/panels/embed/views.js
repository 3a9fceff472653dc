/** The views that an embed's `show` option can name. To add one, add a row here and its name in `pure/embed-options.js`. */

import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import "../layout/pair.js";
import { charts, diagram, executor, experiment, freePlay, fuzz } from "../layout/secondary.js";
import "../stage/matrix.js";
import "../stage/stage.js";
import "../tabs/account.js";

/**
 * @typedef {object} EmbedView
 * @property {string} label
 * @property {(app: import("../panel.js").App, controls: string[], hasTable?: boolean) => unknown} render
 * @property {((replicas: number, width: number) => number) | null} height the minimum readable height; null for the log table, which has a
 *   row of its own
 */

const clusterHeight = (/** @type {number} */ replicas) => (replicas > 5 ? 180 : 140);

/** @type {Record<import("../../pure/embed-options.js").View, EmbedView>} */
export const EMBED_VIEWS = {
  cluster: {
    label: "Cluster",
    height: clusterHeight,
    render: (app, controls, hasTable) => html`<vsr-stage .app=${app} .controls=${controls} .hasTable=${hasTable}></vsr-stage>`,
  },
  compare: {
    label: "Two runs side by side",
    height: (replicas, width) => (clusterHeight(replicas) + 50) * (width > 560 ? 1 : 2),
    render: (app, controls) => html`<vsr-pair .app=${app} .controls=${controls}></vsr-pair>`,
  },
  messages: { label: "Messages", height: () => 200, render: (app) => diagram(html`<vsr-diagram .app=${app}></vsr-diagram>`) },
  charts: { label: "Charts", height: () => 200, render: (app) => charts(html`<vsr-charts .app=${app}></vsr-charts>`) },
  executor: { label: "Executor", height: () => 400, render: (app) => executor(html`<vsr-executor .app=${app}></vsr-executor>`) },
  experiment: { label: "Compare results", height: () => 420, render: (app) => experiment(html`<vsr-experiment .app=${app}></vsr-experiment>`) },
  bug: { label: "Plant a bug", height: () => 460, render: (app) => fuzz(html`<vsr-plant .app=${app}></vsr-plant>`) },
  clients: { label: "Clients", height: () => 200, render: (app) => freePlay(html`<vsr-impact .app=${app}></vsr-impact>`) },
  summary: { label: "Summary", height: () => 120, render: (app) => html`<vsr-account alone .app=${app}></vsr-account>` },
  logs: { label: "Logs", height: null, render: logs },
};

/** @param {import("../panel.js").App} app */
function logs(app) {
  const { beside } = app.store.state;
  return html`<vsr-matrix .app=${app}></vsr-matrix>${beside && keyed(beside, html`<vsr-matrix .app=${beside.app} inert></vsr-matrix>`)}`;
}
