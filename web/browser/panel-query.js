/** The open panels and the selection, as the `panels` and `select` keys of a shared URL. */

import { recordedParts } from "../pure/fault-edit/handle.js";
import { faultEntry } from "../pure/strip/spans.js";
import { LOGS } from "../pure/table/choice.js";
import { PANEL_NAMES } from "../pure/routes.js";
import { nodeNames } from "../pure/stage/sides.js";
import { inspectedOf, showsTable } from "../state/store.js";

/** @param {Readonly<import("../state/store.js").State>} state @param {URLSearchParams} query */
export function writePanels(state, query) {
  const { target: selection } = state.selection;
  const span = inspectedOf(state) ?? editedSpan(state);
  const panels = [
    span && `${span.kind}-${span.id}-${span.tick}`,
    selection.kind === "verdict" && "invariants",
    selection.kind === "cluster" && "inspector",
    selection.kind === "poll" && "poll",
    state.route.panel,
  ].filter(Boolean);
  if (panels.length > 0) query.set("panels", panels.join("."));
  if (selection.kind === "replicas") query.set("select", selection.ids.join("") + (selection.event ? `.e${selection.event}` : ""));
  if (selection.kind === "entry" && selection.replica !== null) query.set("select", `${selection.replica}.op${selection.op}`);
  if (selection.kind === "write") query.set("select", `w${selection.id}`);
  if (selection.kind === "client") query.set("select", `c${selection.id}`);
  if (selection.kind === "wire") query.set("select", `${selection.a}-${selection.b}`);
  if (selection.kind === "packet") query.set("select", selection.key);
}

/** The recipient gets the fault's ordinary card, which does not show the future. @param {Readonly<import("../state/store.js").State>} state */
function editedSpan({ faultEdit: { session }, run }) {
  const [part] = session?.preview ? recordedParts(session.preview.strip, session.preview.fault) : [];
  return part ? faultEntry(part, Math.max(part.from, run.shown.tick)).inspected : null;
}

/** Ignores what the page or the run does not have. @param {import("../state/store.js").Store} store @param {URLSearchParams} query */
export function showPanels(store, query) {
  const panels = query.get("panels")?.split(/[., ]/) ?? [];
  // In earlier releases, `explore` showed the logs picture.
  const isExplore = panels.includes("explore");
  if (isExplore && !showsTable(store.state, false)) store.selection.showTable(LOGS);
  if (panels.includes("inspector")) store.selection.selectCluster();
  if (panels.includes("poll")) store.selection.select({ kind: "poll" });
  select(store, query.get("select"));
  for (const word of panels) {
    const [, kind, id, tick] = /^(outage|fault|view)-(\d{1,10})-(\d{1,7})$/.exec(word) ?? [];
    if (kind === "outage" || kind === "fault" || kind === "view") store.selection.inspect({ kind, id: Number(id), tick: Number(tick), isOpen: true });
  }
  if (panels.includes("invariants") && store.state.selection.target.kind !== "verdict") store.selection.selectVerdict();
  for (const panel of PANEL_NAMES) if (panels.includes(panel)) store.route.showPanel(panel);
}

/** @param {import("../state/store.js").Store} store @param {string | null} name */
function select(store, name) {
  const { frame } = store.state.run;
  if (!frame || !name) return;
  const link = frame.links.find(({ from, to }) => name === `${from}-${to}`);
  const [, id, op] = /^(\d)\.op(\d{1,9})$/.exec(name) ?? [];
  const [, decider, event] = /^(\d)\.e(\d{1,9})$/.exec(name) ?? [];
  if (frame.replicas[Number(id)]) store.selection.selectEntry(Number(id), Number(op));
  else if (frame.replicas[Number(decider)]) store.selection.selectDecision(Number(decider), Number(event));
  else if (/^w\d{1,9}$/.test(name)) store.selection.selectWrite(Number(name.slice(1)));
  else if (link) store.selection.selectWire(link.from, link.to);
  else if (nodeNames(frame.client_count, "c").includes(name)) store.selection.selectClient(Number(name.slice(1)));
  else if (/^c?\dtoc?\d\.\d+$/.test(name)) store.selection.selectPacket(name);
  else if (/^\d+$/.test(name)) store.selection.selectReplicas(frame.replicas.map(({ id }) => id).filter((id) => name.includes(String(id))));
}
