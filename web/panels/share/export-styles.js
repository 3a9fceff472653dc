/** Styles shared by the Share dialog's embed and image tabs: options above, and the result below. */

import { css } from "lit";

export const exportStyles = css`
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
`;
