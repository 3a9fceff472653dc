/** A level of the timeline, Logs or Disks as a figure: one picture, without the controls that it has on the page. */

import { css, html, nothing } from "lit";
import { cursorOf } from "../../pure/analysis/poll-cursor.js";
import { focusOf } from "../../pure/logs/brief.js";
import { widened } from "../../pure/share/figure.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { PictureReader } from "../../state/analysis/picture-reader.js";
import { tableChoice } from "../../state/store.js";
import { Panel } from "../panel.js";
import "../picture.js";
import { shownCue, shownMarks } from "../stage/pointing.js";

/** @import { Form, PictureName } from "../../pure/share/pictures.js" */
/** @import { State } from "../panel.js" */

const colours = { ...PAGE_COLOURS, faint: "var(--soft)", ok: "var(--ok)", quorum: "var(--quorum)" };

export class FigureView extends Panel {
  /** @override */
  static properties = { ...Panel.properties, view: {} };

  /** @override */
  static styles = css`
    :host {
      display: grid;
    }
  `;

  #reader = new PictureReader(() => this.requestUpdate());

  constructor() {
    super();
    /** @type {PictureName} */
    this.view = "clients";
  }

  /** @override */
  get restMs() {
    return 60;
  }

  /** @override @param {Readonly<State>} state */
  watched({ run, playback, selection, story }) {
    return [run.frame, run.seeking, run.beside, playback.figure, selection.poll, selection.table, story.caption];
  }

  /** @override */
  render() {
    const { app, state, view } = this;
    const { figure } = state.playback;
    if (!figure || !state.run.frame) return nothing;
    const polled = view === "executor" ? cursorOf(state)?.tick : undefined;
    const range = polled ? { from: polled, to: polled } : widened(figure, figure.range);
    const scene = { tick: polled ?? state.run.shown.tick, range, choice: tableChoice(state), focus: focusOf(shownCue(state)) };
    const paint = this.#reader.painter(app, view, scene) ?? this.#reader.latest;
    const { hidesNames, hidesExtras, hidesSessions, countsTicks } = figure;
    const followed = figure.hidesOthers ? shownMarks(state) : null;
    const look = { colours, followed, hidesNames, hidesExtras, hidesSessions, countsTicks };
    const draw = (/** @type {Form} */ form) => paint?.({ ...form, ...look }) ?? "";
    return html`<vsr-picture aria-busy=${!paint && this.#reader.isReading} .draw=${draw}></vsr-picture>`;
  }
}

customElements.define("vsr-figure-view", FigureView);
