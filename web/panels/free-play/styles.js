/** The grid of free play in each of the page's layouts. The cluster shrinks to its minimum, and what still does not fit scrolls. */

import { css } from "lit";
import { short, upright, wide } from "../controls/sizes.js";
import { scrollCue, scrollCueFrames } from "../what-happened/scroll-cue.js";

/** The column of the tabs and cards stands beside the timeline too. */
const tallColumn = css`
  & > :is(.goals, vsr-details) {
    grid-row-end: time;
  }
  .time {
    grid-column-end: pictures;
    margin-right: 12px;
    border-right: 1px solid var(--rule);
    border-top-right-radius: 12px;
  }
`;

export const freePlayStyles = css`
  :host {
    --control-height: 36px;
    --inset: 20px;
    position: relative;
    overflow: hidden auto;
  }
  /* A row that depended on its content would lay out the drawing twice in every frame. */
  .screen {
    --scene-height: 170px;
    --picture-row: minmax(var(--scene-height), 1fr);
    display: grid;
    position: relative;
    height: 100%;
  }
  .scene {
    grid-area: picture;
    position: relative;
    isolation: isolate;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .logs {
    margin: 4px var(--inset) 0;
    contain: size;
  }
  vsr-headline {
    grid-area: head;
    margin-inline: var(--inset);
  }
  vsr-narration {
    grid-area: line;
    margin-inline: var(--inset);
  }
  .goals {
    grid-area: goals;
    min-width: 0;
  }
  @media print {
    .goals {
      display: none;
    }
  }
  .status {
    --requests-inset: 0;
    grid-area: status;
    display: flex;
    gap: 0 10px;
    align-items: center;
    padding: 0 var(--inset);
  }
  vsr-active-faults {
    flex: 1;
  }
  .pictures {
    grid-area: pictures;
  }
  .toolbar {
    grid-area: tools;
    display: flex;
    gap: 6px 14px;
    align-items: center;
  }
  .toolbar > * {
    flex: none;
  }
  .toolbar > vsr-undo {
    flex: 1 1 0;
    min-width: 64px;
  }
  .screen:has(vsr-stage[has-field]) .send,
  :is(.send, vsr-timeline, [slot="title"]) > [aria-busy="true"] {
    display: none;
  }
  .screen > vsr-details {
    grid-area: card;
    contain: size;
  }
  .time {
    grid-area: time;
    position: relative;
    padding: 4px var(--inset);
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  vsr-playback {
    container: transport / inline-size;
  }
  /*
   * One height for all levels and branches, so that neither moves the cluster. It has room for the lanes of Messages,
   * as far as the cluster can spare it. The rest of the screen needs --reserved, with the smallest cluster.
   */
  vsr-timeline {
    --lanes-height: min(max(30dvh, 140px + var(--replicas) * 27px), var(--spare-height, 55dvh - 200px));
    height: var(--timeline-height, max(150px, var(--lanes-height)));
    max-height: max(150px, 100dvh - var(--reserved, 405px));
  }
  :is(.with-pair, .with-charts) vsr-timeline {
    --lanes-height: 46dvh;
  }
  .grip {
    position: absolute;
    inset: -14px calc(50% - 32px) auto;
    z-index: 4;
    height: 24px;
    border-radius: 6px;
    cursor: ns-resize;
    touch-action: none;
  }
  .grip::after {
    content: "";
    position: absolute;
    inset: 16px 12px auto;
    border: 2px solid var(--edge);
    border-radius: 2px;
  }
  ${scrollCueFrames}
  @media ${wide} {
    .screen {
      --line-height: 28px;
      --narrow-height: 38px;
      --reserved: 440px;
      --columns: minmax(0, 1fr) auto clamp(330px, 27.5vw, 436px);
      grid-template:
        "head pictures card" 44px
        "line line card" auto
        "picture picture card" var(--picture-row)
        "status status card" minmax(44px, auto)
        "time time time" auto
        "tools tools tools" 52px / var(--columns);
    }
    vsr-headline {
      margin-top: 10px;
    }
    vsr-narration {
      font-size: 14px;
    }
    .scene:not(.logs) {
      margin-inline: 12px;
    }
    .goals {
      grid-area: card;
      margin: 10px 16px 10px 0;
      overflow: hidden;
      border: 1px solid var(--rule);
      border-radius: 12px;
      background: var(--sheet);
      contain: size;
    }
    .with-card .goals {
      visibility: hidden;
    }
    vsr-latest-requests {
      max-width: 45%;
    }
    /* The tools are where a story has them, and stay there when the timeline grows. */
    .toolbar {
      /* A sticky item moves only within its grid area. */
      grid-row: 1 / -1;
      align-self: end;
      position: sticky;
      bottom: 0;
      z-index: 5;
      height: 52px;
      padding: 0 20px;
      border-top: 1px solid var(--rule);
      background: var(--paper);
    }
    :host {
      scroll-padding-bottom: 56px;
    }
    .pictures {
      align-self: end;
      margin-right: 20px;
    }
    /* A tool's question takes the headline's place. */
    vsr-tool-prompt {
      grid-area: head / head / line / pictures;
      margin: 4px 8px;
    }
    @media (width < 1200px) {
      .screen {
        --line-height: 38px;
        grid-template-areas:
          "head head card" "line line card" "picture picture card"
          "status pictures card" "time time time" "tools tools tools";
      }
      .pictures {
        align-self: center;
      }
    }
    @media (width < 1280px) {
      vsr-tool-prompt {
        grid-column-end: -1;
        z-index: 5;
      }
    }
    /* Above the timeline, a card would have no room for a replica's disk. */
    @media (width >= 1200px) and (height < 800px) {
      .screen:not(.with-pair) {
        ${tallColumn}
      }
    }
    /* A shared run has room for all its steps. The column keeps that size, so that no tab or card moves a replica. */
    @media (width >= 1200px) {
      .screen.with-steps:not(.with-pair) {
        --columns: minmax(0, 1fr) auto clamp(340px, 100vw - 870px, max(560px, 34vw));
        ${tallColumn}
      }
    }
    .screen.with-pair {
      --reserved: 385px;
      --switch-width: 210px;
      grid-template: "picture picture card" var(--picture-row) "time time time" auto / var(--columns);
      .pictures {
        grid-area: picture;
        align-self: end;
        z-index: 1;
        margin: 0 20px 2px auto;
      }
    }
  }
  @media ${upright}, ${short} {
    :host {
      --control-height: 32px;
      --inset: 10px;
    }
    .goals {
      margin-inline: var(--inset);
    }
    vsr-undo {
      font-size: 14px;
    }
    .with-pair .goals {
      display: none;
    }
  }
  @media ${upright} {
    vsr-latest-requests {
      max-width: 62%;
    }
    :host {
      scroll-padding-bottom: 52px;
    }
    .screen {
      /* The status line and the faults stay above the bar. */
      --scene-height: clamp(200px, 100dvh - 320px, 320px);
      --least-size: 18px;
      --narrow-height: 38px;
      grid-template:
        "head head" 44px
        "goals goals" 24px
        "picture picture" var(--picture-row)
        "line line" auto
        "status status" auto
        "pictures undo" auto
        "send send" auto
        "time time" auto
        "tools tools" 52px / auto minmax(0, 1fr);
    }
    .with-lanes {
      --scene-height: 150px;
      --reserved: 590px;
      --spare-height: 27dvh;
    }
    vsr-headline {
      margin-top: 4px;
    }
    .toolbar {
      display: contents;
    }
    .pictures {
      margin: 2px 0 4px 10px;
    }
    vsr-undo {
      grid-area: undo;
      margin: 2px 10px 4px 6px;
      container: undo / inline-size;
    }
    vsr-tool-prompt {
      --prompt-inset: auto 6px 2px;
      --prompt-height: 104px;
      grid-area: 1 / 1 / pictures-end / -1;
      align-self: end;
      position: sticky;
      bottom: var(--bar-height, 52px);
      z-index: 6;
    }
    .send {
      grid-area: send;
      min-height: 38px;
      padding: 2px 10px 6px;
    }
    vsr-fault-tools {
      grid-area: 1 / 1 / -1 / -1;
      align-self: end;
      bottom: 0;
      z-index: 5;
      padding: 8px 10px;
      background: var(--paper);
      @media (height >= 520px) {
        position: sticky;
      }
    }
    /* A small phone scrolls to the rows under the cluster, but never to Play. */
    @media (height >= 520px) {
      :host {
        scroll-padding-bottom: 140px;
      }
      .screen:not(.with-lanes, .with-pair) {
        --bar-height: 130px;
        height: auto;
        min-height: 100%;
        .time {
          position: sticky;
          bottom: 52px;
          z-index: 4;
        }
        .time::before {
          position: absolute;
          top: -6px;
          left: 50%;
          translate: -50%;
          ${scrollCue}
        }
        vsr-sheet {
          position: sticky;
          max-height: calc(100dvh - 180px);
        }
      }
    }
    .screen.with-pair {
      --scene-height: 300px;
      grid-template: "pictures" auto "picture" var(--picture-row) "time" auto / minmax(0, 1fr);
      .pictures {
        justify-self: start;
      }
    }
    vsr-sheet {
      grid-area: 1 / 1 / time-start / -1;
    }
    /* Leaves room for the row that Settings opens under the header. */
    vsr-sheet[side="bottom"] {
      padding-top: 44px;
    }
    /* A fault's card and its lanes fit one screen, so that a slider and the bar that it moves are both in sight. */
    @media (height < 800px) {
      .screen.editing {
        --scene-height: 236px;
        grid-template: "picture picture" var(--picture-row) "time time" auto "tools tools" 52px / auto minmax(0, 1fr);
        :is(vsr-headline, .goals, vsr-narration, .status, .pictures, vsr-undo, .send) {
          display: none;
        }
        vsr-sheet {
          padding-top: 0;
        }
      }
    }
    /* What a card or a tool's prompt covers must not take the focus. */
    .with-card .goals,
    .screen:has(> [armed]) :is(vsr-narration, .status, .pictures, vsr-undo),
    .screen:has(> [side="bottom"]) :is(vsr-narration, .status, .pictures, vsr-undo, .send) {
      visibility: hidden;
    }
  }
  @media ${short} {
    .screen {
      --scene-height: 110px;
      --line-height: 58px;
      --narrow-height: 76px;
      --card-width: clamp(270px, 40%, 350px);
      grid-template:
        "head pictures" 36px
        "picture goals" 24px
        "picture line" auto
        "picture status" minmax(32px, 1fr)
        "tools tools" auto
        "time time" auto / minmax(0, 1fr) var(--card-width);
    }
    .toolbar {
      flex-wrap: wrap;
      gap: 6px;
      padding: 0 10px 4px;
      font-size: 14px;
    }
    .toolbar > vsr-fault-tools {
      width: 300px;
      container: toolbar / inline-size;
    }
    .toolbar > vsr-undo {
      min-width: 150px;
      container: undo / inline-size;
    }
    /* With Read and a choice of clients, the form can need a row of its own. */
    .toolbar > .send {
      --field-width: 56px;
      flex: 1 1 0;
      min-width: min-content;
      max-width: max(27%, 320px);
    }
    .pictures {
      justify-self: end;
      margin: 4px 10px 0;
    }
    .status {
      flex-direction: column;
      align-items: stretch;
      overflow: auto;
      contain: size;
    }
    vsr-active-faults {
      flex: none;
    }
    vsr-tool-prompt {
      grid-area: 2 / -2;
      z-index: 5;
    }
    .screen > vsr-details {
      grid-area: 1 / -2 / tools-start / -1;
    }
    .with-card .pictures,
    :is(.with-card, .screen:has(> [armed])) :is(.goals, vsr-narration, .status) {
      visibility: hidden;
    }
    .with-pair > .scene {
      grid-column-end: -1;
    }
    /* The lanes stand beside the cluster, and the controls stay where they were. */
    .screen.with-lanes {
      grid-template:
        "pictures lanes lanes" 36px
        "picture lanes lanes" var(--picture-row)
        "tools tools tools" auto
        "time time time" auto / max(28%, 215px) minmax(0, 1fr) 35%;
      & > .scene {
        grid-area: picture;
      }
      .time {
        display: grid;
        grid-area: 1 / 1 / -1 / -1;
        grid-template: subgrid / subgrid;
        padding: 0;
        border: 0;
        background: none;
        pointer-events: none;
      }
      vsr-playback, vsr-timeline {
        grid-area: time;
        padding: 2px var(--inset);
        background: var(--paper);
        pointer-events: auto;
      }
      vsr-timeline {
        grid-area: lanes;
        height: auto;
        max-height: none;
        margin-bottom: 4px;
        contain: size;
      }
      &.with-card vsr-timeline {
        grid-column-end: -2;
      }
      .pictures {
        justify-self: start;
        visibility: visible;
      }
      vsr-headline, vsr-narration, .goals, .status, .grip {
        display: none;
      }
    }
  }
`;
