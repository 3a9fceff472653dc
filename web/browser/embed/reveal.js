/** Takes a figure from its poster to playing. The poster stays until the figure is drawn, and time stands until it is seen. */

import { loadFonts } from "../fonts.js";
import { setHiddenByHost } from "../host.js";
import { onSeen, report } from "./parent.js";

/** @import { ViewName } from "../../pure/share/embed-views.js" */
/** @import { State, Store } from "../../state/store.js" */

/** Another font would wrap a sentence differently, but is better than a longer wait. */
const FONT_WAIT_MS = 1000;

export class Reveal {
  /** What playback waits for. @type {Set<"drawing" | "reader" | "host">} */
  #holds = new Set();

  get isDrawing() {
    return this.#holds.has("drawing");
  }

  /** @param {"drawing" | "reader" | "host"} reason @param {boolean} isHeld */
  hold(reason, isHeld) {
    if (isHeld) this.#holds.add(reason);
    else this.#holds.delete(reason);
    setHiddenByHost(this.#holds.size > 0);
  }

  /** Call it before the figure's run opens. */
  begin() {
    this.hold("drawing", true);
    this.hold("reader", true);
    const release = () => this.hold("reader", false);
    onSeen(document.documentElement, release);
    addEventListener("pointerdown", release, { once: true });
  }

  /** Call it when the run is open at its first tick. @param {Store} store @param {() => ViewName[]} views */
  async finish(store, views) {
    await Promise.race([loadFonts(), new Promise((resolve) => setTimeout(resolve, FONT_WAIT_MS))]);
    const isWorking = () => views().some((view) => awaitsJob(view, store.state));
    // A drawing is measured in its first frame, and may then ask for more.
    for (let quietFrames = 0; quietFrames < 2;) {
      await new Promise(requestAnimationFrame);
      quietFrames = isWorking() || hasBusyPart(document) ? 0 : quietFrames + 1;
    }
    this.hold("drawing", false);
    report({ type: "drawn" });
  }
}

/** The poster of a search or an experiment shows its final result. @param {ViewName} view @param {Readonly<State>} state */
function awaitsJob(view, { jobs, playback, notices }) {
  if (!playback.figure || notices.broken) return false;
  if (view === "crashes") return jobs.crashes?.isRunning;
  if (view === "bug") return jobs.plantedSweep?.isRunning;
  return view === "experiment" && jobs.experiment && !jobs.experimentError && (jobs.experimentState?.isRunning ?? true);
}

/** @param {Document | ShadowRoot} root @returns {boolean} */
function hasBusyPart(root) {
  const elements = [...root.querySelectorAll(":not(svg *)")];
  return elements.some(({ ariaBusy, shadowRoot }) => ariaBusy === "true" || (shadowRoot && hasBusyPart(shadowRoot)));
}
