/** Share's clip: a range, a preview, buttons that save a GIF or a video, and Markdown that links the GIF to its run. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { Camera } from "../../browser/clip/camera.js";
import { copyText } from "../../browser/clipboard.js";
import { loadFonts } from "../../browser/fonts.js";
import { save } from "../../browser/picture-files.js";
import { publicUrl } from "../../browser/public-address.js";
import { secondsText } from "../../pure/format.js";
import { isLocal } from "../../pure/share/address.js";
import { pageUrl } from "../../browser/view-query.js";
import { mergeLink } from "../../pure/link.js";
import { onDemand } from "../../pure/on-demand.js";
import { parseTime } from "../../pure/settings/values.js";
import { codeFor } from "../../pure/share/snippets.js";
import { withSource } from "../../pure/story/url.js";
import { lengthOf } from "../../state/clip/captions.js";
import { clipChoices } from "../../state/clip/choices.js";
import { CLIP_MS_MAX, storyboardOf } from "../../state/clip/storyboard.js";
import { addTimeline } from "../../state/clip/timeline.js";
import { messageOf } from "../../state/errors.js";
import { branchOf, liveOf } from "../../state/store.js";
import { Panel, shared } from "../panel.js";
import { exportStyles } from "./export-styles.js";
import "./public-address.js";
import { levelPicture } from "./scenes.js";

/**
 * @typedef {import("../../state/clip/choices.js").Clip} Clip
 * @typedef {import("../../state/clip/storyboard.js").Shot} Shot
 * @typedef {{ clip?: Clip, shots?: Shot[], error?: string, fitsUntil?: number }} Plan it has shots or an error once it is complete
 */

const ENCODERS = {
  GIF: () => onDemand("the GIF encoder", () => import("../../browser/clip/gif.js")),
  video: () => onDemand("the video encoder", () => import("../../browser/clip/video.js")),
};

const ENDINGS = {
  commit: "of playback, from the last fault until the cluster commits again",
  quorum: "of playback, from the last fault until the cluster has recovered",
  unaffected: "of the last fault, which does not stop the cluster",
  stall: "of the last fault and the stall that follows",
  violation: "up to the violation",
  "no-fault": "of a run with no fault so far",
};

/** Even skipping idle time cannot fit more ticks into a clip, so a longer range is rejected without running it. */
const TICKS_MAX = 100_000;
const TOO_LONG = `This range is too long: a clip plays for at most ${CLIP_MS_MAX / 60_000} minutes.`;
const PROGRESS_STEP = 0.04;
const PREVIEW_STEP_MS = 200;
const PREVIEW = { width: 1080, height: 720 };

export class ClipExport extends Panel {
  /** @override */
  static styles = [
    shared,
    exportStyles,
    css`
      fieldset {
        margin: 0;
        padding: 0;
        border: 0;
        min-width: 0;
      }
      input[type="text"] {
        width: 5em;
      }
      .summary {
        min-height: 30px;
        margin: 8px 0 4px;
      }
      button[aria-disabled="true"] {
        opacity: 0.6;
        cursor: default;
      }
      .progress {
        gap: 0;
        min-height: 24px;
        margin: 4px 0 -6px;
      }
      progress {
        flex: 1;
        accent-color: var(--accent);
      }
      .preview {
        aspect-ratio: 3 / 2;
        margin-bottom: 2px;
        overflow: hidden;
      }
      canvas,
      input[type="range"] {
        display: block;
        width: 100%;
      }
      textarea {
        width: 100%;
        height: 3.6em;
        margin: 6px 0;
        resize: vertical;
        font-family: var(--mono);
        font-size: 12.5px;
        word-break: break-all;
      }
    `,
  ];

  /** The site whose address the clip shows. `tools/clip.mjs` sets another. */
  siteUrl = location.href;

  /** @type {import("../../state/clip/choices.js").ClipChoices | null} */
  #choices = null;
  /** @type {"suggested" | "story" | "custom"} */
  #choice = "suggested";
  /** The run that a custom range is of: that of the last preset. @type {Clip["run"] | null} */
  #run = null;
  /** The ends of the range, as typed. */
  #typedTimes = { from: "", to: "" };
  /** @type {import("../../pure/stage/palette.js").Look} */
  #look = document.documentElement.dataset.theme === "dark" ? "dark" : "light";
  #options = { isDetailed: false, hasTimeline: false };
  /** @type {Plan} */
  #plan = {};
  #planned = Promise.resolve();
  /** @type {Camera | null} */
  #camera = null;
  #previewMs = 0;
  /** The save in progress. @type {{ part: number } | null} */
  #job = null;
  #status = "";
  #copyStatus = "";

