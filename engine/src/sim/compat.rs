//! Paths and methods of earlier releases.

pub use super::client::connection as lane;
pub use super::client::round_trip;
pub use super::disk::faults as disk_faults;
pub use super::faults::nemesis;
pub use super::network::link;
pub use super::network::packet;
pub use super::network::partition;
pub use super::network::verbs as network_verbs;
pub use super::runtime::executor;
pub use super::runtime::oneshot as promise;
pub use super::runtime::timer;
pub use crate::scenario::network as network_options;

use super::network::{Network, NetworkFault};
use super::record::Record;
use super::simulator::Simulator;
use crate::ids::{Checksum, GroupId, Op, Process, ReplicaId};
use crate::oracle::{Logs, Pace, Weather};

/// Moved to `process_set` and `vsr::kind`.
pub mod sets {
    pub use crate::process_set::{PROCESSES_MAX, ProcessSet};
    pub use crate::vsr::kind::KindSet;
}

#[doc(hidden)]
impl<P: packet::Payload> Network<P> {
    /// The first link with the most packets in flight, and their count.
    pub fn fullest(&self) -> Option<(Process, Process, u32)> {
        let busy = self.links(0).filter(|link| link.travelling > 0);
        let link = busy.min_by_key(|link| std::cmp::Reverse(link.travelling))?;
        Some((link.from, link.to, link.travelling))
    }
}

#[doc(hidden)]
impl NetworkFault {
    pub fn act_text(&self) -> Option<String> {
        self.verb().map(|verb| verb.to_string())
    }
}

#[doc(hidden)]
impl Record {
    pub fn collect_violations(&mut self) {
        self.tell_violations();
    }
}

#[doc(hidden)]
impl Logs for Simulator {
    fn checksum_at(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.checksum_at(replica, group, op)
    }

    fn durable_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.durable_checksum(replica, group, op)
    }

    fn stored_checksum(&self, replica: ReplicaId, group: GroupId, op: Op) -> Option<Checksum> {
        self.cluster.stored_checksum(replica, group, op)
    }
}

#[doc(hidden)]
impl Weather for Simulator {
    fn pace(&self) -> Pace {
        self.cluster.pace()
    }

    fn is_hale(&self, replica: ReplicaId) -> bool {
        self.cluster.is_hale(replica)
    }

    fn is_free(&self, from: Process, to: Process) -> bool {
        self.cluster.is_free(from, to)
    }

    fn proven_stall(&self, group: GroupId, core: &[ReplicaId]) -> Option<String> {
        self.cluster.proven_stall(group, core)
    }
}
