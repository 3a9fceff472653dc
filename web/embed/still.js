/**
 * An embed's placeholder before Play: poster, caption and Play button. It loads the simulator on demand, and must stay small. It is built
 * as a classic script, because a sandboxed frame loads modules only with CORS headers.
 */

import { FRONT_PAGE, isEmbedsOnly } from "../browser/site.js";
import { openInNewTab } from "../browser/new-tab.js";
import { LISTENING, NOT_LOADED, onSeen, optionsInUrl, preferredHeight, report, runInUrl } from "../browser/embed/parent.js";
import { sourceText } from "../browser/embed/rendered-story.js";
import { secondsText } from "../pure/format.js";
import { FIGURE_THEME, isOn, optionsOf } from "../pure/embed-options.js";
import { screenQuery } from "../pure/share/embed-views.js";
import { embedViews } from "../pure/share/story-embed.js";
import { languageOf } from "../pure/story/language.js";
import { isTitled } from "../pure/story/playback.js";
import { splitStory, unpackStory } from "../pure/story/url.js";
import { parseTable } from "../pure/table/choice.js";
import { mergeLink, pairsOf } from "../pure/link.js";
import { APP, written } from "../pure/messages.js";
import { drawPoster } from "./poster.js";
import { surroundingsOf } from "./surroundings.js";
import { fragmentForm, runIn } from "../pure/share/url-forms.js";

const query = new URLSearchParams(optionsInUrl());
const dark = matchMedia("(prefers-color-scheme: dark)");

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [picture, caption, play, leave] = [part("picture"), part("caption"), part("play"), /** @type {HTMLAnchorElement} */ (part("leave"))];

/** The options that the full page also reads from its URL. */
const PAGE_KEYS = /^(poll|table|ops|group|follow|range|bug|first|rule|expr|review|attack|vary|seeds|ticks|threshold|measure|base)$/;
/** An inline story that matches may not start with the default cluster. Only the parser can tell. */
const OWN_CLUSTER = /\b(replicas|clients|members)\W+\d|\bat=/i;
/** The outline of a story that has not been parsed. @type {import("./surroundings.js").StoryLayout} */
const UNPARSED = {
  title: "",
  language: { tag: "", direction: "auto" },
  hasLogs: false,
  opensWithLogs: false,
  hasDecision: false,
  isWalkthrough: false,
  isChallenge: false,
};

const isFigure = isOn(query, "figure");
/** The author's poster, which replaces ours once it has loaded. */
const poster = new Image();

let options = optionsOf(`${query}`, runInUrl());
let views = embedViews(options, null);
/** The text that has the run's URL keys. Empty for an inline story. */
let link = "";
/** The Markdown of a story that is given inline. */
let inline = "";
/** The run that "Open in the playground" opens. */
let leaveRun = "";
let still = query.get("still") ?? "";
let theme = query.get("theme") || (isFigure ? FIGURE_THEME : "");
/** @type {import("./surroundings.js").StoryLayout | null} */
let story = null;
let isStarted = false;
let isPressed = false;
/** The running embed could not download what it needs, and only a new document tries again. */
let needsReload = false;
/** Shown instead of the poster. */
let error = "";
let reported = "";
/** The commands that arrived while the poster was shown. They outlast the reload after a deployment. @type {unknown[]} */
const pending = history.state?.pending ?? [];

/** @param {string} key a URL key, which may also be written as a flag of the command line */
function setting(key) {
  const at = (query.get("at") || "0") === "0" ? "" : `at=${query.get("at")}`;
  const pattern = new RegExp(`(?:(?:^|[^\\w-]|%26)${key}(?:=|%3D)|--${key}[= ] *)([\\w.-]*\\w${key === "at" ? "(?: +[a-z]+)?" : ""})`, "i");
  return pattern.exec(`${at}&${query.get("settings")}&${link}`)?.[1] ?? "";
}

/** @param {import("./surroundings.js").StoryLayout | null} outline */
function setStory(outline) {
  story = outline;
  views = embedViews(options, story);
  // Each card of a story with a decision chooses one picture. A code from Share has only the cluster.
  if (story?.hasDecision && story.opensWithLogs && `${views}` === "cluster" && !isFigure && !still) views = ["logs"];
  const view = screenQuery(options.has("poll") ? ["executor", ...views] : views);
  for (const [key, value] of options) if (PAGE_KEYS.test(key)) view.set(key, value);
  leave.href = fragmentForm(`${FRONT_PAGE}?${view}#${leaveRun}`);
}

