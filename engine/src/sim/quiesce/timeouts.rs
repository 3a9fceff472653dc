//! What the run's timeouts mean for liveness: how long convergence may take, and when it cannot be expected.

use crate::ids::ReplicaId;
use crate::scenario::{Setting, Values};
use crate::sim::simulator::Simulator;

/// View-change timeouts allowed for convergence. The timeout backs off to 16 times its length, and every replica may
/// have to take a turn as primary.
const WAITS_BASE: u64 = 40;
const WAITS_PER_REPLICA: u64 = 20;
/// How often the slowest other timer may expire per replica: a client tries each replica twice.
const TURNS_PER_REPLICA: u64 = 2;

/// The longest convergence bound that is waited out. The settings allow bounds of billions of ticks.
const BOUND_TICKS_MAX: u64 = 1_000_000;
/// How long a cluster with unusable timeouts gets before they are reset.
const TRIAL_TICKS: u64 = 5_000;
/// A request, an fsync and a response on the healed network.
const ROUND_TRIP_TICKS: u32 = 10;

impl Simulator {
    /// How long a healed core may take to converge.
    pub(in crate::sim) fn convergence_ticks(&self) -> u64 {
        if self.unusable_timeouts().is_some() {
            return TRIAL_TICKS;
        }
        let leftovers = self.replica_ids().map(|replica| {
            let disk = self.world.disk(replica);
            self.old_timer_ticks(replica).max(disk.slow_ticks_left())
        });
        self.convergence_bound() + leftovers.max().unwrap_or(0)
    }

    fn convergence_bound(&self) -> u64 {
        let (knobs, replicas) = (&self.run.knobs, u64::from(self.run.cluster.replicas));
        let views =
            (WAITS_BASE + WAITS_PER_REPLICA * replicas) * u64::from(knobs.view_change_wait_ticks);
        let slowest = knobs
            .timer_ticks_max()
            .max(u64::from(self.run.workload.retry_ticks));
        // Clients that retry in lockstep reach the primary together, and it admits one full pipeline per round.
        let rounds = u64::from(self.run.cluster.clients).div_ceil(u64::from(knobs.pipeline_max));
        let queueing =
            rounds.saturating_sub(1) * replicas * u64::from(self.run.workload.retry_ticks);
        views.max(slowest * TURNS_PER_REPLICA * (replicas + 1) + queueing)
    }

    /// Why these timeouts do not guarantee convergence even on a healed network.
    pub(in crate::sim) fn unusable_timeouts(&self) -> Option<String> {
        let knobs = &self.run.knobs;
        let backed_off = 16 * knobs.view_change_wait_ticks;
        let needs = [
            (Setting::ViewChangeWait, backed_off, 6 * ROUND_TRIP_TICKS),
            (
                Setting::HeartbeatWait,
                knobs.heartbeat_wait_ticks,
                knobs.heartbeat_ticks + ROUND_TRIP_TICKS,
            ),
            (
                Setting::Abdicate,
                knobs.abdicate_ticks,
                2 * ROUND_TRIP_TICKS,
            ),
            (
                Setting::VoteExpiry,
                knobs.vote_expiry_ticks,
                ROUND_TRIP_TICKS,
            ),
        ];
        if let Some((setting, ..)) = needs.into_iter().find(|(_, have, need)| have < need) {
            let (name, ticks) = (setting.name(), setting.read(&self.run));
            return Some(format!(
                "{name}={ticks} is too short for the network's latency"
            ));
        }
        let bound = self.convergence_bound();
        (bound > BOUND_TICKS_MAX)
            .then(|| format!("with these timeouts, recovery may take {bound} ticks"))
    }

    pub(in crate::sim) fn reset_timeouts(&mut self) {
        let defaults = Values::default();
        for setting in Setting::TIMEOUTS
            .into_iter()
            .chain([Setting::ProbeAttempts])
        {
            setting.write(setting.read(&defaults), &mut self.run);
        }
        self.timeouts_changed = Some(self.tick);
        self.apply_values();
    }

    /// Ticks until a replica's last timer from before a change of timeouts expires. A running timer keeps its length.
    pub(in crate::sim) fn old_timer_ticks(&self, replica: ReplicaId) -> u64 {
        let Some(changed) = self.timeouts_changed else {
            return 0;
        };
        let groups = self.places[usize::from(replica.0)].host.all();
        let left = groups.iter().filter_map(|hosted| {
            let group = hosted.group().borrow();
            let timers = group.replica.timers().iter(self.tick.0);
            let old = timers
                .filter(|&(_, left, length)| self.tick.0 + left < changed.0 + u64::from(length));
            old.map(|(_, left, _)| left).max()
        });
        left.max().unwrap_or(0)
    }
}
