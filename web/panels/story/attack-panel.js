/** The panel beside a lesson's cluster: the bug or its fix, and the goal or the fixes to choose from. */

import { html, nothing } from "lit";
import { counted } from "../../pure/format.js";
import { Lesson } from "../../state/challenge/lesson.js";
import { lessonOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { attackStyles } from "./attack-styles.js";
import { paragraphs } from "./card-source.js";

/** @import { State } from "../panel.js" */

export class AttackPanel extends Panel {
  /** @override */
  static styles = [shared, attackStyles];

  get #lesson() {
    return new Lesson(this.app);
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    if (!lessonOf(state)) return [null];
    const { story, phase, parts, moves, hint, willSucceed } = this.#lesson;
    return [story, phase, JSON.stringify(parts), moves.length, hint, willSucceed];
  }

  /** @override */
  render() {
    if (!lessonOf(this.state)) return nothing;
    const { phase, fix, story } = this.#lesson;
    const bug = paragraphs(story.cards[0].text, story.formatted ?? [], null);
    const [written] = this.state.run.frame?.written_rules ?? [];
    const change = html`<p>${fix?.choice ?? html`<code translate="no">${written?.text}</code>`}</p>`;
    return html`<section aria-label="Your goal" tabindex="0">
      <div class="code ${fix ? "fix" : "bug"}" dir="auto">
        <h3>${fix ? "Your fix" : "The bug"}</h3> ${fix ? change : bug}
      </div>
      ${phase === "fixing" ? this.#choices() : this.#goal()}
    </section>`;
  }

  #choices() {
    const lesson = this.#lesson;
    const buttons = lesson.story.lesson.choices.map(({ text, setup }) => {
      return html`<button dir="auto" @click=${() => lesson.check(setup)}>${text}</button>`;
    });
    return html`<div class="choices" role="group" aria-label="Fixes">${buttons}</div>`;
  }

  #goal() {
    const { phase, fix, parts, story, hint } = this.#lesson;
    const next = fix ? -1 : parts.findIndex(({ isMet }) => !isMet);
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
    if (phase === "still-broken") return "Your attack still works.";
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
