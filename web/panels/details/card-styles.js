/** The look of a card and its shared parts. `details.js` sets the `--card-*` sizes for the room that it has. */

import { css, unsafeCSS } from "lit";
import { FAULT } from "../../pure/stage/palette.js";

export const cardStyles = css`
  :host {
    display: flex;
    flex-direction: column;
    min-height: 0;
    font-size: 15px;
    line-height: 1.35;
  }
  .card {
    flex: auto;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  .card > header {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    gap: 0 10px;
    align-items: baseline;
    padding: var(--card-gap) 40px 4px var(--card-inset);
  }
  .card > header h2 {
    margin: 0;
    font-size: var(--card-title);
    overflow-wrap: anywhere;
  }
  .subtitle {
    color: var(--soft);
    font-size: 14px;
  }
  .close {
    position: absolute;
    top: calc(var(--card-gap) - 4px);
    right: 6px;
    display: grid;
    place-items: center;
    width: 32px;
    padding: 0;
  }
  .close svg {
    width: 14px;
    stroke: currentColor;
    stroke-width: 1.6;
  }
  .content {
    position: relative;
    flex: auto;
    display: flex;
    flex-direction: column;
    gap: var(--card-gap);
    min-height: 0;
    padding: 2px var(--card-inset) var(--card-gap);
    overflow: hidden auto;
    overflow-wrap: anywhere;
    outline-offset: -2px;
    scrollbar-width: thin;
  }
  .content > * {
    flex: none;
  }
  .headline {
    font-size: 1.1em;
    font-weight: 600;
  }
  h3 {
    margin: 0 0 2px;
    color: var(--soft);
    font: 400 14px var(--sans);
  }
  a {
    color: inherit;
  }
  .timer {
    display: flex;
    gap: 10px;
    align-items: center;
    margin-top: 4px;
    color: var(--soft);
    font-size: 13px;
  }
  progress {
    flex: none;
    width: 36%;
    height: 6px;
    overflow: hidden;
    appearance: none;
    border: 0;
    border-radius: 3px;
    background: var(--rule);
  }
  progress::-webkit-progress-bar {
    background: var(--rule);
  }
  progress::-webkit-progress-value {
    background: var(--soft);
  }
  progress::-moz-progress-bar {
    background: var(--soft);
  }
  .faults, .moments {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .faults {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
  }
  .faults li {
    display: flex;
    gap: 7px;
    align-items: center;
    padding: 2px 11px;
    border-radius: 14px;
    background: ${unsafeCSS(FAULT.fill)};
    color: ${unsafeCSS(FAULT.ink)};
    font-size: 13.5px;
    font-weight: 600;
  }
  .faults button {
    min-height: 24px;
    margin-right: -9px;
    padding: 0 9px;
    border: 0;
    border-radius: 12px;
    background: #fff6d6;
    font-weight: 400;
    outline-color: currentColor;
    outline-offset: -1px;
  }
  .fields {
    grid-template-columns: fit-content(50%) minmax(0, 1fr);
    gap: 5px 20px;
    padding: 10px 12px;
    border-radius: 8px;
    background: var(--stage);
    font-size: 14px;
  }
  .fields dd {
    font-weight: 600;
    text-align: left;
  }
  .moments > li {
    --dot: var(--ink);
    position: relative;
  }
  .moments > li::before, .moments > li::after {
    content: "";
    position: absolute;
    pointer-events: none;
  }
  .moments > li:not(:last-child)::before {
    inset: 14px auto -14px 62px;
    border-left: 2px solid var(--rule);
  }
  .moments > li::after {
    top: 9px;
    left: 58px;
    width: 10px;
    height: 10px;
    border: 1.5px solid var(--dot);
    border-radius: 50%;
    background: var(--dot);
  }
  .moments > .fault::after {
    background: ${unsafeCSS(FAULT.fill)};
  }
  .moments > .bad {
    --dot: var(--bad);
    color: var(--bad);
  }
  .moments > .ahead:not(.bad) {
    color: var(--soft);
  }
  .moments > .ahead::after {
    background: var(--sheet);
  }
  .moments > li > button {
    display: grid;
    grid-template-columns: 52px minmax(0, 1fr);
    gap: 24px;
    align-items: baseline;
    width: 100%;
    min-height: 28px;
    padding: 4px 0;
    border: 0;
    background: none;
    font-size: 14.5px;
    text-align: left;
    white-space: normal;
    outline-offset: -2px;
  }
  .moments > li > button:is(:hover, [aria-current]) {
    background: var(--wash);
  }
  .jump::after {
    content: "Jump";
    float: right;
    margin: 2px 2px 0 6px;
    color: var(--soft);
    font-size: 12px;
    text-decoration: underline;
  }
  .when {
    justify-self: end;
    color: var(--soft);
    font-size: 13px;
    white-space: nowrap;
  }
  .moments .note {
    padding: 0 0 4px 76px;
    color: var(--soft);
    font-size: 13px;
  }
  .disclosures {
    display: flex;
    flex-wrap: wrap;
    margin: -4px -5px;
  }
  /* Closed, they stay above the actions, however the contents grow. */
  @container card (height >= 280px) {
    .content {
      scroll-padding-bottom: 32px;
    }
    .disclosures:last-child {
      position: sticky;
      bottom: calc(-1 * var(--card-gap));
      margin: auto calc(-1 * var(--card-inset)) calc(-1 * var(--card-gap)) -5px;
      padding-block: 2px;
      background: var(--sheet);
    }
  }
  .disclosures button {
    min-height: 26px;
    padding: 0 5px;
    border: 0;
    font-size: 13.5px;
  }
  .disclosures button::before {
    content: "";
    display: inline-block;
    width: 6px;
    height: 8px;
    margin-right: 4px;
    background: currentColor;
    clip-path: polygon(0 0, 100% 50%, 0 100%);
  }
  .disclosures button[aria-expanded="true"] {
    color: var(--ink);
  }
  .disclosures [aria-expanded="true"]::before {
    rotate: 90deg;
  }
  .disclosed {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    align-content: start;
    /* Leaves room to scroll its button to the top, even before its content has loaded. */
    min-height: var(--disclosed-height);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    padding: var(--card-gap) var(--card-inset);
    border-top: 1px solid var(--rule);
  }
  .actions button {
    min-height: var(--card-button);
    padding: 0 10px;
    border-color: var(--edge);
    font-weight: 600;
    touch-action: manipulation;
  }
  /* Equal widths keep each button in place when a label changes. */
  .actions.even button {
    flex: 1 1 0;
    min-width: 0;
    max-width: calc((100% - 18px) / 4);
    padding: 0 2px;
    font-size: 14px;
    line-height: 1;
    white-space: normal;
  }
  .actions .more {
    margin-left: auto;
  }
  .actions .more[aria-expanded="true"] {
    background: var(--press);
  }
  .choices {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: 6px;
  }
  .choices button {
    min-height: var(--card-button);
    padding-inline: 4px;
    white-space: normal;
  }
  .subjects button {
    position: relative;
    display: flex;
    gap: 10px;
    width: 100%;
    padding: 4px 6px;
    border-color: transparent;
    font-size: 14px;
    text-align: left;
    overflow-wrap: normal;
    white-space: normal;
  }
  .subjects p {
    margin: 0;
    padding: 4px 7px;
  }
  .subjects .what {
    flex: auto;
  }
  .subjects .lit {
    border-color: var(--ink);
    background: var(--press);
  }
  button[aria-disabled="true"] {
    opacity: 0.45;
    cursor: default;
  }
`;
