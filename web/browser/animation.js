/** The page's animation loop. It stops as soon as nothing moves, so a paused page or embed uses no CPU. */

/** @type {Set<(time: number) => boolean>} */
const steps = new Set();
let isScheduled = false;

/** Runs every step in the next frame. Call it after any change that a step may have to show. */
export function wake() {
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(() => {
    isScheduled = false;
  });
  // Each has its own callback, so that the panels render between two steps.
  for (const step of steps) requestAnimationFrame((time) => steps.has(step) && step(time) && wake());
}

/**
 * @param {(time: number) => boolean} step returns whether it needs another frame
 * @returns {() => void} removes the step
 */
export function onFrame(step) {
  steps.add(step);
  // The next frame may already be scheduled without it.
  requestAnimationFrame(wake);
  return () => void steps.delete(step);
}
