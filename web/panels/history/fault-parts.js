/** What a fault's card has, whether or not the fault is being edited. */

import { html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { secondsText } from "../../pure/format.js";
import { listOf } from "../../pure/strip/spans.js";
import { reachOf } from "../../state/scale.js";
import { subjectList } from "../details/parts.js";
import { showMessages } from "../details/zoom.js";

/** @import { Entry } from "../../pure/strip/spans.js" */
/** @import { Strip, StripFault } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */

/** A fault without a duration is shown with the messages of this many ticks after it. */
const AFTERMATH_TICKS = 50;
/** How many outages and new primaries a fault's card lists. */
const MEANWHILE_MAX = 6;

/** @param {App} app @param {Pick<StripFault, "from" | "until">} fault */
export function faultMessages(app, { from, until }) {
  const reach = reachOf(app.store.state);
  return showMessages(app, { from, to: Math.min(reach, Math.max(until ?? reach, from + AFTERMATH_TICKS)) });
}

/** What was seen while a fault lasted. Only an outage's own card proves a cause. @param {App} app @param {Strip} strip @param {StripFault} fault */
export function meanwhile({ store }, strip, fault) {
  const end = fault.until ?? strip.now;
  const overlaps = (/** @type {Entry} */ { from, inspected }) => from <= end && Math.max(from, inspected.tick) > fault.from;
  const entries = listOf(strip).filter((entry) => !["fault", "view-change"].includes(entry.kind) && overlaps(entry));
  if (entries.length === 0 || end === fault.from) return nothing;
  // An embed has no list to lead to.
  const shown = isEmbed ? entries : entries.slice(0, MEANWHILE_MAX);
  const more = entries.length - shown.length;
  const subjects = shown.map(({ from, text, inspected }) => ({ text, note: secondsText(from), open: () => store.selection.inspect(inspected) }));
  const showList = () => {
    store.route.setLevel("overview");
    store.route.showPanel("list");
  };
  return html`<div>
    ${subjectList("Meanwhile", subjects)}
    ${more > 0 ? html`<button class="link soft" @click=${showList}>Show ${more} more</button>` : nothing}
  </div>`;
}
