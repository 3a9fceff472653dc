//! The record of a run: every event gets its number here, is folded into the run hash where it
//! counts, shown to oracles and auditor, and kept for whoever reads on. Must never change what
//! happens.

use std::fmt::Write as _;

use super::requests::RequestTracker;
use crate::collections::VecMap;
use crate::digest::{RunHash, checksum_bytes};
use crate::ids::{CLIENTS_MAX, ClientId, GROUP_METADATA, GroupId, Op, ReplicaId, Tick};
use crate::oracle::{Oracles, Property, Replicas, Searched, Violation};
use crate::scenario::Verb;
use crate::sim::StallCounts;
use crate::trace::{Act, Actor, EventKind, Fate, Recorder};
use crate::vsr::events::host_note::HostNote;
use crate::vsr::events::note::{Note, StateNote};
use crate::vsr::login::LoginRefusal;
use crate::vsr::message::{MessageKind, Rejection};
use crate::vsr::mutation::Mutation;
use crate::workload::{AuditProperty, Auditors, Histories};

/// Room for the text of an act. Few take more, and dice act a great deal.
const ACT_BYTES: usize = 64;

/// What has happened, counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(default)]
pub struct Totals {
    /// Ops committed.
    pub commits: u64,
    /// Views started.
    pub view_changes: u64,
    /// Crashes.
    pub crashes: u64,
    /// Restarts.
    pub restarts: u64,
    /// Bodies fetched by repair.
    pub repairs: u64,
    /// Replies accepted by clients, registers not counted.
    pub replies: u64,
    /// Frames delivered.
    pub delivered: u64,
    /// Packets that ended otherwise.
    pub lost: u64,
    /// Acts and faults.
    pub acts: u64,
    /// Acts of a story or a person that could not be done when their time came.
    pub acts_refused: u64,
    /// Sessions that clients learned to have lost, and replaced by new ones.
    pub sessions_lost: u64,
    /// Ops that two replicas or more executed and that were compared.
    pub ops_compared: u64,
    /// Those of the metadata group among them.
    pub metadata_ops_compared: u64,
    /// Messages that two replicas or more held at the end, and that were compared with what was sent.
    pub messages_compared: u64,
    /// Blocks on disk that rotted, were torn, punched out, overwritten, or never kept.
    pub disk_faults: u64,
    /// Damaged ops that were repaired: their disks hold them again.
    pub ops_mended: u64,
    /// Disks that were wiped.
    pub wipes: u64,
    /// Groups of replicas that others rebuilt after that.
    pub rebuilds: u64,
    /// Writes that a crash tore.
    pub torn_writes: u64,
    /// Syncs that failed: each ended the process of its replica.
    pub failed_syncs: u64,
    /// Reads that failed and were asked for again.
    pub failed_reads: u64,
    /// Snapshots and groups that found no room on a full disk.
    pub waits_for_room: u64,
    /// Checkpoints that became durable.
    pub checkpoints: u64,
    /// States that a replica took over from others.
    pub transfers: u64,
    /// Faults that the profile injected, losses of packets aside.
    pub injected: u64,
    /// Packets lost by the dice of their links.
    pub dice_lost: u64,
    /// Replicas whose contents were compared with what clients were told.
    pub replicas_compared: u64,
    /// Histories of clients that were searched for an order, one a group.
    pub histories: u64,
    /// Operations in them.
    pub history_ops: u64,
    /// Operations in the longest.
    pub history_longest: u64,
    /// Searches that gave up.
    pub histories_given_up: u64,
    /// Histories not searched, since lies or a lost memory took from clients what they had been told.
    pub histories_excused: u64,
    /// Decisions that a rule which is off would have made otherwise.
    pub mutated: u64,
    /// Frames that went from the shard where they landed to the one that owns their group.
    pub hops: u64,
    /// Frames dropped because the channel between two shards was full.
    pub overflows: u64,
    /// Clients let in by a replica's front.
    pub logins: u64,
    /// Logins refused, by the place of the reason in [`LoginRefusal::ALL`].
    pub logins_refused: [u64; LoginRefusal::ALL.len()],
    /// Requests refused for want of a login.
    pub not_logged_in: u64,
    /// Requests refused because another user had opened their session.
    pub sessions_of_others: u64,
    /// Acknowledged ops that `replicated` durability or faults outside the fault atlas lost.
    pub acked_ops_lost: u64,
    /// Expected stalls that ended once everything was healed.
    pub stalls_recovered: StallCounts,
    /// Expected stalls that remained with everything healed.
    pub stalls_permanent: StallCounts,
}

