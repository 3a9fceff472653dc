/** Share's URL: where it starts, its note, and buttons that copy, send or save it. */

import { css, html, nothing } from "lit";
import { copyText, copyWhenReady } from "../../browser/clipboard.js";
import { save } from "../../browser/picture-files.js";
import { puzzleUrl } from "../../browser/puzzle.js";
import { shareUrl } from "../../browser/share-url.js";
import { experimentMarkdown } from "../../pure/analysis/experiment-markdown.js";
import { rerunText } from "../../pure/analysis/experiment-text.js";
import { countText, secondsText } from "../../pure/format.js";
import { SCREENS } from "../../pure/routes.js";
import { whatHappenedMarkdown } from "../../pure/share/markdown.js";
import { isNoteTooLong, withNote } from "../../pure/share/note.js";
import { startsBefore } from "../../pure/share/starts.js";
import { withToldUntil } from "../../pure/share/told-range.js";
import { lacksFix } from "../../state/challenge/solution.js";
import { messageOf } from "../../state/errors.js";
import { branchOf } from "../../state/store.js";
import { untilToShare } from "../../state/what-happened/arrivals.js";
import "../editor/authoring.js";
import { Panel, shared } from "../panel.js";
import { draftNote, shownExperiment } from "./note-field.js";
import "./public-address.js";

/**
 * @typedef {{ kind: "puzzle", puzzle: import("../../browser/puzzle.js").Puzzle } | { kind: "solution", url: string }
 *   | { kind: "screen" }} Subject
 */

const PUZZLE_PURPOSES = {
  challenge: "opens the task at its start, without your moves or your fix.",
  story: "opens the lesson at its start.",
  review: "opens the same three rules, and does not say which one is wrong.",
};

/** Chats cut longer links. */
const LONG = 1800;

const DENIED = "Clipboard access was denied. The text is selected: copy it with your keyboard or menu.";

const RELATIVE_PREVIEWS = html`<p class="warn soft small">
  Some apps will show this URL without its preview image, because the site was built without its address.
  <a href="docs/hosting.html" target="_blank">How to set it</a>
</p>`;

/** Every page of a site gets its address in the same step, so this one stands for the story pages too. */
function hasRelativePreviews() {
  return document.querySelector('meta[property="og:image"]')?.getAttribute("content")?.startsWith(".") ?? false;
}

/** @param {number} length of the URL */
function lengthWarning(length) {
  if (length <= LONG) return nothing;
  return html`<p class="warn">Some chat apps truncate URLs longer than ${countText(LONG)} characters.</p>`;
}

export class ShareLink extends Panel {
  /** @override */
  static properties = { ...Panel.properties, subject: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      a {
        color: inherit;
      }
      textarea {
        width: 100%;
        height: min(7.2em, 18vh);
        resize: vertical;
        margin: 10px 0;
        word-break: break-all;
      }
      vsr-authoring {
        margin-top: 14px;
        padding-top: 12px;
        border-top: 1px solid var(--rule);
      }
      .start {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr);
        gap: 8px;
        align-items: center;
        margin-bottom: 8px;
      }
      .warn {
        border-left: 3px solid var(--edge);
        padding-left: 10px;
        margin-top: 10px;
      }
    `,
  ];

  #url = "";
  #status = "";
  /** Markdown that the clipboard refused, which is then shown to be copied by hand. */
  #uncopied = "";
  /** The tick at which the URL opens; null for the one on screen. @type {number | null} */
  #start = null;

  constructor() {
    super();
    /** @type {Subject} */
    this.subject = { kind: "screen" };
  }

  get #plainUrl() {
    const { subject } = this;
    if (subject.kind === "puzzle") return puzzleUrl(subject.puzzle);
    if (subject.kind === "solution") return subject.url;
    const until = this.#hasRun ? untilToShare(this.state, this.#start ?? this.state.run.shown.tick, this.#note) : 0;
    return withToldUntil(shareUrl(this.app, this.#start), until);
  }

  get #hasRun() {
    return SCREENS[this.state.route.screen].hasRun;
  }

  get #takesNote() {
    return this.#hasRun || shownExperiment(this.state) !== null;
  }

  get #note() {
    return this.#takesNote ? draftNote(this.state) : "";
  }

  get #field() {
    return /** @type {HTMLTextAreaElement} */ (this.renderRoot.querySelector("textarea"));
  }

  /** A comparison can go on behind the dialog. @override @param {Readonly<import("../panel.js").State>} state */
  watched({ jobs }) {
    return [jobs.experimentState];
  }

  /** @override */
  render() {
    const { route, run } = this.state;
    const note = this.#note;
    const isRefused = isNoteTooLong(note);
    this.#url = isRefused ? "" : withNote(this.#plainUrl, note);
    const isOfScreen = this.#hasRun && this.subject.kind === "screen";
    const noteField = html`<vsr-note-field .app=${this.app} @note=${() => this.#say("")}></vsr-note-field>`;
    const button = (/** @type {string} */ label, /** @type {() => unknown} */ onClick) =>
      html`<button ?disabled=${isRefused} @click=${onClick}>${label}</button>`;
    return html`${isOfScreen && run.shown.tick > 0 ? this.#startField() : nothing}
      ${this.#takesNote ? noteField : nothing}
      <p class="soft">This URL ${this.#purpose()}</p>
      <textarea readonly aria-label="URL" .value=${this.#url} @focus=${() => this.#field.select()}></textarea>
      <div class="row">
        <button class="main" ?disabled=${isRefused} @click=${this.#copy}>Copy URL</button>
        ${isOfScreen || shownExperiment(this.state)?.done ? button("Copy as Markdown", this.#copyMarkdown) : nothing}
        ${"share" in navigator ? button("Send to an app…", this.#send) : nothing}
        ${this.#hasRun ? button("Save as a file", this.#save) : nothing}
        <span class="soft num">${countText(this.#url.length)} characters</span>
        <span role="status">${this.#status}</span>
      </div>
      ${this.#markdownField()}
      ${lengthWarning(this.#url.length)}
      ${hasRelativePreviews() ? RELATIVE_PREVIEWS : nothing}
      <vsr-public-address @change=${() => this.#say("")}></vsr-public-address>
      ${this.#hasRun && !route.editor ? html`<vsr-authoring .app=${this.app}></vsr-authoring>` : nothing}`;
  }

