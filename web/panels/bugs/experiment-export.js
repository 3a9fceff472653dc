/** Takes an experiment's results elsewhere: as Markdown with Share's note, or as CSV. An embed does not load it. */

import { css, html, nothing } from "lit";
import { copyText } from "../../browser/clipboard.js";
import { shareUrl } from "../../browser/share-url.js";
import { experimentMarkdown } from "../../pure/analysis/experiment-markdown.js";
import { isNoteTooLong, withNote } from "../../pure/share/note.js";
import { Panel, shared } from "../panel.js";
import { draftNote } from "../share/note-field.js";
import { exportButton } from "./experiment-results.js";

/** @import { State } from "../panel.js" */

export class ExperimentExport extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      textarea {
        width: 100%;
        height: 10em;
        margin-top: 8px;
      }
    `,
  ];

  /** The last attempt to copy, which holds until the results or the note change. @type {{ of: unknown, markdown: string, isCopied: boolean } | null} */
  #copy = null;

  /** Share has a field for the same note. @override @param {Readonly<State>} state */
  watched({ jobs, route }) {
    return [jobs.experimentState, route.dialog];
  }

  /** @override */
  render() {
    const { jobs, route } = this.state;
    const done = jobs.experimentState?.done ?? 0;
    const copy = this.#copy?.of === jobs.experimentState ? this.#copy : null;
    const forget = () => {
      this.#copy = null;
      this.requestUpdate();
    };
    const status = copy?.isCopied ? "Copied as Markdown." : "The browser did not allow copying. Copy the text below.";
    return html`${route.dialog === "share" ? nothing : html`<vsr-note-field .app=${this.app} @note=${forget}></vsr-note-field>`}
      <div class="row">
        <button ?disabled=${done === 0 || isNoteTooLong(draftNote(this.state))} @click=${this.#copyMarkdown}>Copy as Markdown</button>
        ${exportButton(this.app, done)} <span aria-live="polite">${copy ? status : nothing}</span>
      </div>
      ${copy && !copy.isCopied ? html`<textarea readonly aria-label="Markdown" .value=${copy.markdown}></textarea>` : nothing}`;
  }

  async #copyMarkdown() {
    const { experimentState: results, forms } = this.state.jobs;
    if (!results) return;
    const note = draftNote(this.state);
    const markdown = experimentMarkdown(results, { url: withNote(shareUrl(this.app), note), note, measure: forms.experiment?.distribution });
    this.#copy = { of: results, markdown, isCopied: await copyText(markdown, this.renderRoot) };
    this.requestUpdate();
  }
}

customElements.define("vsr-experiment-export", ExperimentExport);
