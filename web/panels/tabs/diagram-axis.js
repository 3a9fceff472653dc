/** The time axis of the message diagram. It is labelled in ticks, and breaks where idle time is skipped. */

import { css, svg } from "lit";
import { durationText } from "../../pure/format.js";

/** Half the width of a break. */
const BREAK = 10;

export const axisStyles = css`
  .axis {
    stroke: var(--edge);
  }
  .grid {
    stroke: var(--rule);
  }
  .fold {
    fill: var(--stage);
  }
  .fold-edge {
    stroke: var(--edge);
    stroke-dasharray: 1 4;
  }
  .fold-text,
  .tick {
    fill: var(--soft);
    font-size: 11.5px;
  }
  .fold-text {
    font-style: italic;
  }
`;

/**
 * @param {import("../../pure/diagram.js").Scale} scale
 * @param {number} last the last tick
 * @param {import("./diagram.js").View} view
 */
export function timeAxis(scale, last, { at, end, across, gutter, isDown, isSeen }) {
  /** @type {(from: [number, number], to: [number, number]) => string} */
  const line = (from, to) => `M${at(...from).x} ${at(...from).y}L${at(...to).x} ${at(...to).y}`;
  const lastFold = scale.foldUpTo(last);
  const visible = (/** @type {{ at: number }} */ item) => isSeen(item.at, item.at);
  const labels = [...scale.labels, ...(lastFold ? [{ tick: last, at: end }] : [])].filter(visible).map(({ tick, at: along }) => {
    const { x, y } = at(along, gutter - 7);
    return svg`<path class="grid" d=${line([along, gutter], [along, across])}/>
      <path class="axis" d=${line([along, gutter - 4], [along, gutter])}/>
      <text class="tick" x=${x} y=${isDown ? y + 4 : y} text-anchor=${isDown ? "end" : "middle"}>${tick}</text>`;
  });
  const breaks = [...scale.folds, ...(lastFold ? [lastFold] : [])].filter(visible).map(({ ticks, at: along }) => {
    const edges = [along - BREAK, along + BREAK];
    const [a, b, middle] = [at(along - BREAK, gutter - 1), at(along + BREAK, across), at(along + 4, (gutter + across) / 2)];
    return svg`<rect class="fold" x=${a.x} y=${a.y} width=${b.x - a.x} height=${Math.max(0, b.y - a.y)}/>
      <path class="fold-edge" d=${edges.map((edge) => line([edge, gutter], [edge, across])).join("")}/>
      <path class="axis" d=${edges.map((edge) => line([edge + 2, gutter - 5], [edge - 2, gutter + 5])).join("")}/>
      <text class="fold-text" transform="translate(${middle.x} ${middle.y}) rotate(${isDown ? 0 : -90})" text-anchor="middle">${durationText(ticks)} skipped</text>`;
  });
  return svg`<path class="axis" d=${line([0, gutter], [end, gutter])}/>${labels}${breaks}`;
}
