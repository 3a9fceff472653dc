/** The visitor's choices that hold for every run. */

import { Slice } from "./slice.js";

/** @typedef {"system" | "light" | "dark"} Theme */

/**
 * @typedef {object} PreferencesState
 * @property {Theme} theme
 * @property {boolean} hasKeys
 * @property {boolean} isCalm reduced motion: nothing plays by itself
 * @property {boolean} allowsEditing false in an embed that limits the tools
 * @property {boolean} isWide the window has room for a column beside the run
 */

/** @returns {PreferencesState} */
const initial = () => ({ theme: "system", hasKeys: true, isCalm: false, isWide: true, allowsEditing: true });

/** @extends {Slice<PreferencesState>} */
export class PreferencesSlice extends Slice {
  /** @param {() => void} onChange */
  constructor(onChange) {
    super(initial(), onChange);
  }

  /** @param {Theme} theme */
  setTheme(theme) {
    this.set({ theme });
  }

  /** @param {boolean} isCalm */
  setCalm(isCalm) {
    this.set({ isCalm });
  }

  /** @param {boolean} isWide */
  setWide(isWide) {
    this.set({ isWide });
  }

  /** @param {boolean} allowsEditing */
  allowEditing(allowsEditing) {
    this.set({ allowsEditing });
  }

  /** @param {boolean} hasKeys */
  setKeys(hasKeys) {
    this.set({ hasKeys });
  }
}