/// What has happened in one group, counted: what conditions ask for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Replies accepted by clients, registers not counted.
    pub replies: u64,
    /// Views started.
    pub views_started: u64,
    /// The last op that anybody executed.
    pub executed: Op,
    /// Sessions that each client was given.
    pub sessions: [u32; CLIENTS_MAX as usize],
}

/// The record.
pub struct Record {
    recorder: Recorder,
    /// The oracles.
    pub oracles: Oracles,
    /// The auditors of what clients were told.
    pub auditors: Auditors,
    tallies: VecMap<GroupId, Tally>,
    /// What clients sent and were told, where somebody wants it searched.
    pub histories: Option<Histories>,
    /// Counters, but for what oracles count.
    pub(super) counted: Totals,
    /// Messages delivered, by type.
    pub delivered: [u64; MessageKind::ALL.len()],
    /// Crashes that dice made, and no script.
    pub dice_crashes: u64,
    /// Restarts that dice made.
    pub dice_restarts: u64,
    /// When somebody last entered, started or adopted a view.
    pub view_moved: Option<Tick>,
    /// Decisions made otherwise for each mutation, by its place in [`Mutation::ALL`].
    pub mutation_hits: [u64; Mutation::ALL.len()],
    /// Replicas whose rule broke, or whose disk is another's: they are to be halted.
    halted: Vec<ReplicaId>,
    /// Replicas that end their process.
    stopped: Vec<ReplicaId>,
    pub(crate) tracker: RequestTracker,
    hash: RunHash,
    /// Violations that are events by now.
    told: usize,
    last: u64,
    tick: Tick,
    step: u32,
}

impl Record {
    /// An empty record.
    #[must_use]
    pub fn new(recorder: Recorder, oracles: Oracles, auditors: Auditors) -> Self {
        Self {
            recorder,
            oracles,
            auditors,
            tallies: VecMap::new(),
            histories: None,
            counted: Totals::default(),
            delivered: [0; MessageKind::ALL.len()],
            dice_crashes: 0,
            dice_restarts: 0,
            view_moved: None,
            mutation_hits: [0; Mutation::ALL.len()],
            halted: Vec::new(),
            stopped: Vec::new(),
            tracker: RequestTracker::default(),
            hash: RunHash::default(),
            told: 0,
            last: 0,
            tick: Tick(0),
            step: 0,
        }
    }

    /// What has happened in a group.
    #[must_use]
    pub fn tally(&self, group: GroupId) -> Tally {
        self.tallies.get(&group).copied().unwrap_or_default()
    }

    /// How many sessions a client was given in a group.
    #[must_use]
    pub fn sessions_opened(&self, group: GroupId, client: ClientId) -> u32 {
        self.tally(group).sessions[usize::from(client.0)]
    }

    /// Enters a tick.
    pub fn enter_tick(&mut self, tick: Tick) {
        self.tick = tick;
        self.step = 0;
        self.recorder.at(tick, 1);
    }

    /// A step of the tick is done, and the next begins.
    pub fn next_step(&mut self) {
        self.step += 1;
        self.recorder.at(self.tick, self.step + 1);
    }

    /// No more steps come in this tick.
    pub fn end_steps(&mut self) {
        self.recorder.end_steps(self.tick, self.step);
    }

    /// The number of steps done in this tick.
    #[must_use]
    pub fn step(&self) -> u32 {
        self.step
    }

    /// The number of the last event that is part of what happened: what comes next is caused by it.
    #[must_use]
    pub fn last_number(&self) -> u64 {
        self.last
    }

    /// Whether any replica is to be halted, or ends its process.
    #[must_use]
    pub fn is_anybody_done_for(&self) -> bool {
        !self.halted.is_empty() || !self.stopped.is_empty()
    }

