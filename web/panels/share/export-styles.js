/** Styles shared by the Share dialog's embed, figure and image tabs. */

import { css } from "lit";

export const exportStyles = css`
  a {
    color: inherit;
  }
  .fields {
    display: flex;
    flex-wrap: wrap;
    gap: 8px 14px;
    align-items: end;
  }
  .fields > label:not(.check) {
    display: grid;
    gap: 3px;
    color: var(--soft);
    font-size: 14px;
  }
  .preview {
    display: block;
    width: 100%;
    border: 1px solid var(--rule);
    border-radius: 8px;
    margin: 10px 0;
  }
  .code {
    width: 100%;
    height: 4.8em;
    resize: vertical;
    margin: 8px 0 10px;
    font-family: var(--mono);
    font-size: 12.5px;
    word-break: break-all;
  }
  .copy {
    position: sticky;
    bottom: -20px;
    padding: 8px 0;
    background: var(--sheet);
  }
`;
