/** The cluster drawing without its packets, in layers that the live view can cache. */

import { drawPill, placePill } from "../decisions/pill.js";
import { drawSideTags, taggedSides } from "../partition/draw.js";
import { opsText } from "../table/choice.js";
import { columnsOf, drawLog, drawStanding, drawTiles, trayOf } from "./draw-log.js";
import { drawIdleClogs, drawLinks, drawRegions, drawWalls } from "./draw-network.js";
import { drawClient, drawOwnClient } from "./draw-clients.js";
import { drawReplica, drawTimer, drawWarnings } from "./draw-nodes.js";
import { drawSprites, placeLabel } from "./draw-packets.js";
import { drawQuorums } from "./draw-quorums.js";
import { bestSpot, boxAround } from "../draw/place.js";
import { logPlace, placeOf } from "./geometry.js";
import { DIMMED } from "./palette.js";
import { drawRandomSplit } from "./random-split.js";
import { isClient, randomSplitOf } from "./sides.js";
import { at, BOLD, fitted, halo, tag, textWidth } from "../draw/svg.js";

/** @import { Memo } from "../memo.js" */
/** @import { Still } from "../share/still.js" */
/** @import { Box } from "./geometry.js" */
/** @import { Layout } from "./layout.js" */
/** @import { Palette } from "./palette.js" */

/** @typedef {import("../decisions/choice.js").Pill & { box: import("./geometry.js").Box }} ShownDecision */

/**
 * @typedef {object} Scene
 * @property {Still} still
 * @property {Layout} layout
 * @property {Palette} colours
 * @property {Memo} memo skips a layer whose inputs are as they were in the last call
 * @typedef {object} Notes
 * @property {string} over
 * @property {(id: number) => string} [log] draws a replica's entries, in place of the usual ones
 * @property {(id: number) => string} [client] likewise
 * @property {string} [clogs]
 * @property {string} [stem] from the decision to its replica
 * @property {ShownDecision | null} [decision]
 * @typedef {(scene: Scene & { taken: Box[], lines: string }) => Notes} Annotate adds what it covers to `taken`
 */

/** @type {Memo} */
export const uncached = (_, draw) => draw();

/** @param {Still} still @param {Layout} layout @param {Palette} colours @param {Memo} [memo] */
export const layersOf = (still, layout, colours, memo = uncached) => stack({ still, layout, colours, memo }, fullNotes);

/**
 * For a poster's code. An embed loads at most 45 kB before it starts, so its script must not reach `fullNotes`.
 * @param {Still} still
 * @param {Layout} layout
 * @param {Palette} colours
 */
export const posterLayersOf = (still, layout, colours) => stack({ still, layout, colours, memo: uncached }, () => ({ over: "" }));

/**
 * @param {Scene} scene
 * @param {Annotate} annotate
 * @returns {{ under: string[], over: string[], taken: Box[], decision: ShownDecision | null }} the markup of the
 *   layers under and over the packets, bottom first, the areas that packets must not cover, and the decision that is drawn
 */
export function stack({ still, layout, colours, memo }, annotate) {
  const { radius, log } = layout;
  const { replicas, clients, lanes, subject, reserved = [] } = still;
  const split = still.randomSplit ?? randomSplitOf(lanes.filter(({ block }) => block === "partitioned"));
  const random = memo([split, reserved], () => drawRandomSplit(split, layout, reserved));
  const links = memo([lanes, split, reserved, still.hidesNames, replicas.map(({ role }) => role), clients.map(({ target }) => target)], () =>
    drawLinks(still, layout, colours, [...reserved, ...random.boxes]),
  );
  const node = (/** @type {string | number} */ name, /** @type {unknown} */ inputs, /** @type {() => string} */ draw) => {
    const isDimmed = subject?.dimmed.includes(Number(name)) ?? false;
    return memo([inputs, isDimmed], () => at(placeOf(layout, `${name}`), isDimmed ? tag("g", { opacity: DIMMED }, draw()) : draw()));
  };
  const columns = log ? columnsOf(still, log) : [];
  // The marks of skipped ops can make a log wider than its place.
  const trays = log ? Object.keys(layout.logs).map((name) => trayOf(layout, log, name, columns)) : [];
  const wider = trays.filter(({ width }) => log && width > log.width);
  const taken = [...links.taken, ...wider.map((tray) => boxAround(tray, tray.width, tray.height))];
  const notes = annotate({ still, layout, colours, memo, taken, lines: links.lines });
  const quorums = drawQuorums(still, layout, colours, taken);
  const drawEntries = (/** @type {number} */ id, /** @type {import("./layout.js").LogSize} */ size) =>
    subject ? drawTiles(still, subject, id, columns, size, colours) : drawLog(still, id, columns, size, colours);
  const under = [
    drawRegions(still, layout, colours),
    quorums.bands,
    notes.clogs ?? "",
    links.lines,
    memo(0, () => drawWalls(layout)),
    notes.stem ?? "",
    links.marks,
  ];
  const over = [
    ...replicas.flatMap((replica, id) => [
      log && replica.standing === undefined ? at(trayOf(layout, log, `${id}`, columns), (notes.log ?? drawEntries)(id, log)) : "",
      node(id, [replica.role, replica.view, replica.commit, replica.lag, replica.isInFirstView, replica.hidesView, replica.isNext], () =>
        drawReplica(replica, radius, colours, id),
      ),
      // The ring is redrawn when it has moved by about three pixels.
      node(id, [Math.ceil(replica.wait * radius * 2), replica.view], () =>
        drawTimer({ ...replica, wait: Math.ceil(replica.wait * radius * 2) / radius / 2 }, radius, colours),
      ),
      node(id, [replica.hasDiskTrouble, replica.isClockOff, replica.isBroken], () => drawWarnings(replica, radius, colours)),
    ]),
    ...clients.map((client, id) =>
      node(
        `c${id}`,
        client,
        () => notes.client?.(id) ?? (client.own && layout.own ? drawOwnClient(client, layout.own, colours) : drawClient(client, id, layout.client, colours)),
      ),
    ),
    random.markup,
    links.labels,
    quorums.labels,
    notes.over,
  ];
  return { under, over, taken, decision: notes.decision ?? null };
}

