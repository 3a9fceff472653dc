/** What the dare puts on the card: where the write has copies, what the cluster has repaired, and the score. */

import { html } from "lit";
import { currentUrl } from "../../browser/current-url.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { isEmbed } from "../../browser/host.js";
import { publicUrl } from "../../browser/public-address.js";
import { counted } from "../../pure/format.js";
import { progressAt } from "../../pure/story/challenge.js";
import { DARE_BEST } from "../../pure/story/library.js";
import { CardSource, spacer, withMain } from "./card-source.js";
import { valuesOf } from "./challenge-content.js";
import { UrlCopier } from "./url-copier.js";

/** @import { OpCopies, Telling } from "../../pure/types.js" */
/** @import { CardContent } from "./card-source.js" */

/** @param {OpCopies[]} copies */
const total = (copies) => copies.reduce((sum, it) => sum + Number(it.in_memory) + Number(it.in_wal), 0);

export class DareContent extends CardSource {
  /** @override */
  restMs = 100;

  /** The engine cannot be read during a seek, so the last copies stay. @type {OpCopies[]} */
  #copies = [];
  /** The latest copy that the cluster made while this card was watching. */
  #repair = { text: "", tick: 0 };
  /** The hint on show, and the number of moves at which it was asked for. */
  #hint = { number: 0, moves: -1 };
  #copier = new UrlCopier(this.card);
  #wasSolved = false;

  /** @override */
  watched() {
    const { run, story } = this.state;
    return [run.frame, run.seeking, story.ruling];
  }

  /** @override @param {Telling} story @returns {CardContent} */
  content(story) {
    const { frame, shown } = this.state.run;
    const { ruling, isJudging } = this.state.story;
    const op = frame?.data.writes[0]?.op ?? 0;
    this.#read(op);
    const { used, verdict } = progressAt(ruling, shown);
    const id = story.name ?? "";
    const toBeat = /^[1-9]\d{0,2}$/.exec(currentUrl().searchParams.get("beat") ?? "")?.[0];
    const friend = toBeat ? `Your friend needed ${toBeat}.` : "";
    const moves = counted(used, "move", "moves");
    const common = { head: html`<span>Challenge</span>`, spacers: spacers(story) };
    if (!isJudging && verdict?.outcome === "solved") {
      const canImprove = used > DARE_BEST[id];
      const score = canImprove ? `It can be done in ${DARE_BEST[id]}.` : "That is the best known score.";
      return {
        ...common,
        headline: announced(`You lost “hi” in ${moves}`),
        text: statusLine(html`<b>${score} ${friend}</b>`),
        body: html`<p>${valuesOf(story, "explanation")}</p>${this.#copier.field("URL of the dare")}`,
        buttons: this.#wonButtons(id, used, canImprove),
      };
    }
    // Thinking for a long time is no failure.
    const refusal = !isJudging && verdict?.outcome !== "not-reached" && verdict?.reason;
    return {
      ...common,
      headline: announced(op ? `Lose “hi”: ${counted(total(this.#copies), "copy", "copies")} left` : "Lose “hi”"),
      text: statusLine(refusal || this.#status(story, used)),
      body: this.#list(),
      buttons: [{ label: "Hint", work: () => this.#showNextHint(story, used) }, this.#retry(id)],
      note: html`<span class="score soft num">${moves}. ${friend}</span>`,
    };
  }

  /** On a small screen, the card of the last move would hide the result. @override */
  updated() {
    const isSolved = progressAt(this.state.story.ruling, this.state.run.shown).verdict?.outcome === "solved";
    if (isSolved && !this.#wasSolved) this.app.store.selection.clear();
    this.#wasSolved = isSolved;
  }

  /** @param {number} op 0 until the write is acknowledged */
  #read(op) {
    const [before, { tick }] = [this.#copies, this.state.run.shown];
    this.#copies = op ? (this.app.now.copies(op) ?? before) : [];
    const isAhead = tick > this.#repair.tick;
    const id = this.#copies.findIndex((it, each) => it.in_wal && before[each]?.in_wal === false);
    let { text } = this.#repair;
    if (id >= 0 && isAhead) text = `The cluster repaired itself: R${id} has stored a new copy.`;
    else if (tick < this.#repair.tick || total(this.#copies) < total(before)) text = "";
    this.#repair = { text, tick };
  }

  /** @param {Telling} story @param {number} moves */
  #status(story, moves) {
    if (this.#copies.length === 0) return "Press Play: the write is not acknowledged yet.";
    if (this.#hint.moves === moves) return html`<b>Hint ${this.#hint.number}.</b> ${valuesOf(story, "hint")[this.#hint.number - 1]}`;
    if (this.#repair.text) return html`<b>${this.#repair.text}</b>`;
    if (moves === 0) return story.hook;
    return this.state.playback.isPlaying ? "Time is running, in slow motion. You may pause." : "Paused. Each move takes 10 ms.";
  }

  #list() {
    const item = (/** @type {OpCopies} */ copies, /** @type {number} */ id) =>
      html`<li class=${total([copies]) === 0 ? "none" : ""}><b>R${id}</b> ${copies.text}</li>`;
    return html`<ul class="copies" aria-label="Copies">${this.#copies.map(item)}</ul>`;
  }

  /** @param {Telling} story @param {number} moves */
  #showNextHint(story, moves) {
    this.#hint = { number: (this.#hint.number % valuesOf(story, "hint").length) + 1, moves };
    this.card.requestUpdate();
  }

  /** @param {string} id of the challenge @param {number} moves @param {boolean} canImprove */
  #wonButtons(id, moves, canImprove) {
    const url = publicUrl(new URL(`${FRONT_PAGE}?beat=${moves}#challenge=${id}`, location.href).href);
    const share = { label: "Dare a friend", work: () => this.#copier.copy(url, "URL copied. It shows your score, but not your moves.") };
    const onward = isEmbed ? [] : [{ label: "Back to the course", work: () => this.app.course.show() }];
    return withMain(canImprove ? [this.#retry(id), share, ...onward] : [...onward, share, this.#retry(id)]);
  }

  /** @param {string} id */
  #retry(id) {
    const work = () => {
      this.#hint = { ...this.#hint, moves: -1 };
      this.#copier.clear();
      return this.app.audience.openChallenge(id);
    };
    return { label: "Try again", work };
  }
}

/** @param {string} headline */
const announced = (headline) => html`<span aria-live="polite">${headline}</span>`;

/** @param {unknown} text */
const statusLine = (text) => html`<p role="status">${text}</p>`;

/** Room for the copies under the longest status line. @param {Telling} story */
function spacers(story) {
  const lines = [story.hook, ...valuesOf(story, "hint").map((hint) => `Hint 0. ${hint}`)];
  return lines.map((line) => spacer("Lose “hi”", line, html`<div class="copies-room"></div>`));
}
