/** A drawable snapshot of the cluster: replicas, logs, clients, link faults and packets in flight. */

import { clientStatus, LONG_WAIT_TICKS, ownWrite, writeState } from "../data.js";
import { secondsText } from "../format.js";
import { isShown } from "../groups.js";
import { outlooksOf } from "../stage/forecast.js";
import { carriedCells, CELLS, isBusy, logsOf } from "../stage/logs.js";
import { hueIndex } from "../stage/palette.js";
import { onTheirWay } from "../stage/in-flight.js";
import { markedViolations } from "../violations.js";
import { staysClogged } from "../wires.js";
import { isAboutOp } from "../message-kinds.js";
import { displayedTimer, diskFaults, isClockOff, isSpareRole, roleInTruth } from "../replica-state.js";
import { membershipNote } from "../stage/membership.js";
import { randomSplitOf } from "../stage/sides.js";
import { withoutMembers } from "../views.js";

/** @typedef {import("../stage/logs.js").Cell} StillCell */
/** @import { Pill } from "../decisions/choice.js" */

/**
 * @typedef {object} StillReplica
 * @property {string} role
 * @property {number} view
 * @property {number} wait the fraction of its current timeout that is left, 0 to 1. While joining: the fraction of the snapshot that it has
 * @property {string | undefined} [standing] its membership, shown in place of its log
 * @property {StillCell[]} cells one for each of the `ops`
 * @property {number[]} [truncated] the ops that it truncated recently
 * @property {string} [truncatedText] the message in them, if they are a single write
 * @property {number} [commit] its commit point, in a busy cluster
 * @property {{ ops: number, head: number } | undefined} [lag] how many committed ops it lacks, if that is more than its log shows
 * @property {boolean} [isInFirstView] whether no election has followed a change of members
 * @property {boolean} [hidesView]
 * @property {boolean} [isNext] whether it is to be the primary of the view that it is changing to
 * @property {boolean} hasDiskTrouble
 * @property {boolean} isClockOff
 * @property {boolean} isBroken whether it is involved in an invariant violation whose cause has not been fixed
 */

/** @typedef {{ state: "idle" | "registers" | "asks", request: number, target: number, queued: number, note?: string, hasRead?: boolean, result?: WriteResult, own?: [word: string, stage: string] }} StillClient own: set for the visitor's own client */
/** @typedef {{ name: string, state: "queued" | "pending" | "acknowledged" | "lost" }} WriteResult what became of a client's last write */

/**
 * @typedef {object} StillLane one direction of a network link that has a fault
 * @property {string} from
 * @property {string} to
 * @property {"" | "cut" | "partitioned"} block
 * @property {boolean} isClogged
 * @property {number} waiting
 * @property {number} ticksLeft ticks until the clog ends; 0 if it is random, or lasts until healed
 * @property {"" | "filter" | "hold"} sign
 * @property {string[]} [kinds] the messages that it drops or holds
 * @property {number} delay extra latency, in ticks
 */

/**
 * @typedef {{ from: string, to: string, kind: number, message?: string | undefined, hue: number, op: number, part: number, isQueued: boolean, isStopped?: boolean, isLost?: boolean, cells?: import("../stage/logs.js").CarriedCell[] | undefined }} StillPacket
 *   part: progress along its link, 0 to 1; op: -1 for none; isLost: a cut or a filter will drop it; cells: the entries that it carries
 */

/**
 * @typedef {{ replicas: StillReplica[], clients: StillClient[], lanes: StillLane[], packets: StillPacket[], quorums: [number, number], outlooks: import("../types.js").Outlook[] | null, ops: number[], kept: number[], idleClogs?: string[][], hidesNames?: boolean, decision?: Pill | undefined, hiddenDecisions?: Pill["kind"][], isPredicting?: boolean, mentions?: import("../stage/mentions.js").Mentions | undefined, subject?: import("../stage/subject.js").Subject, focus?: import("../focus/types.js").Focus, groupName?: string, draft?: Draft, randomSplit?: import("../stage/sides.js").Split | null, reserved?: import("../draw/place.js").Box[] }} Still
 *   a drawable snapshot of the cluster. quorums: replication and view change; outlooks: by replica, null in older codes; ops: those in the
 *   logs, none in older codes; kept: the ops to show first; idleClogs: the ends of randomly clogged links that hold nothing;
 *   mentions: what the sentence names; subject: what a guided frame is about; focus: what a card's `Subject:` adds;
 *   randomSplit: the random partition, with its links that are also cut. A code holds only its lanes;
 *   reserved: where the page lays a button over the drawing
 */

/**
 * @typedef {object} Draft a network partition that the visitor has picked but not applied
 * @property {import("../stage/sides.js").Split} split
 * @property {import("../types.js").Outlook[]} outlooks by replica, if it were applied
 */

