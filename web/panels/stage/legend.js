/** Explains the marks on the stage. Replicas, entries, walls and packets are drawn by the stage's own functions. */

import { css, html, LitElement } from "lit";
import { drawIcon } from "../../pure/decisions/pill.js";
import { drawEntry } from "../../pure/stage/draw-log.js";
import { drawObstacle, drawWall } from "../../pure/stage/draw-network.js";
import { drawReplica, drawTimer, drawWarnings } from "../../pure/stage/draw-nodes.js";
import { PALETTES } from "../../pure/stage/palette.js";
import { packetPath } from "../../pure/stage/shapes.js";
import { at, tag } from "../../pure/draw/svg.js";
import { HANDOVER } from "../../pure/data.js";

/** @typedef {import("../../pure/share/still.js").StillReplica} Replica */

/** @type {Replica} */
const BACKUP = { role: "backup", view: 0, wait: 0, cells: [], hasDiskTrouble: false, isClockOff: false, isBroken: false };

/** @param {import("../../pure/stage/palette.js").Palette} colours @returns {[string, string][]} each label with its markup */
function entries(colours) {
  const { ink } = colours;
  const replica = (/** @type {Partial<Replica>} */ change) => {
    const shown = { ...BACKUP, ...change };
    return drawReplica(shown, 14, colours, 0) + drawTimer(shown, 14, colours) + drawWarnings(shown, 14, colours);
  };
  const packet = (/** @type {string} */ fill, opacity = 1) => tag("path", { d: packetPath(6), fill, stroke: ink, "stroke-width": 1.5, opacity });
  const entry = (/** @type {import("../../pure/stage/logs.js").Cell["state"]} */ state, isDamaged = false) => drawEntry({ state, hue: 0, isDamaged }, { width: 26, height: 20 }, colours, { op: 2 });
  const obstacle = (/** @type {Parameters<typeof drawObstacle>[0]} */ kind, hasArrow = true) => at({ x: hasArrow ? 9 : 0, y: 0 }, drawObstacle(kind, hasArrow, 0, ink), "scale(.8)");
  const dots = [-7, 7].map((x, index) => at({ x, y: 0 }, drawIcon({ kind: "acks", tally: { have: 1, need: 2 } }, index, 5, ink)));
  return [
    ["Primary; the colour is its view", replica({ role: "primary" })],
    ["Backup; the ring is its timeout", replica({ wait: 0.7 })],
    ["Under load, “op 9” is its commit point", replica({})],
    ["Stale primary of an old view", replica({ role: "stale primary" })],
    ["Abdicated: waits to be replaced", replica({ role: "abdicated" })],
    ["In a view change", replica({ role: "view change", view: 1 })],
    ["Recovering or rebuilding", replica({ role: "recovering" })],
    ["Spare or removed: not a member", replica({ role: "spare" })],
    ["Joining; the ring is its state transfer", replica({ role: "joining", wait: 0.4 })],
    ["Paused", replica({ role: "paused" })],
    ["Crashed: a power cut", replica({ role: "crashed" })],
    ["Killed or exited: power stays on", replica({ role: "killed" })],
    ["Halted: it stopped itself", replica({ role: "halted" })],
    ["Disk fault", replica({ hasDiskTrouble: true })],
    ["Clock skew", replica({ isClockOff: true })],
    ["Invariant violated", replica({ isBroken: true })],
    ["Votes, logs or acks: one counted, one needed", dots.join("")],
    ["A replica refused a message", drawIcon({ kind: "refusal", tally: null }, 0, 6, ink)],
    ["Ops in memory only", entry("memory")],
    ["Ops on disk", entry("known")],
    ["Committed ops", entry("done")],
    ["Committed, and now in a snapshot", entry("snapshot")],
    ["Missing ops, or only headers", entry("")],
    ["Truncated ops", entry("truncated")],
    ["Damaged ops", entry("done", true)],
    ["Handover; view 2.1 is view 1 of configuration 2", drawEntry({ state: "done", hue: 0, isDamaged: false, request: HANDOVER }, { width: 26, height: 20 }, colours, { op: 2 })],
    ["Network partition", at({ x: 0, y: -15 }, drawWall(30, 0.5, "both"))],
    ["One-way: this direction is blocked", at({ x: 0, y: -15 }, drawWall(30, 0.4, "right"))],
    ["Link cut both ways", obstacle("cut", false)],
    ["Link cut in this direction", obstacle("cut")],
    ["Clog", obstacle("clog")],
    ["Filter, hold or delay", obstacle("other")],
    ["Message, pointing at its receiver", packet(ink)],
    ["Ack or reply", packet("none")],
    ["Heartbeat, or a message that cannot arrive", packet(ink, 0.35)],
  ];
}

export class Legend extends LitElement {
  /** @override */
  static styles = css`
    :host {
      display: block;
    }
    ul {
      columns: 150px 2;
      margin: 0;
      padding: 0;
      list-style: none;
      font-size: 13.5px;
      line-height: 1.15;
    }
    li {
      display: flex;
      gap: 6px;
      align-items: center;
      break-inside: avoid;
    }
    svg {
      flex: none;
      overflow: visible;
    }
  `;

  /** @override */
  render() {
    const colours = PALETTES[document.documentElement.dataset.theme === "dark" ? "dark" : "light"];
    return html`<ul aria-label="Legend">
      ${entries(colours).map(([label, markup]) => html`<li><svg width="38" height="34" viewBox="-19 -17 38 34" aria-hidden="true" .innerHTML=${markup}></svg><span>${label}</span></li>`)}
    </ul>`;
  }
}

customElements.define("vsr-legend", Legend);
