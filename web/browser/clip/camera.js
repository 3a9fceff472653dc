/** Draws the shots of a clip on a canvas: the caption, the pictures and a footer. Captions are drawn as text, and never become markup. */

import { secondsText } from "../../pure/format.js";
import { groupText } from "../../pure/groups.js";
import { logsPicture, wantedHeight } from "../../pure/logs/picture.js";
import { captionedStill, detailedPictureOf } from "../../pure/share/picture.js";
import { narrationOf } from "../../state/clip/captions.js";
import { wrapText } from "../../pure/share/wrap.js";
import { languageOf } from "../../pure/story/language.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { at, tag } from "../../pure/draw/svg.js";
import { writtenLabel } from "../../pure/rule/written.js";
import { verdictOf } from "../../pure/verdict.js";
import { paintSvg } from "./paint.js";

/**
 * @typedef {import("../../state/clip/storyboard.js").Shot} Shot
 * @typedef {{ look: import("../../pure/stage/palette.js").Look, address: string }} ClipStyle address: the site's, unless it is local
 * @typedef {{ width: number, height: number }} Size in pixels
 * @typedef {(shots: Shot[], style: ClipStyle, isWanted: () => boolean, onProgress: (part: number) => void) =>
 *   Promise<{ file: Blob, extension: string } | null>} Encoder resolves to null if cancelled
 */

/** Every size is laid out at this height, and scaled. */
const HEIGHT = 480;
const MARGIN = 20;
/** The cluster drawing has a margin of its own. */
const INSET = 6;
const FOOTER = 28;
/** The line above the footer, in a run with written rules. */
const RULES_LINE = 18;
/** The most of the height that a picture under another may take. */
const LOWER_SHARE = 0.52;
const SANS = "'Source Sans 3','Segoe UI','Helvetica Neue',system-ui,sans-serif";
/** `em` is the width that `wrapText` should assume. It overestimates these fonts, and `fillText` condenses a line that is still too wide. */
const TITLE = { font: "600 21px 'Source Serif 4',Georgia,serif", em: 21, line: 28, linesMax: 2 };
const TEXT = { font: `400 18px ${SANS}`, em: 16.5, line: 23, linesMax: 5 };

export class Camera {
  canvas = document.createElement("canvas");
  #context;
  #style;
  #width;
  /** Where the cluster begins. It is below the tallest caption, so that the cluster never moves. */
  #top;
  /** The height of the logs under the cluster: the most that any shot wants, so that it is steady. */
  #logsHeight = 0;

  /** @param {Shot[]} shots all that will be drawn @param {Size} size @param {ClipStyle} style */
  constructor(shots, { width, height }, style) {
    Object.assign(this.canvas, { width, height });
    // A software canvas is quick to read back, and does not depend on the GPU.
    const context = this.canvas.getContext("2d", { willReadFrequently: true });
    if (!context) throw new Error("The browser could not draw the clip.");
    context.scale(height / HEIGHT, height / HEIGHT);
    this.#context = context;
    this.#style = style;
    this.#width = (width * HEIGHT) / height;
    const captions = new Map(shots.map(({ caption }) => [`${caption.title}\n${caption.text}`, caption]));
    this.#top = Math.max(...[...captions.values()].map((caption) => this.#lines(caption).at(-1)?.y ?? 0)) + 8;
    for (const logs of new Set(shots.map((shot) => !shot.hidesCluster && shot.logs))) {
      if (logs) this.#logsHeight = Math.max(this.#logsHeight, wantedHeight(logs, this.#width - 2 * INSET));
    }
  }