/** What a poster's code does not hold: the decision, truncations, notes on membership, sides and the group, and idle clogs. @type {Annotate} */
export function fullNotes(scene) {
  const { still, layout, colours, memo, taken, lines } = scene;
  const { replicas } = still;
  const { log } = layout;
  const group = still.groupName ? drawGroupName(still.groupName, scene, taken) : "";
  const sides = taggedSides(still);
  const tags = memo(sides && [sides, lines, taken], () => sides && drawSideTags(sides, scene, taken));
  taken.push(...(tags?.boxes ?? []));
  const pill = pillOf(still);
  const place = memo(pill ? [pill.replica, pill.label, lines, taken] : null, () => pill && placePill(pill, still, layout, taken));
  const decision = pill && place ? { ...pill, box: boxAround(place, place.width, place.height) } : null;
  const { stem, body } = pill && place ? drawPill(pill, place, still, layout, colours) : { stem: "", body: "" };
  if (place) taken.push(boxAround(place, place.width + 4, place.height + 4));
  const truncations = replicas.flatMap((_, id) => {
    if (!log || (decision?.kind === "truncation" && decision.replica === id)) return [];
    const side = (layout.logs[id]?.y ?? 0) < 0 ? 2 : 3;
    for (const words of truncationLabels(still, id)) {
      // The log's whole place is taken, even if it holds a single entry.
      const placed = placeLabel(words, { ...logPlace(layout, `${id}`), width: log.width + 4, height: log.height + 4 }, layout, taken, side);
      if (placed) return placed;
    }
    return [];
  });
  const standings = replicas.map(({ standing }, id) => (log && standing ? drawStanding(standing, layout, log, `${id}`, colours) : ""));
  const clogs = drawIdleClogs(still.idleClogs?.filter((ends) => !ends.some(isClient)) ?? [], layout);
  const over = [...standings, group, tags?.markup, body, drawSprites(truncations, colours)].join("");
  return { over, clogs, stem, decision };
}

/** Names the group that is shown, in a corner if one is free. @param {string} name @param {Scene} scene @param {Box[]} taken */
function drawGroupName(name, { layout, colours }, taken) {
  const size = { width: textWidth(name, 12.5), height: 18 };
  const xs = [0, 1].map((part) => size.width / 2 + 4 + part * (layout.width - size.width - 8));
  const ys = [0, 1, 0.9, 0.8, 0.7, 0.6, 0.5, 0.4, 0.3, 0.2].map((part) => 10 + part * (layout.height - 20));
  const spots = ys.flatMap((y) => xs.map((x) => ({ x, y, ...size })));
  const legendButton = boxAround({ x: layout.width, y: 0 }, 132, 90);
  const spot = bestSpot(layout, [...taken, legendButton], spots);
  if (!spot) return "";
  taken.push(spot.box);
  return at(spot, fitted(0, name, 12.5, 0.95 * size.width, colours.ink, { ...BOLD, ...halo(colours.stage) }));
}

/** A truncation keeps its words when its pill gives way to a plain label. @param {import("../share/still.js").Still} still */
function pillOf(still) {
  const { decision } = still;
  if (decision?.kind !== "truncation") return decision;
  return { ...decision, label: truncationLabels(still, decision.replica)[0] ?? decision.label };
}

/** @param {import("../share/still.js").Still} still @param {number} id of a replica @returns {string[]} longest first */
function truncationLabels({ replicas, ops, subject }, id) {
  const { truncated, truncatedText, cells } = replicas[id];
  if (!truncated?.length) return [];
  const isReplaced = truncated.some((op) => cells[ops.indexOf(op)]?.state !== "truncated");
  const numbered = `${isReplaced ? "its old " : ""}${opsText(truncated)}`;
  const name = subject && truncatedText ? `“${truncatedText}”` : numbered;
  return [`truncated ${name}`, `truncated ${opsText(truncated)}`, "truncated"];
}
