/** What a layout has before its replicas are placed: its margins and sizes, and the box of each side of a network partition. */

import { isClient, sideOf } from "./sides.js";

/** @typedef {import("./layout.js").Layout} Layout */
/** @typedef {import("./layout.js").Rect} Rect */

/** @typedef {{ x: number, y: number, field?: Rect }} OwnBox half the size of the own client's box. field: from its centre */
/** @typedef {{ hasOwnClient?: boolean, canSend?: boolean }} OwnOptions canSend: its box has a field, if there is room */

/** The visitor's own client, in a run that has one. */
export const OWN_NODE = "c0";
/** The greatest width of a drawing on an upright phone. */
export const PHONE_WIDTH = 480;

/** @param {Layout} layout @param {string} name of a client @returns {{ x: number, y: number }} half the size of its box */
export const clientSize = ({ own, client }, name) => (name === OWN_NODE && own) || client;

/**
 * Clients stand above the replicas of a side, so there the field is beside the name instead of under it.
 * @param {{ width: number, height: number } & OwnOptions} size
 * @param {number} sides 0 without a split
 * @returns {OwnBox}
 */
function ownBox({ width, height, canSend }, sides) {
  if (canSend && width >= 320 * Math.max(2, sides) && height >= 190) {
    return sides > 0 ? { x: 140, y: 24, field: { x: 68, y: 0, width: 132, height: 32 } } : { x: 112, y: 40, field: { x: 0, y: 17, width: 204, height: 30 } };
  }
  return { x: width > PHONE_WIDTH ? 66 : 54, y: height >= (sides > 0 ? 320 : 230) ? 24 : 16 };
}

/** The minimum radius at which a replica shows its role and its view. */
export const DETAIL = { role: 15, view: 27 };

/** @param {number} value @param {number} min @param {number} max */
export const clamp = (value, min, max) => Math.max(min, Math.min(max, value));

/** @param {number} radius @returns {number} height of the role label under a replica */
export const captionHeight = (radius) => (radius >= DETAIL.role ? 19 : 0);

/** @param {number} radius @returns {number} width of a replica with its role label */
export const captionWidth = (radius) => Math.max(2 * radius + 5, captionHeight(radius) && 68);

/**
 * @param {{ width: number, height: number, isGuided?: boolean } & OwnOptions} size isGuided: a client needs room for the result of its write
 * @param {number} replicaCount
 * @param {number} clientCount
 * @param {import("./sides.js").Split | null} split
 * @returns {{ layout: Layout, area: Rect }} area: inside the margins
 */
export function emptyLayout(size, replicaCount, clientCount, split) {
  const { width, height, isGuided, hasOwnClient } = size;
  const room = Math.min(width, height * 1.7);
  const scale = clamp(room / 500, 0.6, 1.2);
  const margin = clamp(room / 50, 4, 16);
  const innerWidth = Math.min(1200, width - 2 * margin);
  const area = { x: (width - innerWidth) / 2, y: margin, width: innerWidth, height: Math.max(40, height - 2 * margin) };
  const isRoomy = clientCount <= 4 && (room > 480 || (room > 340 && clientCount === 1 && replicaCount <= 3 && !split));
  const small = room > 280 ? { x: 17, y: 13 } : { x: 13, y: 9 };
  const guided = isRoomy ? { x: room > 480 ? 62 : 42, y: 21 } : clientCount <= 2 && room > 280 ? { x: 29, y: 16 } : { x: small.x + 4, y: small.y };
  const client = isGuided && !hasOwnClient ? guided : isRoomy ? { x: 36, y: 19 } : small;
  const footer = area.height > 215 ? 44 : 22;
  /** @type {Layout} */
  const layout = { width, height, radius: 0, client, nodes: {}, log: null, logs: {}, split, regions: [], walls: [], scale, footer, bends: new Map() };
  if (hasOwnClient) layout.own = ownBox(size, split?.sides.length ?? 0);
  return { layout, area };
}

