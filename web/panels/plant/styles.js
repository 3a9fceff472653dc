/** The layout of the search screen. Every part has a fixed height, so that results move nothing. */

import { css } from "lit";
import { figure } from "../panel.js";

export const plantStyles = css`
  :host {
    container-type: size;
    overflow: hidden auto;
    scroll-padding-bottom: 70px;
    background: var(--stage);
  }
  section {
    --gutter: 24px;
    display: grid;
    grid-template: auto minmax(min-content, 1fr) auto auto / minmax(0, 1fr);
    min-height: 100%;
  }
  header {
    padding: clamp(8px, 2.4cqh, 26px) var(--gutter) clamp(6px, 1.8cqh, 20px);
    text-align: center;
  }
  h2 {
    margin: 0 0 0.15em;
    font-size: clamp(22px, min(4.3cqh, 2.7cqw), 38px);
  }
  header p {
    font-size: clamp(15px, 2.1cqh, 19px);
  }
  .search {
    display: grid;
    grid-template-columns: minmax(330px, 30%) minmax(0, 1fr);
    gap: 12px 2.5cqw;
    padding: 0 var(--gutter) 12px;
  }
  .ladder,
  .ladder > div {
    display: grid;
    gap: 4px;
    align-content: start;
  }
  .ladder button {
    display: flex;
    align-items: center;
    justify-content: space-between;
    min-height: clamp(26px, 7cqh - 20px, 44px);
    padding: 0 14px;
    border-radius: 10px;
  }
  .ladder [aria-pressed="true"] {
    border-color: var(--ink);
    box-shadow: inset 0 0 0 1px var(--ink);
  }
  .ladder .diff {
    height: 116px;
    gap: 3px;
    padding: 4px 2px 0;
    font-size: 14px;
    line-height: 1.25;
  }
  del,
  ins {
    padding: 4px 10px;
    border-radius: 5px;
    background: var(--wash);
    text-decoration: none;
    white-space: nowrap;
  }
  del {
    color: var(--soft);
  }
  ins small {
    float: right;
    font: 600 12px/15px var(--sans);
  }
  .planted {
    background: var(--mark);
  }
  a {
    color: inherit;
  }
  .field {
    position: relative;
    border-radius: 4px;
  }
  .field[role] {
    cursor: pointer;
  }
  .field svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
  }
  vsr-plant-runs {
    padding: 10px var(--gutter) 0;
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  footer {
    position: sticky;
    bottom: 0;
    display: flex;
    gap: 8px;
    align-items: center;
    min-height: 54px;
    padding: 0 var(--gutter);
    background: var(--paper);
  }
  footer > :first-child {
    margin-right: auto;
  }
  footer button:not(.quiet) {
    flex: 0 1 230px;
    min-height: 42px;
    font-weight: 600;
  }
  footer [aria-disabled="true"] {
    cursor: default;
    opacity: 0.35;
  }
  @container (width >= 1200px) and (height < 720px) {
    .search {
      grid-template-columns: 440px minmax(0, 1fr);
      padding-bottom: 2px;
    }
    .ladder .diff {
      height: 102px;
    }
    header {
      padding-block: 6px;
    }
    vsr-plant-runs {
      padding-top: 4px;
    }
    footer {
      min-height: 48px;
    }
  }
  @container (width < 660px) {
    section {
      --gutter: 12px;
    }
    header {
      text-align: start;
    }
    h2 {
      height: 2.5em;
      font-size: min(21px, 5.2cqw);
    }
    header p {
      height: 2.7em;
      font-size: 14px;
      line-height: 1.35;
    }
    .search {
      grid-template-columns: minmax(0, 1fr);
      gap: 0;
      align-content: start;
    }
    .ladder button {
      min-height: 32px;
    }
    .field {
      aspect-ratio: 5 / 2;
    }
    footer {
      flex-wrap: wrap;
      gap: 0 6px;
      padding-block: 2px 6px;
      border-top: 1px solid var(--rule);
      font-size: 14px;
    }
    footer > .quiet {
      flex: 1 0 100%;
      order: 1;
    }
    footer button:not(.quiet) {
      flex: 1 1 0;
      margin-top: 4px;
      padding-inline: 4px;
      line-height: 1.1;
      white-space: normal;
    }
  }
  @media ${figure} {
    h2 {
      height: auto;
      min-height: 1.25em;
      font-size: 17px;
    }
    header p {
      font-size: 14px;
    }
    footer {
      justify-content: end;
    }
    footer > button:first-child {
      margin-right: 0;
    }
    .figure .search {
      grid-template-columns: minmax(0, 1fr);
      align-content: stretch;
    }
    .figure .field {
      aspect-ratio: auto;
      min-height: 100px;
    }
  }
`;