  /** @override */
  connectedCallback() {
    super.connectedCallback();
    this.#options.hasTimeline = !this.state.story.caption && levelPicture(this.state) !== "clients";
    this.#replan(async (isWanted) => {
      // A frame drawn before the fonts arrive would differ from the rest.
      if (document.fonts.size === 0) await loadFonts();
      this.#choices = await clipChoices(this.app, isWanted);
      this.#choice = this.#choices?.best ?? "suggested";
      return this.#preset();
    });
  }

  /** @override */
  disconnectedCallback() {
    super.disconnectedCallback();
    this.#job = null;
    this.#plan = {};
  }

  /** @override */
  render() {
    const { clip, shots, error } = this.#plan;
    const job = this.#job;
    const shot = shots && shotAt(shots, this.#previewMs);
    const markdown = clip && !error ? this.#markdown(clip) : "";
    const isBlocked = Boolean(job || error);
    return html`${this.#fields()}
      <div class="summary row" role="status">${this.#summary()}</div>
      <div class="row">
        <button class="main" aria-disabled=${isBlocked} @click=${() => this.#save("GIF")}>Save as GIF</button>
        <button aria-disabled=${isBlocked} @click=${() => this.#save("video")}>Save as video</button>
        ${job ? html`<button class="cancel" @click=${this.#cancel}>Cancel</button>` : nothing}
      </div>
      <div class="progress row">
        ${job ? html`<progress aria-label="Saving" value=${job.part}></progress>` : nothing}
        <span class="result" role="status">${this.#status}</span>
      </div>
      <div class="preview" role="img" aria-label=${shot ? `Preview at ${secondsText(shot.frame.tick)}. ${shot.caption.title} ${shot.caption.text}` : "No preview"}>
        ${shot ? this.#camera?.canvas : nothing}
      </div>
      <input type="range" aria-label="Preview position" aria-valuetext=${shot ? secondsText(shot.frame.tick) : nothing} ?disabled=${!shots}
        max=${lengthOf(shots ?? [])} step=${PREVIEW_STEP_MS} .value=${live(String(this.#previewMs))} @input=${this.#edit((value) => this.#preview(Number(value)))} />
      <textarea readonly aria-label="Markdown" .value=${markdown} @focus=${(/** @type {Event} */ event) => /** @type {HTMLTextAreaElement} */ (event.target).select()}></textarea>
      <div class="row">
        <button ?disabled=${!markdown} @click=${() => this.#copy(markdown)}>Copy Markdown</button>
        <span class="soft small" role="status">${this.#copyStatus || "It links the GIF to this run. Put the GIF beside your page."}</span>
      </div>
      <vsr-public-address @change=${this.#edit(() => this.#redraw())}></vsr-public-address>`;
  }

  #redraw() {
    this.#camera = null;
    this.#preview(this.#previewMs);
  }

  #fields() {
    const choices = this.#choices;
    const ending = choices?.suggested.range.ending;
    const ranges = {
      suggested: ending === "no-fault" ? "Up to now" : ending === "violation" ? "Violation" : this.#showsActions ? "Your actions" : "Last fault",
      ...(choices?.story && { story: "Whole story" }),
      ...(this.#choice === "custom" && { custom: "Custom" }),
    };
    const options = (/** @type {Record<string, string>} */ names, /** @type {string} */ chosen) =>
      Object.entries(names).map(([value, name]) => html`<option value=${value} .selected=${value === chosen}>${name}</option>`);
    const choose = (/** @type {string} */ value) => {
      this.#choice = value === "story" ? "story" : "suggested";
      this.#replan(() => this.#preset());
    };
    const timeField = (/** @type {string} */ label, /** @type {"from" | "to"} */ end) =>
      html`<label>${label}<input type="text" inputmode="decimal" .value=${this.#typedTimes[end]} @change=${this.#edit((value) => this.#setTime(end, value))} /></label>`;
    const setLook = (/** @type {string} */ value) => {
      this.#look = value === "dark" ? "dark" : "light";
      this.#redraw();
    };
    /** @type {(label: string, option: "isDetailed" | "hasTimeline", isHidden: boolean) => unknown} */
    const checkbox = (label, option, isHidden) => {
      const toggle = this.#edit(() => {
        this.#options[option] = !this.#options[option];
        const { clip } = this.#plan;
        if (clip) this.#replan(() => clip);
      });
      return html`<label class="check" ?hidden=${isHidden}>
        <input type="checkbox" .checked=${this.#options[option]} @change=${toggle} />${label}
      </label>`;
    };
    return html`<fieldset class="fields" ?disabled=${!choices || this.#job !== null}>
      <label>Range<select @change=${this.#edit(choose)}>${options(ranges, this.#choice)}</select></label>
      ${timeField("From", "from")} ${timeField("To", "to")}
      <label>Theme<select @change=${this.#edit(setLook)}>${options({ light: "light", dark: "dark" }, this.#look)}</select></label>
      ${checkbox("Detailed captions", "isDetailed", this.#choice === "story")}
      ${checkbox("Include the timeline", "hasTimeline", this.state.story.caption !== null)}
    </fieldset>`;
  }

  get #showsActions() {
    return Boolean(branchOf(this.state)?.acts.length) && this.#choices?.suggested.range.ending !== "violation";
  }

  #summary() {
    const { shots, error, fitsUntil } = this.#plan;
    const shorten = this.#edit(() => this.#setTime("to", secondsText(fitsUntil ?? 0)));
    if (error) return html`<strong>${error}</strong>${fitsUntil ? html`<button @click=${shorten}>End at ${secondsText(fitsUntil)}</button>` : nothing}`;
    if (!shots || !this.#choices) return html`<span class="soft">Replaying the run…</span>`;
    const suggested = this.#showsActions ? "of playback, with your actions and their effects" : ENDINGS[this.#choices.suggested.range.ending];
    const what = { suggested, story: "with every card of the story", custom: "of playback" }[this.#choice];
    return html`<span class="soft">${Math.round(lengthOf(shots) / 1000)} s ${what}.</span>`;
  }

  /** @param {(value: string) => void} set @returns {(event: Event) => void} */
  #edit(set) {
    return (event) => {
      set(/** @type {HTMLInputElement} */ (event.target).value);
      this.requestUpdate();
    };
  }

  /** @returns {Clip | null} */
  #preset() {
    const clip = this.#choices?.[this.#choice === "story" ? "story" : "suggested"] ?? null;
    this.#run = clip?.run ?? null;
    if (clip) this.#typedTimes = { from: secondsText(clip.range.from), to: secondsText(clip.range.to) };
    return clip;
  }

  /** @param {"from" | "to"} end @param {string} value */
  #setTime(end, value) {
    this.#typedTimes[end] = value;
    this.#choice = "custom";
    this.#replan(() => {
      const [from, to] = [tickIn(this.#typedTimes.from), tickIn(this.#typedTimes.to)];
      const reached = Math.max(liveOf(this.state).tick, this.#choices?.suggested.range.to ?? 0, this.#choices?.story?.range.to ?? 0);
      if (to <= from) throw new Error("The range must end after it starts.");
      if (to - from > TICKS_MAX) throw new Error(TOO_LONG);
      if (from > reached) throw new Error(`The range must start by ${secondsText(reached)}, which is as far as the run has been played.`);
      return this.#run && { run: this.#run, range: { from, to } };
    });
  }

  /** Replaces the plan, which cancels work on the last one. @param {(isWanted: () => boolean) => Clip | null | Promise<Clip | null>} choose */
  #replan(choose) {
    /** @type {Plan} */
    const plan = {};
    const isWanted = () => this.#plan === plan;
    this.#plan = plan;
    this.#camera = null;
    this.#status = "";
    this.#copyStatus = "";
    const complete = async () => {
      const clip = await choose(isWanted);
      if (!clip) return;
      plan.clip = clip;
      this.requestUpdate();
      const { isDetailed, hasTimeline } = this.#options;
      const { open } = this.app.copies;
      const storyboard = await storyboardOf({ ...clip.run, isDetailed }, clip.range, isWanted, open);
      if (hasTimeline && storyboard && "shots" in storyboard) {
        await addTimeline(storyboard.shots, levelPicture(this.state), clip, isWanted, open);
      }
      Object.assign(plan, storyboard);
      if (plan.fitsUntil !== undefined) throw new Error(TOO_LONG);
      if (isWanted()) this.#preview(lengthOf(plan.shots ?? []) / 2);
    };
    this.#planned = complete()
      .catch((error) => void Object.assign(plan, { error: messageOf(error) }))
      .then(() => this.requestUpdate());
  }

  /** @param {number} ms from the start of the clip */
  #preview(ms) {
    const { shots } = this.#plan;
    if (!shots) return;
    this.#previewMs = ms;
    this.#camera ??= new Camera(shots, PREVIEW, this.#style);
    this.#camera.draw(shotAt(shots, ms));
  }

  get #style() {
    const { host, pathname, href } = new URL(".", publicUrl(this.siteUrl));
    return { look: this.#look, address: isLocal(href) ? "" : host + pathname.replace(/\/$/, "") };
  }

  /** @param {Clip} clip @param {string} extension */
  #fileName({ range }, extension) {
    return `vsr-${this.state.run.frame?.seed}-${range.from}-${range.to}.${extension}`;
  }

  /** The URL opens the run where the clip starts. @param {Clip} clip */
  #markdown(clip) {
    const { run, range } = clip;
    const telling = branchOf(this.state)?.telling;
    const link = withSource(mergeLink(run.link, { at: range.from || null }), telling);
    const page = publicUrl(pageUrl(link, this.state.run.group === null || run.group === null ? "" : `group=${run.group}`));
    const caption = telling?.title ?? "A Viewstamped Replication cluster";
    return codeFor("image-markdown", { address: page, page, image: this.#fileName(clip, "gif"), caption, height: 0 });
  }

  /** @param {keyof typeof ENCODERS} format */
  async #save(format) {
    if (this.#job) return;
    const job = { part: 0 };
    const isWanted = () => this.#job === job;
    const onProgress = (/** @type {number} */ part) => {
      // Repainting the dialog costs as much as drawing a frame.
      if (part - job.part < PROGRESS_STEP) return;
      job.part = part;
      this.requestUpdate();
    };
    this.#job = job;
    this.#status = "";
    this.requestUpdate();
    let status = "";
    try {
      await this.#planned;
      const { clip, shots } = this.#plan;
      const encoded = shots && isWanted() && (await (await ENCODERS[format]()).encode(shots, this.#style, isWanted, onProgress));
      if (clip && encoded && isWanted()) {
        const name = this.#fileName(clip, encoded.extension);
        save(encoded.file, name);
        status = `Saved ${name}, ${Math.ceil(encoded.file.size / 1000)} kB.`;
      }
    } catch (error) {
      status = messageOf(error);
    }
    if (isWanted()) this.#endJob(status);
  }

  #cancel() {
    this.#endJob("Cancelled.");
  }

  /** @param {string} status */
  #endJob(status) {
    // Cancel is about to disappear, and would take the focus with it.
    if (this.renderRoot.querySelector(".cancel:focus")) /** @type {HTMLElement} */ (this.renderRoot.querySelector(".main")).focus();
    this.#job = null;
    this.#status = status;
    this.requestUpdate();
  }

  /** @param {string} markdown */
  async #copy(markdown) {
    const isCopied = await copyText(markdown, this.renderRoot);
    if (!isCopied) this.renderRoot.querySelector("textarea")?.focus();
    this.#copyStatus = isCopied ? "Copied." : "Clipboard access was denied. The Markdown is selected, so you can copy it yourself.";
    this.requestUpdate();
  }
}

/** @param {Shot[]} shots @param {number} ms */
function shotAt(shots, ms) {
  let end = 0;
  for (const shot of shots) {
    end += shot.ms;
    if (end > ms) return shot;
  }
  return shots[shots.length - 1];
}

/** Reads a time in seconds or another unit. A tick can also be written as in a URL or a script. @param {string} text */
function tickIn(text) {
  const typed = text.normalize("NFKC").replace(/[\s_]/g, "");
  const [, tick] = /^(?:tick|at=)([\d,]+)(?:\.\d+)?$/i.exec(typed) ?? [];
  const time = parseTime(tick ? `${tick.replaceAll(",", "")} ticks` : typed);
  if ("error" in time) throw new Error(`“${text}” is not a time. ${time.error}`);
  return Number(time.value);
}

customElements.define("vsr-clip", ClipExport);
