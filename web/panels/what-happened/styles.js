/** The look of What happened. A step's sentences flow around its cells, so that a narrow column needs few lines. */

import { css, unsafeCSS } from "lit";
import { FAULT } from "../../pure/stage/palette.js";

const [faultFill, faultInk] = [unsafeCSS(FAULT.fill), unsafeCSS(FAULT.ink)];

export const sentenceStyles = css`
  .fault {
    padding-inline: 3px;
    border-radius: 3px;
    background: ${faultFill};
    color: ${faultInk};
    -webkit-box-decoration-break: clone;
    box-decoration-break: clone;
  }
  .reply, .decision, .harm {
    font-weight: 600;
  }
  .harm {
    color: var(--bad);
  }
`;

export const whatHappenedStyles = css`
  ${sentenceStyles}
  :host([collapsed]) section > :not(header) {
    display: none;
  }
  :host {
    position: relative;
    container: told / inline-size;
  }
  section {
    --gap: 8px;
    --row-inset: 5px;
    font-size: 15px;
    line-height: 1.3;
    overflow-wrap: anywhere;
    text-rendering: geometricPrecision;
  }
  .long {
    --gap: 6px;
    --row-inset: 4px;
    font-size: 14px;
  }
  .longer {
    --gap: 4px;
    --row-inset: 2px;
    font-size: 13.5px;
    line-height: 1.26;
  }
  @container told (width < 420px) {
    section {
      font-size: 14px;
    }
    .long {
      --gap: 4px;
      --row-inset: 3px;
      font-size: 13.5px;
      line-height: 1.26;
    }
    .longer {
      font-size: 13px;
      line-height: 1.22;
    }
  }
  figure {
    margin: 0 0 var(--gap);
    padding-left: 9px;
    overflow: hidden;
    border-left: 3px solid var(--edge);
  }
  figcaption, .eyebrow {
    color: var(--soft);
    font-size: 12.5px;
  }
  .answer {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    & > * {
      grid-area: 1 / 1;
    }
  }
  /* A result that is no longer true stays during a brief replay, and gives way during a long one. */
  .outdated .result {
    visibility: hidden;
    transition: visibility 0s 0.5s;
  }
  .replaying {
    animation: wait 0.5s step-end;
  }
  @keyframes wait {
    from {
      visibility: hidden;
    }
  }
  header {
    display: flex;
    gap: 10px;
    align-items: start;
    justify-content: space-between;
  }
  h2 {
    margin: 0;
    font: 600 1.25em / 1.18 var(--sans);
    /* A wait that is counted up must not wrap and unwrap. */
    font-variant-numeric: tabular-nums lining-nums;
    text-wrap: pretty;
  }
  .watch {
    flex: none;
    display: flex;
    gap: 6px;
    align-items: center;
    justify-content: center;
    min-width: 78px;
    min-height: 34px;
    margin-top: 2px;
    padding: 0 8px;
    border-color: var(--ink);
    font-size: 14px;
    font-weight: 600;
    & svg {
      width: 10px;
      fill: currentColor;
    }
  }
  .setup {
    margin: 3px 0 var(--gap);
    color: var(--soft);
    font-size: max(12.5px, 0.92em);
  }
  .table {
    --cell: clamp(34px, 42cqw / var(--cells), 50px);
    --cell-height: 14px;
    --cells-width: calc(var(--cells) * var(--cell));
    margin-inline: -6px;
  }
  .tiled {
    --cell-height: 31px;
  }
  .marks {
    --cell: clamp(19px, 42cqw / var(--cells), 26px);
  }
  ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .columns {
    display: flex;
    gap: 8px;
    align-items: end;
    justify-content: end;
    padding: 0 6px 2px;
    color: var(--soft);
    font-size: 12.5px;
    text-align: end;
    text-wrap: balance;
    & .cell {
      color: var(--ink);
      font-weight: 600;
      text-align: center;
    }
  }
  .table li {
    border-top: 1px solid var(--rule);
  }
  .step {
    position: relative;
    display: flow-root;
    min-height: 26px;
    padding: var(--row-inset) 6px;
    border-radius: 6px;
    cursor: pointer;
  }
  /* Keeps the room for the cells, which follow the sentences in reading order. */
  .step::before {
    content: "";
    float: right;
    width: calc(var(--cells-width) + 6px);
    height: var(--cell-height);
  }
  .step > .cells {
    position: absolute;
    top: var(--row-inset);
    right: 6px;
  }
  .step:hover {
    background: var(--wash);
  }
  .current .step {
    background: var(--wash);
    box-shadow: inset 0 0 0 1.5px var(--ink);
  }
  .step:has(:focus-visible) {
    outline: 2px solid var(--accent);
    outline-offset: -2px;
  }
  .when, button.when:hover {
    min-height: 0;
    padding: 0 4px 0 0;
    border: 0;
    outline: 0;
    background: none;
    color: var(--soft);
    font-size: 12.5px;
    font-weight: 600;
    line-height: 1;
  }
  .wait {
    margin: 2px 6px 0 16px;
    padding-left: 8px;
    border-left: 2px dotted var(--edge);
    color: var(--soft);
    font-size: max(12.5px, 0.92em);
    font-style: italic;
  }
  /* Opacity would take these below the contrast that text needs. */
  .table .later {
    border-top-style: dashed;
    color: var(--soft);
    & .fault {
      background: var(--mark);
      color: var(--ink);
    }
    & .when {
      font-weight: 400;
    }
    & .cells {
      filter: saturate(0.55);
    }
  }
  /* As copied text, each mark would be a line that means nothing. */
  .cells, .columns, .key, .watch {
    -webkit-user-select: none;
    user-select: none;
  }
  .cells {
    flex: none;
    display: flex;
  }
  .cell {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 1px;
    width: var(--cell);
    padding-inline: 1px;
    container: cell / inline-size;
    white-space: nowrap;
  }
  .cut-off {
    position: relative;
    &::before {
      content: "";
      position: absolute;
      inset: -3px -1.5px;
      border: 3px solid ${faultFill};
      border-radius: 5px;
      outline: 1px dashed ${faultInk};
      outline-offset: -2px;
    }
  }
  .role, .tile {
    /* Above the frame of a replica that is cut off. */
    position: relative;
    display: flex;
    align-items: center;
    justify-content: center;
    overflow: hidden;
    color: var(--h);
    font-size: 11px;
    font-weight: 600;
    line-height: 1;
  }
  .role {
    gap: 1px;
    justify-self: center;
    max-width: 100%;
    height: 13px;
    padding-inline: 2px;
    border-radius: 7px;
    & svg {
      flex: none;
      width: 11px;
      fill: currentColor;
    }
    & .open {
      fill: none;
      stroke: currentColor;
      stroke-width: 1.6;
    }
  }
  .role.primary {
    padding-inline: 4px;
    background: var(--h);
    color: var(--on);
  }
  .stale-primary {
    border: 1px dashed;
  }
  .abdicated {
    border: 1px solid;
  }
  .backup, .spare {
    font-weight: 400;
  }
  .abdicated, .recovering, .spare {
    color: var(--soft);
  }
  .down, .paused {
    padding-inline: 1px 3px;
    background: ${faultFill};
    color: ${faultInk};
  }
  .down path {
    stroke: ${faultFill};
    stroke-width: 1.5;
  }
  /* A cell has no room for both the icon and the word. */
  @container cell (width >= 38px) {
    .paused svg {
      display: none;
    }
  }
  @container cell (width < 38px) {
    .paused .word {
      display: none;
    }
  }
  @container cell (30px <= width < 44px) {
    .down svg {
      display: none;
    }
  }
  .tile {
    height: 17px;
    padding-top: 1px;
    border: 1.5px solid var(--h);
    border-radius: 4px;
    & .word {
      overflow: hidden;
      line-height: 14px;
      text-overflow: ellipsis;
    }
  }
  .stored {
    background: color-mix(in srgb, var(--h) 10%, var(--sheet));
  }
  .committed {
    background: var(--h);
    color: var(--on);
  }
  .lost {
    border-style: dashed;
    background: linear-gradient(var(--h) 0 0) center / 100% 1px no-repeat;
  }
  .empty {
    border: 1px dotted var(--edge);
  }
  .marks {
    & .cell .word, &.tiled .cell .backup .view {
      display: none;
    }
    & .cell .role {
      gap: 0;
      padding-inline: 0;
      font-size: 10px;
    }
    & .cell .role:is(.primary, .stale-primary, .abdicated) {
      width: 100%;
      & svg {
        width: 9px;
      }
    }
    & .columns {
      font-size: 11.5px;
    }
  }
  .key {
    display: flex;
    flex-wrap: wrap;
    gap: 1px 10px;
    padding: 4px 6px 0;
    border-top: 1px solid var(--rule);
    color: var(--soft);
    font-size: 12px;
    & > span {
      display: flex;
      gap: 4px;
      align-items: center;
    }
    & .tile {
      width: 17px;
      height: 12px;
      border-radius: 3px;
    }
    & .cut-off {
      width: 16px;
      height: 8px;
      margin-inline: 2px;
    }
    & :is(.down, .paused) .word {
      display: none;
    }
  }
  summary {
    width: fit-content;
    padding-block: 4px;
    color: var(--soft);
    cursor: pointer;
  }
  details button.quiet {
    width: 100%;
    min-height: 24px;
    padding: 2px 4px;
    color: var(--ink);
    text-align: start;
    white-space: normal;
  }
  .offer {
    position: sticky;
    bottom: 0;
    padding-top: var(--gap);
    & button {
      width: 100%;
      border-color: var(--edge);
      white-space: normal;
    }
  }
  @media (forced-colors: active) {
    .cells, .key, .fault {
      forced-color-adjust: none;
    }
    .step > .cells, .key {
      background: var(--sheet);
    }
    .current .step {
      outline: 1px solid;
    }
  }
`;
