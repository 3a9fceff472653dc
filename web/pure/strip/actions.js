/** The marks of typed writes and refused actions, on an Overview that can be edited. */

import { BOLD, line, round, textWidth } from "../draw/svg.js";
import { box, label } from "./marks.js";
import { targetOf } from "./targets.js";

/** @import { Target } from "../timeline/types.js" */
/** @import { StripAction } from "../types.js" */
/** @import { Axis, Row } from "./lane.js" */
/** @import { Bar } from "./marks.js" */

const TEXT_SIZE = 11;
const MARK_WIDTH = 8;
const LETTERS_MAX = 12;

/** @param {StripAction} action */
export const actionText = ({ label: words, refusal }) => (refusal === null ? words : `${words} was refused: ${refusal}`);

/** @param {StripAction} action */
function nameOf({ text, refusal }) {
  if (refusal !== null || text === null) return "refused";
  const letters = [...text];
  return `“${letters.length > LETTERS_MAX ? `${letters.slice(0, LETTERS_MAX - 1).join("")}…` : text}”`;
}

/**
 * Each is a flag whose pole stands at its tick. It is named if the next one leaves room.
 * @param {StripAction[]} actions of one lane
 * @param {Axis} axis
 * @param {Row} row
 * @returns {{ markup: string, targets: Target[] }}
 */
export function drawActions(actions, { x, until, colours }, { y, height }) {
  const ordered = actions.toSorted((a, b) => a.tick - b.tick);
  const drawn = ordered.map((action, index) => {
    const { tick, act, refusal } = action;
    const [pole, name] = [x(tick), nameOf(action)];
    const full = textWidth(name, TEXT_SIZE) + MARK_WIDTH;
    const next = ordered[index + 1];
    const fitsAfter = pole + full <= x(next?.tick ?? until);
    // The latest write is at the end of the axis, so its flag points back.
    const fitsBefore = !next && index === 0 && pole - full >= x(0);
    const width = fitsAfter || fitsBefore ? full : MARK_WIDTH;
    const left = pole + width <= x(until) && (fitsAfter || !fitsBefore) ? pole : pole - width;
    /** @type {Bar} */
    const bar = { left, right: left + width, y, height: Math.min(14, height) };
    const markup = [
      box(bar, { class: refusal === null ? "write" : "refused", fill: colours.sheet, stroke: colours.ink, "stroke-dasharray": refusal !== null && "2 2" }),
      line(`M${round(pole)} ${y - height / 2}v${height}`, colours.ink, 2),
      width === full ? label(left + MARK_WIDTH / 2, y, name, TEXT_SIZE, colours.ink, BOLD) : "",
    ].join("");
    return { markup, target: { ...targetOf(bar, { kind: "none" }, actionText(action), { from: tick, to: tick }), key: `action ${act}`, act } };
  });
  return { markup: drawn.map(({ markup }) => markup).join(""), targets: drawn.map(({ target }) => target) };
}
