/** The page grid while the story editor is open, and the places of the buttons that open it. */

import { css } from "lit";
import { short, upright, wide } from "./sizes.js";

export const editingStyles = css`
  vsr-authoring {
    padding: 4px 10px;
    background: var(--paper);
  }
  .editor {
    grid-area: side;
    min-width: 0;
    min-height: 0;
    border-left: 1px solid var(--rule);
    background: var(--paper);
  }
  .editor > button {
    margin: 0 20px;
  }
  vsr-editor ~ button,
  .editing:not(.panel-open) aside,
  .editing.panel-open .editor {
    display: none;
  }
  .editing vsr-card {
    width: auto;
    border: 0;
    border-block: 1px solid var(--rule);
  }
  .editing .work .scene {
    flex: 1 0 0;
    min-height: 240px;
  }
  @media ${wide} {
    aside {
      display: flex;
      flex-direction: column;
    }
    vsr-side {
      min-height: 0;
    }
    vsr-authoring {
      border-bottom: 1px solid var(--rule);
    }
    main.editing {
      grid-template-columns: minmax(0, 1fr) clamp(350px, 38vw, 640px);
    }
  }
  @media ${upright}, ${short} {
    .editing:not(.panel-open) > :is(.views, .time),
    .editing .toolbar {
      display: none;
    }
    .editing .work .scene {
      min-height: max(150px, 100% - 135px);
    }
  }
  @media ${upright} {
    main.editing:not(.panel-open) {
      grid-template: "work" minmax(0, 9fr) "side" minmax(0, 11fr) / minmax(0, 1fr);
    }
    .editor {
      border-top: 1px solid var(--edge);
      border-left: 0;
    }
  }
  @media ${short} {
    main.editing:not(.panel-open) {
      grid-template: "work side" minmax(0, 1fr) / minmax(0, 9fr) minmax(0, 11fr);
    }
  }
`;
