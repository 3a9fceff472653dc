/** What happened as an embed's view: the picture of its poster, and the same in words for screen readers. */

import { css, html, nothing } from "lit";
import { report } from "../../browser/embed/parent.js";
import { figureOf } from "../../pure/share/figure.js";
import { PAGE_COLOURS } from "../../pure/strip/bar.js";
import { drawWhatHappened, foldedText, whatHappenedHeight } from "../../pure/what-happened/picture.js";
import { requestOf, subjectError } from "../../pure/what-happened/request.js";
import { timeLabel } from "../../pure/what-happened/table.js";
import { messageOf } from "../../state/errors.js";
import { runLink } from "../../state/what-happened/shown.js";
import { Panel, shared } from "../panel.js";

/** @import { NarratedStep, WhatHappened } from "../../pure/types.js" */
/** @import { Request } from "../../pure/what-happened/request.js" */

/** In a frame that cannot grow, the picture shrinks to this, and then scrolls. */
const ZOOM_MIN = 0.85;

/** @param {NarratedStep} step */
function stepInWords(step) {
  const cells = step.cells.map(({ text }, id) => html`<li>R${id}: ${text}</li>`);
  return html`<li>
    ${step.waits.map((wait) => html`<p>${wait}</p>`)}
    <p>${timeLabel(step)}: ${step.text}</p>
    <ul>${cells}</ul>
  </li>`;
}

/** @param {WhatHappened} result */
function inWords({ headline, setup, caption, steps, folded_label: folded }) {
  return html`<div class="unseen">
    <h2>${headline}</h2>
    <p>${setup.join(" ")}</p>
    ${steps.length > 0 ? html`<p>${caption}</p><ol aria-label="Steps">${steps.map(stepInWords)}</ol>` : nothing}
    ${folded ? html`<p>${foldedText(folded)}</p>` : nothing}
  </div>`;
}

/** Fires `measured` when `neededHeight` changes. */
export class WhatHappenedView extends Panel {
  /** @override */
  static properties = { ...Panel.properties, query: { attribute: false }, opened: { attribute: false } };

  /** @override */
  static styles = [
    shared,
    css`
      :host {
        display: block;
        position: relative;
      }
      section {
        position: absolute;
        inset: 0;
        overflow: hidden auto;
        outline-offset: -2px;
        scrollbar-width: thin;
      }
      svg {
        display: block;
      }
      .unseen {
        top: 0;
      }
      .more, [role="alert"] {
        padding: 4px 10px;
        background: var(--mark);
        font-size: 14px;
        overflow-wrap: anywhere;
      }
      .more {
        position: sticky;
        bottom: 0;
        text-align: center;
      }
      @media (forced-colors: active) {
        svg {
          forced-color-adjust: none;
          background: var(--paper);
        }
      }
    `,
  ];

