/** The field in Share, and under the results of Compare, for the sender's note. A note that came with the run is passed on only if the visitor asks. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { cleanNote, isNoteTooLong, NOTE_LENGTH_MAX, noteLength } from "../../pure/share/note.js";
import { branchOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";

/** @import { State } from "../panel.js" */

/** By run, so that closing Share to add an action loses no text. @type {Map<number | "experiment" | undefined, string>} */
const drafts = new Map();

/** @param {Readonly<State>} state @returns the results of Compare, while they are on screen */
export const shownExperiment = ({ route, jobs }) => (route.screen === "bugs" && route.task === "experiment" ? jobs.experimentState : null);

/** Results have a draft of their own, because opening one of their runs changes the shown run. @param {Readonly<State>} state */
const draftKey = (state) => (shownExperiment(state) ? "experiment" : branchOf(state)?.run);

/** @param {State} state @returns {string} the visitor's note for the shown run or results, even one that is too long */
export const draftNote = (state) => cleanNote(drafts.get(draftKey(state)) ?? "");

/** Fires `note` when the note changes. */
export class NoteField extends Panel {
  /** @override */
  static styles = [
    shared,
    css`
      :host {
        margin-bottom: 8px;
      }
      label {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        gap: 8px;
        align-items: center;
      }
      p:not(:empty) {
        margin-top: 6px;
      }
      [role="alert"] {
        border-left: 3px solid var(--edge);
        padding-left: 10px;
      }
    `,
  ];

  get #field() {
    return /** @type {HTMLInputElement} */ (this.renderRoot.querySelector("input"));
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [draftKey(state), state.senderNote];
  }

  /** @override */
  render() {
    const note = draftNote(this.state);
    const isTooLong = isNoteTooLong(note);
    const refusal = `The note is too long to share: the limit is ${NOTE_LENGTH_MAX} characters. Shorten it.`;
    return html`<label>Note
        <input
          type="text"
          dir="auto"
          autocomplete="off"
          placeholder="Optional: what should the recipient look at?"
          aria-describedby="hint refusal"
          aria-invalid=${isTooLong}
          .value=${live(drafts.get(draftKey(this.state)) ?? "")}
          @input=${() => this.#change(this.#field.value)}
        />
      </label>
      <p id="hint" class="soft small">${this.#hint(note)}</p>
      <p id="refusal" role="alert" ?hidden=${!isTooLong}>${isTooLong ? refusal : nothing}</p>`;
  }

  /** @override */
  focus() {
    void this.updateComplete.then(() => this.#field.focus());
  }

  /** @param {string} note */
  #hint(note) {
    const { senderNote } = this.state;
    if (note !== "") return `${noteLength(note)} of ${NOTE_LENGTH_MAX} characters.`;
    if (senderNote === "") return nothing;
    const include = () => {
      this.#change(senderNote);
      this.focus();
    };
    return html`The sender’s note is not passed on. <button @click=${include}>Include it</button>`;
  }

  /** @param {string} text */
  #change(text) {
    drafts.set(draftKey(this.state), text);
    this.requestUpdate();
    this.dispatchEvent(new Event("note"));
  }
}

customElements.define("vsr-note-field", NoteField);
