/** Decides whether a run that has been opened is a shared one, which opens with What happened. */

import { valueIn } from "../../pure/link.js";
import { branchOf, openCard } from "../store.js";
import { runLink } from "./shown.js";

/** @import { Frame } from "../../pure/types.js" */
/** @import { State, Store } from "../store.js" */

/** A run without random faults has these rates too. */
const RECOVERY_RATES = ["restart_per_million", "unpartition_per_million"];

/** @param {Frame} frame */
function hasRandomFaults({ faults, had_random_faults: hadSome }) {
  const rates = Object.entries(faults).filter(([key]) => key.endsWith("_per_million") && !RECOVERY_RATES.includes(key));
  return hadSome || faults.profile !== "none" || rates.some(([, rate]) => Number(rate) > 0);
}

/** A plain seed has nothing to tell, and a story tells itself. @param {Readonly<State>} state */
function hasSomethingToTell(state) {
  const branch = branchOf(state);
  const { frame } = state.run;
  if (!branch || !frame || branch.telling) return false;
  const hasActions = branch.acts.length > 0 || ["do", "story"].some((key) => valueIn(branch.cluster, key) !== null);
  return hasActions || hasRandomFaults(frame) || frame.violations.length > 0 || state.senderNote !== "";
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
  /** The shared runs so far, since Back may return to one. @type {Set<string>} */
  #links = new Set();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /** @param {boolean} isNew false if the visitor has returned to a run, which may be their own */
  opened(isNew) {
    const { state, whatHappened } = this.#store;
    const link = runLink(state);
    const isShared = (isNew || this.#links.has(link)) && hasSomethingToTell(state);
    if (isShared) this.#links.add(link);
    whatHappened.set({ sharedLink: isShared ? link : null, isOpen: isShared, givenCard: null });
  }
}
