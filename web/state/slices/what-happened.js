/** What happened in the shown run: the engine's latest answer, whether its tab is open, and the progress of Watch. */

import { Slice } from "./slice.js";

/** @import { NarratedStep, WhatHappened } from "../../pure/types.js" */

/**
 * @typedef {object} Subject
 * @property {string} question `run`, an invariant's code, `loss`, `write.ID` or `outage.TICK`
 * @property {number} group the id of an outage's group
 */

/**
 * @typedef {object} Answer
 * @property {Subject} subject
 * @property {string} link of the run that was replayed
 * @property {number | null} openTick the last tick of that run, if more actions could still join it
 * @property {WhatHappened | null} result null if the replay failed
 * @property {string} error why it failed
 */

/**
 * @typedef {object} WhatHappenedState
 * @property {boolean} isOpen whether free play shows it in place of Try this, or on a small screen in place of the
 *   controls
 * @property {string | null} sharedLink the run that came in a URL, without its position. Only this run is told beyond
 *   what has been played
 * @property {number} sharedUntil the tick up to which its sender's account went, if that URL says so; else 0
 * @property {object | null} givenCard identifies the card that this URL has opened
 * @property {Answer | null} answer for the subject on screen. After a change of the run, it stays until the next one
 * @property {{ steps: NarratedStep[], index: number, link: string } | null} watch the step that Watch plays or rests at
 */

/** @extends {Slice<WhatHappenedState>} */
export class WhatHappenedSlice extends Slice {
  /** @param {() => void} onChange */
  constructor(onChange) {
    super({ isOpen: false, sharedLink: null, sharedUntil: 0, givenCard: null, answer: null, watch: null }, onChange);
  }

  /** @param {boolean} isOpen */
  setOpen(isOpen) {
    if (isOpen !== this.value.isOpen) this.set({ isOpen });
  }
}
