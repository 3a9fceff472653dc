/** Drives the timeline's fault editor as a person does, for its tests, its benchmark and the README's clip. */

import { eventually, expect } from "../expect.mjs";

/** Free play's own settings. */
export const FREE_PLAY = "v=1&seed=211&clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";

/** @param {import("playwright-core").Locator} locator */
export function centreOf(locator) {
  return eventually(async () => {
    const box = await locator.boundingBox();
    if (!box) throw new Error(`${locator} is not visible`);
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  });
}

export class Editing {
  /** @param {import("../person.mjs").Person} person @param {boolean} isTouch */
  constructor(person, isTouch = false) {
    this.person = person;
    this.page = person.page;
    this.isTouch = isTouch;
    this.card = person.page.locator("vsr-edit-card");
    this.curve = this.card.getByRole("slider");
  }

  /** @param {"Move" | "Start of" | "End of"} part */
  grip(part) {
    return this.page.getByRole("group", { name: "Selected fault" }).getByRole("slider", { name: new RegExp(`^${part} `) });
  }

  /** @param {string} name */
  field(name) {
    return this.card.getByRole("textbox", { name, exact: true });
  }

  /** @param {string} name @returns the cells before the edit, and now */
  row(name) {
    return this.card.getByRole("row", { name }).getByRole("cell");
  }

  /** @param {number} tick @param {number | null} id a replica, or the clients @param {"role" | "band"} row @returns where that is on the screen */
  pointAt(tick, id, row = "role") {
    return this.page.locator("vsr-timeline").evaluate(
      (/** @type {any} */ timeline, at) => {
        const { drawing } = timeline.viewport;
        const { left, top } = timeline.shadowRoot.querySelector(".surface").getBoundingClientRect();
        const lane = drawing.lanes.find((/** @type {{ id: number | null }} */ { id }) => id === at.id);
        return { x: left + drawing.xOf({ tick: at.tick, step: 0 }), y: top + lane[at.row].y };
      },
      { tick, id, row },
    );
  }

  /** @param {{ x: number, y: number }} point */
  async press({ x, y }) {
    await (this.isTouch ? this.page.touchscreen.tap(x, y) : this.page.mouse.click(x, y));
  }

  /** Presses a fault or a write on Overview, and waits for its handle. @param {string} act that begins it */
  async select(act) {
    await this.person.openTimeline();
    const timeline = this.page.locator("vsr-timeline");
    await timeline.scrollIntoViewIfNeeded();
    const find = () =>
      timeline.evaluate((/** @type {any} */ element, name) => {
        const target = element.viewport.drawing.targets.findLast((/** @type {{ act?: string }} */ it) => it.act === name);
        const { left, top } = element.shadowRoot.querySelector(".surface").getBoundingClientRect();
        return { x: left + (target.left + target.right) / 2, y: top + (target.top + target.bottom) / 2 };
      }, act);
    await this.press(await eventually(find));
    await this.grip("Move").waitFor();
    await this.card.waitFor();
  }

  /** @param {{ x: number, y: number }} from @param {number} dx @param {() => Promise<unknown>} [meanwhile] runs before the release */
  async drag(from, dx, meanwhile) {
    if (!this.isTouch) {
      await this.page.mouse.move(from.x, from.y);
      await this.page.mouse.down();
      await this.page.mouse.move(from.x + dx, from.y, { steps: 5 });
      await meanwhile?.();
      await this.page.mouse.up();
      return;
    }
    const session = await this.page.context().newCDPSession(this.page);
    for (const part of [0, 0.5, 0.75, 1]) {
      await session.send("Input.dispatchTouchEvent", { type: part === 0 ? "touchStart" : "touchMove", touchPoints: [{ x: from.x + dx * part, y: from.y }] });
    }
    await meanwhile?.();
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  }

  /** @param {Parameters<Editing["grip"]>[0]} part @param {number} ticks @param {() => Promise<unknown>} [meanwhile] */
  async dragGrip(part, ticks, meanwhile) {
    const { from } = await this.page.locator("vsr-timeline").evaluate((timeline) => /** @type {any} */ (timeline).viewport.drawing.range);
    const [start, later] = [await this.pointAt(from, null), await this.pointAt(from + 100, null)];
    await this.drag(await centreOf(this.grip(part)), ((later.x - start.x) * ticks) / 100, meanwhile);
  }

  /** @param {string} name @param {string} text */
  async type(name, text) {
    await this.field(name).fill(text);
    await this.field(name).press("Enter");
  }

  async curveIsComplete() {
    await expect(this.curve).toHaveAttribute("data-points", /^\d{3}$/);
    await expect(this.curve).toHaveAttribute("aria-busy", "false");
  }
}
