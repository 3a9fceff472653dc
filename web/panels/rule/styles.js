/** The layout of “Write a rule”: two cards side by side, or in a narrow box, one above the other. */

import { css } from "lit";
import { scrollCue, scrollCueFrames } from "../what-happened/scroll-cue.js";

const frame = css`
  :host {
    container-type: size;
    min-width: 0;
  }
  section {
    --gap: clamp(8px, min(2.4cqw, 3cqh), 32px);
    --inset: clamp(8px, min(2.6cqw, 2.4cqh), 24px);
    position: relative;
    display: flex;
    flex-direction: column;
    height: 100cqh;
    background: var(--stage);
  }
  header {
    padding: clamp(4px, 4cqh - 14px, 24px) var(--gap);
    text-align: center;
  }
  h2 {
    margin: 0;
    font-size: clamp(18px, min(4.5cqh, 5cqw), 38px);
  }
  header p {
    font-size: clamp(15px, 2.3cqh, 19px);
  }
  h3 {
    margin: 0;
    font-size: clamp(16px, 2.7cqh, 22px);
  }
  code {
    font-family: var(--mono);
    font-size: 0.9em;
    font-variant-ligatures: none;
  }
  a {
    color: inherit;
    white-space: nowrap;
  }
  .cards {
    position: relative;
    flex: 1;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 5fr) minmax(0, 6fr);
    gap: var(--gap);
    min-height: 0;
    padding: 0 max(var(--gap), 50% - 700px) calc(var(--gap) * 0.7);
  }
  .card {
    padding: var(--inset);
    border: 1px solid var(--rule);
    border-radius: 14px;
    background: var(--sheet);
    overflow-wrap: anywhere;
  }
  .editor,
  .body {
    position: relative;
    overflow: hidden auto;
  }
  .top {
    display: flex;
    gap: 8px;
    align-items: center;
    justify-content: space-between;
    margin-bottom: 4px;
  }
  footer {
    position: relative;
    display: flex;
    gap: 0 8px;
    align-items: end;
    padding: clamp(4px, 1.3cqh, 14px) var(--gap);
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  footer p {
    flex: 1;
    align-self: center;
    line-height: 1.2;
  }
  :is(footer, .actions) button {
    min-width: 96px;
    min-height: clamp(30px, 6cqh, 44px);
    border-color: var(--edge);
    font-weight: 600;
  }
  footer :is(.check, .edit) {
    flex: 0 0 clamp(140px, 18cqw, 230px);
  }
  footer button.edit {
    min-width: max-content;
  }
  progress {
    position: absolute;
    inset: -2px 0 auto;
    width: 100%;
    height: 4px;
    border: 0;
    appearance: none;
    background: var(--rule);
  }
  progress::-webkit-progress-bar {
    background: none;
  }
  progress::-webkit-progress-value {
    background: var(--accent);
  }
  progress::-moz-progress-bar {
    background: var(--accent);
  }
`;

const stages = css`
  .stages {
    display: grid;
    gap: clamp(4px, 1cqh, 10px) 10px;
    margin: var(--inset) 0 0;
    padding: var(--inset) 0 0;
    border-top: 1px solid var(--rule);
    line-height: 18px;
  }
  .stages li {
    display: flex;
    gap: 8px;
  }
  .stages svg {
    flex: none;
    width: 18px;
    height: 18px;
    fill: none;
    stroke: var(--edge);
  }
  .stages path {
    fill: none;
    stroke: var(--on);
    stroke-width: 1.7;
  }
  .running :is(svg, path) {
    stroke: var(--ink);
  }
  .passed svg {
    fill: var(--quorum);
    stroke: var(--quorum);
  }
  .failed svg {
    fill: var(--bad);
    stroke: var(--bad);
  }
  .failed,
  .harm {
    color: var(--bad);
    font-weight: 600;
  }
  .seeds {
    display: block;
    max-height: max(56px, 100cqh - 570px);
    margin: 8px 0 0;
  }
`;