    /// Replicas that are to be halted, and those that end their process, since this was last called.
    pub fn take_done_for(&mut self) -> (Vec<ReplicaId>, Vec<ReplicaId>) {
        let (halted, stopped) = (&mut self.halted, &mut self.stopped);
        (std::mem::take(halted), std::mem::take(stopped))
    }

    /// The run hash.
    #[must_use]
    pub fn hash(&self) -> u64 {
        self.hash.value()
    }

    /// Folds a word into the run hash.
    pub fn fold(&mut self, word: u64) {
        self.hash.fold(word);
    }

    /// What is kept to be read.
    #[must_use]
    pub fn recorder(&self) -> &Recorder {
        &self.recorder
    }

    /// Records an event; its number.
    pub fn push(&mut self, kind: EventKind) -> u64 {
        self.count(&kind);
        self.tracker.observe(&kind);
        let event = self.recorder.stamp(kind);
        let number = event.number;
        self.last = number;
        self.oracles.observe(&event);
        self.show_auditors(&event.kind);
        if let Some(histories) = &mut self.histories {
            histories.observe(&event);
        }
        self.recorder.keep(event);
        self.tell_violations();
        number
    }

    /// Makes an event of each violation found since the last, outside events too.
    pub fn tell_violations(&mut self) {
        self.take_findings();
        while let Some(violation) = self.oracles.violations().get(self.told) {
            let event = self
                .recorder
                .stamp(EventKind::Violated(Box::new(violation.told())));
            self.told += 1;
            self.recorder.keep(event);
        }
    }

    fn show_auditors(&mut self, kind: &EventKind) {
        let Some(group) = kind.group().filter(|_| Auditors::are_told_by(kind)) else {
            return;
        };
        let before = self.auditors.answers_compared();
        self.auditors.observe(group, kind);
        let answers = self.auditors.answers_compared() - before;
        self.oracles.compared(Property::Linearizability, answers);
    }

    fn count(&mut self, kind: &EventKind) {
        match kind {
            EventKind::Sent { .. }
            | EventKind::Requested { .. }
            | EventKind::Stopped { .. }
            | EventKind::Violated(_) => {}
            EventKind::SessionLost { .. } => self.counted.sessions_lost += 1,
            EventKind::Ended { fate, kind, .. } => match fate {
                Fate::Delivered => {
                    self.counted.delivered += 1;
                    self.delivered[*kind as usize] += 1;
                }
                Fate::Lost => {
                    self.counted.lost += 1;
                    self.counted.dice_lost += 1;
                }
                Fate::Cut
                | Fate::Partitioned
                | Fate::Filtered
                | Fate::Evicted
                | Fate::TargetDown
                | Fate::Dropped
                | Fate::InboxFull => self.counted.lost += 1,
            },
            EventKind::Noted {
                replica,
                group,
                note,
            } => self.count_note(*replica, *group, note),
            EventKind::Acted(act) => {
                self.counted.acts += 1;
                if act.by == Actor::Nemesis {
                    self.counted.injected += 1;
                    self.dice_crashes += u64::from(matches!(act.action.verb, Verb::Crash(_)));
                    self.dice_restarts += u64::from(matches!(act.action.verb, Verb::Restart(_)));
                }
                self.fold_act(act);
            }
            EventKind::Skipped(skipped) => {
                self.counted.acts_refused += u64::from(skipped.act.by != Actor::Nemesis);
                self.fold_act(&skipped.act);
            }
            EventKind::Crashed { .. } => self.counted.crashes += 1,
            EventKind::Restarted { .. } => self.counted.restarts += 1,
            EventKind::Replied { group, reply, .. } => {
                if reply.request.0 > 0 {
                    self.counted.replies += 1;
                    self.tallies.entry(*group).or_default().replies += 1;
                } else {
                    let tally = self.tallies.entry(*group).or_default();
                    tally.sessions[usize::from(reply.client.0)] += 1;
                }
                self.hash.fold(reply.checksum.0);
            }
        }
    }

    /// The run hash takes acts as links spell them.
    fn fold_act(&mut self, act: &Act) {
        let mut text = String::with_capacity(ACT_BYTES);
        write!(text, "{}", act.action).expect("a string takes any text");
        self.hash.fold(checksum_bytes(text.as_bytes()).0);
    }

