/** During Watch, the step's sentences take the place of free play's headline. */

import { css, html, nothing } from "lit";
import { stepLabel } from "../../pure/what-happened/table.js";
import { short, upright } from "../controls/sizes.js";

export const watchCaptionStyles = css`
  .caption {
    grid-area: head / head / line / pictures;
    z-index: 3;
    padding: 6px var(--inset) 0;
    overflow: hidden auto;
    background: var(--stage);
    contain: size;
    font: 600 19px/1.15 var(--serif);
    &.long {
      font-size: 16px;
    }
    & small {
      display: block;
      color: var(--soft);
      font: 400 13px/1.25 var(--sans);
    }
  }
  .waited {
    display: none;
  }
  .screen.watching > :is(vsr-headline, vsr-narration, .pictures, vsr-sheet) {
    visibility: hidden;
  }
  @media ${upright}, ${short} {
    .caption {
      font: 600 16px/1.15 var(--sans);
      &.long {
        font-size: 14px;
      }
    }
    .screen.watching > vsr-details {
      visibility: hidden;
    }
  }
  @media ${upright} {
    /* Its text grows over the top of the picture rather than moving it. */
    .caption {
      grid-area: head / 1 / goals / -1;
      overflow: visible;
      & > span {
        display: block;
        background: var(--stage);
      }
      & small span {
        display: none;
      }
    }
    .waited {
      grid-area: line;
      display: block;
      margin-inline: var(--inset);
      overflow: hidden;
      contain: size;
      color: var(--soft);
      font-size: 13px;
      line-height: 1.25;
    }
  }
  @media ${short} {
    .caption {
      grid-area: 1 / -2 / tools-start / -1;
    }
    .screen.watching > .status {
      visibility: hidden;
    }
  }
`;

/** From so many characters on, the type is smaller. */
const LONG = 140;

/** @param {Readonly<import("../panel.js").State>} state */
export function watchCaption({ whatHappened: { watch } }) {
  if (!watch) return nothing;
  const { text, waits } = watch.steps[watch.index];
  const label = stepLabel(watch.steps, watch.index);
  const waited = waits.join(" ");
  // A phone has room for the waits only under the picture.
  return html`<p class="caption ${text.length >= LONG ? "long" : ""}">
      <small class="num">${label}. <span>${waited}</span></small><span>${text}</span>
    </p>
    <p class="waited">${waited}</p>`;
}
