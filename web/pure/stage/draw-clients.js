/** Draws clients as SVG markup, each centred on the origin. */

import { at, BOLD, fitted, pill, pillWidth, tag, text, textWidth } from "../draw/svg.js";

/** @import { StillClient } from "../share/still.js" */
/** @import { OwnBox } from "./areas.js" */
/** @import { Point } from "./geometry.js" */
/** @import { Rect } from "./layout.js" */
/** @import { Palette } from "./palette.js" */

/** What a client's box says of its write, and the mark that stands for it in a small box. */
const RESULTS = {
  queued: { words: ["queued"], mark: " …" },
  pending: { words: ["pending"], mark: " …" },
  acknowledged: { words: ["acknowledged", "acked"], mark: " ✓" },
  lost: { words: ["lost"], mark: " ×" },
};

/**
 * @param {StillClient} client
 * @param {number} id
 * @param {Point} half half the width and height of its box
 * @param {Palette} colours
 */
export function drawClient({ state, request, queued, note, result }, id, { x, y }, { sheet, edge, ink, soft, on, bad }) {
  const [isIdle, isLarge] = [state === "idle" && !note && !result, y > 15];
  const colour = result?.state === "lost" ? bad : ink;
  const isWide = x > 40;
  const size = isWide ? 12.5 : 11;
  const results = result ? [`${result.name} `, ""].flatMap((name) => RESULTS[result.state].words.map((word) => name + word)) : [];
  const status = results.find((each) => textWidth(each, size) <= 2.1 * x) ?? note;
  const detail = isLarge ? (status ?? (isIdle ? (isWide ? "" : "client") : state === "asks" ? `request #${request}` : "registering")) : "";
  return (
    tag("rect", { x: -x, y: -y, width: 2 * x, height: 2 * y, rx: y * 0.45, fill: sheet, stroke: isIdle ? edge : colour, "stroke-width": isIdle ? 1.2 : 1.8 }) +
    text(detail ? -7 : 0, `${isWide ? "Client " : ""}C${id}${result && !isLarge ? RESULTS[result.state].mark : ""}`, Math.min(14, y + 1), colour, BOLD) +
    (detail && fitted(8, detail, size, 2 * x - 6, status ? colour : soft)) +
    (queued > 0 ? at({ x: Math.max(x, 9 + pillWidth(`+${queued}`, 11) / 2), y: 4 - y }, pill(0, `+${queued}`, 11, ink, on)) : "")
  );
}

/** @param {OwnBox} box @returns {{ title: Rect, status: Rect, field: Rect | undefined }} each given by its centre */
export function ownBoxParts({ x, y, field }) {
  if (field && field.x === 0) {
    const row = { y: 18 - y, height: 24 };
    return { title: { ...row, x: 46 - x, width: 80 }, status: { ...row, x: 42, width: 2 * x - 96 }, field };
  }
  const taken = field ? field.width + 6 : 0;
  const column = { x: -taken / 2, width: 2 * x - taken - 8, height: y };
  return { title: { ...column, y: -y * 0.4 }, status: { ...column, y: y / 2 }, field };
}

/**
 * The page lays the field over the room that this leaves for it.
 * @param {StillClient} client
 * @param {OwnBox} box
 * @param {Palette} colours
 */
export function drawOwnClient({ own: [word, stage] = ["", ""], note, hasRead, queued }, box, { sheet, ink, soft, bad, on }) {
  const { x, y, field } = box;
  const { title, status } = ownBoxParts(box);
  const colour = stage === "lost" ? bad : ink;
  const size = x > 60 ? 13 : 11.5;
  // A long word is shortened, so that the stage stays readable.
  const letters = [...word];
  let label = `“${word}” ${stage}`;
  const brief = stage === "acknowledged" ? "acked" : stage;
  const isTooWide = () => textWidth(label, size) > status.width * 1.2;
  if (isTooWide()) label = `“${word}” ${brief}`;
  while (letters.length > 2 && isTooWide()) {
    letters.pop();
    label = `“${letters.join("")}…” ${brief}`;
  }
  const detail = (hasRead && note) || (word ? label : "C0");
  // Sentences call it C0, so the box always has that name.
  const name = textWidth("Your client C0", size + 1.5) <= title.width ? "Your client C0" : "Client C0";
  return (
    tag("rect", { x: -x, y: -y, width: 2 * x, height: 2 * y, rx: 9, fill: sheet, stroke: colour, "stroke-width": 1.6 }) +
    at(title, text(0, detail === "C0" ? "Your client" : name, size + 1.5, colour, BOLD)) +
    at(status, fitted(field?.x === 0 ? 0 : -2, detail, size, status.width, word ? colour : soft)) +
    (queued > 0 ? at({ x, y: 4 - y }, pill(0, `+${queued}`, 11, ink, on)) : "")
  );
}
