/**
 * `<vsr-playground>`: shows the run that its attributes or content describe, in an iframe that the host page can control. It is built as a
 * classic script, because a cross-origin module needs CORS headers. It loads before Play, so it must stay small.
 */

import { RUN_MAX, written } from "../pure/messages.js";
import { contentOf, isRun } from "./content.js";

/** @typedef {import("../pure/messages.js").Command} Command */

const TAG = "vsr-playground";
const KEYS = LINK_KEYS.split(" ");
/** Attributes that go into the frame's options unchanged. */
const OPTIONS = [
  "caption",
  "still",
  "controls",
  "show",
  "group",
  "compare",
  "poll",
  "table",
  "ops",
  "follow",
  "range",
  "vary",
  "seeds",
  "ticks",
  "threshold",
  "measure",
  "adjust",
  "figure",
  "from",
  "to",
  "loop",
  "steps",
  "speed",
  "idle",
  "hide",
  "highlight",
  "bug",
  "first",
  "rule",
  "expr",
  "review",
  "attack",
  "subject",
];
const SWITCHES = ["autoplay", "figure", "loop", "steps"];
const PROPERTIES = [...KEYS, ...OPTIONS, "link", "theme", "site", "width", "height", "autoplay", "poster"];
const VISIBILITY_POLL_MS = 250;
/** A frame that has loaded says that it is ready within this time, unless it has an error page or lacks its script. */
const ANSWER_MS = 2000;
/** This many figures with posters keep their frames far from the viewport, so that scrolling back to one does not start it again. */
const KEPT_MAX = 7;
/** Those figures, the one that was near the viewport longest ago first. @type {Set<PlaygroundElement>} */
const kept = new Set();

const hasDom = typeof customElements !== "undefined";
/** A module has no `currentScript`, but its stack names it. Empty if it was bundled with others. */
const SCRIPT_URL =
  (hasDom && /** @type {HTMLScriptElement | null} */ (document.currentScript)?.src) || (/http\S+\/embed\.js/.exec(`${new Error().stack}`)?.[0] ?? "");
/** By URL. @type {Record<string, HTMLIFrameElement>} */
const sharedFrames = {};

/**
 * Several embeds from another origin share their compiled engine through a hidden frame of that origin. They can find
 * it only outside a shadow root, and frameworks leave the head alone.
 * @param {string} page the URL of an embed's frame
 */
function addSharedFrame(page) {
  const { href: src, origin } = new URL("shared.html", page);
  if (origin === location.origin || sharedFrames[src]?.isConnected || !document.querySelectorAll(TAG)[1]) return;
  sharedFrames[src] = Object.assign(document.createElement("iframe"), { src, hidden: true, referrerPolicy: "no-referrer" });
  document.head.append(sharedFrames[src]);
}

