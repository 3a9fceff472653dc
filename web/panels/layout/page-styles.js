/** The page grid in each of its layouts. */

import { css } from "lit";
import { logsHeight, logsMinHeight, short, upright, wide } from "./sizes.js";

export const pageStyles = css`
  :host {
    height: 100%;
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
  }
  main {
    display: grid;
    grid-template:
      "views side" auto
      "work side" minmax(0, 1fr)
      "time time" auto / minmax(0, 1fr) clamp(350px, 27vw, 420px);
  }
  main.search:not(.editing) {
    grid-template: "work" minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .search > :not(vsr-notices) {
    grid-area: work;
  }
  .views {
    grid-area: views;
    display: flex;
    gap: 0 12px;
    align-items: center;
    padding: 0 12px 0 8px;
    border-bottom: 1px solid var(--rule);
  }
  .views [role="tablist"] {
    flex: none;
    margin-right: auto;
  }
  .context {
    display: flex;
    gap: 8px;
    align-items: center;
    min-width: 0;
  }
  vsr-groups {
    min-width: 0;
  }
  .disabled-rules {
    flex: none;
    max-width: 230px;
    min-height: 26px;
    margin-block: 3px;
    padding: 0 10px;
    overflow: hidden;
    border-color: transparent;
    background: var(--mark);
    font-size: 13px;
    text-overflow: ellipsis;
  }
  .work {
    grid-area: work;
    position: relative;
    display: flex;
    flex-direction: column;
    overflow: hidden auto;
    scroll-padding-top: 50px;
    background: var(--stage);
  }
  :where(.work, .screen) > * {
    flex: none;
  }
  .screen {
    display: contents;
  }
  .guided-screen {
    grid-area: work;
  }
  .guided-screen .scene {
    grid-template-columns: minmax(0, 1fr);
  }
  .guided-screen .explore button {
    padding-inline: 7px;
    border-color: transparent;
    background: none;
    color: var(--soft);
  }
  .guided-screen .context {
    padding: 0;
    background: none;
  }
  .toolbar {
    display: flex;
    flex-wrap: wrap;
    gap: 6px 12px;
    align-items: center;
    position: sticky;
    top: 0;
    z-index: 3;
    background: var(--stage);
    padding: 10px 20px 4px;
  }
  .toolbar > :first-child {
    flex: auto;
    min-width: 0;
  }
  .scene {
    flex: 1 0 0;
    position: relative;
    isolation: isolate;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: max(200px, 30dvh);
  }
  @media ${wide} {
    main.no-column {
      grid-template-columns: minmax(0, 1fr) 0;
    }
    .no-column aside {
      display: none;
    }
    main:is(.free, .guided):not(.panel-open) aside {
      border-left: 0;
      background: var(--stage);
    }
    main:not(.editing, .guided) .scene {
      min-height: clamp(200px, 100dvh - 468px, 320px);
    }
  }
  :is(.toolbar, .guided-tools, .context, .data, .screen, [slot="title"]) > [aria-busy="true"] {
    display: none;
  }
  .document {
    overflow: auto;
    padding: 20px;
    background: var(--paper);
  }
  .reaction {
    min-height: 38px;
    padding: 0 20px 6px;
  }
  .logs {
    flex: 0 1 ${logsHeight};
    display: flex;
    min-height: calc(52px + var(--replicas) * 21px);
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  .status {
    display: flex;
  }
  /* As high as the list of writes, so that the first write does not move the cluster. */
  .with-writes {
    min-height: 72px;
  }
  .status .reaction {
    flex: 1;
    min-width: 0;
  }
  .logs .lazy,
  vsr-matrix {
    flex: auto;
    overflow: hidden auto;
  }
  aside {
    grid-area: side;
    min-width: 0;
    min-height: 0;
    border-left: 1px solid var(--rule);
    background: var(--paper);
  }
  .time {
    grid-area: time;
    padding: 6px 20px 12px;
    border-top: 1px solid var(--rule);
  }
  .explore {
    display: flex;
    gap: 8px;
    align-items: center;
  }
  .explore [aria-expanded="true"] {
    border-color: var(--edge);
    background: var(--press);
  }
  vsr-notices {
    grid-area: work;
    align-self: end;
    margin-bottom: 8px;
    z-index: 8;
    pointer-events: none;
  }
  .guided vsr-notices {
    margin-bottom: 88px;
  }
  @media ${upright}, ${short} {
    .toolbar {
      position: static;
      padding: 6px 10px 0;
    }
    .scene .dock {
      margin-top: 4px;
    }
    .reaction {
      padding: 0 10px 4px;
    }
    .context {
      padding: 0 10px;
      background: var(--paper);
    }
    vsr-card .reaction {
      flex: none;
      padding: 0;
    }
    /* A zoomed laptop has room for the status line under the card's text. A phone does not. */
    @media (width < 600px), (height < 400px), (height >= 520px) {
      .narrated .reaction {
        display: none;
      }
    }
    .logs {
      flex-shrink: 0;
    }
    .data {
      background: var(--paper);
    }
    .data vsr-send {
      padding: 6px 10px;
    }
    /* The cluster, the logs and the card fill the screen exactly. The card shrinks last. */
    .compact .screen {
      display: flex;
      flex-direction: column;
      height: 100%;
      min-height: 260px;
    }
    .compact .screen .scene {
      flex: 1 10000 215px;
      min-height: 125px;
    }
    .compact .screen .logs {
      flex: 0 20000 auto;
      flex-direction: column;
      min-height: calc(${logsMinHeight} + 24px);
    }
    /* Here the notes are under the table. The box grows for long ones, and then keeps its size. */
    .compact .screen vsr-matrix {
      flex-basis: max(${logsHeight} + 15px, var(--tallest, 0px));
    }
    /* A story that selects table modes is about the log table, so the cluster shrinks first. */
    .compact .screen.tables .logs {
      flex-shrink: 100;
    }
    .screen vsr-groups {
      padding: 0 10px;
    }
    .compact .screen vsr-card {
      flex: 0 1 auto;
      order: 1;
    }
    .document {
      padding: 14px;
    }
    .time {
      padding: 2px 10px 6px;
    }
    aside {
      z-index: 4;
    }
    main:not(.panel-open) aside {
      display: none;
    }
    .views [aria-expanded="true"] {
      color: var(--ink);
      background: var(--press);
    }
    .explore button {
      padding-inline: 8px;
      font-size: 14px;
    }
    vsr-notices {
      position: fixed;
      inset: 6px 8px auto;
      align-self: auto;
    }
  }
  @media ${upright} {
    /* In a tiny window the whole page scrolls. */
    :host {
      min-height: 520px;
    }
    main {
      grid-template: "work" minmax(0, 1fr) "views" auto "time" auto / minmax(0, 1fr);
    }
    .views {
      gap: 0;
      padding: 0 6px;
      border-top: 1px solid var(--rule);
      border-bottom: 0;
    }
    .views [role="tablist"] {
      flex: 1;
    }
    .views button[role="tab"] {
      flex: auto;
      padding: 0 2px;
    }
    /* All tabs must fit a 320 px screen. */
    .views button {
      padding-inline: 2px;
      font-size: min(1em, 3.8vw);
    }
    .scene {
      min-height: max(230px, 30dvh);
    }
    .screen vsr-card {
      border-top: 1px solid var(--rule);
    }
    /* A fixed height, so that the layout does not shift when a hint or the verdict appears. */
    .compact .challenge vsr-card {
      flex: 0 1 270px;
    }
    /* The whole view stays visible above an open panel. */
    .panel-open .work {
      height: 36%;
    }
    .panel-open .work > :not(.screen),
    .panel-open .screen > :not(.scene) {
      display: none;
    }
    .panel-open .work .screen {
      display: contents;
    }
    .panel-open .screen .scene {
      flex: 1 0 0;
      min-height: 0;
    }
    aside {
      grid-area: work;
      align-self: end;
      height: 64%;
      border-top: 1px solid var(--edge);
      border-left: 0;
    }
  }
  @media ${upright} {
    .panel-open .guided-screen {
      grid-template: "picture" minmax(0, 1fr) / minmax(0, 1fr);
      height: 36%;
    }
    .panel-open .guided-screen > :not(.guided-picture),
    .panel-open .guided-screen::before,
    .panel-open .guided-table {
      display: none !important;
    }
  }
  @media ${short} {
    main {
      grid-template: "views work side" minmax(0, 1fr) "time time time" auto / auto minmax(0, 1fr) auto;
    }
    .views,
    .views [role="tablist"] {
      flex-direction: column;
      align-items: stretch;
    }
    .views {
      padding: 4px;
      overflow: auto;
      border-right: 1px solid var(--rule);
      border-bottom: 0;
      font-size: 14px;
    }
    .views button[role="tab"] {
      min-height: 34px;
      padding: 0 6px;
      border: 0;
      border-radius: 7px;
    }
    .views button[aria-selected="true"] {
      background: var(--press);
      font-weight: 600;
    }
    .toolbar {
      container: toolbar / inline-size;
    }
    .compact .screen .scene {
      min-height: 96px;
    }
    main:not(.compact) .work:has(.reaction) .scene {
      min-height: calc(100% - 118px);
    }
    main > vsr-card {
      grid-area: side;
      width: 34vw;
      border-left: 1px solid var(--rule);
    }
    aside {
      width: 350px;
    }
  }
`;
