/** The open panels and the selection, as the `panels` and `select` keys of a shared URL. */

import { nodeNames } from "../pure/stage/sides.js";
import { LIST } from "../pure/strip/spans.js";
import { inspectedOf } from "../state/store.js";

/** The word for each side panel. @type {Record<import("../state/store.js").Tab, string>} */
const TABS = { events: "event-log", run: "settings", faults: "faults", protocol: "rules", checks: "invariants", inspector: "inspector" };

/** @param {Readonly<import("../state/store.js").State>} state @param {URLSearchParams} query */
export function writePanels(state, query) {
  const { isExploring, scene, areEventsOpen, isDrawerOpen, tab, selection } = state;
  const span = inspectedOf(state);
  const panels = [
    isExploring && scene === "stage" && "explore",
    areEventsOpen && "events",
    span && (span.kind === "list" ? "list" : `${span.kind}-${span.id}-${span.tick}`),
    isDrawerOpen && TABS[tab],
  ].filter(Boolean);
  if (panels.length > 0) query.set("panels", panels.join("."));
  if (selection.kind === "replicas") query.set("select", selection.ids.join("") + (selection.op ? `.op${selection.op}` : ""));
  if (selection.kind === "client") query.set("select", `c${selection.id}`);
  if (selection.kind === "wire") query.set("select", `${selection.a}-${selection.b}`);
  if (selection.kind === "packet") query.set("select", selection.key);
}

/** Ignores what the page or the run does not have. @param {import("../state/store.js").Store} store @param {URLSearchParams} query */
export function showPanels(store, query) {
  const panels = query.get("panels")?.split(/[., ]/) ?? [];
  if (panels.includes("explore")) store.setExploring(true);
  if (panels.includes("events")) store.setEventsOpen(true);
  if (panels.includes("list")) store.inspect(LIST);
  for (const word of panels) {
    const [, kind, id, tick] = /^(outage|fault)-(\d{1,7})-(\d{1,7})$/.exec(word) ?? [];
    if (kind === "outage" || kind === "fault") store.inspect({ kind, id: Number(id), tick: Number(tick), isOpen: true });
  }
  for (const [tab, word] of Object.entries(TABS)) if (panels.includes(word)) store.showTab(/** @type {keyof typeof TABS} */ (tab));

  const { frame } = store.state;
  const name = query.get("select");
  if (!frame || !name) return;
  const link = frame.links.find(({ from, to }) => name === `${from}-${to}`);
  const [, id, op] = /^(\d)\.op(\d{1,9})$/.exec(name) ?? [];
  if (frame.replicas[Number(id)]) store.selectEntry(Number(id), Number(op));
  else if (link) store.selectWire(link.from, link.to);
  else if (nodeNames(frame.client_count, "c").includes(name)) store.selectClient(Number(name.slice(1)));
  else if (/^c?\dtoc?\d\.\d+$/.test(name)) store.selectPacket(name);
  else if (/^\d+$/.test(name)) store.selectReplicas(frame.replicas.map(({ id }) => id).filter((id) => name.includes(String(id))));
}
