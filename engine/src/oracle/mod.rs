//! Invariant checkers, one per file. [`Invariant::CHECKED`] lists the invariants.
//!
//! Checkers see every event in order, and a read-only view of the cluster once per tick. They run in
//! amortised constant time, keep their state across crashes and continue after a violation. They must not
//! depend on the simulator, shard or journal.
//!
//! `group` holds the checkers of one consensus group, and `canon` the executed log that they share. Each
//! violation has a precise description and a plain one, for which `explain` supplies the context.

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
pub use violation::{Book, Replicas, Violation};

use std::rc::Rc;

use serde::Serialize;

use crate::ids::{Checksum, GROUP_PARTITION_0, GroupId, Op, Process, ReplicaId, Tick};
use crate::scenario::Verb;
use crate::trace::{Event, EventKind};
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

/// One line of the checks panel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// `I4`.
    pub id: &'static str,
    /// Its name.
    pub name: &'static str,
    /// Whether it held so far.
    pub state: CheckState,
    /// How often it was put to the test.
    pub compared: u64,
    /// How often it was found broken.
    pub found: u64,
    /// What it demands; once violated, the first violation's sentence.
    pub text: String,
}

/// Whether a property held so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CheckState {
    /// It did.
    Holds,
    /// It did not.
    Violated,
}

/// All oracles of a run.
#[derive(Debug)]
pub struct Oracles {
    roster: Roster,
    groups: Vec<Group>,
    /// Of each group, at the same place.
    people: Vec<People>,
    causes: Causes,
    /// What the auditor looks at, if anything.
    latest: Option<Latest>,
    /// The place of the group that was last written to.
    last: usize,
    /// How often the cluster was looked at.
    looks: usize,
    /// Nobody waits for anything, and nothing but heartbeats happened since that was seen.
    is_calm: bool,
    /// Ops compared in groups that were let go.
    past_shared: u64,
    /// Damaged ops that were repaired in them.
    past_mended: u64,
    /// Acknowledged ops that they lost.
    past_losses: Vec<(GroupId, Loss)>,
    book: Book,
}

