//! Frees the checker, auditor, history and counter state of deleted groups, so that memory does not grow with
//! every topic partition ever created. Replicas and disks are not modified.
//!
//! A group is freed once no replica hosts it and no disk holds its data, even after a crash, because nothing
//! can then violate its invariants. A lagging or crashed replica keeps it alive. State recreated by late
//! packets is freed the same way.

use crate::collections::VecSet;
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
        let gone: VecSet<GroupId> = gone.collect();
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
