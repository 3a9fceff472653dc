/** The header and its menu, at each width. */

import { css } from "lit";
import { short } from "../controls/sizes.js";

export const headerStyles = css`
  header {
    display: flex;
    gap: 0 14px;
    align-items: center;
    min-height: 56px;
    padding: 0 16px 0 20px;
    border-bottom: 1px solid var(--rule);
    white-space: nowrap;
  }
  h1 {
    margin: 0 14px 0 0;
    font: 600 20px/1.15 var(--serif);
    letter-spacing: -0.01em;
  }
  h1 small {
    display: block;
    color: var(--soft);
    font: 400 12.5px/1.2 var(--sans);
    letter-spacing: 0;
  }
  a {
    color: var(--soft);
    text-decoration: none;
  }
  a:hover, a[aria-current] {
    color: var(--ink);
  }
  a[aria-current] {
    font-weight: 600;
  }
  header > nav {
    display: flex;
    align-self: stretch;
  }
  header > nav a {
    display: flex;
    align-items: center;
    padding: 0 14px;
    outline-offset: -4px;
  }
  header > nav [aria-current] {
    box-shadow: inset 0 -3px var(--ink);
  }
  /* The screen reports the same download. */
  .lazy, vsr-welcome:not([shown]) {
    display: none;
  }
  vsr-welcome {
    flex: 1;
    text-align: center;
  }
  vsr-run-controls {
    min-width: 0;
  }
  .tools {
    display: flex;
    gap: 6px;
    align-items: center;
    margin-left: auto;
  }
  .tools > :is(a, .quiet) {
    padding: 4px 8px;
  }
  .more {
    font-size: 12px;
    letter-spacing: 1px;
  }
  .main {
    min-height: 36px;
    padding-inline: 16px;
    font-weight: 600;
  }
  #menu > :is(nav, div) {
    display: grid;
    margin-bottom: 4px;
    padding-bottom: 4px;
    border-bottom: 1px solid var(--rule);
  }
  #menu :is(a, .quiet) {
    padding: 6px 10px;
    border: 0;
    border-radius: 6px;
    color: var(--ink);
    text-align: left;
  }
  #menu a:is(:hover, [aria-current]) {
    background: var(--wash);
  }
  #menu p {
    display: flex;
    gap: 3px;
    align-items: center;
    padding: 4px 2px 2px 10px;
    font-size: 14px;
  }
  #menu p span {
    flex: 1;
  }
  #menu p button {
    padding-inline: 7px;
  }
  #menu [aria-pressed="true"] {
    background: var(--ink);
    color: var(--on);
  }
  button.current {
    padding-inline: 4px;
    color: var(--ink);
    font: 600 20px var(--serif);
  }
  .current::after {
    content: " ▾" / "";
    font-size: 15px;
  }
  @media (width >= 1040px) {
    .current, #menu > nav, #menu .docs {
      display: none;
    }
  }
  @media (width < 1200px) {
    header {
      gap: 0 6px;
    }
    header > nav a {
      padding: 0 9px;
    }
  }
  @media (width < 1040px) {
    header {
      min-height: 0;
      padding: 5px 10px;
    }
    header > nav, .tools > :is(.docs, .more) {
      display: none;
    }
    #menu > nav a {
      padding-block: 9px;
      font-size: 17px;
    }
  }
  @media (width < 900px) {
    header:not(:has([front])) h1 {
      position: absolute;
      width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
    h1 {
      margin-right: 4px;
      font-size: 16px;
    }
    h1 small {
      font-size: 11px;
    }
    header:has([front]) .current {
      font: 400 1em var(--sans);
    }
  }
  @media ${short} {
    header {
      min-height: 40px;
      padding-block: 0;
    }
    .main {
      min-height: 30px;
    }
  }
  @media (width < 600px) {
    header {
      position: relative;
    }
    header:has([shown]) {
      flex-wrap: wrap;
    }
    vsr-welcome {
      flex-basis: 100%;
      order: 1;
      margin-top: 3px;
    }
    vsr-run-controls {
      margin-left: auto;
    }
    vsr-run-controls + .tools {
      margin-left: 0;
    }
  }
  @media (width < 350px) {
    h1 {
      margin-right: 0;
      font-size: 13px;
    }
    h1 small {
      display: none;
    }
  }
`;
