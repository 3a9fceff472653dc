/** The grid of free play in each of the page's layouts. What does not fit the window scrolls. */

import { css } from "lit";
import { logsHeight, short, upright, wide } from "../controls/sizes.js";

export const freePlayStyles = css`
  :host {
    --control-height: 36px;
    position: relative;
    overflow: hidden auto;
  }
  /* A row that depended on its content would lay out the drawing twice in every frame. */
  .screen {
    --scene-height: 170px;
    --picture-row: minmax(calc(var(--scene-height) + var(--table-height, 0px)), 1fr);
    display: grid;
    grid-template: "picture picture card" var(--picture-row) "status pictures card" auto "time time time" auto "tools tools tools" 52px / minmax(0, 1fr) auto auto;
    height: 100%;
  }
  .picture {
    grid-area: picture;
    display: flex;
    flex-direction: column;
  }
  .scene {
    flex: 1 0 0;
    position: relative;
    isolation: isolate;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-height: 0;
  }
  .screen > .scene {
    grid-area: picture;
  }
  .logs {
    flex: 0 0 ${logsHeight};
    display: flex;
    margin: 0 20px 4px;
    overflow: hidden;
    border: 1px solid var(--rule);
    border-radius: 10px;
    background: var(--paper);
  }
  .logs > * {
    flex: auto;
    overflow: hidden auto;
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
  :is(.send, .track, [slot="title"]) > [aria-busy="true"] {
    display: none;
  }
  vsr-details {
    grid-area: card;
    contain: size;
  }
  .time {
    grid-area: time;
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  vsr-transport {
    container: transport / inline-size;
    padding: 4px 20px 6px;
  }
  .levels, .track {
    display: flex;
    gap: 0 8px;
    align-items: start;
  }
  .levels {
    justify-content: space-between;
  }
  :is(.levels, .track) > button {
    padding-inline: 6px;
    font-size: 14px;
  }
  .levels > [aria-expanded="true"] {
    background: var(--press);
    color: var(--ink);
  }
  vsr-timeline {
    flex: 1;
    min-width: 0;
  }
  vsr-groups {
    max-width: 45%;
  }
  .lanes {
    display: block;
  }
  .lanes vsr-groups {
    max-width: none;
  }
  .level {
    position: relative;
    isolation: isolate;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    height: max(240px, 36dvh);
    border-top: 1px solid var(--rule);
  }
  .level.executor {
    height: max(380px, 42dvh);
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
    }
    .picture {
      flex-direction: row;
    }
    .logs {
      /* Wide enough for the notes beside its rows. */
      flex: 0 0 clamp(56%, 790px, 64%);
      align-self: center;
      height: min(100% - 12px, ${logsHeight} + 90px);
      margin: 8px 16px 4px 0;
      contain: size;
    }
  }
  @media ${upright}, ${short} {
    :host {
      --control-height: 32px;
    }
    .status {
      flex-direction: column;
      padding: 0 10px;
    }
    .logs {
      margin-inline: 6px;
    }
    .logs:only-child {
      flex: 1 1 0;
      margin-top: 4px;
    }
    .with-table:not(.with-card) {
      --table-height: ${logsHeight};
    }
    vsr-transport {
      padding: 2px 10px 4px;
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
      --scene-height: 340px;
      grid-template: "picture" var(--picture-row) "time" auto / minmax(0, 1fr);
    }
    .with-card {
      grid-template: "picture" var(--picture-row) "card" minmax(230px, 1.6fr) "time" auto / minmax(0, 1fr);
      --scene-height: 130px;
    }
    .with-card:not(.timeline-only) :is(.levels, [slot="title"]),
    .with-card vsr-tool-prompt,
    .timeline-only [slot="title"] {
      display: none;
    }
    .track {
      flex-wrap: wrap;
    }
    vsr-timeline {
      flex-basis: 100%;
    }
    vsr-groups {
      flex: 1 1 0;
      min-width: 0;
      max-width: none;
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
    .screen > .scene {
      grid-column-end: -1;
    }
    .with-card {
      grid-template: "picture card" var(--picture-row) "time time" auto / minmax(0, 1fr) 350px;
    }
    .with-card > .scene {
      grid-area: picture;
    }
  }
  .screen.timeline-only {
    grid-template: "time card" minmax(300px, 1fr) / minmax(0, 1fr) auto;
    background: var(--paper);
    .time {
      display: flex;
      flex-direction: column;
      border: 0;
    }
    .level {
      flex: 1 0 0;
      min-height: 0;
    }
    @media ${short} {
      vsr-details {
        width: 300px;
      }
    }
    @media ${upright} {
      grid-template: "time" minmax(360px, 1fr) / minmax(0, 1fr);
      &.with-card {
        grid-template: "time" minmax(360px, 3fr) "card" minmax(200px, 2fr) / minmax(0, 1fr);
      }
    }
  }
`;
