/** The layout of the finale's code review, on top of the editor's. */

import { css } from "lit";

export const reviewStyles = css`
  .task {
    margin-bottom: 8px;
    line-height: 1.3;
  }
  .choices,
  .meanings {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .choices {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 200px), 1fr));
    gap: 8px;
    & > li {
      display: flex;
      flex-direction: column;
      gap: 4px;
      padding: clamp(6px, 1.6cqh, 14px);
      border-radius: 10px;
      background: var(--wash);
      line-height: 1.25;
    }
    & button {
      align-self: start;
      min-height: clamp(30px, 5cqh, 40px);
      border-color: var(--ink);
      font-weight: 600;
    }
  }
  .choices.folded {
    grid-template-columns: minmax(0, 1fr);
    & > li {
      flex-flow: wrap;
      gap: 4px 12px;
      align-items: center;
      padding-block: 6px;
    }
    & :is(p, .proposed, details[open]) {
      width: 100%;
    }
    & summary {
      font-size: 13.5px;
      line-height: 24px;
      cursor: pointer;
    }
  }
  .proposed {
    font-size: clamp(13px, 3cqh, 15px);
    font-weight: 600;
  }
  .meanings {
    font-size: 13.5px;
    & code {
      color: var(--ink);
    }
  }
  .blame {
    padding: 4px 8px;
    border-left: 4px solid var(--ink);
    background: var(--wash);
    font-weight: 600;
    &.right {
      border-color: var(--quorum);
    }
  }
  .review-links {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
    margin-top: 10px;
    & button {
      font-size: 14px;
    }
    & input {
      flex: 100%;
    }
  }
  /* Until there is a result, the three rules have the whole width. */
  section .cards:has(.choices):has(.empty) {
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    & .result {
      display: none;
    }
  }
`;
