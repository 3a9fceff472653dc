//! The runs of `sweep --all`, which rotates through every strategy. A seed's run may change in any release.
//!
//! A seed alone determines its strategy and its run, so that sweeps can be sharded and resumed. CPU
//! time is therefore shared out in advance: cheap strategies get more seeds, and a budget of packets
//! ends the fault phase of an expensive run early.
//!
//! Half of the runs end idle, because new ops can hide a replica that would not recover by itself.

mod configuration;
mod settings;
#[cfg(test)]
mod tests;

pub use configuration::{DIMENSIONS, Dimension};

use super::FuzzOptions;
use super::actions::{Pacing, Sampler, Source, Staged, Strategy, add_spares};
use crate::scenario::Run;

/// The share of the other strategies' runs that get late messages too.
const LATE_MESSAGES_PERCENT: u32 = 15;

/// One way to look for bugs: initial settings, and a source of faults.
#[derive(Debug)]
pub struct SweepStrategy {
    pub name: &'static str,
    /// Its share of the seeds: its share of CPU time, divided by the measured cost of a run.
    weight: u32,
    /// The longest fault phase.
    ticks: u32,
    /// The usual number of packets after which the fault phase ends.
    packets: u32,
    configure: fn(u64) -> Run,
    source: Source,
}

/// The first nine strategies. [`SweepStrategy::all`] lists every one.
pub static STRATEGIES: [SweepStrategy; 9] = [
    SweepStrategy {
        name: "swarm",
        weight: 3,
        ticks: 10_000,
        packets: 8_000,
        configure: settings::swarm,
        source: Source::None,
    },
    SweepStrategy {
        name: "random",
        weight: 8,
        ticks: 1_500,
        packets: 5_000,
        configure: |seed| Strategy::Random.initial_run(seed),
        source: Source::Strategy(Strategy::Random),
    },
    SweepStrategy {
        name: "view-change",
        weight: 8,
        ticks: 1_000,
        packets: 4_000,
        configure: |seed| Strategy::ViewChange.initial_run(seed),
        source: Source::Strategy(Strategy::ViewChange),
    },
    SweepStrategy {
        name: "recovery",
        weight: 10,
        ticks: 600,
        packets: 4_000,
        configure: |seed| Strategy::Recovery.initial_run(seed),
        source: Source::Strategy(Strategy::Recovery),
    },
    SweepStrategy {
        name: "power-cut",
        weight: 5,
        ticks: 3_000,
        packets: 5_000,
        configure: settings::power_cut,
        source: Source::None,
    },
    SweepStrategy {
        name: "rebuild",
        weight: 14,
        ticks: 5_000,
        packets: 4_000,
        configure: settings::staged,
        source: Source::Staged(Staged::Rebuild),
    },
    SweepStrategy {
        name: "reboot",
        weight: 18,
        ticks: 5_000,
        packets: 4_000,
        configure: settings::staged,
        source: Source::Staged(Staged::Reboot),
    },
    SweepStrategy {
        name: "competing-logs",
        weight: 18,
        ticks: 5_000,
        packets: 4_000,
        configure: settings::competing_logs,
        source: Source::Staged(Staged::CompetingLogs),
    },
    SweepStrategy {
        name: "outage",
        weight: 20,
        ticks: 20_000,
        packets: 12_000,
        configure: settings::outage,
        source: Source::Staged(Staged::Outage),
    },
];

static LATE_MESSAGES: SweepStrategy = SweepStrategy {
    name: "late-messages",
    weight: 12,
    ticks: 5_000,
    packets: 5_000,
    configure: settings::late_messages,
    source: Source::Staged(Staged::LateMessages),
};

static CATCH_UP: SweepStrategy = SweepStrategy {
    name: "catch-up",
    weight: 8,
    ticks: 5_000,
    packets: 4_000,
    configure: settings::catch_up,
    source: Source::Staged(Staged::CatchUp),
};

static LOST_SESSIONS: SweepStrategy = SweepStrategy {
    name: "lost-sessions",
    weight: 6,
    ticks: 5_000,
    packets: 4_000,
    configure: settings::lost_sessions,
    source: Source::Staged(Staged::LostSessions),
};

