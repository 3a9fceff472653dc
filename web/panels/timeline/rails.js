/** The other branches of the run, each as a rail under the timeline. */

import { css, html, nothing } from "lit";
import { secondsText } from "../../pure/format.js";
import { RAILS_MAX, railsOf } from "../../state/scale.js";
import { short, upright } from "../controls/sizes.js";
import { figure } from "../panel.js";

/** The room that a rail's name leaves for its button. */
const BUTTON_WIDTH = 92;
/** No letter of a name is wider. */
const LETTER_WIDTH = 12;

export const railStyles = css`
  .rails {
    display: grid;
    margin: 3px 0 0 var(--gutter);
  }
  .track {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    position: relative;
  }
  .beside {
    position: absolute;
    right: 0;
    top: 0;
    min-height: 24px;
    padding: 0 8px;
    font-size: 13px;
    background: var(--paper);
    border-radius: 5px;
  }
  .rail {
    position: relative;
    display: block;
    width: 100%;
    height: 24px;
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    border-radius: 5px;
    text-align: left;
    overflow: hidden;
  }
  .rail b {
    position: absolute;
    top: 3px;
    font: 400 13px/18px var(--sans);
    color: var(--soft);
    padding: 0 6px;
    max-width: calc(100% - ${BUTTON_WIDTH}px);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .rail:hover b {
    color: var(--ink);
    text-decoration: underline;
  }
  .thread {
    fill: none;
    stroke: var(--edge);
    stroke-width: 2;
    stroke-linejoin: round;
  }
  @media ${upright}, ${short} {
    .track + .track {
      display: none;
    }
  }
  @media ${figure} {
    .rails {
      display: none;
    }
  }
`;

/**
 * @param {import("../panel.js").App} app
 * @param {(tick: number) => number} x within the axis
 * @param {number} end the last tick of the axis
 */
export function rails(app, x, end) {
  const others = railsOf(app.store.state.run.branches, app.store.state.run.branch).slice(0, RAILS_MAX);
  if (others.length === 0) return nothing;
  const rail = (/** @type {(typeof others)[number]} */ { other: { id, name, live }, from: start }) => {
    const from = x(start);
    const to = Math.max(from + 3, x(live.tick));
    // A zigzag says that the branch goes on beyond the axis.
    const way = live.tick > end ? `H${to - 12}l3 -3 4 6 3 -3H${to}` : `H${to}`;
    return html`<div class="track"><button class="rail" @click=${() => app.commands.switchBranch(id)} aria-label="Go to branch ${id}: ${name}, to ${secondsText(live.tick)}">
      <svg aria-hidden="true"><path class="thread" d="M${from} 0V4${way}" /></svg>
      <b data-left=${from + 2}>${name}, to ${secondsText(live.tick)}</b>
    </button><button class="quiet beside" aria-label="Side by side with branch ${id}: ${name}" @click=${() => app.beside.openBranch(id)}>Side by side</button></div>`;
  };
  return html`<div class="rails" role="group" aria-label="Other branches">${others.map(rail)}</div>`;
}

/** Moves each rail's name left until it is whole. @param {ParentNode} root @param {number} width of the axis */
export function placeRailNames(root, width) {
  const room = width - BUTTON_WIDTH;
  for (const name of /** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll(".rail b"))) {
    const wanted = Number(name.dataset.left);
    // Measuring costs a layout, and most names are far from the edge.
    const isNear = wanted + (name.textContent ?? "").length * LETTER_WIDTH > room;
    name.style.setProperty("left", `${Math.max(0, isNear ? Math.min(wanted, room - name.offsetWidth) : wanted)}px`);
  }
}
