/** Explains the marks on the stage. Replicas, entries, walls and packets are drawn by the stage's own functions. */

import { css, html, LitElement } from "lit";
import { drawIcon } from "../../pure/decisions/pill.js";
import { columnsOf, drawEntry } from "../../pure/stage/draw-log.js";
import { drawObstacle, drawWall, visibleLinks } from "../../pure/stage/draw-network.js";
import { drawReplica, drawTimer, drawWarnings } from "../../pure/stage/draw-nodes.js";
import { FAULT, PALETTES } from "../../pure/stage/palette.js";
import { packetPath } from "../../pure/stage/shapes.js";
import { at, pill, tag } from "../../pure/draw/svg.js";
import { HANDOVER, isHandover } from "../../pure/data.js";
import { isAnswer } from "../../pure/message-kinds.js";
import { taggedSides } from "../../pure/partition/draw.js";

/** @typedef {import("../../pure/share/still.js").StillReplica} Replica */

/** @type {Replica} */
const BACKUP = { role: "backup", view: 0, wait: 0, cells: [], hasDiskTrouble: false, isClockOff: false, isBroken: false };

/** @param {import("../../pure/stage/palette.js").Palette} colours @returns {[marks: string[], label: string, markup: string][]} */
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
    [["primary"], "Primary; the colour is its view", replica({ role: "primary" })],
    [["backup"], "Backup; the ring is its timeout", replica({ wait: 0.7 })],
    [["commit point"], "Under load, “✓9” is its commit point", replica({})],
    [["stale primary"], "Stale primary of an old view", replica({ role: "stale primary" })],
    [["abdicated"], "Abdicated: waits to be replaced", replica({ role: "abdicated" })],
    [["view change"], "In a view change", replica({ role: "view change", view: 1 })],
    [["recovering", "rebuilding", "starting"], "Recovering or rebuilding", replica({ role: "recovering" })],
    [["spare", "removed"], "Spare or removed: not a member", replica({ role: "spare" })],
    [["joining"], "Joining; the ring is its state transfer", replica({ role: "joining", wait: 0.4 })],
    [["paused"], "Paused", replica({ role: "paused" })],
    [["crashed"], "Crashed: a power cut", replica({ role: "crashed" })],
    [["killed", "exited"], "Killed or exited: power stays on", replica({ role: "killed" })],
    [["halted"], "Halted: it stopped itself", replica({ role: "halted" })],
    [["disk"], "Disk fault", replica({ hasDiskTrouble: true })],
    [["clock"], "Clock skew", replica({ isClockOff: true })],
    [["violation"], "Invariant violated", replica({ isBroken: true })],
    [["tally"], "Votes, logs or acks: one counted, one needed", dots.join("")],
    [["refusal"], "A replica refused a message", drawIcon({ kind: "refusal", tally: null }, 0, 6, ink)],
    [["memory"], "Ops in memory only", entry("memory")],
    [["known", "plain"], "Ops on disk", entry("known")],
    [["done"], "Committed ops", entry("done")],
    [["snapshot"], "Committed, and now in a snapshot", entry("snapshot")],
    [["missing", "header"], "Missing ops, or only headers", entry("")],
    [["truncated"], "Truncated ops", entry("truncated")],
    [["damaged"], "Damaged ops", entry("done", true)],
    [["handover"], "Handover; view 2.1 is view 1 of configuration 2", drawEntry({ state: "done", hue: 0, isDamaged: false, request: HANDOVER }, { width: 26, height: 20 }, colours, { op: 2 })],
    [["wall"], "Network partition", at({ x: 0, y: -15 }, drawWall(30, 0.5, "both"))],
    [["one-way wall"], "One-way: this direction is blocked", at({ x: 0, y: -15 }, drawWall(30, 0.4, "right"))],
    [["side"], "Its side of the partition that you are picking", pill(0, "side 1", 10, FAULT.fill, FAULT.ink)],
    [["cut"], "Link cut both ways", obstacle("cut", false)],
    [["one-way cut"], "Link cut in this direction", obstacle("cut")],
    [["clog"], "Clog", obstacle("clog")],
    [["filter"], "Filter, hold or delay", obstacle("other")],
    [["message"], "Message, pointing at its receiver", packet(ink)],
    [["answer"], "Ack or reply", packet("none")],
    [["faint"], "Heartbeat, or a message that cannot arrive", packet(ink, 0.35)],
  ];
}

/**
 * @typedef {object} LegendScene
 * @property {import("../../pure/share/still.js").Still} still
 * @property {import("../../pure/stage/layout.js").Layout} layout
 * @property {{ kind: number, isFaint: boolean }[]} packets
 */

/** @param {LegendScene} scene @returns {string[]} the roles, entry states and other marks that it draws */
function marksIn({ still, layout, packets }) {
  const { replicas, decision } = still;
  const columns = layout.log ? columnsOf(still, layout.log) : [];
  const logs = replicas.filter(({ standing }) => standing === undefined);
  const cells = logs.flatMap((replica) => columns.map(({ index }) => replica.cells[index]));
  cells.push(...(still.subject?.tiles.flatMap(({ cell }) => cell ?? []) ?? []));
  const links = visibleLinks(still, layout).map(({ faults }) => faults);
  const cutCounts = links.map((faults) => faults.filter(({ block }) => block).length);
  const uncut = links.flat().filter(({ block }) => !block);
  const flags = {
    "commit point": replicas.some(({ commit }) => commit),
    disk: replicas.some(({ hasDiskTrouble }) => hasDiskTrouble),
    clock: replicas.some(({ isClockOff }) => isClockOff),
    violation: replicas.some(({ isBroken }) => isBroken),
    tally: decision?.tally,
    refusal: decision?.kind === "refusal",
    damaged: cells.some(({ isDamaged }) => isDamaged),
    handover: cells.some(({ request }) => request && isHandover(request)),
    wall: layout.split,
    "one-way wall": layout.split && layout.split.flow !== "both",
    side: taggedSides(still),
    cut: cutCounts.includes(2),
    "one-way cut": cutCounts.includes(1),
    clog: uncut.some(({ isClogged }) => isClogged),
    filter: uncut.some(({ isClogged }) => !isClogged),
    message: packets.some(({ kind, isFaint }) => !isFaint && !isAnswer(kind)),
    answer: packets.some(({ kind }) => isAnswer(kind)),
    faint: packets.some(({ isFaint }) => isFaint),
  };
  const flagged = Object.entries(flags).flatMap(([mark, isDrawn]) => (isDrawn ? mark : []));
  return [...replicas.map(({ role }) => role), ...cells.map(({ state }) => state || "missing"), ...flagged];
}

export class Legend extends LitElement {
  /** @override */
  static properties = { scene: { attribute: false } };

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

  /** A row stays until the legend is closed, so that the list does not flicker during playback. @type {Set<string>} */
  #seen = new Set();

  constructor() {
    super();
    /** Without one, every mark is listed. @type {LegendScene | null} */
    this.scene = null;
  }

  /** @override */
  render() {
    for (const mark of this.scene ? marksIn(this.scene) : []) this.#seen.add(mark);
    const colours = PALETTES[document.documentElement.dataset.theme === "dark" ? "dark" : "light"];
    const rows = entries(colours).filter(([marks]) => !this.scene || marks.some((mark) => this.#seen.has(mark)));
    return html`<ul aria-label="Legend">
      ${rows.map(([, label, markup]) => html`<li><svg width="38" height="34" viewBox="-19 -17 38 34" aria-hidden="true" .innerHTML=${markup}></svg><span>${label}</span></li>`)}
    </ul>`;
  }
}

customElements.define("vsr-legend", Legend);
