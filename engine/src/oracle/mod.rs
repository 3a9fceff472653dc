//! Invariant checkers, one per file. [`Invariant::CHECKED`] lists the invariants.
//!
//! Checkers see every event in order, and a read-only view of the cluster once per tick. They run in
//! amortised constant time, keep their state across crashes and continue after a violation. They must not
//! depend on the simulator, shard or journal.
//!
//! `group` holds the checkers of one consensus group, and `canonical_log` the executed log that
//! they share. Each violation has a precise description and a plain-language summary, for which
//! `explain` supplies the context.

mod canon;
mod explain;
mod faults;
mod group;
mod liveness;
mod loss;
mod patrol;
mod property;
mod safety;
#[cfg(test)]
mod testing;
mod view;
mod violation;

pub use explain::assumptions::BrokenAssumption;
pub use liveness::active_faults::{Pace, Weather};
pub use liveness::convergence::{Unconverged, converged};
pub use liveness::stall::{DiskFacts, Slot, SlotFact, Stall, lost_body, undecidable};
pub use loss::Loss;
#[doc(hidden)]
pub use property::Property;
pub use property::{Invariant, PROPERTIES};
pub use safety::linearizability::{Operation, Searched, Sequential, search};
pub use view::{Bounds, ClusterView, FullestLink, Logs, MemberView, Roster, Timers};
pub use violation::{Book, Violation};

// Names of earlier releases.
#[doc(hidden)]
pub use crate::vsr::ReplicaSet as Replicas;

use std::rc::Rc;

use serde::Serialize;

use crate::ids::{Checksum, GROUP_PARTITION_0, GroupId, Op, Process, ReplicaId, Tick};
use crate::scenario::Verb;
use crate::trace::{Event, EventKind};
use crate::vsr::ReplicaSet;
use crate::vsr::events::note::Note;
use crate::vsr::message::Message;
use crate::vsr::mutation::Mutations;
use crate::vsr::timeout::Timer;

use explain::audit_findings::Latest;
use explain::causes::Causes;
use explain::request_owners::People;
use group::Group;
use liveness::active_faults::{self, Lookout};
use violation::Report;

/// The status of one invariant, as shown in the page's list of invariants.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// The invariant's code, such as `I4`.
    pub id: &'static str,
    pub name: &'static str,
    pub state: CheckState,
    /// How many times the invariant was checked.
    pub compared: u64,
    /// How many violations were found.
    pub found: u64,
    /// The invariant's definition or, once violated, the description of the first violation.
    pub text: String,
}

/// Whether an invariant has held so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CheckState {
    Holds,
    Violated,
}

/// The invariant checkers of a run.
#[derive(Debug)]
pub struct Oracles {
    roster: Roster,
    groups: Vec<Group>,
    /// Indexed like `groups`.
    people: Vec<People>,
    causes: Causes,
    /// The latest event, if it is of a kind that the auditor checks.
    latest: Option<Latest>,
    /// Index of the most recently used group, which saves a lookup.
    last: usize,
    /// Number of calls to `end_of_tick`.
    looks: usize,
    /// Whether only heartbeats have happened since a periodic check found nothing waiting.
    is_calm: bool,
    /// Ops compared in groups that have been removed.
    past_shared: u64,
    /// Damaged ops repaired in groups that have been removed.
    past_mended: u64,
    /// Acknowledged ops lost by groups that have been removed.
    past_losses: Vec<(GroupId, Loss)>,
    book: Book,
}

impl Oracles {
    #[must_use]
    pub fn new(config: Roster) -> Self {
        Self {
            roster: config,
            groups: vec![Group::new(GROUP_PARTITION_0, &config)],
            people: vec![People::default()],
            causes: Causes::default(),
            latest: None,
            last: 0,
            looks: 0,
            is_calm: false,
            past_shared: 0,
            past_mended: 0,
            past_losses: Vec::new(),
            book: Book::default(),
        }
    }

    /// Sets the rules that are disabled from the start, so that violations can name them.
    #[must_use]
    pub fn with_mutations(mut self, mutations: Mutations) -> Self {
        for mutation in mutations.iter() {
            self.causes.set_disabled(mutation, true);
        }
        self
    }

