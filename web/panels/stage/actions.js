/** The actions for the selected replicas, log entry, link, client or packet. The stage places this card next to the selection. */

import { css, html, nothing } from "lit";
import { isEmbed } from "../../browser/host.js";
import { inGroup, restOf, sidesAct, writeAct } from "../../pure/acts.js";
import { isShown } from "../../pure/groups.js";
import { nodeLabel, nodeNames } from "../../pure/stage/sides.js";
import { staysClogged, wireOf } from "../../pure/wires.js";
import { isAboutOp, packetText } from "../../pure/message-kinds.js";
import { clogTicksFor } from "../../pure/speed.js";
import { addSpares, MACHINES_MAX } from "../../state/resize.js";
import { DELAY_TICKS } from "../../state/tools.js";
import { hasPower } from "../../pure/replica-state.js";
import { memberActions, membersAct, targetMembers } from "../../pure/stage/membership.js";
import { wide } from "../controls/sizes.js";
import { shared } from "../panel.js";
import { controlStyles, FaultPanel, icon } from "./controls.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {{ title: string, buttons: unknown[], note?: string, isSteady?: boolean }} Card isSteady: it keeps its size when its note changes */

export class Actions extends FaultPanel {
  /** @override */
  static styles = [
    shared,
    controlStyles,
    css`
      .card {
        display: flex;
        flex-wrap: wrap;
        gap: 3px;
        align-items: center;
        width: max-content;
        max-width: min(312px, 100cqw - 4px);
        padding: 4px 28px 4px 4px;
        border: 1px solid var(--ink);
        border-radius: 10px;
        background: var(--sheet);
        font-size: 13.5px;
      }
      b {
        padding: 0 6px;
        font-weight: 600;
      }
      button {
        flex: auto;
        padding: 0 7px;
      }
      [aria-disabled="true"] {
        opacity: 0.45;
      }
      small {
        flex: 100%;
        margin-right: -24px;
        padding-left: 6px;
        color: var(--soft);
        font-size: 12.5px;
      }
      .steady {
        width: 312px;
      }
      .steady small {
        min-height: 2lh;
      }
      .close {
        position: absolute;
        top: 5px;
        right: 2px;
        padding: 0 4px;
      }
    `,
  ];

  /** @override */
  get restMs() {
    return 100;
  }

  /** @override @param {Readonly<import("../../state/store.js").State>} state */
  watched(state) {
    return [state.run.frame, state.selection.target, state.story.caption, state.playback.pace, state.playback.isAutoPace];
  }

  /** @override */
  render() {
    const card = this.state.run.frame && this.#card(this.state.run.frame);
    if (!card || card.buttons.every((button) => button === nothing)) return nothing;
    return html`<div class="card ${card.isSteady ? "steady" : ""}" role="toolbar" aria-label="Actions">
      <b>${card.title}</b>
      ${card.buttons}
      ${card.note ? html`<small>${card.note}</small>` : nothing}
      <button class="quiet close" aria-label="Deselect" @click=${() => this.app.store.selection.clear()}>${icon("close")}</button>
    </div>`;
  }

