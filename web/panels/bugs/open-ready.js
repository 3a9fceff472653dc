/** Opens a built-in experiment, from Find bugs or from the library’s search. */

/**
 * Opens the experiment's base run, and starts the experiment in “Compare settings”.
 * @param {import("../panel.js").App} app
 * @param {import("../../pure/analysis/ready-experiments.js").ReadyExperiment} ready
 */
export async function openReady({ commands, store }, { request }) {
  const onShown = () => {
    store.jobs.requestExperiment(request);
    store.route.showView("experiment");
  };
  await commands.open(request.base, { isCalm: true, isGiven: true, onShown });
}
