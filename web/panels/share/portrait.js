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
import { PictureReader } from "../../state/analysis/picture-reader.js";
import { branchOf, showsCardPicture, tableChoice } from "../../state/store.js";
import { ShownPicture } from "../../state/story/shown-picture.js";
import { shared, Panel } from "../panel.js";
import { shownCue, shownMarks } from "../stage/pointing.js";
import { exportStyles } from "./export-styles.js";
import { levelPicture, sceneOf } from "./scenes.js";

/** @typedef {import("../../pure/share/slide.js").SlideSize} SlideSize */

const SUBJECTS = {
  stage: "Cluster",
  logs: "Logs",
  disks: "Disks",
  clients: "Overview",
  charts: "Overview with charts",
  messages: "Messages",
  executor: "Tasks",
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
  return level !== "clients" || (isFree && route.range) ? level : "stage";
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
  #hasCaption = true;
  #fontFaces = "";
  #status = "";
  /** @type {{ svg: string, address: string }} */
  #shown = { svg: "", address: "" };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#subject = shownSubject(this.state);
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

  /** @returns {Parameters<typeof slideOf>[0]["draw"] | null} null until it has been read */
  #painter() {
    const { app, state } = this;
    const { frame, packets, forecast } = state.run;
    const subject = this.#subject;
    if (!frame) return null;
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
    const words = this.#hasCaption && caption ? { title: caption.title || caption.told.story, text: caption.text } : { title: "", text: "" };
    const draw = this.#painter();
    if (!draw) return null;
    const language = caption && isStoryText(caption) ? branchOf(this.state)?.telling?.language : undefined;
    const rules = writtenLabel(frame);
    return slideOf({ ...words, language, rules, look: this.#theme, size: this.#size, verdict: verdictOf(frame), faces: this.#fontFaces, draw });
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
          ${Object.entries(names).map(([value, name]) => html`<option value=${value} ?selected=${value === now}>${name}</option>`)}
        </select>
      </label>`;
    const isPngOnly = this.hasAttribute("png-only");
    const sizes = Object.fromEntries(Object.entries(SLIDE_SIZES).map(([key, { name }]) => [key, name]));
    return html`<div class="fields">
        ${choice("Content", subjects, this.#subject, (value) => (this.#subject = /** @type {keyof typeof SUBJECTS} */ (value)))}
        ${choice("Size", sizes, this.#size, (value) => (this.#size = /** @type {SlideSize} */ (value)))}
        ${choice("Theme", { light: "light", dark: "dark" }, this.#theme, (value) => (this.#theme = /** @type {import("../../pure/stage/palette.js").Look} */ (value)))}
        ${
          this.state.story.caption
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
