/** The page's places and screens, and their names in a URL. `panels/shell/page.js` has each screen's component. */

import { freePlayLink } from "./new-run.js";

export const FREE_PLAY_SEED = 211;

/** The header's navigation. */
export const PLACES = {
  learn: { label: "Learn", href: "?view=stories" },
  free: { label: "Free play", href: `?#${freePlayLink(FREE_PLAY_SEED)}` },
  bugs: { label: "Find bugs", href: "?view=bug" },
};

/** A screen without `hasRun` pauses the run, and has no playback keys. */
export const SCREENS = /** @type {const} */ ({
  guided: { place: "learn", hasRun: true },
  library: { place: "learn", hasRun: false },
  editor: { place: "learn", hasRun: true },
  free: { place: "free", hasRun: true },
  bugs: { place: "bugs", hasRun: false },
});

/** The timeline's zoom levels. */
export const LEVELS = {
  overview: { label: "Overview" },
  messages: { label: "Messages" },
  executor: { label: "Tasks" },
};

/** What each value of the URL's `view` opens. A level leaves the screen to the run. */
export const VIEW_ROUTES = /** @type {const} */ ({
  overview: { level: "overview", charts: false },
  messages: { level: "messages" },
  executor: { level: "executor" },
  charts: { level: "overview", charts: true },
  stories: { screen: "library", section: "stories" },
  topics: { screen: "library", section: "topics" },
  challenges: { screen: "library", section: "challenges" },
  bug: { screen: "bugs", task: "bug" },
  rule: { screen: "bugs", task: "rule" },
  fuzz: { screen: "bugs", task: "fuzz" },
  search: { screen: "bugs", task: "search" },
  crashes: { screen: "bugs", task: "crashes" },
  experiment: { screen: "bugs", task: "experiment" },
});

/** The panels that open as a card beside the run, by their word in the URL's `panels`. */
export const PANEL_NAMES = /** @type {const} */ (["list", "events", "settings", "rules", "faults", "runs"]);

/**
 * @typedef {keyof typeof PLACES} Place
 * @typedef {keyof typeof SCREENS} Screen
 * @typedef {keyof typeof LEVELS} Level
 * @typedef {keyof typeof VIEW_ROUTES} UrlView
 * @typedef {Extract<(typeof VIEW_ROUTES)[UrlView], { screen: "bugs" }>["task"]} BugTask
 * @typedef {(typeof PANEL_NAMES)[number]} PanelName
 */

/** @param {string | null} name @returns {UrlView | null} */
export function parseView(name) {
  return name !== null && Object.hasOwn(VIEW_ROUTES, name) ? /** @type {UrlView} */ (name) : null;
}

/**
 * Stored URLs name some views as earlier releases did.
 * @param {URLSearchParams} stored
 * @returns {URLSearchParams} a copy with today's names
 */
export function upgradeViews(stored) {
  const query = new URLSearchParams(stored);
  if (query.has("bug") && query.get("view") === "fuzz") query.set("view", "bug");
  const panels = query.get("panels");
  if (panels) query.set("panels", panels.replace("event-log", "events"));
  return query;
}

const URL_VIEWS = /** @type {UrlView[]} */ (Object.keys(VIEW_ROUTES));

/** @param {{ level: Level, charts: boolean }} route @returns {Level | "charts"} */
export const timelineView = ({ level, charts }) => (level === "overview" && charts ? "charts" : level);

/** @param {{ screen: Screen, level: Level, charts: boolean } & Record<string, unknown>} route @returns {UrlView} */
export function viewOf(route) {
  if (SCREENS[route.screen].hasRun) return timelineView(route);
  const opensRoute = (/** @type {UrlView} */ view) => Object.entries(VIEW_ROUTES[view]).every(([key, value]) => route[key] === value);
  return URL_VIEWS.find((view) => "screen" in VIEW_ROUTES[view] && opensRoute(view)) ?? route.level;
}
