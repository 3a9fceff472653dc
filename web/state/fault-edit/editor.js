/**
 * Turns gestures into the engine's edits of the selected fault. Each edit is shown in the session at once, and reaches the
 * shown run as a command, which applies it again to whatever the run is in its turn.
 */

import { amountOf, firstHorizon, gridValues, horizonAfter } from "../../pure/fault-edit/grid.js";
import { recordedParts } from "../../pure/fault-edit/handle.js";
import { actsIn } from "../../pure/link.js";
import { faultEntry } from "../../pure/strip/spans.js";
import { EngineTrap } from "../../sim/engine.js";
import { RunEdits } from "../../sim/run-edits.js";
import { linkOf } from "../branches.js";
import { messageOf } from "../errors.js";
import { branchOf, mayEdit } from "../store.js";
import { EditSession } from "./session.js";

/** @import { Edited, FaultHandle, RunEditor } from "../../pure/types.js" */
/** @import { Branch } from "../branches.js" */
/** @import { App } from "../parts.js" */
/** @import { Controls } from "../run/commands.js" */
/** @import { Selection } from "../slices/selection.js" */
/** @import { Session, Version } from "../slices/fault-edit.js" */

/**
 * @typedef {"move" | "start" | "end" | "length"} Grip what a value sets: the start with the same length, only the start,
 *   the end or the length
 * @typedef {(editor: RunEditor, fault: FaultHandle) => Edited} Change
 * @typedef {{ move(value: number): void, release(): Promise<unknown>, cancel(): Promise<unknown> }} Drag
 * @typedef {object} Gesture
 * @property {number} id
 * @property {Version} base the version before it
 * @property {Map<number, string>} names of the session in which it began
 * @property {boolean} isNew whether its fault is not in its base
 */

/** Keys that are closer in time are one undo step. */
const BURST_MS = 800;
/** The cluster follows a drag that rests for this long, if a replay takes less than `replayMs`. */
const FOLLOW = { restMs: 120, replayMs: 30 };
/** The edit that takes a gesture back. @type {Change} */
const NO_CHANGE = (_editor, fault) => ({ acts: "", start: null, words: "", fault, stop: null });

/** @param {Grip} grip @param {number | null} value null is an end that never comes @returns {Change} */
function changeOf(grip, value) {
  return (editor, { acts: [name], from }) => {
    if (value === null) return editor.end_at(name, undefined);
    if (grip === "move" || grip === "start") return grip === "move" ? editor.move_to(name, value) : editor.start_at(name, value);
    return editor.end_at(name, grip === "end" ? value : from + value);
  };
}

/** @param {Grip} grip */
const quantityOf = (grip) => (grip === "end" || grip === "length" ? "length" : "start");

/** @type {WeakMap<App, FaultEditor>} */
const editors = new WeakMap();

/** @param {App} app */
export function editorOf(app) {
  const editor = editors.get(app) ?? new FaultEditor(app);
  editors.set(app, editor);
  return editor;
}

export class FaultEditor {
  #app;
  #session;
  /** @type {RunEdits | null} */
  #edits = null;
  /** The run of the session. @type {number | undefined} */
  #run;
  /** By branch, an action that begins the fault, so that the card follows it through Undo. @type {Map<number, string>} */
  #names = new Map();
  /** The branch that lacked the fault, and so closed its card. @type {number | null} */
  #lostIn = null;
  #gestures = 0;
  /** Commands that have not ended. */
  #pending = 0;
  /** @type {{ gesture: Gesture, grip: Grip, at: number } | null} */
  #burst = null;
  /** Sends the latest edit of the running drag. @type {(() => void) | null} */
  #sendDrag = null;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #rest;

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
    this.#session = new EditSession(app.store, () => this.#followWhenResting());
    app.store.subscribe(() => this.#followRun());
  }

  /** Whether the lanes and the table are those of the latest edit. */
  get isCurrent() {
    return this.#session.value !== null && this.#session.isCurrent(this.#session.value);
  }

  /** A drag that adds a fault cannot wait for the engine, so call this when a tool is armed. */
  async prepare() {
    if (!this.#edits || this.#edits.isDead) this.#edits = await RunEdits.make();
  }

  /**
   * Selects a fault for editing, and pauses.
   * @param {string} name an action that begins it
   * @param {() => void} [otherwise] called if it cannot be edited
   */
  open(name, otherwise) {
    const { store, commands } = this.#app;
    const { target } = store.state.selection;
    store.takeOver();
    return commands.send("edit", async () => {
      await this.prepare();
      // The visitor may have pressed something else meanwhile.
      if (store.state.selection.target !== target && store.state.selection.target.kind !== "none") return;
      const branch = branchOf(store.state);
      const fault = branch && mayEdit(store.state) ? this.#faultIn(branch, name) : null;
      if (!branch || !fault) return otherwise?.();
      store.batch(() => {
        this.#begin(branch, { acts: branch.acts, fault }, {});
        store.selection.select({ kind: "edit" });
      });
    });
  }

  /** @param {Branch} branch @param {Version} version @param {Parameters<EditSession["begin"]>[1]} more */
  #begin(branch, version, more) {
    this.#run = branch.run;
    this.#names = new Map([[branch.id, version.fault.acts[0]]]);
    this.#burst = null;
    this.#session.begin(version, more);
  }

