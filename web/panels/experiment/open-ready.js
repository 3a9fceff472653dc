/** Opens a built-in experiment from the story library. */

/**
 * Opens the experiment's base run, and starts the experiment in the Compare view.
 * @param {import("../panel.js").App} app
 * @param {import("../../pure/analysis/ready-experiments.js").ReadyExperiment} ready
 */
export async function openReady({ opener, store }, { request }) {
  if (!(await opener.open(request.base, { isCalm: true, isGiven: true }))) return;
  store.change({ scene: "experiment", isExploring: true, isDrawerOpen: false, experiment: { ...request } });
}
