/** The page's state, as one slice for each owner, and the questions that span several slices. */

import { isNoteTooLong } from "../pure/share/note.js";
import { isPictureCue, pictureCueAt, showCueAt } from "../pure/story/picture-cue.js";
import { isReaderLed, markedAt } from "../pure/story/playback.js";
import { AUTOMATIC, cuedTable, isNarrating, tableCues } from "../pure/table/choice.js";
import { linkOf } from "./branches.js";
import { FaultEditSlice } from "./slices/fault-edit.js";
import { JobsSlice } from "./slices/jobs.js";
import { NotesSlice, receivedNote } from "./slices/notes.js";
import { NoticesSlice } from "./slices/notices.js";
import { PlaybackSlice } from "./slices/playback.js";
import { PreferencesSlice } from "./slices/preferences.js";
import { RouteSlice } from "./slices/route.js";
import { RunSlice } from "./slices/run.js";
import { SelectionSlice } from "./slices/selection.js";
import { StorySlice } from "./slices/story.js";
import { WhatHappenedSlice } from "./slices/what-happened.js";

/** @import { Position } from "../pure/link.js" */
/** @import { Branch } from "./branches.js" */

/**
 * @typedef {object} State
 * @property {RunSlice["value"]} run
 * @property {PlaybackSlice["value"]} playback
 * @property {StorySlice["value"]} story
 * @property {RouteSlice["value"]} route
 * @property {SelectionSlice["value"]} selection
 * @property {WhatHappenedSlice["value"]} whatHappened
 * @property {FaultEditSlice["value"]} faultEdit
 * @property {JobsSlice["value"]} jobs
 * @property {NoticesSlice["value"]} notices
 * @property {PreferencesSlice["value"]} preferences
 * @property {NotesSlice["value"]} notes
 * @property {string} senderNote the note that came with the shown run, as plain text; empty if none did, or if it is too long
 */

/** Holds the slices, and calls its listeners when one changes. */
export class Store {
  /** @type {Set<(state: State) => void>} */
  #listeners = new Set();
  #openBatches = 0;
  /** @type {State | null} */
  #state = null;

  #changed = () => {
    this.#state = null;
    if (this.#openBatches === 0) for (const listener of this.#listeners) listener(this.state);
  };

