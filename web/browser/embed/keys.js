/** The keyboard shortcuts of an embed: Space and Escape. Other keys are left to the focused control or to the host page. */

/** @param {import("../../state/parts.js").App} app */
export function listenToEmbedKeys({ store, time }) {
  window.addEventListener("keydown", (event) => {
    const { phase, tool, selection } = store.state;
    const target = /** @type {Element} */ (event.composedPath()[0]);
    if (phase !== "ready" || event.defaultPrevented) return;
    if (event.key === "Escape" && tool) store.change({ tool: null });
    else if (event.key === "Escape" && selection.kind !== "none") store.clearSelection();
    else if (event.key !== " " || target.closest("input, select, button, a, summary, [role=button]")) return;
    else if (!event.repeat) time.togglePlay();
    event.preventDefault();
  });
}
