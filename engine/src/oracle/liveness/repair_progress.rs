//! I13, repair progress (protocol section 7; the livelock of apache/iggy#4433).
//!
//! First, a replica does not keep requesting a body that it has received. This is checked on every repair
//! request. A few repeats are allowed because responses from several peers cross, and the count resets when
//! the replica drops the entry, installs another log or restarts.
//!
//! Second, while a replica lacks a committed body that a reachable peer has, some body arrives within a
//! deadline. State transfer counts as progress. This applies only within the view's log, and not while a
//! restarted replica looks for the primary. The peer must be normal and hold the entry in memory and intact
//! on disk. Any fault on either replica or the links between them restarts the deadline. Random packet loss
//! and long delays extend or suspend it.
//!
//! Third, a state transfer that is superseded by newer checkpoints completes within a few attempts. The same
//! exceptions apply. Any crash or restart resets the count, because a crashed source loses the snapshots that
//! it had pinned.

use super::active_faults::{LOOK_EVERY, Pace};
use crate::ids::{Op, Process, ReplicaId, Tick};
use crate::oracle::canon::Canon;
use crate::oracle::property::Property;
use crate::oracle::view::{ClusterView, MemberView};
use crate::oracle::violation::{Report, seconds};
use crate::vsr::ReplicaSet;
use crate::vsr::io::Status;

/// How many times a replica may request an entry again after receiving it.
const REPEATS_MAX: u32 = 3;

/// How many state transfers a replica may start without completing one.
const STATES_MAX: u32 = 4;

/// How many rounds of repair requests to every peer the deadline allows. More with packet loss: if
/// one packet in six is lost in each direction, about one request in four fails.
const TURNS: u64 = 4;
const TURNS_LOSSY: u64 = 16;

/// One replica's progress in log repair and state transfer.
#[derive(Debug, Default)]
struct Asker {
    /// The first op of the latest repair request.
    asked: Option<Op>,
    /// How many times that op's body has arrived since it was first requested.
    came: u32,
    /// The total number of new bodies and snapshot chunks received.
    bodies: u64,
    /// State transfers started since the last one completed.
    states: u32,
    wait: Option<Wait>,
    told_repeat: bool,
    told_wait: bool,
}

/// A period in which a replica is missing an entry and has made no repair progress.
#[derive(Clone, Copy, Debug)]
struct Wait {
    since: Tick,
    bodies: u64,
    hole: Op,
    pace: Pace,
}

/// Checks that a lagging replica catches up when a reachable peer can help (I13).
#[derive(Debug)]
pub(in crate::oracle) struct RepairProgress {
    askers: Vec<Asker>,
}

impl RepairProgress {
    pub(in crate::oracle) fn new(replica_count: u8) -> Self {
        let states = (0..replica_count).map(|_| Asker::default());
        Self {
            askers: states.collect(),
        }
    }

    fn of(&mut self, replica: ReplicaId) -> Option<&mut Asker> {
        self.askers.get_mut(usize::from(replica.0))
    }

    /// Checks that a replica does not keep requesting op `from` after its body has arrived.
    pub(in crate::oracle) fn requested(
        &mut self,
        replica: ReplicaId,
        from: Op,
        report: &mut Report,
    ) {
        let Some(state) = self.of(replica) else {
            return;
        };
        report.compared(Property::RepairProgress);
        if state.asked != Some(from) {
            state.asked = Some(from);
            state.came = 0;
            return;
        }
        let received = state.came;
        if received > REPEATS_MAX && !std::mem::replace(&mut state.told_repeat, true) {
            report.violated(
                Property::RepairProgress,
                Some(from),
                ReplicaSet::one(replica),
                format!(
                    "R{replica} requests repair from op {from} again, although it received that op {received} \
                     times"
                ),
                |owners| {
                    let entry = owners.entry_at(from);
                    format!(
                        "R{replica} keeps requesting repair from {entry}, although it received that op \
                         {received} times"
                    )
                },
            );
        }
    }

    /// Records the arrival of an entry's body. `is_new` is false for a duplicate.
    pub(in crate::oracle) fn came(&mut self, replica: ReplicaId, op: Op, is_new: bool) {
        let Some(state) = self.of(replica) else {
            return;
        };
        state.bodies += u64::from(is_new);
        if state.asked == Some(op) {
            state.came += 1;
        }
    }

    pub(in crate::oracle) fn transferred(&mut self, replica: ReplicaId) {
        if let Some(state) = self.of(replica) {
            state.bodies += 1;
        }
    }

    pub(in crate::oracle) fn began(&mut self, replica: ReplicaId) {
        if let Some(state) = self.of(replica) {
            state.states += 1;
        }
    }

    pub(in crate::oracle) fn finished(&mut self, replica: ReplicaId) {
        if let Some(state) = self.of(replica) {
            state.states = 0;
        }
    }

    /// Resets every replica's count of state transfer attempts. Called when any replica goes down
    /// or boots, because its pinned snapshots are lost.
    pub(in crate::oracle) fn disturbed(&mut self) {
        for state in &mut self.askers {
            state.states = 0;
        }
    }

    pub(in crate::oracle) fn dropped(&mut self, replica: ReplicaId, op: Op) {
        if let Some(state) = self.of(replica)
            && state.asked == Some(op)
        {
            state.asked = None;
        }
    }

    /// Resets a replica's repair tracking after it installs a new log or restarts.
    pub(in crate::oracle) fn renewed(&mut self, replica: ReplicaId) {
        if let Some(state) = self.of(replica) {
            state.asked = None;
            state.wait = None;
            state.states = 0;
            state.told_repeat = false;
            state.told_wait = false;
        }
    }

