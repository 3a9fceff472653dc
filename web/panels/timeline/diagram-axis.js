/** The time axis of the message diagram. It is labelled in ticks, and breaks where idle time is skipped. */

import { css, svg } from "lit";
import { durationText } from "../../pure/format.js";

/** Half the width of a break. */
const BREAK = { short: 2, long: 10 };
/** A gap of this many ticks cuts across the lanes and is labelled. Shorter ones only mark the axis. */
const LONG_GAP_TICKS = 100;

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
 * @param {import("../../pure/analysis/diagram.js").Scale} scale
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
    const isLong = ticks >= LONG_GAP_TICKS;
    const half = isLong ? BREAK.long : BREAK.short;
    const edges = [along - half, along + half];
    const [a, b, middle] = [at(along - half, gutter - 1), at(along + half, isLong ? across : gutter + 1), at(along + 4, (gutter + across) / 2)];
    const cut = svg`<rect class="fold" x=${a.x} y=${a.y} width=${b.x - a.x} height=${Math.max(0, b.y - a.y)}/>
      <path class="axis" d=${edges.map((edge) => line([edge + 2, gutter - 4], [edge - 2, gutter + 4])).join("")}/>`;
    if (!isLong) return cut;
    return svg`${cut}<path class="fold-edge" d=${edges.map((edge) => line([edge, gutter], [edge, across])).join("")}/>
      <text class="fold-text" transform="translate(${middle.x} ${middle.y}) rotate(${isDown ? 0 : -90})" text-anchor="middle">${durationText(ticks)} skipped</text>`;
  });
  return svg`<path class="axis" d=${line([0, gutter], [end, gutter])}/>${labels}${breaks}`;
}
