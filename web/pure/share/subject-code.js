/** A section of a poster's code: what a guided drawing adds to the cluster. Older readers ignore it. */

import { hueIndex } from "../stage/palette.js";
import { repeat } from "./bits.js";

/** @typedef {import("./still.js").Still} Still */

const RESULTS = /** @type {const} */ (["pending", "acknowledged", "lost", "queued"]);
/** More characters than any tile or label shows. */
const TEXT_MAX = 28;

/** @param {import("./bits.js").BitWriter} bits @param {Still} still @param {import("../stage/subject.js").Subject} subject */
export function writeSubject(bits, { ops, replicas, clients }, { op, tiles, quorums, dimmed }) {
  /** @type {string[]} */
  const known = [];
  // Most texts repeat, so each is its index, and is spelled out the first time.
  const text = (/** @type {string} */ whole) => {
    const value = [...whole].slice(0, TEXT_MAX).join("");
    bits.number(known.includes(value) ? known.indexOf(value) : known.length);
    if (known.includes(value)) return;
    known.push(value);
    bits.string(value);
  };
  const set = (/** @type {(id: number) => boolean} */ has) => {
    for (const id of replicas.keys()) bits.flag(has(id));
  };
  bits.flag(true);
  for (const count of [ops.length, op, tiles.length, quorums.length]) bits.number(count);
  for (const value of tiles.flatMap(({ word, status }) => [word, status])) text(value);
  for (const { members, hue, labels } of quorums) {
    set((id) => members.includes(id));
    bits.put(hue, 3);
    text(labels.at(-1) ?? "");
  }
  set((id) => dimmed.includes(id));
  set((id) => replicas[id].isNext === true);
  for (const { result } of clients) {
    bits.flag(result !== undefined);
    if (!result) continue;
    bits.put(RESULTS.indexOf(result.state), 2);
    text(result.name);
  }
}

/** Adds what `writeSubject` wrote after its first flag. @param {import("./bits.js").BitReader} bits @param {Still} still */
export function readSubject(bits, still) {
  /** @type {string[]} */
  const known = [];
  const text = () => {
    const index = bits.number();
    if (index > known.length) throw new RangeError("no such text");
    known[index] ??= bits.string();
    return known[index];
  };
  const set = () => [...still.replicas.keys()].filter(() => bits.flag());
  const [columns, op, tileCount, quorumCount] = repeat(4, () => bits.number());
  const tiles = repeat(tileCount, () => ({ word: text(), status: text() }));
  const quorums = repeat(quorumCount, () => ({ members: set(), hue: hueIndex(bits.take(3)), labels: [text()] }));
  still.subject = { op, request: null, tiles, quorums: quorums.filter(({ members }) => members.length > 0), dimmed: set(), terms: [] };
  for (const id of set()) still.replicas[id].isNext = true;
  for (const client of still.clients) if (bits.flag()) client.result = { state: bits.one(RESULTS, 2), name: text() };
  still.ops = still.ops.slice(0, columns);
  for (const replica of still.replicas) replica.cells = replica.cells.slice(0, columns);
}
