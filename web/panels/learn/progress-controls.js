/** Resets the course's progress, moves it between devices in a URL, and renders its host again when it changes. */

import { html, nothing } from "lit";
import { publicUrl } from "../../browser/public-address.js";
import { currentUrl } from "../../browser/current-url.js";
import { FRONT_PAGE } from "../../browser/site.js";
import { RULE_NAMES } from "../../pure/rule/exercise.js";
import { COURSE_IDS } from "../../pure/story/course.js";
import { decodeProgress, encodeProgress } from "../../pure/story/progress.js";
import { forgetReviews } from "../../state/course/review.js";
import { savedProgress } from "../../state/course/saved-progress.js";
import { messageOf } from "../../state/errors.js";
import { UrlCopier } from "../story/url-copier.js";
import { fragmentForm } from "../../pure/share/url-forms.js";

/** @import { Progress, Rules } from "../../pure/story/progress.js" */
/** @import { Panel } from "../panel.js" */

const NOT_SAVED = "This browser is not saving your progress, so a reload loses it. Copy the progress URL to keep it.";
const STORAGE_NOTE = "Progress is stored in this browser only. Safari may delete it after seven days without a visit.";

/** @param {string} name */
const ruleKey = (name) => `progress-${name}`;

export class ProgressControls {
  #host;
  #copier;
  /** What Undo restores. @type {{ results: Progress, rules: Rules, restores: (() => void)[] } | null} */
  #removed = null;
  #importError = "";
  #render = () => this.#host.requestUpdate();
  /** A progress URL that is opened in this tab differs only in its fragment. */
  #navigated = () => {
    this.#import();
    this.#render();
  };

  /** @param {Panel} host */
  constructor(host) {
    this.#host = host;
    this.#copier = new UrlCopier(host);
    host.addController(this);
  }

  get wasReset() {
    return this.#removed !== null;
  }

  hostConnected() {
    addEventListener("storage", this.#render);
    addEventListener("hashchange", this.#navigated);
    savedProgress.addEventListener("change", this.#render);
    this.#import();
  }

  hostDisconnected() {
    removeEventListener("storage", this.#render);
    removeEventListener("hashchange", this.#navigated);
    savedProgress.removeEventListener("change", this.#render);
  }

  /** Reset and Undo are one button, which keeps the focus. */
  buttons() {
    const isEmpty = savedProgress.read().size === 0;
    if (isEmpty && !this.wasReset) return nothing;
    return html`<button class="link" ?disabled=${isEmpty} @click=${() => this.#copy()}>Copy progress URL</button>
      <button class="link" @click=${() => this.#resetOrUndo()}>${this.wasReset ? "Undo reset" : "Reset"}</button>`;
  }

  messages() {
    const messages = [this.#importError, savedProgress.isSaved ? "" : NOT_SAVED].filter(Boolean);
    return html`${messages.map((text) => html`<p role="alert">${text}</p>`)}${this.#copier.field("Progress URL")}`;
  }

  storageNote() {
    return savedProgress.isSaved && savedProgress.read().size > 0 ? html`<p class="soft">${STORAGE_NOTE}</p>` : nothing;
  }

  #resetOrUndo() {
    if (this.#removed) {
      savedProgress.merge(this.#removed.results, this.#removed.rules);
      for (const restore of this.#removed.restores) restore();
      this.#removed = null;
    } else {
      const { store, places, course } = this.#host.app;
      const restores = [places.forget(COURSE_IDS), forgetReviews(store), course.forgetWork()];
      this.#removed = { rules: savedProgress.rules(), results: savedProgress.reset(), restores };
    }
    this.#copier.clear();
  }

  #copy() {
    const url = new URL(`${FRONT_PAGE}?view=stories&progress=${encodeProgress(savedProgress.stored())}`, location.href);
    for (const [name, text] of Object.entries(savedProgress.rules())) url.searchParams.set(ruleKey(name), text);
    return this.#copier.copy(publicUrl(url.href), "URL copied. Open it on another device to add your progress there.");
  }

  #import() {
    const url = currentUrl();
    const code = url.searchParams.get("progress");
    if (code === null) return;
    const rules = RULE_NAMES.map((name) => [name, url.searchParams.get(ruleKey(name))]).filter(([, text]) => text);
    // Left in the address, it would undo a reset at the next reload, and be part of every share URL.
    for (const key of ["progress", ...RULE_NAMES.map(ruleKey)]) url.searchParams.delete(key);
    try {
      history.replaceState(history.state, "", fragmentForm(url.href));
      savedProgress.merge(decodeProgress(code), { ...Object.fromEntries(rules), ...savedProgress.rules() });
      this.#host.app.store.notices.notify("The progress in this URL was added to yours.", "good");
    } catch (error) {
      this.#importError = `${messageOf(error)} Your progress here is unchanged.`;
    }
  }
}
