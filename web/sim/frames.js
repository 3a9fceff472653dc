/** Rebuilds whole frames from the engine's compact ones and its static tables. */

/** @typedef {import("../pure/types.js").Frame} Frame */

/**
 * @param {import("../pure/engine-types.js").Frame} frame
 * @param {Pick<Frame, "tools" | "aliases">} tables
 * @returns {Frame} the frame with the tools, and with each replica's faults merged into its `disk`
 */
export function withCacheFaults(frame, { tools, aliases } = { tools: [], aliases: [] }) {
  return {
    ...frame,
    tools,
    aliases,
    replicas: frame.replicas.map((replica) => ({ ...replica, disk: { ...replica.disk, ...frame.cache_faults[replica.id] } })),
  };
}

/**
 * @param {import("../pure/types.js").FrameTables} tables
 * @returns {(compact: import("../pure/types.js").CompactFrame) => Frame}
 */
export function frameExpander(tables) {
  const untouched = tables.mutations.map((text) => ({ ...text, on: false, hits: 0 }));
  return ({ frame, checks }) => ({
    ...withCacheFaults(frame, tables),
    mutations: untouched.map((rule) => frame.mutations.find(({ id }) => id === rule.id) ?? rule),
    checks: checks.map((counts, index) => ({ ...tables.checks[index], ...counts })),
  });
}
