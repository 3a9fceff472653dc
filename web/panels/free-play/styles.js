/** The grid of free play in each of the page's layouts. What does not fit the window scrolls. */

import { css } from "lit";
import { short, upright, wide } from "../controls/sizes.js";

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
    grid-template: "picture picture card" var(--picture-row) "status pictures card" auto "time time time" auto "tools tools tools" 52px / minmax(0, 1fr) auto auto;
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
  vsr-tool-prompt, .status {
    grid-area: status;
  }
  .status {
    --requests-inset: 0;
    display: flex;
    gap: 0 10px;
    padding: 0 20px 4px;
  }
  .reaction {
    flex: 1;
    min-width: 0;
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
  :is(.send, .track, vsr-timeline, [slot="title"]) > [aria-busy="true"] {
    display: none;
  }
  vsr-details {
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
  .levels, .track {
    display: flex;
    gap: 0 8px;
    align-items: start;
  }
  .levels {
    justify-content: space-between;
  }
  .levels > button, button.lanes {
    flex: none;
    padding-inline: 6px;
    font-size: 14px;
  }
  .levels > [aria-expanded="true"] {
    background: var(--press);
    color: var(--ink);
  }
  vsr-run-bar {
    flex: 1;
  }
  .track vsr-groups {
    max-width: 45%;
  }
  /* The rest of the screen needs --reserved, with the smallest cluster. */
  vsr-timeline {
    height: var(--timeline-height, auto);
    max-height: max(150px, min(var(--timeline-height, 46dvh), 100dvh - var(--reserved, 405px)));
  }
  .with-pair {
    --reserved: 385px;
  }
  /* Messages and Tasks have one height, so that neither their content nor a change of level moves the controls. */
  .detailed vsr-timeline {
    height: var(--timeline-height, min(46dvh, 14dvh + 70px + var(--replicas) * 32px));
  }
  .with-pair.detailed vsr-timeline {
    height: var(--timeline-height, 46dvh);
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
  @media ${wide} {
    vsr-latest-requests {
      align-self: end;
      max-width: 40%;
      margin-bottom: 8px;
    }
    /* Has room for a write and a read, so that they do not move the cluster. */
    .status {
      --narrow-height: 38px;
      min-height: 76px;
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
      margin: 0 20px 10px 0;
    }
    vsr-tool-prompt {
      grid-column-end: pictures;
    }
    @media (width < 1200px) {
      .with-card {
        grid-template: "pictures card" auto "picture card" var(--picture-row) "status card" auto "time time" auto "tools tools" 52px / minmax(0, 1fr) auto;
      }
      .with-card .pictures {
        margin: 8px auto 0 20px;
      }
    }
    .screen.with-pair {
      grid-template: "picture card" var(--picture-row) "time time" auto / minmax(0, 1fr) auto;
      --switch-width: 210px;
      .pictures {
        grid-area: picture;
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
    .status {
      flex-direction: column;
      padding: 0 10px;
    }
    .with-card :is(.toolbar, .pictures, .status) {
      display: none;
    }
  }
  @media ${upright} {
    :host {
      scroll-padding-bottom: 52px;
    }
    .screen {
      --scene-height: 215px;
      grid-template: "pictures undo" auto "picture picture" var(--picture-row) "status status" auto "send send" auto "card card" auto "time time" auto "tools tools" 52px / auto minmax(0, 1fr);
    }
    .toolbar {
      display: contents;
    }
    .pictures {
      margin: 6px 0 0 10px;
    }
    vsr-undo {
      grid-area: undo;
      /* Redo must not appear under the finger that pressed Undo. */
      flex-direction: row-reverse;
      margin: 6px 10px 0 8px;
      font-size: 14px;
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
      z-index: 3;
      padding: 8px 10px;
      background: var(--paper);
      @media (height >= 520px) {
        position: sticky;
      }
    }
    .screen.with-pair:not(.with-card) {
      --scene-height: 300px;
      grid-template: "pictures" auto "picture" var(--picture-row) "time" auto / minmax(0, 1fr);
      .pictures {
        justify-self: start;
      }
    }
    .with-card {
      grid-template: "picture" var(--picture-row) "card" minmax(230px, 1.6fr) "time" auto / minmax(0, 1fr);
      --scene-height: 130px;
    }
    /* The tools stay, so that the lanes do not move under the finger that opened the card. */
    .with-card.with-lanes:not(.with-pair) {
      --scene-height: 120px;
      grid-template: "picture" var(--picture-row) "card" minmax(200px, 1.8fr) "time" auto "tools" 52px / minmax(0, 1fr);
      .toolbar {
        display: contents;
      }
    }
    .with-card:not(.with-lanes) :is(.levels, [slot="title"]),
    .with-card :is(vsr-tool-prompt, vsr-undo, .send) {
      display: none;
    }
    .detailed {
      --scene-height: 150px;
      --reserved: 590px;
    }
  }
  @media ${short} {
    .screen {
      --scene-height: 110px;
      grid-template: "picture picture pictures" auto "picture picture status" var(--picture-row) "tools undo send" auto "time time time" auto / min(56%, 440px) minmax(0, 1fr) 33%;
    }
    .toolbar {
      display: contents;
      font-size: 14px;
    }
    .pictures {
      justify-self: end;
      margin: 4px 10px 0;
    }
    vsr-fault-tools {
      grid-area: tools;
      margin: 0 4px 4px 10px;
      container: toolbar / inline-size;
    }
    vsr-undo {
      grid-area: undo;
      align-self: center;
      margin-bottom: 4px;
    }
    .send {
      grid-area: send;
      align-self: center;
      padding: 0 10px 4px;
    }
    .status {
      --line-height: 76px;
      --narrow-height: 110px;
      overflow: auto;
      contain: size;
    }
    vsr-tool-prompt {
      grid-area: time;
    }
    .with-pair > .scene {
      grid-area: 2 / 1 / 3 / -1;
    }
    .with-card {
      grid-template: "picture card" var(--picture-row) "time time" auto / minmax(0, 1fr) 350px;
    }
    .with-card > .scene {
      grid-area: picture;
    }
    /* The lanes stand beside the cluster, and the controls stay where they were. */
    .screen.with-lanes {
      grid-template: "picture lanes lanes lanes" var(--picture-row) "tools tools undo pictures" auto "time time time time" auto / 30% 26% minmax(0, 1fr) auto;
      &.with-card {
        grid-template: "picture lanes card" var(--picture-row) "time time time" auto / 22% minmax(0, 1fr) 35%;
      }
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
      .pictures {
        margin-top: 0;
      }
      .status, .send, .grip {
        display: none;
      }
    }
  }
`;
