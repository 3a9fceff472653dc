/** The armed fault tool, and what picking a replica, client or link does while it is armed. */

/**
 * @typedef {"both" | "right" | "left"} Flow for a one-way partition, the direction in which packets still pass
 * @typedef {{ left: string[], right: string[], flow: Flow }} Draft a partition being built; nodes on neither side reach both
 * @typedef {"crash" | "restart" | "pause" | "isolate" | "slow" | "lie"} ReplicaTool
 * @typedef {"clog" | "cut" | "delay"} LinkTool
 * @typedef {{ kind: "replica", name: ReplicaTool }
 *   | { kind: "link", name: LinkTool, from: string | null, isOneWay: boolean, clogTicks: number }
 *   | { kind: "partition", name: "partition", draft: Draft }} Tool
 */

export class Tools {
  /**
   * @param {import("./store.js").Store} store
   * @param {import("./hand.js").Hand} hand
   */
  constructor(store, hand) {
    this.store = store;
    this.hand = hand;
  }
}
