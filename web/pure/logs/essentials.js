/** Reduces Logs to the entries, for a figure that hides extras: no checkpoints, repair requests or notes. */

/** @import { LogCell, LogsData } from "./types.js" */

/** @template {LogsData} Data @param {Data} data @returns {Data} */
export function entriesOnly(data) {
  if (data.mode !== "logs") return data;
  const logs = data.logs.map((log) => ({ ...log, checkpoint: 0, cells: withoutSnapshot(log.cells) }));
  return { ...data, logs, repairs: [], changes: { ...data.changes, truncated: [], timestamps: [] } };
}

/** @param {LogCell[]} cells @returns {LogCell[]} in which a snapshot's ops look like any executed ones */
function withoutSnapshot(cells) {
  // A snapshot does not keep its ops' views, but only view 0 can precede view 0.
  const oldest = cells.find(({ view }) => view !== undefined);
  const colour = oldest?.view === 0 ? { view: 0, hue: oldest.hue } : { hue: -1 };
  return cells.map((cell) => (cell.state === "snapshot" ? { ...cell, state: "done", ...colour } : cell));
}
