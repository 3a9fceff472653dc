/** Takes any lesson by touch or by keyboard alone. It knows the card's controls, but no lesson's text. */

import assert from "node:assert/strict";
import { RULE_NAMES } from "../../pure/rule/exercise.js";
import { expect } from "../expect.mjs";

const EXIT = /^(Next lesson|Go to the finale|Back to the course)$/;
const TABS_MAX = 80;
const STEP_TIMEOUT_MS = 180_000;
const POLL_MS = 100;

export class Student {
  #isTouch;
  #reloadsEvery;
  #steps = 0;

  /** @param {import("../person.mjs").Person} person @param {{ isTouch: boolean, reloadsEvery: number }} how */
  constructor(person, { isTouch, reloadsEvery }) {
    this.person = person;
    this.page = person.page;
    this.exit = person.button(EXIT);
    this.#isTouch = isTouch;
    this.#reloadsEvery = reloadsEvery;
  }

  async press(control) {
    if (this.#isTouch) return control.tap();
    for (let tabs = 0; !(await control.evaluate((element) => element.matches(":focus"))); tabs += 1) {
      assert.ok(tabs < TABS_MAX, `Tab does not reach ${control}`);
      await this.page.keyboard.press("Tab");
    }
    await control.and(this.page.locator("[aria-disabled=true]")).waitFor({ state: "detached" });
    await this.page.keyboard.press("Enter");
  }

  /** Goes on to the lesson's end. @param {number} answer the index to choose at a decision */
  async finish(answer) {
    // An earlier card can show again while the run of an answer opens.
    const seen = new Set();
    for (;;) {
      const { text, control } = await this.#waitForStep(answer, (shown) => !seen.has(shown));
      seen.add(text);
      this.#steps += 1;
      if (this.#steps % this.#reloadsEvery === 0 && (await this.person.button("Play").isVisible())) {
        await this.#reload();
        await this.#waitForStep(answer, (shown) => shown === text);
      }
      if (control === this.exit) return;
      const isQuiz = await this.page.locator("vsr-card").getByRole("group", { name: "Answers" }).isVisible();
      await this.press(control);
      if (isQuiz) await this.press(this.page.locator("vsr-card .row button.main"));
    }
  }

  /** Takes a lesson that has an attack. @param {{ rule: string } | { choice: RegExp }} fix */
  async breakAndFix(fix) {
    await this.#pressInTurn("Show me", "Now fix it");
    if ("rule" in fix) {
      await this.page.getByRole("region", { name: "Write a rule" }).getByRole("textbox").fill(fix.rule);
      await this.#pressInTurn("Check my rule", "Replay your attack");
    } else await this.#pressInTurn(fix.choice);
    await this.exit.waitFor({ timeout: STEP_TIMEOUT_MS });
  }

  /** Takes the finale: guesses, and then gives the blamed rule the answer that Show me gives. */
  async review() {
    const { page, person } = this;
    await this.press(person.button("Blame the commit rule"));
    const blame = await page.getByText(/the check blames the \S+ rule/).textContent({ timeout: STEP_TIMEOUT_MS });
    const fix = person.button(/^Fix the /).first();
    const line = RULE_NAMES.findIndex((name) => blame.includes(`blames the ${name} rule`));
    await this.press((await fix.isVisible()) ? fix : page.getByTitle("Edit this rule").nth(line));
    for (const name of ["Hint", "Next hint", "Next hint", "Show me"]) await this.press(person.button(name));
    const answer = await page.locator("vsr-write-rule footer code").textContent();
    await page.getByRole("textbox").fill(answer);
    await this.press(person.button("Run the check"));
    await page.getByRole("heading", { name: "Review done" }).waitFor({ timeout: 600_000 });
    await page.getByText("The wrong rule was").waitFor();
  }

  /** @param {(string | RegExp)[]} names */
  async #pressInTurn(...names) {
    for (const name of names) {
      await this.person.button(name).waitFor({ timeout: STEP_TIMEOUT_MS });
      await this.page.locator("vsr-card article[aria-busy=false]").waitFor({ state: "attached" });
      await this.press(this.person.button(name));
      await this.person.stands();
    }
  }

  /** @param {number} answer @param {(text: string) => boolean} isWanted */
  async #waitForStep(answer, isWanted) {
    const card = this.page.locator("vsr-card article");
    let step;
    const findStep = async () => {
      const { text, label, canRetry } = await card.evaluate((article) => ({
        text: article.querySelector("[aria-busy=false] .words:has(h2)")?.textContent,
        label: article.querySelector(".row button:not([aria-disabled])")?.textContent,
        canRetry: article.querySelector(".row")?.textContent.includes("Try again"),
      }));
      // An outcome that does not wait for the reader plays on, or turns out to be the last.
      const isPassing = canRetry && label === "Next";
      const control = text && !isPassing && isWanted(text) && (await this.#controlFor(label, answer));
      assert.ok(control, `the lesson does not go on: ${this.page.url()}\n${text}`);
      step = { text, control };
    };
    await expect(findStep).toPass({ timeout: STEP_TIMEOUT_MS, intervals: [POLL_MS] });
    return step;
  }

  /** @param {string | undefined} label of the card's first button @param {number} answer */
  async #controlFor(label, answer) {
    // Playback can replace this button under the finger.
    if (label === "Skip ahead") return null;
    if (EXIT.test(label)) return this.exit;
    if (label && !["Back", "Show me"].includes(label)) return this.page.locator("vsr-card .row button").first();
    const choices = this.page.getByRole("group", { name: /^(Answers|Predictions)$/ });
    return (await choices.isVisible()) ? choices.getByRole("button").nth(answer) : null;
  }

  async #reload() {
    const step = Number(await this.person.steps.inputValue());
    // Writes to the address are throttled.
    const isWritten = (card) => location.hash === `#${document.querySelector("vsr-app").link}` && (history.state.pausedCard ?? card) === card;
    if (step > 0) await this.page.waitForFunction(isWritten, step);
    await this.page.reload();
    await this.person.stands();
  }
}
