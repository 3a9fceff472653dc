//! Reports the active network and disk faults to the liveness checkers.

use crate::ids::{GroupId, Process, ReplicaId};
use crate::oracle::{DiskFacts, Pace, Weather, undecidable};
use crate::sim::simulator::Simulator;
use crate::vsr::quorum::Quorums;

/// A link of fewer packets than this pushes some out whenever much is said.
const SMALL_LINK: u32 = 32;

impl Weather for Simulator {
    fn pace(&self) -> Pace {
        let (knobs, network) = (&self.run.knobs, &self.run.faults.network);
        Pace {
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
            delay_mean_ticks: network.delay_mean_ticks.max(network.delay_min_ticks),
            lossy: network.loss_per_million > 0 || network.link_capacity < SMALL_LINK,
        }
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        let (place, disk) = (
            &self.places[usize::from(replica.0)],
            self.world.disk(replica),
        );
        let has_sound_disk = !disk.lies() && disk.slow_factor() == 1 && !disk.is_full();
        let has_leftovers = disk.slow_ticks_left() > 0 || self.old_timer_ticks(replica) > 0;
        place.up
            && !place.paused
            && has_sound_disk
            && !has_leftovers
            && !self.is_miscounted(replica)
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        self.network.is_free(self.tick.0, from, to)
    }

    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String> {
        let disks: Vec<DiskFacts> = core
            .iter()
            .filter_map(|&replica| self.disk_facts(replica, group))
            .collect();
        let count = self.run.cluster.replicas;
        // Whose fault a lost body is, the end phase asks: the record is in the oracles' hands here.
        undecidable(&disks, count, Quorums::of(count)).map(|stall| stall.to_string())
    }
}
