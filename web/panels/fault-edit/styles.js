/** The look of the card of a fault that is being edited. */

import { css } from "lit";
import { short, upright } from "../controls/sizes.js";
import { figure } from "../panel.js";

export const editCardStyles = css`
  .editing {
    display: flex;
    flex-direction: column;
    gap: 4px;
    /* The curve takes the room that the fields and the table leave in sight. */
    min-height: min(100%, 450px);
  }
  .times {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 10px;
    align-items: center;
  }
  .times label {
    display: flex;
    gap: 6px;
    align-items: center;
    white-space: nowrap;
  }
  .times input[type="text"] {
    width: 5em;
    padding-inline: 6px;
  }
  input[aria-invalid="true"] {
    border-color: var(--bad);
  }
  .message {
    font-size: 13.5px;
    font-weight: 600;
  }
  .message:empty {
    display: none;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 14px;
    table-layout: fixed;
  }
  th, td {
    padding: 0;
    font-weight: 400;
    text-align: right;
  }
  th:first-child {
    width: 44%;
    text-align: left;
  }
  thead th:last-child {
    width: 26%;
  }
  thead th {
    color: var(--soft);
    font-size: 13px;
    white-space: nowrap;
  }
  tbody tr {
    border-top: 1px solid var(--rule);
  }
  tbody label {
    display: flex;
    gap: 6px;
    align-items: center;
    min-height: 24px;
    white-space: nowrap;
    cursor: pointer;
  }
  input[type="radio"] {
    flex: none;
    margin: 0;
    accent-color: var(--ink);
  }
  .changed {
    font-weight: 700;
  }
  .harmed {
    color: var(--bad);
  }
  vsr-fault-curve {
    flex: 1 0 auto;
  }
  form {
    display: grid;
    gap: 8px;
    padding: 10px 12px;
    border-radius: 8px;
    background: var(--stage);
  }
  /* In a low card, the slider comes before the table. */
  @container card (height < 440px) {
    table {
      order: 1;
    }
    .subtitle {
      display: none;
    }
  }
  .actions {
    gap: 4px;
  }
  .actions button {
    @media ${upright}, ${short}, ${figure} {
      padding: 0 5px;
      font-size: 14px;
    }
  }
  /* On a phone the card covers the page's Undo, and an embed has none. */
  .undo {
    display: none;
    @media ${upright}, ${figure} {
      display: block;
    }
  }
`;
