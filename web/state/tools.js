/** The selected ("armed") fault tool, and what clicking a replica, client or link does with it. */

import { activeFaults, isValidSplit, partitionActs } from "../pure/faults.js";
import { arrangeLike } from "../pure/stage/partition-draft.js";
import { isClient, nodeNames, sideOf, splitOf } from "../pure/stage/sides.js";
import { useOn } from "../pure/stage/tools.js";
import { clusterOf } from "../pure/share/still.js";
import { clogTicksFor } from "../pure/speed.js";
import { branchOf } from "./store.js";

/**
 * @typedef {import("../pure/stage/sides.js").Split} Split
 * @typedef {{ kind: "link", name: string, from: string | null, isOneWay: boolean, clogTicks: number }} LinkTool from: the end that was picked first
 * @typedef {{ kind: "replica", name: string } | LinkTool | { kind: "partition", name: "partition", draft: Split }} Tool
 */

export const DELAY_TICKS = 20;

export class Tools {
  #store;
  #hand;
  /** The run in which the tool was armed. @type {number | undefined} */
  #run;
  /** The draft that was applied last, and its run. @type {{ draft: Split, run: number | undefined } | null} */
  #applied = null;

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./hand.js").Hand} hand
   */
  constructor(store, hand) {
    this.#store = store;
    this.#hand = hand;
    store.subscribe((state) => {
      if (state.tool && (state.scene !== "stage" || branchOf(state)?.run !== this.#run)) this.cancel();
    });
  }

  /** Arms a tool, or cancels it if it is armed. @param {Tool["name"]} name */
  toggle(name) {
    const { frame, tool } = this.#store.state;
    if (!frame || tool?.name === name) {
      this.cancel();
      return;
    }
    this.#run = branchOf(this.#store.state)?.run;
    this.#store.showScene("stage");
    const armed = this.#create(name, frame);
    this.#store.clearSelection();
    this.#store.change({ tool: armed });
  }

  /** @param {Tool["name"]} name @param {import("../pure/types.js").Frame} frame @returns {Tool} */
  #create(name, frame) {
    if (this.describe(name)?.needs === "link") return { kind: "link", name, from: null, isOneWay: false, clogTicks: clogTicksFor(this.#store.state) };
    if (name !== "partition") return { kind: "replica", name };
    const { selection } = this.#store.state;
    const current = this.arrange(splitOf(clusterOf(frame)));
    const selected = selection.kind === "replicas" ? selection.ids.map(String) : [];
    const others = current?.sides.slice(0, -1) ?? [selected];
    const last = [...nodeNames(frame.replica_count), ...(current?.sides.flat().filter(isClient) ?? [])].filter((node) => !others.flat().includes(node));
    return { kind: "partition", name, draft: { sides: [...others, last], flow: current?.flow ?? "both", isDraft: true } };
  }

  /** @param {Split | null} split @returns {Split | null} the partition, with its sides in the order that the user chose */
  arrange(split) {
    return arrangeLike(split, this.#applied?.run === branchOf(this.#store.state)?.run ? (this.#applied?.draft ?? null) : null);
  }

  cancel() {
    if (this.#store.state.tool) this.#store.change({ tool: null });
  }

  /** @param {string} node @returns {boolean} whether the armed tool applies to it */
  accepts(node) {
    const { tool } = this.#store.state;
    if (tool?.kind === "replica") return this.#replicaActs(tool.name, node).length > 0;
    if (tool?.kind === "link") return tool.from === null || tool.from === node || !isClient(tool.from) || !isClient(node);
    return tool !== null;
  }

  /** @param {string} name @returns {import("../pure/types.js").ToolText | undefined} the tool's row in the engine's table */
  describe(name) {
    return this.#store.state.frame?.tools.find((tool) => tool.name === name);
  }

  /** @param {string} name @param {string} node */
  #replicaActs(name, node) {
    const replicas = this.#store.state.frame?.replicas ?? [];
    const [tool, replica] = [this.describe(name), replicas[Number(node)]];
    return tool && replica ? useOn(tool, replica, replicas.length).acts : [];
  }

  /**
   * Uses the armed tool on a node, or selects the node if no tool is armed.
   * @param {string} node
   * @param {boolean} [extend] whether to add to the selection
   */
  pickNode(node, extend = false) {
    const { tool } = this.#store.state;
    if (!tool) {
      if (isClient(node)) this.#store.selectClient(Number(node.slice(1)));
      else this.#store.selectReplica(Number(node), extend);
    } else if (tool.kind === "replica") {
      const acts = this.#replicaActs(tool.name, node);
      if (acts.length > 0) this.#finish(acts);
    } else if (tool.kind === "partition") {
      const next = sideOf(tool.draft, node) + 1;
      this.moveTo(node, next < tool.draft.sides.length ? next : isClient(node) ? -1 : 0);
    } else if (tool.from === null || tool.from === node) this.configure({ from: tool.from === null ? node : null });
    else if (this.accepts(node)) this.pickLink(tool.from, node);
  }

  /** Uses the armed tool on a link, or selects the link if no tool is armed. @param {string} from @param {string} to */
  pickLink(from, to) {
    const { tool } = this.#store.state;
    if (!tool) this.#store.selectWire(from, to);
    if (tool?.kind !== "link") return;
    const lanes = tool.isOneWay ? [`${from}to${to}`] : [`${from}to${to}`, `${to}to${from}`];
    const action = tool.name === "clog" ? `clog.#.${tool.clogTicks}` : (this.describe(tool.name)?.action ?? "");
    this.#finish(tool.name === "cut" ? [`${tool.isOneWay ? "mute" : "cut"}.${from}-${to}`] : lanes.map((lane) => action.replace("#", lane)));
  }

  /** @param {Partial<LinkTool>} change */
  configure(change) {
    const { tool } = this.#store.state;
    if (tool?.kind === "link") this.#store.change({ tool: { ...tool, ...change } });
  }

  /** @param {string} node @param {number} side an index into the draft's sides; -1 lets a client reach every side */
  moveTo(node, side) {
    this.#editDraft(({ sides }) => ({
      sides: sides.map((nodes, index) => [...nodes.filter((other) => other !== node), ...(index === side ? [node] : [])].sort()),
    }));
  }

  /** Adds an empty side, and resets the direction, since only a two-sided partition can be one-way. */
  addSide() {
    this.#editDraft(({ sides }) => ({ sides: [...sides, []], flow: "both" }));
  }

  /** @param {import("../pure/stage/sides.js").Flow} flow */
  setFlow(flow) {
    this.#editDraft(() => ({ flow }));
  }

  /** @param {(draft: Split) => Partial<Split>} edit */
  #editDraft(edit) {
    const { tool } = this.#store.state;
    if (tool?.kind === "partition") this.#store.change({ tool: { ...tool, draft: { ...tool.draft, ...edit(tool.draft) } } });
  }

  /** Replaces the current partition. @param {Split} split */
  partition(split) {
    const { frame } = this.#store.state;
    if (!frame || !isValidSplit(split)) return;
    if (split.isDraft) this.#applied = { draft: split, run: branchOf(this.#store.state)?.run };
    this.#finish(partitionActs(frame, split));
  }

  /** @returns {import("../pure/faults.js").Fault[]} */
  get faults() {
    const { state } = this.#store;
    return state.frame ? activeFaults(state.frame) : [];
  }

  /** Undoes every active fault: heals the network, and restarts or resumes replicas. */
  heal() {
    const acts = this.#store.state.frame?.heal ?? [];
    this.#finish(acts.length > 0 ? acts : ["heal"]);
  }

  /** @param {string[]} acts */
  #finish(acts) {
    this.cancel();
    void this.#hand.act(...acts);
  }
}
