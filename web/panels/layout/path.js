/** The header's path through a first visit: the opening, the dare, a planted bug, and then free play. */

import { css, html, nothing } from "lit";
import { screenOf } from "../../pure/screens.js";
import { DARE_ID, OPENING_ID, plantedBugOf } from "../../pure/story/library.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @typedef {Readonly<import("../../state/store.js").State>} State */

/** @type {{ id: string, label: string, href: string, open: (audience: import("../panel.js").App["audience"]) => unknown }[]} */
const STOPS = [
  { id: OPENING_ID, label: "Crash it", href: `#v=1&story=${OPENING_ID}`, open: (audience) => audience.opening() },
  { id: DARE_ID, label: "Lose a write", href: `#challenge=${DARE_ID}`, open: (audience) => audience.dare() },
  { id: "bug", label: "Plant a bug", href: "?view=bug", open: (audience) => audience.plantBug() },
];

/** @param {State} state @returns {string | null} the id of a stop, `free`, or another story's name */
function currentStop(state) {
  const story = branchOf(state)?.telling;
  if (state.scene === "bug" || (state.caption && plantedBugOf(story))) return "bug";
  return state.caption ? (story?.name ?? null) : "free";
}

export class Path extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      nav {
        display: flex;
        height: 100%;
      }
      a,
      button {
        display: flex;
        gap: 5px;
        align-items: center;
        min-height: 30px;
        padding: 0 12px;
        border: 0;
        border-radius: 0;
        background: none;
        color: var(--soft);
        font-size: 14.5px;
        text-decoration: none;
        white-space: nowrap;
      }
      a:hover,
      [aria-current] {
        color: var(--ink);
      }
      [aria-current] {
        box-shadow: inset 0 -3px var(--ink);
        font-weight: 600;
      }
      /* Without room for the stops, the cards' buttons lead along the path. */
      .crowded :is(a, [aria-current]) {
        display: none;
      }
      @media (width < 1240px) {
        a,
        [aria-current] {
          display: none;
        }
        button {
          padding: 0 5px;
          font-size: 14px;
        }
      }
    `,
  ];

  /** @override @param {State} state */
  watched(state) {
    return [currentStop(state), state.isExploring, state.scene, state.caption === null];
  }

  /** @override */
  render() {
    const { audience } = this.app;
    const current = currentStop(this.state);
    const stops = STOPS.map(({ id, label, href, open }, index) => {
      const press = (/** @type {MouseEvent} */ event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        void open(audience);
      };
      return html`<a href=${href} aria-current=${id === current ? "step" : nothing} @click=${press}><span class="num">${index + 1}</span> ${label}</a>`;
    });
    const isFree = this.state.caption === null;
    // In free play, a new cluster would discard the run.
    const playFreely = () => (isFree ? this.app.store.showScene("stage") : audience.playFreely());
    return html`<nav aria-label="Path" class=${screenOf(this.state) === "workbench" && this.state.isExploring ? "crowded" : ""}>
      ${stops}<button aria-current=${current === "free" ? "step" : nothing} title=${isFree ? nothing : "Leave the story, and break a new cluster"} @click=${playFreely}>Free play</button>
    </nav>`;
  }
}

customElements.define("vsr-path", Path);
