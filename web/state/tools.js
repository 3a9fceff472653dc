/** The selected ("armed") fault tool, and what clicking a replica, client or link does with it. */

import { SCREENS } from "../pure/routes.js";
import { activeFaults, dropActs, isValidSplit, partitionActs } from "../pure/faults.js";
import { SideOrder } from "../pure/partition/order.js";
import { isClient, nodeNames, sideOf, walledSplitOf } from "../pure/stage/sides.js";
import { useOn } from "../pure/stage/tools.js";
import { clusterOf } from "../pure/share/still.js";
import { clogTicksFor } from "../pure/speed.js";
import { captionMarks } from "../pure/story/card-marks.js";
import { askedAction, isWalkthrough, questionAt } from "../pure/story/outcomes.js";
import { cardInMotion, isReaderLed } from "../pure/story/playback.js";
import { branchOf, lessonOf } from "./store.js";
import { actOrAdvance } from "./story/moves.js";

/**
 * @typedef {import("../pure/stage/sides.js").Split} Split
 * @typedef {import("../pure/stage/tools.js").ReplicaFault} ReplicaFault
 * @typedef {{ kind: "link", name: string, action: string, from: string | null, isOneWay: boolean, clogTicks: number }} LinkTool from: the end that was picked first
 * @typedef {{ kind: "replica", name: string, fault: ReplicaFault } | LinkTool | { kind: "partition", name: "partition", draft: Split }} Tool
 */

export const DELAY_TICKS = 20;

export class Tools {
  #store;
  #commands;
  #now;
  /** The run in which the tool was armed. @type {number | undefined} */
  #run;
  #order = new SideOrder();
  /** @type {{ frame?: unknown, run?: number | undefined, split: Split | null }} */
  #drawn = { split: null };
  /** By frame. @type {WeakMap<object, import("../pure/types.js").StripFault[]>} */
  #incidents = new WeakMap();