/** The poster draws these two settings, so it must not guess at a value that the engine will reject. @param {string} key @param {number} max */
function sizeError(key, max) {
  const value = setting(key);
  return !value || (/^\d+$/.test(value) && Number(value) > 0 && Number(value) <= max) ? "" : `${key} must be 1 to ${max}, not "${value}"`;
}

function leaveRoom() {
  const [above, status] = surroundingsOf(views, options, story);
  picture.className = story ? "guided-picture" : "free";
  picture.style.cssText = `--above:${above}px;--status:${status}px`;
}

function draw() {
  if (!picture.isConnected) return;
  const look = theme === "dark" || (theme !== "light" && dark.matches) ? "dark" : "light";
  const at = setting("at") || query.get("from");
  // Only the engine reads a time with a unit, such as `15s`. Until then it is `NaN`, which is not the start.
  const tick = Number(at);
  document.documentElement.dataset.theme = look;
  // Without a poster for that tick, show a note: an idle cluster would be mistaken for the real state.
  const problem = error || (still ? "" : sizeError("replicas", 9) || sizeError("clients", 8));
  if (problem && problem !== reported) report({ type: "failed", reason: problem });
  reported = problem;
  const isClusterUnknown = !still && (tick !== 0 || OWN_CLUSTER.test(inline) || (isFigure && isOn(query, "steps")));
  const isUnknown = isClusterUnknown || (isFigure && (views[0] !== "cluster" || query.has("adjust")));
  const target = tick === 0 ? "the story" : `the run at ${tick ? secondsText(tick) : at}`;
  const placeholder = isFigure ? caption.textContent || "Loading…" : `Press Play to open ${target}`;
  const note = !runInUrl() ? "This embed is empty" : problem || (isUnknown ? placeholder : "");
  if (!isFigure) leaveRoom();
  picture.toggleAttribute("data-written", setting("rule-[a-z-]+") !== "" || /\brule-[a-z-]+=/.test(inline));
  drawPoster(picture, {
    views,
    still,
    look,
    note,
    replicas: Number(setting("replicas") || 3),
    clients: Number(setting("clients")),
    members: setting("members"),
  });
  if (poster.naturalWidth && !problem) picture.replaceChildren(Object.assign(poster, { alt: caption.textContent, style: `color-scheme:${look}` }));
  report({ type: "height", height: preferredHeight() });
}

/** @param {string | undefined} title */
function setCaption(title) {
  caption.textContent = query.get("caption") ?? title ?? caption.textContent;
  caption.className = (query.get("caption") ?? title) ? "below" : "";
  Object.assign(caption, languageOf(caption.textContent, story?.language));
  picture.dataset.title = title ?? "";
  document.title = caption.textContent || document.title;
  draw();
}

/** @param {string} markdown @returns {string | undefined} its `#` heading as it is written, except for backslash escapes */
function titleOf(markdown) {
  // A `#` in front matter or in a comment starts no heading.
  const body = markdown.replace(/^(---|\+\+\+)\s.*?\n\1|<!--.*?-->/gs, "");
  return /^# +(.+)/m.exec(body)?.[1].replace(/\\([\p{P}\p{S}])/gu, "$1");
}

