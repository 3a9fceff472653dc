/** Describes in one line how the cluster is reacting to faults, from the engine's replica states, timers and events. */

import { delivers, healthOf } from "./health.js";

/**
 * @typedef {import("../types.js").Frame} Frame
 * @typedef {import("../types.js").Replica} Replica
 * @typedef {{ tone: "ok" | "waiting" | "stalled", text: string }} Narration
 * @typedef {{ tick: number, kind: string, view: number | null, latency?: number | null }} Mark
 */

const LIST = new Intl.ListFormat("en-GB");

/** @param {number} ticks */
const seconds = (ticks) => `${(Math.ceil(ticks / 10) / 10).toFixed(1)}\u00a0s`;

/** @param {Replica[]} replicas */
const names = (replicas) => (replicas.length > 3 ? `${replicas.length} replicas` : LIST.format(replicas.map(({ id }) => `R${id}`)));

/** @param {Replica[]} replicas @param {string} state */
const are = (replicas, state) => (replicas.length === 0 ? "" : `${names(replicas)} ${replicas.length === 1 ? "is" : "are"} ${state}. `);

/** @param {Replica | undefined} replica @param {string} name */
const ticksLeft = (replica, name) => replica?.timers.find(({ timer }) => timer === name)?.left;

/**
 * @param {Frame} frame
 * @param {Mark[]} marks the group's timeline events up to this frame
 * @returns {Narration}
 */
export function narrate(frame, marks) {
  const { replicas, quorums } = frame;
  if (replicas.every(({ status }) => status === "booting")) return { tone: "waiting", text: "The replicas are starting." };
  const { phase, members, view } = healthOf(frame);
  const id = view % replicas.length;
  const running = replicas.filter(({ up, paused }) => up && !paused);
  const recovering = running.filter(({ status }) => status !== "normal" && status !== "view-change");
  const down = are(replicas.filter(({ up }) => !up), "down") + are(replicas.filter(({ up, paused }) => up && paused), "paused") + are(recovering, "recovering");
  if (phase === "no-quorum") {
    const hasPrimary = members.some(({ primary, status }) => primary && status === "normal") && members.length < quorums.replication;
    const need = hasPrimary ? `a commit needs ${quorums.replication}` : `a view change needs ${quorums.view_change}`;
    return { tone: "stalled", text: `${down}No quorum: ${need} of ${replicas.length} connected, and the largest group has ${members.length}.` };
  }
  const apart = running.filter((replica) => !members.includes(replica) && !recovering.includes(replica) && replica.view <= view);
  const isPartial = apart.some((replica) => members.some((member) => delivers(frame, replica.id, member.id)));
  const cause = down + are(apart, phase === "available" && isPartial ? "cut off from the primary" : "cut off");
  if (phase === "available") return { tone: "ok", text: cause + availableText(frame, marks, view, cause !== "") };
  const primary = replicas[id];
  const wait = (/** @type {string} */ text) => /** @type {Narration} */ ({ tone: "waiting", text: cause + text });
  if (phase === "view-change") {
    if (primary && members.includes(primary)) {
      const logs = primary.view === view ? primary.log_votes.length : 0;
      const isStarting = logs >= quorums.view_change || primary.log_view === view;
      return wait(isStarting ? `R${id} is starting view ${view}.` : `View change to view ${view}: R${id} has ${logs} of the ${quorums.view_change} logs it needs.`);
    }
    const left = Math.max(...members.map((replica) => ticksLeft(replica, "view-change-wait") ?? 0));
    return wait(`View ${view} cannot start without R${id}; ${left ? `it times out in ${seconds(left)}` : `voting for view ${view + 1}`}.`);
  }
  const backups = members.filter(({ status }) => status === "normal");
  if (backups.length === 0) return wait("No replica knows of a running primary yet.");
  if (primary && running.includes(primary) && primary.status === "normal" && !primary.abdicated && backups.some((backup) => delivers(frame, id, backup.id))) {
    const left = ticksLeft(primary, "abdicate");
    return wait(`R${id}’s heartbeats arrive, but too few acks return${left ? `; R${id} abdicates in ${seconds(left)}` : ""}.`);
  }
  const timeouts = backups.map((replica) => ticksLeft(replica, "heartbeat-wait") ?? 0).sort((a, b) => a - b);
  const left = timeouts[quorums.view_change - 1] ?? timeouts.at(-1);
  return wait(left ? `The backups get no heartbeat and time out in ${seconds(left)}.` : `The backups timed out and are voting for view ${view + 1}.`);
}

/** @param {Frame} frame @param {Mark[]} marks @param {number} view @param {boolean} isDegraded */
function availableText({ replicas, clients, links }, marks, view, isDegraded) {
  const primary = `R${view % replicas.length}`;
  const entered = marks.find((mark) => mark.kind === "view" && mark.view === view);
  const later = entered ? marks.slice(marks.indexOf(entered)) : [];
  // A failover is news until the next fault or repair.
  if (entered && !later.some(({ kind }) => kind === "crash" || kind === "restart" || kind === "wire")) {
    const delayed = later.find(({ kind, tick, latency }) => kind === "reply" && latency && tick - latency <= entered.tick);
    if (delayed?.latency) return `${primary} started view ${view}; requests resumed after ${seconds(delayed.latency)}.`;
    const waiting = clients.find(({ since_tick: since }) => since !== null && since <= entered.tick);
    return `${primary} started view ${view}${waiting ? `; C${waiting.id} is still retrying its request` : ""}.`;
  }
  const queued = links.reduce((sum, { clogged, waiting }) => sum + (clogged ? waiting : 0), 0);
  const clogs = queued === 0 ? "" : ` ${queued} ${queued === 1 ? "packet is" : "packets are"} queued on clogged links.`;
  return (isDegraded ? `${primary} still has a quorum in view ${view}.` : `${primary} is the primary of view ${view} and has a quorum.`) + clogs;
}
