/** The cluster drawing in cached layers, for the live view. It is separate from `picture.js` to keep the poster's script small. */

import { drawLinks, drawRegions, drawWalls } from "./draw-network.js";
import { drawCells, drawClient, drawReplica, drawTimer, drawWarnings } from "./draw-nodes.js";
import { placeOf } from "./geometry.js";
import { at } from "./svg.js";

/**
 * Draws everything but the packets, in small layers so that the live view can replace only those that changed.
 * @param {import("../share/still.js").Still} still
 * @param {import("./layout.js").Layout} layout
 * @param {import("./palette.js").Palette} colours
 * @param {import("../memo.js").Memo} memo skips a layer whose inputs are as they were in the last call
 * @returns {string[]} the layers' markup, bottom first
 */
export function layersOf(still, layout, colours, memo) {
  const { radius } = layout;
  const { replicas, clients, lanes } = still;
  const { lines, marks, labels } = memo([lanes, replicas.map(({ role }) => role), clients.map(({ target }) => target)], () =>
    drawLinks(still, layout, colours),
  );
  const node = (/** @type {string | number} */ name, /** @type {unknown} */ inputs, /** @type {() => string} */ draw) =>
    memo(inputs, () => at(placeOf(layout, `${name}`), draw()));
  return [
    drawRegions(still, layout, colours),
    lines,
    memo(0, () => drawWalls(layout)),
    marks,
    ...replicas.flatMap((replica, id) => [
      node(id, [replica.role, replica.cells], () => drawCells(replica, radius, colours)),
      node(id, [replica.role, replica.view], () => drawReplica(replica, radius, colours, id)),
      // The ring is redrawn when it has moved by about three pixels.
      node(id, [Math.ceil(replica.wait * radius * 2), replica.view], () =>
        drawTimer({ ...replica, wait: Math.ceil(replica.wait * radius * 2) / radius / 2 }, radius, colours),
      ),
      node(id, [replica.hasDiskTrouble, replica.isClockOff, replica.isBroken], () => drawWarnings(replica, radius, colours)),
    ]),
    ...clients.map((client, id) => node(`c${id}`, client, () => drawClient(client, id, layout.client, colours))),
    labels,
  ];
}
