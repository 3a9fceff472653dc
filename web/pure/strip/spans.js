/** The spans of Overview in words, for its targets, its list and its cards. */

import { durationText, listText } from "../format.js";

/** @import { Range } from "../timeline/types.js" */
/** @import { Strip, StripFault, StripHeadline, StripOutage, StripRole } from "../types.js" */

/**
 * @typedef {object} Inspected what the card beside the cluster is about
 * @property {"outage" | "fault" | "view"} kind
 * @property {number} id an outage's first tick, a fault's id, or a view
 * @property {number} tick a tick by which it had ended, or up to which it is known
 * @property {boolean} isOpen whether it had not ended by then
 * @typedef {object} Entry
 * @property {"outage" | "fault" | StripRole["role"]} kind
 * @property {number} from
 * @property {string} text
 * @property {Inspected} inspected
 * @property {Range} span what zooming in on it shows
 * @typedef {object} ViewChange
 * @property {string} name of its view
 * @property {number} from when the first replica entered it
 * @property {number | null} until when its primary started, or else when the last replica left it
 * @property {number | null} primary null if the view has not started
 */

/** A view change is shown with this many ticks on each side, for the votes before it and the StartView after it. */
const VIEW_CHANGE_MARGIN = 10;

/** @param {{ from: number, until: number | null }} span */
export function lengthText({ from, until }) {
  if (until === null) return ", not ended";
  const ticks = until - from;
  const length = ticks < 100 ? durationText(ticks) : `${(ticks / 100).toFixed(1)} s`;
  return ticks === 0 ? "" : `, for ${length}`;
}

/** @param {StripHeadline} headline @returns {string} the replies that acknowledged no write, or nothing */
export function otherRepliesText({ reads, registrations, refusals }) {
  const counts = [reads, registrations, refusals].filter(Boolean);
  return counts.length > 0 ? `plus ${listText(counts)}` : "";
}

/**
 * @param {Inspected["kind"]} kind
 * @param {number} id
 * @param {{ from: number, until: number | null }} span
 * @param {number} now
 */
function subjectOf(kind, id, { from, until }, now) {
  const to = until ?? now;
  return { from, inspected: { kind, id, tick: to, isOpen: until === null }, span: { from, to } };
}

/** @param {StripFault} fault @param {number} now @returns {Entry} */
export function faultEntry(fault, now) {
  return { kind: "fault", text: fault.label + lengthText(fault), ...subjectOf("fault", fault.id, fault, now) };
}

/** @param {StripOutage} outage @param {number} now @returns {Entry} */
export function outageEntry(outage, now) {
  return { kind: "outage", text: `Outage: ${outage.title}`, ...subjectOf("outage", outage.from, outage, now) };
}

/** @param {Pick<Strip, "roles">} strip @returns {Map<number, ViewChange>} by view */
export function viewsOf({ roles }) {
  /** @type {Map<number, ViewChange>} */
  const views = new Map();
  for (const { role, replica, view, name, from, until } of roles.toSorted((a, b) => a.from - b.from)) {
    const known = views.get(view) ?? { name, from, until, primary: null };
    if (known.primary !== null) continue;
    const latest = until === null || known.until === null ? null : Math.max(until, known.until);
    if (role === "view-change") views.set(view, { ...known, until: latest });
    else if (role.endsWith("primary")) views.set(view, { ...known, until: from, primary: replica });
  }
  return views;
}

/** @param {Pick<ViewChange, "from" | "until">} change @param {number} now @returns {Range} */
export function viewChangeRange({ from, until }, now) {
  return { from: Math.max(0, from - VIEW_CHANGE_MARGIN), to: Math.min(now, (until ?? now) + VIEW_CHANGE_MARGIN) };
}

/**
 * @param {StripRole} span of a primary or a view change
 * @param {Map<number, ViewChange>} views
 * @param {number} now
 * @returns {Entry}
 */
export function roleEntry(span, views, now) {
  const { role, replica, view, name, from } = span;
  const change = views.get(view) ?? span;
  const entry = { kind: role, ...subjectOf("view", view, change, now), span: viewChangeRange(change, now) };
  if (role === "view-change") return { ...entry, text: `View change to ${name}${lengthText(change)}` };
  if (role === "abdicated") return { ...entry, from, text: `R${replica} abdicated in ${name}` };
  return { ...entry, from, text: `R${replica} ${role === "primary" ? "is" : "still acts as"} primary of ${name}` };
}

/** @param {Strip} strip @returns {Entry[]} the outages, faults, view changes and primaries, oldest first */
export function listOf(strip) {
  const { outages, faults, roles, now } = strip;
  const views = viewsOf(strip);
  const changes = new Map(roles.filter(({ role }) => role === "view-change").map((span) => [span.view, span]));
  const primaries = roles.filter(({ role }) => role.endsWith("primary") || role === "abdicated");
  return [
    ...faults.map((fault) => faultEntry(fault, now)),
    ...outages.map((outage) => outageEntry(outage, now)),
    ...[...changes.values(), ...primaries].map((span) => roleEntry(span, views, now)),
  ].sort((a, b) => a.from - b.from);
}