/** A rule goes as hex unless it is percent-encoded, because it may contain `&`, `#` or `%`. @param {string} key @param {string} value */
function urlValue(key, value) {
  if (!key.startsWith("rule-") || /^([\w.]|%[\da-f]{2})+$/i.test(value)) return value || "yes";
  const bytes = new TextEncoder().encode(value || " ");
  return `hex.${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}

class PlaygroundElement extends (hasDom ? HTMLElement : /** @type {typeof HTMLElement} */ (class {})) {
  #root = this.attachShadow({ mode: "open" });
  /** Unlike a style attribute, this passes the host's content security policy and does not disturb hydration. */
  #sheet = new CSSStyleSheet();
  /** Shows the author's link until the frame answers, which a blocked frame never does. */
  #fallback = Object.assign(document.createElement("slot"), { name: "fallback" });
  /** Gives the element its size. */
  #box = document.createElement("div");
  /** A figure shows it while its frame loads, and in print. Until then it is hidden, so that it is not downloaded early. */
  #poster = Object.assign(new Image(), { alt: "", loading: "lazy", onclick: () => this.#press(), onerror: () => this.#frame?.classList.remove("failed") });
  #progress = Object.assign(document.createElement("label"), { textContent: "Loading… " });
  #retry = Object.assign(document.createElement("button"), { textContent: "Could not load. Retry", onclick: () => this.#press() });
  /** A figure gets a frame only within a screen of the viewport, so that a long article needs little memory. */
  #isNear = false;
  #nearness = new IntersectionObserver(
    (entries) => {
      this.#isNear = entries.at(-1)?.isIntersecting ?? true;
      clearInterval(this.#timer);
      if (this.#isNear) this.#timer = setInterval(this.#checkVisibility, VISIBILITY_POLL_MS);
      this.#checkVisibility();
      this.#keep();
      this.#update();
      this.#prepare();
    },
    { rootMargin: "100%" },
  );
  /** @type {HTMLIFrameElement | null} */
  #frame = null;
  /** The configuration that was last sent to the iframe. */
  #applied = { page: "", run: "", settings: "", query: "", theme: "" };
  /** Commands sent before the frame was listening. @type {Command[] | null} */
  #pending = [];
  /** The last `load()` call, until an attribute replaces it. @type {Command[]} */
  #loaded = [];
  /** @type {string | undefined} */
  #content;
  #isStarted = false;
  #isParsed = this.isConnected || document.readyState === "loading";
  /** @type {boolean | undefined} */
  #isUnclosed;
  /** @type {import("../pure/messages.js").Status | null} */
  #status = null;
  #state = "";
  /** The link, with its tick, from the last status message. */
  #position = "";
  #neededHeight = 0;
  #isVisible = true;
  #timer = 0;

  constructor() {
    super();
    this.#root.adoptedStyleSheets = [this.#sheet];
    this.#root.append(this.#box, document.createElement("slot"));
    this.#progress.append(document.createElement("progress"));
    new MutationObserver(this.#update).observe(this, { attributes: true, childList: true, characterData: true, subtree: true });
  }

  connectedCallback() {
    // A property that was set before this script loaded would hide the accessor.
    for (const [name, value] of Object.entries(this)) {
      if (PROPERTIES.includes(name) && Reflect.deleteProperty(this, name)) Reflect.set(this, name, value);
    }
    addEventListener("message", this.#receive);
    document.addEventListener("readystatechange", this.#update);
    this.#nearness.observe(this);
    this.#update();
  }

  disconnectedCallback() {
    removeEventListener("message", this.#receive);
    document.removeEventListener("readystatechange", this.#update);
    clearInterval(this.#timer);
    this.#nearness.disconnect();
    kept.delete(this);
    this.#unload();
  }

  #prepare() {
    if (this.#isNear && !this.#pending && this.#isOn("figure")) this.#send({ type: "prepare" });
  }

  #press() {
    const hasFocus = this.#root.activeElement === this.#retry;
    if (this.#frame?.matches(".failed")) this.#unload();
    this.#progress.firstChild?.replaceWith("Starting… ");
    this.#command({ type: "start" });
    if (hasFocus) this.#frame?.focus();
  }

  /** The frame replaces the poster, unless a download has failed. */
  #reveal() {
    this.#frame?.classList.remove("loading");
  }

  /** The poster would hide an author's mistake, which the frame explains. @param {string} reason @param {unknown} isDownload */
  #fail(reason, isDownload) {
    const { isConnected, complete, naturalWidth } = this.#poster;
    const keepsPoster = isDownload && isConnected && (!complete || naturalWidth > 0);
    if (keepsPoster && this.#frame?.matches(".loading")) {
      const hasFocus = this.#root.activeElement === this.#frame;
      this.#frame.classList.add("failed");
      this.#root.append(this.#retry);
      if (hasFocus) this.#retry.focus();
    }
    this.#reveal();
    this.dispatchEvent(new CustomEvent("failed", { detail: { reason }, bubbles: true }));
  }

  /** A frame has no error event. */
  #awaitAnswer = () => {
    const frame = this.#frame;
    setTimeout(() => frame === this.#frame && this.#pending && this.#fail("The simulator failed to load.", true), ANSWER_MS);
  };

  #keep() {
    if (!this.#isNear || !this.#isOn("figure") || !this.getAttribute("poster")) return;
    kept.delete(this);
    const [oldest] = kept.add(this);
    if (kept.size > KEPT_MAX && kept.delete(oldest)) oldest.#update();
  }

  #unload() {
    this.#frame?.remove();
    this.#frame = null;
    // A detached iframe loses its document, so queue commands that restore the same position in the next one.
    this.#pending ??= this.#resumption();
  }

  #resumption() {
    const commands = [...this.#loaded];
    if (this.#position) commands.push({ type: "restore", link: this.#position });
    if (this.#status?.isPlaying) commands.push({ type: "play" });
    return commands;
  }

  get status() {
    return this.#status;
  }

  get state() {
    return this.#state;
  }

  /** @param {string} name */
  #isOn(name) {
    return Reflect.get(this, name) === true;
  }

  play() {
    this.#command({ type: "play" });
  }

  pause() {
    this.#send({ type: "pause" });
  }

  /** @param {number | string} time a tick, or text for the engine to read */
  seek(time) {
    const tick = Math.max(0, Math.round(Number(time)));
    const isTick = typeof time === "string" ? /^\d+$/.test(time) : Number.isFinite(tick);
    this.#command({ type: "seek", tick: isTick ? tick : String(time) });
  }

  /** @param {number | null} to */
  step(to = null) {
    this.#command({ type: "step", to: to && Number(to) });
  }

  /** @param {string} action */
  act(action) {
    this.#command({ type: "act", action });
  }

  reset() {
    this.#command({ type: "reset" });
  }

  /** @param {string} run */
  load(run) {
    /** @type {Command} */
    const command = { type: "load", run: run.slice(0, RUN_MAX) };
    this.#command(command);
    this.#loaded = [command];
    this.#position = "";
  }

  /** Sends a command that starts the simulator, after any attribute change that came before it. @param {Command} command */
  #command(command) {
    this.#update();
    this.#isStarted = true;
    this.#send(command);
  }

  /** @param {Command} command */
  #send(command) {
    if (this.#pending) this.#pending.push(command);
    else this.#frame?.contentWindow?.postMessage(written(command), "*");
  }

  /** Brings the frame in line with the attributes and the content. */
  #update = () => {
    const isReady = this.isConnected && document.readyState !== "loading";
    const before = this.#applied;
    if (isReady) this.#applied = this.#read();
    this.#resize();
    if (!isReady) return;
    const { page, run, settings, query, theme } = this.#applied;
    const isNewRun = run !== before.run || settings !== before.settings;
    const isFigure = this.#isOn("figure");
    const poster = isFigure && this.getAttribute("poster");
    // The fragment tells an SVG poster that it needs no background of its own.
    const src = poster && (poster.includes("#") ? poster : `${poster}#on-${theme}`);
    if (src && this.#poster.getAttribute("src") !== src) this.#poster.src = src;
    this.#poster.alt = this.title || this.getAttribute("caption") || "VSR Playground";
    if (!poster) this.#poster.remove();
    else if (!this.#poster.isConnected) this.#root.append(this.#poster);
    // Without a poster, only the frame has something to print.
    if (poster && !this.#isNear && !kept.has(this)) {
      this.#unload();
      // The next frame opens with the new attributes.
      if (before.page && (isNewRun || query !== before.query)) this.#pending = [];
      return;
    }
    if (!this.#frame || page !== before.page || (!this.#isStarted && (isNewRun || query !== before.query))) {
      this.#frame?.remove();
      addSharedFrame(page);
      this.#poster.loading = "eager";
      this.#frame = document.createElement("iframe");
      this.#frame.className = poster ? "loading" : "";
      this.#frame.onload = this.#awaitAnswer;
      this.#frame.allow = "clipboard-write";
      this.#frame.referrerPolicy = "no-referrer";
      // Unlike a query, a frame's name is not sent to the host, and survives its redirects.
      this.#frame.name = `?${query}&${new URLSearchParams({ theme, settings })}`;
      this.#frame.src = `${page}#${encodeURIComponent(run.toWellFormed())}`;
      this.#pending ??= [];
      this.#isVisible = true;
      this.#box.after(this.#frame, poster ? "" : this.#fallback);
    } else {
      if (theme !== before.theme) this.#send({ type: "theme", theme: theme === "light" || theme === "dark" ? theme : "auto" });
      if (query !== before.query) this.#send({ type: "configure", query });
    }
    if (isNewRun && before.page && this.#isStarted) {
      this.#loaded = [];
      this.#position = "";
      this.#send({ type: "load", run, settings });
    }
    this.#frame.title = this.#poster.alt;
  };

  #read() {
    const pairs = (/** @type {string[]} */ names) => [...this.attributes].filter(({ name }) => names.includes(name)).map(({ name, value }) => [name, value]);
    const keys = pairs(KEYS).map(([name, value]) => `${name}=${urlValue(name, value.trim())}`);
    // A browser's translator rewrites the content in <font> elements, which must not replace the author's script.
    if (this.#content === undefined || !this.querySelector("font:not([slot] *)")) this.#content = contentOf(this);
    const content = this.#content;
    const isContentRun = !this.matches("[link],[story],[do]") && isRun(content);
    const source = this.getAttribute("link") ?? (isContentRun ? content : "");
    // HTML ignores the slash in `<vsr-playground />`, so the rest of the parent ends up inside the element.
    this.#isUnclosed ??= this.#isParsed && !this.#isOn("figure") && !isContentRun && !this.nextSibling && !this.firstElementChild?.slot;
    const site = this.getAttribute("site")?.replace(/(\/(\w+\.html|embed\.js)?)?$/, "/") ?? SCRIPT_URL;
    const query = new URLSearchParams(pairs(OPTIONS));
    const poster = this.getAttribute("poster");
    if (poster && !this.#isOn("figure")) query.set("poster", Object.assign(document.createElement("a"), { href: poster }).href);
    return {
      page: new URL("embed.html", new URL(site, document.baseURI)).href,
      run: (source || (keys.length > 0 ? ["v=1", ...keys].join("&") : this.#isUnclosed ? "" : content)).slice(0, RUN_MAX),
      settings: source && keys.join("&"),
      query: `${query}${this.#isOn("autoplay") ? "&autoplay=1" : ""}`,
      theme: this.#theme,
    };
  }

  /** A figure is drawn on the host's background, so by default it goes by the colour of the host's text. */
  get #theme() {
    const theme = this.getAttribute("theme") ?? "";
    if (!this.#isOn("figure") || /^(light|dark)$/.test(theme)) return theme;
    const { color } = getComputedStyle(this);
    const [first = 0, green = 0, blue = 0] = color.match(/(?<![\w.])-?[\d.]+/g)?.map(Number) ?? [];
    // In the Lab and LCH spaces, the first number is the lightness.
    const lightness = /^(rgb|color)/.test(color) ? 0.3 * first + 0.6 * green + 0.1 * blue : first;
    return lightness > (/^rgb/.test(color) ? 128 : /^l/.test(color) ? 50 : 0.55) ? "dark" : "light";
  }

  /** The size is known before the frame loads, and the host's CSS overrides it. It only grows when the content does not fit. */
  #resize() {
    const length = (/** @type {string} */ name) =>
      this.getAttribute(name)
        ?.trim()
        .replace(/^[\d.]+$/, "$&px")
        .replace(/[;{}]/g, "");
    const isFigure = this.#isOn("figure");
    const given =
      length("height") || (this.matches("[rule]") && "600px") || (isFigure ? `${this.matches("[adjust]") ? 560 : this.#isOn("steps") ? 440 : 320}px` : "");
    // What happened needs more lines on a phone than in the author's column.
    const height = given && this.matches("[show*=what-happened]") ? `max(${given},${this.#neededHeight}px)` : given;
    // Reserve space for each extra view, a story's logs and a challenge's card, so that Play does not change the height.
    const extras =
      (this.getAttribute("show")?.match(/\b(?!cl|ha)\w/g)?.length ?? Number(this.matches(":not([show]):is([table],[ops])"))) +
      1.5 * Number(!this.matches("[show],[table],[ops]") && TABLE_STORIES.split(" ").includes(/story=([\w-]+)/.exec(this.#applied.run)?.[1] ?? "")) +
      Number(/challenge=|Goal:/.test(this.#applied.run));
    // A story fits on one screen. Otherwise, three views are under each other on a phone, and need more.
    const phoneMax = extras >= 2 && !/story=|challenge=|text=|^# /m.test(this.#applied.run) ? ",1400px - 100vw" : "";
    const size = height
      ? `height:${height}`
      : `aspect-ratio:5/3;max-height:520px;min-height:min(max(640px,100svh - 16px${phoneMax}),max(${this.#neededHeight}px,clamp(420px,1000px - 100vw,${phoneMax ? 600 : 520}px) + ${extras * 160}px))`;
    // For a height in `cqw`, the box is the container, since a content security policy may block the style of the one around the element.
    // A container has no width of its own.
    const box = height.includes("cqw")
      ? 'div{container-type:inline-size}:host::before{content:"";display:grid;grid-template-columns:minmax(0,700px)}'
      : `:host{height:${height || "auto"}}`;
    // The grid keeps `aspect-ratio` from turning the minimum height into a minimum width of the host's column.
    const layout =
      this.#isUnclosed && this.innerHTML.trim()
        ? `iframe{${size}}`
        : `${box}:host{overflow:clip;break-inside:avoid}div{display:grid;grid-template-columns:minmax(0,1fr)}div::before{content:"";width:700px;min-width:100%;max-width:100%;${size}}iframe,img{position:absolute;inset:0;height:100%}slot{display:none}`;
    // The mark stands where the slider or the pause button will.
    const place = this.#isOn("steps") ? "inset:auto 0 8px;text-align:center" : "inset:0 0 auto auto";
    // A native bar would be animated on the main thread, which the start needs.
    const dot = "appearance:none;width:1em;height:1em;border-radius:50%;overflow:clip;animation:pulse .6s infinite alternate";
    const progress = `label{position:absolute;${place};font:13px system-ui;pointer-events:none}progress{${dot}}@keyframes pulse{to{opacity:.2}}@media screen{.loading~label{display:block}}`;
    const retry = "button{position:absolute;inset:auto 8px 8px auto;padding:6px 10px;font:13px system-ui}@media screen{.failed~button{display:block}}";
    // An SVG poster gets the whole box, since it has a layout for each width. A frame is transparent only if it has its element's colour scheme.
    const figure = `iframe,img,button{color-scheme:${this.#applied.theme}}img{width:100%;object-fit:contain}img[src*=".svg"]{object-fit:fill}.loading{opacity:0}.failed{display:none}@media screen{[loading=lazy],iframe:not(.loading,.failed)~img{display:none}}@media print{img{color-scheme:light}iframe:has(~img){display:none}}`;
    this.#sheet.replaceSync(
      `:host{display:block;position:relative;width:${length("width") || "100%"};max-width:100%}:host([hidden]),label,button{display:none}iframe{display:block;width:100%;border:0;border-radius:8px}slot[name]{display:block;position:absolute;bottom:0;background:Canvas}${layout}${isFigure ? figure + progress + retry : ""}`,
    );
  }

  /** Slide decks hide slides with opacity, which the frame cannot observe. */
  #checkVisibility = () => {
    const isVisible = this.checkVisibility?.({ checkOpacity: true, checkVisibilityCSS: true }) ?? true;
    if (isVisible !== this.#isVisible) this.#send({ type: "visible", isVisible });
    this.#isVisible = isVisible;
    if (this.#isNear && this.#theme !== this.#applied.theme) this.#update();
  };

  /** @param {MessageEvent<import("../pure/messages.js").Report>} event */
  #receive = ({ source, data }) => {
    if (source !== this.#frame?.contentWindow) return;
    const emit = (/** @type {string} */ name, /** @type {unknown} */ detail) => this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true }));
    switch (data?.type) {
      case "ready": {
        // A frame that was running has reloaded after a deployment.
        const pending = this.#pending ?? (this.#position ? this.#resumption() : []);
        this.#pending = null;
        this.#fallback.remove();
        for (const command of pending) this.#send(command);
        // It has answered late.
        this.#frame.classList.replace("failed", "loading");
        if (this.#frame.className) this.#root.append(this.#progress);
        this.#prepare();
        break;
      }
      case "pressed":
        this.#isStarted = true;
        break;
      case "drawn":
        this.#reveal();
        break;
      case "height":
        this.#neededHeight = data.needed ?? 0;
        this.#resize();
        break;
      case "key":
        this.dispatchEvent(new KeyboardEvent("keydown", { ...data, bubbles: true, cancelable: true }));
        break;
      case "state":
        this.#state = data.link;
        emit("state", { link: data.link });
        break;
      case "refused":
        emit("refused", { action: data.action, reason: data.reason });
        break;
      case "failed":
        this.#fail(data.reason, data.isDownload);
        break;
      case "status": {
        if (!data.isDrawing) this.#reveal();
        const { status, link } = data;
        const isNewStep = status.step !== null && status.step !== this.#status?.step;
        this.#isStarted = true;
        this.#status = status;
        this.#position = link ?? "";
        emit("status", status);
        if (isNewStep) emit("step", status);
      }
    }
  };
}

// React and Vue assign a property wherever one exists, so every property writes its attribute. `load` and `act` are both link
// keys and methods: reading them gives the method.
for (const name of PROPERTIES) {
  const own = Object.getOwnPropertyDescriptor(PlaygroundElement.prototype, name);
  Object.defineProperty(PlaygroundElement.prototype, name, {
    configurable: true,
    get() {
      if (SWITCHES.includes(name)) return !/^(0|false|no)$/.test(this.getAttribute(name) ?? "0");
      return own?.value ?? own?.get?.call(this) ?? this.getAttribute(name) ?? "";
    },
    set(value) {
      if (value === null || value === undefined || (value === false && SWITCHES.includes(name))) this.removeAttribute(name);
      else this.setAttribute(name, value === true ? "" : value === false ? "no" : value);
    },
  });
}

if (hasDom && !customElements.get(TAG)) customElements.define(TAG, PlaygroundElement);
