/** A diagram and explanation of the smallest overlap between a replication quorum and a view change quorum. */

import { css, html, LitElement } from "lit";
import { shared } from "../panel.js";

export const quorumStyles = css`
  .quorums {
    margin: 0;
    font-size: 13.5px;
  }
  .quorums [role="img"] {
    display: grid;
    gap: 5px 3px;
    max-width: 380px;
    margin-bottom: 8px;
    text-align: center;
  }
  .quorums span {
    display: flex;
    white-space: nowrap;
  }
  .quorums .commit {
    border-bottom: 3px solid var(--v0);
    color: var(--v0);
  }
  .quorums .elect {
    justify-content: flex-end;
    min-width: 0;
    border-top: 3px solid var(--v1);
    color: var(--v1);
  }
  .quorums .member {
    grid-row: 2;
    place-self: center;
    place-content: center;
    align-items: center;
    width: min(100%, 36px);
    aspect-ratio: 1;
    border: 1px solid var(--edge);
    border-radius: 50%;
    font-size: 12.5px;
  }
  .quorums .shared {
    background: var(--ink);
    color: var(--on);
  }
  .quorums strong {
    color: var(--bad);
  }
`;

/** @param {number[]} members @param {number} toCommit the replication quorum @param {number} toElect the view change quorum */
export function quorumPicture(members, toCommit, toElect) {
  const [names, count] = [members.map((id) => `R${id}`), members.length];
  const [ackers, voters] = [names.slice(0, toCommit), names.slice(count - toElect)];
  const shared = ackers.filter((name) => voters.includes(name));
  const meaning =
    shared.length > 0
      ? `Any two such quorums share at least ${shared.length === 1 ? "one replica" : `${shared.length} replicas`}. A view change relies on that overlap to find committed ops. Raft gets the same overlap from two majorities.`
      : html`<strong>Unsafe:</strong> ${toCommit} + ${toElect} is not more than ${count}. ${ackers.join(", ")} can commit an op, and ${voters.join(", ")} can start a view without it.`;
  // The content security policy blocks style attributes, but not the property.
  return html`<figure class="quorums">
    <div role="img" aria-label="Replication quorum: ${ackers.join(", ")}. View change quorum: ${voters.join(", ")}." .style=${`grid-template-columns: repeat(${count}, minmax(0, 1fr))`}>
      <span class="commit" .style=${`grid-area: 1 / 1 / 2 / span ${toCommit}`}>replication quorum</span>
      ${names.map((name) => html`<span class="member ${shared.includes(name) ? "shared" : ""}">${name}</span>`)}
      <span class="elect" .style=${`grid-area: 3 / span ${toElect} / 4 / -1`}>view change quorum</span>
    </div>
    <figcaption>${meaning}</figcaption>
  </figure>`;
}

/** The picture as an element, for the stage, which loads it on demand. */
class Quorums extends LitElement {
  /** @override */
  static properties = { sizes: { attribute: false } };

  /** @override */
  static styles = [shared, quorumStyles];

  constructor() {
    super();
    /** @type {Parameters<typeof quorumPicture>} */
    this.sizes = [[], 0, 0];
  }

  /** @override */
  render() {
    return quorumPicture(...this.sizes);
  }
}

customElements.define("vsr-quorums", Quorums);