  /** @override */
  focus() {
    const first = isNoteTooLong(this.#note) ? "vsr-note-field" : "button";
    const find = () => /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(first));
    void this.updateComplete.then(() => find()?.focus());
  }

  #purpose() {
    const { route, run, jobs } = this.state;
    if (this.subject.kind === "puzzle") return PUZZLE_PURPOSES[this.subject.puzzle.kind];
    if (this.subject.kind === "solution") {
      const content = lacksFix(this.state) ? "It has your attack, but no fix." : "Hand it in as your solution.";
      return `gives the answer away. ${content}`;
    }
    if (route.screen === "library") return "opens the course, without your progress.";
    if (route.screen === "bugs") {
      if (route.task === "experiment" && jobs.experiment) {
        // A rejected request leaves earlier results on screen.
        const results = jobs.experimentState?.request === jobs.experiment && jobs.experimentState;
        return results ? `runs the same experiment, ${rerunText(results)}` : "opens Compare with the same request, without any results.";
      }
      if (route.task === "rule") return "opens your rule in the editor, ready to be checked.";
      if (route.task === "bug") return jobs.planted ? "plants the same bug and searches for it." : "opens Plant a bug.";
      return "opens this tab of Find bugs on the same run, without your results.";
    }
    if (this.#start === null) return `replays the run up to ${secondsText(run.shown.tick)}, verifies its hash and opens the same view.`;
    if (this.#start === 0) return "plays the run from its beginning, with all your actions.";
    return `opens paused at ${secondsText(this.#start)}. Play shows what happened next.`;
  }

  #startField() {
    const starts = [...startsBefore(this.app.now.faultHistory(0) ?? []), { tick: 0, label: "The beginning" }];
    const choose = (/** @type {Event} */ event) => {
      const { value } = /** @type {HTMLSelectElement} */ (event.target);
      this.#start = value === "" ? null : Number(value);
      this.#say("");
    };
    return html`<label class="start">Start at
      <select @change=${choose}>
        <option value="">This moment: ${secondsText(this.state.run.shown.tick)}</option>
        ${starts.map(({ tick, label }) => html`<option value=${tick} ?selected=${tick === this.#start}>${label}</option>`)}
      </select>
    </label>`;
  }

  /** @param {string} status @param {string} uncopied */
  #say(status, uncopied = "") {
    this.#status = status;
    this.#uncopied = uncopied;
    this.requestUpdate();
  }

  async #copy() {
    if (await copyText(this.#url, this.renderRoot)) return this.#say("Copied.");
    this.#field.focus();
    this.#say(DENIED);
  }

  async #copyMarkdown() {
    const [url, note] = [this.#url, this.#note];
    const results = shownExperiment(this.state);
    const markdown = results
      ? Promise.resolve(experimentMarkdown(results, { url, note, measure: this.state.jobs.forms.experiment?.distribution }))
      : this.app.whatHappened.current().then((result) => whatHappenedMarkdown(result, url, note));
    this.#say(results ? "" : "Replaying the run…");
    try {
      if (await copyWhenReady(markdown, this.renderRoot)) return this.#say("Copied as Markdown.");
      this.#say(DENIED, await markdown);
      await this.updateComplete;
      /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(".markdown"))?.focus();
    } catch (error) {
      this.#say(`Nothing was copied: ${messageOf(error)}. Copy the URL instead.`);
    }
  }

  #markdownField() {
    if (this.#uncopied === "") return nothing;
    const select = (/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select();
    const text = this.#uncopied;
    return html`<textarea class="markdown" readonly aria-label="Markdown" .value=${text} @focus=${select}></textarea>`;
  }

  /** Opens the system's share sheet. */
  async #send() {
    const story = this.#hasRun ? branchOf(this.state)?.telling : null;
    try {
      await navigator.share({ title: story?.title ?? document.title, url: this.#url });
    } catch (error) {
      const isCancelled = error instanceof DOMException && error.name === "AbortError";
      if (!isCancelled) this.#say("The browser could not share the URL. Copy it instead.");
    }
  }

  /** A file opens only its run, so a screen without one is not saved. */
  #save() {
    const { frame, shown } = this.state.run;
    save(new Blob([`${this.#url}\n`], { type: "text/plain" }), `vsr-run-${frame?.seed ?? ""}-${shown.tick}.txt`);
    this.#say("Saved.");
  }
}

customElements.define("vsr-share-link", ShareLink);
