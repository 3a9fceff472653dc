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
use crate::oracle::violation::{Replicas, Report, seconds};
use crate::vsr::io::Status;

/// How often a body that came may be asked for again.
const REPEATS_MAX: u32 = 3;

/// How many states may be begun before one is whole.
const STATES_MAX: u32 = 4;

/// How often each peer has its turn before a helper must have helped; more often where packets are
/// lost: with one of six lost either way, a turn fails in one of four.
const TURNS: u64 = 4;
const TURNS_LOSSY: u64 = 16;

/// What one replica asks for and gets.
#[derive(Debug, Default)]
struct Asker {
    /// The first op of its last request.
    asked: Option<Op>,
    /// How often that op's body came since it was first asked for.
    came: u32,
    /// Bodies that came in all.
    bodies: u64,
    /// States that it began to fetch since it last had one whole.
    states: u32,
    wait: Option<Wait>,
    told_repeat: bool,
    told_wait: bool,
}

/// A wait for any body at all.
#[derive(Clone, Copy, Debug)]
struct Wait {
    since: Tick,
    bodies: u64,
    hole: Op,
    pace: Pace,
}

/// All replicas of a group.
#[derive(Debug)]
pub(in crate::oracle) struct RepairProgress {
    askers: Vec<Asker>,
}

impl RepairProgress {
    pub(in crate::oracle) fn new(replica_count: u8) -> Self {
        let askers = (0..replica_count).map(|_| Asker::default());
        Self {
            askers: askers.collect(),
        }
    }

    fn of(&mut self, replica: ReplicaId) -> Option<&mut Asker> {
        self.askers.get_mut(usize::from(replica.0))
    }

    /// A replica asks for bodies from an op on.
    pub(in crate::oracle) fn requested(
        &mut self,
        replica: ReplicaId,
        from: Op,
        report: &mut Report,
    ) {
        let Some(asker) = self.of(replica) else {
            return;
        };
        report.compared(Property::RepairProgress);
        if asker.asked != Some(from) {
            asker.asked = Some(from);
            asker.came = 0;
            return;
        }
        let came = asker.came;
        if came > REPEATS_MAX && !std::mem::replace(&mut asker.told_repeat, true) {
            report.violated(
                Property::RepairProgress,
                Some(from),
                Replicas::one(replica),
                format!(
                    "R{replica} requests repair from op {from} again, although it received that op {came} \
                     times"
                ),
                |people| {
                    let entry = people.entry_at(from);
                    format!(
                        "R{replica} keeps requesting repair from {entry}, although it received that op \
                         {came} times"
                    )
                },
            );
        }
    }

    /// A body that was asked for, or one already held, came.
    pub(in crate::oracle) fn came(&mut self, replica: ReplicaId, op: Op, is_new: bool) {
        let Some(asker) = self.of(replica) else {
            return;
        };
        asker.bodies += u64::from(is_new);
        if asker.asked == Some(op) {
            asker.came += 1;
        }
    }

    /// A part of a state transfer came.
    pub(in crate::oracle) fn transferred(&mut self, replica: ReplicaId) {
        if let Some(asker) = self.of(replica) {
            asker.bodies += 1;
        }
    }

    /// A replica begins to fetch a state.
    pub(in crate::oracle) fn began(&mut self, replica: ReplicaId) {
        if let Some(asker) = self.of(replica) {
            asker.states += 1;
        }
    }

    /// A replica has a state whole.
    pub(in crate::oracle) fn finished(&mut self, replica: ReplicaId) {
        if let Some(asker) = self.of(replica) {
            asker.states = 0;
        }
    }

    /// Somebody went down or boots.
    pub(in crate::oracle) fn disturbed(&mut self) {
        for asker in &mut self.askers {
            asker.states = 0;
        }
    }

    /// A replica dropped an entry.
    pub(in crate::oracle) fn dropped(&mut self, replica: ReplicaId, op: Op) {
        if let Some(asker) = self.of(replica)
            && asker.asked == Some(op)
        {
            asker.asked = None;
        }
    }

    /// A replica installed another log, or began another life.
    pub(in crate::oracle) fn renewed(&mut self, replica: ReplicaId) {
        if let Some(asker) = self.of(replica) {
            asker.asked = None;
            asker.wait = None;
            asker.states = 0;
            asker.told_repeat = false;
            asker.told_wait = false;
        }
    }

    /// Whether a replica waits for bodies or for a state that somebody could give it.
    pub(in crate::oracle) fn is_waiting(&self) -> bool {
        self.askers.iter().any(|asker| asker.wait.is_some())
    }