    /// Checks one event. Must be called for every event of the run, in order.
    pub fn observe(&mut self, event: &Event) {
        self.is_calm &= is_routine(&event.kind);
        self.remember(&event.kind);
        match &event.kind {
            EventKind::Sent {
                frame, copy: false, ..
            } => {
                if let Process::Replica(replica) = frame.from {
                    let (group, mut report) = self.at(event.tick, frame.group);
                    group.sent(replica, frame, &mut report);
                }
            }
            EventKind::Noted {
                replica,
                group,
                note,
            } => {
                let (group, mut report) = self.at(event.tick, *group);
                group.noted(*replica, note, &mut report);
            }
            EventKind::Replied {
                client,
                group,
                reply,
                view,
                ..
            } => {
                let (group, mut report) = self.at(event.tick, *group);
                group.replied(*client, reply, *view, &mut report);
            }
            EventKind::Requested { client, group, .. } => {
                let (group, _) = self.at(event.tick, *group);
                group.availability.requested(*client, event.tick);
            }
            EventKind::Crashed { replica, .. }
            | EventKind::Stopped { replica, .. }
            | EventKind::Restarted { replica, .. } => {
                for group in &mut self.groups {
                    group.booting(*replica);
                }
            }
            EventKind::Sent { .. }
            | EventKind::Ended { .. }
            | EventKind::Acted(_)
            | EventKind::Skipped(_)
            | EventKind::SessionLost { .. }
            | EventKind::Violated(_) => {}
        }
    }

    /// Records the requests and disabled rules that violation summaries refer to.
    fn remember(&mut self, event: &EventKind) {
        self.latest = Latest::of(event);
        match event {
            EventKind::Sent { frame, .. } => {
                if let Message::Prepare { prepare, .. } = &frame.message {
                    self.people_of(frame.group).saw(prepare);
                }
            }
            EventKind::Noted { group, note, .. } => match note {
                Note::Executed { prepare, .. } => self.people_of(*group).saw(prepare),
                Note::Mutated { mutation } => self.causes.followed(*mutation),
                _ => {}
            },
            EventKind::Acted(act) => {
                if let Verb::Mutate(mutation, disabled) = act.action.verb {
                    self.causes.set_disabled(mutation, disabled);
                }
            }
            _ => {}
        }
    }

    /// Whether a periodic check is due at the end of `tick`, even if no replica changed. Periodic
    /// checks detect liveness timeouts, and are less frequent while the cluster is idle.
    #[must_use]
    pub fn look_in(&self, tick: Tick) -> bool {
        tick.0.is_multiple_of(self.look_every())
    }

    /// Returns the tick of the next periodic check.
    #[must_use]
    pub fn next_look(&self, after: Tick) -> Tick {
        Tick((after.0 + 1).next_multiple_of(self.look_every()))
    }

    fn look_every(&self) -> u64 {
        if self.is_calm {
            active_faults::LOOK_EVERY_CALM
        } else {
            active_faults::LOOK_EVERY
        }
    }

    /// Runs the end-of-tick checks. Changed replicas are checked in every group. The background log
    /// scan advances in only one group per call, round-robin, because few bugs alter existing
    /// entries.
    pub fn end_of_tick(&mut self, view: &ClusterView) {
        self.looks += 1;
        let scanned = self.looks % view.moved.len().max(1);
        let is_periodic_check = view.tick.0.is_multiple_of(active_faults::LOOK_EVERY);
        let connectivity = Lookout::new(view.weather, self.roster.replica_count);
        for (index, (members, changed)) in view.groups().enumerate() {
            let needs_check = !changed.is_empty() || is_periodic_check;
            if !needs_check && index != scanned {
                continue;
            }
            let (group, mut report) = self.at(view.tick, members[0].group);
            if needs_check {
                group.end_of_tick(members, changed, (view, &connectivity), &mut report);
            }
            if index == scanned {
                group.walk(members, view, &mut report);
                let (first_kept, _) = group.canon.range();
                self.people_of(members[0].group).fold_below(first_kept);
            }
        }
        self.is_calm = is_periodic_check && !self.groups.iter().any(Group::is_waiting);
        if let Some(fullest) = &view.fullest_link {
            let bounds = self.roster.bounds;
            let (_, mut report) = self.at(view.tick, GROUP_PARTITION_0);
            safety::bounded_queues::links(fullest, &bounds, &mut report);
        }
    }

    /// Runs the full durability and storage checks, once, after the cluster has converged.
    pub fn at_rest(&mut self, view: &ClusterView) {
        let replica_count = self.roster.replica_count;
        for members in view.members.chunk_by(|one, other| one.group == other.group) {
            let (group, mut report) = self.at(view.tick, members[0].group);
            group.at_rest(members, view, replica_count, &mut report);
        }
    }

