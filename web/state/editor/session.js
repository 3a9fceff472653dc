/** The editor's state: the open draft, its errors, and the last version that played. */

import { builtInMarkdown, callParser } from "../../sim/stories.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";
import { StoryChecker } from "./check.js";
import { rememberOpenDraft } from "./draft-keys.js";
import { Drafts } from "./drafts.js";
import { storyFromRun } from "./from-run.js";
import { Preview } from "./preview.js";

/** @typedef {import("./drafts.js").Draft} Draft */
/** @typedef {{ kind: "run" | "story", branch: import("../branches.js").Branch } | { kind: "drafts" } | { kind: "restore", id: string }} EditorRequest */

const TYPING_PAUSE_MS = 300;

/** Outlives the panel, so that closing it loses nothing where storage is blocked. */
export const drafts = new Drafts(() => localStorage);

export class EditorSession {
  /** Null while the list of drafts is shown. @type {Draft | null} */
  draft = null;
  /** @type {import("./check.js").Problem[]} */
  problems = [];
  /** @type {import("./check.js").Playable | null} */
  playable = null;
  isLoading = false;
  isChecked = false;
  warning = "";
  /** @type {() => Promise<import("../../pure/editor/completion.js").Vocabulary>} */
  vocabulary = () => callParser("vocabulary");

  #app;
  #changed;
  #preview;
  #checker = new StoryChecker();
  /** Rises with each edit, so that results for older text are dropped. */
  #version = 0;
  #timer = 0;
  #line = 1;

  /** @param {import("../parts.js").App} app @param {() => void} changed */
  constructor(app, changed) {
    this.#app = app;
    this.#changed = changed;
    this.#preview = new Preview(app);
  }

  /** Whether the cluster shows this draft, and not a run that was opened since. */
  get isShown() {
    return this.playable !== null && branchOf(this.#app.store.state)?.telling?.words === this.playable.story.words;
  }

  /** @param {EditorRequest} request */
  async start(request) {
    if (request.kind === "restore") return this.open(drafts.list().find(({ id }) => id === request.id) ?? null, false);
    this.open(null);
    if (request.kind === "drafts") return;
    const version = this.#version;
    this.isLoading = true;
    try {
      const { telling } = request.branch;
      const { markdown, warning } =
        request.kind === "story" && telling
          ? { markdown: telling.words || (await builtInMarkdown(`${telling.challenge_fields ? "challenge-" : ""}${telling.name}`)), warning: "" }
          : await storyFromRun(request.branch, this.#app.store.state.frame?.group ?? "g0");
      if (version !== this.#version) return;
      this.open(drafts.create(markdown));
      this.warning = warning;
    } catch (error) {
      if (version !== this.#version) return;
      this.open(null);
      this.warning = messageOf(error);
    }
  }

  /** @param {Draft | null} draft @param {boolean} shows whether it replaces the run on screen */
  open(draft, shows = true) {
    Object.assign(this, { problems: [], playable: null, isLoading: false, warning: "" });
    this.#line = 1;
    this.#preview.release();
    this.#setDraft(draft);
    void this.#check(shows);
  }

  /** Saves at once, and replays after a pause in typing. @param {string} text */
  edit(text) {
    if (!this.draft) return;
    const saved = drafts.save(this.draft, text);
    if (saved.id !== this.draft.id) this.warning = "Another tab changed this draft, so your version is now a separate copy. Both are under Drafts.";
    this.#setDraft(saved);
    this.#timer = setTimeout(() => this.#check(true), TYPING_PAUSE_MS);
  }

  /** @param {number} line of the cursor */
  moveTo(line) {
    if (line === this.#line) return;
    this.#line = line;
    if (this.isChecked && this.problems.length === 0) void this.showCursor();
  }

  async showCursor() {
    if (this.playable) await this.#preview.show(this.playable, this.playable.story.cards.findLastIndex(({ line = 0 }) => line <= this.#line) + 1);
  }

  /** @returns {Promise<boolean>} whether the current text has no errors and is now shown from its start */
  async rewind() {
    await this.#check(false);
    if (!this.isChecked || this.problems.length > 0 || !this.playable) return false;
    await this.#preview.show(this.playable, 0);
    return this.isShown;
  }

  /** @param {Draft | null} draft */
  #setDraft(draft) {
    clearTimeout(this.#timer);
    this.#version += 1;
    this.draft = draft;
    this.isChecked = false;
    rememberOpenDraft(draft?.id ?? "");
    this.#changed();
  }

  /** @param {boolean} shows */
  async #check(shows) {
    clearTimeout(this.#timer);
    if (!this.draft) return;
    const version = ++this.#version;
    const { problems, playable } = await this.#checker.check(this.draft.text, () => version === this.#version);
    if (version !== this.#version) return;
    this.problems = problems;
    this.playable = playable ?? this.playable;
    this.isChecked = true;
    if (playable && shows) await this.showCursor();
    this.#changed();
  }
}
