/** A visitor in Firefox or WebKit, who finds controls by their names and uses a real pointer and keyboard. */

import { mkdir, writeFile } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";

const PATIENCE_MS = 240_000;
const PICTURES = new URL("../pictures/", import.meta.url);

/** Runs in the page: the centre of a visible element whose label or text matches, also in shadow roots and frames. */
async function locate({ selector, pattern }) {
  // Without new frames between two looks, a moving replica would seem to be at rest.
  await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  const search = (root, left, top) => {
    for (const element of root.querySelectorAll("*")) {
      const isCandidate = element.matches(selector) && !element.matches(":disabled, [aria-disabled=true]");
      const name = isCandidate && (element.getAttribute("aria-label") ?? element.textContent).replace(/\s+/g, " ").trim();
      let found = element.shadowRoot && search(element.shadowRoot, left, top);
      if (element.contentDocument) {
        const frame = element.getBoundingClientRect();
        found = search(element.contentDocument, left + frame.x, top + frame.y);
      } else if (isCandidate && new RegExp(pattern).test(name)) {
        const box = element.getBoundingClientRect();
        const [x, y] = [Math.round(left + box.x + box.width / 2), Math.round(top + box.y + box.height / 2)];
        if (element.checkVisibility({ visibilityProperty: true }) && y > 0 && y < innerHeight) found = { x, y };
      }
      if (found) return found;
    }
    return null;
  };
  return search(document, 0, 0);
}

export class Visitor {
  #send;

  constructor(send) {
    this.#send = send;
  }

  static async start(browser, t) {
    const visitor = new Visitor(await browser.launch(t));
    await visitor.resize(1000);
    return visitor;
  }

  resize(height) {
    return this.#send("resize", { width: 1280, height });
  }

  async open(url) {
    await this.#send("navigate", { url: "about:blank" });
    await this.#send("navigate", { url });
  }

  /** `work` is serialised, so it may use only its argument and the browser's globals. */
  async evaluate(work, given = null) {
    const script = `const [given, done] = arguments;
      Promise.resolve(given).then(${work}).then((found) => done({ found }), (error) => done({ failure: String(error) }));`;
    const { found, failure } = await this.#send("execute", { script, args: [given] });
    if (failure) throw new Error(failure);
    return found;
  }

  /** Resolves to the first truthy result of `look` that stays the same twice in a row. */
  async until(look, given) {
    let last = null;
    for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await setTimeout(100)) {
      const found = await this.evaluate(look, given);
      if (found && JSON.stringify(found) === last) return found;
      last = JSON.stringify(found);
    }
    await this.picture("never-seen");
    const url = await this.evaluate(() => location.href);
    throw new Error(`never seen at ${url}: ${look.name || look} ${JSON.stringify(given)}; see web/e2e/pictures/never-seen.png`);
  }

  sees(name, selector = "button, [role=button]") {
    return this.until(locate, { selector, pattern: name.source ?? `^${name}$` });
  }

  async press(...names) {
    for (const name of names) await this.click(await this.sees(name));
  }

  click({ x, y }) {
    const actions = [
      { type: "pointerMove", x, y },
      { type: "pointerDown", button: 0 },
      { type: "pointerUp", button: 0 },
    ];
    return this.#send("perform", { actions: [{ type: "pointer", id: "mouse", parameters: { pointerType: "mouse" }, actions }] });
  }

  type(value) {
    const actions = ["keyDown", "keyUp"].map((type) => ({ type, value }));
    return this.#send("perform", { actions: [{ type: "key", id: "keyboard", actions }] });
  }

  /** Waits until the page rests at a tick in this range. */
  restsAt(first, last = first) {
    return this.until(
      ([first, last]) => {
        const app = document.querySelector("vsr-app");
        if (!app?.runHash || app.isSeeking || app.tick < first || app.tick > last) return null;
        return { tick: app.tick, hash: app.runHash, link: app.link, checkpoints: app.checkpointTicks };
      },
      [first, last],
    );
  }

  async picture(name) {
    await mkdir(PICTURES, { recursive: true });
    await writeFile(new URL(`${name}.png`, PICTURES), await this.#send("screenshot"), "base64");
  }
}
