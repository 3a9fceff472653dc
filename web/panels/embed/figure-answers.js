/**
 * The buttons of a figure: the answers of a decision, and the actions of a card that waits for its reader.
 * Answers stay after a choice, so that one press plays the other.
 */

import { css, html, nothing } from "lit";
import { chosenAnswer } from "../../pure/story/chosen-answer.js";
import { languageOf } from "../../pure/story/language.js";
import { decisionAt } from "../../pure/story/playback.js";
import { messageOf } from "../../state/errors.js";
import { loadAnswers } from "../../state/find-run.js";
import { branchOf } from "../../state/store.js";
import { goToCard } from "../../state/story/moves.js";
import { Panel, shared } from "../panel.js";
import { invitedButtons } from "../story/invites.js";

/** @import { State } from "../panel.js" */

export class FigureAnswers extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      div {
        display: flex;
        gap: 8px;
        max-width: 560px;
        margin: 0 auto;
        padding: 8px 8px 4px;
      }
      button {
        flex: 1;
        min-width: 0;
        height: 44px;
        padding: 0 8px;
        overflow: auto;
        border: 1.5px solid var(--ink);
        font-size: 15px;
        line-height: 1.2;
        white-space: normal;
        text-wrap: balance;
      }
      button[aria-pressed="true"] {
        background: var(--ink);
        color: var(--paper);
      }
    `,
  ];

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.story.caption, branchOf(state)?.telling];
  }

  /** The other answer's run opens at its cover, and removing the buttons there would lose the focus. @override */
  render() {
    const { caption } = this.state.story;
    const story = branchOf(this.state)?.telling;
    const invited = caption ? invitedButtons(this.app, story, caption.told) : [];
    if (invited.length > 0) return this.#actions(invited);
    const [first] = story?.alternatives ?? [];
    if (!story || !first) return nothing;
    const shown = caption?.told.number ?? 0;
    const card = Math.max(first.card, decisionAt(story, shown));
    if (shown > 0 && shown < card) return nothing;
    const isOpen = caption?.step === "card" && shown === card;
    const chosen = isOpen || shown < card ? -1 : chosenAnswer(story, card);
    const { answers } = story.cards[card - 1];
    const { lang, dir } = languageOf(answers[0].text, story.language);
    const buttons = answers.map(({ text }, index) => {
      return html`<button lang=${lang} aria-pressed=${index === chosen} @click=${() => this.#decide(card, index)}>${text}</button>`;
    });
    return html`<div role="group" aria-label="Answers" dir=${dir}>${buttons}</div>`;
  }

  /** @param {import("../story/card-source.js").CardButton[]} invited */
  #actions(invited) {
    const [{ kind, language }] = invited;
    const buttons = invited.map(({ label, work }) => html`<button lang=${language?.lang ?? nothing} @click=${work}>${label}</button>`);
    return html`<div role="group" aria-label=${kind === "choice" ? "Predictions" : "Actions"} dir=${language?.dir ?? nothing}>${buttons}</div>`;
  }

  /** @param {number} card @param {number} answer */
  #decide(card, answer) {
    const { app } = this;
    const play = async (/** @type {import("../../state/run/commands.js").Controls} */ controls) => {
      const { decide } = await loadAnswers();
      // The last answer's run is discarded on purpose, so the reader gets no offer to return to it.
      app.store.run.setActed(false);
      if ((await decide(controls, card, answer)) && this.state.preferences.isCalm) await goToCard(controls, card + 1);
    };
    app.commands.send("rerun", play).catch((error) => app.store.notices.notify(messageOf(error), "warn"));
  }
}

customElements.define("vsr-figure-answers", FigureAnswers);
