/** What happened: a run or one subject of it, as a headline and a few steps, in free play's tab or in a card. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { secondsText } from "../../pure/format.js";
import { comparePositions } from "../../pure/link.js";
import { showOutageGroup } from "../../state/analysis/inquiry.js";
import { isSameSubject } from "../../state/what-happened/narrator.js";
import { isStillTrue, runLink } from "../../state/what-happened/shown.js";
import { reveal } from "../controls/reveal.js";
import { Panel, shared } from "../panel.js";
import { foldedFaults, lengthClass, resultHeader } from "./narrative.js";
import { stepTable } from "./steps.js";
import { whatHappenedStyles } from "./styles.js";

/** @import { WhatHappened } from "../../pure/types.js" */
/** @import { Answer, Subject } from "../../state/slices/what-happened.js" */
/** @import { State } from "../panel.js" */

/** A card's disclosures stick to its bottom. */
const DISCLOSURES_HEIGHT = 32;

/** @param {string} note */
function senderNote(note) {
  return html`<figure><figcaption>The sender’s note</figcaption><p dir="auto">${note}</p></figure>`;
}

/** Fires `watch` when Watch is pressed. */
export class WhatHappenedPanel extends Panel {
  /** @override */
  static styles = [shared, whatHappenedStyles];

  /** @override */
  static properties = {
    ...Panel.properties,
    question: { attribute: false },
    group: { attribute: false },
    isCovered: { attribute: false },
  };

  /** It stays until the next one comes, so that a change of the run does not flicker. @type {Answer | null} */
  #answer = null;
  /** @type {{ subject: Subject, stop: () => void } | null} */
  #following = null;
  /** The step of Watch that has been scrolled into view. @type {unknown} */
  #revealed = null;

  constructor() {
    super();
    this.question = "run";
    this.group = 0;
    /** While something hides it, nothing is replayed for it. */
    this.isCovered = false;
  }

  get #subject() {
    return { question: this.question, group: this.group };
  }

  /** Only a story's cards may lead its playback. */
  get #canWatch() {
    return this.state.story.caption === null && this.state.playback.figure === null;
  }

  /** @returns {number} how many steps the playhead has reached */
  get #reached() {
    const { shown, isTickOpen } = this.state.run;
    // An action that was just taken is not in the future, although its tick has not ended.
    const playhead = isTickOpen ? { tick: shown.tick, step: 0 } : shown;
    const steps = this.#answer?.result?.steps ?? [];
    return steps.filter(({ tick }) => comparePositions({ tick, step: 0 }, playhead) <= 0).length;
  }

  get #isOutcomeLater() {
    const result = this.#answer?.result;
    return Boolean(result && result.outcome_at < result.until && result.outcome_at > this.state.run.shown.tick);
  }

  /** @override @param {Readonly<State>} state */
  watched(state) {
    const { answer, watch } = state.whatHappened;
    return [answer, watch, runLink(state), state.senderNote, this.#reached, this.#isOutcomeLater, this.#canWatch];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.requestUpdate();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#follow(null);
  }

  /** @override */
  willUpdate() {
    const subject = this.#subject;
    this.#follow(this.isConnected && !this.isCovered ? subject : null);
    const answers = [this.state.whatHappened.answer, this.#answer];
    this.#answer = answers.find((answer) => answer && isSameSubject(answer.subject, subject)) ?? null;
  }

  /** @param {Subject | null} subject */
  #follow(subject) {
    if (subject && this.#following && isSameSubject(subject, this.#following.subject)) return;
    this.#following?.stop();
    this.#following = subject && { subject, stop: this.app.whatHappened.follow(subject) };
  }

  /** @override */
  updated() {
    // An embed has no headline for Watch, so the step itself must be in view.
    const { watch } = this.state.whatHappened;
    const step = watch && watch !== this.#revealed && this.renderRoot.querySelector(".current");
    if (step) reveal(step, DISCLOSURES_HEIGHT);
    this.#revealed = watch;
  }

  /** @override */
  render() {
    const answer = this.#answer;
    const isBusy = answer?.link !== runLink(this.state);
    const isOutdated = isBusy && !isStillTrue(answer, this.state);
    const note = isEmbed ? "" : this.state.senderNote;
    const size = answer?.result ? lengthClass(answer.result, note) : "";
    return html`<section class=${size} aria-label="What happened" aria-busy=${isBusy}>
      ${note === "" ? nothing : senderNote(note)}
      <div class="answer ${isOutdated ? "outdated" : ""}">
        ${isOutdated ? html`<p class="replaying soft">Replaying the run…</p>` : nothing}
        ${answer?.result ? this.#result(answer.result, isBusy && !isOutdated) : nothing}
        ${answer?.error ? html`<p role="alert">What happened cannot be shown: ${answer.error}.</p>` : nothing}
      </div>
    </section>`;
  }

  /** @param {WhatHappened} result @param {boolean} isUpdating */
  #result(result, isUpdating) {
    const { setup, steps } = result;
    const reached = this.#reached;
    const playhead = { reached, current: this.state.whatHappened.watch?.index ?? reached - 1 };
    const hint = html`<p class="soft">Inject a fault or send a write, and its steps appear here.</p>`;
    const updating = isUpdating ? html`<span class="replaying"> · Updating…</span>` : nothing;
    const eyebrow = html`<p class="eyebrow num">${this.#outcomeLabel(result)}${updating}</p>`;
    const goTo = (/** @type {number} */ tick) => this.#goTo(result, tick);
    return html`<div class="result">
      ${resultHeader(result, eyebrow, steps.length > 0 && this.#canWatch ? this.#watchButton(result) : nothing)}
      <p class="setup">${setup.join(" ")}</p>
      ${steps.length > 0 ? stepTable(result, playhead, goTo) : hint}
      ${foldedFaults(result, goTo)} ${this.#offer(result)}
    </div>`;
  }

  /** @param {WhatHappened} result */
  #outcomeLabel({ outcome_at: tick, until }) {
    if (tick >= until) return `Outcome up to ${secondsText(tick)}`;
    return `Outcome at ${secondsText(tick)}${this.#isOutcomeLater ? ", later in the run" : ""}`;
  }

  /** @param {WhatHappened} result */
  #watchButton(result) {
    const { commands } = this.app;
    const isWatching = this.state.whatHappened.watch !== null;
    const press = () => {
      if (isWatching) return commands.stopWatching();
      if (!isStillTrue(this.#answer, this.state)) return;
      showOutageGroup(this.app, result.group);
      void commands.watch(result.steps, runLink(this.state));
      this.dispatchEvent(new Event("watch", { bubbles: true }));
    };
    const [label, icon] = isWatching ? ["Stop", "M1 1h8v8H1Z"] : ["Watch", "M1 0l9 5-9 5Z"];
    return html`<button class="watch" title="Plays the steps, and skips the waits between them" @click=${press}>
      <svg viewBox="0 0 10 10" aria-hidden="true"><path d=${icon} /></svg>${label}
    </button>`;
  }

  /** @param {WhatHappened} result @param {number} tick */
  #goTo({ group }, tick) {
    showOutageGroup(this.app, group);
    void this.app.commands.seek({ tick, step: 0 });
  }

  /** @param {WhatHappened} result */
  #offer({ offer }) {
    if (!offer) return nothing;
    const accept = () => {
      // The pressed button is about to disappear.
      /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(".watch"))?.focus({ preventScroll: true });
      this.app.whatHappened.chooseAgain();
    };
    return html`<p class="offer"><button @click=${accept}>Show instead: ${offer.label}</button></p>`;
  }
}

customElements.define("vsr-what-happened", WhatHappenedPanel);