/**
 * Places the sides, their walls, the clients and a bridge.
 * @param {Layout} layout
 * @param {Rect} area
 * @param {string[]} clients
 * @param {import("./sides.js").Split} split
 * @returns {{ boxes: (Rect & { names: string[] })[], gap: number, unit: number }} boxes: the room for each side's replicas; gap: between two
 *   sides; unit: the width that a replica adds to its side
 */
export function divide(layout, area, clients, split) {
  const { client, own, nodes, regions, walls, scale, sideBase = 3 } = layout;
  const { sides, bridge } = split;
  const step = { x: 2 * client.x + 16 * scale, y: 2 * client.y + 10 * scale };
  /** Centres clients in rows, and returns the height used. @param {string[]} names @param {number} middle @param {number} y @param {number} width @returns {number} */
  const placeClients = (names, middle, y, width) => {
    if (own && names.includes(OWN_NODE)) {
      const others = names.filter((name) => name !== OWN_NODE);
      const beside = others.splice(0, (width - 2 * own.x - 8) / step.x);
      const [besideWidth, height] = [beside.length * step.x, 2 * own.y + 4];
      nodes[OWN_NODE] = { x: middle - besideWidth / 2, y: y + own.y };
      placeClients(beside, middle + own.x + 4, y + own.y - client.y, besideWidth + 1);
      return height + placeClients(others, middle, y + height, width);
    }
    const perRow = clamp(Math.floor(width / step.x), 1, names.length);
    names.forEach((name, index) => {
      nodes[name] = { x: middle + ((index % perRow) - (perRow - 1) / 2) * step.x, y: y + client.y + Math.floor(index / perRow) * step.y };
    });
    return Math.ceil(names.length / perRow) * step.y;
  };
  const slots = sides.map((side) => side.filter((node) => !isClient(node)));
  const gap = bridge ? 90 * scale : Math.min(48 * scale, area.width / (4 * sides.length));
  const unit = (area.width - gap * (sides.length - 1)) / slots.reduce((sum, { length }) => sum + length + sideBase, 0);
  // The other sides give up what the own client's side lacks for its box.
  const ownSide = sideOf(split, OWN_NODE);
  const even = slots.map(({ length }) => unit * (length + sideBase));
  const lack = own && ownSide >= 0 ? Math.max(0, 2 * own.x + 10 - even[ownSide]) : 0;
  const widths = even.map((width, index) => width + (index === ownSide ? lack : -lack / Math.max(1, sides.length - 1)));
  // Clients that reach every side are drawn above the sides. A single one sits on the wall between them.
  const shared = clients.filter((name) => sideOf(split, name) < 0);
  const isOnWall = shared.length === 1 && !layout.isFocused && clientSize(layout, shared[0]) === client;
  const band = placeClients(shared, area.x + (isOnWall ? widths[0] + gap / 2 : area.width / 2), area.y, area.width);
  const y = area.y + (isOnWall ? client.y * (layout.footer > 30 ? 1.6 : 0.5) + (own ? 4 : 0) : band);
  const pad = clamp(area.height / 22 - 4, 2, 16);
  let { x } = area;
  const boxes = slots.map((names, index) => {
    const region = { x, y, width: widths[index], height: area.y + area.height - y };
    regions.push(region);
    if (index > 0) walls.push(x - gap / 2);
    x += region.width + gap;
    const rows = placeClients(sides[index]?.filter(isClient) ?? [], region.x + region.width / 2, y + pad + 3, region.width);
    const head = pad + (rows && rows + (index === ownSide && own ? 4 : 2 * pad));
    return { names, x: region.x + region.width * 0.04, y: y + head, width: region.width * 0.92, height: region.height - head - layout.footer - pad };
  });
  if (bridge) nodes[bridge] = { x: walls[0] ?? 0, y: area.y + area.height / 2 };
  return { boxes, gap, unit };
}
