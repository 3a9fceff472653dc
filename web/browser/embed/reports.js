/** Sends the `status` and `state` messages of a running embed to the host page. */

import { TICK_MS } from "../../pure/format.js";
import { failureListeners } from "../../pure/on-demand.js";
import { branchOf } from "../../state/store.js";
import { shownPrimary } from "./act.js";
import { NOT_LOADED, report } from "./parent.js";

/** @typedef {import("../../state/parts.js").App} App */

/** While playing, the tick is reported at this interval. Other changes are reported at once. */
const STATUS_MS = 250;
/** The link is reported once the run has been paused for this long. */
const STATE_MS = 400;

/**
 * @param {App} app
 * @param {() => boolean} isDrawing whether the element must keep its poster until a `drawn` message
 * @returns {() => void} stops reporting
 */
export function reportStatus({ store, now }, isDrawing) {
  let known = "";
  let tick = -1;
  let sentAt = 0;
  let timer = 0;
  const send = () => {
    const { phase, shown, frame, earlier, trap, branch } = store.state.run;
    const { isPlaying } = store.state.playback;
    const { caption } = store.state.story;
    clearTimeout(timer);
    if (earlier) known = "";
    if (phase !== "ready" || earlier) return;
    const told = caption?.told;
    const status = {
      isRunning: true,
      isPlaying,
      step: told?.number ?? null,
      steps: told?.count ?? 0,
      title: caption?.title ?? "",
      isViolated: (frame?.violations.length ?? 0) > 0,
      primary: shownPrimary(frame),
      view: frame?.view.count ?? 0,
    };
    const current = JSON.stringify([status, branch]);
    const isDue = shown.tick !== tick && (!isPlaying || performance.now() - sentAt > STATUS_MS);
    if (current === known && !isDue) {
      // Playback may halt at this tick with no further change, as on a hidden slide.
      if (shown.tick !== tick) timer = setTimeout(send, STATUS_MS);
      return;
    }
    const totals = now.clientTotals();
    // The engine cannot be read during a seek, whose arrival changes the store.
    if (!totals && !trap) return;
    const clients = { acknowledged: totals?.writes ?? null, lost: totals?.lost_ops ?? null, latency: totals?.latency ? totals.latency * TICK_MS : null };
    known = current;
    tick = shown.tick;
    sentAt = performance.now();
    report({ type: "status", status: { ...status, ...clients, tick }, link: trap ? null : now.link(), isDrawing: isDrawing() });
  };
  const stop = store.subscribe(send);
  return () => {
    clearTimeout(timer);
    stop();
  };
}

/**
 * @param {App} app
 * @returns {() => void} stops reporting
 */
export function reportState({ store, now }) {
  let timer = 0;
  let known = "";
  const send = () => {
    const { isPlaying } = store.state.playback;
    const { trap, earlier } = store.state.run;
    if (earlier) known = "";
    if (isPlaying || trap || earlier || now.isBusy || branchOf(store.state) === null) return;
    const link = now.link();
    if (link !== known) report({ type: "state", link });
    known = link;
  };
  const stop = store.subscribe(({ playback: { isPlaying } }) => {
    clearTimeout(timer);
    if (!isPlaying) timer = setTimeout(send, STATE_MS);
  });
  return () => {
    stop();
    clearTimeout(timer);
  };
}

/** @param {Readonly<import("../../state/store.js").State>} state @returns {string} why the embed does not show what its author asked for */
export function failureOf({ run: { phase, failure }, notices: { broken }, playback: { figure } }) {
  if (phase === "failed") return `The simulator could not start. ${failure}`;
  if (broken) return `The run cannot be opened. ${broken.text}`;
  return figure?.error ? `This figure’s ${figure.error}.` : "";
}

/** @param {Readonly<import("../../state/store.js").State>} state @returns {boolean} whether the failure is no mistake of the author's, so the poster is right */
export const lacksDownload = ({ run, notices }) => run.phase === "failed" || Boolean(notices.broken?.retry);

/** @param {App} app @param {() => boolean} isDrawing whether a figure still waits for its views */
export function reportFailures({ store }, isDrawing) {
  let known = "";
  store.subscribe((state) => {
    const reason = failureOf(state);
    if (reason !== "" && reason !== known) {
      const isDownload = lacksDownload(state);
      report({ type: "failed", reason, isDownload });
      if (isDownload) dispatchEvent(new CustomEvent(NOT_LOADED, { detail: reason }));
    }
    known = reason;
  });
  const reportView = (/** @type {string} */ reason) => {
    if (!isDrawing()) return;
    // A view shows its error again on every render.
    failureListeners.delete(reportView);
    report({ type: "failed", reason, isDownload: true });
  };
  failureListeners.add(reportView);
}
