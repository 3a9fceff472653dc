/** What a figure with steps has under its picture: one sentence, a play button and the slider of its story's cards. */

import { css, html, noChange, nothing } from "lit";
import { answerAt } from "../../pure/figure/answer.js";
import { sentencesOf } from "../../pure/share/figure.js";
import { isStoryText } from "../../pure/story/card-marks.js";
import { languageOf } from "../../pure/story/language.js";
import { cardInMotion, hasStoryEnded, narratingCard } from "../../pure/story/playback.js";
import { branchOf } from "../../state/store.js";
import "../guided/steps.js";
import { lazy } from "../lazy.js";
import { Panel, shared } from "../panel.js";

export const FIGURE_ICONS = { Play: "M5 3l8 5-8 5z", Pause: "M5.5 3v10M10.5 3v10", Replay: "M13 9a5 5 0 1 1-1.5-4.2M12 1.5V5H8.5" };

const answers = lazy("the answers", () => import("./figure-answers.js"));

export class FigureSteps extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      .words {
        display: grid;
        max-width: 640px;
        margin: 4px auto 0;
        padding: 0 8px;
        line-height: 1.3;
        text-align: center;
        text-wrap: balance;
        overflow-wrap: anywhere;
      }
      .words p {
        grid-area: 1 / 1;
      }
      b,
      .spacer::before {
        display: block;
        font-size: 16.5px;
        font-weight: 600;
      }
      b,
      .answer {
        color: var(--ink);
      }
      .answer,
      .spacer span {
        display: block;
      }
      .spacer {
        visibility: hidden;
      }
      .spacer::before {
        content: attr(data-title);
      }
      .spacer span::before {
        content: attr(data-text);
      }
      .answers {
        height: 56px;
      }
      .bar {
        display: flex;
        gap: 10px;
        align-items: center;
        max-width: 500px;
        margin: 2px auto;
        padding: 0 8px;
      }
      vsr-steps {
        flex: 1;
      }
      button {
        width: 32px;
        height: 32px;
        padding: 7px;
        border-radius: 50%;
      }
      svg {
        display: block;
        fill: none;
        stroke: currentColor;
        stroke-width: 2;
        stroke-linejoin: round;
      }
      .count {
        min-width: 4em;
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.story.caption, state.playback.isPlaying, state.playback.figure, branchOf(state)?.telling];
  }

  /** Hidden copies of all sentences keep the picture's height constant. @override */
  render() {
    const { caption } = this.state.story;
    const { isPlaying, figure } = this.state.playback;
    const story = branchOf(this.state)?.telling;
    // There is no card while the run of another answer opens.
    if (!caption || !story) return noChange;
    const { title, text } = cardInMotion(caption, story) ?? caption;
    const answer = isStoryText(caption) && !caption.told.outcome ? answerAt(story, narratingCard(caption, story)) : "";
    const { steps, current } = this.app.audience.steps;
    const command = isPlaying || caption.told.restMs !== null ? "pause" : "play";
    const playLabel = hasStoryEnded(caption) ? "Replay" : "Play";
    const label = command === "pause" ? "Pause" : playLabel;
    const sentences = sentencesOf(story);
    // The steps that follow the reader's action are found in the background, so their count would jump.
    const hasActed = caption.step === "outcome" && !caption.told.isWaiting;
    const count = hasActed ? "your run" : `${Math.max(1, current)} of ${steps.length - 1}`;
    const buttons = figure?.decides && answers(html`<vsr-figure-answers .app=${this.app}></vsr-figure-answers>`);
    const { lang, dir } = languageOf(`${title} ${text}`, isStoryText(caption) ? story.language : undefined);
    return html`<div class="words" lang=${lang} dir=${dir}>
        <p class="soft"><b>${title}</b> ${text} <span class="answer">${answer}</span></p>
        ${sentences.map((each) => html`<p class="spacer" data-title=${each.title}><span data-text=${each.text}></span><span data-text=${each.answer ?? ""}></span></p>`)}
      </div>
      ${buttons ? html`<div class="answers">${buttons}</div>` : nothing}
      <div class="bar">
        <button class="main play-pause" aria-label=${label} title=${label} @click=${() => this.dispatchEvent(new CustomEvent("command", { detail: command }))}>
          <svg viewBox="0 0 16 16" aria-hidden="true"><path d=${FIGURE_ICONS[label]} /></svg>
        </button>
        <vsr-steps .app=${this.app} .first=${1}></vsr-steps>
        <span class="count soft small num">${count}</span>
      </div>`;
  }
}

customElements.define("vsr-figure-steps", FigureSteps);
