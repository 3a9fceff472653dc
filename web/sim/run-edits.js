/** The engine's edits of a run, in an instance of their own that simulates nothing. */

import { Engine, EngineTrap } from "./engine.js";

/** @import { RunEditor } from "../pure/types.js" */
/** @import { Glue } from "./engine.js" */

/** Each method throws the engine's message if its input is invalid. */
export class RunEdits {
  /** It trapped, and must not be called again. */
  isDead = false;

  #engine;

  /** @param {Engine} engine */
  constructor(engine) {
    this.#engine = engine;
  }

  static async make() {
    return new RunEdits(await Engine.make());
  }

  /** @template T @param {string} link @param {(editor: RunEditor) => T} work */
  edit(link, work) {
    const editor = this.#use((glue) => new glue.RunEditor(link));
    try {
      return this.#use(() => work(editor));
    } finally {
      if (!this.isDead) editor.free();
    }
  }

  /** @param {string} field its label @param {string} text @returns {number} ticks */
  readTime(field, text) {
    return this.#use((glue) => glue.read_seconds(field, text));
  }

  /** Reads a number of repetitions. @param {string} field its label @param {string} text */
  readCount(field, text) {
    return this.#use((glue) => glue.read_count(field, text));
  }

  /** @template T @param {(glue: Glue) => T} work */
  #use(work) {
    if (this.isDead) throw new EngineTrap("the engine has already crashed");
    try {
      return this.#engine.use(work);
    } catch (error) {
      this.isDead = error instanceof EngineTrap;
      throw error;
    }
  }
}
