/** What each kind of fault does, in a sentence for its card. */

/** @import { ToolText } from "../types.js" */

/** By verb. A tool's own hint is terse, and may name an amount that this fault does not have. @type {Record<string, string>} */
const EFFECTS = {
  crash: "A crash cuts the power: only fsynced writes are certain to survive.",
  kill: "A kill ends the process: its memory is lost, but the page cache survives.",
  pause: "A paused replica does nothing, and keeps its memory.",
  cut: "A cut link drops every packet, in both directions.",
  mute: "A one-way partition drops every packet in one direction.",
  clog: "A clogged link queues its packets, and delivers them late.",
  delay: "A delay changes how long each packet takes on a link.",
  filter: "A filter drops the messages that it names, and lets the others pass.",
  hold: "A hold queues the messages that it names until they are released.",
  slow: "On a slow disk, every write and fsync takes longer.",
  skew: "Clock skew changes a replica’s timestamps, but not its timers.",
  corrupt: "After bit rot, the checksum on disk no longer matches.",
  punch: "The op’s prepare and header vanish from the WAL, as after a lost write.",
  misdirect: "A misdirected write overwrites the WAL slot of another op.",
};

/** @param {string} verb @param {ToolText[]} tools @returns {string | null} */
export function faultEffect(verb, tools) {
  const tool = tools.find(({ action }) => action === `${verb}.#`);
  return EFFECTS[verb] ?? (tool ? `${tool.hint}.` : null);
}
