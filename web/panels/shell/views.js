/** Renders each view of `pure/share/embed-views.js`. An embed imports the elements that only it shows. */

import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { cardFuzz, showsCardPicture } from "../../state/store.js";
import "../stage/stage.js";
import { cardPicture, experiment, freePlay, plant, timeline, writeRule } from "./secondary.js";

/** @typedef {import("../panel.js").App} App */
/** @import { ViewName } from "../../pure/share/embed-views.js" */

/** An embed's scrubber is in its footer. @param {App} app @param {import("../../pure/routes.js").Level} level */
function fixedTimeline(app, level, charts = false) {
  return timeline(html`<vsr-timeline .app=${app} level=${level} .charts=${charts} .hasBar=${false}></vsr-timeline>`);
}

/**
 * `controls` are the fault tools that an embed allows, and `hasTable` says that the logs picture is shown too.
 * What happened needs the embed's options, so `embed.js` renders it.
 * @type {Record<Exclude<ViewName, "what-happened">, (app: App, controls: string[] | null, hasTable?: boolean) => unknown>}
 */
export const RENDER = {
  cluster(app, controls, hasTable) {
    if (cardFuzz(app.store.state)) return plant(html`<vsr-card-fuzz .app=${app}></vsr-card-fuzz>`);
    if (showsCardPicture(app.store.state)) return cardPicture(html`<vsr-card-picture .app=${app}></vsr-card-picture>`);
    return html`<vsr-stage .app=${app} .controls=${controls} .hasTable=${hasTable}></vsr-stage>`;
  },
  compare: (app, controls) => html`<vsr-pair .app=${app} .controls=${controls}></vsr-pair>`,
  messages: (app) => fixedTimeline(app, "messages"),
  charts: (app) => fixedTimeline(app, "overview", true),
  executor: (app) => fixedTimeline(app, "executor"),
  experiment: (app) => experiment(html`<vsr-experiment .app=${app}></vsr-experiment>`),
  bug: (app) => plant(html`<vsr-plant .app=${app}></vsr-plant>`),
  rule: (app) => writeRule(html`<vsr-write-rule .app=${app}></vsr-write-rule>`),
  crashes: (app) => html`<vsr-crashes .app=${app}></vsr-crashes>`,
  clients: (app) =>
    timeline(html`<vsr-timeline .app=${app} level="overview" .charts=${false}>
      ${freePlay(html`<vsr-totals .app=${app}></vsr-totals>`)}
    </vsr-timeline>`),
  summary: (app) => html`<vsr-account alone .app=${app}></vsr-account>`,
  logs(app) {
    const { beside } = app.store.state.run;
    return html`<vsr-logs .app=${app}></vsr-logs>${beside && keyed(beside, html`<vsr-logs .app=${beside.app} inert></vsr-logs>`)}`;
  },
};
