/** The cluster drawing without its packets, in layers that the live view can cache. */

import { opsText } from "../table/choice.js";
import { columnsOf, drawLog, drawStanding, trayOf } from "./draw-log.js";
import { drawEmptySides, drawIdleClogs, drawLinks, drawRegions, drawWalls } from "./draw-network.js";
import { drawClient, drawHighlight, drawReplica, drawTimer, drawWarnings } from "./draw-nodes.js";
import { drawSprites, placeLabel } from "./draw-packets.js";
import { placeOf } from "./geometry.js";
import { isClient } from "./sides.js";
import { at } from "./svg.js";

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
  const { replicas, clients, lanes, mentions } = still;
  const links = memo([lanes, replicas.map(({ role }) => role), clients.map(({ target }) => target)], () => drawLinks(still, layout, colours));
  const node = (/** @type {string | number} */ name, /** @type {unknown} */ inputs, /** @type {() => string} */ draw) =>
    memo(inputs, () => at(placeOf(layout, `${name}`), draw()));
  const columns = log ? columnsOf(still, log) : [];
  const taken = [...links.taken];
  const truncations = replicas.flatMap(({ truncated, cells }, id) => {
    const isReplaced = truncated?.some((op) => cells[still.ops.indexOf(op)]?.state !== "truncated");
    const side = (layout.logs[id]?.y ?? 0) < 0 ? 2 : 3;
    return (
      (log &&
        truncated?.length &&
        placeLabel(
          `truncated ${isReplaced ? "its old " : ""}${opsText(truncated)}`,
          { ...trayOf(layout, log, `${id}`, columns), height: log.height + 2 },
          layout,
          taken,
          side,
        )) ||
      []
    );
  });
  const named = mentions?.nodes.filter((name) => name in layout.nodes) ?? [];
  const under = [
    drawRegions(still, layout, colours) + drawEmptySides(layout, colours),
    memo(named, () => named.map((name) => at(placeOf(layout, name), drawHighlight(name, layout, colours))).join("")),
    drawIdleClogs(still.idleClogs?.filter((ends) => !ends.some(isClient)) ?? [], layout),
    links.lines,
    memo(0, () => drawWalls(layout)),
    links.marks,
  ];
  const over = [
    ...replicas.flatMap((replica, id) => [
      log && replica.standing === undefined ? at(trayOf(layout, log, `${id}`, columns), drawLog(still, id, columns, log, colours)) : "",
      log && replica.standing ? drawStanding(replica.standing, layout, log, `${id}`, colours) : "",
      node(id, [replica.role, replica.view, replica.commit, replica.lag, replica.isInFirstView, replica.hidesView], () =>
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
    drawSprites(truncations, colours),
  ];
  return { under, over, taken };
}
