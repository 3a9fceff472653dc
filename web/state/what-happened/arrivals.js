/** Decides whether a run that has been opened is a shared one, which opens with What happened. */

import { valueIn } from "../../pure/link.js";
import { branchOf, liveOf, openCard } from "../store.js";
import { isShared, runLink, toldUntil } from "./shown.js";

/** @import { Frame } from "../../pure/types.js" */
/** @import { State, Store } from "../store.js" */

/** A run without random faults has these rates too. */
const RECOVERY_RATES = ["restart_per_million", "unpartition_per_million"];

/** @param {Frame} frame */
function hasRandomFaults({ faults, had_random_faults: hadSome }) {
  const rates = Object.entries(faults).filter(([key]) => key.endsWith("_per_million") && !RECOVERY_RATES.includes(key));
  return hadSome || faults.profile !== "none" || rates.some(([, rate]) => Number(rate) > 0);
}

/**
 * A plain seed has nothing to tell, and a story tells itself.
 * @param {Readonly<State>} state
 * @param {boolean} isVouchedFor whether a sender has said that there is something
 */
function hasSomethingToTell(state, isVouchedFor) {
  const branch = branchOf(state);
  const { frame } = state.run;
  if (!branch || !frame || branch.telling) return false;
  const hasActions = branch.acts.length > 0 || ["do", "story"].some((key) => valueIn(branch.cluster, key) !== null);
  // The frame has only the violations before the playhead.
  const hasViolation = frame.violations.length > 0 || branch.marks.some(({ kind }) => kind === "violation");
  return isVouchedFor || hasActions || hasRandomFaults(frame) || hasViolation;
}

/**
 * @param {Readonly<State>} state
 * @param {number} start the tick at which a URL of the shown run opens
 * @param {string} note that URL's
 * @returns {number} the tick up to which it must have the run told; 0 if `start` says enough
 */
export function untilToShare(state, start, note) {
  const until = toldUntil(state);
  return until > start && hasSomethingToTell(state, note !== "" || isShared(state)) ? until : 0;
}

/** An object that changes when a card is opened, even the same one again. @param {Readonly<State>} state */
const cardOf = ({ route, selection }) => (route.panel === null ? selection.target : route);

/** Call this once the page's URL has opened its card, if any. @param {Store} store */
export function keepBesideCard({ state, whatHappened }) {
  if (openCard(state) !== null) whatHappened.set({ givenCard: cardOf(state) });
}

/** @param {Readonly<State>} state @returns {boolean} whether the open card must not cover What happened */
export const isCardGiven = (state) => state.whatHappened.isOpen && state.whatHappened.givenCard === cardOf(state);

export class Arrivals {
  #store;
  /** The shared runs so far, with the ends of their accounts, since Back may return to one. @type {Map<string, number>} */
  #links = new Map();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @param {boolean} isNew false if the visitor has returned to a run, which may be their own
   * @param {number} until the end of the sender's account; 0 if the URL has none
   */
  opened(isNew, until) {
    const { state, whatHappened } = this.#store;
    const link = runLink(state);
    const sharedUntil = until || (isNew ? 0 : (this.#links.get(link) ?? 0));
    // Somebody else may have played the visitor's own run further.
    const isReceived = isNew || this.#links.has(link) || until > liveOf(state).tick;
    const isOpen = isReceived && hasSomethingToTell(state, sharedUntil > 0 || state.senderNote !== "");
    if (isOpen) this.#links.set(link, sharedUntil);
    whatHappened.set({ sharedLink: isOpen ? link : null, sharedUntil, isOpen, givenCard: null });
  }
}
