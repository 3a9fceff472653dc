//! The fault atlas: limits random disk faults to those that the cluster must survive. It does not restrict a
//! user's actions.

use crate::ids::{GROUP_METADATA, Op, ReplicaId};
use crate::journal::{self, Block, Sector, Zone};
use crate::oracle::BrokenAssumption;
use crate::scenario::{Action, Part, Setting, Verb};
use crate::shard::GroupHandle;
use crate::sim::faults::damage::{Held, Member};
use crate::sim::simulator::Simulator;
use crate::sim::world::SimBus;
use crate::vsr::io::Durability;
use crate::vsr::quorum::Quorums;

impl Simulator {
    /// Whether the dice may do this now. Damage that has found nothing to damage is no news, and the
    /// atlas lets no dice do what a cluster could not recover from.
    pub(in crate::sim) fn may_dice_do(&self, action: Action) -> bool {
        let Some(group) = self.group_of(action) else {
            return false;
        };
        if self.refusal_to_damage(action.verb, group).is_some() {
            return false;
        }
        !self.run.faults.disk.atlas || self.is_within_atlas(action)
    }

    /// Records damage outside the atlas, so that later violations can name it.
    pub(in crate::sim) fn note_broken_assumption(&self, action: Action) {
        // A failed fsync is only a crash, and an ignored one does no harm until a crash loses the write.
        let is_harmless = matches!(
            action.verb,
            Verb::FailSync(_) | Verb::Lie(..) | Verb::Set(..)
        );
        if !is_harmless && !self.is_within_atlas(action) {
            let oracles = &mut self.world.record.borrow_mut().oracles;
            oracles.assumption_broken(self.tick, BrokenAssumption::Damage(action));
        }
    }

    /// Whether the cluster must recover if this action happens now.
    pub(crate) fn is_within_atlas(&self, action: Action) -> bool {
        let Some(group) = self.group_of(action) else {
            return true;
        };
        match action.verb {
            // A replica cannot detect either loss, and nacks ops that it has acked.
            Verb::Lie(_, true) | Verb::Punch(..) => false,
            Verb::Set(Setting::Atlas, on) => on != 0,
            // An empty disk cannot tell that the cluster size is wrong.
            Verb::Boot(replica, count) => {
                count == self.run.cluster.replicas
                    || self.superblock_of(replica, GROUP_METADATA).is_some()
            }
            Verb::Corrupt(replica, op, part) => {
                let at = (replica, group);
                self.is_within_budget(at, op)
                    && (part == Part::Prepare || self.does_prepare_match(at, op))
            }
            Verb::Wipe(replica) => self.is_spare(replica),
            Verb::CorruptSnapshot(replica) => self.may_lose_snapshot((replica, group)),
            Verb::CorruptSuperblock(replica, copy) => {
                self.may_lose_superblock_copy((replica, group), copy)
            }
            Verb::FailSync(replica) => self.has_voters_without(replica),
            // The redundant header must still tell that something is missing.
            Verb::Misdirect(replica, op, to) => [op, to].into_iter().all(|op| {
                let at = (replica, group);
                self.is_within_budget(at, op)
                    && self.is_slot_sound(at, op)
                    && self.held(at, op, Zone::Headers) == Held::Whole
            }),
            _ => true,
        }
    }

    /// Fewer than r replicas have a fault where this op belongs, this one counted.
    fn is_within_budget(&self, (replica, group): Member, op: Op) -> bool {
        let replication = Quorums::of(self.run.cluster.replicas).replication;
        let others = self.replica_ids().filter(|&other| other != replica);
        let faulty = others.filter(|&other| {
            self.is_unrebuilt(other, group) || !self.is_slot_sound((other, group), op)
        });
        faulty.count() + 1 < usize::from(replication)
            && !self.is_last_durable_copy((replica, group), op)
    }

    /// A `replicated` group can commit an op that is on a single disk, and crashes may take the other copies.
    fn is_last_durable_copy(&self, (replica, group): Member, op: Op) -> bool {
        let is_replicated = self
            .superblock_of(replica, group)
            .is_some_and(|it| it.durability == Durability::Replicated);
        let has_copy = |holder| {
            self.held((holder, group), op, Zone::Prepares) == Held::Whole
                || self
                    .superblock_of(holder, group)
                    .is_some_and(|it| it.checkpoint.op() >= op)
        };
        is_replicated && self.replica_ids().filter(|&it| has_copy(it)).eq([replica])
    }

    /// The ops that were written to a replica's WAL, including corrupt ones and those whose header is still in flight.
    fn written_ops(&self, (replica, group): Member) -> impl Iterator<Item = Op> {
        let disk = self.world.disk(replica);
        let mut slots = disk.addresses(journal::zone(group, Zone::Headers));
        slots.extend(disk.addresses(journal::zone(group, Zone::Prepares)));
        slots
            .into_iter()
            .filter_map(move |address| disk.pristine(address)?.op())
    }