  /**
   * Sets the fault's start, end or length.
   * @param {Grip} grip
   * @param {number | null} value in ticks
   * @param {boolean} isKey whether it joins the undo step of a key just before it
   */
  set(grip, value, isKey = false) {
    const [burst, at] = [this.#burst, performance.now()];
    const gesture = isKey && burst?.grip === grip && at - burst.at < BURST_MS ? burst.gesture : this.#gesture();
    if (!gesture) return;
    this.#burst = isKey ? { gesture, grip, at } : null;
    const change = changeOf(grip, value === null ? null : Math.max(1, value));
    return this.#showAndSend(gesture, change, { quantity: quantityOf(grip) }) ?? undefined;
  }

  /** @param {Grip} grip @returns {Drag | null} */
  drag(grip) {
    const gesture = this.#gesture();
    if (!gesture) return null;
    const { before = null, quantity } = this.#session.value ?? {};
    this.#session.update({ dragged: grip, quantity: quantityOf(grip) });
    return this.#drag(
      gesture,
      (value) => changeOf(grip, value),
      () => this.#session.update({ ...gesture.base, before, ...(quantity && { quantity }) }),
    );
  }

  /**
   * Adds a fault from where a drag began. Its card opens on release, so that nothing moves under the pointer.
   * @param {string} action in script syntax
   * @param {number} anchor
   * @returns {Drag | null} null until `prepare` has ended
   */
  add(action, anchor) {
    const { store, tools } = this.#app;
    const branch = branchOf(store.state);
    if (!branch || !this.#edits) return null;
    /** @type {(to: number) => Change} */
    const changeTo = (to) => (editor) => editor.add(action, anchor, to);
    store.takeOver();
    const fault = /** @type {FaultHandle} */ (this.#edit([], (editor) => editor.add(action, anchor, anchor)).fault);
    const base = { acts: branch.acts, fault };
    // If it has no room, the command says so on release.
    const first = this.#tryEdit(base, changeTo(anchor));
    if (first?.fault) this.#begin(branch, { acts: actsIn(first.acts), fault: first.fault }, { dragged: "add", before: { ...base, preview: null } });
    else this.#close({ kind: "none" });
    const names = new Map();
    [this.#run, this.#names] = [branch.run, names];
    const drag = this.#drag({ id: ++this.#gestures, base, names, isNew: true }, changeTo, () => this.#session.end());
    const release = () => {
      tools.cancel();
      if (this.#session.value) store.selection.select({ kind: "edit" });
      return drag.release();
    };
    return { ...drag, release };
  }

  /** @param {Gesture} gesture @param {(value: number) => Change} changeTo @param {() => void} revert @returns {Drag} */
  #drag(gesture, changeTo, revert) {
    let change = NO_CHANGE;
    /** @type {number | undefined} */
    let last;
    let isOver = false;
    this.#burst = null;
    this.#sendDrag = () => void this.#send(gesture, change);
    const end = async (/** @type {boolean} */ isCancelled) => {
      if (isOver) return;
      isOver = true;
      clearTimeout(this.#rest);
      this.#sendDrag = null;
      const sent = this.#send(gesture, isCancelled ? NO_CHANGE : change);
      if (isCancelled) revert();
      this.#session.update({ dragged: null, ...(isCancelled && { message: "" }) });
      await sent;
    };
    const move = (/** @type {number} */ value) => {
      if (isOver || value === last) return;
      last = value;
      clearTimeout(this.#rest);
      change = changeTo(value);
      this.#show(gesture, change, {});
    };
    return { move, release: () => end(false), cancel: () => end(true) };
  }

  /**
   * @param {{ times: number, every: number, inTurn: boolean }} how every: from one start to the next, in ticks
   * @returns {boolean} false if it is refused, and then the session says why
   */
  repeat({ times, every, inTurn }) {
    const gesture = this.#gesture();
    if (!gesture) return false;
    const { fault } = gesture.base;
    /** @type {Change} */
    const change = (editor, { acts: [name] }) => editor.repeat(name, times, every, inTurn);
    const horizon = Math.max(this.#session.value?.horizon ?? 0, horizonAfter(fault, (fault.until ?? fault.from) + (times - 1) * every));
    const message = `It now happens ${times} times. Further edits change only the first.`;
    return this.#showAndSend(gesture, change, { horizon, message }) !== null;
  }

  /** Closes the card too. */
  remove() {
    const gesture = this.#gesture();
    if (!gesture) return;
    const sent = this.#send(gesture, (editor, { acts: [name] }) => editor.remove(name));
    this.#app.store.selection.clear();
    return sent;
  }

  /** Plays the run beside the same one without the fault. @param {string} name of that run */
  async watchWithout(name) {
    const { store, commands, beside } = this.#app;
    const version = this.#session.value;
    if (!version) return;
    const { acts, start } = this.#edit(version.acts, (editor) => editor.remove(version.fault.acts[0]));
    store.selection.clear();
    await commands.idle();
    await beside.openVariant(acts, name, start ?? version.fault.from);
  }

  /** It exists in every session. */
  get edits() {
    return /** @type {RunEdits} */ (this.#edits);
  }

  /** @returns {import("./curve.js").CurveRequest | null} the same for each value of the quantity that the curve varies */
  get curveRequest() {
    const { state } = this.#app.store;
    const [session, branch] = [this.#session.value, branchOf(state)];
    if (!session || !branch) return null;
    const { quantity, grids, horizon } = session;
    const [grid, group] = [grids[quantity], state.run.frame?.group ?? ""];
    const changeTo = (/** @type {number} */ value) => changeOf(quantity === "length" ? "length" : "move", value);
    const first = this.#tryEdit(session, changeTo(grid.from + 1));
    if (!first?.fault) return null;
    const { fault } = first;
    const acts = actsIn(first.acts);
    const plan = (/** @type {number[]} */ values) => {
      const edits = values.map((value) => ({ value, edited: this.#tryEdit({ acts, fault }, changeTo(value)) }));
      const fitting = edits.flatMap(({ value, edited }) => (edited?.fault && amountOf(edited.fault, quantity) === value ? { value, ...edited } : []));
      const shared = Math.min(horizon, ...fitting.map(({ start }) => (start ?? Infinity) - 1));
      return { shared, horizon, group, variants: fitting.map((it) => ({ value: it.value, cluster: branch.cluster, acts: it.acts })) };
    };
    return { key: JSON.stringify([branch.cluster, acts, fault.acts, quantity, grid, horizon, group]), values: gridValues(grid), plan };
  }

  /** @returns {Gesture | null} */
  #gesture() {
    const session = this.#session.value;
    if (!session || session.dragged) return null;
    this.#burst = null;
    this.#app.store.takeOver();
    return { id: ++this.#gestures, base: { acts: session.acts, fault: session.fault }, names: this.#names, isNew: false };
  }

  /**
   * Shows an edit in the session.
   * @param {Gesture} gesture
   * @param {Change} change
   * @param {Partial<Session>} more
   * @returns {boolean} false if the engine refused it
   */
  #show({ base }, change, more) {
    const session = this.#session.value;
    if (!session) return false;
    const edited = this.#tryEdit(base, change, (message) => this.#session.update({ message }));
    if (!edited) return false;
    const { acts, fault, stop, start } = edited;
    const isFirst = start !== null && session.before?.acts !== base.acts;
    const before = isFirst ? { ...base, preview: session.preview } : session.before;
    this.#session.update({ message: stop ?? "", ...more, acts: actsIn(acts), fault: fault ?? base.fault, before });
    return true;
  }

  /** @param {Gesture} gesture @param {Change} change @param {Partial<Session>} more @returns {Promise<void> | null} null if it is refused */
  #showAndSend(gesture, change, more) {
    // It counts as pending already, or the session would go back to the shown run, which lacks the edit.
    this.#pending += 1;
    const isShown = this.#show(gesture, change, more);
    this.#pending -= 1;
    // A command that is still waiting may make room for it.
    const sent = isShown || !this.#app.commands.isIdle ? this.#send(gesture, change) : null;
    return isShown ? sent : null;
  }

  /** @param {Gesture} gesture @param {Change} change */
  async #send(gesture, change) {
    const [run, horizon] = [this.#run, this.#session.value?.horizon ?? 0];
    this.#pending += 1;
    try {
      await this.#app.commands.send("edit", (controls) => this.#apply(controls, gesture, change, { run, horizon }), `fault edit ${gesture.id}`);
    } finally {
      this.#pending -= 1;
    }
    this.#followRun();
  }

  /** @param {Controls} controls @param {Gesture} gesture @param {Change} change @param {{ run: number | undefined, horizon: number }} of */
  async #apply({ store, revisions }, gesture, change, { run, horizon }) {
    const base = revisions.baseOf(gesture);
    // A new fault goes to whichever run is shown in its turn, as an action does.
    if (!base || (base.run !== run && !gesture.isNew) || !mayEdit(store.state)) return;
    const fault = gesture.isNew ? gesture.base.fault : this.#faultIn(base, gesture.names.get(base.id) ?? gesture.base.fault.acts[0]);
    // Even a gesture that changes nothing pauses, also after a Play that was still waiting.
    if (fault) store.takeOver();
    const refuse = (/** @type {string} */ message) => (gesture.isNew ? store.notices.notify(message, "warn") : this.#session.update({ message }));
    const edited = fault && this.#tryEdit({ acts: base.acts, fault }, change, refuse);
    if (!edited) return;
    // Only the edit of a selected fault has a horizon that covers the other faults.
    const isOfSelected = edited.fault !== null && !gesture.isNew;
    const ownHorizon = edited.fault ? firstHorizon(edited.fault) : 0;
    const seen = isOfSelected ? horizon : Math.max(base.live.tick, ownHorizon);
    if (!gesture.isNew) gesture.names.set(base.id, fault.acts[0]);
    await revisions.apply(gesture, { ...edited, acts: actsIn(edited.acts), horizon: seen });
    if (!edited.fault || edited.start === null) return;
    gesture.names.set(store.state.run.branch, edited.fault.acts[0]);
    this.#session.noteEdit(edited.fault);
  }

  #followWhenResting() {
    clearTimeout(this.#rest);
    if (this.#sendDrag && this.isCurrent && this.#session.replayMs < FOLLOW.replayMs) this.#rest = setTimeout(() => this.#sendDrag?.(), FOLLOW.restMs);
  }

  /** Ends the session with its card, and follows whatever else changes the run, such as Undo. */
  #followRun() {
    const { store } = this.#app;
    const { state } = store;
    const [session, branch] = [this.#session.value, branchOf(state)];
    if (!session) return this.#reopen();
    const isSelected = state.selection.target.kind === "edit" && state.route.panel === null;
    if ((!isSelected && session.dragged !== "add") || !branch || branch.run !== this.#run || !mayEdit(state)) return this.#close({ kind: "none" });
    if (this.#pending > 0 || session.dragged) return;
    if (branch.acts.join() !== session.acts.join()) {
      const fault = this.#faultIn(branch, this.#names.get(branch.id) ?? session.fault.acts[0]);
      this.#burst = null;
      if (fault) {
        this.#names.set(branch.id, fault.acts[0]);
        this.#session.update({ acts: branch.acts, fault, before: null, message: "" });
      } else {
        this.#close({ kind: "none" });
        this.#lostIn = branch.id;
      }
    } else if (state.run.shown.tick > session.horizon) {
      if (!state.playback.isPlaying) return this.#session.update({ horizon: state.run.shown.tick });
      // The run has played beyond what the session shows, so the fault's ordinary card takes over.
      const [part] = recordedParts(session.preview?.strip, session.fault);
      this.#close(part ? { ...faultEntry(part, state.run.shown.tick).inspected, branch: branch.id } : { kind: "none" });
    } else void this.#session.refresh();
  }

  /** Redo brings back the card of a fault that Undo took away, unless something else was selected since. */
  #reopen() {
    const { store } = this.#app;
    const { state } = store;
    const branch = branchOf(state);
    if (state.selection.target.kind !== "none" || state.selection.tool || branch?.run !== this.#run) this.#lostIn = null;
    const name = branch && this.#lostIn !== null && this.#lostIn !== branch.id && mayEdit(state) ? this.#names.get(branch.id) : undefined;
    const fault = branch && name ? this.#faultIn(branch, name) : null;
    if (!branch || !fault) return;
    this.#lostIn = null;
    store.batch(() => {
      this.#session.begin({ acts: branch.acts, fault });
      store.selection.select({ kind: "edit" });
    });
  }

  /** @param {Selection} next replaces the card, if that is still open */
  #close(next) {
    const { store } = this.#app;
    store.batch(() => {
      this.#session.end();
      if (store.state.selection.target.kind === "edit") store.selection.select(next);
    });
  }

  /** @param {Branch} branch @param {string} name @returns {FaultHandle | null} null unless it can be edited */
  #faultIn({ acts }, name) {
    const fault = this.#edit(acts, (editor) => editor.fault(name));
    return fault?.lock === null ? fault : null;
  }

  /** @param {Version} version @param {Change} change @param {(message: string) => void} [onRefusal] @returns {Edited | null} */
  #tryEdit({ acts, fault }, change, onRefusal) {
    try {
      return this.#edit(acts, (editor) => change(editor, fault));
    } catch (error) {
      if (error instanceof EngineTrap) throw error;
      onRefusal?.(messageOf(error));
      return null;
    }
  }

  /** @template T @param {string[]} acts of the shown run's cluster @param {(editor: RunEditor) => T} work */
  #edit(acts, work) {
    const link = linkOf({ .../** @type {Branch} */ (branchOf(this.#app.store.state)), acts }, null);
    return this.edits.edit(link, work);
  }
}