  /** @param {Frame} frame @returns {Card | null} */
  #card(frame) {
    const { target: selection } = this.state.selection;
    switch (selection.kind) {
      case "replicas":
        return selection.op ? this.#entry(selection.ids[0], selection.op, frame) : this.#replicas(selection.ids, frame);
      case "wire":
        return this.#link(selection.a, selection.b, frame);
      case "packet":
        return this.#packet(selection.key);
      case "client":
        return this.#client(selection.id, frame);
      default:
        return null;
    }
  }

  /** The card stays open after an action, since its note says what that did. @param {number} id @param {number} op @param {Frame} frame @returns {Card | null} */
  #entry(id, op, frame) {
    const { hand, now, store } = this.app;
    const copies = now.copies(op)?.[id];
    if (!copies) return null;
    const button = (/** @type {string} */ control, /** @type {string} */ label, /** @type {string | false} */ act) =>
      this.allows(control) ? html`<button aria-disabled=${!act} @click=${() => (act ? hand.act(act) : store.notices.notify(`R${id} has no intact copy on disk.`))}>${label}</button>` : nothing;
    const follow = () => {
      store.selection.clear();
      store.selection.followOp(op);
    };
    const buttons = [
      button("corrupt", "Corrupt on disk", copies.in_wal && inGroup(`corrupt.${id}.op${op}.prepare`, frame)),
      frame.replicas[id].up ? button("crash", `Crash R${id}`, `crash.${id}`) : button("restart", `Restart R${id}`, `restart.${id}`),
      copies.in_snapshot ? button("corrupt-snapshot", "Corrupt snapshot", inGroup(`corrupt-snapshot.${id}`, frame)) : nothing,
      this.state.story.caption?.step === "challenge" ? nothing : html`<button class="quiet" @click=${follow}>Follow op ${op}</button>`,
    ];
    if (copies.in_snapshot && !copies.in_wal) buttons[0] = nothing;
    return { title: `Op ${op}`, buttons, note: `R${id} ${copies.text}`, isSteady: true };
  }

  /** @param {number[]} ids @param {Frame} frame @returns {Card} */
  #replicas(ids, frame) {
    const chosen = frame.replicas.filter(({ id }) => ids.includes(id));
    const up = chosen.filter((replica) => replica.up);
    const active = up.filter(({ paused }) => !paused);
    const rest = restOf(ids, frame.replica_count);
    const title = ids.map((id) => `R${id}`).join(", ");
    const isCut = rest.some((other) => ids.some((id) => hasCut(frame, String(id), String(other))));
    const powered = chosen.filter(hasPower);
    const hung = chosen.filter(({ disk }) => disk.hangs);
    /** @param {import("./controls.js").Control} control @param {string} verb @param {{ id: number }[]} replicas @param {string} act with `#` for the replica */
    const forAll = (control, verb, replicas, act = `${verb.toLowerCase()}.#`) =>
      this.#button(control, verb.replace(/ (to|of|on)$/, ""), `${verb} replica ${replicas.map(({ id }) => id).join(", ")}`, ...replicas.map(({ id }) => act.replace("#", String(id))));
    const [isolate, ...oneWay] = [
      isCut ? this.#button("partition", "Rejoin", `Rejoin ${title}`, sidesAct("join", ids, rest)) : this.#button("partition", "Isolate", `Isolate ${title}`, sidesAct("cut", ids, rest)),
      this.#button("partition", "Cut outbound", `Cut outbound links of ${title}`, sidesAct("mute", ids, rest)),
      this.#button("partition", "Cut inbound", `Cut inbound links of ${title}`, sidesAct("mute", rest, ids)),
    ];
    const [only] = chosen.length === 1 ? chosen : [];
    const changes = (only && this.allowsMembers ? memberActions(frame, only.id) : []).map(
      ({ label, name, act }) => html`<button aria-label=${name} @click=${(/** @type {MouseEvent} */ event) => this.#act(event, act)}>${label}</button>`,
    );
    const canStepDown = only?.up && only.primary && only.status === "normal" && frame.membership.members.length > 1;
    // The page has these in its list of faults, which acts on one replica.
    const isListed = this.offered === null && only !== undefined;
    const lastOp = only?.log.at(-1)?.op;
    const rare = (/** @type {unknown} */ button) => (isListed ? nothing : button);
    const buttons = [
      ...(up.length > 0 ? [forAll("crash", "Crash", powered), rare(forAll("kill", "Kill", up))] : [forAll("restart", "Restart", chosen), forAll("crash", "Cut power to", powered, "crash.#")]),
      active.length > 0 ? rare(forAll("pause", "Pause", active)) : forAll("pause", "Resume", up),
      ...(rest.length > 0 ? [isolate, ...oneWay.map(rare)] : []),
      hung.length > 0 ? forAll("hang", "Release disk of", hung, "hang.#.off") : rare(forAll("hang", "Hang disk of", chosen, "hang.#")),
      rare(forAll("partial-writeback", "Partial writeback on", powered.filter(({ disk }) => !disk.partial_writeback), "partial-writeback.#")),
      isListed && !only.up ? this.#replacement(only.id, frame) : nothing,
      ...this.regionActions.filter(({ region }) => ids.every((id) => region.replicas.includes(id))).map(({ label, hint, act }) => html`<button title=${hint} @click=${(/** @type {MouseEvent} */ event) => this.#act(event, act)}>${label}</button>`),
      canStepDown ? this.#button("step-down", "Step down", `Step down ${title}`, `step-down.${only.id}`) : nothing,
      ...changes,
      only && this.offered?.includes("corrupt") && lastOp ? html`<button @click=${() => this.app.store.selection.selectEntry(only.id, lastOp)}>Op ${lastOp}…</button>` : nothing,
      isListed ? this.#opens("faults", "More…") : nothing,
      this.#opens("inspector", "Details…"),
    ];
    const note = up.length > 0 ? "Crash cuts the power. Kill keeps the page cache." : "A power cut would lose the page cache.";
    return { title, buttons, note: !isListed && powered.length > 0 && this.allows("kill") && this.allows("crash") ? note : "" };
  }

  /** Replaces a member with a new machine, unless a spare is running. @param {number} id @param {Frame} frame */
  #replacement(id, frame) {
    const [members, added] = [targetMembers(frame), frame.replica_count];
    if (added === MACHINES_MAX || !members.includes(id) || frame.replicas.some((other) => other.up && !members.includes(other.id))) return nothing;
    const { app } = this;
    const replace = async () => (await addSpares(app, 1)) && app.hand.act(membersAct([...members.filter((other) => other !== id), added]));
    return html`<button title="Replays the run with one more machine, and changes the members" @click=${replace}>Replace with R${added}</button>`;
  }

  /** @param {string} a @param {string} b @param {Frame} frame @returns {Card} */
  #link(a, b, frame) {
    const title = `${nodeLabel(a)}–${nodeLabel(b)}`;
    const wires = [wireOf(frame, a, b), wireOf(frame, b, a)].filter((wire) => wire !== undefined);
    const clogged = wires.filter((wire) => staysClogged(wire, frame.tick));
    const clogTicks = clogTicksFor({ ...this.state.playback, frame: this.state.run.frame });
    const acts = (/** @type {string} */ verb, /** @type {number} */ ticks, on = wires) => on.map(({ from, to }) => `${verb}.${from}to${to}.${ticks}`);
    const buttons = [
      hasCut(frame, a, b) ? this.#button("partition", "Rejoin", `Rejoin ${title}`, `join.${a}-${b}`) : this.#button("partition", "Cut", `Cut ${title}`, `cut.${a}-${b}`),
      clogged.length > 0 ? this.#button("clog", "Unclog", `Unclog ${title}`, ...acts("clog", 1, clogged)) : this.#button("clog", "Clog", `Clog ${title}`, ...acts("clog", clogTicks)),
      this.#button("delay", "Delay", `Delay ${title}`, ...acts("delay", DELAY_TICKS)),
      ...wires.flatMap((wire) => {
        const way = `${nodeLabel(wire.from)} → ${nodeLabel(wire.to)}`;
        return [this.#button("partition", `Cut ${way}`, `Cut ${way}`, `mute.${wire.from}-${wire.to}`), this.#button("clog", `Clog ${way}`, `Clog ${way}`, ...acts("clog", clogTicks, [wire]))];
      }),
      this.#opens("inspector", "Details…"),
    ];
    return { title: `Link ${title}`, buttons };
  }

  /** @param {string} key @returns {Card | null} */
  #packet(key) {
    const packet = this.state.run.packets.find((other) => other.key === key);
    if (!packet) return null;
    const buttons = [
      this.#button("drop", "Drop", "Drop this packet", `drop.${key}`),
      this.#button("delay-packet", "Delay", `Delay this packet by ${DELAY_TICKS * 10} ms`, `delay-packet.${key}.${DELAY_TICKS}`),
      this.#button("dup", "Duplicate", "Duplicate this packet", `dup.${key}`),
      this.#button("deliver", "Deliver", "Deliver this packet now", `deliver.${key}`),
      followButton(this.app, packet),
      this.#opens("inspector", "Details…"),
    ];
    return { title: `${packetText(packet.kind, packet.op, packet.to, packet.message)}, ${nodeLabel(packet.from)} → ${nodeLabel(packet.to)}`, buttons };
  }

  /** @param {number} id @param {Frame} frame @returns {Card} */
  #client(id, frame) {
    const replicas = nodeNames(frame.replica_count);
    const [label, verb] = replicas.some((replica) => hasCut(frame, `c${id}`, replica)) ? ["Rejoin", "join"] : ["Isolate", "cut"];
    // The client may have become busy since this was rendered.
    const write = (/** @type {MouseEvent} */ event) => this.#act(event, writeAct(this.state.run.frame ?? frame, id));
    const buttons = [
      this.allows("more") ? html`<button aria-label="Write from C${id}" @click=${write}>Write</button>` : nothing,
      this.#button("partition", label, `${label} C${id}`, `${verb}.c${id}-${replicas.join("")}`),
      this.#opens("inspector", "Details…"),
    ];
    return { title: `C${id}`, buttons };
  }

  /** @param {import("../../pure/routes.js").PanelName} tab @param {string} label */
  #opens(tab, label) {
    return isEmbed ? nothing : html`<button class="quiet" @click=${() => this.app.store.route.showPanel(tab)}>${label}</button>`;
  }

  /** @param {import("./controls.js").Control} control @param {string} label @param {string} name @param {string[]} acts */
  #button(control, label, name, ...acts) {
    if (!this.allows(control) || acts.length === 0) return nothing;
    return html`<button aria-label=${name} @click=${(/** @type {MouseEvent} */ event) => this.#act(event, ...acts)}>${label}</button>`;
  }

  /**
   * During playback or on a small screen, the card would cover the cluster's reaction, so it closes. It stays for the keyboard, whose focus it holds.
   * @param {MouseEvent} event
   * @param {string[]} acts
   */
  async #act(event, ...acts) {
    await this.app.hand.act(...acts);
    if (event.detail > 0 && (this.state.playback.isPlaying || !matchMedia(wide.cssText).matches)) this.app.store.selection.selectReplicas([]);
  }
}

/**
 * @param {import("../panel.js").App} app
 * @param {import("../../pure/types.js").Packet} packet
 */
export function followButton({ store, now }, packet) {
  const { kind, op, group } = packet;
  if (!isAboutOp(kind) || op < 1) return nothing;
  const follow = () => {
    if (!isShown(packet, store.state.run.frame)) now.showGroup(group);
    store.selection.clear();
    store.selection.followOp(op);
  };
  return html`<button @click=${follow}>Follow op ${op}</button>`;
}

/** @param {Frame} frame @param {string} a @param {string} b */
function hasCut(frame, a, b) {
  return wireOf(frame, a, b)?.cut || wireOf(frame, b, a)?.cut;
}

customElements.define("vsr-actions", Actions);