impl Oracles {
    /// Oracles that have seen nothing yet.
    #[must_use]
    pub fn new(roster: Roster) -> Self {
        Self {
            roster,
            groups: vec![Group::new(GROUP_PARTITION_0, &roster)],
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

    /// Sets the rules that are disabled from the start, which violations name.
    #[must_use]
    pub fn with_mutations(mut self, mutations: Mutations) -> Self {
        for mutation in mutations.iter() {
            self.causes.set_disabled(mutation, true);
        }
        self
    }

    /// Looks at one event. All events of the run come here, in order.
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

    /// Remembers what it takes to say a violation in words.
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

    /// Whether they look at the end of a tick though nobody changed: now and then they ask whether something
    /// lasts too long, and seldom where nobody waits.
    #[must_use]
    pub fn look_in(&self, tick: Tick) -> bool {
        tick.0.is_multiple_of(self.look_every())
    }

    /// The next tick at whose end they look, whoever moved.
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

    /// Looks at the cluster when a tick is over. What changed is looked at in every group; what stands is
    /// walked over in one group a look, in turn, since few bugs change what stands.
    pub fn end_of_tick(&mut self, view: &ClusterView) {
        self.looks += 1;
        let walked = self.looks % view.moved.len().max(1);
        let is_round = view.tick.0.is_multiple_of(active_faults::LOOK_EVERY);
        let lookout = Lookout::new(view.weather, self.roster.replica_count);
        for (place, (members, moved)) in view.groups().enumerate() {
            let has_news = !moved.is_empty() || is_round;
            if !has_news && place != walked {
                continue;
            }
            let (group, mut report) = self.at(view.tick, members[0].group);
            if has_news {
                group.end_of_tick(members, moved, (view, &lookout), &mut report);
            }
            if place == walked {
                group.walk(members, view, &mut report);
                let (folded, _) = group.canon.range();
                self.people_of(members[0].group).fold_below(folded);
            }
        }
        self.is_calm = is_round && !self.groups.iter().any(Group::is_waiting);
        if let Some(fullest) = &view.fullest_link {
            let bounds = self.roster.bounds;
            let (_, mut report) = self.at(view.tick, GROUP_PARTITION_0);
            safety::bounded_queues::links(fullest, &bounds, &mut report);
        }
    }

    /// Looks at everything that clients rely on, once, when the cluster has converged.
    pub fn at_rest(&mut self, view: &ClusterView) {
        let replica_count = self.roster.replica_count;
        for members in view.members.chunk_by(|one, other| one.group == other.group) {
            let (group, mut report) = self.at(view.tick, members[0].group);
            group.at_rest(members, view, replica_count, &mut report);
        }
    }

    /// Checks that every acknowledged op above the newest snapshot has a copy, or that faults destroyed all of them.
    /// `checkpoints` are the newest one with an intact snapshot, and the newest of all.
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

    /// The groups that lost acknowledged ops without a violation.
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

    /// Appends those faults to the description of a failure.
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

    /// A core had its time and did not converge, and no proof excuses it.
    pub fn stuck(&mut self, tick: Tick, group: GroupId, core: Replicas, why: &Unconverged) {
        let (known, mut report) = self.at(tick, group);
        let text = format!("the core ({core}) did not converge: {}", why.text);
        let apart = known.apart(core);
        report.violated(Property::Convergence, None, core, text, |_| apart);
    }

    /// A core converged.
    pub fn converged(&mut self, tick: Tick, group: GroupId) {
        let (_, mut report) = self.at(tick, group);
        report.compared(Property::Convergence);
    }

    /// A replica's disk can no longer be expected to give back an op: it rotted, was torn, went
    /// elsewhere, was punched out. Such damage may stall a cluster and must never lose what was
    /// committed, so it excuses the replica alone.
    pub fn fault(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        self.at(Tick(0), group).0.faults.hit(replica, op);
    }

    /// Whether damage excuses a replica for lacking an op on its disk.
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

    /// A replica's disk reported an entry durable and kept nothing: it counts as no copy.
    pub fn disk_lied(&mut self, replica: ReplicaId, group: GroupId, op: Op) {
        let (group, _) = self.at(Tick(0), group);
        group.faults.hit(replica, op);
        group.durability.lied(replica, op);
    }

    /// A replica's disk reported a superblock durable and did not keep it: its views fall back, and
    /// it knows nothing of what it promised.
    pub fn superblock_lost(&mut self, replica: ReplicaId, group: GroupId) {
        self.at(Tick(0), group).0.views_rise.forget(replica);
    }

    /// A replica's disk was wiped: it knows nothing of what it acknowledged and promised. What it held
    /// must survive all the same.
    pub fn disk_wiped(&mut self, replica: ReplicaId) {
        for group in &mut self.groups {
            group.durability.wiped(replica);
            group.honest_acks.wiped(replica);
            group.views_rise.wiped(replica);
        }
    }

    /// Takes in what somebody else found: the auditor of what clients were told.
    pub fn report(&mut self, mut violation: Violation) {
        let executed = self.executed_max(violation.group);
        let nobody = People::default();
        let place = self.place_of(violation.group);
        let people = place.map_or(&nobody, |place| &self.people[place]);
        let (property, latest) = (violation.property, self.latest.as_ref());
        let words = explain::audit_findings::words(&violation, latest, executed, people);
        violation.text = self.causes.with_assumptions(violation.text);
        self.book
            .report(violation, || self.causes.sentence(property, &words));
    }

    /// Counts tests of a property that somebody else made: the auditor, who holds answers against the
    /// log.
    pub fn compared(&mut self, property: Property, times: u64) {
        self.book.count(property, times);
    }

    /// The violations, in the order they were found; of each property the first few.
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        self.book.kept()
    }

    /// What each of them means to people who know neither codes nor hashes, in the same order: whose request was
    /// concerned, what became of it, and which rule that is out made the difference.
    #[must_use]
    pub fn words(&self) -> &[Rc<str>] {
        self.book.words()
    }

    /// How often each property was tested and found broken.
    #[must_use]
    pub fn book(&self) -> &Book {
        &self.book
    }

    /// Ops that two replicas or more executed, and executed alike.
    #[must_use]
    pub fn ops_compared(&self) -> u64 {
        let known = self.groups.iter().map(|group| group.canon.shared());
        self.past_shared + known.sum::<u64>()
    }

    /// The same, of one group.
    #[must_use]
    pub fn ops_compared_in(&self, group: GroupId) -> u64 {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(0, |known| known.canon.shared())
    }

    /// The groups of which anything is remembered, ascending.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        self.groups.iter().map(|group| group.id)
    }