  neededHeight = 0;
  /** Identifies what was last asked. */
  #key = "";
  /** It stays until the next, so that nothing flickers. @type {{ result: WhatHappened | null, error: string }} */
  #answer = { result: null, error: "" };
  #isBusy = true;
  #isAtEnd = false;
  /** @type {(() => void) | undefined} */
  #stopFollowing;
  #size = { width: 0, height: 0 };
  #resize = new ResizeObserver(([{ contentRect }]) => {
    this.#size = { width: contentRect.width, height: contentRect.height };
    this.requestUpdate();
  });

  constructor() {
    super();
    /** The embed's options. */
    this.query = "";
    /** The author's run, and the tick at which it opened. @type {{ link: string, tick: number } | null} */
    this.opened = null;
  }

  /** @override @param {Readonly<import("../panel.js").State>} state */
  watched(state) {
    return [runLink(state), state.whatHappened.answer, Boolean(state.run.frame)];
  }

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#resize.observe(this);
    this.requestUpdate();
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resize.disconnect();
    this.#begin("");
  }

  /** @param {string} key @returns {boolean} whether it is a new question */
  #begin(key) {
    if (key === this.#key) return false;
    this.#key = key;
    this.#stopFollowing?.();
    this.#stopFollowing = undefined;
    return true;
  }

  /** @override */
  willUpdate() {
    const { opened, state } = this;
    if (!opened || !state.run.frame || !this.isConnected) return;
    const options = new URLSearchParams(this.query);
    const { to, error } = figureOf(options);
    const request = requestOf(options, to, opened.tick, state.run.frame);
    if (error) {
      // A figure's frame shows this error itself.
      if (this.#begin(error)) this.#show(null, state.playback.figure ? "" : error);
    } else if (runLink(state) !== opened.link) this.#follow();
    else if (this.#begin(JSON.stringify([opened.link, request]))) void this.#ask(opened.link, request);
  }

  /** Once the reader has acted, it tells their run as far as it has played. */
  #follow() {
    if (this.#begin("follow")) this.#stopFollowing = this.app.whatHappened.follow({ question: "run", group: 0 });
    const { answer } = this.state.whatHappened;
    if (answer?.link === runLink(this.state)) [this.#answer, this.#isBusy] = [answer, false];
  }

  /** @param {string} link @param {Request} request */
  async #ask(link, request) {
    const key = this.#key;
    const isWanted = () => key === this.#key;
    this.#isBusy = true;
    try {
      const result = await this.app.whatHappened.inRun(link, request.until, request, isWanted);
      if (result && isWanted()) this.#show(result, subjectError(request.question, result));
    } catch (error) {
      if (isWanted()) this.#show(null, messageOf(error));
    }
    this.requestUpdate();
  }

  /** @param {WhatHappened | null} result @param {string} error */
  #show(result, error) {
    this.#answer = { result: error ? null : result, error };
    this.#isBusy = false;
    if (error) report({ type: "failed", reason: this.#message });
  }

  get #message() {
    return `What happened cannot be shown: ${this.#answer.error}.`;
  }

  /** @override */
  updated() {
    const { result } = this.#answer;
    const { width } = this.#size;
    const height = result && width > 0 ? whatHappenedHeight(result, width) : 0;
    if (height === this.neededHeight) return;
    this.neededHeight = height;
    this.dispatchEvent(new Event("measured"));
  }

  /** @override */
  render() {
    const { result, error } = this.#answer;
    const { width, height } = this.#size;
    if (error) return html`<p role="alert">${this.#message}</p>`;
    if (!result || width === 0) return this.#isBusy ? html`<p aria-busy="true">Replaying the run…</p>` : nothing;
    const scrolls = whatHappenedHeight(result, width, ZOOM_MIN) > height;
    // A scrollbar may take some of the width.
    const box = scrolls ? { width: width - 10, height: whatHappenedHeight(result, width - 10) } : { width, height };
    const markup = drawWhatHappened(result, { ...box, colours: PAGE_COLOURS });
    const hint = this.#isAtEnd ? "Scroll up for the start" : "Scroll down for more";
    return html`<section aria-label="What happened" aria-busy=${this.#isBusy}
      tabindex=${scrolls ? 0 : nothing} @scroll=${this.#scrolled}>
      <svg aria-hidden="true" width=${box.width} height=${Math.floor(box.height)}><g .innerHTML=${markup}></g></svg>
      ${inWords(result)}
      ${scrolls ? html`<p class="more" aria-hidden="true">${hint}</p>` : nothing}
    </section>`;
  }

  /** @param {Event} event */
  #scrolled({ target }) {
    const { scrollTop, clientHeight, scrollHeight } = /** @type {Element} */ (target);
    const isAtEnd = scrollTop + clientHeight >= scrollHeight - 2;
    if (isAtEnd !== this.#isAtEnd) this.requestUpdate();
    this.#isAtEnd = isAtEnd;
  }
}

customElements.define("vsr-what-happened-view", WhatHappenedView);
