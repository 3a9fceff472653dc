//! Applies disk damage, whether scripted or random. `random_damage` draws the random faults and `atlas`
//! limits them. A running replica's memory is never modified: it finds the damage when it reads.

use crate::ids::{GroupId, Op, ReplicaId};
use crate::journal::{self, Block, Sector, Window, Zone};
use crate::oracle::BrokenAssumption;
use crate::scenario::{Part, Verb};
use crate::sim::disk::faults::Outage;
use crate::sim::simulator::Simulator;

/// A replica in a group.
pub(in crate::sim) type Member = (ReplicaId, GroupId);

/// What a ring holds of an op.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::sim) enum Held {
    Nothing,
    Damaged,
    Whole,
}

impl Simulator {
    // What people ask for.

    /// Why a disk cannot be damaged like this now.
    pub(in crate::sim) fn refusal_to_damage(&self, verb: Verb, group: GroupId) -> Option<String> {
        match verb {
            Verb::Corrupt(replica, op, part) => self.refusal_to_corrupt((replica, group), op, part),
            Verb::CorruptSnapshot(replica) => self.refusal_to_corrupt_snapshot((replica, group)),
            Verb::CorruptSuperblock(replica, copy) => {
                self.refusal_to_corrupt_superblock((replica, group), copy)
            }
            Verb::Punch(replica, op) => {
                let mut held = zones(Part::Both)
                    .iter()
                    .map(|&zone| self.held((replica, group), op, zone));
                held.all(|held| held == Held::Nothing)
                    .then(|| nothing_of(replica, op))
            }
            Verb::Misdirect(replica, op, to) => self.refusal_to_misdirect((replica, group), op, to),
            Verb::Tear(replica) => {
                if !self.places[usize::from(replica.0)].up {
                    return Some(format!("R{replica} is down and has no writes in flight"));
                }
                let tears = self.world.disk(replica).tears();
                tears.then(|| format!("R{replica}'s next crash is already set to tear writes"))
            }
            Verb::Wipe(replica) => self.places[usize::from(replica.0)]
                .up
                .then(|| format!("R{replica} is running; crash it before wiping its disk")),
            Verb::Lie(replica, lies) => match (self.world.disk(replica).lies(), lies) {
                (true, true) => Some(format!("R{replica}'s disk already ignores fsync")),
                (false, false) => Some(format!("R{replica}'s disk already honours fsync")),
                (true, false) | (false, true) => None,
            },
            Verb::Slow(replica, factor) => {
                let same = self.world.disk(replica).slow_factor() == factor;
                same.then(|| format!("R{replica}'s disk already runs at that speed"))
            }
            Verb::FailSync(replica) => {
                let fails = self.world.disk(replica).fails_sync();
                fails.then(|| format!("R{replica}'s next fsync is already set to fail"))
            }
            Verb::FailRead(replica) => {
                let fails = self.world.disk(replica).fails_read();
                fails.then(|| format!("R{replica}'s next disk read is already set to fail"))
            }
            Verb::Fill(replica, fills) => match (self.world.disk(replica).is_full(), fills) {
                (true, true) => Some(format!("R{replica}'s disk is already full")),
                (false, false) => Some(format!("R{replica}'s disk is not full")),
                (true, false) | (false, true) => None,
            },
            _ => None,
        }
    }

    fn refusal_to_corrupt(&self, at: Member, op: Op, part: Part) -> Option<String> {
        let (replica, _) = at;
        let rings = zones(part).iter();
        let held: Vec<Held> = rings.map(|&zone| self.held(at, op, zone)).collect();
        if held.contains(&Held::Whole) {
            return None;
        }
        Some(if held.contains(&Held::Damaged) {
            format!("op {op} is already corrupt on R{replica}'s disk")
        } else {
            nothing_of(replica, op)
        })
    }

    fn refusal_to_misdirect(&self, at: Member, op: Op, to: Op) -> Option<String> {
        let (replica, group) = at;
        match self.held(at, op, Zone::Prepares) {
            Held::Nothing => return Some(nothing_of(replica, op)),
            Held::Damaged => {
                let reason = format!("op {op} is corrupt on R{replica}'s disk");
                return Some(reason);
            }
            Held::Whole => {}
        }
        let place = |op| self.address(group, op, Zone::Prepares);
        let shared = place(op) == place(to);
        shared.then(|| format!("ops {op} and {to} use the same WAL slot"))
    }

    /// Damages a disk, once nothing stands against it.
    pub(in crate::sim) fn damage(&mut self, verb: Verb, group: GroupId) {
        match verb {
            Verb::Corrupt(replica, op, part) => {
                for &zone in zones(part) {
                    if self.held((replica, group), op, zone) == Held::Whole {
                        let address = self.address(group, op, zone);
                        self.world.disk(replica).damage(address);
                    }
                }
                self.record_fault((replica, group), op);
            }
            Verb::Punch(replica, op) => {
                for &zone in zones(Part::Both) {
                    if self.held((replica, group), op, zone) != Held::Nothing {
                        let address = self.address(group, op, zone);
                        self.world.disk(replica).erase(address);
                    }
                }
                self.record_fault((replica, group), op);
            }
            Verb::Misdirect(replica, op, to) => {
                let (from, target) = (
                    self.address(group, op, Zone::Prepares),
                    self.address(group, to, Zone::Prepares),
                );
                let overwritten = self.op_at(replica, target);
                self.world.disk(replica).misdirect(from, target);
                self.record_fault((replica, group), op);
                if let Some(overwritten) = overwritten {
                    self.record_fault((replica, group), overwritten);
                }
            }
            Verb::Tear(replica) => self.world.disk(replica).set_tearing(true),
            Verb::CorruptSnapshot(replica) => self.corrupt_snapshot((replica, group)),
            Verb::CorruptSuperblock(replica, copy) => {
                self.corrupt_superblock((replica, group), copy)
            }
            Verb::Lie(replica, lies) => self.world.disk(replica).set_lying(lies),
            Verb::Slow(replica, factor) => self.world.disk(replica).set_slow_factor(factor),
            Verb::FailSync(replica) => self.world.disk(replica).set_sync_failing(true),
            Verb::FailRead(replica) => self.world.disk(replica).set_read_failing(true),
            Verb::Fill(replica, full) => self.world.disk(replica).set_full(full),
            _ => {}
        }
    }

