/** The rows of More…: the engine's tools, and the faults that have no single target. */

import { primaryOf } from "../../pure/faults.js";
import { regionActions } from "../../pure/stage/regions.js";
import { controlName } from "../../pure/stage/tools.js";
import { mayEdit } from "../../state/store.js";
import { searchIn } from "../settings/catalog-panel.js";

/** @import { Frame, ToolText } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */

/**
 * @typedef {object} Fault
 * @property {string} key
 * @property {string} control the name by which a challenge allows it
 * @property {string} label
 * @property {string} hint
 * @property {string} topic
 * @property {string} keywords other names that a search finds it by
 * @property {ToolText} [tool] if it needs a replica or a link
 * @property {() => unknown} [run] if it does not
 */

const TOPICS = ["Common", "Process", "Network", "Disk", "Clock", "Cluster", "Random faults"];
/** Listed first. Crash, Partition and Clog have buttons of their own. */
const COMMON = ["kill", "pause", "wipe", "slow", "delay"];
const PROCESS = ["crash", "kill", "pause", "restart", "boot"];
const ROLLING_HINT = "Kill one replica. Then select that fault on the timeline, give it a length, and choose Repeat";

/** @type {Record<string, string>} */
const KEYWORDS = {
  crash: "power loss",
  kill: "SIGKILL",
  pause: "GC SIGSTOP freeze resume stall hang",
  wipe: "disk loss amnesia format",
  tear: "torn",
  fill: "full",
  hang: "hung stall stuck",
  slow: "stall fsync latency",
  misdirect: "misdirected write",
  skew: "offset drift",
  delay: "slow latency",
  cut: "partition one-way",
  mute: "partition one-way asymmetric",
};

/** Replaces the engine's texts where they describe fixed arguments, or are ambiguous in this list. @type {Record<string, Partial<ToolText>>} */
const TEXTS = {
  boot: { hint: "Restarts with a wrong cluster size, which only an empty disk accepts" },
  pause: { label: "Pause process" },
  corrupt: { label: "Corrupt an op" },
  punch: { label: "Erase an op" },
  misdirect: { label: "Misdirect an op", hint: "Its prepare overwrites another op, and the disk loses both" },
  skew: { hint: "Negative is behind, or slow. Timers are not affected" },
};

/** @param {ToolText} tool */
function topicOf({ name, needs }) {
  if (PROCESS.includes(name)) return "Process";
  if (needs === "link" || name === "mute") return "Network";
  return needs === "clock" ? "Clock" : "Disk";
}

/** @param {Frame} frame @returns {Fault[]} */
function targetedFaults(frame) {
  const tools = frame.tools.flatMap((tool) => {
    if (tool.name !== "cut") return { ...tool, ...TEXTS[tool.name] };
    // Like a disk fault, a one-way cut applies to a replica in any state.
    const mute = { ...tool, name: "mute", needs: /** @type {const} */ ("disk") };
    return [
      tool,
      { ...mute, label: "Cut outbound", hint: "No other replica hears it", action: "mute.#-*" },
      { ...mute, label: "Cut inbound", hint: "It hears no other replica", action: "mute.*-#" },
    ];
  });
  return tools.map((tool) => {
    const { name, label, hint } = tool;
    const topic = COMMON.includes(name) ? "Common" : topicOf(tool);
    const keywords = `${name} ${topicOf(tool)} ${KEYWORDS[name] ?? ""}`;
    return { key: label, control: controlName(frame, name), label, hint, topic, keywords, tool };
  });
}

/** @param {App} app @param {Frame} frame @returns {Fault[]} by topic */
export function faultsOf(app, frame) {
  const { commands, tools, store } = app;
  /** @type {(topic: string, control: string, label: string, hint: string, run: () => unknown) => Fault} */
  const row = (topic, control, label, hint, run) => ({ key: label, topic, control, label, hint, run, keywords: control });
  const regions = regionActions(frame).map(({ region, label, hint, act }) => ({
    ...row("Cluster", "fail-region", label, hint, () => commands.act(act)),
    key: `region ${region.name}`,
  }));
  const stepDown = () => commands.act(`step-down.${primaryOf(frame)}`);
  const beginRolling = () => {
    tools.arm("kill");
    store.notices.notify(`${ROLLING_HINT}.`);
  };
  const faults = [
    row("Network", "partition", "Partition the network", "Splits the nodes into sides", () => tools.toggle("partition")),
    ...targetedFaults(frame),
    row("Cluster", "members", "Change members…", "Adds, removes or replaces replicas", () => store.route.showDialog("members")),
    row("Cluster", "step-down", "Step down", "The primary hands over to a backup, without a timeout", stepDown),
    ...(mayEdit(store.state) ? [row("Cluster", "kill", "Rolling restart", ROLLING_HINT, beginRolling)] : []),
    ...regions,
    ...(regions.length > 0
      ? []
      : [row("Cluster", "set", "Fail a region…", "Opens Settings, where you first place the replicas in regions", () => searchIn(app, "settings", "regions"))]),
    row("Cluster", "settle", "Quiesce", "Stops fault injection and heals at least a quorum, which must then converge", () => commands.act("settle")),
    row("Random faults", "set", "Packet loss and other rates…", "Opens Settings", () => store.route.showPanel("settings")),
  ];
  const rank = (/** @type {Fault} */ { control }) => COMMON.indexOf(control);
  return faults.sort((a, b) => TOPICS.indexOf(a.topic) - TOPICS.indexOf(b.topic) || rank(a) - rank(b));
}
