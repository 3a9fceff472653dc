/** The panel beside a lesson's cluster: the bug or its fix, and the goal, the fixes or what happened on one. */

import { html, nothing } from "lit";
import { counted } from "../../pure/format.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { messageOf } from "../../state/errors.js";
import { branchOf, lessonOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import "../what-happened/narrative.js";
import { attackStyles } from "./attack-styles.js";
import { paragraphs } from "./card-source.js";

/** @import { Fix } from "../../pure/story/attack.js" */
/** @import { WhatHappened } from "../../pure/types.js" */
/** @import { Phase } from "../../state/challenge/lesson.js" */
/** @import { State } from "../panel.js" */

/** @typedef {{ run: number | undefined, result: WhatHappened | null, error: string }} Told what happened on a fix */

export class AttackPanel extends Panel {
  /** @override */
  static styles = [shared, attackStyles];

  /** @type {Told | null} */
  #told = null;

  get #lesson() {
    return new Lesson(this.app);
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    if (!lessonOf(state)) return [null];
    const { story, phase, parts, moves, hint, willSucceed } = this.#lesson;
    return [story, phase, JSON.stringify(parts), moves.length, hint, willSucceed, this.#reached];
  }

  /** What happened stays while the visitor goes back to one of its steps. */
  get #isTelling() {
    if (!lessonOf(this.state)) return false;
    const { phase } = this.#lesson;
    return phase === "still-broken" || (phase === "replaying" && this.#told?.run === branchOf(this.state)?.run);
  }

  /** @returns {number} how many of its steps the playhead has reached */
  get #reached() {
    return this.#told?.result?.steps.filter(({ tick }) => tick <= this.state.run.shown.tick).length ?? 0;
  }

  /** @override */
  updated() {
    // The screen gives it more room.
    this.toggleAttribute("telling", this.#isTelling);
  }

  /** @override */
  render() {
    if (!lessonOf(this.state)) return nothing;
    const { phase, fix, story } = this.#lesson;
    const terms = paragraphs(story.cards[0].text, story.formatted ?? [], null);
    const bug = terms.pop();
    const hasTerms = terms.length > 0 && phase !== "fixing" && !this.#isTelling;
    return html`<section aria-label="Your goal" tabindex="0">
      ${hasTerms ? html`<div class="terms" dir="auto">${terms}</div>` : nothing}
      <div class="code ${fix ? "fix" : "bug"}" dir="auto">
        <h3>${fix ? "Your fix" : "The bug"}</h3> ${fix ? html`<p>${this.#change(fix)}</p>` : bug}
      </div>
      ${this.#body(phase)}
    </section>`;
  }

  /** @param {Fix} fix */
  #change({ kind, choice }) {
    if (kind !== "written") return choice ?? "Other settings";
    return html`<code translate="no">${this.state.run.frame?.written_rules?.[0]?.text}</code>`;
  }

  /** @param {Phase} phase */
  #body(phase) {
    if (phase === "fixing") return this.#choices();
    return this.#isTelling ? this.#whatHappened() : this.#goal();
  }

  #whatHappened() {
    const run = branchOf(this.state)?.run;
    if (this.#told?.run !== run) void this.#tell(run);
    const { result, error } = this.#told ?? {};
    if (error) return html`<p role="alert">What happened cannot be shown: ${error}.</p>`;
    if (!result) return html`<p class="soft" aria-busy="true">Replaying the run…</p>`;
    const playhead = { reached: this.#reached, current: this.#reached - 1 };
    return html`<vsr-narrative .result=${result} .playhead=${playhead} @go-to=${this.#goTo}></vsr-narrative>`;
  }

  /** @param {number | undefined} run */
  async #tell(run) {
    /** @type {Told} */
    const told = { run, result: null, error: "" };
    this.#told = told;
    try {
      told.result = await this.#lesson.whatHappened(() => this.#told === told);
    } catch (error) {
      told.error = messageOf(error);
    }
    this.requestUpdate();
  }

  /** @param {CustomEvent<{ tick: number }>} event */
  #goTo({ detail }) {
    void this.app.commands.seek({ tick: detail.tick, step: 0 });
  }

  #choices() {
    const lesson = this.#lesson;
    const buttons = lesson.story.lesson.choices.map((choice) => {
      return html`<button dir="auto" @click=${() => lesson.choose(choice)}>${choice.text}</button>`;
    });
    return html`<div class="choices" role="group" aria-label="Fixes">${buttons}</div>`;
  }

  #goal() {
    const { phase, fix, parts, story, hint } = this.#lesson;
    const next = fix || phase === "broken" ? -1 : parts.findIndex(({ isMet }) => !isMet);
    const items = parts.map(({ label, isMet }, index) => {
      const text = fix ? story.lesson.parts[index] : label;
      return html`<li class="${isMet ? "met" : ""} ${index === next ? "next" : ""}">
        <svg viewBox="0 0 16 16" role="img" aria-label=${isMet ? "Reached:" : "Not reached:"}>
          <circle cx="8" cy="8" r="7.3" /><path d="M4.6 8.2l2.4 2.4 4.3-5" />
        </svg>
        <bdi class=${text ? "" : "soft"}>${text ?? "And then…"}</bdi>
      </li>`;
    });
    const hintText = paragraphs(hint ?? "", story.formatted ?? [], null);
    const needsHelp = phase === "attacking" || phase === "refused";
    return html`<div class="goal">
        <h3>${fix ? "How far your attack gets" : "Your goal"}</h3>
        <ol aria-live="polite">${items}</ol>
        <p class="status ${phase}">${this.#status()}</p>
        ${needsHelp && hint ? html`<div class="hint" dir="auto">${hintText}</div>` : nothing}
      </div>
      ${needsHelp ? this.#help() : nothing}`;
  }

  #status() {
    const { phase, moves, par, fix, willSucceed } = this.#lesson;
    if (phase === "done") return "Your attack no longer works.";
    if (fix) return "";
    const count = this.state.story.ruling?.spent.length ?? 0;
    if (phase === "broken") return this.#harm() ?? `Done in ${counted(count, "move")}.`;
    if (willSucceed && moves.length === count) return "That will do it. Now let time pass.";
    // The card counts against a budget, which a second count would contradict.
    if (this.#lesson.story.challenge?.budget.max !== null) return "";
    return `${counted(moves.length, "move")} so far. It can be done in ${par}.`;
  }

  #harm() {
    const lost = this.state.run.frame?.data.writes.find(({ state, text }) => state === "lost" && text !== null);
    return lost && html`<strong>“<bdi>${lost.text}</bdi>” was acknowledged, and is lost.</strong>`;
  }

  #help() {
    const lesson = this.#lesson;
    const { hint, hints } = lesson;
    const onward = hint === hints.at(-1) ? "Hide hint" : "Next hint";
    return html`<div class="help">
      <button ?hidden=${hints.length === 0} @click=${() => lesson.nextHint()}>${hint ? onward : "Hint"}</button>
      <button @click=${() => lesson.showMe()}>Show me</button>
    </div>`;
  }
}

customElements.define("vsr-attack", AttackPanel);
