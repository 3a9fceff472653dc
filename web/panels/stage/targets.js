/** The transparent layer over the drawing that makes replicas, clients and links clickable, focusable and readable by screen readers, and describes the logs. */

import { nothing, svg } from "lit";
import { guard } from "lit/directives/guard.js";
import { repeat } from "lit/directives/repeat.js";
import { entryName } from "../../pure/data.js";
import { taggedSides } from "../../pure/partition/draw.js";
import { columnsOf, trayOf } from "../../pure/stage/draw-log.js";
import { visibleLinks } from "../../pure/stage/draw-network.js";
import { curveOf, curvePath, placeOf, pointOn, round } from "../../pure/stage/geometry.js";
import { regionOf } from "../../pure/stage/regions.js";
import { isClient, nodeLabel, nodeNames, quorumsBySide, sideOf } from "../../pure/stage/sides.js";
import { nodeNear, TOUCH_SIZE, targetSize } from "../../pure/stage/stage-motion.js";
import { clusterOf } from "../../pure/share/still.js";
import { markedViolations } from "../../pure/violations.js";
import { wireOf, wireWords } from "../../pure/wires.js";
import { diskFaults, isClockOff, roleInTruth } from "../../pure/replica-state.js";
import { membershipNote } from "../../pure/stage/membership.js";
import { viewText } from "../../pure/views.js";

/** @typedef {import("../../pure/types.js").Frame} Frame */
/** @typedef {import("../../pure/stage/layout.js").Layout} Layout */
/** @typedef {import("../panel.js").App} App */

/** @param {App} app @param {Frame} frame @param {import("../../pure/share/still.js").Still} cluster @param {Layout} layout */
export function nodeTargets({ store, tools }, frame, cluster, layout) {
  const { tool, target: selection } = store.state.selection;
  const tagged = taggedSides(cluster);
  const split = tagged?.split ?? layout.split;
  const quorums = tagged?.verdicts ?? (split ? quorumsBySide(cluster, split) : []);
  const selected = tool?.kind === "link" ? [tool.from] : [...selectedNodes(selection), ...polledNodes(store.state)];
  return [...nodeNames(frame.replica_count), ...nodeNames(frame.client_count, "c")].map((node) => {
    const { x, y } = placeOf(layout, node);
    const half = targetSize(layout, node);
    const side = sideOf(split, node);
    const region = regionOf(frame, node);
    const where = (region ? `, region ${region.name}` : "") + (side < 0 ? "" : `, side ${side + 1} (${quorums[side]?.title})`);
    const reports = isClient(node) ? cluster.focus?.clients[Number(node.slice(1))].reports : undefined;
    const seen = reports?.map(({ wordings }) => `, ${wordings[0]}`).join("") ?? "";
    return svg`<rect class="node" role="button" tabindex="0" data-node=${node} aria-label=${describeNode(frame, node) + seen + where}
      aria-pressed=${selected.includes(node)} aria-disabled=${tool ? !tools.accepts(node) : nothing}
      x=${round(x - half.x)} y=${round(y - half.y)} width=${round(2 * half.x)} height=${round(2 * half.y)} rx=${isClient(node) ? 10 : round(half.x)}/>`;
  });
}

/** @param {Readonly<import("../panel.js").State>} state */
function polledNodes({ selection: { target, poll } }) {
  return target.kind === "poll" && poll?.replica !== undefined ? [String(poll.replica)] : [];
}

/** @param {import("../../state/slices/selection.js").Selection} selection */
function selectedNodes(selection) {
  if (selection.kind === "wait") return [selection.wait.lane];
  return selection.kind === "replicas" ? selection.ids.map(String) : selection.kind === "client" ? [`c${selection.id}`] : [];
}

/**
 * @param {{ replica: number, label: string, event: number | null, box: { left: number, top: number, right: number, bottom: number } }} decision
 * @param {boolean} isTabStop
 * @param {boolean} isPhone
 * @param {Frame | null} frame
 */
export function decisionTarget({ replica, label, event, box }, isTabStop, isPhone, frame) {
  const rule = event === null ? null : frame?.decisions.find((each) => each.event === event)?.rule;
  const title = rule ? svg`<title>Written rule: ${rule}</title>` : nothing;
  const height = Math.max(isPhone ? TOUCH_SIZE : 24, box.bottom - box.top);
  return svg`<rect class="decision" role="button" tabindex=${isTabStop ? 0 : -1} aria-label="R${replica}: ${label}"
    data-decider=${replica} data-event=${event ?? nothing} rx="12"
    x=${round(box.left)} y=${round((box.top + box.bottom - height) / 2)} width=${round(box.right - box.left)} height=${height}>${title}</rect>`;
}

