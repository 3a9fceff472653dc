/** The layers of the cluster at a card that has a `Subject:`. The page loads this folder on demand, from here. */

import { KINDS } from "../message-kinds.js";
import { isDownRole } from "../replica-state.js";
import { columnsOf, drawSkips, trayOf, trayWidth } from "../stage/draw-log.js";
import { linkBoxes } from "../stage/draw-network.js";
import { fullNotes, layersOf, stack, uncached } from "../stage/layers.js";
import { DIMMED } from "../stage/palette.js";
import { at, tag } from "../draw/svg.js";
import { drawClientBox, drawTile } from "./draw-boxes.js";
import { drawArrow, drawArrowLabel, drawFault, drawStruckRow, drawVariables, drawYou } from "./draw-notes.js";

export { slotsOf } from "./card.js";
export { focusedLayout } from "./layout.js";
export { focusedStill } from "./still.js";

/** @import { Still, StillLane } from "../share/still.js" */
/** @import { Annotate } from "../stage/layers.js" */
/** @import { Layout } from "../stage/layout.js" */
/** @import { Focus } from "./types.js" */

/** What a filter's label calls these messages, unless the card uses their protocol names. */
const PLURALS = {
  Prepare: "Prepares",
  RepairPrepare: "Prepares",
  PrepareOk: "acks",
  Commit: "heartbeats",
  StartViewChange: "votes",
  DoViewChange: "log reports",
};

/** @param {boolean | undefined} isDimmed @param {string} markup */
const dimmedIf = (isDimmed, markup) => (isDimmed ? tag("g", { opacity: DIMMED }, markup) : markup);

/** Like `layersOf`, which it is for a still without a focus. @type {typeof layersOf} */
export function focusedLayers(still, layout, colours, memo = uncached) {
  const { focus } = still;
  if (!focus) return layersOf(still, layout, colours, memo);
  const scene = { still: withFewerLinks(still, focus), layout: withoutSpareSlots(layout, still), colours, memo };
  return stack(scene, (drawn) => annotate(drawn, focus));
}

/** Labels can use the room of tiles that only other cards have. @param {Layout} layout @param {Still} still */
function withoutSpareSlots(layout, still) {
  const { log, nodes } = layout;
  if (!log) return layout;
  const columns = columnsOf(still, log);
  const offsetOf = (/** @type {string} */ name) => trayOf(layout, log, name, columns).x - nodes[name].x;
  const logs = Object.entries(layout.logs).map(([name, { y }]) => [name, { x: offsetOf(name), y }]);
  const narrowed = { log: { ...log, width: trayWidth(columns, log) }, logs: Object.fromEntries(logs) };
  return { ...layout, ...narrowed, target: layout.target ?? layout };
}

/** Omits the links of dimmed clients, and labels that an arrow repeats. @param {Still} still @param {Focus} focus */
function withFewerLinks(still, { clients, arrows }) {
  const dimmed = clients.flatMap(({ isDimmed }, id) => (isDimmed ? `c${id}` : []));
  const spoken = still.subject?.terms.map((kind) => `${KINDS[kind]}`) ?? [];
  /** @type {Record<string, string | undefined>} */
  const plurals = { ...PLURALS, ...Object.fromEntries(spoken.map((kind) => [kind, `${kind}s`])) };
  const pluralOf = (/** @type {string} */ kind) => plurals[kind] ?? kind;
  /** @param {StillLane} lane @returns {StillLane} */
  const unlabelled = (lane) => {
    const isRepeated = arrows.some(({ from, to, fate }) => fate && from === lane.from && to === lane.to);
    return isRepeated ? { ...lane, sign: "", kinds: [] } : { ...lane, kinds: [...new Set(lane.kinds?.map(pluralOf))] };
  };
  return {
    ...still,
    clients: still.clients.map((client, id) => {
      const isStale = client.state === "idle" && isDownRole(still.replicas[client.target]?.role);
      const isLinked = !clients[id].isDimmed && !isStale;
      // The reports are part of the client, so that a cached box is redrawn when they change.
      return { ...client, ...clients[id], target: isLinked ? client.target : -1 };
    }),
    lanes: still.lanes.filter(({ from, to }) => !dimmed.includes(from) && !dimmed.includes(to)).map(unlabelled),
  };
}

/** @param {Parameters<Annotate>[0]} scene @param {Focus} focus @returns {ReturnType<Annotate>} */
function annotate(scene, { you, logs, clients, arrows }) {
  const { still, layout, colours, taken } = scene;
  const { log } = layout;
  const canvas = { layout, colours, taken, links: linkBoxes(still, layout) };
  const columns = log ? columnsOf(still, log) : [];
  const isDimmed = (/** @type {number} */ id) => still.subject?.dimmed.includes(id);
  const shafts = arrows.map((arrow) => drawArrow(arrow, canvas));
  const { ring, badge } = you === undefined ? { ring: "", badge: "" } : drawYou(you, canvas);
  const labelled = logs.flatMap(({ variables: lines = [] }, id) => {
    return log && lines.length > 0 && !isDimmed(id) ? { id, lines, row: trayOf(layout, log, `${id}`, columns) } : [];
  });
  // Only their place says whose they are, so they choose first.
  const values = drawVariables(labelled, canvas);
  const struck = logs.map((each, id) => {
    const isShown = log && !isDimmed(id) && still.replicas[id].standing === undefined;
    return isShown ? drawStruckRow(each.struck, trayOf(layout, log, `${id}`, columns), canvas) : "";
  });
  const distinct = new Map(arrows.map((arrow) => [arrow.name + arrow.contents.join() + arrow.fate, arrow]));
  const labels = still.hidesNames ? [] : [...distinct.values()].map((arrow) => drawArrowLabel(arrow, canvas));
  const faults = logs.map(({ diskFault }, id) => (diskFault ? drawFault(diskFault, id, canvas) : ""));
  const usual = fullNotes(scene);
  const over = [...shafts, badge, ...struck, ...labels, ...faults, values, usual.over].join("");
  const notes = { ...usual, stem: usual.stem + ring, over };
  if (!layout.isFocused) return notes;
  return {
    ...notes,
    client: (id) => dimmedIf(clients[id].isDimmed, drawClientBox(id, clients[id], layout.client, colours)),
    log(id) {
      const isDown = isDownRole(still.replicas[id].role);
      const tiles = columns.map((column) => {
        const tile = logs[id].tiles[column.index];
        const markup = at({ x: column.x, y: 0 }, drawTile(tile, column, colours, isDown));
        return dimmedIf(isDimmed(id) && !tile.isQuoted, markup);
      });
      const skips = log ? drawSkips(columns, log, colours) : "";
      return tiles.join("") + (skips && dimmedIf(isDimmed(id), skips));
    },
  };
}