    fn count_note(&mut self, replica: ReplicaId, group: GroupId, note: &Note) {
        match note {
            Note::Executed { prepare, .. } => {
                let op = prepare.header.op;
                let executed = &mut self.tallies.entry(group).or_default().executed;
                self.counted.commits += op.0.saturating_sub(executed.0);
                *executed = op.max(*executed);
                self.hash
                    .fold(prepare.header.checksum.0 ^ u64::from(replica.0));
            }
            Note::ViewEntered { .. } | Note::LogAdopted { .. } => self.view_moved = Some(self.tick),
            Note::ViewStarted { .. } => {
                self.view_moved = Some(self.tick);
                self.counted.view_changes += 1;
                self.tallies.entry(group).or_default().views_started += 1;
            }
            Note::Filled { repair: true, .. } => self.counted.repairs += 1,
            Note::State(StateNote::Checkpointed { .. }) => self.counted.checkpoints += 1,
            Note::State(StateNote::TransferFinished { .. }) => self.counted.transfers += 1,
            Note::Rebuilt { .. } => self.counted.rebuilds += 1,
            Note::Hosting(HostNote::Overflow { .. }) => self.counted.overflows += 1,
            Note::Hosting(HostNote::SyncFailed) => {
                self.counted.failed_syncs += 1;
                self.stopped.push(replica);
            }
            Note::Hosting(HostNote::ReadFailed) => self.counted.failed_reads += 1,
            Note::Hosting(HostNote::NoRoom { .. }) => self.counted.waits_for_room += 1,
            Note::LoginJudged(judged) => match judged.answer {
                Ok(_) => self.counted.logins += 1,
                Err(refusal) => self.counted.logins_refused[refusal.place()] += 1,
            },
            Note::RequestRejected { rejection, .. } => match rejection {
                Rejection::NotLoggedIn => self.counted.not_logged_in += 1,
                Rejection::SessionOfAnother => self.counted.sessions_of_others += 1,
                Rejection::NoSession
                | Rejection::SessionTooOld
                | Rejection::RequestTooOld
                | Rejection::NumberReused => {}
            },
            Note::RuleBroken { .. } | Note::Hosting(HostNote::OtherRoster { .. }) => {
                self.halted.push(replica);
            }
            Note::Mutated { mutation } => {
                self.counted.mutated += 1;
                self.mutation_hits[mutation.place()] += 1;
            }
            _ => {}
        }
    }

    /// What has happened, counted.
    #[must_use]
    pub fn totals(&self) -> Totals {
        Totals {
            ops_compared: self.oracles.ops_compared(),
            metadata_ops_compared: self.oracles.ops_compared_in(GROUP_METADATA),
            ops_mended: self.oracles.ops_mended(),
            acked_ops_lost: self.oracles.losses().map(|(_, loss)| loss.count).sum(),
            ..self.counted
        }
    }

    /// The groups of which anything is kept that would grow with their number, some more than once.
    pub fn groups(&self) -> impl Iterator<Item = GroupId> {
        let histories = self.histories.iter().flat_map(Histories::groups);
        let others = self.oracles.groups().chain(self.auditors.groups());
        let tallies = self.tallies.keys().copied();
        histories.chain(others).chain(tallies)
    }

    /// Lets go of a group that nobody can say anything of any more. What was counted and found in it
    /// stays, and what clients saw of it is searched now.
    pub fn let_go(&mut self, group: GroupId) {
        let history = self.histories.as_mut().map(|kept| kept.take(group));
        if let Some(history) = history {
            self.search(history);
        }
        self.oracles.let_go(group);
        self.auditors.let_go(group);
        self.tallies.remove(&group);
    }

    /// Searches what clients saw for an order, where it was kept; nothing afterwards is.
    pub fn search_histories(&mut self) {
        if let Some(histories) = self.histories.take() {
            self.search(histories);
        }
    }

