/** The guided screen's grid at each size. The card has no box of its own: its head, words and buttons are items of this grid. */

import { css } from "lit";
import { logsHeight } from "../layout/sizes.js";

export const guidedStyles = css`
  .guided-screen {
    --title-size: clamp(24px, 4.2dvh, 38px);
    --text-size: clamp(16px, 2.15dvh, 19px);
    --words-height: 38dvh;
    --card-background: none;
    position: relative;
    display: grid;
    grid-template:
      "head head head" auto
      "words words words" auto
      "picture picture picture" minmax(0, 1fr)
      "status status status" auto
      "tools steps next" minmax(clamp(56px, 9dvh, 80px), auto) / minmax(350px, 1fr) clamp(200px, 28%, 400px) minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
    background: var(--stage);
  }
  /* The bar's background. */
  .guided-screen::before {
    content: "";
    grid-area: -2 / 1 / -1 / -1;
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  .guided-screen > vsr-card.story {
    display: contents;
  }
  .guided-words,
  .guided-screen > vsr-card.challenge {
    grid-area: words;
    justify-self: center;
    width: min(100%, 860px);
  }
  /* A fixed height, so that a hint or the verdict moves nothing. */
  .guided-screen > vsr-card.challenge {
    height: clamp(176px, 25dvh, 215px);
  }
  .guided-screen > vsr-tool-prompt {
    grid-area: head;
    justify-self: center;
    width: min(100%, 900px);
    margin-top: 4px;
  }
  .guided-picture {
    grid-area: picture;
    display: flex;
    min-width: 0;
    min-height: 0;
  }
  .guided-picture > :first-child {
    flex: 1 1 0;
    position: relative;
    isolation: isolate;
    display: grid;
    grid-template-rows: minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
  }
  .guided-table {
    flex: 0 0 clamp(390px, 42%, 600px);
    align-self: center;
    display: flex;
    min-width: 0;
    max-height: 100%;
    margin-right: 16px;
    overflow: hidden;
    border: 1px solid var(--rule);
    border-radius: 10px;
    background: var(--paper);
  }
  .guided-table > * {
    --notes-contain: none;
    flex: auto;
    min-width: 0;
    overflow: hidden auto;
  }
  .guided-status {
    grid-area: status;
    display: flex;
    gap: 0 14px;
    align-items: center;
    min-width: 0;
    padding: 0 20px 2px;
  }
  .guided-status vsr-active-faults {
    flex: 0 1 auto;
    max-width: 50%;
  }
  /* The card tells of its own faults. */
  .guided-status .narrated {
    width: 0;
    visibility: hidden;
  }
  .guided-status vsr-narration {
    flex: 1 1 0;
  }
  .guided-tools,
  .guided-steps {
    display: flex;
    gap: 4px 8px;
    align-items: center;
    min-width: 0;
  }
  .guided-tools {
    grid-area: tools;
    flex-wrap: wrap;
    padding-left: 20px;
    container: toolbar / inline-size;
  }
  .guided-steps {
    grid-area: steps;
  }
  .guided-steps > :is(vsr-transport:not(:empty), vsr-steps, vsr-timeline) {
    flex: 1;
    min-width: 0;
  }
  .wide.challenge .guided-steps {
    grid-area: steps / steps / next / next;
    padding: 0 20px 6px 0;
  }
  .wide.challenge {
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) 0;
  }
  .upright {
    --title-size: clamp(17px, 2.9dvh, 26px);
    --text-size: clamp(14px, 1.85dvh, 17px);
    grid-template: "head" auto "words" auto "picture" minmax(125px, 1fr) "status" auto "steps" auto "next" auto "tools" auto / minmax(0, 1fr);
  }
  .upright:has(.guided-table) {
    --title-size: clamp(16px, 2.3dvh, 22px);
    --text-size: clamp(14px, 1.7dvh, 16px);
  }
  .upright::before {
    grid-area: steps / 1 / -1 / -1;
  }
  .upright > vsr-card.challenge {
    height: clamp(190px, 31dvh, 260px);
  }
  :is(.upright, .embed) :is(.guided-picture, .guided-status) {
    flex-direction: column;
    align-items: stretch;
  }
  :is(.upright, .embed) .guided-picture > :first-child {
    flex: 1 1000 215px;
    min-height: 110px;
  }
  /* Its height is that of its tallest content, so that no card moves the cluster. */
  .upright .guided-table > * {
    flex: 0 1 max(${logsHeight} + 15px, var(--tallest, 0px));
  }
  .upright .guided-table {
    flex: 0 1 auto;
    flex-direction: column;
    min-height: 0;
    align-self: auto;
    margin: 0;
    border-width: 1px 0 0;
    border-radius: 0;
  }
  :is(.upright, .embed) .guided-status > * {
    flex: none;
    max-width: none;
  }
  :is(.upright, .embed, .short) :is(.guided-status, .guided-steps, .guided-tools) {
    padding: 0 10px;
  }
  .upright .guided-steps {
    padding-block: 4px 2px;
  }
  .upright.challenge .guided-tools {
    padding-top: 4px;
  }
  .upright .guided-tools {
    padding-bottom: 8px;
  }
  .upright .guided-tools > * {
    flex: auto;
    min-width: 0;
  }
  /* The drawing shows the same faults, and Heal undoes them. */
  .upright.story:has(.guided-table) vsr-active-faults,
  .short.story vsr-active-faults {
    display: none;
  }
  @media (height < 760px) {
    .upright.story:has(.guided-table):has(.narrated) vsr-narration {
      display: none;
    }
  }
  .upright.story vsr-narration {
    --narrow-height: 38px;
  }
  .short {
    --title-size: 19px;
    --text-size: 14.5px;
    --words-height: none;
    grid-template:
      "head picture picture" auto
      "words picture picture" minmax(0, 1fr)
      "next status status" auto
      "steps steps tools" minmax(46px, auto) / 35% 10% minmax(0, 1fr);
  }
  .short > vsr-card.challenge {
    grid-area: head / head / next / next;
    height: auto;
  }
  .short > vsr-tool-prompt {
    grid-area: status;
  }
  .short .guided-table {
    flex-basis: 55%;
    margin: 0;
  }
  .embed {
    --title-size: clamp(16px, 2.7vw, 21px);
    --text-size: 14.5px;
    --words-height: none;
    grid-template:
      "head head" auto
      "words words" auto
      "tools tools" auto
      "picture picture" 1fr
      "status status" auto
      "steps next" var(--row) / minmax(0, 1fr) minmax(220px, auto);
    --row: 42px;
  }
  /* An iframe cannot grow, so the bar sticks to its bottom. A sticky item moves only within its grid area, which is why that spans all rows. */
  .embed .guided-steps {
    grid-row: 1 / -1;
    align-self: end;
    position: sticky;
    bottom: 0;
    z-index: 2;
    height: var(--row);
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  .embed.challenge {
    grid-template-columns: minmax(0, 1fr) 0;
  }
  .embed > vsr-card.challenge {
    --bar-height: var(--row);
    --buttons-background: var(--stage);
    height: auto;
  }
  @media (width < 640px) {
    .embed.story {
      grid-template: "head" auto "words" auto "tools" auto "picture" 1fr "status" auto "steps" var(--row) "next" var(--row) / minmax(0, 1fr);
    }
    .embed.story .guided-steps {
      bottom: var(--row);
      margin-bottom: var(--row);
    }
  }
`;
