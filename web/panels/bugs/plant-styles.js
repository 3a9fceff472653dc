/** The ladder and the footer of “Plant a bug”. Every part has a fixed height, so that results move nothing. */

import { css } from "lit";
import { figure } from "../panel.js";

export const plantStyles = css`
  :host {
    --footer: 54px;
  }
  section {
    min-height: calc(100% - var(--footer));
  }
  vsr-plant-comparison,
  vsr-plant-watch {
    padding: 12px var(--gutter);
    background: var(--paper);
  }
  vsr-plant-comparison {
    border-top: 1px solid var(--rule);
  }
  vsr-plant-watch {
    min-height: calc(100% - var(--footer));
    padding-block: 8px;
    background: var(--sheet);
  }
  vsr-plant-comparison,
  vsr-plant-watch,
  footer {
    --gutter: 24px;
    @container (width < 660px) {
      --gutter: 12px;
    }
  }
  vsr-selected-run:last-child {
    padding-bottom: 0;
  }
  .ladder {
    position: relative;
  }
  [inert] {
    visibility: hidden;
  }
  vsr-rule-picker {
    position: absolute;
    inset: 0;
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
    min-height: clamp(26px, 7cqh - 26px, 44px);
    padding: 0 14px;
    border-radius: 10px;
  }
  .ladder [aria-pressed="true"] {
    border-color: var(--ink);
    box-shadow: inset 0 0 0 1px var(--ink);
  }
  .ladder .diff {
    min-height: 116px;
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
  }
  .mono {
    white-space: nowrap;
  }
  del {
    color: var(--soft);
  }
  ins small {
    float: right;
    font: 600 12px/15px var(--sans);
  }
  ins:has(.write) {
    position: relative;
    container-type: inline-size;
  }
  ins:has(.write) small {
    margin-right: 78px;
    @container (width < 320px) {
      display: none;
    }
  }
  .ladder button.write {
    position: absolute;
    inset: 0 0 auto auto;
    width: 82px;
    min-height: 24px;
    padding: 0;
    justify-content: center;
    border-color: var(--ink);
    border-radius: 5px;
    font: 600 13px var(--sans);
  }
  .planted {
    background: var(--mark);
  }
  a {
    color: inherit;
  }
  footer {
    display: flex;
    justify-content: end;
    gap: 8px;
    align-items: center;
    min-height: var(--footer);
    padding: 0 var(--gutter);
    background: var(--paper);
  }
  footer.started {
    position: sticky;
    bottom: 0;
  }
  footer a,
  footer .link {
    margin-right: auto;
  }
  footer button:not(.link) {
    flex: 0 1 230px;
    min-height: 42px;
    font-weight: 600;
  }
  footer [aria-disabled="true"] {
    cursor: default;
    opacity: 0.35;
  }
  @container (width >= 1200px) {
    .ladder .diff {
      min-height: 102px;
    }
  }
  @container (width >= 1200px) and (height < 790px) {
    .work:not(.alone) {
      grid-template-columns: 540px minmax(0, 1fr);
    }
    .rungs {
      grid-template-columns: 1fr 1fr;
    }
    .ladder button {
      min-height: 36px;
    }
    section,
    vsr-plant-watch,
    footer {
      --footer: 48px;
    }
  }
  @container (width < 660px) {
    h2 {
      min-height: 2.5em;
    }
    .work {
      gap: 0;
    }
    .ladder button {
      min-height: 32px;
    }
    footer {
      gap: 6px;
      border-top: 1px solid var(--rule);
      font-size: 14px;
    }
    footer .link {
      display: none;
    }
    footer a {
      flex: 0 1 20%;
      line-height: 1.1;
    }
    footer button:not(.link) {
      flex: 1 1 0;
      padding-inline: 4px;
      line-height: 1.1;
      white-space: normal;
    }
  }
  @media ${figure} {
    :host {
      background: var(--stage);
    }
    h2 {
      min-height: 1.25em;
      font-size: 17px;
    }
    header p {
      font-size: 14px;
    }
  }
`;
