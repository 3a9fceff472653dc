/** Opens an experiment that has a run of its own: a built-in one, or the same comparison with pauses. */

/**
 * Opens the experiment's base run, and starts the experiment in “Compare settings”.
 * @param {import("../panel.js").App} app
 * @param {{ request: import("../../pure/analysis/experiment.js").ExperimentRequest }} ready
 */
export async function openReady({ commands, store }, { request }) {
  const onShown = () => {
    store.jobs.requestExperiment(request);
    store.route.showView("experiment");
  };
  await commands.open(request.base, { isCalm: true, isGiven: true, onShown });
}