    /// Checks that every acknowledged op above the newest snapshot has a copy, unless faults
    /// destroyed all copies. `checkpoints` holds the newest checkpoint with an intact snapshot,
    /// then the newest overall.
    pub fn audit_durability(
        &mut self,
        tick: Tick,
        group: GroupId,
        checkpoints: (Op, Op),
        has_copy: &dyn Fn(Op, Checksum) -> bool,
    ) {
        let (group, mut report) = self.at(tick, group);
        group
            .durability
            .audit(checkpoints, has_copy, &group.faults, &mut report);
    }

    /// Returns the groups that lost acknowledged ops in a way that is not a violation.
    pub fn losses(&self) -> impl Iterator<Item = (GroupId, Loss)> {
        let live = self
            .groups
            .iter()
            .map(|group| (group.id, group.durability.loss()));
        live.filter(|(_, loss)| loss.count > 0)
            .chain(self.past_losses.iter().copied())
    }

    /// Records a fault outside the fault atlas. Later violations name it.
    pub fn assumption_broken(&mut self, tick: Tick, fault: BrokenAssumption) {
        self.causes.assumptions.record(tick, fault);
    }

    /// Appends the recorded faults outside the fault atlas to the description of a failure.
    pub(crate) fn with_broken_assumptions(&self, text: String) -> String {
        self.causes.with_assumptions(text)
    }

    /// The most packets that a link may carry.
    pub(crate) fn link_limit(&self) -> u32 {
        self.roster.bounds.link
    }

    pub(crate) fn set_link_limit(&mut self, packets: u32) {
        self.roster.bounds.link = packets;
    }

    /// Reports a violation of I12: the core (the replicas healed for the quiesce phase) missed its
    /// deadline to converge, and the stall is not an expected one.
    pub fn stuck(&mut self, tick: Tick, group: GroupId, core: ReplicaSet, why: &Unconverged) {
        let (known, mut report) = self.at(tick, group);
        let text = format!("the core ({core}) did not converge: {}", why.text);
        let summary = known.apart(core);
        report.violated(Property::Convergence, None, core, text, |_| summary);
    }

    /// Counts a successful convergence check (I12).
    pub fn converged(&mut self, tick: Tick, group: GroupId) {
        let (_, mut report) = self.at(tick, group);
        report.compared(Property::Convergence);
    }

    /// Records that an injected fault (corruption, a torn or misdirected write, a punched hole)
    /// damaged `op` on a replica's disk. Such damage may stall the cluster but must not lose
    /// committed ops, so only this replica is exempt from having the op.
    pub fn fault(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        self.at(Tick(0), group).0.faults.hit(replica, op);
    }

