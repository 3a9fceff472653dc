//! Configuration coverage: sorts runs into classes, so that a sweep can name those it never drew.

use std::cmp::Ordering;

use vsr::quorum::Quorums;

use crate::scenario::{Run, Setting};

/// One aspect of a run's configuration. Each run is in exactly one of its classes.
pub struct Dimension {
    pub name: &'static str,
    pub classes: &'static [&'static str],
    index: fn(&Run) -> u32,
}

impl Dimension {
    /// The index of the run's class in [`Self::classes`].
    #[must_use]
    pub fn class_of(&self, run: &Run) -> usize {
        (self.index)(run) as usize
    }
}

const fn dimension(
    name: &'static str,
    classes: &'static [&'static str],
    index: fn(&Run) -> u32,
) -> Dimension {
    Dimension {
        name,
        classes,
        index,
    }
}

const QUORUM_CLASSES: &[&str] = &["default", "1", "smaller", "larger", "all"];

pub static DIMENSIONS: [Dimension; 15] = [
    dimension(
        "replicas",
        &["1", "2", "3", "4", "5", "6", "7", "8", "9"],
        |run| u32::from(run.member_count()) - 1,
    ),
    dimension("replication-quorum", QUORUM_CLASSES, |run| {
        quorum_class(run, |it| it.replication)
    }),
    dimension("view-change-quorum", QUORUM_CLASSES, |run| {
        quorum_class(run, |it| it.view_change)
    }),
    dimension("durability", &["persisted", "replicated"], |run| {
        Setting::Durability.read(run)
    }),
    dimension("regions", &["1", "2", "3"], |run| {
        let regions = crate::regions::Region::ALL.into_iter();
        let used = regions.map(|it| u32::from(!run.replicas_in(it).is_empty()));
        used.sum::<u32>() - 1
    }),
    dimension("client-regions", &["default", "other"], |run| {
        u32::from(Setting::ClientRegions.read(run) != 1)
    }),
    dimension("retry", &["1-9", "10-99", "100+"], |run| {
        run.workload.retry_ticks.ilog10().min(2)
    }),
    dimension("retry-to", &["next", "all"], |run| {
        Setting::RetryTo.read(run)
    }),
    dimension("heartbeat-wait", &["1-99", "100+"], |run| {
        u32::from(run.knobs.heartbeat_wait_ticks >= 100)
    }),
    dimension("slots", &["16-31", "32-63", "64+"], |run| {
        run.knobs.journal_slots.ilog2().clamp(4, 6) - 4
    }),
    dimension(
        "plane",
        &[
            "partition",
            "metadata",
            "mixed",
            "uniform",
            "lifecycle",
            "consumer",
            "producer",
        ],
        |run| Setting::Plane.read(run),
    ),
    dimension("partitions", &["1", "2+"], |run| {
        u32::from(run.cluster.partitions > 1)
    }),
    dimension("sessions", &["enough", "fewer-than-clients"], |run| {
        u32::from(run.knobs.sessions_max < run.cluster.clients.into())
    }),
    dimension("shards", &["1", "2+"], |run| {
        u32::from(run.shards.count > 1)
    }),
    dimension("shell", &["0", "1"], |run| Setting::Shell.read(run)),
];

fn quorum_class(run: &Run, size: fn(Quorums) -> u8) -> u32 {
    let replicas = run.member_count();
    let chosen = size(run.quorums());
    match chosen.cmp(&size(Quorums::of(replicas))) {
        Ordering::Equal => 0,
        Ordering::Less if chosen == 1 => 1,
        Ordering::Less => 2,
        Ordering::Greater if chosen < replicas => 3,
        Ordering::Greater => 4,
    }
}