    /// Forgets a group that no replica can have anything of any more. What was found and counted in it
    /// stays.
    pub fn let_go(&mut self, id: GroupId) {
        if let Ok(place) = self.place_of(id) {
            self.people.remove(place);
            let gone = self.groups.remove(place);
            self.past_shared += gone.canon.shared();
            self.past_mended += gone.faults.mended();
            let loss = gone.durability.loss();
            self.past_losses
                .extend((loss.count > 0).then_some((id, loss)));
        }
    }

    /// Damaged ops that their disks hold again.
    #[must_use]
    pub fn ops_mended(&self) -> u64 {
        let known = self.groups.iter().map(|group| group.faults.mended());
        self.past_mended + known.sum::<u64>()
    }

    /// Whether a group lost what a client was told, as it may where disks lied or a quorum forgot what it
    /// had acknowledged from memory.
    #[must_use]
    pub fn may_have_lost(&self, group: GroupId) -> bool {
        let known = self.groups.iter().find(|known| known.id == group);
        known.is_some_and(|known| known.durability.has_excused())
    }

    /// The last op that anybody executed in a group.
    #[must_use]
    pub fn executed_max(&self, group: GroupId) -> Op {
        let known = self.groups.iter().find(|known| known.id == group);
        known.map_or(Op(0), |known| known.canon.range().1)
    }

    /// The lines of the checks panel.
    #[must_use]
    pub fn checks(&self) -> Vec<Check> {
        Property::CHECKED
            .into_iter()
            .map(|property| {
                let first = self
                    .violations()
                    .iter()
                    .find(|violation| violation.property == property);
                Check {
                    id: property.id(),
                    name: property.name(),
                    state: match first {
                        Some(_) => CheckState::Violated,
                        None => CheckState::Holds,
                    },
                    compared: self.book.compared(property),
                    found: self.book.found(property),
                    text: first.map_or_else(
                        || property.meaning().to_string(),
                        |violation| violation.text.clone(),
                    ),
                }
            })
            .collect()
    }

    fn place_of(&self, id: GroupId) -> Result<usize, usize> {
        self.groups.binary_search_by_key(&id, |group| group.id)
    }

    /// The place of a group, which is made when it is first heard of. Mostly it is that of the last time.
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
        self.place_of(id).unwrap_or_else(|place| {
            self.groups.insert(place, Group::new(id, &self.roster));
            self.people.insert(place, People::default());
            place
        })
    }

    fn people_of(&mut self, id: GroupId) -> &mut People {
        let place = self.place(id);
        &mut self.people[place]
    }

    /// A group's oracles, and where they write.
    fn at(&mut self, tick: Tick, id: GroupId) -> (&mut Group, Report<'_>) {
        let place = self.place(id);
        let report = Report {
            tick,
            group: id,
            book: &mut self.book,
            people: &self.people[place],
            causes: &self.causes,
        };
        (&mut self.groups[place], report)
    }
}

/// Whether it happens in a cluster in which nothing happens: heartbeats, and the timers that send them.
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
