/** The panels that open as a card. Each is downloaded on first use. */

import { html } from "lit";
import { lazy } from "../lazy.js";

const events = lazy("the events", () => import("../timeline/list.js"));
const settings = lazy("the settings", () => import("../settings/settings.js"));
const runs = lazy("the runs", () => import("./runs.js"));
const faults = lazy("the faults", () => import("../faults/faults.js"));

const list = {
  title: "Events",
  render: (/** @type {import("../panel.js").App} */ app) => events(html`<vsr-timeline-list .app=${app}></vsr-timeline-list>`),
};

/** @type {Record<import("../../pure/routes.js").PanelName, { title: string, render: (app: import("../panel.js").App) => unknown }>} */
export const PANELS = {
  list,
  events: list,
  settings: { title: "Settings", render: (app) => settings(html`<vsr-settings .app=${app}></vsr-settings>`) },
  rules: { title: "Settings", render: (app) => settings(html`<vsr-settings tab="rules" .app=${app}></vsr-settings>`) },
  runs: { title: "Runs and branches", render: (app) => runs(html`<vsr-runs .app=${app}></vsr-runs>`) },
  faults: { title: "Faults", render: (app) => faults(html`<vsr-faults .app=${app}></vsr-faults>`) },
};
