/** A visitor to the page's state layer, on a virtual clock. Import this before any module of `state/`. */

import assert from "node:assert/strict";
import { actsOf } from "../../pure/link.js";
import { nextSlice } from "../../sim/replay.js";
import { openPage } from "../state/node-page.mjs";

/** The longest interval at which the player still keeps its pace. */
const FRAME_MS = 100;
const PRESSES_MAX = 100;

export class Visitor {
  #timeMs = 0;

  constructor(app) {
    this.app = app;
    this.audience = app.audience;
    this.commands = app.commands;
  }

  /** @param {string} link or a story's Markdown @param {{ isCalm?: boolean }} [how] */
  static async open(link, how) {
    const visitor = new Visitor(await openPage(link, how));
    await visitor.after();
    return visitor;
  }

  get state() {
    return this.app.store.state;
  }

  get caption() {
    return this.state.story.caption;
  }

  get title() {
    return this.caption?.title;
  }

  get isPlaying() {
    return this.state.playback.isPlaying;
  }

  get tick() {
    return this.state.run.shown.tick;
  }

  get hash() {
    const { hash } = this.state.run.frame;
    assert.ok(hash);
    return hash;
  }

  get link() {
    return this.app.now.link();
  }

  get acts() {
    return actsOf(this.link);
  }

  replica(id) {
    return this.state.run.frame.replicas[id];
  }

  /** Waits for a command, and then for the judge and the search for outcomes. */
  async after(command) {
    await command;
    await this.commands.idle();
    while (this.state.story.isJudging || this.caption?.told.ahead === "sought") await nextSlice();
  }

  /** Lets time pass, one animation frame after another. */
  async wait(ms) {
    for (let passed = 0; passed < ms; passed += FRAME_MS) {
      this.#timeMs += FRAME_MS;
      // The story's lookahead runs between frames.
      await nextSlice();
      await this.after(this.commands.animate(this.#timeMs));
    }
  }

  /** @param {() => boolean} isReached @returns {Promise<number>} how many milliseconds it took */
  async waitUntil(isReached, limitMs = 60_000) {
    let passed = 0;
    for (; !isReached(); passed += FRAME_MS) {
      assert.ok(passed < limitMs, `still at “${this.title}”, tick ${this.tick}, waiting for ${isReached}`);
      await this.wait(FRAME_MS);
    }
    return passed;
  }

  waitForCard(title) {
    return this.waitUntil(() => this.title === title);
  }

  /** Presses Next or Skip ahead. */
  next() {
    return this.after(this.audience.goOn());
  }

  /** Skips to the last outcome of the visitor's actions. */
  async skipOutcomes() {
    for (let presses = 0; this.caption.told.ahead !== "nothing"; presses += 1) {
      assert.ok(presses < PRESSES_MAX, `no last outcome after “${this.title}”`);
      await this.next();
    }
  }
}
