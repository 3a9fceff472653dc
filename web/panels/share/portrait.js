/** Exports the current tick as an image, for posts and slides. */

import { css, html, nothing } from "lit";
import { facesInline } from "../../browser/fonts.js";
import { pngOf, save, svgFile } from "../../browser/picture-files.js";
import { writtenLabel } from "../../pure/rule/written.js";
import { captionedStill, detailedPictureOf } from "../../pure/share/picture.js";
import { SLIDE_SIZES, slideOf } from "../../pure/share/slide.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { isStoryText } from "../../pure/story/card-marks.js";
import { verdictOf } from "../../pure/verdict.js";
import { drawWhatHappened } from "../../pure/what-happened/picture.js";
import { PictureReader } from "../../state/analysis/picture-reader.js";
import { messageOf } from "../../state/errors.js";
import { branchOf, showsCardPicture, tableChoice } from "../../state/store.js";
import { ShownPicture } from "../../state/story/shown-picture.js";
import { runLink, toldUntil } from "../../state/what-happened/shown.js";
import { shared, Panel } from "../panel.js";
import { shownCue, shownMarks } from "../stage/pointing.js";
import { exportStyles } from "./export-styles.js";
import { levelPicture, sceneOf } from "./scenes.js";

/** @typedef {import("../../pure/share/slide.js").SlideSize} SlideSize */
/** @import { WhatHappened } from "../../pure/types.js" */

const SUBJECTS = {
  stage: "Cluster",
  logs: "Logs",
  disks: "Disks",
  clients: "Overview",
  charts: "Overview with charts",
  messages: "Messages",
  executor: "Tasks",
  "what-happened": "What happened",
};

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @returns {keyof typeof SUBJECTS} what the visitor has chosen to look at
 */
function shownSubject(state) {
  const { route, selection } = state;
  const isFree = route.screen === "free";
  if (isFree && selection.table) return selection.table.mode === "disk" ? "disks" : "logs";
  const level = levelPicture(state);
  if (level !== "clients" || (isFree && route.range)) return level;
  return isFree && state.whatHappened.isOpen ? "what-happened" : "stage";
}

/**
 * @param {Readonly<import("../../state/store.js").State>} state
 * @param {string} extension
 * @returns {string} the file name for an image of that tick
 */
export function imageName({ run: { frame, shown } }, extension) {
  return `vsr-${frame?.seed ?? ""}-${shown.tick}.${extension}`;
}

