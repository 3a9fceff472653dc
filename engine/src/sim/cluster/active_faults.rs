//! Reports the active faults, above all to the liveness checkers.

use vsr::ids::{GroupId, Process, ReplicaId};

use super::Cluster;
use crate::oracle::{ActiveFaults, DurableState, Timing, prove_view_change_stall};
use crate::scenario::fault::{FaultKind, FaultSet};

/// A link with a smaller capacity than this counts as lossy, because bursts evict packets.
const LOSSLESS_CAPACITY_MIN: u32 = 32;

impl ActiveFaults for Cluster {
    fn pace(&self) -> Timing {
        let (knobs, network) = (&self.run.knobs, &self.run.faults.network);
        Timing {
            heartbeat_ticks: knobs.heartbeat_ticks,
            heartbeat_wait_ticks: knobs.heartbeat_wait_ticks,
            vote_expiry_ticks: knobs.vote_expiry_ticks,
            resend_ticks_max: knobs.resend_ticks_max(),
            view_change_wait_ticks: knobs.view_change_wait_ticks,
            abdicate_ticks: knobs.abdicate_ticks,
            probe_ticks: knobs.probe_ticks,
            probe_attempts_max: knobs.probe_attempts_max,
            repair_retry_ticks: knobs.repair_retry_ticks,
            client_retry_ticks: self.run.workload.retry_ticks,
            delay_mean_ticks: self.random_delay()
                + self.network.region_latency_max()
                + self.network.region_delays().ticks_max(),
            lossy: network.loss_per_million > 0 || network.link_capacity < LOSSLESS_CAPACITY_MIN,
        }
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        let is_delayed =
            self.disk(replica).slow_ticks_left() > 0 || self.old_timer_ticks(replica) > 0;
        !is_delayed && !self.faults_of(replica).impairs()
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        self.network.is_healthy(self.tick.0, from, to)
    }

    fn link_delay(&self, from: Process, to: Process) -> Option<u32> {
        self.network.mean_delay(self.tick.0, from, to)
    }

    fn random_delay(&self) -> u32 {
        let network = &self.run.faults.network;
        network.delay_mean_ticks.max(network.delay_min_ticks)
    }

    fn requires_login(&self) -> bool {
        self.run.workload.shell
    }

    fn has_selective_links(&self) -> bool {
        self.network.has_selective_links()
    }

    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String> {
        let disks: Vec<DurableState> = core
            .iter()
            .filter_map(|&replica| self.storage(replica, group).durable_state())
            .collect();
        // The checkers hold the record's borrow, so finding the loss's cause is left to quiesce.
        let voters = self.voters_in(
            disks
                .iter()
                .map(|it| it.log_view)
                .max()
                .unwrap_or(self.run.first_view()),
        );
        prove_view_change_stall(&disks, voters.members.len(), voters.quorums)
            .map(|stall| stall.to_string())
    }
}

impl Cluster {
    /// The faults of a replica's process, disk and clock.
    #[inline]
    pub(crate) fn faults_of(&self, replica: ReplicaId) -> FaultSet {
        let (node, mut faults) = (self.node(replica), self.disk(replica).faults());
        let down = if node.is_killed() {
            FaultKind::Killed
        } else if node.starts_again.is_some() {
            FaultKind::Exited
        } else {
            FaultKind::Crashed
        };
        let is_skewed = node.clock().offset_micros() != 0 || node.clock().drift_ppm() != 0;
        faults.set(down, !node.up);
        faults.set(FaultKind::Paused, node.paused);
        faults.set(
            FaultKind::WrongClusterSize,
            self.has_wrong_cluster_size(replica),
        );
        faults.set(FaultKind::ClockSkew, is_skewed);
        faults
    }

    /// Ticks until all timers that the replica started before the last timeout change have expired.
    /// A running timer keeps its old duration.
    pub(crate) fn old_timer_ticks(&self, replica: ReplicaId) -> u64 {
        let Some(changed) = self.timeouts_changed else {
            return 0;
        };
        let groups = self.node(replica).host.all();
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
