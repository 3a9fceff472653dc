/** Performs the actions that the host page sends. A refusal is for the host, whose script it concerns. */

import { actsUpTo, mergeLink, tickOf } from "../../pure/link.js";
import { sizeRefusal } from "../../pure/share/link-size.js";
import { Engine } from "../../sim/engine.js";
import { messageOf } from "../../state/errors.js";
import { branchOf } from "../../state/store.js";
import { act } from "../../state/story/moves.js";

/** @param {import("../../pure/types.js").Frame | null} frame @returns {number | null} the primary of the shown group */
export const shownPrimary = (frame) => frame?.groups.find(({ name }) => name === frame.group)?.primary ?? null;

/**
 * @param {import("../../state/run/commands.js").Controls} controls
 * @param {string} script actions, each of which may begin with a tick (`300.`) or a delay after the one before (`a50.`)
 * @returns {Promise<string>} why none of them was applied, or else an empty string
 */
export async function actForHost(controls, script) {
  const { store, actions } = controls;
  const { frame, shown } = store.state.run;
  const { isPlaying } = store.state.playback;
  const branch = branchOf(store.state);
  if (!branch) return "No run is open.";
  const [primary, next] = [shownPrimary(frame), shown.tick + 1];
  const past = actsUpTo(branch.acts, shown.tick);
  const timed = [];
  let tick = next;
  for (const text of script.match(/[^\s_]+/g) ?? []) {
    const [, delay, at, given = ""] = /^(?:a(\d+)\.|(\d+)\.)?(.*)/.exec(text) ?? [];
    const action = given.startsWith("send.") ? given : given.replace(/(?<=\.|\dto|\d-)primary(?=$|[.-]|to)/g, String(primary));
    tick = at ? Number(at) : tick + Number(delay ?? 0);
    if (action !== given && primary === null) return "No replica is primary now.";
    if (action.startsWith("when-")) return "Only a story can wait for a condition. Use a tick, or a delay such as a50.";
    if (tick < next) return `Tick ${tick} has passed.`;
    // A slider sends the same value many times, and each action lengthens the link.
    const isRepeat = timed.length === 0 && /^(set|load)\./.test(action) && past.at(-1)?.replace(/^\d+\./, "") === action;
    if (!isRepeat) timed.push({ tick, action });
  }
  const acts = [...branch.acts, ...timed.map((it) => `${it.tick}.${it.action}`)].sort((a, b) => tickOf(a) - tickOf(b));
  const link = mergeLink(branch.cluster, { act: acts.join("_") || null });
  if (timed.every((it) => it.tick === next)) {
    const untimed = timed.map(({ action }) => action);
    return act(controls, untimed, { finishesTick: true });
  }
  const refusal = sizeRefusal(link);
  if (refusal) return refusal;
  try {
    (await Engine.make()).read(link);
  } catch (error) {
    return messageOf(error);
  }
  await actions.continueWith({ parent: branch.id, at: shown, acts, name: script }, { tick: next, step: 0 });
  if (isPlaying) store.playback.play();
  return "";
}
