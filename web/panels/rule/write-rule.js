/**
 * “Write a rule”: the editor, the stages of its check, and the result. It fills its box, and leaves the shown run alone,
 * so that Find bugs, an embed and a story's card can all hold it. It has the attribute `reading` while a new failure is shown.
 */

import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { isEmbed } from "../../browser/host.js";
import { openInNewTab } from "../../browser/new-tab.js";
import { FRONT_PAGE, isEmbedsOnly } from "../../browser/site.js";
import { mergeLink } from "../../pure/link.js";
import { onDemand } from "../../pure/on-demand.js";
import { ALL_RULES, exerciseOf, singleRules } from "../../pure/rule/exercise.js";
import { checkStatus } from "../../pure/rule/status.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { messageOf } from "../../state/errors.js";
import { segmentStyles, tabList } from "../controls/tab-list.js";
import { loadFailure } from "../lazy.js";
import { Panel, shared } from "../panel.js";
import { UrlCopier } from "../story/url-copier.js";
import "../what-happened/failure.js";
import { wrongDecision } from "./decision.js";
import { reviewStyles } from "./review-styles.js";
import "./rule-input.js";
import { stageList } from "./stages.js";
import { writeRuleStyles } from "./styles.js";
import { frontPageUrl, ruleButton, togetherStages, togetherStatus, togetherStyles } from "./together.js";

/** @import { Exercise } from "../../pure/rule/exercise.js" */
/** @import { RuleFailure, RuleInfo, RuleName, RuleOutcome } from "../../pure/types.js" */
/** @import { RuleCheck } from "../../state/analysis/rule-checker.js" */
/** @import { State } from "../panel.js" */
/** @import { ReviewScreen } from "./review.js" */
/** @import { RuleInput } from "./rule-input.js" */

/** @type {Record<RuleName, { label: string }>} */
const RULE_TABS = { commit: { label: "Commit" }, "new-request": { label: "New request" }, log: { label: "Log" } };
const INVITATION = "Write the rule. The real replicas run it, and the simulator tries to break it.";
const REDRAW_MS = 150;

export class WriteRule extends Panel {
  /** @override */
  static properties = { ...Panel.properties, exercise: { attribute: false } };

  /** @override */
  static styles = [shared, segmentStyles, writeRuleStyles, togetherStyles, reviewStyles];

  #id = "";
  #loadError = "";
  /** How many hints are open. The answer follows the last. */
  #hints = 0;
  /** In a small box, a new failure covers the editor until the visitor goes back to it. */
  #isReading = false;
  #wasRunning = false;
  /** Of several rules, the one that is being edited. @type {number | null} */
  #line = null;
  #copier = new UrlCopier(this);
  /** @type {ReviewScreen | null} */
  #reviewScreen = null;
  /** @type {unknown} */
  #reviewError = null;

  constructor() {
    super();
    /** From a screen that has its own headline. Null for the one that the URL names. @type {Exercise | null} */
    this.exercise = null;
  }