async function show() {
  const run = runInUrl();
  const source = sourceText(run);
  const isInline = isTitled(source);
  options = optionsOf(`${query}`, source);
  link = isInline ? "" : runIn(source.replace(/^\s*[^\s#]*#/, ""));
  inline = isInline ? source : "";
  error = "";
  const kind = setting("story") ? "story" : "challenge";
  const id = isInline ? "" : setting(kind);
  const { packed } = splitStory(link);
  const changes = query.get("settings");
  leaveRun = changes ? mergeLink(run.replace(/^\S*#/, ""), { hash: null, ...Object.fromEntries(pairsOf(changes)) }) : run;
  // A story given as Markdown has no link until the engine has parsed it.
  leave.hidden = isInline || isEmbedsOnly;
  setStory(isInline || id || packed ? { ...UNPARSED, isChallenge: Boolean(setting("challenge")) } : null);
  setCaption(isInline ? titleOf(source) : undefined);
  if (packed) {
    // The player reports a damaged text.
    const markdown = await unpackStory(packed).catch(() => "");
    if (!markdown || run !== runInUrl()) return;
    return setCaption(titleOf(markdown));
  }
  if ((still && isFigure) || !id || isEmbedsOnly) return;
  const name = id.toLowerCase();
  try {
    const file = await (await fetch(`assets/${STILLS.posters}/${kind === "story" ? name : "challenges"}.json`)).json();
    if (run !== runInUrl()) return;
    const known = kind === "story" ? file : file[name];
    if (!known?.title) throw new SyntaxError();
    setStory(known);
    if (known.still) {
      const table = parseTable(options)?.mode?.slice(0, 4);
      const others = views.map((view) => known.views[view === "logs" && table ? `logs-${table}` : view] ?? "");
      if (Number(setting("at")) === 0) still ||= known.still + others.join("");
    }
    setCaption(known.title);
  } catch (cause) {
    await globalThis.recoverFromRedeploy?.();
    // The host sent an error page. After a network error, keep the default poster of an idle cluster.
    if (cause instanceof SyntaxError && !still) error = `Could not find the ${kind} "${id}"`;
    draw();
  }
}

function press() {
  if (needsReload) {
    dispatchEvent(new Event("vsr-reload"));
    return location.reload();
  }
  if (isPressed) return void start();
  isPressed = true;
  deliver(written({ type: "start" }));
  report({ type: "pressed" });
}

/** @param {unknown} data a command */
function deliver(data) {
  dispatchEvent(new MessageEvent("message", { data, source: window.parent }));
}

async function start() {
  if (isStarted) return;
  isStarted = true;
  play.ariaBusy = "true";
  try {
    const styled = new Promise((onload, onerror) =>
      document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: `assets/${EMBED_FILES.style}`, onload, onerror })),
    );
    await Promise.all([import(new URL(`assets/${EMBED_FILES.app}`, location.href).href), styled]);
    document.body.append(document.createElement("vsr-app"));
  } catch {
    await globalThis.recoverFromRedeploy?.();
    play.hidden = self.origin === "null";
    const reason = play.hidden ? "This page's sandbox blocks the simulator." : "The simulator failed to load.";
    showFailure(reason);
    report({ type: "failed", reason, isDownload: true });
    isStarted = false;
  }
}

/** The poster stays, and Play tries again. @param {string} reason */
function showFailure(reason) {
  Object.assign(caption, { textContent: reason, dir: "ltr", role: "alert" });
  play.ariaBusy = null;
}

/** @param {MessageEvent} event */
function receive({ source, data }) {
  if (source !== window.parent || data?.app !== APP || !picture.isConnected) return;
  pending.push(data);
  if (data.type === "theme") {
    theme = data.theme;
    draw();
  } else if (/^(prepare|start|play|seek|step|load|act|restore)$/.test(data.type)) void start();
}

const sheet = new CSSStyleSheet();
sheet.replaceSync(POSTER_CSS);
document.adoptedStyleSheets = [sheet];
addEventListener("message", receive);
addEventListener(LISTENING, () => pending.splice(0).forEach(deliver));
addEventListener(NOT_LOADED, (event) => {
  needsReload = true;
  showFailure(/** @type {CustomEvent<string>} */ (event).detail);
});
addEventListener("hashchange", () => {
  // Other options need a new document, as they do in the query.
  if (`${new URLSearchParams(optionsInUrl())}` !== `${query}`) return location.reload();
  still = "";
  if (!isStarted) void show();
});
// An embed that was running starts again after the reload.
addEventListener("vsr-reload", () => history.replaceState(picture.isConnected ? { isStarted, pending } : { isStarted }, ""));
addEventListener("resize", draw);
dark.addEventListener("change", draw);
play.hidden = false;
play.addEventListener("click", press);
picture.addEventListener("click", press);
leave.addEventListener("click", openInNewTab);
document.documentElement.classList.toggle("figure", isFigure);
if (query.get("poster")) Object.assign(poster, { onload: draw, src: query.get("poster") });
// With reduced motion a figure still loads. The margin has no effect across origins, where the element sends `prepare`.
if (isFigure) {
  new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && start(), { rootMargin: "100%" }).observe(picture);
} else if (isOn(query, "autoplay") && !matchMedia("(prefers-reduced-motion: reduce)").matches) {
  onSeen(picture, () => isStarted || press());
}
if (history.state) {
  if (history.state.isStarted) void (pending.length > 0 || isFigure ? start() : press());
  history.replaceState(null, "");
}
void show();
report({ type: "ready" });
