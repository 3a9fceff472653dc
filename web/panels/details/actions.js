/** The buttons of a card. An action that does not apply now is disabled, so that none moves while the run plays. */

import { html } from "lit";
import { wide } from "../controls/sizes.js";

/** @import { DetailsCard } from "./card.js" */

/**
 * @typedef {object} Action disabled if it has neither `acts` nor `run`
 * @property {string} label
 * @property {string} [name] the accessible name
 * @property {string} [hint]
 * @property {string} [control] the tool that an embed or a challenge must allow
 * @property {string[]} [acts]
 * @property {() => unknown} [run]
 * @property {boolean} [isRare] always behind More…
 */

const ROW_LENGTH = 3;

/**
 * The first allowed actions make the card's row, and the rest go behind More….
 * @param {DetailsCard} card
 * @param {(Action | false | undefined)[]} candidates
 * @param {(() => unknown) | null} renderForms what follows them there
 */
export function actionContent(card, candidates, renderForms = null) {
  const allowed = candidates.flatMap((action) => action || []).filter(({ control }) => !control || card.allows(control));
  const row = allowed.filter(({ isRare }) => !isRare).slice(0, ROW_LENGTH);
  const rest = allowed.filter((action) => !row.includes(action));
  const button = (/** @type {Action} */ action) => actionButton(card, action);
  const renderMore = () => html`<div class="choices">${rest.map(button)}</div>${renderForms?.()}`;
  return { actions: row.map(button), more: rest.length > 0 || renderForms ? renderMore : null };
}

/** @param {DetailsCard} card @param {Action} action */
function actionButton({ app }, { label, name = label, hint = "", acts = [], run }) {
  const isDisabled = acts.length === 0 && !run;
  const press = async (/** @type {MouseEvent} */ event) => {
    if (isDisabled) return;
    const { target } = app.store.state.selection;
    await (run ? run() : app.commands.act(...acts));
    // The card gives way to the cluster's reaction. It stays for the keyboard, whose focus it holds.
    const { story, playback, selection, route } = app.store.state;
    const isInTheWay = !matchMedia(wide.cssText).matches || (story.caption !== null && playback.isPlaying);
    const isStillOpen = selection.target === target && route.panel === null;
    if (event.detail > 0 && isInTheWay && isStillOpen) app.store.selection.clear();
  };
  return html`<button aria-label=${name} aria-disabled=${isDisabled} title=${hint} @click=${press}>${label}</button>`;
}