/** @param {Frame} frame @param {string} node */
function describeNode(frame, node) {
  const client = isClient(node) && frame.clients[Number(node.slice(1))];
  if (client) {
    const state = client.state === "waiting" || client.state === "registering" ? `waiting for R${client.target}` : "idle";
    const name = client.id === frame.own_client ? `Your client, C${client.id}` : `Client ${client.id}`;
    return `${name}, ${state}${client.queued > 0 ? `, ${client.queued} queued` : ""}`;
  }
  const replica = frame.replicas[Number(node)];
  if (!replica) return "";
  const role = roleInTruth(replica, frame);
  const note = membershipNote(replica, role, frame);
  const facts = [
    `Replica ${node}, ${role}`,
    note ?? `view ${viewText(replica.view)}`,
    replica.up && note === undefined && `committed ${replica.commit_min} of ${replica.head}`,
    ...diskFaults(replica),
    frame.lags[replica.id] > 0 && `${frame.lags[replica.id]} behind`,
    isClockOff(replica) && "clock skew",
    markedViolations(frame).some(({ replicas }) => replicas.includes(replica.id)) && "involved in a violation",
  ];
  return facts.filter(Boolean).join(", ");
}

/** @param {App} app @param {Frame} frame @param {Layout} layout */
export function linkTargets({ store }, frame, layout) {
  const { tool, target: selection } = store.state.selection;
  // A link's line has no direction, so a one-way fault is placed by picking its two ends instead.
  if (tool && (tool.kind !== "link" || tool.isOneWay)) return nothing;
  return guard([layout, selection, clusterOf(frame).lanes.length, frame.links.map(wireWords).join(""), ...frame.clients.map(({ target }) => target)], () =>
    linkButtons(frame, layout, selection),
  );
}

/** @param {Frame} frame @param {Layout} layout @param {import("../../state/slices/selection.js").Selection} selection */
function linkButtons(frame, layout, selection) {
  // An upright phone has room for a finger on each link of up to five replicas.
  const isRoomy = layout.height > 0.9 * layout.width && frame.replica_count <= 5;
  return repeat(
    visibleLinks(clusterOf(frame), layout),
    ({ a, b }) => `${a}-${b}`,
    ({ a, b }) => {
      const curve = curveOf(layout, a, b);
      const middle = pointOn(curve, 0.5);
      const isClear = isRoomy && nodeNear(layout, middle, 12) === undefined;
      const faults = [wireWords(wireOf(frame, a, b)), wireWords(wireOf(frame, b, a))].filter(Boolean).join("; ");
      return svg`<g class="link" role="button" tabindex="0" data-link="${a}-${b}" aria-label="Link ${nodeLabel(a)}–${nodeLabel(b)}${faults && `: ${faults}`}"
          aria-pressed=${selection.kind === "wire" && selection.a === a && selection.b === b}>
        <path d=${curvePath(curve)}/><circle cx=${round(middle.x)} cy=${round(middle.y)} r=${isClear ? TOUCH_SIZE / 2 : 12} />
      </g>`;
    },
  );
}

/** @type {Record<import("../../pure/stage/logs.js").Cell["state"], string>} */
const CELL_WORDS = {
  "": "missing",
  known: "on disk",
  done: "committed",
  memory: "in memory",
  header: "header only",
  snapshot: "in the snapshot",
  truncated: "truncated",
  plain: "present",
};

/**
 * Describes each log to screen readers, and outlines the entries of the op that is pointed at.
 * @param {import("../../pure/share/still.js").Still} still
 * @param {Layout} layout
 * @param {number | null} lit
 */
export function logTargets(still, layout, lit) {
  const { log } = layout;
  if (!log) return nothing;
  const columns = columnsOf(still, log);
  const column = columns.find(({ op }) => op === lit);
  return still.replicas.map(({ cells, standing }, id) => {
    if (standing !== undefined) return nothing;
    const { x, y, width, height } = trayOf(layout, log, `${id}`, columns);
    const { tiles = [], struck = [] } = still.focus?.logs[id] ?? {};
    const entries = still.focus ? [...tiles, ...struck].map(describeTile) : columns.map(({ index, op }) => describeCell(op, cells[index]));
    return svg`<rect class="log" role="img" aria-label="Log of R${id}: ${entries.join("; ") || "no entries shown"}"
        x=${round(x - width / 2)} y=${round(y - height / 2)} width=${width} height=${height}/>
      ${column ? svg`<rect class="lit" x=${round(x + column.x - column.width / 2 - 1)} y=${round(y - column.height / 2 - 1)} width=${column.width + 2} height=${column.height + 2} rx="4"/>` : nothing}`;
  });
}

/** @param {import("../../pure/focus/types.js").Tile} tile */
function describeTile({ op, word, status }) {
  return status ? [`op ${op}`, word && `“${word}”`, status].filter(Boolean).join(", ") : `op ${op}, unknown to you`;
}

/** @param {number} op @param {import("../../pure/stage/logs.js").Cell} cell */
function describeCell(op, { state, request, view, isDamaged, isBroken }) {
  const facts = [
    `op ${op}${view === undefined ? "" : ` of view ${viewText(view)}`}`,
    request && (request.text ? `“${request.text}”` : entryName(request)),
    CELL_WORDS[state],
    isDamaged && "damaged on disk",
    isBroken && "violates an invariant",
  ];
  return facts.filter(Boolean).join(", ");
}