    fn search(&mut self, mut histories: Histories) {
        for group in histories.groups() {
            if self.oracles.may_have_lost(group) && histories.excuse(group) {
                self.counted.histories_excused += 1;
            }
        }
        for finding in histories.search() {
            let operations = finding.operations as u64;
            self.counted.histories += 1;
            self.counted.history_ops += operations;
            self.counted.history_longest = self.counted.history_longest.max(operations);
            match finding.searched {
                Searched::GaveUp { .. } => self.counted.histories_given_up += 1,
                Searched::Fits | Searched::FitsNot { .. } => {
                    self.oracles.compared(Property::Linearizability, 1);
                }
            }
            if let Some(text) = finding.text {
                self.oracles.report(Violation {
                    property: Property::Linearizability,
                    tick: self.tick,
                    group: finding.group,
                    op: None,
                    replicas: Replicas::NONE,
                    text,
                });
            }
        }
        self.tell_violations();
    }

    fn take_findings(&mut self) {
        if !self.auditors.have_findings() {
            return;
        }
        for (group, finding) in self.auditors.take_findings() {
            self.oracles.report(Violation {
                property: property_of(finding.property),
                tick: self.tick,
                group,
                op: (finding.op > Op(0)).then_some(finding.op),
                replicas: Replicas::NONE,
                text: finding.text,
            });
        }
    }
}

fn property_of(property: AuditProperty) -> Property {
    match property {
        AuditProperty::I4 => Property::Durability,
        AuditProperty::I5 => Property::ExactlyOnce,
        AuditProperty::I6 => Property::Linearizability,
        AuditProperty::I9 => Property::EqualState,
        AuditProperty::I10 => Property::NoGaps,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::GROUP_PARTITION_0;
    use crate::machine::Genesis;
    use crate::oracle::{Bounds, Roster};
    use crate::trace::Class;
    use crate::vsr::quorum::Quorums;
    use crate::workload::AuditorOptions;

    fn record() -> Record {
        let roster = Roster {
            replica_count: 3,
            quorums: Quorums::of(3),
            bounds: Bounds {
                link: 64,
                inbox: 64,
                channel: 64,
                pipeline: 8,
                sessions: 8,
            },
        };
        let auditors = Auditors::new(AuditorOptions {
            sessions_max: 8,
            retention: 128,
            genesis: Genesis::default(),
        });
        Record::new(Recorder::default(), Oracles::new(roster), auditors)
    }

    fn broken() -> EventKind {
        EventKind::Noted {
            replica: ReplicaId(1),
            group: GROUP_PARTITION_0,
            note: Note::RuleBroken {
                rule: "commits are contiguous",
                op: Op(7),
            },
        }
    }

    #[test]
    fn a_violation_is_an_event_right_behind_the_one_that_showed_it() {
        let mut record = record();
        record.enter_tick(Tick(9));
        record.push(broken());
        record.push(EventKind::SessionLost {
            group: GROUP_PARTITION_0,
            client: crate::ids::ClientId(0),
        });
        let rows = record.recorder().rows(0, 10, 3);
        let read: Vec<(Class, u64)> = rows.iter().map(|row| (row.class, row.number)).collect();
        assert_eq!(
            read,
            [
                (Class::Violation, 0),
                (Class::Violation, 1),
                (Class::Client, 2)
            ]
        );
        assert!(
            rows[1].text.starts_with("I0 assertions: "),
            "{}",
            rows[1].text
        );
        assert!(rows[1].big && rows[1].tick == Tick(9));
        assert_eq!(record.recorder().marks(0, 10, 3).len(), 2);
    }

    #[test]
    fn a_violation_is_no_cause_and_in_no_hash() {
        let mut record = record();
        let number = record.push(broken());
        assert_eq!(record.last_number(), number);
        assert_eq!(record.hash(), RunHash::default().value());
    }

    #[test]
    fn what_is_found_outside_events_is_told_when_the_tick_is_over() {
        let mut record = record();
        record.oracles.report(Violation {
            property: Property::Convergence,
            tick: Tick(0),
            group: GROUP_PARTITION_0,
            op: None,
            replicas: Replicas::NONE,
            text: "it did not converge".to_owned(),
        });
        assert_eq!(record.recorder().next_number(), 0);
        record.tell_violations();
        record.tell_violations();
        assert_eq!(record.recorder().next_number(), 1);
    }
}