static LOGINS: SweepStrategy = SweepStrategy {
    name: "logins",
    weight: 3,
    ticks: 10_000,
    packets: 8_000,
    configure: settings::logins,
    source: Source::None,
};

static OFFSETS: SweepStrategy = SweepStrategy {
    name: "offsets",
    weight: 3,
    ticks: 3_000,
    packets: 3_000,
    configure: settings::offsets,
    source: Source::None,
};

static GENERAL: SweepStrategy = SweepStrategy {
    name: "general",
    weight: 50,
    ticks: 20_000,
    packets: 8_000,
    configure: settings::general,
    source: Source::General,
};

/// The general generator, with spares and an operator.
static MEMBERS: SweepStrategy = SweepStrategy {
    name: "members",
    weight: 45,
    packets: 12_000,
    configure: settings::members,
    ..GENERAL
};

impl SweepStrategy {
    /// Every strategy of `sweep --all`.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        STRATEGIES.iter().chain([
            &LATE_MESSAGES,
            &MEMBERS,
            &GENERAL,
            &CATCH_UP,
            &LOGINS,
            &LOST_SESSIONS,
            &OFFSETS,
        ])
    }

    /// The strategy that a seed belongs to.
    #[must_use]
    pub fn for_seed(seed: u64) -> &'static Self {
        let all = Vec::from_iter(Self::all());
        let weights = Vec::from_iter(all.iter().map(|it| it.weight));
        all[Sampler::for_strategy(seed).weighted(&weights)]
    }

    /// Draws a seed's run. If the number of replicas is given, the quorums are drawn to fit it.
    #[must_use]
    pub fn plan(&'static self, seed: u64, replicas: Option<u8>) -> Plan {
        let sampler = &mut Sampler::for_plan(seed);
        let mut pacing = Pacing {
            packets_max: Some(self.packets * sampler.one_of([1, 1, 2, 8]) / 2),
            ends_idle: sampler.percent(50),
            aims_at_metadata: true,
            changes_members: std::ptr::eq(self, &MEMBERS),
            ..Pacing::default()
        };
        let heals = sampler.percent(50);
        let mut run = (self.configure)(seed);
        // Independent faults meet on one replica far more often in a small cluster.
        let resize_percent = if matches!(self.source, Source::General) {
            15
        } else {
            50
        };
        settings::vary(&mut run, replicas, resize_percent, sampler);
        if pacing.changes_members {
            add_spares(&mut run, replicas.is_some(), sampler);
        }
        pacing.has_late_messages = match self.source {
            Source::Staged(Staged::LateMessages) => true,
            Source::General => sampler.percent(2 * LATE_MESSAGES_PERCENT),
            _ => sampler.percent(LATE_MESSAGES_PERCENT),
        };
        pacing.has_late_duplicates =
            pacing.has_late_messages || std::ptr::eq(self, &LOGINS) || std::ptr::eq(self, &OFFSETS);
        // The staged sources turn the load on to fill a WAL or a pipeline, which takes every client.
        if !matches!(self.source, Source::Staged(_)) {
            settings::draw_own_client(&mut run, sampler);
        }
        Plan {
            strategy: self,
            run,
            heals,
            pacing,
        }
    }
}

/// One seed's run, and how to fuzz it. Pass it to [`FuzzRun::follow`](super::FuzzRun::follow).
#[derive(Clone, Debug)]
pub struct Plan {
    pub strategy: &'static SweepStrategy,
    pub run: Run,
    /// Whether every fault is healed before the quiesce phase, so that all replicas must converge.
    heals: bool,
    pub(crate) pacing: Pacing,
}

impl Plan {
    /// Its phases, without coverage requirements.
    #[must_use]
    pub fn phases(&self) -> FuzzOptions {
        FuzzOptions {
            ticks: self.strategy.ticks,
            settle: true,
            heal: self.heals,
            ..FuzzOptions::default()
        }
    }

    pub(super) fn source(&self) -> Source {
        self.strategy.source
    }
}
