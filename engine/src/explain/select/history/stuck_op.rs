//! Chooses the op that the history of a stall follows, and says where its copies are. It need not be the cause.

use vsr::ids::{GroupId, Op, ReplicaId};
use vsr::io::Status;
use vsr::{Replica, ReplicaSet};

use crate::diagnosis::membership;
use crate::run::Simulation;

/// Applies `inspect` to each running member of a group.
fn inspect_running(sim: &Simulation, group: GroupId, inspect: &mut dyn FnMut(ReplicaId, &Replica)) {
    membership::inspect_running(sim.simulator(), group, sim.members_in(group), inspect);
}

/// Returns the op to follow. In order of preference, that is the lowest op that no
/// running replica has, that is a gap in some WAL, or that some replica has not executed.
pub(super) fn find(sim: &Simulation, group: GroupId) -> Option<Op> {
    let (mut gaps, mut unexecuted) = (Vec::new(), Vec::new());
    inspect_running(sim, group, &mut |_, replica| {
        let (log, next) = (replica.log(), replica.commit_min().next());
        // A replica below its own checkpoint is waiting for a snapshot instead.
        if next > log.floor() {
            let last = log.head().max(log.damaged_max().unwrap_or_default());
            let ops = (log.floor().0 + 1..=last.0).map(Op);
            gaps.extend(ops.filter(|&op| !log.is_synced(op)));
            // After a restart, a replica executes its log only once it has a primary.
            let is_normal = replica.status() == Status::Normal;
            unexecuted.extend(Some(next).filter(|&op| is_normal && op <= log.head()));
        }
    });
    let is_lost = |&op: &Op| {
        let mut is_held = false;
        inspect_running(sim, group, &mut |_, replica| {
            is_held |= op <= replica.log().floor() || replica.log().prepare(op).is_some();
        });
        !is_held
    };
    let lost = gaps.iter().copied().filter(is_lost).min();
    lost.or(gaps.into_iter().min())
        .or(unexecuted.into_iter().min())
}

/// Returns the group to explain if a stall does not name one.
pub(super) fn stalled_group(sim: &Simulation) -> Option<GroupId> {
    let groups = || sim.simulator().group_ids().iter().copied();
    let lags = |&group: &GroupId| {
        let mut lags = false;
        inspect_running(sim, group, &mut |_, replica| {
            lags |= replica.is_recovering() || replica.commit_min() < replica.log().head();
        });
        lags
    };
    let with_op = groups().find(|&group| find(sim, group).is_some());
    with_op.or(groups().find(lags)).or(groups().next())
}

/// Returns the running replicas that have an op neither in their WAL nor in a checkpoint.
pub(super) fn replicas_lacking(sim: &Simulation, group: GroupId, op: Op) -> ReplicaSet {
    let mut lacking = ReplicaSet::NONE;
    inspect_running(sim, group, &mut |id, replica| {
        if op > replica.log().floor() && !replica.log().is_synced(op) {
            lacking.insert(id);
        }
    });
    lacking
}

/// Says what each running replica has of an op.
pub(super) fn describe_copies(sim: &Simulation, group: GroupId, op: Op) -> String {
    const STATES: [&str; 5] = [
        "durable",
        "in a checkpoint",
        "in memory but not durable",
        "unreadable",
        "missing",
    ];
    let mut holders = [ReplicaSet::NONE; STATES.len()];
    inspect_running(sim, group, &mut |id, replica| {
        let log = replica.log();
        // The replica may not know that its disk has lost the entry.
        let on_disk = sim.simulator().wal_prepares(id, group);
        let state = match log.prepare(op) {
            Some(held) if log.is_synced(op) && on_disk.contains(held) => 0,
            _ if op <= log.floor() => 1,
            Some(_) => 2,
            None if log.is_damaged(op) => 3,
            None => 4,
        };
        holders[state].insert(id);
    });
    let states = STATES.iter().zip(holders).filter(|it| !it.1.is_empty());
    let states: Vec<String> = states.map(|(it, on)| format!("{it} on {on}")).collect();
    format!("Op {op} is now {}", states.join("; "))
}