const result = css`
  .result,
  .body {
    display: flex;
    flex-direction: column;
  }
  .result.empty {
    justify-content: center;
    background: none;
    text-align: center;
  }
  .body {
    flex: 1;
    gap: clamp(3px, 0.9cqh, 8px);
    line-height: 1.3;
  }
  /* The steps' highlight reaches into this padding. */
  .body:has(vsr-failure) {
    margin: calc(var(--inset) * -0.4) -6px 0;
    padding-inline: 6px;
  }
  vsr-failure[watching] {
    flex: 1;
  }
  /* How long each timeout took is no clue to a lost write. The replay still says it. */
  .lost-write::part(wait),
  vsr-failure[watching] ~ *,
  .verdict {
    display: none;
  }
  .unseen + .cards .verdict {
    display: inline;
  }
  .source {
    font-size: 13px;
    & :is(a, button) {
      margin-right: 6px;
    }
    & button.link {
      padding: 0;
    }
  }
  .decision {
    display: grid;
    gap: 3px;
    margin-inline: -6px;
    padding: 6px 8px;
    border: 1px solid var(--edge);
    border-radius: 10px;
    background: var(--sheet);
    font-size: 14px;
    container: decision / inline-size;
  }
  .situation {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 16px;
    align-items: baseline;
  }
  .quoted {
    margin-left: auto;
    padding-right: 8px;
  }
  .quoted code {
    margin-right: 4px;
    color: var(--ink);
  }
  .rows {
    display: grid;
    gap: 2px;
    margin: 0;
    padding: 0;
  }
  .rows li {
    display: grid;
    grid-template: "name tiles gives" "name reads reads" / 24px minmax(0, 1fr) auto;
    gap: 0 8px;
    align-items: center;
    padding: 0 6px;
    border: 2px solid transparent;
    border-radius: 10px;
    background: var(--wash);
  }
  .rows li:not(:has(vsr-picture)) {
    grid-template-areas: "name reads gives";
  }
  .rows .chosen {
    border-color: var(--ink);
  }
  .rows li > b {
    grid-area: name;
    font-size: 17px;
  }
  vsr-picture {
    grid-area: tiles;
  }
  .reads {
    grid-area: reads;
    display: flex;
    flex-wrap: wrap;
    gap: 0 14px;
    padding: 2px 3px;
    color: var(--soft);
    font-size: 14px;
  }
  .used {
    color: var(--ink);
    font-weight: 600;
  }
  .gives {
    grid-area: gives;
    display: grid;
    justify-items: end;
    min-width: 52px;
  }
  .gives code {
    font-size: 15px;
  }
  .accepted,
  .harm {
    font-size: clamp(15px, min(2.6cqh, 2cqw), 20px);
  }
  .gives b {
    font-size: 13px;
  }
  .conclusion {
    font-size: clamp(15px, min(2.2cqh, 2cqw), 17px);
  }
  .accepted {
    margin-block: 1cqh;
    padding: 10px 14px;
    border: 2px solid var(--quorum);
    border-radius: 9px;
  }
  .actions {
    display: flex;
    gap: 8px;
    margin-top: 6px;
  }
  .actions button {
    flex: 1;
  }
  .back,
  .edit {
    display: none;
  }
  @container decision (width < 320px) {
    .rows li:has(vsr-picture) {
      grid-template: "name tiles" "gives reads" / auto minmax(0, 1fr);
      column-gap: 4px;
      padding-inline: 3px;
    }
    vsr-picture ~ .gives {
      justify-items: start;
      min-width: 0;
      max-width: 60px;
      & code {
        font-size: 13px;
      }
    }
  }
  @container decision (width >= 580px) {
    .rows:has(vsr-picture) {
      grid-template-columns: 36px minmax(168px, 1fr) max-content fit-content(26%);
    }
    .rows li:has(vsr-picture) {
      grid-column: 1 / -1;
      grid-template-areas: "name tiles reads gives";
      grid-template-rows: auto;
      grid-template-columns: subgrid;
      column-gap: 12px;
    }
    .rows vsr-picture + .reads {
      display: grid;
      grid-template-columns: auto auto;
      justify-content: start;
      gap: 0 10px;
      font-size: 13px;
    }
  }
  @container (width >= 1200px) {
    .cards {
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    }
  }
  /* With room for both, the steps scroll behind the decision. */
  @container (width >= 660px) and (height >= 480px) {
    .decision {
      position: sticky;
      bottom: 0;
      box-shadow: 0 -3px 4px var(--sheet);
    }
    .body {
      scroll-padding-bottom: 50%;
    }
    .decision::before {
      position: absolute;
      top: -13px;
      left: 50%;
      translate: -50%;
      ${scrollCue}
    }
  }
  ${scrollCueFrames}
`;

