/** The parts of Share, and the body of a tab, which offers two of them. */

import { css, html, nothing } from "lit";
import { SCREENS } from "../../pure/routes.js";
import { branchOf } from "../../state/store.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "./command.js";
import "./link.js";
import "./portrait.js";
import "./post.js";

/** @import { App, State } from "../panel.js" */

/**
 * @typedef {State["route"]["shareTab"]} PartName
 * @typedef {object} Part
 * @property {keyof typeof TABS} tab
 * @property {string} label
 * @property {string} [hint]
 * @property {string[]} [tasks] the tabs of Find bugs that it can share in place of the run
 * @property {(app: App) => unknown} render
 */

const clip = lazy("the clip export", () => import("./clip.js"));
const figure = lazy("the figure editor", () => import("./figure-maker.js"));

export const TABS = { link: { label: "Link" }, picture: { label: "Picture" }, embed: { label: "Embed" } };

/** A tab opens on its first part. @type {Record<PartName, Part>} */
export const PARTS = {
  link: { tab: "link", label: "URL", render: (app) => html`<vsr-share-link .app=${app}></vsr-share-link>` },
  command: {
    tab: "link",
    label: "Command line",
    tasks: ["experiment"],
    render: (app) => html`<vsr-command .app=${app}></vsr-command>`,
  },
  clip: {
    tab: "picture",
    label: "Clip",
    hint: "A GIF or a video, with captions.",
    render: (app) => clip(html`<vsr-clip .app=${app}></vsr-clip>`),
  },
  image: {
    tab: "picture",
    label: "Image",
    hint: "One moment, for a post or a slide.",
    render: (app) => html`<vsr-portrait .app=${app}></vsr-portrait>`,
  },
  post: {
    tab: "embed",
    label: "Playground",
    hint: "Live, with controls for your readers.",
    tasks: ["bug", "rule", "crashes", "experiment"],
    render: (app) => html`<vsr-post .app=${app}></vsr-post>`,
  },
  figure: {
    tab: "embed",
    label: "Figure",
    hint: "A small animation, in your own words.",
    tasks: ["crashes", "experiment"],
    render: (app) => figure(html`<vsr-figure-maker .app=${app}></vsr-figure-maker>`),
  },
};

/** @param {Part["tab"]} tab */
export const partsOf = (tab) => /** @type {[PartName, Part][]} */ (Object.entries(PARTS)).filter(([, part]) => part.tab === tab);

export class ShareTab extends Panel {
  /** @override */
  static styles = [
    shared,
    segmentStyles,
    css`
      .parts {
        gap: 6px 12px;
        margin-bottom: 12px;
      }
      .parts button[role="tab"] {
        padding-inline: 14px;
      }
      [role="note"] {
        margin-bottom: 12px;
        padding-left: 10px;
        border-left: 3px solid var(--edge);
        overflow-wrap: anywhere;
      }
    `,
  ];

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.shareTab];
  }

  /** @override */
  render() {
    const { shareTab } = this.state.route;
    const { tab, hint, render } = PARTS[shareTab];
    const parts = tabList(`Kind of ${tab}`, Object.fromEntries(partsOf(tab)), shareTab, (next) => this.app.store.route.share(next));
    return html`<div class="parts row">${parts}<span class="soft small">${hint}</span></div>
      ${this.#hiddenRunNote()} ${render(this.app)}`;
  }

  /** Focuses Copy URL, if it is shown. @override */
  async focus() {
    await this.updateComplete;
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector("vsr-share-link"))?.focus();
  }

  /** Names the run, if this part shares one that the screen does not show. */
  #hiddenRunNote() {
    const { route, run, jobs } = this.state;
    if (SCREENS[route.screen].hasRun || route.shareTab === "link") return nothing;
    const hasTask = route.screen === "bugs" && (route.task !== "experiment" || jobs.experimentState !== null);
    if (hasTask && PARTS[route.shareTab].tasks?.includes(route.task)) return nothing;
    const story = branchOf(this.state)?.telling;
    const name = story ? `“${story.title}”` : `seed ${run.frame?.seed}`;
    return html`<p role="note" class="small">This is the run that was open last: ${name}, at tick ${run.shown.tick}.</p>`;
  }
}

customElements.define("vsr-share-tab", ShareTab);