  /** @param {Shot} shot */
  draw(shot) {
    const { frame, caption } = shot;
    const context = this.#context;
    const { look, address } = this.#style;
    const { stage, ink, soft, bad } = PALETTES[look];
    const width = this.#width;
    context.fillStyle = stage;
    context.fillRect(0, 0, Math.ceil(width), HEIGHT);
    paintSvg(context, tag("g", { "font-family": SANS }, at({ x: INSET, y: this.#top }, this.#pictures(shot))));
    for (const { text, font, y, isTitle, lang, dir } of this.#lines(caption)) {
      this.#write(text, font, isTitle && caption.kind === "violation" ? bad : ink, { y, side: dir === "rtl" ? "right" : "left", lang, dir });
    }
    const { state, label } = verdictOf(frame);
    const isBad = state === "violated" || state === "lost";
    // A bare "partition 1" would read as a network partition.
    const group = frame.group === "meta" ? groupText(frame.group) : frame.groups.length > 2 ? `topic ${groupText(frame.group)}` : "";
    const footer = [secondsText(frame.tick), group, state === "holds" ? "" : label].filter(Boolean).join(" · ");
    this.#write(writtenLabel(frame), `600 14px ${SANS}`, ink, { y: HEIGHT - 11 - RULES_LINE, side: "left" });
    this.#write(footer, `400 14px ${SANS}`, isBad ? bad : soft, { y: HEIGHT - 11, side: "left", share: 0.5 });
    this.#write(`VSR Playground${address && ` · ${address}`}`, `400 14px ${SANS}`, soft, { y: HEIGHT - 11, side: "right", share: 0.48 });
  }

  /** @param {Shot} shot @returns {string} the cluster or the logs, over the timeline or a story's logs */
  #pictures({ frame, packets, now, caption, logs, hidesCluster, timeline, decision, picture }) {
    const { look } = this.#style;
    const form = { width: this.#width - 2 * INSET, look, colours: PALETTES[look] };
    const room = HEIGHT - FOOTER - this.#top - (frame.written_rules ? RULES_LINE : 0);
    const most = Math.floor(room * LOWER_SHARE);
    let lower = { height: 0, markup: "" };
    if (timeline) {
      const markup = timeline({ ...form, width: this.#width - 2 * MARGIN, height: most });
      lower = { height: most, markup: at({ x: MARGIN - INSET, y: 0 }, markup) };
    } else if (logs && !hidesCluster) {
      const height = Math.min(most, this.#logsHeight);
      lower = { height, markup: logsPicture(logs, { ...form, height }) };
    }
    const upper = { ...form, height: room - lower.height };
    const below = at({ x: 0, y: upper.height }, lower.markup);
    if (picture) return picture.draw(upper) + below;
    if (logs && hidesCluster) return logsPicture(logs, upper) + below;
    const still = captionedStill(frame, packets, now, narrationOf(caption, now));
    return detailedPictureOf(frame, { ...still, decision }, upper) + below;
  }

  /** @returns {Int32Array} the last shot drawn, with the RGBA bytes of a pixel in each element */
  pixels() {
    return new Int32Array(this.#context.getImageData(0, 0, this.canvas.width, this.canvas.height).data.buffer);
  }

  /** @param {Shot["caption"]} caption */
  #lines({ title, text, language }) {
    let y = 6;
    return [TITLE, TEXT].flatMap((type) => {
      const words = type === TITLE ? title : text;
      const wrap = (/** @type {string} */ paragraph) => wrapText(paragraph, (this.#width - 2 * MARGIN) / type.em, type.linesMax);
      const lines = words.split("\n").flatMap(wrap);
      // A long card gives up its paragraph breaks.
      return (lines.length > type.linesMax ? wrap(words) : lines).map((line) => {
        y += type.line;
        return { text: line, font: type.font, y, isTitle: type === TITLE, ...languageOf(words, language) };
      });
    });
  }

  /**
   * @param {string} text
   * @param {string} font
   * @param {string} colour
   * @param {{ y: number, side: "left" | "right", lang?: string, dir?: string, share?: number }} place share: of the width, at most
   */
  #write(text, font, colour, { y, side, lang = "en", dir = "ltr", share = 1 }) {
    Object.assign(this.#context, { lang, font, fillStyle: colour, textAlign: side, direction: dir });
    this.#context.fillText(text, side === "left" ? MARGIN : this.#width - MARGIN, y, share * (this.#width - 2 * MARGIN));
    Object.assign(this.#context, { lang: "en", direction: "ltr" });
  }
}
