/** Says that a list of steps goes on below the fold, since a scroll bar may be hidden. */

import { css } from "lit";

/** For a pseudo-element inside the box that scrolls. It is visible only while there is more to scroll to. */
export const scrollCue = css`
  content: "Scroll for more ↓" / "";
  padding: 0 10px;
  border-radius: 9px;
  background: var(--ink);
  color: var(--on);
  font-size: 12px;
  line-height: 18px;
  visibility: hidden;
  pointer-events: none;
  animation: more step-end;
  animation-timeline: scroll();
  animation-range: 0 calc(100% - 8px);
`;

export const scrollCueFrames = css`
  @keyframes more {
    from {
      visibility: visible;
    }
  }
`;
