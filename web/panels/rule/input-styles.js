/** The editor of an expression. Its message has a fixed height, so that typing moves no button. */

import { css } from "lit";

export const inputStyles = css`
  label {
    display: block;
    margin-bottom: 4px;
  }
  code {
    font: 13.5px var(--mono);
  }
  .line {
    position: relative;
    /* Safari zooms in on a field with smaller text. */
    font: clamp(16px, 1.3cqw, 19px) / clamp(34px, 5.6cqh, 46px) var(--mono);
    font-variant-ligatures: none;
  }
  input {
    display: block;
    width: 100%;
    padding: 0 10px;
    border: 2px solid var(--edge);
    border-radius: 9px;
    background: none;
  }
  .marks {
    position: absolute;
    inset: 2px 12px;
    overflow: hidden;
    color: transparent;
    text-indent: var(--scrolled, 0);
    white-space: pre;
    pointer-events: none;
    forced-color-adjust: none;
  }
  mark {
    border-bottom: 3px dotted var(--edge);
    background: none;
    color: inherit;
  }
  .wrong mark {
    border-bottom: 3px solid var(--bad);
    background: var(--bad-wash);
  }
  .message {
    display: flex;
    gap: 8px;
    align-items: center;
    justify-content: space-between;
    height: 40px;
    margin-top: 2px;
    font-size: 13.5px;
    line-height: 16px;
  }
  .message p {
    max-height: 100%;
    padding-block: 2px;
    overflow: auto;
    overflow-wrap: anywhere;
    color: var(--soft);
  }
  .wrong .message p {
    color: var(--bad);
  }
  button {
    touch-action: manipulation;
  }
  .names {
    display: grid;
    gap: 4px;
  }
  .names button {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 0 12px;
    align-items: center;
    min-height: 28px;
    padding: 1px 9px;
    background: var(--wash);
    text-align: start;
    white-space: normal;
  }
  .names code {
    width: var(--name-width);
    white-space: nowrap;
  }
  .names span {
    color: var(--soft);
    font-size: 14px;
    line-height: 1.15;
  }
  .symbols {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
    margin-top: 6px;
  }
  .symbols button {
    flex: 0 0 max(26px, 9%);
    padding: 0;
    border-color: var(--edge);
    font: 14px var(--mono);
    font-variant-ligatures: none;
  }
  .symbols .word {
    flex: 1 0 46px;
    font-family: var(--sans);
  }
  @container (width < 660px) {
    .message {
      height: 52px;
    }
    .symbols button {
      min-width: 34px;
    }
    :is(.names, .symbols) button {
      min-height: 40px;
    }
  }
`;
