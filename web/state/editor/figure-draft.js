/** The figure that an author is making in Share. It outlives the dialog and a reload, until another run opens. */

import { axisOf, defaultSteps, hasOutcome, posterStep, retold, scaleOf, textAlternative } from "../../pure/figure/ranges.js";
import { posterName } from "../../pure/figure/poster-name.js";
import { intactStory } from "../../pure/figure/snippet.js";
import { ordered, proposedSentence, proposeSteps, STEPS_MAX, storyOfSteps } from "../../pure/figure/steps.js";
import { changedKeys, mergeLink, runOf } from "../../pure/link.js";
import { figureOf } from "../../pure/share/figure.js";
import { POSTER_SIZE, STEPS } from "../../pure/share/figure-poster.js";
import { codeOf } from "../../pure/share/still-code.js";
import { marksAt } from "../../pure/story/card-marks.js";
import { pictureCueAt } from "../../pure/story/picture-cue.js";
import { narrationFor } from "../../pure/story/playback.js";
import { packStory, withStory } from "../../pure/story/url.js";
import { whatHappenedHeight } from "../../pure/what-happened/picture.js";
import { builtInMarkdown, callParser, parseStory } from "../../sim/stories.js";
import { lacksCards } from "../../sim/violation-cards.js";
import { linkOf } from "../branches.js";
import { branchOf } from "../store.js";
import { toldUntil } from "../what-happened/shown.js";
import { drawPoster } from "./draw-poster.js";
import { currentEpoch } from "./epoch.js";
import { loadEdits, newEdits, saveEdits } from "./figure-edits.js";
import { recordFigure } from "./figure-recording.js";

/**
 * @import { Range } from "../../pure/figure/forms.js"
 * @import { Recording, Step } from "../../pure/figure/steps.js"
 * @import { Telling } from "../../pure/types.js"
 * @typedef {{ show: string, steps: Step[] }} OnScreen a view, with one step for a tick or two for a range
 * @typedef {object} Made
 * @property {string} link with the text of its story
 * @property {URLSearchParams} query
 * @property {Telling | null} story
 * @property {Record<string, string>} [changes] the URL keys in which the run differs from its story's
 * @property {{ name: string, options: URLSearchParams, link: string }} poster link: the run at the moment that it shows
 */

/** By view, the layers that a proposal hides. @type {Partial<Record<string, string>>} */
const HIDDEN = { messages: "extras others", logs: "extras", executor: "extras others", clients: "sessions", charts: "sessions" };
/** That of a typical post. In a narrower one, What happened grows. */
const COLUMN_WIDTH = 680;
const CRASH_GRID_HEIGHT = 470;
/** The usual height fits three replicas. With more, labels would cover arrows and each other. */
const LARGE_CLUSTER = { replicas: 3, extraHeight: 120 };
/** Cards have more words than steps, and may have buttons or a rule editor. */
const STORY_HEIGHT = { told: 540, asking: 600 };

/** @type {WeakMap<object, FigureDraft>} */
const drafts = new WeakMap();

export class FigureDraft {
  /** @type {Recording | null} */
  recording = null;
  edits = newEdits();
  /** The open story, unless the author has left its script. @type {Telling | null} */
  openStory = null;

  #run;
  #link = "";
  #cluster = "";
  #group = "";
  /** Whether the author has chosen another write to follow since the last recording. */
  #isSubjectNew = false;

