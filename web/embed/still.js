/**
 * An embed's placeholder before Play: poster, caption and Play button. It loads the simulator on demand, and must stay small. It is built
 * as a classic script, because a sandboxed frame loads modules only with CORS headers.
 */

import { FRONT_PAGE, isEmbedsOnly } from "../browser/site.js";
import { openInNewTab } from "../browser/new-tab.js";
import { LISTENING, onSeen, preferredHeight, report, runInUrl } from "../browser/embed/parent.js";
import { FIGURE_THEME, isOn } from "../pure/embed-options.js";
import { screenQuery, viewsIn } from "../pure/share/embed-views.js";
import { mergeLink, pairsOf } from "../pure/link.js";
import { APP, written } from "../pure/messages.js";
import { drawPoster } from "./poster.js";
import { surroundingsOf } from "./surroundings.js";

if (!location.search && window.name.startsWith("?")) history.replaceState(null, "", window.name + location.hash);
const query = new URLSearchParams(location.search);
const dark = matchMedia("(prefers-color-scheme: dark)");

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [picture, caption, play, leave] = [part("picture"), part("caption"), part("play"), /** @type {HTMLAnchorElement} */ (part("leave"))];

const isFigure = isOn(query, "figure");
/** The author's poster, which replaces ours once it has loaded. */
const poster = new Image();

let views = viewsOr();
let still = query.get("still") ?? "";
let theme = query.get("theme") || (isFigure ? FIGURE_THEME : "");
/** @type {import("./surroundings.js").StoryLayout | null} */
let story = null;
let isStarted = false;
let isPressed = false;
/** Shown instead of the poster. */
let error = "";
let reported = "";
/** The commands that arrived while the poster was shown. They outlast the reload after a deployment. @type {unknown[]} */
const pending = history.state?.pending ?? [];

/** @param {string} key a key in the run's link. A story's headings are only text */
function setting(key) {
  return new RegExp(`[?&\\s\`]${key}=([\\w.-]+)`).exec(`&${query.get("settings")}&${query}&${runInUrl().replace(/^#+ .*/gm, "")}`)?.[1] ?? "";
}

/** @param {string} [byStory] the views that the story needs */
function viewsOr(byStory = "") {
  const view = setting("poll") ? "executor" : setting("view");
  const usual = view || (isFigure ? "" : byStory);
  return viewsIn(query.get("show") ?? (setting("table") || setting("ops") ? `${view || "cluster"} logs` : usual), query.has("compare"));
}

/** The poster draws these two settings, so it must not guess at a value that the engine will reject. @param {string} key @param {number} max */
function sizeError(key, max) {
  const value = setting(key);
  return !value || (/^\d+$/.test(value) && Number(value) > 0 && Number(value) <= max) ? "" : `${key} must be 1 to ${max}, not "${value}"`;
}

function leaveRoom() {
  const [above, status] = surroundingsOf(views, query.get("controls"), story);
  picture.className = story ? "guided-picture" : "free";
  picture.style.cssText = `--above:${above}px;--status:${status}px`;
}

function draw() {
  if (!picture.isConnected) return;
  const look = theme === "dark" || (theme !== "light" && dark.matches) ? "dark" : "light";
  const tick = Number(setting("at") || query.get("from"));
  document.documentElement.dataset.theme = look;
  // Without a poster for that tick, show a note: an idle cluster would be mistaken for the real state.
  const problem = error || (still ? "" : sizeError("replicas", 9) || sizeError("clients", 8));
  if (problem && problem !== reported) report({ type: "failed", reason: problem });
  reported = problem;
  const isUnknown = isFigure ? views[0] !== "cluster" || (!still && (tick > 0 || isOn(query, "steps"))) : !still && tick > 0;
  const placeholder = isFigure ? caption.textContent || "Loading…" : `Press Play to open tick ${tick}`;
  const note = !runInUrl() ? "This embed is empty" : problem || (isUnknown ? placeholder : "");
  if (!isFigure) leaveRoom();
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
  picture.dataset.title = title ?? "";
  document.title = caption.textContent || document.title;
  draw();
}

async function show() {
  const run = runInUrl();
  const title = /^(?:\s*#\s|<h1.*?>)([^<\n]+)/m.exec(run)?.[1];
  const kind = setting("story") ? "story" : "challenge";
  const id = setting(kind);
  error = "";
  story = title || id || setting("text") ? { isChallenge: /challenge=|Goal:/.test(run) } : null;
  // This is `defaultShow` for a story that is not parsed yet.
  const hasLogs = /Show: *(logs|view|disk|op|auto)/.test(run) && !/If chosen:/.test(run);
  views = viewsOr(hasLogs ? "cluster logs" : "");
  const changes = query.get("settings");
  leave.href = FRONT_PAGE;
  leave.hash = changes ? mergeLink(run.replace(/^\S*#/, ""), { hash: null, ...Object.fromEntries(pairsOf(changes)) }) : run;
  const view = screenQuery(setting("poll") ? ["executor", ...views] : views);
  for (const key of ["poll", "table", "ops", "group", "follow", "range", "bug", "first"]) if (setting(key)) view.set(key, setting(key));
  // An experiment's values have punctuation, at which `setting` stops.
  for (const [key, value] of query) if (/^(vary|seeds|ticks|base)$/.test(key)) view.set(key, value);
  leave.search = `${view}`;
  // A story given as Markdown has no link until the engine has parsed it.
  leave.hidden = Boolean(title) || isEmbedsOnly;
  setCaption(title);
  if ((still && isFigure) || title || !id || isEmbedsOnly) return;
  const name = id.toLowerCase();
  try {
    const file = await (await fetch(`assets/${STILLS.posters}/${kind === "story" ? name : "challenges"}.json`)).json();
    if (run !== runInUrl()) return;
    const known = kind === "story" ? file : file[name];
    if (!known?.title) throw new SyntaxError();
    if (known.still) {
      const table = /disk|logs|view/.exec(setting("table"));
      story = known;
      // A code from Share has only the views that came with it.
      if (!still) views = viewsOr(known.show);
      const others = views.map((view) => known.views[view === "logs" && table ? `logs-${table}` : view] ?? "");
      if (!Number(setting("at"))) still ||= known.still + others.join("");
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
    caption.textContent = play.hidden ? "This page's sandbox blocks the simulator." : "The simulator failed to load.";
    caption.role = "alert";
    report({ type: "failed", reason: caption.textContent });
    play.ariaBusy = null;
    isStarted = false;
  }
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
addEventListener("hashchange", () => {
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
} else if (query.get("autoplay") === "1" && !matchMedia("(prefers-reduced-motion: reduce)").matches) {
  onSeen(picture, () => isStarted || press());
}
if (history.state) {
  if (history.state.isStarted) void (pending.length > 0 || isFigure ? start() : press());
  history.replaceState(null, "");
}
void show();
report({ type: "ready" });