    /// Without its header, an old prepare in this place would pass for all that was ever written.
    fn does_prepare_match(&self, (replica, group): Member, op: Op) -> bool {
        let disk = self.world.disk(replica);
        let header = disk.pristine(self.address(group, op, Zone::Headers));
        match disk.durable(self.address(group, op, Zone::Prepares)) {
            Sector::Damaged => true,
            Sector::Block(prepare) => {
                let named = header.as_ref().and_then(Block::entry);
                prepare.entry().map(|entry| entry.checksum) == named.map(|entry| entry.checksum)
            }
            Sector::Empty => false,
        }
    }

    /// Whether a slot holds what an honest disk may hold: nothing, an entry, or a new entry whose
    /// header is still to be written. Two entries of one op may be that as well, or a write that went
    /// astray over the older one: the latter is assumed.
    pub(in crate::sim) fn is_slot_sound(&self, (replica, group): Member, op: Op) -> bool {
        let disk = self.world.disk(replica);
        let found = |zone| {
            let block = disk.durable(self.address(group, op, zone));
            block.and_then(|block| {
                let entry = block.entry()?;
                let is_in_place =
                    self.address(group, entry.op, zone) == self.address(group, op, zone);
                is_in_place.then_some((entry.op, entry.checksum))
            })
        };
        match (found(Zone::Headers), found(Zone::Prepares)) {
            (Sector::Empty, Sector::Empty | Sector::Block(_)) => true,
            (Sector::Block(header), Sector::Block(prepare)) => {
                header.0 < prepare.0 || header == prepare
            }
            (Sector::Block(_), Sector::Empty)
            | (Sector::Damaged, _)
            | (Sector::Empty | Sector::Block(_), Sector::Damaged) => false,
        }
    }

    /// Whether a cluster can give back everything on a disk: it can form a view without it, no disk
    /// waits for that already, and no op there has more faults than it outlives.
    fn is_spare(&self, replica: ReplicaId) -> bool {
        let mut groups = self.groups.iter();
        self.run.cluster.replicas > 2
            && groups.all(|&group| {
                let ops = self.journaled(replica, group).into_iter();
                // A wipe also takes away this replica's nack of an op that only others have written.
                let written = self
                    .replica_ids()
                    .flat_map(|it| self.written_ops((it, group)));
                let mut ops = ops.map(|prepare| prepare.header.op).chain(written);
                self.replica_ids()
                    .all(|each| !self.is_unrebuilt(each, group))
                    && !self.is_snapshot_needed(replica, group)
                    && ops.all(|op| self.is_within_budget((replica, group), op))
            })
    }

    /// Whether as many can vote without a replica as the dice leave where they crash one: a sync that fails
    /// takes it down for a while, too. And takes its memory, so that where groups acknowledge from that
    /// those count alone who have lost nothing of it.
    fn has_voters_without(&self, replica: ReplicaId) -> bool {
        let quorum = Quorums::of(self.run.cluster.replicas).view_change;
        let least = self.run.faults.min_survivors.unwrap_or(quorum);
        let is_trusted = |group: &GroupHandle<SimBus>| group.group().borrow().replica.is_trusted();
        let voters = self.replica_ids().filter(|&other| {
            let view = self.nemesis_view(other);
            let groups = self.places[usize::from(other.0)].host.all();
            let remembers = groups.iter().all(|group| is_trusted(group));
            other != replica && view.up && view.can_vote && remembers
        });
        voters.count() >= usize::from(least)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::played;

    fn allows(link: &str, action: &str) -> bool {
        played(link, 300)
            .simulator()
            .is_within_atlas(Action::from_text(action).unwrap())
    }

    #[test]
    fn a_wipe_may_not_take_the_nack_that_decides_a_corrupt_op() {
        let link = "v=1&load=0&do=0.warm.1_a0.cut.0-12_a0.write.c0_a50.crash.2";
        assert!(allows(link, "wipe.2"));
        assert!(!allows(
            &format!("{link}_a0.corrupt.0.op3.prepare"),
            "wipe.2"
        ));
    }

    #[test]
    fn the_only_durable_copy_of_a_replicated_op_is_protected() {
        let link = "v=1&load=0&durability=replicated&do=0.warm.1_a20.slow.0.1000_a0.slow.1.1000_a0.write.c0_a50.crash.2";
        assert!(allows(link, "corrupt.2.op2.prepare"));
        assert!(!allows(link, "corrupt.2.op3.prepare"));
        assert!(!allows(link, "wipe.2"));
    }
}
