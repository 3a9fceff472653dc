/** The one table of screens and views, for the page, embeds and the Share dialog. `panels/layout/views.js` renders each view. */

/**
 * @typedef {object} Screen what the page shows around its view
 * @property {boolean} hasLanes the run strip has a lane for each replica, instead of one in all
 * @property {boolean} hasColumn the side column stays open, instead of opening on demand
 */

/** @satisfies {Record<string, Screen>} */
export const SCREENS = {
  guided: { hasLanes: false, hasColumn: false },
  free: { hasLanes: true, hasColumn: false },
  search: { hasLanes: false, hasColumn: false },
  workbench: { hasLanes: false, hasColumn: true },
};

/** @param {{ scene: Scene, caption: unknown, isExploring: boolean, editor: unknown }} state @returns {keyof typeof SCREENS} */
export function screenOf({ scene, caption, isExploring, editor }) {
  if (scene === "bug") return "search";
  return isExploring || editor ? "workbench" : caption ? "guided" : "free";
}

/**
 * @typedef {object} View
 * @property {string} label
 * @property {string} [scene] its value of the URL's `view`, if the page shows it
 * @property {string} [tab] that tab's label, if it differs
 * @property {true} [isScreen] it fills the page, so Explore has no tab for it
 * @property {true} [isPageOnly] an embed cannot show it
 * @property {(replicas: number, width: number) => number} [height] the least readable height in an embed. Without one, it has a row of its own
 * @property {true} [hasTools] the fault tools are above it, and the status line below
 * @property {true} [hasLogs] the log table can be below it
 * @property {true} [canCompare] it can show two runs side by side
 * @property {true} [hidesRun] it is about many runs, and not the shown one
 */

const clusterHeight = (/** @type {number} */ replicas) => (replicas > 5 ? 180 : 140);

/** By its name in an embed's `show`, in the order of the tabs and of an embed's layout. */
const TABLE = /** @satisfies {Record<string, View>} */ (
  /** @type {const} */ ({
    cluster: { label: "Cluster", scene: "stage", height: clusterHeight, hasTools: true, hasLogs: true, canCompare: true },
    compare: {
      label: "Two runs side by side",
      height: (/** @type {number} */ replicas, /** @type {number} */ width) => (clusterHeight(replicas) + 50) * (width > 560 ? 1 : 2),
    },
    messages: { label: "Messages", scene: "messages", height: () => 200, hasLogs: true, canCompare: true },
    charts: { label: "Charts", scene: "charts", height: () => 200 },
    executor: { label: "Executor", scene: "executor", height: () => 400 },
    fuzz: { label: "Fuzz", scene: "fuzz", isPageOnly: true, hidesRun: true },
    experiment: { label: "Compare results", scene: "experiment", tab: "Compare", height: () => 420, hidesRun: true },
    bug: { label: "Plant a bug", scene: "bug", isScreen: true, height: () => 460, hidesRun: true },
    crashes: { label: "A crash at every step", height: () => 420, hidesRun: true },
    clients: { label: "Run strip", height: (/** @type {number} */ replicas) => 130 + 14 * replicas },
    summary: { label: "Summary", height: () => 120 },
    logs: { label: "Logs" },
  })
);

/**
 * @typedef {keyof typeof TABLE} ViewName
 * @typedef {Extract<(typeof TABLE)[ViewName], { scene: string }>["scene"]} Scene
 */

/** @type {Record<ViewName, View>} */
export const VIEWS = TABLE;

const NAMES = /** @type {ViewName[]} */ (Object.keys(VIEWS));

export const EMBEDDABLE = NAMES.filter((name) => !VIEWS[name].isPageOnly);

/** @returns {Scene[]} in the order of their tabs */
export const scenes = () => /** @type {Scene[]} */ (NAMES.flatMap((name) => VIEWS[name].scene ?? []));

/** @param {Scene} scene @returns {ViewName} */
export const viewOf = (scene) => NAMES.find((name) => VIEWS[name].scene === scene) ?? "cluster";

/**
 * Unknown names are ignored, as in HTML's own token lists.
 * @param {string | null} show an embed's option: names separated by spaces or commas
 * @param {boolean} hasSecondRun
 * @returns {ViewName[]} `compare` is the second cluster, so it always comes with the first
 */
export function viewsIn(show, hasSecondRun) {
  const words = `${show} ${hasSecondRun ? "compare" : ""}`.toLowerCase().replace("compare", "cluster $&").split(/\W+/);
  const views = EMBEDDABLE.filter((name) => words.includes(name));
  return views.length > 0 ? views : ["cluster"];
}

/** @param {URLSearchParams} options a figure's @returns {ViewName[]} a figure of two runs' messages has no room for their clusters too */
export function figureViews(options) {
  const show = options.get("show") ?? (options.has("poll") ? "executor" : options.has("vary") ? "experiment" : options.get("view"));
  return viewsIn(show, options.has("compare") && viewsIn(show, false).join() !== "messages");
}
