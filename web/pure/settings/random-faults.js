/** Compares a run's random faults with its fault profile, and lists the actions that switch to another profile. */

import { profileKey } from "../new-run.js";

/** @import { Frame, SettingEntry } from "../types.js" */
/** @typedef {{ frame: Frame, settings: SettingEntry[] }} Run */

/** The rates at which faults end. */
const RECOVERY_RATES = ["restart", "cluster-restart", "unpartition"];
const LATENCY = ["delay-mean", "delay-min"];

/** @param {SettingEntry} setting @returns {boolean} whether choosing a profile replaces it */
export function belongsToProfile(setting) {
  const isRecovery = [...RECOVERY_RATES, "clog-mean"].includes(setting.key);
  return setting.is_fault_source || setting.topic_id === "partitions" || isRecovery;
}

/** @param {Frame} frame */
const skewedReplicas = ({ replicas }) => replicas.filter(({ clock }) => clock.offset_micros !== 0 || clock.drift_ppm !== 0);

/** Clock skew is drawn once, in tick 1, so it is over when the clocks are reset. @param {Run} run */
function activeSources({ frame, settings }) {
  const sources = settings.filter((setting) => setting.is_fault_source && Number(setting.value) > 0);
  const hasSkew = frame.tick === 0 || skewedReplicas(frame).length > 0;
  return sources.filter(({ topic_id }) => topic_id !== "clocks" || hasSkew);
}

/** @param {Frame} frame @returns {string} a run with the same profile, unchanged. Only swarm depends on the cluster */
export function profileLink({ faults: { profile }, seed, replica_count: replicas }) {
  return `v=1&faults=${profile}${profileKey(profile) === "swarm" ? `&seed=${seed}&replicas=${replicas}` : ""}`;
}

/** @param {Run} run @param {SettingEntry[]} preset */
const changedFrom = ({ settings }, preset) => settings.filter(({ value }, index) => value !== preset[index].value);

/**
 * @param {Run} run
 * @param {SettingEntry[] | undefined} preset the settings of `profileLink`; the profile `none` needs none
 * @returns {string | null} what to call the random faults, or null if the profile's name is accurate
 */
export function customFaultsText(run, preset) {
  const profile = profileKey(run.frame.faults.profile);
  const sources = activeSources(run);
  if (sources.length === 0 && profile !== "chaos" && run.frame.had_random_faults) return "faults: stopped";
  if (profile === "none") {
    if (sources.length === 0) return null;
    const isOnlyLoss = sources.length === 1 && sources[0].key === "loss";
    return isOnlyLoss ? `${run.frame.faults.loss_per_million / 10_000}% packet loss` : "faults: custom";
  }
  if (!preset) return "faults: …";
  const used = preset.filter((setting) => belongsToProfile(setting) && setting.value !== "0");
  const keys = [...used, ...sources].map(({ key }) => key);
  return changedFrom(run, preset).some(({ key }) => keys.includes(key)) ? `${profile}, modified` : null;
}

/**
 * The `profile` action replaces all settings of the network, and no others. So this also turns off the other random
 * faults, and restores a latency or capacity that the visitor chose. Restart rates stay, so that crashed replicas return.
 * @param {Run} run
 * @param {SettingEntry[]} preset the settings of `profileLink`
 * @param {string} profile
 */
export function profileActs(run, preset, profile) {
  const sources = activeSources(run);
  const rates = sources.filter(({ live }) => live).map(({ key }) => `set.${key}.0`);
  const skewed = sources.some(({ topic_id }) => topic_id === "clocks") ? skewedReplicas(run.frame) : [];
  const changed = changedFrom(run, preset).map(({ key }) => key);
  const kept = [LATENCY, ["capacity"]].filter((keys) => keys.some((key) => changed.includes(key))).flat();
  // These profiles have no heal rate, so a random partition would stay. `heal` would also undo the visitor's own cuts.
  const { faults, active_faults: active } = run.frame;
  const mayBePartitioned = faults.partition_per_million > 0 || active.some(({ kind }) => kind === "random-partition");
  const needsHealRate = mayBePartitioned && (profile === "none" || profile === "chaos");
  return [
    ...rates,
    ...skewed.map(({ id }) => `skew.${id}.0`),
    `profile.${profile}`,
    ...(needsHealRate ? ["set.unpartition.1000000"] : []),
    ...kept.map((key) => `set.${key}.${run.settings.find((setting) => setting.key === key)?.value}`),
  ];
}