  run = new RunSlice(this.#changed);
  /** @type {PlaybackSlice} */
  playback = new PlaybackSlice(this.#changed, this);
  story = new StorySlice(this.#changed);
  /** @type {RouteSlice} */
  route = new RouteSlice(this.#changed, this);
  /** @type {SelectionSlice} */
  selection = new SelectionSlice(this.#changed, this);
  whatHappened = new WhatHappenedSlice(this.#changed);
  faultEdit = new FaultEditSlice(this.#changed);
  jobs = new JobsSlice(this.#changed);
  notices = new NoticesSlice(this.#changed);
  preferences = new PreferencesSlice(this.#changed);
  notes = new NotesSlice(this.#changed);

  /** @returns {Readonly<State>} a snapshot, which later changes leave alone */
  get state() {
    this.#state ??= {
      run: this.run.value,
      playback: this.playback.value,
      story: this.story.value,
      route: this.route.value,
      selection: this.selection.value,
      whatHappened: this.whatHappened.value,
      faultEdit: this.faultEdit.value,
      jobs: this.jobs.value,
      notices: this.notices.value,
      preferences: this.preferences.value,
      notes: this.notes.value,
      senderNote: this.#senderNote(),
    };
    return this.#state;
  }

  #senderNote() {
    const note = receivedNote({ notes: this.notes.value, run: this.run.value });
    return isNoteTooLong(note) ? "" : note;
  }

  /** @param {(state: State) => void} listener @returns {() => void} unsubscribes */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Listeners see only the result of all these changes. @param {() => void} changes */
  batch(changes) {
    this.#openBatches += 1;
    try {
      changes();
    } finally {
      this.#openBatches -= 1;
    }
    this.#changed();
  }

  /** Pauses for something that the visitor does. */
  takeOver() {
    this.batch(() => {
      this.run.setActed(true);
      this.playback.pause();
    });
  }
}

/**
 * @param {State} state
 * @returns {Branch | null} the branch that is shown
 */
export function branchOf(state) {
  return state.run.branches.find((branch) => branch.id === state.run.branch) ?? null;
}

/** The run strip's card, if it is about the shown branch. The list is about any. @param {State} state */
export function inspectedOf({ selection: { target }, run: { branch } }) {
  return "branch" in target && target.branch === branch ? target : null;
}

/** The kind of the one card that is open, if any. @param {State} state */
export function openCard(state) {
  const { target } = state.selection;
  if (state.route.panel !== null) return "panel";
  const isOfOtherBranch = "branch" in target && inspectedOf(state) === null;
  return target.kind === "none" || isOfOtherBranch ? null : target.kind;
}

/**
 * @param {State} state
 * @returns {import("../pure/story/challenge.js").Challenge | null} the challenge being played, unless its card was closed
 */
export function challengeOf(state) {
  return state.story.caption?.step === "challenge" ? (branchOf(state)?.telling?.challenge ?? null) : null;
}

/** @param {State} state @returns {boolean} whether faults can be edited on the timeline */
export function mayEdit({ preferences, story, run, playback }) {
  return preferences.allowsEditing && story.caption === null && run.beside === null && !playback.figure && !run.trap && !run.earlier;
}

/** @param {State} state @returns the plan of that challenge, if it is a “Break it, fix it, check it” lesson */
export function lessonOf(state) {
  return (challengeOf(state) && branchOf(state)?.telling?.lesson) ?? null;
}

/**
 * @param {State} state
 * @returns {boolean} whether a story has the page to itself, without the controls and hints that would compete with its card
 */
export function isStoryOnly({ story: { caption }, run: { beside } }) {
  return caption !== null && caption.step !== "challenge" && beside === null;
}

/**
 * @param {State} state
 * @returns {import("../pure/table/choice.js").TableChoice} the visitor's choice for the logs picture, else the story card's
 */
export function tableChoice(state) {
  return state.selection.table ?? cuedTable(branchOf(state)?.telling?.cues, state.story.caption) ?? AUTOMATIC;
}

/**
 * The drawing has the logs, so the table is shown only on request.
 * @param {State} state
 * @param {boolean} isSteady keep the table for the whole of a story that asks for it, so that no card moves the layout
 * @returns {boolean} whether the visitor, the URL or a story's `Show:` line asks for the logs picture
 */
export function showsTable(state, isSteady) {
  const { caption } = state.story;
  const story = branchOf(state)?.telling;
  const cues = caption ? tableCues(story?.cues) : [];
  // A story that its reader leads has room for one picture, and a tool needs the cluster.
  if (caption && story && isReaderLed(story)) return !state.selection.tool && (state.selection.table ?? cuedTable(story.cues, caption)) !== null;
  const isCued = cues.some(({ card }) => isSteady || (caption && isNarrating(caption) && card <= caption.told.number));
  const latest = caption && showCueAt(story?.cues, caption.told.number);
  return state.selection.table !== null || (isCued && !(latest && isPictureCue(latest)));
}

/**
 * The cluster returns for whatever needs it: a fault tool, an open timeline, or a run that has left the cards.
 * @param {State} state
 * @returns {boolean} whether a story's `Show:` line puts its tasks or several runs in the cluster's place
 */
export function showsCardPicture(state) {
  return pictureCueAt(branchOf(state)?.telling, picturedCard(state)) !== null;
}

/** The `Fuzz:` line whose search takes the cluster's place. @param {State} state */
export const cardFuzz = (state) => markedAt(branchOf(state)?.telling, picturedCard(state)).fuzz;

/** @param {State} state @returns {number} the card that may replace the cluster; -1 if none */
function picturedCard({ story: { caption }, selection, route, playback }) {
  if (!caption || !["card", "way", "end"].includes(caption.step)) return -1;
  if (selection.tool || route.level !== "overview" || playback.figure?.hasSteps === false) return -1;
  return caption.told.number;
}

/** @param {State} state @returns {boolean} whether to offer a choice of replication groups */
export function showsGroups(state) {
  const { frame, group } = state.run;
  const { caption } = state.story;
  if (!frame || frame.groups.length < 2) return false;
  if (caption) return branchOf(state)?.telling?.playback.some(({ setting }) => setting.kind === "group") ?? false;
  // With one topic partition, the timeline's menu leads to the metadata group.
  return frame.groups.length > 2 || group !== null || frame.group !== "g0";
}

/**
 * @param {State} state
 * @returns {Position} the farthest place of the shown branch
 */
export function liveOf(state) {
  return branchOf(state)?.live ?? state.run.shown;
}

/**
 * @param {State} state
 * @returns {string} the link of the shown place, as far as the page itself knows it
 */
export function linkShown(state) {
  const branch = branchOf(state);
  return branch ? linkOf(branch, state.run.shown) : "";
}
