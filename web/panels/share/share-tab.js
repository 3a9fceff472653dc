/** The parts of Share, and the body of a tab, which offers two of them. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { shownPuzzle } from "../../browser/puzzle.js";
import { solutionUrl } from "../../browser/solution-url.js";
import { secondsText } from "../../pure/format.js";
import { SCREENS } from "../../pure/routes.js";
import { branchOf } from "../../state/store.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import "./command.js";
import "./link.js";
import "./portrait.js";
import "./post.js";
import { puzzleChoice, puzzleStyles } from "./puzzle.js";

/** @import { Puzzle } from "../../browser/puzzle.js" */
/** @import { BugTask } from "../../pure/routes.js" */
/** @import { App, State } from "../panel.js" */

/**
 * @typedef {State["route"]["shareTab"]} PartName
 * @typedef {object} Part
 * @property {keyof typeof TABS} tab
 * @property {string} label
 * @property {string} [hint]
 * @property {BugTask[]} [tasks] the tabs of Find bugs that it can share in place of the run
 * @property {(app: App) => unknown} render
 */

const clip = lazy("the clip export", () => import("./clip.js"));
const figure = lazy("the figure editor", () => import("./run-figure.js"));
const taskFigure = lazy("the figure editor", () => import("./task-figure.js"));

const TASK_FIGURE_HINT = "What this tab shows, on your page’s background.";
const CLIP_WARNING = html`<p role="note" class="small">
  A clip plays your run, so it gives the answer away. Link and Embed share only the puzzle.
</p>`;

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
    hint: "A picture or a small animation for your post.",
    tasks: ["bug", "rule", "crashes", "experiment"],
    render: (app) =>
      sharesTask(app.store.state)
        ? taskFigure(html`<vsr-task-figure .app=${app}></vsr-task-figure>`)
        : figure(html`<vsr-run-figure .app=${app}></vsr-run-figure>`),
  },
};

/** @param {Readonly<State>} state @returns {boolean} whether the open part shares the work of a tab of Find bugs, in place of the run */
function sharesTask({ route: { screen, task, shareTab }, jobs, run }) {
  if (screen !== "bugs" || !PARTS[shareTab].tasks?.includes(task)) return false;
  if (task === "experiment") return jobs.experimentState !== null;
  // A playground lets its reader start the task, but a figure shows results.
  if (shareTab !== "figure" || task === "rule") return true;
  return task === "bug" ? jobs.planted !== null : run.branches.some(({ id }) => id === jobs.crashes?.branch);
}

/** @param {Part["tab"]} tab */
export const partsOf = (tab) => /** @type {[PartName, Part][]} */ (Object.entries(PARTS)).filter(([, part]) => part.tab === tab);

/** Fires `choose` when the visitor chooses between a puzzle and their own answer. */
export class ShareTab extends Panel {
  /** @override */
  static properties = { ...Panel.properties, isOwn: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    segmentStyles,
    puzzleStyles,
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

  constructor() {
    super();
    this.isOwn = false;
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.route.shareTab, state.route.screen, branchOf(state)?.run, solutionUrl(state)];
  }

  /** @override */
  render() {
    const { shareTab } = this.state.route;
    const { tab, hint } = PARTS[shareTab];
    const isTaskFigure = shareTab === "figure" && sharesTask(this.state);
    const parts = tabList(`Kind of ${tab}`, Object.fromEntries(partsOf(tab)), shareTab, (next) => this.app.store.route.share(next));
    const [choice, part] = this.#choiceAndPart();
    // Each part reads its run when it opens, so another run gets a new one.
    return html`<div class="parts row">${parts}<span class="soft small">${isTaskFigure ? TASK_FIGURE_HINT : hint}</span></div>
      ${choice} ${keyed(branchOf(this.state)?.run, part)}`;
  }

  #choiceAndPart() {
    const { shareTab } = this.state.route;
    const puzzle = shownPuzzle(this.state);
    if (!puzzle) return [nothing, this.#ownPart(null)];
    // A puzzle has no actions to play, so it has no clip.
    if (shareTab === "clip" && puzzle.kind !== "review") return [CLIP_WARNING, this.#ownPart(null)];
    const solution = puzzle.kind === "challenge" ? solutionUrl(this.state) : null;
    const choose = (/** @type {boolean} */ detail) => this.dispatchEvent(new CustomEvent("choose", { detail }));
    const label = shareTab === "link" ? "My solution: the URL to hand in" : "My solution";
    const choice = puzzleChoice(puzzle, { isOwn: this.isOwn, solution: solution && label }, choose);
    return [choice, this.isOwn ? this.#ownPart(solution) : this.#puzzlePart(puzzle)];
  }

  /** @param {string | null} solution its URL */
  #ownPart(solution) {
    const { shareTab } = this.state.route;
    if (solution && shareTab === "link") return this.#link({ kind: "solution", url: solution });
    return html`${this.#hiddenRunNote()} ${PARTS[shareTab].render(this.app)}`;
  }

  /** @param {Puzzle} puzzle */
  #puzzlePart(puzzle) {
    const { shareTab } = this.state.route;
    if (shareTab === "link") return this.#link({ kind: "puzzle", puzzle });
    const { tasks, render } = PARTS[shareTab];
    if (puzzle.kind === "review" && !tasks?.includes("rule")) {
      return html`<p>The code review has no run of its own. Share its URL, or embed it.</p>`;
    }
    const part = html`<vsr-puzzle-part .app=${this.app} .puzzle=${puzzle} .renderPart=${render}></vsr-puzzle-part>`;
    return keyed(shareTab, part);
  }

  /** @param {import("./link.js").Subject} subject */
  #link(subject) {
    return keyed(subject.kind, html`<vsr-share-link .app=${this.app} .subject=${subject}></vsr-share-link>`);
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
    if (sharesTask(this.state)) return nothing;
    const selected = route.screen === "bugs" ? jobs.selected[route.task] : null;
    const link = selected?.shrunkLink || selected?.link;
    const button = link ? html`<button class="link" @click=${() => this.#shareInstead(link)}>Share ${selected?.name} instead</button>` : nothing;
    const story = branchOf(this.state)?.telling;
    const name = story ? `“${story.title}”` : `seed ${run.frame?.seed}`;
    return html`<p role="note" class="small">This is the run that was open last: ${name}, at ${secondsText(run.shown.tick)}. ${button}</p>`;
  }

  /** Opens the run that is selected in Find bugs, and returns to this part. @param {string} link */
  async #shareInstead(link) {
    const { commands, store } = this.app;
    const { shareTab } = this.state.route;
    await commands.open(link, { isCalm: true, isGiven: true }, () => store.route.share(shareTab));
  }
}

customElements.define("vsr-share-tab", ShareTab);