  /** @param {import("../store.js").Store} store */
  static of(store) {
    const [branch, known] = [branchOf(store.state), drafts.get(store)];
    const run = branch?.run ?? 0;
    if (known && known.#run === run) return known;
    const draft = new FigureDraft(run);
    const saved = branch && !known && loadEdits(linkOf(branch, null));
    if (saved) [draft.edits, draft.#link] = [saved.edits, saved.link];
    drafts.set(store, draft);
    return draft;
  }

  /** @param {number} run */
  constructor(run) {
    this.#run = run;
  }

  /**
   * Records the shown branch, which may have new actions since the dialog was last open. Edited steps stay.
   * @param {Pick<import("../parts.js").App, "store" | "copies">} app
   * @param {() => boolean} isWanted
   */
  async record({ store: { state }, copies }, isWanted) {
    const [branch, shown] = [branchOf(state), state.run.shown.tick];
    if (!branch || !state.run.frame) return;
    const { groups, group } = state.run.frame;
    const link = linkOf(branch, null);
    const kept = Object.values(this.edits.steps).flatMap((steps) => steps.map(({ tick }) => tick));
    const copyAt = (/** @type {number} */ tick) => copies.open(link, tick, isWanted);
    // Steps are at fixed ticks, which hold only for this epoch.
    const settings = `epoch=${await currentEpoch()}&${await callParser("story_settings", branch.cluster)}`;
    const position = { shown, live: toldUntil(state), groups, group, isGroupChosen: Boolean(state.run.group) };
    const question = this.edits.subject || "run";
    const recording = await recordFigure({ link, settings, copyAt, question, kept, ...position }, isWanted);
    if (!recording) return;
    // With other rules disabled, the story's cards do not describe the run.
    const story = branch.telling && lacksCards(branch.telling, branch.cluster) ? null : intactStory(branch);
    [this.recording, this.openStory] = [recording, story];
    const earlierLink = this.#link;
    this.#link = mergeLink(link, { hash: null });
    this.#group = recording.group === group ? (state.run.group ?? "") : recording.group;
    this.#cluster = runOf(branch.cluster);
    if (this.#link !== earlierLink || this.#isSubjectNew) this.#retellSteps(recording);
    this.#proposeView();
  }

  /** @param {Recording} recording */
  #retellSteps(recording) {
    const steps = Object.entries(this.edits.steps).map(([scale, edited]) => {
      if (!this.#isSubjectNew) return [scale, retold(recording, scale, edited)];
      const typed = retold(recording, scale, edited).filter(({ sentence }) => sentence);
      return [scale, ordered([...typed, ...defaultSteps(recording, scale)].slice(0, STEPS_MAX))];
    });
    this.edits.steps = Object.fromEntries(steps);
    this.#isSubjectNew = false;
  }

  #proposeView() {
    const { edits, recording, openStory } = this;
    const isUntouched = edits.isViewProposed && Object.keys(edits.steps).length === 0;
    if (!isUntouched || !recording) return;
    edits.options.show = hasOutcome(recording) && !openStory ? "what-happened" : "cluster";
  }

  /** What happened is one picture of the whole run, so it has no range and no steps to edit. */
  get isStill() {
    return this.edits.options.show === "what-happened";
  }

  /** Keeps the edits for a reload of this tab. */
  save() {
    if (this.recording) saveEdits(this.#link, this.edits);
  }

  /** Starts another figure of the same run, for the same post. */
  reset() {
    const { format, options, subject } = this.edits;
    this.edits = { ...newEdits(), format, subject };
    this.edits.options.show = options.show;
  }

  /**
   * Starts another figure from what is on screen, with nothing hidden. Record it again, since the strip may not reach that far.
   * @param {OnScreen} seen
   */
  adopt({ show, steps }) {
    this.reset();
    // Only a step can draw a card's picture.
    Object.assign(this.edits, { keepsStory: false, hasSteps: steps.some(({ picture }) => picture) });
    Object.assign(this.edits.options, { show, hide: "" });
    this.setSteps(steps);
  }

  /** @returns {Step[]} the author's for this view, or else a proposal with those of their sentences that it covers */
  get steps() {
    const { steps, options } = this.edits;
    const edited = steps[scaleOf(options.show)];
    if (edited || !this.recording) return edited ?? [];
    const proposed = defaultSteps(this.recording, options.show);
    const range = { from: proposed[0].tick, to: proposed[proposed.length - 1].tick };
    const typed = Object.values(steps).findLast((others) => others.some(({ sentence }) => sentence)) ?? [];
    return ordered([...within(typed, range).filter(({ sentence }) => sentence), ...proposed].slice(0, STEPS_MAX));
  }

  /** The story whose cards take the place of `steps`. */
  get keptStory() {
    return this.edits.keepsStory && this.isStepped ? this.openStory : null;
  }

  /** The text alternative. A proposed one repeats nothing that the author typed, so a typo has only one place. */
  get caption() {
    const { recording, steps, keptStory } = this;
    const { caption, show } = this.edits.options;
    if (caption.trim() || !recording) return caption.trim();
    if (keptStory) return [keptStory.title, keptStory.hook].filter(Boolean).join(" – ");
    const sentences = steps.map((step) => proposedSentence(recording, step));
    return textAlternative(recording, show, sentences);
  }

  /** The hidden layers. */
  get hide() {
    const { hide, show } = this.edits.options;
    return hide ?? (this.keptStory ? "" : (HIDDEN[show] ?? ""));
  }

  /** Otherwise it plays from the first step's tick to the last's. */
  get isStepped() {
    return this.edits.hasSteps && !["crashes", "experiment", "what-happened"].includes(this.edits.options.show);
  }

  get height() {
    const { height, show } = this.edits.options;
    if (this.keptStory) return Number(height) || STORY_HEIGHT[asksReader(this.keptStory) ? "asking" : "told"];
    const answer = this.isStill && this.recording?.answer;
    if (answer) return Number(height) || whatHappenedHeight(answer, COLUMN_WIDTH);
    if (show === "crashes") return Number(height) || CRASH_GRID_HEIGHT;
    const isLarge = (this.recording?.strip.replicas ?? 0) > LARGE_CLUSTER.replicas;
    return Number(height) || this.#elementHeight + (isLarge && show !== "experiment" ? LARGE_CLUSTER.extraHeight : 0);
  }

  get #elementHeight() {
    return this.isStepped ? STEPS.height : POSTER_SIZE.height;
  }

  /**
   * Takes effect with the next recording. Steps without a sentence of the author's give way to the new proposal.
   * @param {string} subject a question for What happened
   */
  follow(subject) {
    const typed = Object.entries(this.edits.steps).filter(([, steps]) => steps.some(({ sentence }) => sentence));
    Object.assign(this.edits, { subject, steps: Object.fromEntries(typed) });
    this.#isSubjectNew = true;
  }

  /** @param {Range} range */
  setRange(range) {
    // A sentence outside the range extends it, unless the figure shows no sentences.
    const kept = this.isStepped ? this.steps : within(this.steps, range);
    if (this.recording) this.setSteps(proposeSteps(this.recording, range, kept));
  }

  /** @param {Step[]} steps */
  setSteps(steps) {
    if (steps.length === 0 || steps.length > STEPS_MAX) return;
    this.edits.steps[scaleOf(this.edits.options.show)] = ordered(steps);
  }

  /**
   * @param {Record<string, string>} more options that the draft does not hold
   * @param {import("../../sim/replay.js").OpenRun} open
   * @returns {Promise<Made | null>} null before the run is recorded. Rejects with a message for the user
   */
  async make(more, open) {
    const { recording, steps } = this;
    if (!recording) return null;
    const { show, caption } = this.edits.options;
    if (this.isStill) return this.#makeStill(recording);
    const query = this.#query(more);
    if (this.keptStory) return makeOfStory(this.keptStory, this.#cluster, query);
    const poster = this.#planPoster(recording, query);
    const story = this.isStepped ? await parseStory(storyOfSteps(recording, steps, caption.trim() || "Figure", show)) : null;
    if (story) checkStory(story, steps);
    const first = show === "cluster" && !steps[0].picture && (await open(story?.link ?? this.#link, steps[0].tick, () => true));
    if (first) query.set("still", stillOf(first, query, story && marksAt(story, 1)));
    return { link: story ? withStory(story.link, await packStory(story.words)) : this.#link, query, story, poster };
  }

  /** @param {Recording} recording @returns {Made} */
  #makeStill({ answer }) {
    const { options, subject } = this.edits;
    const told = { show: options.show, to: answer.until, subject: subject === answer.subject && subject };
    const drawn = queryOf({ figure: 1, ...told, height: this.height, theme: options.theme });
    const link = mergeLink(this.#link, { at: answer.until });
    const poster = { name: posterName(options.show, link + drawn), options: drawn, link };
    const query = queryOf({ ...Object.fromEntries(drawn), caption: this.caption });
    return { link: this.#link, query, story: null, poster };
  }

  /** @param {Record<string, string>} more */
  #query(more) {
    const { steps, edits } = this;
    const range = edits.options.show === "experiment" ? {} : { from: String(steps[0].tick), to: String(steps[steps.length - 1].tick) };
    const timing = this.isStepped ? { steps: 1, loop: "" } : range;
    const height = this.height === this.#elementHeight ? "" : this.height;
    const axis = this.recording && this.isStepped && !this.keptStory && axisOf(this.recording, edits.options.show, steps);
    // Otherwise the logs would give way to the table of a view change.
    const table = edits.options.show === "logs" && !this.keptStory && "logs";
    const proposed = { caption: this.caption, table, hide: this.hide, from: axis && String(axis.from) };
    return queryOf({ figure: 1, ...edits.options, ...proposed, ...timing, height, group: this.#group, ...more });
  }

  /**
   * The poster has no sentence, so that it stays right when the author rewords one in their post.
   * Its name follows from what it shows, since a browser renames a second download of the same name.
   * @param {Recording} recording
   * @param {URLSearchParams} query
   * @returns {Made["poster"]}
   */
  #planPoster(recording, query) {
    const [{ steps }, { show }] = [this, this.edits.options];
    // Without steps, a time axis is one picture, which is complete at its end.
    const isOnePicture = !this.isStepped && (show === "messages" || show === "executor");
    const index = isOnePicture ? steps.length - 1 : posterStep(recording, steps, show);
    const { tick, sentence, picture } = steps[index];
    const options = new URLSearchParams(`${query}&${this.isStepped ? `step=${index + 1}&words=no` : `at=${tick}`}`);
    for (const key of ["caption", "controls", "loop", "speed", "idle"]) options.delete(key);
    const link = mergeLink(this.#link, { at: tick });
    // The cluster emphasises what its sentence names.
    const shown = [link, options, steps[0].tick, show === "cluster" ? sentence : "", ...(picture?.lines ?? [])].join();
    return { name: posterName(show, shown), options, link };
  }

  /** @param {Made} made @param {string} faces @returns {Promise<string>} SVG */
  poster({ poster, story }, faces) {
    return drawPoster(story?.link ?? this.#link, poster.options, faces, story);
  }
}

/** @param {Telling} kept @param {string} cluster its run @param {URLSearchParams} query @returns {Promise<Made>} */
async function makeOfStory(kept, cluster, query) {
  const markdown = kept.words || (await builtInMarkdown(kept.name ?? ""));
  const written = await parseStory(markdown);
  const changes = changedKeys(kept.link, cluster);
  const changed = mergeLink(written.link, changes);
  const story = { ...narrationFor(written, changed), link: changed };
  if (asksReader(story)) query.set("controls", `decide ${query.get("controls") ?? ""}`.trim());
  const options = new URLSearchParams(`${query}&step=${posterCard(story)}&words=no`);
  options.delete("caption");
  const poster = { name: posterName(query.get("show") ?? "", story.link + options), options, link: cluster };
  const link = mergeLink(story.link, { epoch: await currentEpoch() });
  return { link: withStory(link, await packStory(markdown)), query, story, changes, poster };
}

/** @param {Telling} story @returns {boolean} whether it has a decision, a card that waits for an action, or a rule to write */
function asksReader({ alternatives, questions, marked }) {
  return Boolean(alternatives?.length) || questions.length > 0 || marked.some(({ write }) => write);
}

/** @param {Telling} story @returns {number} the last card with a picture of its own, which is the fullest, unless that gives an answer away */
function posterCard(story) {
  const last = story.cards.findLastIndex((_, index) => pictureCueAt(story, index + 1)) + 1;
  return asksReader(story) ? 1 : Math.max(1, last);
}

/** @param {Record<string, unknown>} options those that are empty are left out */
function queryOf(options) {
  return new URLSearchParams(Object.entries(options).flatMap(([key, value]) => (value ? [[key, String(value)]] : [])));
}

/** @param {Step[]} steps @param {Range} range */
const within = (steps, { from, to }) => steps.filter(({ tick }) => tick >= from && tick <= to);

/** @param {Telling} story @param {Step[]} steps */
function checkStory({ cards, problems }, steps) {
  const isMisread = cards.length !== steps.length;
  const missing = isMisread && steps.find(({ sentence }, index) => sentence && sentence.trim() !== cards[index]?.title);
  if (missing) throw new Error(`“${missing.sentence}” begins with a keyword of the story format. Reword that step.`);
  const problem = problems.find(({ warning }) => !warning);
  if (problem) throw new Error(`The steps do not make a story: ${problem.found}; expected ${problem.expected}.`);
}

/**
 * @param {import("../../sim/engine.js").Sim} sim
 * @param {URLSearchParams} query
 * @param {import("../../pure/story/marks.js").Marks | null} marks
 */
function stillOf(sim, query, marks) {
  if (query.has("group")) sim.selectGroup(query.get("group") ?? "");
  const frame = sim.frame();
  return codeOf(figureOf(query).draw(frame, sim.packets(frame.groups), frame.tick, marks));
}
