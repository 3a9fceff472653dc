/** The styles of the course's heading and units. */

import { css } from "lit";

export const courseStyles = css`
  .top {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 14px 24px;
    margin-bottom: clamp(10px, 2.6dvh, 24px);
  }
  h2 {
    margin-bottom: 4px;
    font-size: clamp(24px, 2.7vw, 38px);
  }
  p, a, .continue {
    color: var(--soft);
  }
  a {
    text-decoration-color: var(--edge);
    text-underline-offset: 3px;
  }
  .lead {
    text-wrap: pretty;
    margin-bottom: 4px;
    font-size: clamp(16px, 1.4vw, 20px);
  }
  .continue {
    display: flex;
    flex-direction: column;
    align-items: end;
    min-width: 300px;
    max-width: 400px;
  }
  .continue > .link {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .main {
    width: 100%;
    min-height: 50px;
    margin-block: 4px 6px;
    padding-inline: 20px;
    font-size: 18px;
    font-weight: 600;
    white-space: normal;
  }
  .progress {
    display: flex;
    flex-wrap: wrap;
    gap: 0 14px;
    align-items: baseline;
  }
  [role="alert"], input[type="text"] {
    width: 100%;
    margin-bottom: 16px;
    padding: 8px 14px;
    border: 1px solid var(--ink);
    border-radius: 8px;
    background: var(--sheet);
    color: var(--ink);
  }
  .units {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: clamp(10px, 2.1dvh, 19px);
  }
  section {
    display: flex;
    flex-direction: column;
    padding: clamp(12px, 2dvh, 18px) 20px 12px;
    border: 1px solid var(--rule);
    border-radius: 14px;
    background: var(--sheet);
  }
  h3 {
    margin: 0;
    font-size: 22px;
  }
  ol {
    margin: 10px 0 0;
    padding: 0;
    list-style: none;
  }
  li {
    min-height: clamp(36px, 6dvh, 54px);
  }
  .recap {
    margin: -4px 0 4px 38px;
    font-size: 14px;
    line-height: 1.3;
    overflow-wrap: anywhere;
  }
  code {
    font-size: 13px;
  }
  li button {
    display: flex;
    gap: 10px;
    align-items: center;
    width: calc(100% + 18px);
    min-height: 32px;
    margin-inline: -9px;
    /* A title of two lines stays clear of the recap, which reaches into this padding. */
    padding: 4px 8px;
    text-align: left;
    white-space: normal;
  }
  li button.quiet {
    color: var(--ink);
    font-size: 17px;
    line-height: 1.2;
  }
  .mark {
    flex: none;
    display: grid;
    place-items: center;
    width: 28px;
    height: 28px;
    margin-block: -3px;
    border: 2px solid var(--rule);
    border-radius: 50%;
    font-size: 14px;
    font-weight: 600;
  }
  [aria-current] {
    font-weight: 600;
    .mark {
      border-color: var(--ink);
    }
  }
  .done {
    border-color: var(--quorum);
    background: var(--quorum);
    color: var(--on);
  }
  svg {
    width: 12px;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.8;
  }
  .half {
    grid-column: span 2;
    gap: 4px;
  }
  .ending > p, .finale button, .ending :is(a, .link) {
    color: var(--ink);
    font-size: 16px;
  }
  .ending {
    border-color: var(--quorum);
  }
  .finale .progress {
    margin-top: auto;
    padding-top: 2px;
  }
  h3 small {
    margin-left: 8px;
    color: var(--soft);
    font: 400 14px var(--sans);
  }
  .extras {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    margin-inline: -7px;
    color: var(--soft);
  }
  .extras > span {
    padding-inline: 7px 2px;
  }
  .extras button.quiet {
    min-height: 28px;
    padding: 0 6px;
    color: var(--ink);
    text-decoration: underline;
    text-decoration-color: var(--rule);
    text-underline-offset: 3px;
  }
  b {
    display: inline-block;
    color: var(--quorum);
    font-weight: 600;
    white-space: nowrap;
  }
  @media (pointer: coarse) {
    section button, li button, .extras button.quiet {
      min-height: 42px;
    }
    li button {
      padding-block: 8px;
    }
    .mark {
      margin-block: -7px;
    }
    .recap {
      margin-top: -8px;
      pointer-events: none;
    }
  }
  @media (width < 1080px) {
    .units {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
    .half {
      grid-column: auto;
    }
    li {
      min-height: 40px;
    }
  }
  @media (width < 720px) {
    .top, .units {
      grid-template-columns: minmax(0, 1fr);
    }
    .continue {
      align-items: start;
      min-width: 0;
      max-width: none;
    }
  }
`;
