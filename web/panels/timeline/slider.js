/** The slider named "Timeline", which is the whole-run bar or Overview's lanes. */

import { html } from "lit";
import { shownHistory } from "../../pure/analysis/history.js";
import { secondsText } from "../../pure/format.js";
import { comparePositions } from "../../pure/link.js";
import { historyOf } from "../../state/branches.js";
import { reachOf } from "../../state/scale.js";
import { liveOf } from "../../state/store.js";
import { stepTicks } from "../../state/what-happened/shown.js";

/** @import { App, State } from "../panel.js" */

/** @param {App} app @param {unknown} content */
export function slider(app, content) {
  const { shown } = app.store.state.run;
  const live = liveOf(app.store.state).tick;
  return html`<div class="slider" role="slider" tabindex="0" aria-label="Timeline"
    aria-valuemin="0" aria-valuemax=${live} aria-valuenow=${shown.tick}
    aria-valuetext="${secondsText(shown.tick)} of ${secondsText(live)}"
    @keydown=${(/** @type {KeyboardEvent} */ event) => seekByKey(app, event)}>${content}</div>`;
}

/** Never goes beyond what has been played or told. @param {App} app @param {number} tick */
export function scrubTo({ store, commands }, tick) {
  return commands.seek({ tick: Math.min(reachOf(store.state), Math.max(0, Math.round(tick))), step: 0 });
}

/** @param {Readonly<State>} state @returns {number[]} */
export function violationTicks({ run: { branches, branch, frame } }) {
  return historyOf(branches, branch, frame?.group).marks.flatMap(({ kind, tick }) => (kind === "violation" ? tick : []));
}

/** @param {Readonly<State>} state @returns {number[]} the steps of the open card, or else of What happened */
export function followedTicks(state) {
  const isInCard = (state.whatHappened.answer?.subject.question ?? "run") !== "run";
  const history = isInCard ? null : shownHistory(state);
  return history ? history.lines.map(({ tick }) => tick) : stepTicks(state);
}

/** @param {App} app @param {KeyboardEvent} event */
function seekByKey(app, event) {
  const far = Math.max(10, Math.round(liveOf(app.store.state).tick / 20));
  const steps = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1, PageDown: -far, PageUp: far };
  const step = { ...steps, Home: -Infinity, End: 0 }[event.key];
  if (event.shiftKey || step === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  if (event.key === "End") void app.commands.returnToLive();
  else if (!event.repeat || !app.commands.isRunning) void app.commands.send("step", (controls) => stepWithin(controls, step));
}

/** @param {import("../../state/run/commands.js").Controls} controls @param {number} ticks */
async function stepWithin({ store, moves }, ticks) {
  const live = liveOf(store.state);
  const { shown } = store.state.run;
  if (ticks > 0 && comparePositions(shown, live) >= 0) return;
  await moves.seek({ tick: Math.min(live.tick, Math.max(0, shown.tick + ticks)), step: 0 });
}
