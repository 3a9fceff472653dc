/** The layout that the tasks of Find bugs share. */

import { css } from "lit";

export const taskStyles = css`
  :host {
    container-type: size;
    overflow: hidden auto;
    scroll-padding-bottom: 70px;
  }
  section {
    --gutter: 24px;
    display: grid;
    grid-template: auto 0 minmax(min-content, 1fr) / minmax(0, 1fr);
    min-height: 100%;
  }
  progress {
    display: block;
    width: min(420px, 100% - 2 * var(--gutter));
    height: 3px;
    margin: min(-6px, -1.1cqh) auto 0;
    border: 0;
    appearance: none;
    background: var(--rule);
  }
  progress::-webkit-progress-bar {
    background: none;
  }
  progress::-webkit-progress-value {
    background: var(--accent);
  }
  progress::-moz-progress-bar {
    background: var(--accent);
  }
  header {
    overflow-wrap: anywhere;
    padding: clamp(8px, 2.4cqh, 26px) var(--gutter) clamp(8px, 1.8cqh, 20px);
    text-align: center;
  }
  h2 {
    margin: 0 0 0.15em;
    font-size: clamp(22px, min(4.3cqh, 2.7cqw), 38px);
  }
  header p {
    font-size: clamp(15px, 2.1cqh, 19px);
  }
  .work {
    display: grid;
    grid-template-columns: minmax(330px, 30%) minmax(0, 1fr);
    gap: 12px 2.5cqw;
    padding: 0 var(--gutter) 12px;
  }
  .this-run {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 0 10px;
    align-items: start;
    padding: 7px 12px;
    border: 1px solid var(--rule);
    border-radius: 10px;
    background: var(--paper);
    font-size: 14px;
    overflow-wrap: anywhere;
  }
  .this-run p {
    grid-column: 1 / -1;
  }
  .this-run button {
    padding: 0 0 4px;
  }
  .results {
    display: flex;
    flex-direction: column;
    gap: 8px;
  }
  .note {
    color: var(--soft);
    font-size: 14px;
    text-align: center;
  }
  .field {
    position: relative;
    flex: 1 0 auto;
    min-height: 100px;
    max-height: 28cqw;
    border-radius: 4px;
  }
  .field[role] {
    cursor: pointer;
  }
  .field svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
  }
  vsr-selected-run {
    position: relative;
    padding: 8px var(--gutter) 0;
    border-top: 1px solid var(--rule);
    background: var(--paper);
  }
  vsr-selected-run:last-child {
    padding-bottom: 10px;
  }
  @container (width >= 1200px) and (height < 720px) {
    header {
      padding-block: 8px;
    }
    vsr-selected-run {
      padding-top: 4px;
    }
  }
  @container (width < 660px) {
    section {
      --gutter: 12px;
    }
    header {
      padding-block: 10px 8px;
      text-align: start;
    }
    h2 {
      font-size: min(21px, 5.2cqw);
    }
    header p {
      min-height: 2.7em;
      font-size: 14px;
      line-height: 1.35;
    }
    .work {
      grid-template-columns: minmax(0, 1fr);
      align-content: start;
    }
    .field {
      min-height: 38cqw;
    }
  }
  .work.alone {
    grid-template-columns: minmax(0, 1fr);
    align-content: stretch;
  }
  .alone .field {
    min-height: 100px;
    max-height: none;
  }
`;
