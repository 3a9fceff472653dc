/**
 * Reads the run's summary from the engine. A rewound engine does not know the rest of the run, so the summaries that reached farthest are
 * kept: one of the whole run, and one of the window that is shown.
 */

/**
 * @typedef {import("../pure/types.js").Strip} Strip
 * @typedef {{ store: import("./store.js").Store, now: import("./now.js").Now }} Source
 * @typedef {{ from: number, columns: number, until: number, event: number, strip: Strip, continued?: Strip }} Reading
 */

export const WHOLE_COLUMNS = 700;
/** During playback, a long run's summary is read again once it has grown by this share, so that its cost per frame stays the same. */
const GROWTH = 1 / 300;
/** Up to this length, the summary of the whole run is as fine as a window's. */
const FINE_TICKS = 6000;

/** @type {WeakMap<object, { scope: string, whole?: Reading | undefined, window?: Reading | undefined }>} */
const kept = new WeakMap();

/** @param {Pick<Source, "store">} source */
function keptFor({ store }) {
  const { branch, frame } = store.state.run;
  const [scope, known] = [`${branch} ${frame?.group}`, kept.get(store)];
  if (known?.scope === scope) return known;
  /** @type {NonNullable<typeof known>} */
  const fresh = { scope };
  kept.set(store, fresh);
  return fresh;
}

/** Keeps a summary of the whole shown run that another instance has made. @param {Source["store"]} store @param {Strip} strip */
export function keepStrip(store, strip) {
  const known = keptFor({ store });
  if (strip.now > (known.whole?.strip.now ?? 0)) known.whole = { from: 0, until: strip.now, columns: WHOLE_COLUMNS, event: Infinity, strip };
}

/** @param {Source} source @param {number} from @param {number} until @param {number} columns @returns {Reading | undefined} nothing while seeking */
function read({ store, now }, from, until, columns) {
  const strip = now.strip(from, until, columns);
  return strip ? { from, until, columns, event: store.state.run.frame?.next_event ?? 0, strip } : undefined;
}

/** @param {Source} source @param {Reading} reading @returns {boolean} whether the run stands beyond what was read */
function isOutdated({ store: { state } }, { strip, event }) {
  return state.run.shown.tick > strip.now || (state.run.frame?.next_event ?? 0) > event;
}

/** @param {Source} source @returns {Strip | undefined} the whole run, as far as it has been played */
export function wholeStrip(source) {
  const known = keptFor(source);
  const { shown } = source.store.state.run;
  const { isPlaying } = source.store.state.playback;
  const isRecent = isPlaying && shown.tick > FINE_TICKS && shown.tick < (known.whole?.strip.now ?? 0) * (1 + GROWTH);
  if (!known.whole || (isOutdated(source, known.whole) && !isRecent)) known.whole = read(source, 0, shown.tick, WHOLE_COLUMNS) ?? known.whole;
  return known.whole?.strip;
}

/** @param {Source} source @param {number} from @param {number} until @param {number} columns @returns {Strip | undefined} */
export function windowStrip(source, from, until, columns) {
  const [whole, known] = [wholeStrip(source), keptFor(source)];
  if (!whole || (from === 0 && until >= whole.now)) return whole;
  const last = known.window;
  const isSame = last?.columns === columns && last.until - last.from === until - from;
  const isCovered = isSame && last.from <= from && last.until >= Math.min(until, last.strip.now);
  if (!isCovered) known.window = read(source, from, until, columns);
  else if (isOutdated(source, last)) known.window = read(source, from, until, columns) ?? last;
  const { window } = known;
  if (!window) return whole;
  if (window.strip.now >= Math.min(until, whole.now)) return window.strip;
  window.continued ??= continued(window.strip, whole);
  return window.continued;
}

/**
 * Continues a summary that ends early, since the run was rewound, with the coarser one of the whole run.
 * @param {Strip} fine
 * @param {Strip} whole
 * @returns {Strip}
 */
export function continued(fine, whole) {
  /** @template {{ until: number | null }} T @param {T[]} early @param {T[]} all */
  const spans = (early, all) => [...early.filter(({ until }) => until !== null), ...all.filter(({ until }) => until === null || until > fine.now)];
  const samples = (/** @type {"replies" | "brief_faults"} */ key) => [...fine[key], ...whole[key].filter(([tick]) => tick > fine.now)];
  return {
    ...whole,
    outages: spans(fine.outages, whole.outages),
    roles: spans(fine.roles, whole.roles),
    faults: spans(fine.faults, whole.faults),
    timeouts: spans(fine.timeouts, whole.timeouts),
    replies: samples("replies"),
    brief_faults: samples("brief_faults"),
  };
}
