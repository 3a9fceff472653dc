/** The page's keyboard shortcuts. A field keeps its letters, and a control that the keyboard focused keeps Space. */

import { closeByKey } from "../state/navigation/layers.js";
import { cardExercise } from "../state/story/exercise.js";
import { SCREENS } from "../pure/routes.js";
import { restOf, sidesAct } from "../pure/acts.js";
import { isValidSplit } from "../pure/faults.js";
import { PACES } from "../pure/format.js";
import { keyOf, undoCommandOf } from "../pure/keyboard.js";
import { paceIndex } from "../pure/speed.js";
import { hasPower } from "../pure/replica-state.js";
import { actOrAdvance } from "../state/story/moves.js";
import { pauseAfterClicks } from "./space-key.js";

const SECOND_TICKS = 100;
/** What may be held down to go on and on; all else is done once. */
const REPEATED = new Set(["ArrowLeft", "ArrowRight", ",", ".", "[", "]"]);

/** @typedef {import("../state/parts.js").App} App */

/**
 * @param {App} app
 * @returns {() => void} lets go of the keyboard
 */
export function listenToKeys(app) {
  const { store } = app;
  const listener = (/** @type {KeyboardEvent} */ event) => {
    if (!showsRun(store.state)) return;
    const key = keyOf(event);
    // A rule's editor hides the run, so a key would change it unseen.
    if (cardExercise(store.state) && key !== "?" && key !== "Escape") return;
    if (undoByKey(event, app)) return;
    if (key === null || store.state.route.dialog !== null || event.defaultPrevented) return;
    if (!store.state.preferences.hasKeys && key !== "?") return;
    if (isTaken(event)) return;
    if (press(key, event, app)) event.preventDefault();
  };
  window.addEventListener("keydown", listener);
  const isSpaceShortcut = () => {
    const { state } = store;
    return showsRun(state) && !cardExercise(state) && state.route.dialog === null && state.preferences.hasKeys;
  };
  const stopSpace = pauseAfterClicks(isSpaceShortcut, () => app.commands.togglePlay());
  return () => {
    window.removeEventListener("keydown", listener);
    stopSpace();
  };
}

/** @param {App["store"]["state"]} state */
const showsRun = ({ run, route }) => run.phase === "ready" && !run.earlier && SCREENS[route.screen].hasRun;

/** A text field keeps its own undo. @param {KeyboardEvent} event @param {App} app @returns {boolean} whether the key was Undo or Redo */
function undoByKey(event, { store, commands }) {
  const command = undoCommandOf(event);
  const [target] = event.composedPath();
  const isTyping = target instanceof Element && target.matches(":read-write");
  if (!command || isTyping || event.defaultPrevented || store.state.route.dialog !== null) return false;
  event.preventDefault();
  if (!event.repeat) void (command === "redo" ? commands.redo() : commands.undo());
  return true;
}

/**
 * @param {KeyboardEvent} event
 * @returns {boolean} the focused element has its own use for the key
 */
function isTaken(event) {
  const target = event.composedPath()[0];
  if (!(target instanceof Element)) return false;
  if (target.matches("input:not([type=checkbox],[type=file]), textarea, select")) return true;
  const isPress = event.key === " " || event.key === "Enter";
  return isPress && target.closest("button, a, summary, label, input, [role=button]") !== null;
}

/**
 * @param {string} key
 * @param {KeyboardEvent} event
 * @param {App} app
 * @returns {boolean} whether the key is ours
 */
function press(key, { shiftKey, repeat }, app) {
  const { store, commands, tools } = app;
  const count = store.state.run.frame?.replica_count ?? 0;
  const replica = /^[1-9]$/.test(key) && Number(key) <= count ? Number(key) - 1 : null;
  /** @type {Record<string, () => unknown>} */
  const table = {
    " ": () => commands.togglePlay(),
    ArrowRight: () => (shiftKey ? commands.stepTicks(SECOND_TICKS) : commands.stepEvent()),
    ArrowLeft: () => (shiftKey ? commands.stepTicks(-SECOND_TICKS) : commands.stepEventBack()),
    Home: () => commands.seek({ tick: 0, step: 0 }),
    End: () => commands.returnToLive(),
    ",": () => changePace(app, -1),
    ".": () => changePace(app, 1),
    "[": () => changePace(app, -1),
    "]": () => changePace(app, 1),
    l: () => commands.returnToLive(),
    c: () => stopOrRestart(app, "crash", hasPower),
    k: () => stopOrRestart(app, "kill", ({ up }) => up),
    p: () => partition(app),
    g: () => tools.toggle("clog"),
    w: () => app.audience.write(),
    f: () => store.route.setPresenting(true),
    x: () => cut(app),
    h: () => tools.heal(),
    "?": () => store.route.showDialog("keys"),
    Escape: () => closeByKey(store),
  };
  const work = replica === null ? table[key] : () => tools.pickNode(String(replica), shiftKey);
  if (!work) return false;
  // A key that is held down must not pile up steps, which would go on after its release.
  if (!repeat || (REPEATED.has(key) && !(key.startsWith("Arrow") && commands.isRunning))) work();
  return true;
}

/**
 * @param {App} app
 * @param {number} by
 */
function changePace({ store }, by) {
  const index = paceIndex(store.state.playback.pace);
  const pace = PACES[Math.min(PACES.length - 1, Math.max(0, index + by))];
  if (pace !== undefined) store.playback.setPace(pace);
}

/**
 * @param {App} app
 * @param {"crash" | "kill"} verb
 * @param {(replica: import("../pure/types.js").Replica) => boolean} canStop
 */
async function stopOrRestart({ store, commands, tools }, verb, canStop) {
  const { target: selection } = store.state.selection;
  if (selection.kind === "none") tools.toggle(verb);
  if (selection.kind !== "replicas") return;
  await commands.send("edit", async (controls) => {
    const selected = store.state.run.frame?.replicas.filter(({ id }) => selection.ids.includes(id)) ?? [];
    for (const replica of selected) await actOrAdvance(controls, [`${canStop(replica) ? verb : "restart"}.${replica.id}`]);
  });
}

/** Opens the partition builder, or applies its draft. @param {App} app */
function partition({ store, tools }) {
  const { tool } = store.state.selection;
  if (tool?.kind === "partition" && isValidSplit(tool.draft)) tools.partition(tool.draft);
  else tools.toggle("partition");
}

/**
 * @param {App} app
 */
function cut({ store, commands }) {
  const { target: selection } = store.state.selection;
  const { frame } = store.state.run;
  if (!frame) return;
  if (selection.kind === "wire" && !selection.a.startsWith("c")) void commands.act(`cut.${selection.a}-${selection.b}`);
  if (selection.kind !== "replicas") return;
  const rest = restOf(selection.ids, frame.replica_count);
  if (rest.length > 0) void commands.act(sidesAct("cut", selection.ids, rest));
}