const LOCAL_READ_TICKS = 20;
/** A smaller lag shows as missing entries. */
const LAG_MIN = 3;

/** A log that awaits a snapshot can consist of a header alone. @param {import("../types.js").Replica} replica */
const lastHeld = ({ log, checkpoint, commit_min }) => log.findLast(({ label }) => label)?.op ?? Math.max(checkpoint, commit_min);

/**
 * @param {import("../types.js").Frame} frame
 * @param {import("../types.js").Packet[]} packets
 * @param {number} now virtual time in ticks, with a fraction
 * @param {import("../stage/forecast.js").Forecast} [forecast]
 * @param {import("../stage/mentions.js").Mentions} [mentions] what the shown sentence names
 * @param {number} [followed] an op to show even if no log has it
 * @returns {Still}
 */
export function stillOf(frame, packets, now, forecast = {}, mentions = undefined, followed = 0) {
  const { ops, kept, cells } = logsOf(frame, mentions?.ops ?? [], followed);
  const seen = packets.length === 0 ? [] : onTheirWay(packets, frame.links, now).filter(({ packet }) => isShown(packet, frame));
  return {
    ops,
    kept,
    mentions,
    ...groupName(frame),
    replicas: frame.replicas.map((replica) => {
      const role = roleInTruth(replica, frame);
      const timer = replica.up && !replica.paused && !isSpareRole(role) ? displayedTimer(replica) : null;
      const [part, whole] = role === "joining" ? [replica.transfer?.have, replica.transfer?.of] : [timer?.left, timer?.of];
      return {
        role,
        view: withoutMembers(replica.view),
        wait: (part ?? 0) / Math.max(1, whole ?? 1),
        standing: membershipNote(replica, role, frame),
        cells: cells[replica.id],
        truncated: [...new Set(frame.truncated.flatMap((each) => (each.replica === replica.id ? [each.entry.op] : [])))].sort((a, b) => a - b),
        ...truncatedText(frame, replica.id),
        ...(isBusy(frame) && { commit: replica.commit_min }),
        ...(frame.lags[replica.id] >= LAG_MIN && { lag: { ops: frame.lags[replica.id], head: lastHeld(replica) } }),
        ...(replica.view === frame.first_view && { isInFirstView: true }),
        hasDiskTrouble: diskFaults(replica).length > 0,
        isClockOff: isClockOff(replica),
        isBroken: markedViolations(frame).some(({ replicas }) => replicas.includes(replica.id)),
      };
    }),
    clients: frame.clients.map(({ id, state, request, target, queued }) => ({
      state: state === "waiting" ? "asks" : state === "registering" ? "registers" : "idle",
      request,
      target,
      queued,
      ...writeNote(frame, id, state !== "waiting" && state !== "registering"),
      ...localRead(frame, id),
      ...(id === frame.own_client && { own: ownStatus(frame) }),
    })),
    quorums: [frame.quorums.replication, frame.quorums.view_change],
    outlooks: outlooksOf(frame, forecast),
    randomSplit: randomSplitOf(frame.links.filter((wire) => wire.partitioned)),
    idleClogs: frame.links.filter((wire) => wire.waiting === 0 && isRandomClog(wire, frame)).map(({ from, to }) => [from, to]),
    lanes: frame.links
      .map((wire) => laneWith(wire, frame))
      .filter(({ block, isClogged, sign, delay }) => block !== "" || isClogged || sign !== "" || delay > 0),
    packets: seen.map((position) => stillPacket(frame, position)),
  };
}

/** @param {import("../types.js").Frame} frame @param {import("../stage/in-flight.js").PacketPosition} position @returns {StillPacket} */
export function stillPacket(frame, { packet, part, isQueued, isStopped, isLost }) {
  const { from, to, kind, message, view, op } = packet;
  return {
    from,
    to,
    kind,
    ...(message && { message }),
    hue: hueIndex(view),
    op: isAboutOp(kind) ? op : -1,
    part,
    isQueued,
    isStopped,
    isLost,
    cells: carriedCells(frame, packet),
  };
}

/**
 * What became of the last message that a user wrote through this client.
 * @param {import("../types.js").Frame} frame
 * @param {number} client
 * @param {boolean} isIdle
 */
function writeNote({ data: { writes } }, client, isIdle) {
  const write = writes.findLast((each) => each.client === client);
  if (!write?.text || !(isIdle || write.state === "pending")) return {};
  const [text, state] = [write.text, writeState(write)];
  const letters = [...text];
  return { note: `“${letters.length > 5 ? `${letters.slice(0, 4).join("")}…` : text}” ${state === "acknowledged" ? "acked" : state}` };
}

/** @param {import("../types.js").Frame} frame @returns {[string, string]} the own client's word and its stage, or empty strings */
function ownStatus(frame) {
  const write = ownWrite(frame);
  if (!write) return ["", ""];
  const [status, waited] = [clientStatus(write), frame.tick - write.tick];
  return [write.text ?? "", status === "waiting" && waited >= LONG_WAIT_TICKS ? `waiting ${secondsText(waited)}` : status];
}

