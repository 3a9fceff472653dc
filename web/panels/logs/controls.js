/** The buttons that choose among Logs, View change and Disks, and that reach older ops and view changes. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { pageSize } from "../../pure/logs/columns.js";
import { AUTOMATIC, cuedTable, LOGS, TABLE_MODES } from "../../pure/table/choice.js";
import { branchOf, showsTable, tableChoice } from "../../state/store.js";

/** @import { LogsData, Span, ViewChangeData } from "../../pure/logs/types.js" */
/** @import { App } from "../panel.js" */

const NAMES = { logs: "Logs", "view-change": "View change", disk: "Disks" };

/** The room that the controls need, in pixels. @param {boolean} isSwitched */
export const controlsWidth = (isSwitched) => (isSwitched ? 146 : 228);

/**
 * @param {App} app
 * @param {LogsData} data
 * @param {Span[]} columns
 * @param {boolean} isSwitched whether the screen has its own switch between Logs and Disks
 */
export function controls(app, data, columns, isSwitched) {
  /** @type {(mode: LogsData["mode"], next: LogsData["mode"]) => unknown} */
  const button = (mode, next) => html`<button class="quiet" aria-pressed=${mode === data.mode}
    @click=${() => choose(app, data, next)}>${NAMES[mode]}</button>`;
  const toggle = data.mode === "disk" ? nothing : button("view-change", data.mode === "logs" ? "view-change" : "logs");
  return html`<div class="controls" role="group" aria-label="Logs and disks">
    ${data.mode === "view-change" ? viewPager(app, data) : opPager(app, data, columns)}
    ${isSwitched ? toggle : TABLE_MODES.map((mode) => button(mode, mode))}
  </div>`;
}

/**
 * Unfolds as many ops as fit.
 * @param {App} app
 * @param {number | null} from null for the newest
 * @param {Span[]} columns
 */
export function showOps({ store }, from, columns) {
  const choice = tableChoice(store.state);
  const { mode, view } = choice.mode === null ? LOGS : choice;
  store.selection.showTable({ mode, view, ops: from === null ? null : [from, from + pageSize(columns.length) - 1] });
}

/**
 * Choosing Logs dismisses only the view changes so far: the next one appears by itself again.
 * @param {App} app
 * @param {LogsData} data
 * @param {LogsData["mode"]} mode
 */
function choose({ store: { state, selection } }, { range: ops, changes }, mode) {
  const cued = cuedTable(branchOf(state)?.telling?.cues, state.story.caption);
  // Without a choice, the picture would vanish under the pointer.
  const isOnlyChosen = !isEmbed && !showsTable({ ...state, selection: { ...state.selection, table: null } }, false);
  const needsChoice = changes.current !== null || cued?.mode || isOnlyChosen;
  if (mode !== "logs") selection.showTable({ mode, view: null, ops });
  else if (needsChoice) selection.showTable({ mode, view: changes.views.at(-1) ?? 0, ops });
  else selection.showTable(ops && { ...AUTOMATIC, ops });
}

/** @param {App} app @param {ViewChangeData} data */
function viewPager({ store }, { view, changes: { views } }) {
  const show = (/** @type {number | undefined} */ other) => {
    if (other === undefined) return null;
    const isLatest = other === views.at(-1);
    return () => store.selection.showTable({ mode: "view-change", view: isLatest ? null : other, ops: null });
  };
  const [earlier, later] = [views.findLast((other) => other < (view ?? 0)), views.find((other) => other > (view ?? 0))];
  return pager("view change", show(earlier), show(later));
}

/** @param {App} app @param {LogsData} data @param {Span[]} columns */
function opPager(app, { range }, columns) {
  const lastFold = columns.findLast(({ from, through }) => from < through);
  if (!lastFold) return nothing;
  const size = pageSize(columns.length);
  const page = range && range[1] - range[0] < size ? range : null;
  const start = Math.min(page?.[0] ?? Number.POSITIVE_INFINITY, lastFold.through + 1);
  const first = columns[0].from;
  const earlier = () => showOps(app, Math.max(first, start - size), columns);
  const later = () => showOps(app, page && page[1] < lastFold.through ? page[1] + 1 : null, columns);
  return pager("ops", start > first ? earlier : null, range && later);
}

/**
 * A button at the end of its range keeps the focus.
 * @param {string} noun
 * @param {(() => void) | null} earlier
 * @param {(() => void) | null} later
 */
function pager(noun, earlier, later) {
  if (!earlier && !later) return nothing;
  /** @type {(name: string, sign: string, action: (() => void) | null) => unknown} */
  const button = (name, sign, action) =>
    html`<button class="quiet" aria-label=${name} title=${name} aria-disabled=${!action}
      @click=${action}>${sign}</button>`;
  return [button(`Earlier ${noun}`, "‹", earlier), button(`Later ${noun}`, "›", later)];
}
