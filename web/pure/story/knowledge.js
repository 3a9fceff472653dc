/** What a replica knows at a decision: its own state, the logs reported to it, and the messages that it gets next. */

import { entryName } from "../data.js";
import { KINDS } from "../message-kinds.js";
import { viewText } from "../views.js";

/** @import { Details, Frame, Packet, ViewChangeTable } from "../types.js" */

/**
 * @typedef {object} Source a run that is at the decision
 * @property {() => Frame} frame
 * @property {(groups: Frame["groups"]) => Packet[]} packets
 * @property {(kind: string, name: string) => Details | null} details
 * @property {(view: number) => ViewChangeTable | null} viewChange
 * @typedef {{ op: number, view: number, word: string }} Entry
 * @typedef {{ name: string, from: string, entries: Entry[] }} Log from: the view in which it was last up to date
 * @typedef {{ summary: string, ops: number[], logs: Log[], facts: string[] }} Knowledge
 */

const OPS_MAX = 4;

/** @param {string} node `0` or `c0` */
const nodeName = (node) => (node.startsWith("c") ? node.toUpperCase() : `R${node}`);

/** @param {Source} run @param {number} id @param {number[]} named the ops of the card's subject @returns {Knowledge} */
export function knowledgeOf(run, id, named) {
  const frame = run.frame();
  const { up, view, log_view, log, commit_max, acks } = frame.replicas[id];
  if (!up) return { summary: `R${id} is down.`, ops: [], logs: [], facts: [] };
  const own = entriesOf(log.flatMap(({ op, view, label }) => (label ? { ...label, op, view } : [])));
  const logs = reportedLogs(run.viewChange(view), id);
  const facts = acks.map(({ op, from }) => `Acks of op ${op}: ${from.map((each) => `R${each}`).join(", ") || "none"}.`);
  for (const { key, kind, from, to, due, isHeld, group } of run.packets(frame.groups)) {
    const isArriving = to === `${id}` && group === frame.group && !isHeld && due <= frame.tick + 1;
    const details = isArriving && run.details("message", key);
    if (!details) continue;
    if (KINDS[kind] === "DoViewChange") {
      const entries = entriesOf(frame.payloads.find(({ packets }) => packets.includes(key))?.entries ?? []);
      logs.push({ name: `R${from}’s log`, from: new Map(details.fields).get("log from") ?? "", entries });
    } else {
      const fields = details.fields.map((field) => field.join(" "));
      facts.push(`${[`${details.title} from ${nodeName(from)}`, ...fields].join(", ")}.`);
    }
  }
  logs.push({ name: "Your log", from: `view ${viewText(log_view)}`, entries: own });
  const held = logs.flatMap(({ entries }) => entries.map(({ op }) => op));
  const ops = [...new Set(named.length > 0 ? named : held)].sort((a, b) => a - b).slice(-OPS_MAX);
  const committed = commit_max > 0 ? `Known to be committed: up to op ${commit_max}` : "No op is known to be committed";
  return { summary: `R${id} in view ${viewText(view)}. ${committed}.`, ops, logs, facts };
}

/** @param {ViewChangeTable | null} table @param {number} id @returns {Log[]} */
function reportedLogs(table, id) {
  if (table?.primary !== id || table.progress !== "in-progress") return [];
  return table.rows.flatMap(({ log_view, cells }, sender) => {
    if (sender === id || cells.length === 0) return [];
    const entries = entriesOf(cells.flatMap(({ entry }) => entry ?? []));
    return { name: `R${sender}’s log`, from: `view ${viewText(log_view)}`, entries };
  });
}

/** @param {(Parameters<typeof entryName>[0] & { op: number | null, view: number | null })[]} entries */
function entriesOf(entries) {
  return entries.map((entry) => ({ op: entry.op ?? 0, view: entry.view ?? 0, word: entryName(entry) }));
}
