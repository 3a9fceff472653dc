/** What the visitor has picked in the shown run: the subject of the card, a fault tool, a table or a poll. */

import { wireEnds } from "../../pure/wires.js";
import { Slice } from "./slice.js";

/** @import { PollCursor } from "../../pure/analysis/poll-cursor.js" */
/** @import { Position } from "../../pure/link.js" */
/** @import { Inspected } from "../../pure/strip/spans.js" */

/**
 * What the open card is about. A replica's `event` is a decision to explain, and a span belongs to one branch.
 * An edit is about the fault in the `faultEdit` slice.
 * A verdict with `isHistory` shows its history in place of What happened.
 * A mark of the timeline says `at` which position it happened, since the playhead may be elsewhere.
 * @typedef {{ kind: "none" }
 *   | { kind: "cluster" }
 *   | { kind: "replicas", ids: number[], event?: number | null, text?: string, at?: Position }
 *   | { kind: "client", id: number }
 *   | { kind: "wire", a: string, b: string }
 *   | { kind: "packet", key: string, at?: Position }
 *   | { kind: "poll", cursor?: PollCursor }
 *   | { kind: "entry", op: number, replica: number | null }
 *   | { kind: "write", id: number }
 *   | { kind: "wait", wait: import("../../pure/types.js").LaneWait }
 *   | { kind: "edit" }
 *   | { kind: "latency" }
 *   | { kind: "verdict", invariant: string | null, at?: Position, isHistory?: boolean }
 *   | (Inspected & { branch: number })} Selection
 */

/**
 * @typedef {object} SelectionState
 * @property {Selection} target
 * @property {import("../tools.js").Tool | null} tool the armed fault tool
 * @property {number | null} lit an op pointed at: its cells, packets and events are lit
 * @property {(import("../../pure/table/choice.js").TableChoice & { tick: number }) | null} table what the visitor chose for the logs picture, and at which tick
 * @property {string | null} follow the op (`9`) or violated invariant (`I4`) of `target`, which every view highlights
 * @property {number} followedAt the tick at which `follow` was set
 * @property {import("../../pure/types.js").History | null} history of `follow`; null while it is being built
 * @property {PollCursor | null} poll what the Tasks level has selected within a tick
 */

/** @returns {SelectionState} */
const initial = () => ({
  target: { kind: "none" },
  tool: null,
  lit: null,
  table: null,
  follow: null,
  followedAt: 0,
  history: null,
  poll: null,
});

/** @extends {Slice<SelectionState>} */
export class SelectionSlice extends Slice {
  #store;

  /** @param {() => void} onChange @param {import("../store.js").Store} store */
  constructor(onChange, store) {
    super(initial(), onChange);
    this.#store = store;
  }

  /**
   * @param {number} id
   * @param {boolean} isAdded keep what was selected
   */
  selectReplica(id, isAdded) {
    this.select(toggleReplica(this.value.target, id, isAdded));
  }

  /** @param {number[]} ids */
  selectReplicas(ids) {
    this.select(ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids });
  }

  /** @param {number} id the replica that decided @param {number | null} event */
  selectDecision(id, event) {
    this.select({ kind: "replicas", ids: [id], event });
  }

  /** @param {number | null} replica whose copy is meant, if any @param {number} op */
  selectEntry(replica, op) {
    this.select({ kind: "entry", op, replica });
  }

  /** @param {number} id */
  selectWrite(id) {
    this.select({ kind: "write", id });
  }

  /** @param {string | null} invariant whose history to show */
  selectVerdict(invariant = null) {
    this.select({ kind: "verdict", invariant });
  }

  selectCluster() {
    this.select({ kind: "cluster" });
  }

  /** @param {number} id */
  selectClient(id) {
    this.select({ kind: "client", id });
  }

  /**
   * @param {string} from
   * @param {string} to whichever end comes first
   */
  selectWire(from, to) {
    const [a, b] = wireEnds(from, to);
    this.select({ kind: "wire", a, b });
  }

  /** @param {string} key */
  selectPacket(key) {
    this.select({ kind: "packet", key });
  }

  clear() {
    this.select({ kind: "none" });
  }

  /** Another run is shown. */
  reset() {
    this.set(initial());
  }

  /** @param {number | null} lit an op */
  light(lit) {
    if (lit !== this.value.lit) this.set({ lit });
  }

  /** @param {SelectionState["poll"]} poll */
  selectPoll(poll) {
    if (poll !== this.value.poll) this.set({ poll });
  }

  /**
   * @param {SelectionState["follow"]} follow opens that op's or violation's card; null closes only such a card
   * @param {boolean} isHistory an author has asked for the history itself, with an embed's `follow`
   */
  showHistory(follow, isHistory = false) {
    if (follow === this.value.follow) return;
    if (follow === null) this.clear();
    else if (follow.startsWith("I")) this.select({ kind: "verdict", invariant: follow, isHistory });
    else this.selectEntry(null, Number(follow));
  }

  /** @param {number} op */
  followOp(op) {
    this.selectEntry(null, op);
    this.#store.notices.say(`Following op ${op}.`);
  }

  /** @param {Inspected | null} inspected opens that span's card; null closes only such a card */
  inspect(inspected) {
    if (inspected) this.select({ ...inspected, branch: this.#store.state.run.branch });
    else if ("branch" in this.value.target) this.clear();
  }

  /** @param {import("../../pure/table/choice.js").TableChoice | null} choice null leaves it to the story card */
  showTable(choice) {
    const { shown, beside } = this.#store.state.run;
    this.set({ table: choice && { ...choice, tick: shown.tick } });
    beside?.app.store.selection.showTable(choice);
  }

  /** @param {Selection} target */
  select(target) {
    const { route, state } = this.#store;
    const follow = followOf(target);
    const isFaultTarget = state.route.panel === "faults" && target.kind === "replicas";
    this.#store.batch(() => {
      this.set({ target });
      if (target.kind === "poll" && target.cursor) this.set({ poll: { ...target.cursor, at: state.run.shown } });
      if (follow !== this.value.follow) this.set({ follow, followedAt: state.run.shown.tick, history: null });
      if (target.kind !== "none" && !isFaultTarget) route.closePanel();
    });
  }
}

/** @param {Selection} target @returns {Position | undefined} */
export const timeOf = (target) => ("at" in target ? target.at : undefined);

/** @param {Selection} target */
function followOf(target) {
  if (target.kind === "entry") return String(target.op);
  return target.kind === "verdict" ? target.invariant : null;
}

/**
 * @param {Selection} selection
 * @param {number} id
 * @param {boolean} isAdded
 * @returns {Selection}
 */
export function toggleReplica(selection, id, isAdded) {
  const before = selection.kind === "replicas" ? selection.ids : [];
  if (!isAdded) return before.length === 1 && before[0] === id ? { kind: "none" } : { kind: "replicas", ids: [id] };
  const ids = before.includes(id) ? before.filter((other) => other !== id) : [...before, id].sort((a, b) => a - b);
  return ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids };
}
