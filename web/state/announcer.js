/** Announces the status line to screen readers when the shown group's situation changes, and stays silent about its passing details. */

import { statusLine } from "../pure/stage/status-line.js";

/** A situation is announced once it has lasted this long, so that scrubbing and fast playback are quiet. */
const SETTLE_MS = 1000;

/** @param {import("./store.js").Store} store */
export function announceStatus(store) {
  let situation = "";
  let announced = "";
  let timer = 0;
  const announce = () => {
    const { frame } = store.state.run;
    const { caption } = store.state.story;
    const line = frame && statusLine(frame, { caption });
    // The alarm announces violations.
    if (!line || line.tone === "violated" || situation === announced) return;
    announced = situation;
    store.notices.say(`${line.loss} ${line.text}`.trim());
  };
  store.subscribe(({ run: { frame } }) => {
    if (!frame) return;
    const { phase, cause, view, context } = frame.diagnosis;
    // The phases of a view change are one situation, and a client that retries is none.
    const isServing = cause === null || cause === "client-at-backup" || cause === "no-reply";
    const current = [frame.group, context, frame.membership.roles, frame.lost_ops, isServing ? view : phase === "no-quorum"].join();
    if (current === situation) return;
    situation = current;
    clearTimeout(timer);
    timer = Number(setTimeout(announce, SETTLE_MS));
  });
}