/** A preview with export buttons. With the `png-only` attribute it offers no other format. */
export class ImageExport extends Panel {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      .preview {
        aspect-ratio: 16 / 9;
      }
    `,
  ];

  /** @type {keyof typeof SUBJECTS} */
  #subject = "stage";
  /** @type {import("../../pure/stage/palette.js").Look} */
  #theme = document.documentElement.dataset.theme === "dark" ? "dark" : "light";
  /** @type {SlideSize} */
  #size = "post";
  #reader = new PictureReader(() => this.requestUpdate());
  #cardPicture = new ShownPicture(() => this.requestUpdate());
  /** Whether the visitor has chosen the content. */
  #isChosen = false;
  /** The run and tick that were asked about, and the answer once it has come. @type {{ key: string, result: WhatHappened | null }} */
  #told = { key: "", result: null };
  #hasCaption = true;
  #fontFaces = "";
  #status = "";
  /** @type {{ svg: string, address: string }} */
  #shown = { svg: "", address: "" };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#subject = shownSubject(this.state);
    this.#isChosen = false;
    void facesInline().then((faces) => {
      this.#fontFaces = faces;
      this.requestUpdate();
    });
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    URL.revokeObjectURL(this.#shown.address);
    this.#shown = { svg: "", address: "" };
  }

  /** @returns {WhatHappened | null} as the page's tab tells it; null until it is known */
  #whatHappened() {
    const key = `${runLink(this.state)} ${toldUntil(this.state)}`;
    if (key !== this.#told.key) {
      this.#told = { key, result: null };
      void this.#ask(this.#told);
    }
    return this.#told.result;
  }

  /** @param {{ result: WhatHappened | null }} told */
  async #ask(told) {
    try {
      told.result = await this.app.whatHappened.current();
      // A headline without steps makes a poor image.
      if (told.result.steps.length === 0 && !this.#isChosen) this.#subject = "stage";
    } catch (error) {
      this.#status = `What happened cannot be shown: ${messageOf(error)}.`;
    }
    this.requestUpdate();
  }

  /** @returns {Parameters<typeof slideOf>[0]["draw"] | null} null until it has been read */
  #painter() {
    const { app, state } = this;
    const { frame, packets, forecast } = state.run;
    const subject = this.#subject;
    if (!frame) return null;
    if (subject === "what-happened") {
      const result = this.#whatHappened();
      return result && ((form) => drawWhatHappened(result, { ...form, colours: PALETTES[form.look], isSlide: true }));
    }
    if (subject === "stage" && showsCardPicture(state)) {
      const picture = this.#cardPicture.of(app);
      return picture && ((form) => picture.draw({ ...form, colours: PALETTES[form.look] }));
    }
    if (subject === "stage") {
      const cue = shownCue(state);
      const marks = cue || this.#hasCaption ? shownMarks(state) : null;
      const still = captionedStill(frame, packets, app.now.ticks, { marks, cue, forecast });
      return (form) => detailedPictureOf(frame, still, form);
    }
    const name = subject === "disks" ? "logs" : subject;
    const choice = { ...tableChoice(state) };
    if (subject === "disks") choice.mode = "disk";
    else if (choice.mode === "disk" || choice.mode === null) choice.mode = "logs";
    const paint = this.#reader.painter(app, name, { ...sceneOf(state, name), choice });
    return paint && ((form) => paint({ ...form, colours: PALETTES[form.look] }));
  }

  #picture() {
    const { frame } = this.state.run;
    const { caption } = this.state.story;
    if (!frame) return null;
    // What happened has its own headline and outcome, which may be later than the playhead.
    const isTold = this.#subject === "what-happened";
    const words = this.#hasCaption && caption && !isTold ? { title: caption.title || caption.told.story, text: caption.text } : { title: "", text: "" };
    const draw = this.#painter();
    if (!draw) return null;
    const language = caption && isStoryText(caption) ? branchOf(this.state)?.telling?.language : undefined;
    const rules = writtenLabel(frame);
    const verdict = isTold ? {} : { verdict: verdictOf(frame) };
    return slideOf({ ...words, ...verdict, language, rules, look: this.#theme, size: this.#size, faces: this.#fontFaces, draw });
  }

  /** @param {string} svg */
  #addressOf(svg) {
    if (svg !== this.#shown.svg) {
      URL.revokeObjectURL(this.#shown.address);
      this.#shown = { svg, address: URL.createObjectURL(svgFile(svg)) };
    }
    return this.#shown.address;
  }

  /** @override */
  render() {
    const picture = this.#picture();
    const subjects = showsCardPicture(this.state) ? { ...SUBJECTS, stage: "This card" } : SUBJECTS;
    const choice = (
      /** @type {string} */ label,
      /** @type {Record<string, string>} */ names,
      /** @type {string} */ now,
      /** @type {(value: string) => void} */ set,
    ) =>
      html`<label>${label}
        <select @change=${(/** @type {Event} */ event) => this.#set(() => set(/** @type {HTMLSelectElement} */ (event.target).value))}>
          ${Object.entries(names).map(([value, name]) => html`<option value=${value} .selected=${value === now}>${name}</option>`)}
        </select>
      </label>`;
    const isPngOnly = this.hasAttribute("png-only");
    const sizes = Object.fromEntries(Object.entries(SLIDE_SIZES).map(([key, { name }]) => [key, name]));
    return html`<div class="fields">
        ${choice("Content", subjects, this.#subject, (value) => this.#choose(value))}
        ${choice("Size", sizes, this.#size, (value) => (this.#size = /** @type {SlideSize} */ (value)))}
        ${choice("Theme", { light: "light", dark: "dark" }, this.#theme, (value) => (this.#theme = /** @type {import("../../pure/stage/palette.js").Look} */ (value)))}
        ${
          this.state.story.caption && this.#subject !== "what-happened"
            ? html`<label class="check"><input type="checkbox" .checked=${this.#hasCaption} @change=${() => this.#set(() => (this.#hasCaption = !this.#hasCaption))} /><span>Include the story text</span></label>`
            : nothing
        }
      </div>
      ${picture ? html`<img class="preview" alt="Preview" src=${this.#addressOf(picture.svg)} />` : html`<div class="preview"></div>`}
      <div class="row ${isPngOnly ? "" : "copy"}">
        <button class="main" ?disabled=${!picture} @click=${() => this.#save("png")}>Save as PNG</button>
        <button ?hidden=${isPngOnly} ?disabled=${!picture} @click=${() => this.#save("svg")}>Save as SVG</button>
        <span role="status">${this.#status}</span>
      </div>`;
  }

  /** @param {string} subject */
  #choose(subject) {
    this.#subject = /** @type {keyof typeof SUBJECTS} */ (subject);
    this.#isChosen = true;
  }

  /** @param {() => void} change */
  #set(change) {
    change();
    this.#status = "";
    this.requestUpdate();
  }

  /** @param {"png" | "svg"} kind */
  async #save(kind) {
    const picture = this.#picture();
    if (!picture) return;
    try {
      save(kind === "png" ? await pngOf(picture) : svgFile(picture.svg), imageName(this.state, kind));
      this.#status = "Saved.";
    } catch (error) {
      this.#status = error instanceof Error ? error.message : String(error);
    }
    this.requestUpdate();
  }
}

customElements.define("vsr-portrait", ImageExport);
