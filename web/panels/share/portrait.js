/** Exports the current tick as an image, for posts and slides. */

import { css, html, nothing } from "lit";
import { facesInline } from "../../browser/fonts.js";
import { pngOf, save, svgFile } from "../../browser/picture-files.js";
import { logPictureOf } from "../../pure/share/log-picture.js";
import { captionedStill, detailedPictureOf } from "../../pure/share/picture.js";
import { SLIDE_SIZES, slideOf } from "../../pure/share/slide.js";
import { stripPictureOf } from "../../pure/strip/picture.js";
import { verdictOf } from "../../pure/verdict.js";
import { wholeStrip } from "../../state/strip.js";
import { shared, Panel } from "../panel.js";
import { exportStyles } from "./export-styles.js";

/** @typedef {import("../../pure/share/slide.js").SlideSize} SlideSize */

const SUBJECTS = { stage: "Cluster", logs: "Logs", strip: "Run strip" };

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
  #hasCaption = true;
  #fontFaces = "";
  #status = "";
  /** @type {{ svg: string, address: string }} */
  #shown = { svg: "", address: "" };

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    if (this.state.route.screen === "free" && this.state.selection.table) this.#subject = "logs";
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

  #picture() {
    const { frame, packets, forecast } = this.state.run;
    const { caption } = this.state.story;
    if (!frame) return null;
    const words = this.#hasCaption && caption ? { title: caption.title || caption.told.story, text: caption.text } : { title: "", text: "" };
    const still = captionedStill(frame, packets, this.app.now.ticks, { sentence: `${words.title} ${words.text}`, forecast });
    const strip = this.#subject === "strip" && wholeStrip(this.app);
    /** @type {Parameters<typeof slideOf>[0]["draw"]} */
    const draw = (form) => (strip ? stripPictureOf(strip, form) : this.#subject === "logs" ? logPictureOf(frame, form) : detailedPictureOf(frame, still, form));
    return slideOf({ title: words.title, text: words.text, look: this.#theme, size: this.#size, verdict: verdictOf(frame), faces: this.#fontFaces, draw });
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
    if (!picture) return nothing;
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
        ${choice("Content", SUBJECTS, this.#subject, (value) => (this.#subject = /** @type {keyof typeof SUBJECTS} */ (value)))}
        ${choice("Size", sizes, this.#size, (value) => (this.#size = /** @type {SlideSize} */ (value)))}
        ${choice("Theme", { light: "light", dark: "dark" }, this.#theme, (value) => (this.#theme = /** @type {import("../../pure/stage/palette.js").Look} */ (value)))}
        ${
          this.state.story.caption
            ? html`<label class="check"><input type="checkbox" .checked=${this.#hasCaption} @change=${() => this.#set(() => (this.#hasCaption = !this.#hasCaption))} /><span>Include the story text</span></label>`
            : nothing
        }
      </div>
      <img class="preview" alt="Preview" src=${this.#addressOf(picture.svg)} />
      <div class="row ${isPngOnly ? "" : "copy"}">
        <button class="main" @click=${() => this.#save(picture, "png")}>Save as PNG</button>
        <button ?hidden=${isPngOnly} @click=${() => this.#save(picture, "svg")}>Save as SVG</button>
        <span role="status">${this.#status}</span>
      </div>`;
  }

  /** @param {() => void} change */
  #set(change) {
    change();
    this.#status = "";
    this.requestUpdate();
  }

  /**
   * @param {{ svg: string, width: number, height: number }} picture
   * @param {"png" | "svg"} kind
   */
  async #save(picture, kind) {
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
