//! Applies disk faults, whether scripted or random. `random_damage` draws the random faults and
//! `atlas` limits them. A running replica's memory is never modified: it finds the damage when it
//! reads.

use vsr::ids::{GroupId, Op, ReplicaId};
use vsr::journal::Zone;

use super::checkpoint_corruption::{
    corrupt_snapshot, corrupt_superblock, snapshot_refusal, superblock_refusal,
};
use crate::scenario::fault::{FaultKind, Impact};
use crate::scenario::{Effect, Links, Verb, WalPart};
use crate::sim::cluster::Cluster;
use crate::sim::cluster::storage::{BlockState, Storage};

/// Returns the reason why a disk fault cannot be applied now, or `None` if it can or the verb is
/// not a disk fault.
pub(crate) fn reason_to_skip(cluster: &Cluster, verb: Verb, group: GroupId) -> Option<String> {
    let storage = |replica| cluster.storage(replica, group);
    match verb {
        Verb::Corrupt(replica, op, part) => corrupt_refusal(storage(replica), op, part),
        Verb::CorruptSnapshot(replica) => snapshot_refusal(storage(replica)),
        Verb::CorruptSuperblock(replica, copy) => superblock_refusal(storage(replica), copy),
        Verb::Punch(replica, op) => {
            let is_absent = |&zone| storage(replica).block_state(op, zone) == BlockState::Absent;
            let is_gone = zones(WalPart::Both).iter().all(is_absent);
            is_gone.then(|| no_such_block(replica, op))
        }
        Verb::Misdirect(replica, op, to) => misdirect_refusal(storage(replica), op, to),
        Verb::Tear(replica) | Verb::PartialWriteback(replica)
            if !cluster.node(replica).up && !cluster.node(replica).is_killed() =>
        {
            Some(format!("R{replica} is down and has no writes in flight"))
        }
        Verb::Wipe(replica) if cluster.node(replica).up => Some(format!(
            "R{replica} is running; crash it before wiping its disk"
        )),
        Verb::Slow(replica, factor) => (cluster.disk(replica).slow_factor() == factor)
            .then(|| format!("R{replica}'s disk already runs at that speed")),
        Verb::Disarm(replica) => {
            let mut faults = cluster.disk(replica).faults().iter();
            let is_armed = faults.any(|it| it.impact() == Impact::Armed);
            (!is_armed).then(|| format!("R{replica}'s disk has no armed fault"))
        }
        _ => {
            let (replica, kind) = (verb.victim()?, verb.fault().filter(|it| it.is_on_disk())?);
            let state = kind.description().state;
            match (cluster.disk(replica).faults().contains(kind), verb.effect()) {
                (true, Effect::Opens(_)) => Some(format!("R{replica}'s disk is already {state}")),
                (false, Effect::Ends(_)) => Some(format!("R{replica}'s disk is not {state}")),
                _ => None,
            }
        }
    }
}

fn corrupt_refusal(storage: Storage, op: Op, part: WalPart) -> Option<String> {
    let replica = storage.replica;
    let rings = zones(part).iter();
    let states: Vec<BlockState> = rings.map(|&zone| storage.block_state(op, zone)).collect();
    if states.contains(&BlockState::Intact) {
        return None;
    }
    Some(if states.contains(&BlockState::Corrupt) {
        format!("op {op} is already corrupt on R{replica}'s disk")
    } else {
        no_such_block(replica, op)
    })
}

fn misdirect_refusal(storage: Storage, op: Op, to: Op) -> Option<String> {
    let replica = storage.replica;
    match storage.block_state(op, Zone::Prepares) {
        BlockState::Absent => return Some(no_such_block(replica, op)),
        BlockState::Corrupt => return Some(format!("op {op} is corrupt on R{replica}'s disk")),
        BlockState::Intact => {}
    }
    let address = |op| storage.address(op, Zone::Prepares);
    let shared = address(op) == address(to);
    shared.then(|| format!("ops {op} and {to} use the same WAL slot"))
}

/// Begins or ends a lasting fault of a disk, if [`reason_to_skip`] has accepted that.
pub(crate) fn switch(cluster: &Cluster, verb: Verb, replica: ReplicaId) {
    let disk = cluster.disk(replica);
    match (verb, verb.effect()) {
        (Verb::Slow(_, factor), _) => disk.set_slow_factor(factor),
        (_, Effect::Opens(kind)) => disk.set_fault(kind, true),
        _ => {
            let is_ended = |it: &FaultKind| it.undo(Links::of_replica(replica)) == [verb];
            for kind in disk.faults().iter().filter(is_ended) {
                disk.set_fault(kind, false);
            }
        }
    }
}

/// Damages stored data, if [`reason_to_skip`] has accepted that.
pub(crate) fn apply(cluster: &Cluster, verb: Verb, replica: ReplicaId, group: GroupId) {
    let copies = cluster.copies_on(replica);
    damage(cluster, verb, group);
    cluster.report_destroyed_copies(replica, copies);
}

fn damage(cluster: &Cluster, verb: Verb, group: GroupId) {
    let storage = |replica| cluster.storage(replica, group);
    match verb {
        Verb::Corrupt(replica, op, part) => {
            for &zone in zones(part) {
                if storage(replica).block_state(op, zone) == BlockState::Intact {
                    let address = storage(replica).address(op, zone);
                    cluster.disk(replica).damage(address);
                }
            }
            cluster.report_damage(storage(replica), op);
        }
        Verb::Punch(replica, op) => {
            for &zone in zones(WalPart::Both) {
                if storage(replica).block_state(op, zone) != BlockState::Absent {
                    let address = storage(replica).address(op, zone);
                    cluster.disk(replica).erase(address);
                }
            }
            cluster.report_damage(storage(replica), op);
        }
        Verb::Misdirect(replica, op, to) => {
            let [from, target] = [op, to].map(|op| storage(replica).address(op, Zone::Prepares));
            let overwritten = storage(replica).op_at(target);
            cluster.disk(replica).misdirect(from, target);
            cluster.report_damage(storage(replica), op);
            if let Some(overwritten) = overwritten {
                cluster.report_damage(storage(replica), overwritten);
            }
        }
        Verb::CorruptSnapshot(replica) => corrupt_snapshot(cluster, storage(replica)),
        Verb::CorruptSuperblock(replica, copy) => {
            corrupt_superblock(cluster, storage(replica), copy)
        }
        _ => unreachable!("{verb} damages no block"),
    }
}

fn no_such_block(replica: ReplicaId, op: Op) -> String {
    format!("R{replica}'s disk has no such block for op {op}")
}

fn zones(part: WalPart) -> &'static [Zone] {
    match part {
        WalPart::Prepare => &[Zone::Prepares],
        WalPart::Header => &[Zone::Headers],
        WalPart::Both => &[Zone::Prepares, Zone::Headers],
    }
}

#[cfg(test)]
mod tests;
