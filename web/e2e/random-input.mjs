/** Seeded random input for the page. Controls are discovered in the DOM, so new ones are covered without a change here. */

const KEYS =
  "Space Enter Escape Tab Shift+Tab ArrowLeft ArrowRight ArrowUp ArrowDown Shift+ArrowLeft Shift+ArrowRight Home End 1 2 3 5 9 Shift+Digit2 c x h l , . = - ? Control+z Control+Shift+z".split(
    " ",
  );
const TEXTS = [
  "",
  "0",
  "1",
  "7",
  "-1",
  "0.5",
  "1e99",
  "hello",
  "quorum",
  "日本語 🙂",
  "<b>&amp;_.%#",
  "v=1&replicas=5&at=90",
  "--seed 3 --ticks 200",
  "x".repeat(300),
];
const SIZES = [
  { width: 1440, height: 900 },
  { width: 1280, height: 720 },
  { width: 390, height: 844 },
  { width: 844, height: 390 },
];

export class RandomInput {
  #page;
  #state;
  #stories;
  /** The number of history entries known to precede the current one, so that Back stays on the site. */
  #depth = 0;

  /**
   * @param {import("playwright-core").Page} page
   * @param {number} seed
   * @param {string[]} stories links of the built-in stories
   */
  constructor(page, seed, stories) {
    this.#page = page;
    this.#state = Math.imul(seed, 0x9e3779b1) >>> 0;
    this.#stories = stories;
  }

  /** @returns {number} in [0, 1) */
  #random() {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return this.#state / 2 ** 32;
  }

  /** @template T @param {T[]} values */
  #pick(values) {
    return /** @type {T} */ (values[Math.floor(this.#random() * values.length)]);
  }

  /** @returns {Promise<string>} a description of the input */
  async step() {
    const page = this.#page;
    const roll = this.#random();
    if (roll < 0.64) return this.useControl();
    if (roll < 0.7) return this.#drag(this.#pick(["vsr-timeline", "vsr-timeline", "vsr-run-bar"]));
    if (roll < 0.76) return this.#drag(this.#pick(["vsr-stage", "body"]));
    if (roll < 0.79) return this.#resize(this.#pick(SIZES));
    if (roll < 0.82) {
      const link =
        this.#random() < 0.6 ? this.#pick(this.#stories) : `v=1&seed=${this.#state % 1000}&faults=${this.#pick(["none", "chaos", "heavy", "swarm"])}&at=400`;
      if (new URL(page.url()).hash !== `#${link}`) this.#depth += 1;
      await page.evaluate((hash) => location.assign(`#${hash}`), link);
      return `open ${link}`;
    }
    if (roll < 0.835 && this.#depth > 0) {
      this.#depth -= 1;
      await page.goBack();
      return "go back";
    }
    if (roll < 0.845) {
      await page.evaluate(() => history.forward());
      return "go forward";
    }
    const key = this.#pick(KEYS);
    await page.keyboard.press(key);
    return `press ${key}`;
  }

  async useControl() {
    const { mouse, keyboard, touchscreen } = this.#page;
    const control = await this.#page.evaluate(pickControl, { panel: this.#random(), item: this.#random(), along: this.#random() });
    if (!control) return "no control within reach";
    const { kind, name, x, y } = control;
    if (kind === "select") return `choose in ${name}`;
    const isTouch = this.#random() < 0.25;
    await (isTouch ? touchscreen.tap(x, y) : mouse.click(x, y));
    if (kind !== "text") return `${isTouch ? "tap" : "click"} ${name}`;
    const text = this.#pick(TEXTS);
    await keyboard.press("ControlOrMeta+a");
    await keyboard.insertText(text);
    await keyboard.press("Enter");
    return `type "${text.slice(0, 30)}" into ${name}`;
  }

  /** @param {{ width: number, height: number }} size */
  async #resize(size) {
    const input = `resize to ${size.width}×${size.height}`;
    try {
      await this.#page.setViewportSize(size);
      return input;
    } catch (error) {
      // Chromium refuses to resize a window in full screen, which it enters before the page is told.
      if (!String(error).includes("restore it to normal state first")) throw error;
      return `${input}, in full screen`;
    }
  }

  /** @param {string} selector */
  async #drag(selector) {
    const { mouse } = this.#page;
    const [box] = await this.#page.locator(selector).evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
    if (!box) return `no ${selector} to drag across`;
    const move = (/** @type {number} */ steps) => mouse.move(box.x + this.#random() * box.width, box.y + this.#random() * box.height, { steps });
    await move(1);
    await mouse.down();
    await move(3);
    await mouse.up();
    return `drag across ${selector}`;
  }
}

/**
 * Runs in the page. Picks a component and then one of its controls, so that long lists do not crowd out the rest.
 * @param {{ panel: number, item: number, along: number }} rolls
 */
function pickControl({ panel, item, along }) {
  const selector = "button, nav a, summary, select, textarea, input:not([type=file]), [role=button], [tabindex]";
  /** @type {Element[][]} */
  let groups = [];
  let modal = /** @type {Element | null} */ (null);
  const visit = (/** @type {ParentNode} */ root) => {
    const found = [...root.querySelectorAll(selector)].filter((each) => each.checkVisibility() && !each.matches(":disabled"));
    if (found.length > 0) groups.push(found);
    modal ??= root.querySelector(":modal");
    for (const { shadowRoot, localName } of root.querySelectorAll("*")) if (shadowRoot && localName !== "vsr-term") visit(shadowRoot);
  };
  visit(document);
  if (modal) {
    groups = [];
    visit(modal);
  }
  const group = groups[Math.floor(panel * groups.length)] ?? [];
  const control = group[Math.floor(item * group.length)];
  if (!control) return null;
  control.scrollIntoView({ block: "nearest", inline: "nearest" });
  const { x, y, width, height } = control.getBoundingClientRect();
  const name = (control.getAttribute("aria-label") || control.textContent || control.id).trim().replace(/\s+/g, " ").slice(0, 60);
  let kind = control.matches("textarea, input:not([type=range], [type=checkbox], [type=radio])") ? "text" : "press";
  // A native drop-down is outside the page, where the mouse cannot reach it.
  if (control instanceof HTMLSelectElement) {
    kind = "select";
    control.selectedIndex = Math.floor(along * control.length);
    for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
  }
  return { kind, name, x: x + width * (control.matches("[type=range], [role=slider], [role=listbox]") ? along : 0.5), y: y + height / 2 };
}