  get #exercise() {
    return this.exercise ?? this.state.jobs.exercise;
  }

  get #isTogether() {
    return this.#exercise.rule === ALL_RULES;
  }

  /** Null unless the exercise is a code review, and its code has loaded. */
  get #review() {
    return this.#exercise.review ? this.#reviewScreen : null;
  }

  get #isWithheld() {
    return this.#review?.isNamed === false;
  }

  /** The rule in the field. */
  get #edited() {
    return singleRules(this.#exercise)[this.#line ?? this.#review?.suspect ?? 0] ?? this.#exercise;
  }

  get #checker() {
    return this.app.jobs.get(RuleChecker);
  }

  get #isRunning() {
    return this.#checker.checkOf(this.#exercise)?.isRunning ?? false;
  }

  get #input() {
    return /** @type {RuleInput} */ (this.renderRoot.querySelector("vsr-rule-input"));
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#checker
      .load(!isEmbed)
      .catch((error) => (this.#loadError = messageOf(error)))
      .then(() => this.requestUpdate());
  }

  /** @override @param {Readonly<State>} state */
  watched({ jobs }) {
    return [jobs.exercise, jobs.ruleDrafts, jobs.ruleChecks];
  }

  /** Drawing the seeds for every report would take the CPU from the check. @override */
  async scheduleUpdate() {
    if (this.#wasRunning && this.#isRunning) await new Promise((resolve) => setTimeout(resolve, REDRAW_MS));
    super.scheduleUpdate();
  }

  /** @override */
  willUpdate() {
    const exercise = this.#exercise;
    if (exercise.review !== undefined && !this.#review && !this.#reviewError) void this.#loadReview();
    if (this.#wasRunning && !this.#isRunning) this.#isReading = this.#checker.checkOf(exercise)?.outcome?.kind === "failed";
    if (exercise.id === this.#id || !this.#checker.infoOf(this.#edited)) return;
    this.#line = null;
    [this.#id, this.#hints, this.#isReading, this.#wasRunning] = [exercise.id, 0, false, false];
    // The draft came from either the URL or storage, and the other needs it too.
    this.#checker.setDraft(exercise, this.#checker.draftOf(exercise));
  }

  async #loadReview() {
    this.#reviewError = null;
    try {
      const { ReviewScreen } = await onDemand("the review", () => import("./review.js"));
      this.#reviewScreen ??= new ReviewScreen(this);
      if (this.#exercise.review === "") this.#reviewScreen.reviewer.chooseSeed();
    } catch (error) {
      this.#reviewError = error;
    }
    this.requestUpdate();
  }

  /** @override */
  updated() {
    this.#review?.reviewer.recordIfDone();
    this.toggleAttribute("reading", this.renderRoot.querySelector(".reading") !== null);
    const hasEnded = this.#wasRunning && !this.#isRunning;
    const { outcome, error } = this.#checker.checkOf(this.#exercise) ?? {};
    if (hasEnded && (outcome || error)) this.#scrollTo(".result");
    const focused = /** @type {ShadowRoot} */ (this.renderRoot).activeElement;
    const isFocusCovered = hasEnded && focused?.getClientRects().length === 0;
    if (isFocusCovered) this.#focus(".body");
    this.#wasRunning = this.#isRunning;
  }

  /** @override */
  render() {
    const [checker, exercise] = [this.#checker, this.#edited];
    const [info, parsed, check] = [checker.infoOf(exercise), checker.parse(exercise), checker.checkOf(exercise)];
    const review = this.#review;
    if (!info || !parsed || (exercise.review !== undefined && !review)) return this.#placeholder();
    const current = checker.compile(this.#exercise)?.text === check?.text ? check : undefined;
    const { headline, sentence } = this.#status(info, current);
    const input = html`<vsr-rule-input .info=${info} .text=${checker.draftOf(exercise)}
      .error=${parsed.kind === "error" ? parsed : null} @edit=${this.#edit} @check=${this.#check}></vsr-rule-input>`;
    const hasTabs = !this.exercise && !isEmbed && !this.#isTogether;
    return html`<section class=${this.#isReading && current?.outcome ? "reading" : ""} aria-label="Write a rule">
      <header class=${this.exercise ? "unseen" : ""} role="status" aria-busy=${this.#isRunning}>
        <h2>${headline}</h2>
        <p class="soft num">${sentence}</p>
      </header>
      <div class="cards">
        <div class="card editor">
          <div class="top" ?hidden=${!hasTabs}><h3>Your rule</h3>${hasTabs ? this.#tabs(info) : nothing}</div>
          ${review?.task()}
          ${this.#isTogether ? this.#allRules(input) : keyed(exercise.id, input)}
          ${this.#stages(info, current)}
          ${review?.links(() => this.#backToRule())}
        </div>
        <div class="card result ${check?.outcome ? "" : "empty"}" role="group" aria-label="Result">
          ${check?.outcome ? this.#outcome(check.outcome, check, !current) : pending(current)}
        </div>
      </div>
      ${this.#footer(info, current)}
    </section>`;
  }

  /** @param {RuleInfo} info @param {RuleCheck | undefined} check of the current draft */
  #status(info, check) {
    if (this.#review) return this.#review.status(check);
    if (this.#isTogether) return togetherStatus(this.#checker.catalog, check);
    return check ? checkStatus(check) : { headline: info.question, sentence: INVITATION };
  }

  /** @param {RuleInfo} info @param {RuleCheck | undefined} check of the current draft */
  #stages(info, check) {
    // Below a review's question, idle stages would look like its answers.
    if (this.#review && !check) return nothing;
    return this.#isTogether ? togetherStages(this.#checker.catalog, check) : stageList(info, this.#edited, check);
  }

  /** @param {unknown} input the field, which takes the place of the rule that is being edited */
  #allRules(input) {
    if (this.#isWithheld) return this.#review?.choices(() => this.#showBlame());
    const checker = this.#checker;
    const rows = singleRules(this.#exercise).map((single, line) => {
      const info = checker.infoOf(single);
      return line === this.#line ? input : info && ruleButton(info, checker.draftOf(single), () => this.#editLine(line));
    });
    return html`<div class="together">${rows}</div>`;
  }

  /** The pressed button has gone, so the focus goes to the verdict, or to Stop until there is one. */
  async #showBlame() {
    [this.#line, this.#hints, this.#isReading] = [null, 0, !this.#isRunning];
    this.requestUpdate();
    await this.updateComplete;
    this.#scrollTo(".result");
    this.#focus(this.#isRunning ? ".check" : ".body");
  }

  /** @param {string} selector */
  #focus(selector) {
    /** @type {HTMLElement | null} */ (this.renderRoot.querySelector(selector))?.focus({ preventScroll: true });
  }

  /** @param {number} line */
  async #editLine(line) {
    [this.#line, this.#hints] = [line, 0];
    this.requestUpdate();
    await this.updateComplete;
    await this.#input.updateComplete;
    this.#revealInput();
    this.#input.focus();
  }

  /** Of three rules, the last can be below the fold. Which box scrolls depends on the layout. */
  #revealInput() {
    if (!this.#isTogether || !this.#input) return;
    for (const selector of [".editor", ".cards"]) {
      const box = /** @type {HTMLElement} */ (this.renderRoot.querySelector(selector));
      const [inner, outer] = [this.#input.getBoundingClientRect(), box.getBoundingClientRect()];
      if (inner.bottom > outer.bottom) box.scrollBy(0, Math.min(inner.top - outer.top, inner.bottom - outer.bottom));
    }
  }

  /** @param {string} text the rules that passed together */
  #togetherButtons(text) {
    if (this.#review) return this.#review.recapButton();
    if (isEmbedsOnly) return nothing;
    const url = frontPageUrl(new URLSearchParams({ rule: ALL_RULES, expr: text }).toString());
    return html`${this.#copier.field("URL of your rules")}
      <button @click=${() => this.#copier.copy(url, "URL copied.")}>Copy URL</button>`;
  }

  #placeholder() {
    const { catalog } = this.#checker;
    if (this.#loadError) return html`<p class="lazy" role="alert">${this.#loadError}</p>`;
    const retry = () => this.#loadReview();
    if (this.#reviewError) return html`<p class="lazy" role="alert">${loadFailure(this.#reviewError, retry)}</p>`;
    const isLoading = catalog.length === 0 || this.#exercise.review !== undefined;
    if (isLoading) return html`<p class="lazy" aria-busy="true">Loading the editor…</p>`;
    return html`<p class="lazy" role="alert">
      There is no rule named “${this.#exercise.rule}”. Choose one:
      ${catalog.map(({ name }) => html`<button @click=${() => this.#choose(name)}>${name}</button> `)}
    </p>`;
  }

  /** @param {RuleInfo} info */
  #tabs(info) {
    return tabList("Rule", RULE_TABS, info.name, (name) => name !== info.name && this.#choose(name));
  }

  /** @param {RuleName} name */
  #choose(name) {
    this.app.store.jobs.openExercise(exerciseOf(name));
  }

  /** It stays while the rule is corrected. @param {RuleOutcome} outcome @param {RuleCheck} check @param {boolean} isStale */
  #outcome(outcome, check, isStale) {
    const [review, text] = [this.#review, check.text];
    const whatHappened = this.#isWithheld ? check.withheld : check.whatHappened;
    const stale = isStale ? html`<span class="tag soft">Before your edit</span>` : nothing;
    const back = html`<button class="back" @click=${this.#backToRule}>${this.#backLabel}</button>`;
    if (outcome.kind === "passed") {
      return html`<div class="top"><h3>No run broke it</h3>${stale}</div>
        <div class="body" tabindex="0">
          <p class="accepted"><code translate="no">${text}</code></p>
          ${this.#review?.flaw()}
          ${[outcome.summary, ...outcome.notes].map((note) => html`<p class="conclusion">${note}</p>`)}
        </div>
        <div class="actions">${this.#isTogether ? this.#togetherButtons(text) : [back, this.#nextRule()]}</div>`;
    }
    const { failure } = outcome;
    const run = failure.stage === "attack" ? this.#exercise.attack?.name : failure.title;
    const verdict = html`<b class="verdict">${failure.headline} · </b>`;
    const origin = html`<p class="source soft">${review ? nothing : verdict}${run}. ${this.#openButton(failure)} ${stale}</p>`;
    const source = [review?.blame(failure, text), this.#isWithheld ? nothing : origin];
    const steps = html`<vsr-failure class="${failure.harm} ${failure.stage}" .link=${failure.link} .result=${whatHappened}
      .isCalm=${this.state.preferences.isCalm} @toggle=${() => this.#scrollTo(".result")}>${source}</vsr-failure>`;
    return html`<div class="body" tabindex="0">
        ${whatHappened ? steps : html`${source}<p class="harm">${failure.harm_text}</p>`}
        ${failure.decision && !this.#isWithheld ? wrongDecision(failure.decision, whatHappened?.steps ?? [], this.#isTogether) : nothing}
      </div>`;
  }

  get #backLabel() {
    return this.#review?.backLabel ?? "Edit the rule";
  }

  #nextRule() {
    const { catalog } = this.#checker;
    const next = catalog[catalog.findIndex(({ name }) => name === this.#exercise.rule) + 1];
    if (!next || this.exercise || isEmbed) return nothing;
    const open = async () => {
      this.#choose(next.name);
      await this.updateComplete;
      await this.#input.updateComplete;
      await this.#backToRule();
    };
    return html`<button @click=${open}>Write the next rule</button>`;
  }

  /** @param {RuleFailure} failure */
  #openButton({ link }) {
    if (isEmbedsOnly) return nothing;
    if (isEmbed || this.exercise) {
      return html`<a href="${FRONT_PAGE}#${link}" target="_blank" rel="noopener" @click=${openInNewTab}>Open this run</a>`;
    }
    const open = () => this.app.commands.open(link, { isCalm: true, isGiven: true });
    return html`<button class="link" @click=${open}>Open this run</button>`;
  }

  /** @param {RuleInfo} info @param {RuleCheck | undefined} check */
  #footer(info, check) {
    const { hints, answer } = this.#review && this.#isWithheld ? this.#review.generalHelp : info;
    const answers = answer ? [html`One rule that passes: <code translate="no">${answer}</code>`] : [];
    const texts = [nothing, ...hints, ...answers];
    this.#hints %= texts.length;
    const hintLabels = hints.map((_, index) => (index === 0 ? "Hint" : "Next hint"));
    const labels = [...hintLabels, ...answers.map(() => "Show me"), "Hide hint"];
    const nextHint = () => {
      this.#hints = (this.#hints + 1) % texts.length;
      this.requestUpdate();
    };
    const { seeds = 1, seeds_passed: passed = 0 } = check?.progress ?? {};
    const { label, work, isMain } = this.#mainButton(check?.outcome?.kind === "passed");
    return html`<footer class=${this.#hints > 0 ? "hinting" : ""}>
      <progress aria-label="Progress" value=${passed / seeds} ?hidden=${!this.#isRunning}></progress>
      <p aria-live="polite">${texts[this.#hints]}</p>
      <button ?hidden=${this.#isTogether && this.#line === null && !this.#review} @click=${nextHint}>${labels[this.#hints]}</button>
      <button class="edit main" @click=${this.#backToRule}>${this.#backLabel}</button>
      <button class="check ${isMain ? "main" : ""}" @click=${work}>${label}</button>
    </footer>`;
  }

  /** @param {boolean} hasPassed */
  #mainButton(hasPassed) {
    if (this.#isRunning) return { label: "Stop", work: () => this.#checker.stop(), isMain: true };
    if (hasPassed && this.#exercise.replay) return { label: "Replay your attack", work: this.#replayAttack, isMain: true };
    if (this.#review) return { label: "Run the check", work: this.#check, isMain: !hasPassed && !this.#isWithheld };
    return { label: this.#isTogether ? "Check my rules" : "Check my rule", work: this.#check, isMain: !hasPassed };
  }

  async #replayAttack() {
    const { commands, store } = this.app;
    const link = mergeLink(this.#exercise.replay ?? "", this.#checker.compile(this.#exercise)?.keys ?? {});
    await commands.open(link, { isCalm: true, isGiven: true }, () => store.playback.play());
  }

  /** @param {CustomEvent<string>} event */
  #edit({ detail: text }) {
    this.#checker.stop();
    this.#isReading = false;
    const change = () => this.#checker.setDraft(this.#edited, text);
    if (this.#review) this.#review.reviewer.edit(change);
    else change();
  }

  async #check() {
    if (this.#checker.start(this.#exercise)) return;
    const isWrong = (/** @type {Exercise} */ single) => this.#checker.compile(single) === null;
    if (this.#isTogether) await this.#editLine(singleRules(this.#exercise).findIndex(isWrong));
    this.#scrollTo(".editor");
    this.#input.selectError();
  }

  async #backToRule() {
    this.#isReading = false;
    if (this.#review?.isNamed) this.#line = this.#review.suspect;
    this.requestUpdate();
    await this.updateComplete;
    await this.#input?.updateComplete;
    this.#scrollTo(".editor");
    if (this.#input) this.#input.focus();
    else this.#focus(".editor :is(.task, .together button)");
  }

  /** `scrollIntoView` would scroll an embed's host too. @param {".editor" | ".result"} selector */
  #scrollTo(selector) {
    const card = /** @type {HTMLElement} */ (this.renderRoot.querySelector(selector));
    (card.querySelector(".body") ?? card).scrollTo(0, 0);
    card.parentElement?.scrollTo(0, card.offsetTop);
    if (selector === ".editor") this.#revealInput();
  }
}

/** @param {RuleCheck | undefined} check one without an outcome */
function pending(check) {
  if (check?.error) return html`<p class="harm" role="alert">${check.error}</p>`;
  const idle = "The check runs a cluster with your rule through each listed case. If one fails, you see here what happened.";
  return html`<p class="soft num">${check ? checkStatus(check).sentence : idle}</p>`;
}

customElements.define("vsr-write-rule", WriteRule);
