/** The cluster drawing without its packets, in layers that the live view can cache. */

import { opsText } from "../table/choice.js";
import { columnsOf, drawLog, drawStanding, drawTiles, trayOf } from "./draw-log.js";
import { drawEmptySides, drawIdleClogs, drawLinks, drawRegions, drawWalls } from "./draw-network.js";
import { drawClient, drawReplica, drawTimer, drawWarnings } from "./draw-nodes.js";
import { drawSprites, placeLabel } from "./draw-packets.js";
import { drawQuorums } from "./draw-quorums.js";
import { logPlace, placeOf } from "./geometry.js";
import { DIMMED } from "./palette.js";
import { isClient } from "./sides.js";
import { at, tag } from "./svg.js";

/**
 * @param {import("../share/still.js").Still} still
 * @param {import("./layout.js").Layout} layout
 * @param {import("./palette.js").Palette} colours
 * @param {import("../memo.js").Memo} [memo] skips a layer whose inputs are as they were in the last call
 * @returns {{ under: string[], over: string[], taken: import("./geometry.js").Box[] }} the markup of the layers under and over the packets,
 *   bottom first, and the areas that packets must not cover
 */
export function layersOf(still, layout, colours, memo = (_, draw) => draw()) {
  const { radius, log } = layout;
  const { replicas, clients, lanes, subject } = still;
  const links = memo([lanes, replicas.map(({ role }) => role), clients.map(({ target }) => target)], () => drawLinks(still, layout, colours));
  const node = (/** @type {string | number} */ name, /** @type {unknown} */ inputs, /** @type {() => string} */ draw) => {
    const isDimmed = subject?.dimmed.includes(Number(name)) ?? false;
    return memo([inputs, isDimmed], () => at(placeOf(layout, `${name}`), isDimmed ? tag("g", { opacity: DIMMED }, draw()) : draw()));
  };
  const columns = log ? columnsOf(still, log) : [];
  const taken = [...links.taken];
  const truncations = replicas.flatMap(({ truncated, truncatedText, cells }, id) => {
    if (!log || !truncated?.length) return [];
    const isReplaced = truncated.some((op) => cells[still.ops.indexOf(op)]?.state !== "truncated");
    const side = (layout.logs[id]?.y ?? 0) < 0 ? 2 : 3;
    const name = subject && truncatedText ? `“${truncatedText}”` : `${isReplaced ? "its old " : ""}${opsText(truncated)}`;
    for (const words of [`truncated ${name}`, `truncated ${opsText(truncated)}`, "truncated"]) {
      // The log's whole place is taken, even if it holds a single entry.
      const placed = placeLabel(words, { ...logPlace(layout, `${id}`), width: log.width + 4, height: log.height + 4 }, layout, taken, side);
      if (placed) return placed;
    }
    return [];
  });
  const quorums = drawQuorums(still, layout, colours, taken);
  const drawEntries = (/** @type {number} */ id, /** @type {import("./layout.js").LogSize} */ size) =>
    subject ? drawTiles(still, subject, id, columns, colours) : drawLog(still, id, columns, size, colours);
  const under = [
    drawRegions(still, layout, colours) + drawEmptySides(layout, colours),
    quorums.bands,
    drawIdleClogs(still.idleClogs?.filter((ends) => !ends.some(isClient)) ?? [], layout),
    links.lines,
    memo(0, () => drawWalls(layout)),
    links.marks,
  ];
  const over = [
    ...replicas.flatMap((replica, id) => [
      log && replica.standing === undefined ? at(trayOf(layout, log, `${id}`, columns), drawEntries(id, log)) : "",
      log && replica.standing ? drawStanding(replica.standing, layout, log, `${id}`, colours) : "",
      node(id, [replica.role, replica.view, replica.commit, replica.lag, replica.isInFirstView, replica.hidesView, replica.isNext], () =>
        drawReplica(replica, radius, colours, id),
      ),
      // The ring is redrawn when it has moved by about three pixels.
      node(id, [Math.ceil(replica.wait * radius * 2), replica.view], () =>
        drawTimer({ ...replica, wait: Math.ceil(replica.wait * radius * 2) / radius / 2 }, radius, colours),
      ),
      node(id, [replica.hasDiskTrouble, replica.isClockOff, replica.isBroken], () => drawWarnings(replica, radius, colours)),
    ]),
    ...clients.map((client, id) => node(`c${id}`, client, () => drawClient(client, id, layout.client, colours))),
    links.labels,
    quorums.labels,
    drawSprites(truncations, colours),
  ];
  return { under, over, taken };
}
