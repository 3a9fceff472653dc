/** The styles of a lesson's panel: compact by default, and a card on a wide screen. */

import { css } from "lit";
import { scrollCue, scrollCueFrames } from "../what-happened/scroll-cue.js";

export const attackStyles = css`
  :host {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    font-size: 14px;
    line-height: 1.25;
  }
  section {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    align-content: start;
    overflow: hidden auto;
    overflow-wrap: anywhere;
    outline-offset: -2px;
  }
  h3 {
    margin: 0;
  }
  code {
    display: inline-block;
    font-family: var(--mono);
    font-size: 0.92em;
    font-variant-ligatures: none;
  }
  .code {
    width: 100%;
    --tint: var(--wash);
  }
  .terms {
    width: 100%;
  }
  vsr-narrative {
    flex: none;
    width: 100%;
    padding-inline: 6px;
  }
  :host([telling]) section::after {
    position: sticky;
    bottom: 0;
    align-self: center;
    margin: -24px auto 0;
    ${scrollCue}
  }
  ${scrollCueFrames}
  .bug {
    --tint: var(--mark);
  }
  .goal {
    flex: 1 1 210px;
  }
  ol {
    display: grid;
    gap: 3px;
    margin: 0 0 3px;
    padding: 0;
  }
  li {
    display: flex;
    gap: 0.55em;
  }
  svg {
    flex: none;
    width: 1.25em;
    height: 1.25em;
    fill: none;
  }
  circle {
    stroke: var(--edge);
  }
  .met circle {
    fill: var(--quorum);
    stroke: var(--quorum);
  }
  .met path {
    stroke: var(--on);
    stroke-width: 1.7;
  }
  .status {
    min-height: 1lh;
    color: var(--soft);
  }
  strong,
  .next,
  .done {
    font-weight: 600;
  }
  .done {
    color: var(--ok);
  }
  .status strong {
    color: var(--bad);
  }
  .help,
  .choices {
    display: flex;
    gap: 5px;
    width: 100%;
  }
  .choices {
    flex-direction: column;
  }
  button {
    min-height: 36px;
    border-color: var(--edge);
    font-weight: 600;
    outline-offset: -2px;
  }
  .help button {
    flex: 1;
  }
  .choices button {
    min-height: 44px;
    padding-block: 0.4em;
    text-align: start;
    white-space: normal;
  }
  /* As high without its buttons, so that the cluster keeps its size. */
  :host([size="upright"]) .goal {
    min-height: 93px;
  }
  :host([size="upright"]) .help {
    flex-direction: column;
    width: 88px;
  }
  :host(:not([size="wide"])) {
    .code {
      padding: 5px 9px;
      border-radius: 7px;
      background: var(--tint);
    }
    .code > * {
      display: inline;
      font: inherit;
    }
    .code h3 {
      font-weight: 600;
    }
    .code h3::after {
      content: ":";
    }
    .goal h3 {
      margin-bottom: 3px;
      font: inherit;
      font-weight: 600;
    }
    .bug + .goal h3,
    .hint {
      display: none;
    }
  }
  :host([size="wide"]) {
    --gap: clamp(5px, 4cqh - 20px, 14px);
    font-size: clamp(15px, 2cqh, 17px);
    section {
      flex-flow: column;
      gap: var(--gap);
      padding: calc(var(--gap) + 8px) 20px;
      border: 1px solid var(--rule);
      border-radius: 14px;
      background: var(--sheet);
    }
    h3 {
      margin-bottom: calc(var(--gap) / 2);
      font-size: 1.25em;
    }
    .code code {
      display: block;
      margin-top: 6px;
      padding: calc(var(--gap) * 0.8) 14px;
      border-radius: 7px;
      background: var(--tint);
    }
    .goal {
      flex: 1 0 auto;
      padding-top: var(--gap);
      border-top: 1px solid var(--rule);
    }
    ol,
    .help,
    .choices {
      gap: var(--gap);
    }
    .status,
    .hint {
      margin-top: var(--gap);
    }
    .hint {
      padding-inline-start: 10px;
      border-inline-start: 3px solid var(--ink);
    }
    .help button {
      min-height: calc(var(--gap) + 30px);
    }
  }
  /* The steps need the height, since the last one shows the harm. */
  @container (height < 800px) {
    vsr-narrative::part(wait) {
      display: none;
    }
  }
  :host([size="wide"][telling]) {
    section {
      padding: 8px 12px 0;
    }
    .code {
      padding-inline: 6px;
    }
    .code > * {
      display: inline;
      font-size: 1em;
    }
    .code h3::after {
      content: ":";
    }
  }
`;