    /// Whether a replica is waiting for entries or a snapshot that a reachable peer has.
    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.askers.iter().any(|state| state.wait.is_some())
    }

    /// Every `CHECK_INTERVAL` ticks, checks the lagging replicas against their repair deadline.
    pub(in crate::oracle) fn look(
        &mut self,
        members: &[MemberView],
        canonical: &Canon,
        view: &ClusterView,
        report: &mut Report,
    ) {
        if !view.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        for member in members {
            if let Some(state) = self.of(member.replica) {
                state.look(member, members, canonical, view, report);
            }
        }
    }
}

impl Asker {
    fn look(
        &mut self,
        member: &MemberView,
        members: &[MemberView],
        canonical: &Canon,
        view: &ClusterView,
        report: &mut Report,
    ) {
        let hole = if member.needs_state {
            member.commit_min.next()
        } else {
            member.held.next()
        };
        let source = lacks(member).then(|| helper(member, hole, members, canonical, view));
        let Some(source) = source.flatten() else {
            self.wait = None;
            self.states = 0;
            return;
        };
        let timing = view.weather.pace();
        if timing.lossy {
            self.states = 0;
        } else if self.states > STATES_MAX {
            self.tell_of_states(member.replica, report);
        }
        let wait = match self.wait {
            Some(wait)
                if wait.bodies == self.bodies && wait.hole == hole && wait.pace == timing =>
            {
                wait
            }
            _ => {
                self.told_wait = false;
                self.wait = Some(Wait {
                    since: view.tick,
                    bodies: self.bodies,
                    hole,
                    pace: timing,
                });
                return;
            }
        };
        report.compared(Property::RepairProgress);
        let (waited, deadline) = (view.tick.0 - wait.since.0, patience(&timing, members.len()));
        if waited > deadline && !std::mem::replace(&mut self.told_wait, true) {
            let replica = member.replica;
            report.violated(
                Property::RepairProgress,
                Some(hole),
                ReplicaSet::one(replica),
                format!(
                    "R{replica} has been missing {} for {waited} ticks with no repair progress, although \
                     R{source} has it and is reachable",
                    what(member, hole)
                ),
                |owners| {
                    let what = if member.needs_state {
                        "a snapshot".to_string()
                    } else {
                        owners.entry_at(hole)
                    };
                    let waited = seconds(waited);
                    format!(
                        "R{replica} has been missing {what} for {waited}, although R{source} has it and \
                         is reachable"
                    )
                },
            );
        }
    }

    fn tell_of_states(&mut self, replica: ReplicaId, report: &mut Report) {
        let begun = std::mem::take(&mut self.states);
        report.violated(
            Property::RepairProgress,
            None,
            ReplicaSet::one(replica),
            format!(
                "R{replica} started state transfer {begun} times and never finished: newer snapshots kept \
                 replacing the target"
            ),
            |_| {
                format!(
                    "R{replica} started state transfer {begun} times, and each time a newer snapshot \
                     replaced the target before it finished"
                )
            },
        );
    }
}

fn what(member: &MemberView, hole: Op) -> String {
    if member.needs_state {
        format!("all or part of a snapshot at op {hole} or later")
    } else {
        format!("the body of op {hole}")
    }
}

/// Whether a replica is missing entries or a snapshot, and is in a state to request them.
fn lacks(member: &MemberView) -> bool {
    let can_request = match member.status {
        Status::Normal | Status::ViewChange => member.log_view == member.view,
        // A wiped replica may have no log to repair yet. I14 checks that it keeps probing.
        Status::Recovering | Status::RecoveringHead | Status::Rebuilding => false,
    };
    let waits_for_disk = member.needs_state && member.writes_pending > 0;
    let is_missing_data = member.needs_state || member.fetchable;
    member.up && is_missing_data && can_request && !waits_for_disk
}

/// Returns a healthy, connected peer with the committed op `hole`, or a snapshot that covers it.
fn helper(
    member: &MemberView,
    hole: Op,
    members: &[MemberView],
    canonical: &Canon,
    view: &ClusterView,
) -> Option<ReplicaId> {
    let committed = canonical.checksum(hole);
    if committed.is_none() && !member.needs_state {
        return None;
    }
    let (faults, logs) = (view.weather, view.logs);
    if !faults.pace().is_prompt() || !faults.is_hale(member.replica) {
        return None;
    }
    let requester = Process::Replica(member.replica);
    let can_serve = |peer: &&MemberView| {
        let (replica, group) = (peer.replica, peer.group);
        let other = Process::Replica(replica);
        replica != member.replica
            && peer.up
            && peer.status == Status::Normal
            && faults.is_hale(replica)
            && faults.is_free(requester, other)
            && faults.is_free(other, requester)
            && if member.needs_state {
                peer.checkpoint >= hole
                    && peer.commit_min >= peer.checkpoint
                    && peer.head >= member.head
            } else {
                logs.checksum_at(replica, group, hole) == committed
                    && logs.durable_checksum(replica, group, hole) == committed
            }
    };
    members.iter().find(can_serve).map(|peer| peer.replica)
}

/// Returns the ticks within which repair must make progress, allowing several requests per peer.
fn patience(timing: &Pace, members: usize) -> u64 {
    let rounds = if timing.lossy { TURNS_LOSSY } else { TURNS };
    let attempt =
        2 * u64::from(timing.repair_retry_ticks) + 10 * u64::from(timing.delay_mean_ticks);
    rounds * attempt * members as u64
}

#[cfg(test)]
mod tests;
