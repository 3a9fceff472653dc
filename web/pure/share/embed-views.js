/** The views that an embed's `show` can name. `panels/shell/views.js` renders each. */

/**
 * @typedef {object} View
 * @property {string} label
 * @property {(replicas: number, width: number) => number} [height] the least readable height in an embed. Without one, it has a row of its own
 * @property {true} [hidesRun] it is about many runs, and not the shown one
 */

const clusterHeight = (/** @type {number} */ replicas) => (replicas > 5 ? 180 : 140);

/** By its name in an embed's `show`. */
const TABLE = /** @satisfies {Record<string, View>} */ (
  /** @type {const} */ ({
    cluster: { label: "Cluster", height: clusterHeight },
    compare: {
      label: "Two runs side by side",
      height: (/** @type {number} */ replicas, /** @type {number} */ width) => (clusterHeight(replicas) + 50) * (width > 560 ? 1 : 2),
    },
    // On a phone, its controls wrap.
    messages: { label: "Messages", height: (/** @type {number} */ replicas, /** @type {number} */ width) => (width < 600 ? 160 + 27 * replicas : 200) },
    charts: { label: "Charts", height: () => 200 },
    executor: { label: "Tasks", height: () => 400 },
    experiment: { label: "Compare results", height: () => 420, hidesRun: true },
    bug: { label: "Plant a bug", height: () => 460, hidesRun: true },
    rule: { label: "Write a rule", height: () => 520, hidesRun: true },
    crashes: { label: "A crash at every step", height: () => 420, hidesRun: true },
    clients: { label: "Overview", height: (/** @type {number} */ replicas) => 130 + 14 * replicas },
    summary: { label: "Summary", height: () => 120 },
    "what-happened": { label: "What happened", height: () => 200 },
    logs: { label: "Logs" },
  })
);

/** @typedef {keyof typeof TABLE} ViewName */

/** @type {Record<ViewName, View>} */
export const VIEWS = TABLE;

/** In the order of an embed's layout. It is not read from the table, which an unstarted embed does not download. */
export const EMBEDDABLE = /** @type {ViewName[]} */ (
  "cluster compare messages charts executor experiment bug rule crashes clients summary what-happened logs".split(" ")
);

/**
 * Unknown names are ignored, as in HTML's own token lists.
 * @param {string | null} show an embed's option: names separated by spaces or commas
 * @param {boolean} hasSecondRun
 * @returns {ViewName[]} `compare` is the second cluster, so it always comes with the first
 */
export function viewsIn(show, hasSecondRun) {
  const words = `${show} ${hasSecondRun ? "compare" : ""}`.toLowerCase().replace("compare", "cluster $&");
  const views = EMBEDDABLE.filter((name) => new RegExp(`\\b${name}\\b`).test(words));
  return views.length > 0 ? views : ["cluster"];
}

/** @param {URLSearchParams} options a figure's @returns {ViewName[]} a figure of two runs' messages has no room for their clusters too */
export function figureViews(options) {
  const show = options.get("show") ?? (options.has("poll") ? "executor" : options.has("vary") ? "experiment" : options.get("view"));
  return viewsIn(show, options.has("compare") && viewsIn(show, false).join() !== "messages");
}

/** @param {ViewName[]} views an embed's @returns {URLSearchParams} the query that opens the matching screen of the full page */
export function screenQuery(views) {
  const query = new URLSearchParams();
  const [first] = views;
  if (!/cluster|clients|summary|logs|compare|what/.test(first)) query.set("view", first);
  if (views.includes("summary")) query.set("panels", "invariants");
  if (views.includes("logs")) query.set("table", "logs");
  return query;
}
