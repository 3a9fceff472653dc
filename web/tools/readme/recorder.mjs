/**
 * Records a page on a virtual clock, so that a busy machine records the same run.
 *
 * A GIF grows with each pixel that changes, and every clone carries it. So the clock stops while the pointer moves,
 * and layout transitions are skipped.
 */

/** @import { Locator } from "playwright-core" */
/** @import { Person } from "../../e2e/person.mjs" */

/** @typedef {{ x: number, y: number }} Point */

const FRAME_MS = 200;
/** `Person.clocked` draws this often. */
const DRAW_MS = 100;
/** The page's time between two frames. */
const STEP_MS = 3 * DRAW_MS;
const TRANSITION_MS = 600;
const PRESS_MS = 250;
const GLIDE = { frames: 5, frameMs: 60 };
const TIMEOUT_MS = 15_000;

/** Screenshots omit the system's pointer. The arrow's tip is at the centre, and the ring marks a press. */
const POINTER = `<svg width="60" height="60" viewBox="-30 -30 60 60">
  <circle r="15" fill="none" stroke="currentColor" stroke-width="3"/>
  <path d="M0 0v23l6-5 4 9 4-2-4-9h8z" fill="#1c1f24" stroke="#fff" stroke-width="1.5"/>
</svg>`;

export class Recorder {
  /** Each PNG is in base64. @type {{ png: string, ms: number }[]} */
  frames = [];
  #person;
  #pointer;

  /** @param {Person} person from `Person.clocked` @param {Point} pointer where it starts */
  constructor(person, pointer) {
    this.#person = person;
    this.#pointer = { ...pointer, isPressed: false };
  }

  /** @param {Locator} expected */
  async watchUntil(expected) {
    for (let elapsed = 0; (await expected.count()) === 0; elapsed += STEP_MS) {
      if (elapsed >= TIMEOUT_MS) throw new Error(`The page did not show ${expected} within ${TIMEOUT_MS / 1000} s.`);
      await this.watch(STEP_MS);
    }
  }

  /** @param {number} ms of the page's time */
  async watch(ms) {
    for (let elapsed = 0; elapsed < ms; elapsed += STEP_MS) {
      await this.#person.page.clock.runFor(STEP_MS);
      await this.capture(FRAME_MS);
    }
  }

  /** Holds the last frame, which gives time to read and costs no bytes. @param {number} ms */
  hold(ms) {
    this.frames[this.frames.length - 1].ms += ms;
  }

  /** Moves the pointer to a control, and clicks it. @param {Locator | Point} control */
  async press(control) {
    await this.#grab(control);
    await this.#release();
  }

  /** @param {Locator | Point} control @param {Point[]} stops @param {number} restMs how long the clip shows each stop */
  async drag(control, stops, restMs) {
    await this.#grab(control);
    for (const stop of stops) {
      await this.glideTo(stop);
      await this.#settle();
      await this.capture(restMs);
    }
    await this.#release();
  }

  /** Replays and workers follow the real clock, but their results are drawn on the virtual one. */
  async #settle() {
    const { page } = this.#person;
    const curve = page.locator("vsr-fault-curve");
    if ((await curve.count()) === 0) return;
    const complete = curve.locator('[aria-busy="false"]:not([data-points="0"])');
    const deadline = Date.now() + TIMEOUT_MS;
    do {
      if (Date.now() > deadline) throw new Error(`The fault's curve was not complete within ${TIMEOUT_MS / 1000} s.`);
      await page.clock.runFor(STEP_MS);
      await this.#person.idle();
    } while ((await complete.count()) === 0);
    await page.clock.runFor(TRANSITION_MS);
  }

  /** @param {Locator | Point} control */
  async #grab(control) {
    await this.glideTo("x" in control ? control : await pointOn(control));
    this.#pointer.isPressed = true;
    await this.capture(PRESS_MS);
    await this.#person.page.mouse.move(this.#pointer.x, this.#pointer.y);
    await this.#person.page.mouse.down();
  }

  async #release() {
    await this.#person.page.mouse.up();
    // Otherwise whatever appears under the pointer is hovered.
    await this.#person.page.mouse.move(0, 0);
    await this.#person.idle();
    await this.#person.page.clock.runFor(TRANSITION_MS);
    await this.#settle();
    this.#pointer.isPressed = false;
    await this.capture(PRESS_MS);
  }

  /** @param {Point} to */
  async glideTo(to) {
    const from = { ...this.#pointer };
    for (let frame = 1; frame <= GLIDE.frames; frame += 1) {
      const eased = Math.sin((frame / GLIDE.frames) * (Math.PI / 2));
      this.#pointer.x = Math.round(from.x + (to.x - from.x) * eased);
      this.#pointer.y = Math.round(from.y + (to.y - from.y) * eased);
      if (this.#pointer.isPressed) {
        await this.#person.page.mouse.move(this.#pointer.x, this.#pointer.y);
        await this.#person.page.clock.runFor(DRAW_MS);
      }
      await this.capture(GLIDE.frameMs);
    }
  }

  /** Records a frame. @param {number} ms how long the clip shows it */
  async capture(ms) {
    const { page } = this.#person;
    await page.evaluate(drawPointer, { ...this.#pointer, markup: POINTER });
    // CSS animations follow the real clock.
    const png = await page.screenshot({ animations: "disabled" });
    this.frames.push({ png: png.toString("base64"), ms });
  }
}

/** Off centre, so that the arrow does not cover the label. @param {Locator} control */
async function pointOn(control) {
  const box = await control.boundingBox();
  if (!box) throw new Error(`${control} is not visible.`);
  return { x: box.x + box.width * 0.7, y: box.y + box.height * 0.7 };
}

/** Runs in the page. @param {{ x: number, y: number, isPressed: boolean, markup: string }} pointer */
function drawPointer({ x, y, isPressed, markup }) {
  const element = document.getElementById("pointer") ?? document.body.appendChild(document.createElement("div"));
  Object.assign(element, { id: "pointer", innerHTML: markup });
  element.style.cssText = `position: fixed; z-index: 1000; display: flex; pointer-events: none;
    left: ${x}px; top: ${y}px; translate: -50% -50%; color: ${isPressed ? "#85898f" : "transparent"}`;
}