  /**
   * @param {import("./store.js").Store} store
   * @param {import("./run/commands.js").Commands} commands
   * @param {import("./now.js").Now} now
   */
  constructor(store, commands, now) {
    this.#now = now;
    this.#store = store;
    this.#commands = commands;
    store.subscribe((state) => {
      // A panel would hide the tool's prompt on a phone.
      const isCovered = !SCREENS[state.route.screen].hasRun || state.route.panel !== null;
      if (state.selection.tool && (isCovered || branchOf(state)?.run !== this.#run)) this.cancel();
    });
  }

  /** Arms a tool, or cancels it if it is armed. @param {Tool["name"]} name */
  toggle(name) {
    if (this.#store.state.selection.tool?.name === name) this.cancel();
    else this.arm(name);
  }

  /** @param {Tool["name"]} name @param {ReplicaFault} [fault] the engine's tool, with other arguments */
  arm(name, fault = this.describe(name)) {
    const { frame } = this.#store.state.run;
    if (!frame) return;
    this.#run = branchOf(this.#store.state)?.run;
    this.#store.route.showRun();
    const armed = this.#create(name, fault, frame);
    this.#store.selection.clear();
    this.#store.route.closePanel();
    this.#store.selection.set({ tool: armed });
  }

  /** @param {Tool["name"]} name @param {ReplicaFault | undefined} fault @param {import("../pure/types.js").Frame} frame @returns {Tool} */
  #create(name, fault, frame) {
    const askedTicks = this.#asked(/clog\.[^.]+\.(\d+)(?:_|$)/);
    if (fault?.needs === "link")
      return {
        kind: "link",
        name,
        action: fault.action,
        from: null,
        isOneWay: false,
        clogTicks: Number(askedTicks ?? clogTicksFor({ ...this.#store.state.playback, frame })),
      };
    if (fault) return { kind: "replica", name, fault };
    const { target: selection } = this.#store.state.selection;
    const current = this.split;
    const selected = selection.kind === "replicas" ? selection.ids.map(String) : [];
    const others = current?.sides.slice(0, -1) ?? [selected];
    // The reader then has to pick only the first side of the partition that a story asks for, or that a lesson needs.
    const lastSide = /cut\.[c\d]+-([c\d]+)/;
    const asked = this.#asked(lastSide) ?? branchOf(this.#store.state)?.telling?.lesson?.attack.match(lastSide)?.[1];
    const askedClients = asked?.match(/c\d/g) ?? [];
    const clients = new Set([...(current?.sides.flat().filter(isClient) ?? []), ...askedClients]);
    const last = [...nodeNames(frame.replica_count), ...clients].filter((node) => !others.flat().includes(node));
    return { kind: "partition", name: "partition", draft: { sides: [...others, last], flow: current?.flow ?? "both" } };
  }

  /** @returns {string | undefined} the tool to press next: the one that a card asks for, or Heal outside a story */
  get suggested() {
    const { state } = this.#store;
    const [story, told] = [branchOf(state)?.telling, state.story.caption?.told];
    const isGuided = Boolean(told?.isWaiting || told?.outcome?.pauses || told?.outcome?.subject);
    if (story && told && isGuided && isWalkthrough(questionAt(story, told.number))) {
      // Earlier actions of the button only prepare for its last one.
      const verb = this.#asked(/([a-z-]+)[^_]*$/);
      return verb === "cut" ? "partition" : verb;
    }
    // A story's faults are deliberate, and its card has the main button.
    const { caption } = state.story;
    const asksToHeal = caption && !cardInMotion(caption, story) && captionMarks(caption, story)?.shows.includes("heal");
    // Healing would undo the attack that a lesson asks for.
    if (lessonOf(this.#store.state)) return undefined;
    if (caption && !["challenge", "aside"].includes(caption.step) && !asksToHeal) return undefined;
    return this.faults.some(({ control }) => control !== "heal") ? "heal" : undefined;
  }

  /** @param {RegExp} pattern @returns {string | undefined} its group, in the action that a story's card asks for */
  #asked(pattern) {
    const { state } = this.#store;
    return askedAction(branchOf(state)?.telling, state.story.caption?.told)?.match(pattern)?.[1];
  }

  /** @returns {Split | null} the partition that has a wall, with its sides from left to right */
  get split() {
    const { state } = this.#store;
    const { frame } = state.run;
    if (frame !== this.#drawn.frame) {
      const run = branchOf(state)?.run;
      if (run !== this.#drawn.run) this.#order = new SideOrder();
      this.#drawn = { frame, run, split: this.#order.arrange(frame && walledSplitOf(clusterOf(frame))) };
    }
    return this.#drawn.split;
  }

  cancel() {
    if (this.#store.state.selection.tool) this.#store.selection.set({ tool: null });
  }

  /** @param {string} node @returns {boolean} whether the armed tool applies to it */
  accepts(node) {
    const { tool } = this.#store.state.selection;
    if (tool?.kind === "replica") return Boolean(this.useOf(tool.fault, Number(node))?.acts.length);
    if (tool?.kind === "link") return tool.from === null || tool.from === node || !isClient(tool.from) || !isClient(node);
    return tool !== null;
  }

  /** @param {string} name @returns {import("../pure/types.js").ToolText | undefined} the tool's row in the engine's table */
  describe(name) {
    return this.#store.state.run.frame?.tools.find((tool) => tool.name === name);
  }

  /** What a fault would do to a replica now. @param {ReplicaFault} fault @param {number} id */
  useOf(fault, id) {
    const { frame } = this.#store.state.run;
    return frame?.replicas[id] && useOn(fault, frame.replicas[id], frame);
  }

  /** @param {ReplicaFault} fault @param {number} id */
  async inject(fault, id) {
    const acts = this.useOf(fault, id)?.acts ?? [];
    this.cancel();
    // The engine checks a batch against the state before it, so the crash must be a step of its own.
    const batches = fault.crashesFirst ? acts.map((act) => [act]) : [acts];
    await Promise.all(batches.map((batch) => this.#commands.act(...batch)));
  }

  /**
   * Uses the armed tool on a node, or selects the node if no tool is armed.
   * @param {string} node
   * @param {boolean} [extend] whether to add to the selection
   */
  pickNode(node, extend = false) {
    const { playback, run } = this.#store.state;
    const { tool } = this.#store.state.selection;
    if (!tool) {
      if (isClient(node)) this.#store.selection.selectClient(Number(node.slice(1)));
      else if (playback.figure?.togglesReplicas) this.#finish([`${run.frame?.replicas[Number(node)].up ? "crash" : "restart"}.${node}`]);
      else this.#store.selection.selectReplica(Number(node), extend);
    } else if (tool.kind === "replica") {
      if (this.accepts(node)) void this.inject(tool.fault, Number(node));
    } else if (tool.kind === "partition") {
      const next = sideOf(tool.draft, node) + 1;
      this.#moveTo(node, next < tool.draft.sides.length ? next : isClient(node) ? -1 : 0);
    } else if (tool.from === null || tool.from === node) this.configure({ from: tool.from === null ? node : null });
    else if (this.accepts(node)) this.pickLink(tool.from, node);
  }

  /** Uses the armed tool on a link, or selects the link if no tool is armed. @param {string} from @param {string} to */
  pickLink(from, to) {
    const { tool } = this.#store.state.selection;
    if (!tool) this.#store.selection.selectWire(from, to);
    if (tool?.kind !== "link") return;
    const lanes = tool.isOneWay ? [`${from}to${to}`] : [`${from}to${to}`, `${to}to${from}`];
    const action = tool.name === "clog" ? `clog.#.${tool.clogTicks}` : tool.action;
    this.#finish(tool.name === "cut" ? [`${tool.isOneWay ? "mute" : "cut"}.${from}-${to}`] : lanes.map((lane) => action.replace("#", lane)));
  }

  /** @param {Partial<LinkTool>} change */
  configure(change) {
    const { tool } = this.#store.state.selection;
    if (tool?.kind === "link") this.#store.selection.set({ tool: { ...tool, ...change } });
  }

  /** @param {string} node @param {number} side an index into the draft's sides; -1 lets a client reach every side */
  #moveTo(node, side) {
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
    const { tool } = this.#store.state.selection;
    if (tool?.kind === "partition") this.#store.selection.set({ tool: { ...tool, draft: { ...tool.draft, ...edit(tool.draft) } } });
  }

  /** Replaces the current partition. @param {Split} split */
  partition(split) {
    const { frame } = this.#store.state.run;
    if (!frame || !isValidSplit(split)) return;
    this.#order.prefer(split);
    const acts = partitionActs(frame, split);
    // Undo would otherwise be named after the first action, which only removes the old partition.
    this.#finish(acts, acts[0].startsWith("join.") ? "change the partition" : undefined);
  }

  /** Isolates or moves a node that was dragged, as one undo step. @param {import("../pure/partition/drag.js").Drop} drop */
  async drop(drop) {
    const { frame } = this.#store.state.run;
    if (!frame) return;
    this.#order.prefer(drop.split);
    this.cancel();
    const refusal = await this.#commands.actAs(drop.label, ...dropActs(frame, drop));
    if (refusal) this.#store.notices.notify(refusal, "warn");
  }

  /** @returns {import("../pure/faults.js").Fault[]} */
  get faults() {
    const { frame } = this.#store.state.run;
    return frame ? activeFaults(frame, this.split, () => this.#incidentsAt(frame)) : [];
  }

  /** The engine has no answer during a seek, while the frame stays on screen. @param {import("../pure/types.js").Frame} frame */
  #incidentsAt(frame) {
    const faults = this.#incidents.get(frame) ?? this.#now.strip(frame.tick, frame.tick, 1)?.faults;
    if (faults) this.#incidents.set(frame, faults);
    return faults ?? [];
  }

  /** Undoes every active fault: heals the network, and restarts or resumes replicas. */
  heal() {
    this.cancel();
    return this.#commands.send("edit", async (controls) => {
      const { state, notices } = this.#store;
      const acts = state.run.frame?.heal ?? [];
      // Any action ends a lesson's script, and on a phone this button is right under Next.
      const isAtLessonCard = isReaderLed(branchOf(state)?.telling) && state.story.caption?.step === "card";
      if (isAtLessonCard && this.faults.length === 0) notices.notify("There is nothing to heal.");
      else await actOrAdvance(controls, acts.length > 0 ? acts : ["heal"]);
    });
  }

  /** @param {string[]} acts @param {string} [name] for Undo */
  #finish(acts, name) {
    this.cancel();
    void this.#commands.send("edit", (controls) => actOrAdvance(controls, acts, name));
  }
}
