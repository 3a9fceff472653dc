/** The controllers of an app's background jobs. The caller imports the class, so that a first visit downloads none of them. */

/** @import { Store } from "../store.js" */

export class Jobs {
  #store;
  #controllers = new Map();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * @template T
   * @param {new (store: Store, jobs: Jobs) => T} Controller
   * @returns {T} this app's only instance, which is created on first use
   */
  get(Controller) {
    if (!this.#controllers.has(Controller)) this.#controllers.set(Controller, new Controller(this.#store, this));
    return this.#controllers.get(Controller);
  }
}
