/** The panel of a story's decision: what the replica knows, the answers, and afterwards the way to the other answer. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { mentionsIn } from "../../pure/stage/mentions.js";
import { knowledgeOf } from "../../pure/story/knowledge.js";
import { decisionAt, subjectAt } from "../../pure/story/playback.js";
import { violatedProperties } from "../../pure/violations.js";
import { messageOf } from "../../state/errors.js";
import { loadAnswers } from "../../state/find-run.js";
import { branchOf } from "../../state/store.js";
import { hueOf, Panel, shared } from "../panel.js";
import { paragraphs } from "./card-source.js";
import { decisionStyles } from "./decision-styles.js";
import { proseOf } from "./prose.js";

/** @import { Knowledge, Log } from "../../pure/story/knowledge.js" */
/** @import { Telling } from "../../pure/types.js" */
/** @import { State } from "../panel.js" */

export class Decision extends Panel {
  /** @override */
  static styles = [shared, decisionStyles];

  /** As of the decision, so that the compared values stay in view. @type {Knowledge | null} */
  #knowledge = null;
  #knowledgeKey = "";
  #isDeciding = false;
  #hadButtons = false;
  #warn = (/** @type {unknown} */ error) => this.app.store.notices.notify(messageOf(error), "warn");

  /** @override @param {Readonly<State>} state */
  watched(state) {
    return [state.story.caption, branchOf(state)?.telling, state.run.frame?.violations.length];
  }

  get #card() {
    return decisionAt(branchOf(this.state)?.telling, this.state.story.caption?.told.number ?? 0);
  }

  /** @override */
  willUpdate() {
    const { cluster, telling } = branchOf(this.state) ?? {};
    const subject = subjectAt(telling, this.#card);
    const key = [cluster, (telling?.answered?.story ?? telling)?.stops, this.#card, subject].join();
    if (this.#card < 0 || key === this.#knowledgeKey) return;
    this.#knowledgeKey = key;
    this.#knowledge = null;
    this.#read(subject, () => key === this.#knowledgeKey).catch(this.#warn);
  }

  /** @param {string} subject whose first replica decides @param {() => boolean} isWanted */
  async #read(subject, isWanted) {
    const { nodes, ops } = mentionsIn(subject, { replicas: [] });
    const id = nodes.map(Number).find((each) => this.state.run.frame?.replicas[each]);
    const tick = await this.app.audience.findCard(this.#card);
    if (id === undefined || tick === null) return;
    const copy = await this.app.copies.at(tick, isWanted);
    if (!isWanted()) return;
    if (copy) {
      this.#knowledge = knowledgeOf(copy, id, ops);
      this.requestUpdate();
    } else {
      // Another branch is being opened, and will render this panel again.
      this.#knowledgeKey = "";
    }
  }

  /** @override */
  render() {
    const { caption } = this.state.story;
    const story = branchOf(this.state)?.telling;
    if (!caption || !story || this.#card < 0) return nothing;
    const isOpen = caption.step === "card" && caption.told.number === this.#card;
    return html`<section aria-label="Your decision" tabindex="0">
      ${this.#knowledge ? knowledge(this.#knowledge, isOpen) : nothing}
      ${isOpen ? this.#answers(story) : this.#result(story, caption.step === "end")}
    </section>`;
  }

  /** The focus follows the next step. It stops short of an answer, which one more Enter would choose. @override */
  updated() {
    const hasButtons = this.renderRoot.querySelector("button") !== null;
    const { activeElement } = /** @type {ShadowRoot} */ (this.getRootNode());
    if (hasButtons && !this.#hadButtons && activeElement?.matches("vsr-card") && document.hasFocus()) {
      this.renderRoot.querySelector("section")?.focus({ preventScroll: true });
    }
    this.#hadButtons = hasButtons;
  }

  /** @param {Telling} story */
  #answers(story) {
    const { answers } = story.cards[this.#card - 1];
    return html`<div class="buttons" role="group" aria-label="Answers">
      ${answers.map(({ text }, index) => this.#button(proseOf(text, story.formatted, null), index))}
    </div>`;
  }

  /** @param {Telling} story @param {boolean} hasEnded */
  #result(story, hasEnded) {
    const { answers } = story.cards[this.#card - 1];
    const alternatives = story.alternatives?.filter(({ card }) => card === this.#card) ?? [];
    const taken = alternatives.find((each) => each === story.answered?.alternative);
    const chosen = taken?.answer ?? answers.findIndex((_, index) => alternatives.every(({ answer }) => answer !== index));
    // The page has the violation in its status line.
    const [worst] = isEmbed ? violatedProperties(this.state.run.frame?.violations ?? []) : [];
    const onward =
      answers[chosen].is_right && answers.length === 2
        ? this.#button("What if I had chosen the other?", 1 - chosen)
        : this.#button("Rewind, and choose again", null);
    return html`<div class="result" dir="auto">
        <p><span class="soft">Your answer:</span> <b>${proseOf(answers[chosen].text, story.formatted, null)}</b></p>
        ${taken ? paragraphs(taken.hook, taken.formatted, new Set()) : nothing}
        ${worst ? html`<p class="harm">${worst.first.words}</p>` : nothing}
      </div>
      ${hasEnded ? html`<div class="buttons">${onward}</div>` : nothing}`;
  }

  /** @param {unknown} label @param {number | null} answer null rewinds */
  #button(label, answer) {
    return html`<button class=${answer === null ? "main" : ""} @click=${() => this.#decide(answer)}>${label}</button>`;
  }

  /** @param {number | null} answer */
  async #decide(answer) {
    if (this.#isDeciding) return;
    this.#isDeciding = true;
    const card = this.#card;
    try {
      await (await loadAnswers()).decide(this.app, card, answer);
    } catch (error) {
      this.#warn(error);
    }
    this.#isDeciding = false;
  }
}

/** @param {Knowledge} known @param {boolean} isOpen */
function knowledge({ summary, ops, logs, facts }, isOpen) {
  const table = html`<table>
    <tr><td></td>${ops.map((op) => html`<th scope="col">op ${op}</th>`)}<th scope="col">log from</th></tr>
    ${logs.map((log) => logRow(log, ops))}
  </table>`;
  return html`<h3>${isOpen ? "What you know" : "What you knew"}</h3>
    <p class="soft ${isOpen ? "" : "optional"}">${summary}</p>
    ${logs.length > 0 ? table : nothing} ${facts.map((fact) => html`<p>${fact}</p>`)}`;
}

/** @param {Log} log @param {number[]} ops */
function logRow({ name, from, entries }, ops) {
  const cells = ops.map((op) => {
    const entry = entries.find((each) => each.op === op);
    return entry ? html`<td class="tile ${hueOf(entry.view)}">${entry.word}</td>` : html`<td></td>`;
  });
  return html`<tr><th scope="row">${name}</th>${cells}<td>${from}</td></tr>`;
}

customElements.define("vsr-decision", Decision);
