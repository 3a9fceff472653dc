/** The run strip and the sequence diagram as figures: one picture of a range, without the controls that they have on the page. */

import { css, html, nothing } from "lit";
import { drawStripRange, STRIP_COLUMNS, stripRange } from "../../pure/figure/forms.js";
import { drawSequence } from "../../pure/figure/sequence.js";
import { replaySequence } from "../../state/analysis/figure-data.js";
import { linkOf } from "../../state/branches.js";
import { branchOf } from "../../state/store.js";
import { Panel } from "../panel.js";
import "../picture.js";

/** @typedef {import("../../pure/figure/forms.js").Form} Form */

class FigureView extends Panel {
  /** @override */
  static styles = css`
    :host {
      display: grid;
      padding: 0 4px;
    }
  `;

  /** @override */
  get restMs() {
    return 60;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.playback.figure, state.run.seeking];
  }
}

export class StripFigure extends FigureView {
  /** It stays while the run seeks. @type {(form: Form) => string} */
  #draw = () => "";

  /** @override */
  render() {
    const { figure } = this.state.playback;
    const { shown } = this.state.run;
    if (!figure) return nothing;
    const range = stripRange(figure.range, shown.tick);
    const strip = this.app.now.strip(range.from, range.to, STRIP_COLUMNS);
    if (strip) this.#draw = (form) => drawStripRange(strip, range, form);
    else if (this.app.now.isBusy && this.isConnected) requestAnimationFrame(() => this.requestUpdate());
    return html`<vsr-picture .draw=${this.#draw}></vsr-picture>`;
  }
}

export class SequenceFigure extends FigureView {
  #key = "";
  /** @type {import("../../pure/figure/sequence.js").Sequence | null} */
  #sequence = null;

  /** @override */
  async updated() {
    const { figure } = this.state.playback;
    const { frame } = this.state.run;
    const branch = branchOf(this.state);
    if (!figure || !frame || !branch) return;
    const link = linkOf(branch, null);
    const key = JSON.stringify([link, frame.group, figure.range]);
    if (key === this.#key) return;
    this.#key = key;
    const sequence = await replaySequence(this.app.copies, link, frame.group, figure.range, () => key === this.#key);
    if (key !== this.#key) return;
    this.#sequence = sequence;
    this.requestUpdate();
  }

  /** @override */
  render() {
    const { figure } = this.state.playback;
    const { shown } = this.state.run;
    const sequence = this.#sequence;
    if (!figure || !sequence) return nothing;
    return html`<vsr-picture .draw=${(/** @type {Form} */ form) => drawSequence(sequence, { ...form, now: shown.tick, hidesNames: figure.hidesNames })}></vsr-picture>`;
  }
}

customElements.define("vsr-strip-figure", StripFigure);
customElements.define("vsr-sequence-figure", SequenceFigure);
