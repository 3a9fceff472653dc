/**
 * The guided screen's grid at each size. The card has no box of its own: its head, words and buttons are items of this grid.
 * The bar keeps its size. Every other panel shrinks to its minimum, and what still does not fit scrolls.
 */

import { css } from "lit";
import { logsHeight, logsMinHeight } from "../controls/sizes.js";
import { scrollCue, scrollCueFrames } from "../what-happened/scroll-cue.js";

const embedInTwoRows = css`
  grid-template: "head" auto "words" auto "tools" auto "picture" 1fr "status" auto "steps" var(--row) "next" var(--row) / minmax(0, 1fr);
  .guided-steps {
    bottom: var(--row);
    margin-bottom: var(--row);
  }
`;

export const guidedStyles = css`
  .guided-screen {
    --title-size: clamp(24px, min(4.45cqh, 3.8cqw), 38px);
    --text-size: clamp(16px, min(2.3cqh, 2cqw), 19px);
    --words-height: 40cqh;
    position: relative;
    display: grid;
    grid-template:
      "head head head" auto
      "words words words" auto
      "picture picture picture" minmax(0, 1fr)
      "status status status" auto
      "tools steps next" minmax(clamp(56px, 9.5cqh, 80px), auto) / minmax(350px, 1fr) clamp(200px, 32%, 480px) minmax(0, 1fr);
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
  .guided-words {
    grid-area: words;
    justify-self: center;
    width: min(100%, 860px);
  }
  .guided-tabs {
    grid-area: head;
    justify-self: var(--words-align, start);
    margin: 4px 12px 0;
  }
  .guided-screen > vsr-tool-prompt {
    grid-area: status;
    width: min(100%, 900px);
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
    flex: 0 0 60%;
    display: flex;
    min-width: 0;
    margin-right: 16px;
  }
  .guided-table > * {
    flex: auto;
    min-width: 0;
    min-height: 0;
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
    visibility: var(--row-visibility);
  }
  .guided-steps > :is(vsr-transport:not(:empty), vsr-steps, vsr-run-bar) {
    flex: 1;
    min-width: 0;
  }
  .wide {
    --head-display: flex;
    --words-align: center;
    --words-padding: 0 20px 6px;
  }
  .wide:has(.guided-tabs) {
    --head-margin: 200px;
  }
  .wide .guided-tabs {
    justify-self: end;
  }
  /* The prompt is taller than the status line, and must cover neither the tools nor the replicas. */
  .wide > vsr-tool-prompt {
    align-self: end;
    top: -60px;
  }
  .wide .guided-status {
    margin-top: 12px;
  }
  .wide.stacked {
    grid-template:
      "head head" auto
      "words words" auto
      "picture picture" minmax(0, 1fr)
      "status status" auto
      "steps steps" auto
      "tools next" minmax(54px, auto) / minmax(0, 1fr) min(44%, 480px);
  }
  .wide.stacked .guided-steps {
    padding: 6px 20px 0;
  }
  .wide.stacked .guided-tools {
    padding-block: 6px;
  }
  .upright {
    --words-align: center;
    --title-size: clamp(17px, 3.05cqh, 26px);
    --text-size: clamp(14px, 1.95cqh, 17px);
    grid-template:
      "head" max-content
      "words" minmax(0, max-content)
      "picture" minmax(max(125px, 28%), 1fr)
      "status" max-content
      "steps" max-content
      "next" max-content
      "tools" max-content / minmax(0, 1fr);
  }
  .upright .guided-picture {
    overflow: hidden auto;
    &:not(.with-timeline, :has(~ [armed]))::after {
      position: sticky;
      bottom: 0;
      align-self: center;
      margin-top: -18px;
      ${scrollCue}
    }
  }
  ${scrollCueFrames}
  /* On a phone, a tool's prompt grows upwards from the bar, and what it replaces must not take the focus. */
  :is(.upright, .short) > vsr-tool-prompt {
    --prompt-inset: auto 6px 2px;
    align-self: end;
  }
  :is(.upright, .short) > [armed] ~ .guided-status {
    visibility: hidden;
  }
  /* Where it would cover a panel or a replica, it replaces the playback row and the card's buttons. */
  :is(.upright, .short):has(.guided-goal, .guided-decision, .guided-table),
  .short:has(> [armed="partition"]) {
    --prompt-height: 90px;
    & > vsr-tool-prompt {
      grid-area: -2 / 1;
    }
    &.upright > vsr-tool-prompt {
      grid-area: next;
    }
    &:has(> [armed]) {
      --row-visibility: hidden;
    }
  }
  @container (height >= 720px) {
    .upright.story:is(.decides, :not(:has(.guided-table))):not(:has(.guided-tabs)) {
      --head-display: flex;
      --words-padding: 0 14px 4px;
    }
  }
  .upright:where(:not(.decides)):has(.guided-table) {
    --title-size: clamp(16px, 2.4cqh, 22px);
    --text-size: clamp(14px, 1.8cqh, 16px);
  }
  .wide.stacked::before,
  .upright::before {
    grid-area: steps / 1 / -1 / -1;
  }
  .upright.challenge {
    --title-size: clamp(17px, 2.7cqh, 26px);
    --text-size: clamp(14px, 1.7cqh, 17px);
  }
  :is(.upright, .embed) :is(.guided-picture, .guided-status) {
    flex-direction: column;
    align-items: stretch;
  }
  :is(.upright, .embed) .guided-picture > :first-child {
    flex: 1 1000 215px;
    min-height: var(--scene-height, 110px);
  }
  /* Its height is that of its tallest content, so that no card moves the cluster. */
  .upright .guided-table > * {
    flex: 0 1 max(${logsHeight} + 25px, var(--tallest, 0px));
  }
  .upright .guided-table {
    flex: 0 1 auto;
    flex-direction: column;
    min-height: ${logsMinHeight};
    margin: 0;
    border-top: 1px solid var(--rule);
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
  .upright vsr-narration {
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
  .embed.challenge > vsr-tool-prompt {
    --prompt-inset: auto 6px 2px;
    grid-area: 1 / 1 / -1 / -1;
    align-self: end;
    position: sticky;
    bottom: 0;
  }
  .embed.challenge:has(> [armed]) {
    --row-visibility: hidden;
  }
  @media (width >= 640px) {
    .embed.challenge .reaction {
      --narrow-height: 38px;
      display: flex;
      gap: 14px;
      align-items: center;
    }
  }
  /* A challenge's four buttons leave its timeline no room, so it gets two rows sooner. */
  @media (width < 800px) {
    .embed.challenge {
      ${embedInTwoRows}
    }
  }
  @media (width < 640px) {
    .embed {
      ${embedInTwoRows}
    }
  }
  .guided-picture > vsr-details {
    flex: none;
    width: clamp(310px, 29%, 420px);
    margin-block: 4px;
    contain: size;
  }
  .with-details .guided-table {
    flex-basis: 42%;
  }
  @container (width < 1100px) {
    .with-details .guided-table {
      display: none;
    }
  }
  .guided-screen > vsr-sheet {
    grid-area: 1 / 1 / steps-start / -1;
  }
  .wide > vsr-sheet {
    grid-row: picture;
    margin-inline: 10px;
  }
  /* What a card covers must not take the focus. */
  .guided-screen:has(> [side="bottom"]) .guided-status,
  .guided-screen:has(> [side="bottom"], > [side="right"]) .guided-decision {
    visibility: hidden;
  }
  .wide:has(> [side="right"]) .guided-timeline {
    margin-right: calc(clamp(330px, 27cqw, 400px) + 22px);
  }
  .guided-timeline {
    grid-area: lanes;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    padding: 2px clamp(10px, 1.4cqw, 20px);
    border-block: 1px solid var(--rule);
    background: var(--paper);
  }
  .guided-screen .guided-picture.with-timeline {
    display: grid;
    grid-template: "scene table card" minmax(0, 2fr) "lanes lanes card" minmax(0, 3fr) / minmax(0, 1fr) auto auto;
    & > :first-child {
      min-height: 0;
    }
    .guided-table {
      width: 45cqw;
    }
    & > vsr-details {
      grid-area: card;
      width: 340px;
    }
  }
  /* Where the lanes need the whole height, the cluster stands beside them. */
  .guided-screen.short .guided-picture.with-timeline,
  .guided-screen.wide .guided-picture.with-timeline:has(> .beside-lanes) {
    grid-template: "scene lanes card" minmax(0, 1fr) / minmax(150px, 3fr) minmax(0, 7fr) auto;
    vsr-pair {
      grid-template: repeat(2, minmax(0, 1fr)) auto / minmax(0, 1fr);
    }
    .guided-table {
      display: none;
    }
  }
  .guided-screen.upright .guided-picture.with-timeline {
    grid-template: "scene" minmax(0, 2fr) "lanes" minmax(0, 3fr) / minmax(0, 1fr);
    grid-auto-rows: minmax(0, 3fr);
    & > .guided-table {
      grid-area: auto;
      width: auto;
    }
  }
  /* Without the cluster, the tools have no target. */
  .guided-screen:has(.guided-editor) :is(vsr-fault-tools, vsr-send, .guided-tabs, .guided-status) {
    display: none;
  }
  .short .guided-picture:has(.guided-editor) {
    grid-row-end: status;
  }
  /* A failed rule needs the room of the lesson's text, which returns with the editor. */
  .short.fixing:has(vsr-write-rule[reading]) > vsr-card {
    display: none;
  }
  .embed .guided-picture > .guided-editor {
    min-height: 260px;
  }
  .guided-decision {
    grid-area: card;
    flex: none;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    margin: 2px 8px 6px;
  }
  .wide .guided-decision {
    width: min(40cqw, 580px);
    margin: 0 3cqw 0 12px;
  }
  .wide :is(.guided-timeline, .guided-table) + .guided-decision {
    width: min(34cqw, 490px);
    margin-right: 12px;
  }
  .short .guided-decision {
    width: 35cqw;
  }
  .short.decides {
    grid-template-columns: 27% 18% minmax(0, 1fr);
    .guided-picture:has(.guided-decision) {
      grid-row-end: status;
      /* The empty status row would take the presses on the panel's lower end. */
      z-index: 1;
    }
  }
  .upright .guided-decision {
    grid-area: auto;
  }
  /* The card and the decision's panel are the only narrators, and they leave room for one picture. */
  .without-ids vsr-disabled-rules,
  .without-ids:has(vsr-steps) vsr-narration,
  .decides :is(vsr-disabled-rules, .narrated),
  .decides:has(.guided-decision, .guided-table) :is(vsr-narration, vsr-latest-requests),
  .decides:not(.with-details) .guided-picture:has(.guided-table) > :first-child {
    display: none;
  }
  .decides:not(.with-details) .guided-table {
    flex: 1 1 0;
    margin: 0;
    border: 0;
    & > * {
      flex: 1 1 0;
    }
  }
  .decides.wide:not(.with-details) .guided-table {
    max-width: 1000px;
    margin-inline: auto;
  }
  @media (width >= 560px) {
    .embed .guided-decision {
      width: 48%;
    }
    .embed:has(.guided-decision) .guided-picture {
      flex-direction: row;
    }
  }
  .guided-screen.attack {
    --head-display: flex;
    --words-padding: 0 14px 6px;
  }
  .guided-goal {
    grid-area: card;
    flex: none;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    margin: 4px 10px;
  }
  .wide.attack {
    --goal-width: clamp(300px, 32cqw, 460px);
    --words-padding: 0 14px 1.4cqh;
    .guided-status {
      height: 48px;
      margin-top: 0;
    }
    vsr-active-faults {
      max-width: 70%;
    }
    &:has(vsr-attack[telling]) {
      --goal-width: clamp(300px, 46cqw, 640px);
    }
    /* The goal and the hint stay in sight while the visitor looks at a replica. */
    & > vsr-sheet {
      margin-right: calc(var(--goal-width) + 24px);
    }
  }
  .wide .guided-goal {
    width: var(--goal-width);
    margin: 0 20px 0 12px;
  }
  .short.attack {
    grid-template-columns: 30% 10% minmax(0, 1fr);
    .guided-goal {
      width: 26cqw;
    }
    &.fixing .guided-goal {
      width: 50cqw;
    }
    /* The status row is empty, and would take the presses on the panel's lower end. */
    &:not(.with-read) .guided-picture {
      grid-row-end: status;
      z-index: 1;
    }
  }
  /* An attack needs room for a network partition, with the words in its logs. */
  .upright.attack:not(.fixing) {
    --scene-height: 164px;
  }
  .upright .guided-goal {
    grid-area: auto;
  }
  @media (width >= 560px) {
    .embed.attack .guided-picture {
      flex-direction: row;
    }
    .embed .guided-goal {
      width: 34%;
    }
  }
  /* What happened draws the replicas too, so on a small screen it takes the cluster's place. */
  .guided-screen.attack:not(.wide) .guided-picture:has(vsr-attack[telling]) {
    & > :first-child {
      display: none;
    }
    .guided-goal {
      flex: 1 1 0;
      width: auto;
      min-height: 110px;
      contain: size;
    }
  }
  .attack:not(.with-read) vsr-latest-requests {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
  /* The lesson names its bug and its harm in its own words. */
  .guided-screen.attack :is(vsr-disabled-rules, vsr-narration),
  .attack:is(.upright, .short, .embed) vsr-active-faults,
  .embed.attack:not(.with-read) vsr-latest-requests,
  .guided-screen.attack.fixing > :is(.guided-tools, .guided-status, .guided-steps),
  .fixing::before {
    display: none;
  }
  .guided-screen:not(.wide):has(> [side="bottom"], > [side="right"]) .guided-goal {
    visibility: hidden;
  }
  .guided-screen.attack.fixing {
    grid-template: "head" auto "words" auto "picture" minmax(0, 1fr) "status" 0 "steps" 0 / minmax(0, 1fr);
    & > .guided-picture {
      grid-area: picture;
    }
    & > vsr-tool-prompt {
      display: none;
    }
    .guided-goal {
      margin-bottom: 16px;
    }
  }
`;
