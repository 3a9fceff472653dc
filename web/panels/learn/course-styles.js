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
    grid-template-columns: repeat(auto-fill, minmax(min(310px, 100%), 1fr));
    gap: clamp(10px, 2.1dvh, 19px);
  }
  section {
    display: flex;
    flex-direction: column;
    padding: clamp(12px, 2dvh, 18px) 23px 4px;
    border: 1px solid var(--rule);
    border-radius: 14px;
    background: var(--sheet);
  }
  h3 {
    margin: 0;
    font-size: 22px;
  }
  ol {
    flex: 1;
    margin: 8px 0 4px;
    padding: 0 0 8px;
    border-bottom: 1px solid var(--rule);
    list-style: none;
  }
  section button {
    display: flex;
    gap: 10px;
    align-items: center;
    width: calc(100% + 18px);
    min-height: clamp(32px, 4.3dvh, 38px);
    margin-inline: -9px;
    padding: 1px 8px;
    text-align: left;
    white-space: normal;
  }
  li button.quiet {
    color: var(--ink);
    font-size: 18px;
    line-height: 1.2;
  }
  .mark {
    flex: none;
    display: grid;
    place-items: center;
    width: 28px;
    height: 28px;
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
  .challenge b {
    margin-left: auto;
    color: var(--quorum);
    font-weight: 600;
    white-space: nowrap;
  }
  @media (pointer: coarse) {
    section button {
      min-height: 42px;
    }
  }
  @media (width < 720px) {
    .top {
      grid-template-columns: minmax(0, 1fr);
    }
    .continue {
      align-items: start;
      min-width: 0;
      max-width: none;
    }
  }
`;
