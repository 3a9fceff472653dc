/** Follows the picture that the current card shows in the cluster's place, for the page and for Share. */

import { planCardPicture } from "../../pure/story/card-picture.js";
import { linkOf } from "../branches.js";
import { messageOf } from "../errors.js";
import { branchOf } from "../store.js";
import { CardPictures } from "./card-pictures.js";

/** @import { CardPicture, Plan } from "../../pure/story/card-picture.js" */
/** @import { App } from "../parts.js" */

export class ShownPicture {
  #onChange;
  /** @type {CardPictures | null} */
  #pictures = null;
  /** @type {CardPicture | null} */
  #latest = null;
  /** What it was read for. @type {unknown[]} */
  #inputs = [];
  #wasAtCard = false;
  #isReading = false;

  /** @param {() => void} onChange called when `of` should be called again */
  constructor(onChange) {
    this.#onChange = onChange;
  }

  get isReading() {
    return this.#isReading;
  }

  /** @param {App} app always the same @returns {CardPicture | null} the last one, while the next is being read */
  of(app) {
    const { state } = app.store;
    const { caption } = state.story;
    const branch = branchOf(state);
    if (!caption || !branch || this.#isReading) return this.#latest;
    const moment = { link: linkOf(branch, null), card: caption.told.number, tick: state.run.shown.tick };
    const inputs = [branch.telling, ...Object.values(moment)];
    const isAtCard = caption.step !== "way";
    // A card's poll stays in view until the run leaves its tick.
    const isSame = inputs.every((input, index) => input === this.#inputs[index]);
    if (isSame && (this.#wasAtCard || !isAtCard)) return this.#latest;
    [this.#inputs, this.#wasAtCard] = [inputs, isAtCard];
    const plan = planCardPicture(branch.telling, { ...moment, isAtCard });
    if (plan) void this.#read(app, plan);
    return this.#latest;
  }

  /** @param {App} app @param {Plan} plan */
  async #read({ store, copies }, plan) {
    this.#pictures ??= new CardPictures(copies.open);
    this.#isReading = true;
    try {
      this.#latest = await this.#pictures.read(plan, () => true);
    } catch (error) {
      this.#latest = null;
      store.notices.notify(`Cannot draw this card: ${messageOf(error)}`, "warn");
    }
    this.#isReading = false;
    this.#onChange();
  }
}
