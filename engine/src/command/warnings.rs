//! Warnings about flags that are accepted but rounded, unsafe or without effect.

use super::{Flag, RunFlags};
use crate::scenario::{Run, Setting};
use crate::workload::Action;

/// Fault rates, and the settings that have no effect while all of those rates are zero.
const DEPENDENTS: [(&[Setting], &[Setting]); 3] = [
    (
        &[
            Setting::ClusterCrash,
            Setting::Crash,
            Setting::ViewChangeCrash,
        ],
        &[
            Setting::ClusterRestart,
            Setting::Restart,
            Setting::CrashPrimary,
            Setting::MinSurvivors,
        ],
    ),
    (
        &[Setting::Partition],
        &[
            Setting::Unpartition,
            Setting::PartitionStability,
            Setting::UnpartitionStability,
            Setting::PartitionMode,
            Setting::PartitionSymmetry,
        ],
    ),
    (&[Setting::Clog], &[Setting::ClogMean]),
];

/// Settings that only matter if the workload has a certain request.
const WORKLOAD_DEPENDENTS: [(Setting, Action, &str); 2] = [
    (
        Setting::AckQuorumRatio,
        Action::CreateTopic,
        "creates no topics; use --set durability=replicated for the initial topic",
    ),
    (
        Setting::OffsetQuorum,
        Action::StoreOffset,
        "stores no consumer offsets",
    ),
];

impl RunFlags {
    /// The warnings for a run that [`RunFlags::to_run`] returned, one line each.
    #[must_use]
    pub fn warnings(&self, run: &Run) -> Vec<String> {
        let mut warnings = run.quorum_warnings();
        for given in self.overrides().unwrap_or_default() {
            if let Some(rounded) = given.setting.rounded(given.text) {
                let (name, text) = (self.flag_text(given.setting), given.text);
                warnings.push(format!(
                    "{name}: {text} was rounded to {rounded} (1 ppm resolution)"
                ));
            }
        }
        for &(flag, _) in &self.0 {
            if let Some(reason) = self.unused_reason(flag, run) {
                warnings.push(format!("{} does nothing {reason}", flag.name()));
            }
        }
        warnings.extend(self.disk_loss_warning(run));
        let all = Flag::ALL.iter();
        let ignored = all.filter(|it| it.is_ignored_storage() && self.has(**it));
        let ignored = Vec::from_iter(ignored.map(|it| it.name()));
        if !ignored.is_empty() {
            let verb = if ignored.len() == 1 { "does" } else { "do" };
            warnings.push(format!(
                "{} {verb} nothing because Iggy's storage engine is not simulated",
                ignored.join(", ")
            ));
        }
        // Other profiles, and stories, can turn faults on without any flag.
        if run.faults.profile.is_network_only() && run.story.actions().is_empty() {
            self.warn_unused_settings(run, &mut warnings);
        }
        warnings
    }

    fn unused_reason(&self, flag: Flag, run: &Run) -> Option<&'static str> {
        let has_crashes = run.faults.has_explicit_crashes() || run.faults.has_explicit_restarts();
        Some(match flag {
            Flag::VisitEveryPartition => "because idle topic partitions have no work",
            Flag::GeoPartitions => "without --geo, which is not simulated",
            Flag::RequireFaults if !has_crashes => "without --crash-prob or --restart-prob",
            Flag::RegionLatency
                if [Setting::Regions, Setting::ClientRegions]
                    .iter()
                    .all(|it| it.read(run) == 1) =>
            {
                "without --regions or --client-regions"
            }
            Flag::HealBeforeQuiesce | Flag::RequireEntityOracle | Flag::MinRecords
                if self.has(Flag::NoQuiesce) =>
            {
                "without the quiesce phase"
            }
            Flag::MinOps | Flag::MinMetadataOps | Flag::MinRecords if run.cluster.replicas == 1 => {
                "with one replica"
            }
            _ => return None,
        })
    }

    fn warn_unused_settings(&self, run: &Run, warnings: &mut Vec<String>) {
        for (rates, settings) in DEPENDENTS {
            for &setting in settings {
                let is_off = setting.read(run) == 0 && self.flag_that_set(rates[0]).is_some();
                if self.flag_that_set(setting).is_some()
                    && !is_off
                    && rates.iter().all(|rate| rate.read(run) == 0)
                {
                    let (name, rate) = (self.flag_text(setting), self.flag_text(rates[0]));
                    warnings.push(format!("{name} does nothing without {rate}"));
                }
            }
        }
        let plane = Setting::Plane.text_for_link(Setting::Plane.read(run));
        for (setting, request, reason) in WORKLOAD_DEPENDENTS {
            if self.flag_that_set(setting).is_some() && !run.workload.plane.includes(request) {
                let name = self.flag_text(setting);
                warnings.push(format!(
                    "{name} does nothing because --plane {plane} {reason}"
                ));
            }
        }
    }
}
