//! Lets go of deleted groups: what oracles, auditors, histories and tallies keep of them, and what is
//! known of each replica there, so that memory does not grow with the partitions that ever were. Must
//! never touch a replica or its disk.
//!
//! A group is let go once it is hosted nowhere and no disk holds anything of it, nor would after a crash:
//! nobody is left who could break a promise made in it. Until then a replica that lags or is down keeps
//! it, and so there are never more than the disks hold. Packets may still be on their way; what they lead
//! to begins anew and goes the same way.

use std::collections::BTreeSet;

use crate::ids::GroupId;
use crate::journal;
use crate::sim::simulator::Simulator;

/// Ticks between two looks.
pub(super) const LOOK_EVERY: u64 = 64;

impl Simulator {
    pub(super) fn let_go_of_deleted(&mut self) {
        if !self.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        let record = self.world.record.borrow();
        let places = self.places.iter().flat_map(|place| place.known.keys());
        let known = record.groups().chain(places.copied());
        let gone = known.filter(|id| self.groups.binary_search(id).is_err());
        let gone: BTreeSet<GroupId> = gone.collect();
        drop(record);
        for group in gone {
            if self.is_left(group) {
                continue;
            }
            self.world.record.borrow_mut().let_go(group);
            for place in &mut self.places {
                place.known.remove(&group);
            }
        }
    }

    /// Whether any replica has anything of a group, in memory or on disk.
    fn is_left(&self, group: GroupId) -> bool {
        let place = journal::everything_of(group);
        self.places.iter().any(|it| it.host.hosts(group))
            || self
                .replica_ids()
                .any(|replica| self.world.disk(replica).holds_any(&place))
    }
}

#[cfg(test)]
mod tests;