/** A single topic partition goes without saying. @param {import("../types.js").Frame} frame */
function groupName({ group, groups }) {
  if (groups.filter(({ name }) => name !== "meta").length < 2) return {};
  return { groupName: group === "meta" ? "metadata group" : `topic partition ${Number(group.slice(1))}` };
}

/**
 * A `read-local` sends no packet, so for a moment its client points at the replica and shows the result.
 * @param {import("../types.js").Frame} frame
 * @param {number} client
 */
function localRead({ data: { read }, tick }, client) {
  if (read?.client !== client || read.replica === null || tick > read.tick + LOCAL_READ_TICKS) return {};
  return { target: read.replica, hasRead: true, note: read.texts ? `read: ${read.texts.length || "empty"}` : "read failed" };
}

/** @type {WeakMap<import("../types.js").Frame, Still>} */
const clusters = /* @__PURE__ */ new WeakMap();

/** The snapshot of a frame without its packets, cached because several panels need it. @param {import("../types.js").Frame} frame */
export function clusterOf(frame) {
  const still = clusters.get(frame) ?? stillOf(frame, [], frame.tick);
  clusters.set(frame, still);
  return still;
}

/** The engine's `Quorums::of`, for codes that carry no quorums. @param {number} count @returns {[number, number]} */
export function standardQuorums(count) {
  const replication = Math.min(3, Math.ceil(count / 2));
  return count === 2 ? [2, 2] : [replication, count - replication + 1];
}

/**
 * @param {number} replicas
 * @param {number} clients
 * @param {string} members their ids; all replicas if it has none
 * @returns {Still} a cluster before anything has happened
 */
export function idleStill(replicas, clients, members = "") {
  const ids = members.match(/\d/g)?.map(Number);
  const cells = Array.from({ length: CELLS }, () => ({ state: /** @type {const} */ (""), hue: 0, isDamaged: false }));
  const within = (/** @type {number} */ count, /** @type {number} */ max) => Array.from({ length: Math.min(max, Math.max(1, Math.trunc(count) || 1)) });
  return {
    ops: cells.map((_, index) => index + 1),
    kept: [],
    replicas: within(replicas, 9).map((_, id) => ({
      role: ids?.includes(id) === false ? "spare" : id === Math.min(...(ids ?? [0])) ? "primary" : "backup",
      view: 0,
      wait: Number(ids?.includes(id) ?? true),
      cells,
      hasDiskTrouble: false,
      isClockOff: false,
      isBroken: false,
    })),
    clients: within(clients, 8).map(() => ({ state: "idle", request: 0, target: 0, queued: 0 })),
    quorums: standardQuorums(replicas),
    outlooks: null,
    lanes: [],
    packets: [],
  };
}

/** @param {import("../types.js").Wire} wire @param {import("../types.js").Frame} frame */
function isRandomClog(wire, { tick, active_faults: spans }) {
  return staysClogged(wire, tick) && !spans.some(({ kind, links }) => kind === "clog" && links.includes(`${wire.from}to${wire.to}`));
}

/**
 * @param {import("../types.js").Wire} wire
 * @param {import("../types.js").Frame} frame
 * @returns {StillLane}
 */
function laneWith(wire, frame) {
  const { tick, active_faults: spans, faults } = frame;
  const { from, to, cut, partitioned, waiting, filtered, held_kinds: held, extra_delay_ticks: extra } = wire;
  const fixed = spans.find(({ kind, links }) => kind === "fixed-delay" && links.includes(`${from}to${to}`));
  const delay = fixed ? Math.max(0, fixed.delay_ticks - faults.delay_mean_ticks) : extra;
  const isRandom = isRandomClog(wire, frame);
  const clogged = isRandom ? waiting > 0 : staysClogged(wire, tick);
  const ticksLeft = clogged && !isRandom ? (wire.clogged_until ?? tick) - tick : 0;
  const kinds = filtered.length > 0 ? filtered : held;
  const block = cut ? "cut" : partitioned ? "partitioned" : "";
  return {
    from,
    to,
    block,
    isClogged: clogged,
    ticksLeft,
    waiting: clogged ? waiting : 0,
    sign: filtered.length > 0 ? "filter" : held.length > 0 ? "hold" : "",
    ...(kinds.length > 0 && { kinds }),
    delay,
  };
}

/** @param {import("../types.js").Frame} frame @param {number} id of a replica @returns {Pick<StillReplica, "truncatedText">} */
function truncatedText({ truncated }, id) {
  const [only, other] = truncated.filter(({ replica }) => replica === id);
  return only?.entry.text && !other ? { truncatedText: only.entry.text } : {};
}