    /// Erases the whole disk of a replica that is down, and tells the oracles. Its votes are remembered: it
    /// may not break them in another life.
    pub(in crate::sim) fn wipe(&mut self, replica: ReplicaId) {
        self.world.disk(replica).wipe();
        for known in self.places[usize::from(replica.0)].known.values_mut() {
            *known = known.wiped();
        }
        let record = &mut *self.world.record.borrow_mut();
        record.counted.wipes += 1;
        record.oracles.disk_wiped(replica);
    }

    /// Tells the oracles what the end of a life cost on disk. How many writes were not durable, and how
    /// many places are torn. Writes that a failed sync made the disk forget are no excuse: nobody may
    /// have relied on them.
    pub(in crate::sim) fn record_outage(
        &self,
        replica: ReplicaId,
        outage: &Outage<Block>,
    ) -> (u32, u32) {
        for &address in &outage.torn {
            if let Some(op) = self.op_at(replica, address) {
                self.record_fault((replica, journal::group(address)), op);
            }
        }
        let record = &mut *self.world.record.borrow_mut();
        record.counted.torn_writes += outage.torn.len() as u64;
        record.counted.disk_faults += outage.unkept.len() as u64;
        if outage.broke_promises() {
            record
                .oracles
                .assumption_broken(self.tick, BrokenAssumption::IgnoredFsync(replica));
        }
        for (address, block) in &outage.unkept {
            let oracles = &mut record.oracles;
            let group = journal::group(*address);
            match block {
                Block::Prepare(_) | Block::Header(_) => {
                    // The entry that had the slot before may have gone with it, and the checkpoint, too.
                    let op = block.op().unwrap_or_default();
                    let slots = u64::from(self.run.knobs.journal_slots);
                    // So did every entry written to the slot since the one that the disk kept.
                    let kept = self.op_at(replica, *address).unwrap_or_default();
                    let oldest = (kept.0 + 1).min(op.0.saturating_sub(slots));
                    let laps = std::iter::successors(Some(op.0), |op| op.checked_sub(slots));
                    for op in laps.take_while(|&op| op >= oldest) {
                        oracles.disk_lied(replica, group, Op(op));
                    }
                }
                Block::Superblock(_) => oracles.superblock_lost(replica, group),
                // A superblock that names it is written later, and finds it gone at boot.
                Block::Snapshot(_) => {}
            }
        }
        let torn = u32::try_from(outage.torn.len()).unwrap_or(u32::MAX);
        (outage.writes_lost, torn)
    }

    fn record_fault(&self, (replica, group): Member, op: Op) {
        let record = &mut *self.world.record.borrow_mut();
        record.counted.disk_faults += 1;
        record.oracles.fault(replica, group, op);
        // The op whose turn the slot is next may be on its way there: what was hit is the place. After a state
        // from others that is not always the next round's.
        let slots = self.run.knobs.journal_slots;
        let checkpoint = self.superblock_of(replica, group);
        let window = Window {
            checkpoint: checkpoint.map_or(Op(0), |superblock| superblock.checkpoint.op()),
            slots,
        };
        for next in [
            Op(op.0 + u64::from(slots)),
            window.op_at(journal::slot(op, slots)),
        ] {
            record.oracles.fault(replica, group, next);
        }
    }

    // What stands where.

    pub(in crate::sim) fn address(&self, group: GroupId, op: Op, zone: Zone) -> u64 {
        let place = journal::slot(op, self.run.knobs.journal_slots);
        journal::address(group, zone, place)
    }

    fn op_at(&self, replica: ReplicaId, address: u64) -> Option<Op> {
        self.world.disk(replica).pristine(address)?.op()
    }

    pub(in crate::sim) fn held(&self, (replica, group): Member, op: Op, zone: Zone) -> Held {
        let address = self.address(group, op, zone);
        if self.op_at(replica, address) != Some(op) {
            return Held::Nothing;
        }
        match self.world.disk(replica).durable(address) {
            Sector::Damaged => Held::Damaged,
            Sector::Empty | Sector::Block(_) => Held::Whole,
        }
    }
}

fn nothing_of(replica: ReplicaId, op: Op) -> String {
    format!("R{replica}'s disk has no such block for op {op}")
}

/// The rings of a part.
fn zones(part: Part) -> &'static [Zone] {
    match part {
        Part::Prepare => &[Zone::Prepares],
        Part::Header => &[Zone::Headers],
        Part::Both => &[Zone::Prepares, Zone::Headers],
    }
}

#[cfg(test)]
mod tests;
