/** The editor's state: the open draft, its errors and warnings, and the last version that played. */

import { mergeLink } from "../../pure/link.js";
import { packStory, STORY_BYTES_MAX, withStory } from "../../pure/story/url.js";
import { builtInMarkdown, callParser } from "../../sim/stories.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";
import { StoryChecker } from "./check.js";
import { rememberOpenDraft } from "./draft-keys.js";
import { Drafts } from "./drafts.js";
import { currentEpoch, statedEpoch, withEpoch } from "./epoch.js";
import { storyFromRun } from "./from-run.js";
import { Preview } from "./preview.js";

/** @typedef {import("./drafts.js").Draft} Draft */
/**
 * @typedef {{ kind: "run" | "story", branch: import("../branches.js").Branch } | { kind: "drafts" } | { kind: "new" }
 *   | { kind: "draft" | "restore", id: string }} EditorRequest restore: opens a draft, but leaves the run on screen
 */

/**
 * @typedef {object} Check
 * @property {Promise<import("./check.js").Playable | null>} playable null if the text has errors
 * @property {boolean} isAwaited a command waits for it, so further typing must not cancel it
 */

const TYPING_PAUSE_MS = 300;
/** A quicker check shows no progress. Screen readers announce each update. */
const PROGRESS_INTERVAL_MS = 1000;
const TEMPLATE = `# Untitled story

One sentence on what the story shows.

Settings: \`seed=1&replicas=3\`

## The primary crashes

    100.crash.0

Indented lines are actions. This text is the card's caption.
`;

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
  /** Set while a slow check runs. @type {import("./check-budget.js").CheckProgress | null} */
  progress = null;
  warning = "";
  /** The checked text with its stale captions regenerated, if it has any. @type {string | null} */
  refreshed = null;
  /**
   * Set if the draft was written for another engine epoch. `link` opens it in that epoch's build.
   * @type {{ draft: number, current: number, link: string | null } | null}
   */
  otherEpoch = null;
  /** Incremented whenever a draft is opened, so that the panel rebuilds its text editor. */
  opened = 0;
  /** @type {() => Promise<import("../../pure/editor/completion.js").Vocabulary>} */
  vocabulary = async () => {
    // Invariant names come from the engine, not the parser. Cache them, because the engine is unavailable during a seek.
    this.#invariants ??= this.#app.now.catalog()?.invariants.map(({ id, meaning }) => ({ label: id, detail: meaning }));
    return { ...(await callParser("vocabulary")), invariants: this.#invariants ?? [] };
  };

  /** @type {import("../../pure/types.js").Term[] | undefined} */
  #invariants;
  #app;
  #changed;
  #preview = new Preview();
  #checker = new StoryChecker();
  /** Incremented by each edit, so that results for older text are dropped. */
  #version = 0;
  #timer = 0;
  #line = 1;
  /** The check of the current text, once it has begun. @type {Check | null} */
  #check = null;
  #hasChecked = false;

  /** @param {import("../parts.js").App} app @param {() => void} changed */
  constructor(app, changed) {
    this.#app = app;
    this.#changed = changed;
  }

  /** Whether the cluster shows this draft, and not a run that was opened since. */
  get isShown() {
    return this.playable !== null && branchOf(this.#app.store.state)?.telling?.words === this.playable.story.words;
  }

  get errors() {
    return this.problems.filter(({ isWarning }) => !isWarning);
  }

  /** @param {EditorRequest} request */
  async start(request) {
    if ("id" in request) return this.open(drafts.list().find(({ id }) => id === request.id) ?? null, request.kind === "draft");
    this.open(null);
    if (request.kind === "drafts") return;
    const version = this.#version;
    this.isLoading = true;
    try {
      if (request.kind === "new") return await this.create();
      const { telling } = request.branch;
      const { markdown, warning } =
        request.kind === "story" && telling
          ? { markdown: telling.words || (await builtInMarkdown(`${telling.challenge_fields ? "challenge-" : ""}${telling.name}`)), warning: "" }
          : await storyFromRun(request.branch, this.#app.store.state.run.frame?.group ?? "g0", () => version === this.#version, this.#app.copies.open);
      const epoch = await currentEpoch();
      if (version !== this.#version) return;
      this.open(drafts.create(markdown, epoch));
      this.warning = warning;
    } catch (error) {
      if (version !== this.#version) return;
      this.open(null);
      this.warning = messageOf(error);
    }
  }

  /** Opens a text as a new draft. @param {string} text */
  async create(text = TEMPLATE) {
    const epoch = (await statedEpoch(text)) ?? (await currentEpoch());
    this.open(drafts.create(text, epoch));
  }

  /** @param {Draft | null} draft @param {boolean} shows whether it replaces the run on screen */
  open(draft, shows = true) {
    Object.assign(this, { problems: [], playable: null, isLoading: false, warning: "", refreshed: null, otherEpoch: null });
    this.opened += 1;
    this.#line = 1;
    this.#preview.release();
    this.#setDraft(draft);
    if (draft) this.#beginCheck(draft);
    if (draft && shows) this.#showAfterCheck();
    else this.#app.commands.postpone(null);
  }

  /** Saves at once, and replays after a pause in typing. @param {string} text @param {number} [epoch] */
  edit(text, epoch) {
    if (!this.draft) return;
    const saved = drafts.save(this.draft, text, epoch);
    if (saved.id !== this.draft.id) this.warning = "Another tab changed this draft, so your version is now a separate copy. Both are under Drafts.";
    this.#setDraft(saved);
    this.#timer = Number(setTimeout(() => this.#beginCheck(saved), TYPING_PAUSE_MS));
    this.#showAfterCheck();
  }

  /** Makes an earlier version current, and keeps the current text as a version. @param {Draft} version */
  restore({ text, epoch }) {
    if (!this.draft) return;
    drafts.keep(this.draft);
    this.open(drafts.save(this.draft, text, epoch));
  }

  /** @returns {Promise<string>} the draft as a file, which states its epoch if the size limit leaves room */
  async fileText() {
    if (!this.draft) return "";
    const { text, epoch } = this.draft;
    const pinned = (await statedEpoch(text)) === null ? await withEpoch(text, epoch) : text;
    const fits = (/** @type {string} */ story) => new Blob([story]).size <= STORY_BYTES_MAX;
    return fits(text) && !fits(pinned) ? text : pinned;
  }

  /** @returns {Promise<string | null>} the text that the view must now show; null if the author typed meanwhile */
  async moveToCurrentEpoch() {
    const { draft } = this;
    if (!draft) return null;
    const epoch = await currentEpoch();
    const text = (await statedEpoch(draft.text)) === null ? draft.text : await withEpoch(draft.text, epoch);
    if (draft !== this.draft) return null;
    drafts.keep(draft);
    this.edit(text, epoch);
    return text;
  }

  /** @returns {string | null} the text with its stale captions regenerated; null if it has changed since the check */
  withFreshCaptions() {
    return this.draft && this.isChecked ? this.refreshed : null;
  }

  /** @param {number} line the cursor's line */
  moveTo(line) {
    if (line === this.#line) return;
    this.#line = line;
    if (this.isChecked && this.errors.length === 0) void this.#show(this.#line);
    else if (!this.isChecked && this.#check?.isAwaited) this.#showAfterCheck();
  }

  /** An action meanwhile is meant for the new text's run, so it waits. The first check may download the parser, so none waits for that. */
  #showAfterCheck() {
    this.#app.commands.postpone({ send: () => void this.#show(this.#line), holdsEdits: this.#hasChecked });
  }

  /** @returns {Promise<boolean>} whether the current text has no errors and is now shown from its start */
  async rewind() {
    this.#app.commands.postpone(null);
    await this.#show(0);
    return this.isChecked && this.errors.length === 0 && this.isShown;
  }

  /** Previews the current text, without waiting for a pause in typing. @param {number} line whose card is shown */
  async #show(line) {
    if (!this.draft) return;
    const check = this.#check ?? this.#beginCheck(this.draft);
    check.isAwaited = true;
    const show = async (/** @type {import("../run/commands.js").Controls} */ controls) => {
      const playable = await check.playable;
      if (!this.draft) return;
      const answer = playable?.answers?.findLast(({ story }) => (story.answered?.alternative.line ?? 0) <= line);
      const shown = (line > 0 && answer) || playable;
      if (!shown) return;
      const card = line > 0 ? shown.story.cards.findLastIndex((each) => (each.line ?? 0) <= line) + 1 : 0;
      await this.#preview.show(controls, shown, card);
    };
    await this.#app.commands.send("rerun", show, "preview");
    this.#changed();
  }

  /** @param {Draft | null} draft */
  #setDraft(draft) {
    clearTimeout(this.#timer);
    this.#version += 1;
    this.#check = null;
    this.draft = draft;
    this.isChecked = false;
    this.progress = null;
    rememberOpenDraft(draft?.id ?? "");
    this.#changed();
  }

  /** @param {Draft} draft the current one @returns {Check} */
  #beginCheck(draft) {
    clearTimeout(this.#timer);
    /** @type {Check} */
    const check = { isAwaited: false, playable: this.#runCheck(draft, () => check.isAwaited) };
    this.#check = check;
    return check;
  }

  /** @param {Draft} draft @param {() => boolean} isAwaited */
  async #runCheck(draft, isAwaited) {
    const version = this.#version;
    const isCurrent = () => version === this.#version;
    const isWanted = () => isCurrent() || (isAwaited() && this.draft !== null);
    let shownAt = performance.now();
    const { problems, playable, story, refreshed } = await this.#checker.check(draft.text, isWanted, (progress) => {
      if (!isCurrent() || performance.now() - shownAt < PROGRESS_INTERVAL_MS) return;
      shownAt = performance.now();
      this.progress = progress;
      this.#changed();
    });
    const otherEpoch = await findOtherEpoch(draft, story);
    this.#hasChecked = true;
    if (!isCurrent()) return playable;
    Object.assign(this, { problems, refreshed, otherEpoch, progress: null });
    this.playable = playable ?? this.playable;
    this.isChecked = true;
    this.#app.commands.sendPostponed();
    this.#changed();
    return playable;
  }
}

/**
 * An epoch in the text takes precedence over the stored one.
 * @param {Draft} draft
 * @param {import("../../pure/types.js").Telling | null} story
 * @returns {Promise<EditorSession["otherEpoch"]>}
 */
async function findOtherEpoch({ text, epoch: stored }, story) {
  const [epoch, current] = [(await statedEpoch(text)) ?? stored, await currentEpoch()];
  if (epoch === current) return null;
  return { draft: epoch, current, link: story && withStory(mergeLink(story.link, { epoch }), await packStory(text)) };
}