    /// Whether injected damage explains why `op` is missing from the replica's disk.
    #[must_use]
    pub fn is_excused(&self, replica: ReplicaId, group: GroupId, op: Op) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.faults.contains(replica, op))
    }

    /// Whether a disk that held an op was wiped.
    #[must_use]
    pub fn was_wiped(&self, group: GroupId, op: Op) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.durability.was_wiped(op))
    }

    /// Records that a disk ignored fsync and lost `op`, so it no longer counts as a copy.
    pub fn disk_lied(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        let (group, _) = self.at(Tick(0), group);
        group.faults.hit(replica, op);
        group.durability.lied(replica, op);
    }

    /// Records that an ignored fsync lost a superblock write, so the replica's view may regress.
    pub fn superblock_lost(&mut self, replica: ReplicaId, group: GroupId) {
        self.at(Tick(0), group).0.views_rise.forget(replica);
    }

    /// Records a disk wipe. The replica is released from its past acks and views, but acknowledged
    /// ops must still survive in the cluster.
    pub fn disk_wiped(&mut self, replica: ReplicaId) {
        for group in &mut self.groups {
            group.durability.wiped(replica);
            group.honest_acks.wiped(replica);
            group.views_rise.wiped(replica);
        }
    }

    /// Records a violation found by an external checker, such as the auditor of client replies.
    pub fn report(&mut self, mut violation: Violation) {
        let executed = self.executed_max(violation.group);
        let no_owners = People::default();
        let index = self.place_of(violation.group);
        let owners = index.map_or(&no_owners, |index| &self.people[index]);
        let (invariant, latest) = (violation.property, self.latest.as_ref());
        let summary = explain::audit_findings::words(&violation, latest, executed, owners);
        violation.text = self.causes.with_assumptions(violation.text);
        self.book
            .report(violation, || self.causes.sentence(invariant, &summary));
    }

    /// Adds to an invariant's check count for an external checker, such as the reply auditor.
    pub fn compared(&mut self, invariant: Property, times: u64) {
        self.book.count(invariant, times);
    }

    /// Returns the first few violations of each invariant, in the order they were found.
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        self.book.kept()
    }

    /// Returns a plain-language summary of each violation, in the same order: the affected request,
    /// what happened to it, and the disabled rules that may have caused it.
    #[must_use]
    pub fn words(&self) -> &[Rc<str>] {
        self.book.words()
    }

    /// Returns the violations, and the check and violation counts of each invariant.
    #[must_use]
    pub fn book(&self) -> &Book {
        &self.book
    }

    /// Returns the number of ops that at least two replicas executed with the same result.
    #[must_use]
    pub fn ops_compared(&self) -> u64 {
        let known = self.groups.iter().map(|group| group.canon.shared());
        self.past_shared + known.sum::<u64>()
    }

    /// Like [`Self::ops_compared`], for one group.
    #[must_use]
    pub fn ops_compared_in(&self, group: GroupId) -> u64 {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(0, |known| known.canon.shared())
    }

    /// Returns the ids of the tracked groups, in ascending order.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.iter().map(|group| group.id)
    }

    /// Stops tracking a group that no replica has any more. Its violations and counts are kept.
    pub fn let_go(&mut self, id: GroupId) {
        if let Ok(index) = self.place_of(id) {
            self.people.remove(index);
            let gone = self.groups.remove(index);
            self.past_shared += gone.canon.shared();
            self.past_mended += gone.faults.mended();
            let loss = gone.durability.loss();
            self.past_losses
                .extend((loss.count > 0).then_some((id, loss)));
        }
    }

    /// Returns the number of damaged ops that have been repaired on disk.
    #[must_use]
    pub fn ops_mended(&self) -> u64 {
        let known = self.groups.iter().map(|group| group.faults.mended());
        self.past_mended + known.sum::<u64>()
    }

    /// Whether a group lost acknowledged ops in a permitted way: disks ignored fsync, or a quorum
    /// lost ops that it had acked from memory.
    #[must_use]
    pub fn may_have_lost(&self, group: GroupId) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.durability.has_excused())
    }

    /// Returns the highest op that any replica of the group has executed.
    #[must_use]
    pub fn executed_max(&self, group: GroupId) -> Op {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(Op(0), |known| known.canon.range().1)
    }

    /// Returns the status of every invariant.
    #[must_use]
    pub fn checks(&self) -> Vec<Check> {
        Property::CHECKED
            .into_iter()
            .map(|invariant| {
                let first = self
                    .violations()
                    .iter()
                    .find(|violation| violation.property == invariant);
                Check {
                    id: invariant.id(),
                    name: invariant.name(),
                    state: match first {
                        Some(_) => CheckState::Violated,
                        None => CheckState::Holds,
                    },
                    compared: self.book.compared(invariant),
                    found: self.book.found(invariant),
                    text: first.map_or_else(
                        || invariant.meaning().to_string(),
                        |violation| violation.text.clone(),
                    ),
                }
            })
            .collect()
    }

    fn place_of(&self, id: GroupId) -> Result<usize, usize> {
        self.groups.binary_search_by_key(&id, |group| group.id)
    }

    /// Returns the index of a group, adding the group on first use. Caches the last result.
    #[inline]
    fn place(&mut self, id: GroupId) -> usize {
        let last = self.groups.get(self.last);
        if last.is_none_or(|group| group.id != id) {
            self.last = self.place_or_new(id);
        }
        self.last
    }

    #[inline(never)]
    fn place_or_new(&mut self, id: GroupId) -> usize {
        self.place_of(id).unwrap_or_else(|index| {
            self.groups.insert(index, Group::new(id, &self.roster));
            self.people.insert(index, People::default());
            index
        })
    }

    fn people_of(&mut self, id: GroupId) -> &mut People {
        let index = self.place(id);
        &mut self.people[index]
    }

    /// Returns a group's checkers, and a `Report` that records their results at `tick`.
    fn at(&mut self, tick: Tick, id: GroupId) -> (&mut Group, Report<'_>) {
        let index = self.place(id);
        let report = Report {
            tick,
            group: id,
            book: &mut self.book,
            people: &self.people[index],
            causes: &self.causes,
        };
        (&mut self.groups[index], report)
    }
}

/// Whether the event also occurs in an idle cluster: network traffic and heartbeat timers.
fn is_routine(event: &EventKind) -> bool {
    match event {
        EventKind::Sent { .. } | EventKind::Ended { .. } => true,
        EventKind::Noted { note, .. } => {
            let timer = Timer::Heartbeat;
            *note == Note::TimerFired { timer }
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