    /// Looks at those that lack bodies, now and then.
    pub(in crate::oracle) fn look(
        &mut self,
        members: &[MemberView],
        canon: &Canon,
        view: &ClusterView,
        report: &mut Report,
    ) {
        if !view.tick.0.is_multiple_of(LOOK_EVERY) {
            return;
        }
        for member in members {
            if let Some(asker) = self.of(member.replica) {
                asker.look(member, members, canon, view, report);
            }
        }
    }
}

impl Asker {
    fn look(
        &mut self,
        member: &MemberView,
        members: &[MemberView],
        canon: &Canon,
        view: &ClusterView,
        report: &mut Report,
    ) {
        let hole = if member.needs_state {
            member.commit_min.next()
        } else {
            member.held.next()
        };
        let helper = lacks(member).then(|| helper(member, hole, members, canon, view));
        let Some(helper) = helper.flatten() else {
            self.wait = None;
            self.states = 0;
            return;
        };
        let pace = view.weather.pace();
        if pace.lossy {
            self.states = 0;
        } else if self.states > STATES_MAX {
            self.tell_of_states(member.replica, report);
        }
        let wait = match self.wait {
            Some(wait) if wait.bodies == self.bodies && wait.hole == hole && wait.pace == pace => {
                wait
            }
            _ => {
                self.told_wait = false;
                self.wait = Some(Wait {
                    since: view.tick,
                    bodies: self.bodies,
                    hole,
                    pace,
                });
                return;
            }
        };
        report.compared(Property::RepairProgress);
        let (waited, patience) = (view.tick.0 - wait.since.0, patience(&pace, members.len()));
        if waited > patience && !std::mem::replace(&mut self.told_wait, true) {
            let replica = member.replica;
            report.violated(
                Property::RepairProgress,
                Some(hole),
                Replicas::one(replica),
                format!(
                    "R{replica} has been missing {} for {waited} ticks with no repair progress, although \
                     R{helper} has it and is reachable",
                    what(member, hole)
                ),
                |people| {
                    let what = if member.needs_state {
                        "a snapshot".to_string()
                    } else {
                        people.entry_at(hole)
                    };
                    let waited = seconds(waited);
                    format!(
                        "R{replica} has been missing {what} for {waited}, although R{helper} has it and \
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
            Replicas::one(replica),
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

/// Whether a replica lacks bodies or a state and may ask for them.
fn lacks(member: &MemberView) -> bool {
    let asks = match member.status {
        Status::Normal | Status::ViewChange => member.log_view == member.view,
        // A wiped one may have no log to repair yet: its asking is what must go on (I14).
        Status::Recovering | Status::RecoveringHead | Status::Rebuilding => false,
    };
    let waits_for_disk = member.needs_state && member.writes_pending > 0;
    let lacks = member.needs_state || member.fetchable;
    member.up && lacks && asks && !waits_for_disk
}

/// A peer that could give the body of a committed op, or a state that reaches the log, right away.
fn helper(
    member: &MemberView,
    hole: Op,
    members: &[MemberView],
    canon: &Canon,
    view: &ClusterView,
) -> Option<ReplicaId> {
    let committed = canon.checksum(hole);
    if committed.is_none() && !member.needs_state {
        return None;
    }
    let (weather, logs) = (view.weather, view.logs);
    if !weather.pace().is_prompt() || !weather.is_hale(member.replica) {
        return None;
    }
    let asker = Process::Replica(member.replica);
    let helps = |peer: &&MemberView| {
        let (replica, group) = (peer.replica, peer.group);
        let other = Process::Replica(replica);
        replica != member.replica
            && peer.up
            && peer.status == Status::Normal
            && weather.is_hale(replica)
            && weather.is_free(asker, other)
            && weather.is_free(other, asker)
            && if member.needs_state {
                peer.checkpoint >= hole
                    && peer.commit_min >= peer.checkpoint
                    && peer.head >= member.head
            } else {
                logs.checksum_at(replica, group, hole) == committed
                    && logs.durable_checksum(replica, group, hole) == committed
            }
    };
    members.iter().find(helps).map(|peer| peer.replica)
}

/// How long it may take until a helper has had its turns.
fn patience(pace: &Pace, members: usize) -> u64 {
    let turns = if pace.lossy { TURNS_LOSSY } else { TURNS };
    let turn = 2 * u64::from(pace.repair_retry_ticks) + 10 * u64::from(pace.delay_mean_ticks);
    turns * turn * members as u64
}

#[cfg(test)]
mod tests;