const small = css`
  @container (height < 740px) {
    .stages {
      display: block;
      columns: 230px;
    }
    .stages li {
      padding-bottom: 6px;
      break-inside: avoid;
    }
  }
  @container (width < 660px) or (height < 480px) {
    header p {
      display: none;
    }
  }
  /* While a failure covers the editor, another check would only repeat it. */
  @container (width < 1000px) or (height < 480px) {
    .reading .edit {
      display: block;
    }
    .reading .check {
      display: none;
    }
  }
  /* Here half of the box is too little for a new failure, so it covers the editor and the headline. */
  @container (width >= 660px) and ((width < 1000px) or (height < 480px)) {
    .cards:has(.empty) {
      grid-template-columns: minmax(0, 2fr) minmax(0, 1fr);
    }
    /* Beside the editor, the values come first. */
    section:not(.reading) .decision {
      position: static;
      order: -1;
      &::before {
        display: none;
      }
    }
    .reading {
      & header {
        position: absolute;
        opacity: 0;
        pointer-events: none;
      }
      & .cards {
        grid-template-columns: minmax(0, 1fr);
        padding: 6px;
      }
      & .editor,
      & .case::part(setup),
      & .attack::part(setup) {
        display: none;
      }
      & .verdict {
        display: inline;
      }
    }
  }
  /* A short box has its headline beside the buttons, where an open hint takes its place. */
  @container (width >= 660px) and (height < 480px) {
    header {
      position: absolute;
      bottom: 4px;
      z-index: 1;
      pointer-events: none;
    }
    header:has(~ .hinting) {
      opacity: 0;
    }
    .cards {
      padding-top: 6px;
    }
    .reading .body:has(.decision):not(:has([watching])) {
      display: grid;
      grid-template-columns: minmax(0, 1fr) max(290px, 40%);
      column-gap: 16px;
      align-items: start;
      & .decision {
        position: sticky;
        top: 0;
        grid-area: 1 / 2 / span 2;
        margin-left: 0;
        padding: 2px 4px;
        font-size: 13px;
      }
      & .reads {
        gap: 0 8px;
        padding-block: 0;
        font-size: 12.5px;
        line-height: 1.2;
      }
    }
  }
  @container (width < 660px) {
    header {
      padding: 8px 4px;
    }
    /* The longest headline fits on one line, so that a result moves no button. */
    h2 {
      font-size: min(20px, 4.8cqw);
    }
    .cards {
      grid-template: max-content max-content / minmax(0, 1fr);
      overflow: hidden auto;
    }
    .result:not(.empty) {
      min-height: calc(100cqh - 115px);
    }
    .unseen + .cards .result:not(.empty) {
      min-height: calc(100cqh - 66px);
    }
    .body {
      flex: auto;
    }
    .back {
      display: block;
    }
    footer {
      flex-wrap: wrap;
    }
    footer p {
      flex: 100%;
      translate: 0 -3px;
    }
    footer :is(.check, .edit) {
      flex: 1;
    }
  }
`;

export const writeRuleStyles = [frame, stages, result, small];
