/** The list of all faults: those of one replica, of links and of the whole cluster, and the fault profile. */

import { css, html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { restOf, sidesAct } from "../../pure/acts.js";
import { matches } from "../../pure/filter.js";
import { followsFromFaults } from "../../pure/follows.js";
import { PROFILES, profileKey } from "../../pure/new-run.js";
import { regionActions } from "../../pure/stage/regions.js";
import { shared } from "../panel.js";
import { CatalogPanel, catalogStyles } from "./catalog-panel.js";
import "./clock-verbs.js";
import { stateOf } from "./disk-verbs.js";
import { faultRowStyles, PROCESS_TOOLS, row, toolRow } from "./fault-row.js";

/** What the filter matches in each section. */
const KEYWORDS = {
  Process: "process crash power cut kill -9 page cache pause freeze resume restart misconfigure",
  Disk: "disk storage WAL corruption bit rot erase misdirected torn tear write ignore fail fsync read slow full fill wipe snapshot superblock partial writeback hang hung release",
  Network: "network link one-way partition cut outbound inbound delay drop filter hold messages",
  Clock: "clock skew offset drift",
  Cluster: "cluster change members replace add remove region quiesce settle liveness convergence",
  "Random faults": `random fault profile rate probability loss ${Object.keys(PROFILES).join(" ")}`,
};

export class Faults extends CatalogPanel {
  /** @override */
  static styles = [
    shared,
    catalogStyles,
    faultRowStyles,
    css`
      .choice {
        display: flex;
        margin-bottom: 12px;
        overflow: hidden;
        border: 1px solid var(--edge);
        border-radius: 8px;
      }
      .choice button {
        flex: 1;
        padding: 0;
        border: 0;
        border-radius: 0;
        outline-offset: -3px;
      }
      .choice button[aria-pressed="true"] {
        background: var(--ink);
        color: var(--on);
      }
    `,
  ];

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched({ frame, branch, selection }) {
    return [branch, selection, frame && JSON.stringify([frame.faults, frame.knobs, frame.workload, frame.active_faults, frame.replicas.map(stateOf)])];
  }

  /** @override */
  render() {
    const { app } = this;
    const { frame, selection } = this.state;
    const id = selection.kind === "replicas" ? selection.ids[0] : 0;
    const replica = frame?.replicas[id];
    if (!frame || !replica) return nothing;
    const { hand, store, tools } = app;
    const shows = (/** @type {string} */ keywords) => matches(this.query, keywords);
    const section = (/** @type {keyof typeof KEYWORDS} */ title, /** @type {unknown} */ content) =>
      html`<section ?hidden=${!shows(KEYWORDS[title])}><h2>${title}</h2>${content}</section>`;
    const rest = restOf([id], frame.replica_count);
    const processRows = frame.tools.filter(({ name }) => PROCESS_TOOLS.includes(name)).map((tool) => toolRow(app, frame, tool, replica));
    const networkRows = [
      row("Cut outbound", () => hand.act(sidesAct("mute", [id], rest)), `No replica hears R${id}.`, rest.length === 0),
      row("Cut inbound", () => hand.act(sidesAct("mute", rest, [id])), `R${id} hears no replica.`, rest.length === 0),
      frame.tools.filter(({ needs }) => needs === "link").map(({ name, label, hint }) => row(`${label}…`, () => tools.toggle(name), `${hint}.`)),
    ];
    const clusterRows = [
      row("Change members…", () => store.showDialog("members"), "Adds, removes or replaces replicas."),
      regionActions(frame).map(({ label, hint, act }) => row(label, () => hand.act(act), `${hint}.`)),
      row("Quiesce", () => hand.act("settle"), "Stops fault injection and heals at least a quorum, which must then converge."),
    ];
    return html`${this.filterBox("Filter faults", Object.values(KEYWORDS).some(shows))}
      <div class="choice" role="group" aria-label="Target replica">
        ${frame.replicas.map((each) => html`<button aria-pressed=${each.id === id} @click=${() => store.selectReplicas([each.id])}>R${each.id}</button>`)}
      </div>
      ${section("Process", html`<ul>${processRows}</ul>`)}
      ${section("Disk", html`<p class="lead">R${id}: ${stateOf(replica)}</p>${keyed(id, html`<vsr-disk-verbs .app=${app}></vsr-disk-verbs>`)}`)}
      ${section("Network", html`<ul>${networkRows}</ul>`)}
      <vsr-clock-verbs .app=${app} ?hidden=${!shows(KEYWORDS.Clock)}></vsr-clock-verbs>
      ${section("Cluster", html`<ul>${clusterRows}</ul>`)}
      ${section("Random faults", this.#profiles(frame))}`;
  }

  /** Unlike the header's menu, these continue the run. @param {import("../../pure/types.js").Frame} frame */
  #profiles(frame) {
    const profile = profileKey(frame.faults.profile);
    return html`<div class="choice" role="group" aria-label="Fault profile">
        ${Object.keys(PROFILES).map((name) => html`<button aria-pressed=${profile === name} @click=${() => this.app.hand.act(`profile.${name}`)}>${name}</button>`)}
      </div>
      ${followsFromFaults(frame, this.catalog.settings).map((text) => html`<p class="follows">${text}</p>`)}
      <p class="soft">${PROFILES[profile]}. ${profile === "swarm" ? "Switching to it during a run changes only the network." : nothing}</p>`;
  }
}

customElements.define("vsr-faults", Faults);
