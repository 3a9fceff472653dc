/** What the editor of three rules adds for the finale's code review. Until a rule is named, nothing may point at one. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { isEmbedsOnly } from "../../browser/site.js";
import { RULE_NAMES } from "../../pure/rule/exercise.js";
import { exerciseQuery, puzzleOf, reviewedRules, wrongForm } from "../../pure/rule/review.js";
import { checkStatus } from "../../pure/rule/status.js";
import { RuleChecker } from "../../state/analysis/rule-checker.js";
import { Reviewer } from "../../state/course/review.js";
import { UrlCopier } from "../story/url-copier.js";
import { frontPageUrl } from "./together.js";

/** @import { RuleFailure, RuleInfo, RuleName } from "../../pure/types.js" */
/** @import { RuleCheck } from "../../state/analysis/rule-checker.js" */
/** @import { WriteRule } from "./write-rule.js" */

const TITLE = "Finale: a code review";
const TASK = "A colleague rewrote three rules, and tested one failover of three replicas. Exactly one rule is wrong.";
const DONE = { headline: "Review done: all three pass", sentence: "You can approve the change." };
/** They are the same for every seed. */
const HINTS = [
  "Run the check. It shows a run that fails, and you work out which rule let that happen.",
  "Try each rule on paper: with 2 and 5 replicas, with a late or skipped request number, and after a restart.",
];

export class ReviewScreen {
  #host;
  #copier;

  /** @param {WriteRule} host */
  constructor(host) {
    this.#host = host;
    this.#copier = new UrlCopier(host);
    this.reviewer = new Reviewer(host.app.store, this.#checker, !isEmbed);
  }

  get #checker() {
    return this.#host.app.jobs.get(RuleChecker);
  }

  get #exercise() {
    return this.#host.state.jobs.exercise;
  }

  get isNamed() {
    return Boolean(this.#exercise.guess);
  }

  /** The line of the rule to fix: the one that the check blames, or else the one that was named. */
  get suspect() {
    const outcome = this.#checker.checkOf(this.#exercise)?.outcome;
    const blamed = outcome?.kind === "failed" ? outcome.failure.decision?.rule : undefined;
    return RULE_NAMES.indexOf(blamed ?? this.#exercise.guess ?? RULE_NAMES[0]);
  }

  /** @returns {{ hints: string[], answer?: string }} */
  get generalHelp() {
    return { hints: HINTS };
  }

  get backLabel() {
    return this.isNamed ? `Fix the ${RULE_NAMES[this.suspect]} rule` : "Name the wrong rule";
  }

  /** @param {RuleCheck | undefined} check of the current drafts */
  status(check) {
    const task = this.isNamed ? "Fix the rule, and run the check." : "Name the wrong rule, see what it breaks, and fix it.";
    if (!check) return { headline: TITLE, sentence: task };
    if (check.outcome?.kind === "passed") return DONE;
    if (!check.outcome) return check.isRunning ? { ...checkStatus(check), headline: TITLE } : checkStatus(check);
    const sentence = this.isNamed ? "Fix the rule, and check again." : "Read what happened, and name the wrong rule.";
    return { headline: "The change fails the check", sentence };
  }

  /** Above the rules. */
  task() {
    const { guess } = this.#exercise;
    if (!guess) return html`<p class="task" tabindex="-1">${TASK} <b>Which?</b></p>`;
    if (!this.reviewer.isBorrowed) return html`<p class="task">You named the ${guess} rule. Press a rule to edit it.</p>`;
    return html`<p class="task">
      This URL holds someone’s answer, which names the ${guess} rule. It does not count for your course.
    </p>`;
  }

  /** The rules with their names explained, before any can be edited. @param {() => void} onNamed */
  choices(onNamed) {
    const lines = this.#checker.draftOf(this.#exercise).split("\n");
    const choose = (/** @type {RuleName} */ rule) => {
      this.reviewer.name(rule);
      onNamed();
    };
    // Beside a failure, the three rules fit only without their names' meanings.
    const isFolded = Boolean(this.#checker.checkOf(this.#exercise)?.outcome);
    const items = this.#checker.catalog.map((info, line) => choice(info, lines[line], isFolded, () => choose(info.name)));
    return html`<ul class="choices ${isFolded ? "folded" : ""}" aria-label="The three rules">${items}</ul>`;
  }

  /** Below the rules. @param {() => void} onAnother */
  links(onAnother) {
    const another = () => {
      this.#copier.clear();
      this.reviewer.another();
      onAnother();
    };
    const { ruleDrafts } = this.#host.state.jobs;
    /** @param {string} query @param {string} confirmation */
    const copy = (query, confirmation) => () => this.#copier.copy(frontPageUrl(query), confirmation);
    const puzzle = copy(exerciseQuery(puzzleOf(this.#exercise)), "URL copied, without your answer.");
    const solution = copy(exerciseQuery(this.#exercise, ruleDrafts), "URL copied, with your answer.");
    return html`<div class="review-links">
      <button ?hidden=${isEmbedsOnly} @click=${puzzle}>Copy puzzle URL</button>
      <button ?hidden=${isEmbedsOnly || !this.isNamed} @click=${solution}>Copy solution URL</button>
      <button @click=${another}>Review another</button>
      ${this.#copier.field("URL of the review")}
    </div>`;
  }

  /** @param {RuleFailure} failure @param {string} checked the rules that failed */
  blame({ decision }, checked) {
    const { guess, review = "" } = this.#exercise;
    if (!guess) return html`<p class="blame">Which rule let this happen? Name it to see what the check blames.</p>`;
    if (!decision) return html`<p class="blame">The check blames no single rule for this run.</p>`;
    const blames = `blames the ${decision.rule} rule`;
    // After an edit, the bug may be the visitor's own.
    if (checked !== reviewedRules(review)) return html`<p class="blame">With your edits, the check ${blames}.</p>`;
    if (decision.rule === guess) return html`<p class="blame right">Right: the check ${blames}.</p>`;
    return html`<p class="blame">You named the ${guess} rule, but the check ${blames}.</p>`;
  }

  /** What was wrong, once it is fixed. */
  flaw() {
    const { text, flaw } = wrongForm(this.#exercise.review ?? "");
    return html`<p class="conclusion">The wrong rule was <code translate="no">${text}</code>. ${flaw}</p>`;
  }

  recapButton() {
    if (isEmbed || this.reviewer.isBorrowed) return nothing;
    return html`<button class="main" @click=${() => this.#host.app.course.show()}>See the recap</button>`;
  }
}

/** @param {RuleInfo} info @param {string} text @param {boolean} isFolded @param {() => void} choose */
function choice({ name, lead, note, names }, text, isFolded, choose) {
  const meanings = names.map((each) => html`<li><code translate="no">${each.name}</code>: ${each.meaning}</li>`);
  const help = html`<ul class="meanings soft">${meanings}<li>${note}</li></ul>`;
  return html`<li>
    <p>${lead}</p>
    <code class="proposed" translate="no">${text}</code>
    <button @click=${choose}>Blame the ${name} rule</button>
    ${isFolded ? html`<details><summary class="soft">What the names mean</summary>${help}</details>` : help}
  </li>`;
}
