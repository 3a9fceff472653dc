/** Lays out and draws a cluster that spans regions. It is separate from `layout.js` and `picture.js` to keep the poster's script small. */

import { hasPower } from "../replica-state.js";
import { clientSize } from "./areas.js";
import { placeOf } from "./geometry.js";
import { layoutOf } from "./layout.js";
import { FAULT } from "./palette.js";
import { isClient } from "./sides.js";
import { at, BOLD, pill, tag, text } from "../draw/svg.js";

/** @typedef {import("../types.js").Frame} Frame */
/** @typedef {import("../types.js").RegionFrame} Region */
/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./palette.js").Palette} Palette */

/** @param {Region} region @returns {string[]} the script names of its replicas and clients */
export const nodesIn = ({ replicas, clients }) => [...replicas.map(String), ...clients.map((id) => `c${id}`)];

/** @param {Frame} frame @param {string} node */
export const regionOf = ({ regions }, node) => regions.find((region) => nodesIn(region).includes(node));

/** @param {Frame} frame @param {Region} region */
const isDown = (frame, { replicas }) => replicas.length > 0 && !frame.replicas.some((replica) => replicas.includes(replica.id) && hasPower(replica));

/**
 * @param {Frame} frame
 * @returns {{ region: Region, label: string, hint: string, act: string }[]} for each region with replicas, the action that fails or restores it
 */
export function regionActions(frame) {
  return frame.regions
    .filter(({ replicas }) => replicas.length > 0)
    .map((region) => {
      const [act, names] = [`fail-region.${region.name.toLowerCase()}`, region.replicas.map((id) => `R${id}`).join(", ")];
      return isDown(frame, region)
        ? { region, label: `Restore region ${region.name}`, hint: `Restarts ${names}`, act: `${act}.off` }
        : { region, label: `Fail region ${region.name}`, hint: `Cuts the power of ${names}`, act };
    });
}

/**
 * Lays out one box per region, or during a network partition, one per side.
 * @param {Parameters<typeof layoutOf>[0]} room
 * @param {Frame} frame
 * @param {import("./sides.js").Split | null} split
 * @returns {Layout}
 */
export function frameLayout(room, { replica_count: replicas, client_count: clients, regions, own_client: own }, split) {
  const size = { ...room, hasOwnClient: own === 0 };
  if (split || regions.length === 0) return layoutOf(size, replicas, clients, split);
  return { ...layoutOf(size, replicas, clients, { sides: regions.map(nodesIn), flow: "both" }), split: null, walls: [] };
}

/** @param {Region} region @param {Region[]} regions @returns {string} such as `40 ms to B, C` */
function latencyText(region, regions) {
  const others = regions.filter((other) => other !== region).map(({ name }) => ({ name, ms: 10 * (region.latency_ticks["ABC".indexOf(name)] ?? 0) }));
  const [first] = others;
  if (others.every(({ ms }) => ms === first?.ms)) return `${first?.ms} ms to ${others.map(({ name }) => name).join(", ")}`;
  return others.map(({ name, ms }) => `${name} ${ms} ms`).join(" · ");
}

/** The regions' boxes, which lie under the cluster. @param {Frame} frame @param {Layout} layout @param {Palette} colours */
export function drawRegionBoxes(frame, { split, regions: boxes, scale, footer }, { ink, soft, edge }) {
  if (split) return "";
  const drawn = frame.regions.map((region, index) => {
    const box = boxes[index];
    if (!box) return "";
    const { x, y, width, height } = box;
    const hasFailed = isDown(frame, region);
    const outline = tag("rect", {
      ...box,
      rx: 16 * scale,
      fill: hasFailed ? FAULT.fill : edge,
      "fill-opacity": hasFailed ? 0.14 : 0.07,
      stroke: edge,
      "stroke-dasharray": hasFailed && "6 5",
    });
    const size = Math.min(13, width / 7.5);
    const title = hasFailed ? pill(0, `Region ${region.name} down`, size, FAULT.fill, FAULT.ink) : text(0, `Region ${region.name}`, size + 1, ink, BOLD);
    const latency = latencyText(region, frame.regions);
    return (
      outline +
      at(
        { x: x + width / 2, y: y + height - footer + 10 },
        title + (footer > 30 ? text(20, latency, Math.min(13, (2 * width) / (latency.length + 2)), soft) : ""),
      )
    );
  });
  return drawn.join("");
}

/** During a network partition, a letter on each node names its region. @param {Frame} frame @param {Layout} layout @param {Palette} colours */
export function drawRegionLetters({ regions }, layout, { ink, on }) {
  if (!layout.split) return "";
  const { radius } = layout;
  const letters = regions.flatMap((region) =>
    nodesIn(region).map((node) => {
      const { x, y } = placeOf(layout, node);
      const corner = isClient(node) ? clientSize(layout, node) : { x: radius * 0.8, y: radius * 0.8 };
      return at(
        { x: x - corner.x, y: y - corner.y },
        tag("rect", { x: -7, y: -7, width: 14, height: 14, rx: 3, fill: ink }) + text(0, region.name, 11, on, BOLD),
      );
    }),
  );
  return letters.join("");
}
