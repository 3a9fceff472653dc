/**
 * A figure in somebody's page: shows the run of its own address, which it never writes; does what the page around it asks, and
 * tells it where the run stands. Time stands still where nobody sees it. Must never take the page's focus or scroll, and never
 * fetch what a message names.
 */

import { mergeLink } from "../pure/link.js";
import { readCommand, written } from "../pure/messages.js";
import { branchOf } from "../state/store.js";
import { ArchivedEmbed, FIRST_EMBED_EPOCH } from "./archived.js";

/** @typedef {import("../state/parts.js").App} App */
/** @typedef {import("../pure/messages.js").Command} Command */
/** @typedef {{ type: "load", run: string, at: number }} Opening at: the tick of the moment that is shown first, where the run is a text, which names none */

/** Whether this page is a figure in another one. */
export const isEmbed = document.documentElement.hasAttribute("data-embed");

/** exactReplay: the original link of a run whose own build cannot be embedded. */
export const embedState = { exactReplay: "" };

/** While time runs, where it is is told this seldom; what changes beside it, at once. */
const TELL_MS = 250;
/** A run has a new link at every tick: it is told once time has stood still for so long. */
const REST_MS = 400;

/**
 * @param {App} app
 * @returns {() => void} lets go of it
 */
export function followHost(app) {
  const { store, audience } = app;
  /** What is still to be done, one after the other. @type {(Command | Opening)[]} */
  const wanted = [];
  let isAtWork = false;
  /** Whether a run was just opened, and nobody has done anything in it. */
  let isFresh = true;
  /** Whether the page leads from card to card: then none goes on by itself. */
  let isLed = false;
  let at = Number(new URLSearchParams(location.search).get("at"));

  /** @type {ArchivedEmbed | null} */
  let archived = null;

  const followEpoch = async () => {
    const { earlier, theme } = store.state;
    if (!earlier?.address) return;
    if (earlier.epoch < FIRST_EMBED_EPOCH) {
      embedState.exactReplay = earlier.link;
      await app.opener.open(mergeLink(earlier.link, { epoch: null, hash: null }), { isCalm: true });
      return;
    }
    const query = new URLSearchParams(location.search);
    query.delete("autoplay");
    query.set("theme", theme);
    archived = new ArchivedEmbed(earlier.address, earlier.link, query, tell);
  };
  const work = async () => {
    if (isAtWork) return;
    isAtWork = true;
    for (let next = wanted.shift(); next; next = wanted.shift()) {
      if (next.type !== "theme") isLed = next.type === "step";
      if (next.type === "load") {
        archived?.close();
        archived = null;
        embedState.exactReplay = "";
      }
      archived?.send(next);
      if (!archived || next.type === "theme") await obey(app, next, isFresh);
      if (next.type === "load") await followEpoch();
      isFresh = next.type === "load" || (isFresh && next.type === "theme");
    }
    isAtWork = false;
  };
  const hear = (/** @type {MessageEvent} */ { source, data }) => {
    const command = source === window.parent ? readCommand(data) : null;
    if (command === null) return;
    // Of many places that somebody scrolls past, only the last one is gone to.
    if (wanted.at(-1)?.type === command.type) wanted.pop();
    wanted.push(command);
    void work();
  };
  const open = () => {
    wanted.splice(0, wanted.length, { type: "load", run: runOfAddress(), at });
    at = 0;
    void work();
  };
  window.addEventListener("message", hear);
  window.addEventListener("hashchange", open);
  const hold = (/** @type {import("../state/store.js").State} */ { caption }) => {
    if (isLed && (caption?.told?.restMs ?? null) !== null) queueMicrotask(() => audience.touch());
  };
  const stops = [store.subscribe(uncover), store.subscribe(hold), tellStatus(app), tellLink(app)];
  open();
  return () => {
    window.removeEventListener("message", hear);
    window.removeEventListener("hashchange", open);
    for (const stop of stops) stop();
  };
}

/** @returns {string} a link, or the text of a story */
function runOfAddress() {
  const run = location.hash.slice(1);
  try {
    return decodeURIComponent(run);
  } catch {
    return run;
  }
}

/**
 * @param {App} app
 * @param {Command | Opening} command
 * @param {boolean} isFresh
 */
async function obey({ store, opener, time, audience }, command, isFresh) {
  const { caption, isPlaying } = store.state;
  const isHolding = caption?.step === "card" || caption?.step === "end";
  switch (command.type) {
    case "play":
      // The first card of a story is there to be read.
      if (!isHolding) store.play();
      else if (!isFresh) await audience.goOn();
      return;
    case "pause":
      audience.touch();
      if (isPlaying) time.togglePlay();
      return;
    case "seek":
      return time.seek({ tick: command.tick, step: 0 });
    case "step":
      if (caption === null) return time.stepEvent();
      // The next card is played to, so that one sees how it comes about.
      if (command.to === null || (isHolding && command.to === (caption.told?.number ?? 0) + 1)) return audience.goOn();
      return audience.showCard(command.to);
    case "load":
      await opener.open(command.run, { isCalm: true, isGiven: command.run !== "" });
      if ("at" in command && command.at > 0 && !store.state.earlier) await time.seek({ tick: command.at, step: 0 });
      return;
    case "theme":
      store.setTheme(command.theme === "auto" ? "system" : command.theme);
  }
}

/** The picture that stood there until now goes once the run can be seen. @param {import("../state/store.js").State} state */
function uncover({ phase, earlier }) {
  if (phase !== "loading" || earlier) requestAnimationFrame(() => requestAnimationFrame(() => document.querySelector("#still")?.remove()));
}

/** @param {import("../pure/messages.js").Report} report */
function tell(report) {
  if (window.parent !== window) window.parent.postMessage(written(report), "*");
}

/**
 * @param {App} app
 * @returns {() => void} ends it
 */
function tellStatus({ store }) {
  let known = "";
  let tick = -1;
  let toldAt = 0;
  return store.subscribe(({ phase, isPlaying, shown, caption, frame, earlier }) => {
    if (phase !== "ready" || earlier) return;
    const told = caption?.told;
    const status = { isRunning: true, isPlaying, step: told?.number ?? null, steps: told?.count ?? 0, title: caption?.title ?? "", isViolated: (frame?.violations.length ?? 0) > 0 };
    const now = JSON.stringify(status);
    const isDue = shown.tick !== tick && (!isPlaying || performance.now() - toldAt > TELL_MS);
    if (now === known && !isDue) return;
    known = now;
    tick = shown.tick;
    toldAt = performance.now();
    tell({ type: "status", status: { ...status, tick } });
  });
}

/**
 * @param {App} app
 * @returns {() => void} ends it
 */
function tellLink({ store, now }) {
  let timer = 0;
  let known = "";
  const say = () => {
    const { isPlaying, trap } = store.state;
    if (isPlaying || trap || store.state.earlier || now.isBusy || branchOf(store.state) === null) return;
    const link = now.link();
    if (link !== known) tell({ type: "state", link });
    known = link;
  };
  const stop = store.subscribe(({ isPlaying }) => {
    clearTimeout(timer);
    if (!isPlaying) timer = setTimeout(say, REST_MS);
  });
  return () => {
    stop();
    clearTimeout(timer);
  };
}

/**
 * @returns {() => boolean} whether anybody can see this page now
 */
export function followSight() {
  let isSeen = true;
  if (isEmbed) new IntersectionObserver((entries) => (isSeen = entries.at(-1)?.isIntersecting ?? true)).observe(document.documentElement);
  return () => isSeen;
}
