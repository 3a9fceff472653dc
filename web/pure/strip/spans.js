/** The spans of the run strip in words, for its list and its cards. */

/**
 * @typedef {import("../types.js").Strip} Strip
 * @typedef {object} Inspected what the card beside the cluster is about
 * @property {"outage" | "fault" | "list"} kind
 * @property {number} id an outage's first tick, or a fault's id
 * @property {number} tick a tick by which it had ended, or up to which it is known
 * @property {boolean} isOpen whether it had not ended by then
 * @typedef {{ kind: "outage" | "fault" | "primary", from: number, text: string, inspected: Inspected | null }} Entry
 */

/** @type {Inspected} */
export const LIST = { kind: "list", id: 0, tick: 0, isOpen: false };

/** @param {number} ticks */
const seconds = (ticks) => `${(ticks / 100).toFixed(1)} s`;

/** @param {{ from: number, until: number | null }} span */
export const lengthText = ({ from, until }) => (until === null ? ", not ended" : until === from ? "" : `, for ${seconds(until - from)}`);

/** @param {Strip} strip @returns {Entry[]} the outages, faults and primaries, oldest first */
export function listOf({ outages, faults, roles, now }) {
  /** @type {(kind: "outage" | "fault", id: number, until: number | null) => Inspected} */
  const inspected = (kind, id, until) => ({ kind, id, tick: until ?? now, isOpen: until === null });
  const primaries = roles.filter(({ role }) => role === "primary" || role === "stale-primary");
  /** @type {(kind: Entry["kind"], from: number, text: string, inspected: Inspected | null) => Entry} */
  const entry = (kind, from, text, inspected) => ({ kind, from, text, inspected });
  return [
    ...faults.map((it) => entry("fault", it.from, it.label + lengthText(it), inspected("fault", it.id, it.until))),
    ...outages.map((it) => entry("outage", it.from, `Outage: ${it.title}`, inspected("outage", it.from, it.until))),
    ...primaries.map((it) => entry("primary", it.from, `R${it.replica} ${it.role === "primary" ? "is" : "still acts as"} primary of ${it.name}`, null)),
  ].sort((a, b) => a.from - b.from);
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
    replies: samples("replies"),
    brief_faults: samples("brief_faults"),
  };
}
