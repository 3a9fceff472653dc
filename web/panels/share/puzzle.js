/** Share's choice between a puzzle and the visitor's answer, and the parts of Share for that puzzle. */

import { css, html, nothing } from "lit";
import { showRoute } from "../../browser/view-query.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { messageOf } from "../../state/errors.js";
import { makeParts } from "../../state/parts.js";
import { Panel, shared } from "../panel.js";

/** @import { Puzzle } from "../../browser/puzzle.js" */
/** @import { App } from "../panel.js" */

const LABELS = {
  challenge: { puzzle: "The puzzle, without my answer", own: "My attempt, which has not reached the goal" },
  story: { puzzle: "The lesson from its start, without my answers", own: "This moment, with my answers" },
  review: { puzzle: "The puzzle, without my answer", own: "My solution, with the rule that I named and my edits" },
};

export const puzzleStyles = css`
  .what {
    display: flex;
    flex-wrap: wrap;
    column-gap: 20px;
    margin-bottom: 12px;
  }
  .what input {
    flex: none;
    margin: 0;
    accent-color: var(--ink);
  }
`;

/**
 * @param {Puzzle} puzzle
 * @param {{ isOwn: boolean, solution: string | null }} how solution: its label, once the goal is reached
 * @param {(isOwn: boolean) => void} choose
 */
export function puzzleChoice({ kind }, { isOwn, solution }, choose) {
  const option = (/** @type {boolean} */ value, /** @type {string} */ label) => {
    return html`<label class="check">
      <input type="radio" name="what" .checked=${value === isOwn} @change=${() => choose(value)} />${label}
    </label>`;
  };
  return html`<div class="what" role="radiogroup" aria-label="What to share">
    ${option(false, LABELS[kind].puzzle)}${option(true, solution ?? LABELS[kind].own)}
  </div>`;
}

/** The last puzzle's run stays open, so that a figure keeps its edits. @type {{ key: string, app: App } | null} */
let opened = null;

/** @param {Puzzle} puzzle @returns {Promise<App>} a state of its own, as the recipient will have it */
async function openPuzzle({ kind, link, query }) {
  const key = `${query}#${link}`;
  if (opened?.key === key) return opened.app;
  const { app } = makeParts();
  app.store.preferences.setCalm(true);
  await app.commands.open(link || "v=1", { isCalm: true });
  const { run, notices } = app.store.state;
  if (run.phase !== "ready" || notices.broken) throw new Error(notices.broken?.text ?? run.failure ?? "");
  showRoute(app, new URLSearchParams(query), true);
  if (kind === "review") await app.jobs.get(RuleChecker).load(false);
  opened = { key, app };
  return app;
}

/** Renders a part of Share for a second run, which has only the puzzle. So no part can give the answer away. */
export class PuzzlePart extends Panel {
  /** @override */
  static styles = [shared];

  /** @type {Puzzle | null} */
  puzzle = null;
  /** @type {(app: App) => unknown} */
  renderPart = () => nothing;
  /** @type {unknown} */
  #content = html`<p class="lazy" aria-busy="true">Loading the puzzle…</p>`;

  /** @override */
  async firstUpdated() {
    const { shareTab } = this.state.route;
    try {
      const app = await openPuzzle(/** @type {Puzzle} */ (this.puzzle));
      app.store.route.share(shareTab);
      this.#content = this.renderPart(app);
    } catch (error) {
      this.#content = html`<p role="alert">The puzzle cannot be opened: ${messageOf(error)}</p>`;
    }
    this.requestUpdate();
  }

  /** @override */
  render() {
    return this.#content;
  }
}

customElements.define("vsr-puzzle-part", PuzzlePart);
