/** What the visitor has picked in the shown run: a target, a fault tool, an op, a span or a poll. */

import { wireEnds } from "../../pure/wires.js";
import { Slice } from "./slice.js";

/**
 * @typedef {{ kind: "none" } | { kind: "replicas", ids: number[], op?: number } | { kind: "client", id: number }
 *   | { kind: "wire", a: string, b: string } | { kind: "packet", key: string }} Selection
 */

/**
 * @typedef {object} SelectionState
 * @property {Selection} target
 * @property {import("../tools.js").Tool | null} tool the armed fault tool
 * @property {number | null} lit an op pointed at: its cells, packets and events are lit
 * @property {(import("../../pure/table/choice.js").TableChoice & { tick: number }) | null} table what the visitor chose for the log table, and at which tick
 * @property {string | null} follow the op (`9`) or violated invariant (`I4`) whose history is open
 * @property {number} followedAt the tick at which `follow` was set
 * @property {import("../../pure/types.js").History | null} history of `follow`; null while it is being built
 * @property {(import("../../pure/strip/spans.js").Inspected & { branch: number }) | null} inspected the run strip's card, which belongs to one branch
 * @property {import("../../pure/analysis/schedule.js").PollCursor | null} poll what the Executor view has selected within a tick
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
  inspected: null,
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
    this.#select(toggleReplica(this.value.target, id, isAdded));
  }

  /** @param {number[]} ids */
  selectReplicas(ids) {
    this.#select(ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids });
  }

  /** @param {number} id @param {number} op an entry in that replica's log */
  selectEntry(id, op) {
    this.#select({ kind: "replicas", ids: [id], op });
  }

  /** @param {number} id */
  selectClient(id) {
    this.#select({ kind: "client", id });
  }

  /**
   * @param {string} from
   * @param {string} to whichever end comes first
   */
  selectWire(from, to) {
    const [a, b] = wireEnds(from, to);
    this.#select({ kind: "wire", a, b });
  }

  /** @param {string} key */
  selectPacket(key) {
    this.#select({ kind: "packet", key });
  }

  clear() {
    this.#select({ kind: "none" });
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

  /** @param {SelectionState["follow"]} follow */
  showHistory(follow) {
    if (follow !== this.value.follow) this.set({ follow, followedAt: this.#store.state.run.shown.tick, history: null });
  }

  /** Shows the history of an op that the visitor chose, in place of any other card. @param {number} op */
  followOp(op) {
    this.#store.batch(() => {
      this.showHistory(String(op));
      this.inspect(null);
      this.#store.route.closePanel();
    });
    this.#store.notices.say(`Following op ${op}.`);
  }

  /** Opens the card of a span in place of a panel, or closes it. @param {import("../../pure/strip/spans.js").Inspected | null} inspected */
  inspect(inspected) {
    this.#store.batch(() => {
      this.set({ inspected: inspected && { ...inspected, branch: this.#store.state.run.branch } });
      if (inspected) this.#store.route.closePanel();
    });
  }

  /** @param {import("../../pure/table/choice.js").TableChoice | null} choice null leaves it to the story card */
  showTable(choice) {
    const { shown, beside } = this.#store.state.run;
    this.set({ table: choice && { ...choice, tick: shown.tick } });
    beside?.app.store.selection.showTable(choice);
  }

  /** @param {Selection} target */
  #select(target) {
    this.set({ target });
  }
}

/**
 * @param {Selection} selection
 * @param {number} id
 * @param {boolean} isAdded
 * @returns {Selection}
 */
export function toggleReplica(selection, id, isAdded) {
  const before = selection.kind === "replicas" && !selection.op ? selection.ids : [];
  if (!isAdded) return before.length === 1 && before[0] === id ? { kind: "none" } : { kind: "replicas", ids: [id] };
  const ids = before.includes(id) ? before.filter((other) => other !== id) : [...before, id].sort((a, b) => a - b);
  return ids.length === 0 ? { kind: "none" } : { kind: "replicas", ids };
}
