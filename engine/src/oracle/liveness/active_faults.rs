//! A read-only interface to the faults active on replicas and links. Liveness checkers use it to decide when
//! progress can be required.

use std::cell::OnceCell;

use crate::ids::{GroupId, Process, REPLICAS_MAX, ReplicaId};
use crate::oracle::violation::Replicas;

/// How long things take in this run, and whether packets are lost by dice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// How often a primary says that it still leads.
    pub heartbeat_ticks: u32,
    /// How long a backup hears nothing before it votes.
    pub heartbeat_wait_ticks: u32,
    /// How long a vote to leave a view counts.
    pub vote_expiry_ticks: u32,
    /// The longest time between two sendings of a prepare, jitter included.
    pub resend_ticks_max: u32,
    /// How long a view change may take, without back-off.
    pub view_change_wait_ticks: u32,
    /// How long a primary waits for a commit.
    pub abdicate_ticks: u32,
    /// Interval of probes.
    pub probe_ticks: u32,
    /// Unanswered probes after which a recovering replica votes.
    pub probe_attempts_max: u32,
    /// How long a repair request waits, before jitter.
    pub repair_retry_ticks: u32,
    /// How long a client waits before it asks the next replica.
    pub client_retry_ticks: u32,
    /// Mean one-way delay.
    pub delay_mean_ticks: u32,
    /// Whether packets are lost by dice, or pushed out of small links.
    pub lossy: bool,
}

impl Pace {
    /// Whether a packet is there long before somebody has waited for it long enough to do something
    /// about it. Delays are drawn, and ten times the mean is seldom passed.
    #[must_use]
    pub fn is_prompt(&self) -> bool {
        let silence = self
            .heartbeat_wait_ticks
            .saturating_sub(self.heartbeat_ticks);
        let shortest = silence
            .min(self.view_change_wait_ticks)
            .min(self.abdicate_ticks);
        self.delay_mean_ticks.saturating_mul(20) <= shortest
    }

    /// Whether a view is given the time to start: a lost body is asked for again, and who probes gives
    /// up and votes, before many views have passed.
    #[must_use]
    pub fn lets_views_start(&self) -> bool {
        let probing = self.probe_ticks.saturating_mul(self.probe_attempts_max);
        self.repair_retry_ticks <= self.view_change_wait_ticks
            && probing <= self.view_change_wait_ticks.saturating_mul(5)
    }
}

/// The weather. All of it is asked for a few times in a tick at most.
pub trait Weather {
    /// How long things take.
    fn pace(&self) -> Pace;

    /// Whether a replica runs, is not paused, and has a disk that is neither slow nor full nor a liar.
    fn is_hale(&self, replica: ReplicaId) -> bool;

    /// Whether everything passes a directed link, dice aside.
    fn is_free(&self, from: Process, to: Process) -> bool;

    /// The proof that these replicas can do nothing but wait, from what their disks hold; nothing where
    /// they could decide. Expensive: for the moment before a verdict.
    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String>;
}

/// Who could work with whom in the weather of a tick, whatever they do in a group.
#[derive(Debug)]
pub(in crate::oracle) struct Sky {
    /// How long things take.
    pub(in crate::oracle) pace: Pace,
    /// Those that are hale.
    pub(in crate::oracle) hale: Replicas,
    /// Of each replica, those that it reaches and that reach it, itself included.
    meets: [Replicas; REPLICAS_MAX as usize],
}

impl Sky {
    fn over(weather: &dyn Weather, replica_count: u8) -> Self {
        let mut meets = [Replicas::NONE; REPLICAS_MAX as usize];
        for one in (0..replica_count).map(ReplicaId) {
            let met = &mut meets[usize::from(one.0)];
            *met = met.with(one);
            for other in (0..one.0).map(ReplicaId) {
                let (from, to) = (Process::Replica(one), Process::Replica(other));
                if weather.is_free(from, to) && weather.is_free(to, from) {
                    for (from, to) in [(one, other), (other, one)] {
                        let met = &mut meets[usize::from(from.0)];
                        *met = met.with(to);
                    }
                }
            }
        }
        let replicas = (0..replica_count).map(ReplicaId);
        Self {
            pace: weather.pace(),
            hale: replicas.filter(|&it| weather.is_hale(it)).collect(),
            meets,
        }
    }

    /// Whom a replica reaches and hears, itself included.
    pub(in crate::oracle) fn met_by(&self, replica: ReplicaId) -> Replicas {
        self.meets[usize::from(replica.0)]
    }
}

/// Looks up when the first group asks, and once for all of them.
pub(in crate::oracle) struct Lookout<'a> {
    weather: &'a dyn Weather,
    replica_count: u8,
    sky: OnceCell<Sky>,
}

impl<'a> Lookout<'a> {
    pub(in crate::oracle) fn new(weather: &'a dyn Weather, replica_count: u8) -> Self {
        Self {
            weather,
            replica_count,
            sky: OnceCell::new(),
        }
    }

    /// The sky of this tick.
    pub(in crate::oracle) fn sky(&self) -> &Sky {
        let look = || Sky::over(self.weather, self.replica_count);
        self.sky.get_or_init(look)
    }
}

/// Ticks between two looks at the weather: many links are looked at, and what lasts shorter does no
/// harm to demands of thousands of ticks.
pub(in crate::oracle) const LOOK_EVERY: u64 = 16;

/// The same while nobody waits for anything and nobody does anything: a multiple of the other.
pub(in crate::oracle) const LOOK_EVERY_CALM: u64 = 16 * LOOK_EVERY;

/// Good weather, for tests.
#[cfg(test)]
#[derive(Debug)]
pub(in crate::oracle) struct Fair {
    pub(in crate::oracle) pace: Pace,
    pub(in crate::oracle) sick: Vec<ReplicaId>,
    pub(in crate::oracle) blocked: Vec<(Process, Process)>,
    pub(in crate::oracle) stall: Option<String>,
}

#[cfg(test)]
impl Default for Fair {
    fn default() -> Self {
        Self {
            pace: Pace {
                heartbeat_ticks: 50,
                heartbeat_wait_ticks: 500,
                vote_expiry_ticks: 500,
                resend_ticks_max: 800,
                view_change_wait_ticks: 500,
                abdicate_ticks: 1_000,
                probe_ticks: 100,
                probe_attempts_max: 5,
                repair_retry_ticks: 100,
                client_retry_ticks: 200,
                delay_mean_ticks: 3,
                lossy: false,
            },
            sick: Vec::new(),
            blocked: Vec::new(),
            stall: None,
        }
    }
}

#[cfg(test)]
impl Weather for Fair {
    fn pace(&self) -> Pace {
        self.pace
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        !self.sick.contains(&replica)
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        !self.blocked.contains(&(from, to))
    }

    fn proven_stall(&self, _: GroupId, _: &[ReplicaId]) -> Option<String> {
        self.stall.clone()
    }
}
