//! The second replay. It follows one subject: who holds it, who commits it, and what its client waits for.

use std::ops::Range;

use vsr::ReplicaSet;
use vsr::events::protocol::{MergeOutcome, ProtocolEvent};
use vsr::ids::{ReplicaId, Tick};
use vsr::kind::MessageKind;
use vsr::written::RuleName;

use super::cells::{Followed, ReplicaHistory};
use super::log_choice::LogChoice;
use super::subject::{FollowedEntry, Subject};
use crate::explain::index::Index;
use crate::explain::index::entries::{Acks, Did, OpFact};
use crate::explain::index::harms::SubjectRef;
use crate::explain::index::hit_context::HitContexts;
use crate::explain::index::hits::Hits;
use crate::explain::index::requests::Stamp;
use crate::explain::index::survey::Survey;
use crate::run::Simulation;
use crate::trace::moment::checksum_in;
use crate::trace::{Event, EventKind, PacketOutcome, Recorder, Recording};

/// The first execution of a followed entry.
pub(super) struct Commit<'a> {
    pub(super) entry: usize,
    pub(super) at: Stamp,
    pub(super) by: ReplicaId,
    pub(super) acks: &'a Acks,
    /// False if it was skipped as a duplicate.
    pub(super) has_effect: bool,
}

/// A fact of a followed entry.
#[derive(Clone, Copy)]
pub(super) struct EntryFact<'a> {
    /// An index among the followed entries.
    pub(super) entry: usize,
    pub(super) by: ReplicaId,
    pub(super) at: Stamp,
    pub(super) fact: &'a OpFact,
}

pub(super) struct SubjectReplay {
    pub(super) sim: Simulation,
    subject: Subject,
    pub(super) index: Index,
    pub(super) followed: Followed,
    /// By replica.
    pub(super) histories: Vec<ReplicaHistory>,
    pub(super) log_choices: Vec<LogChoice>,
    pub(super) hits: Hits,
    pub(super) hit_contexts: HitContexts,
}

impl SubjectReplay {
    pub(super) fn new(survey: &Survey, subject: &Subject) -> Self {
        let run = survey.sim.run();
        // Only a run that records everything remembers the logs of a view change.
        let needs_logs =
            run.written.has(RuleName::Log) || subject.harm.is_some() || subject.is_compared;
        let recorder = match needs_logs {
            true => Recorder::new(Recording::Everything, usize::MAX),
            false => Recorder::filtered(is_followed),
        };
        let mut sim = Simulation::new(run.clone(), recorder).expect("the run was validated");
        sim.quorum_log.stop();
        sim.set_monitor(survey.sim.monitor());
        let mut this = Self {
            histories: sim
                .replica_ids()
                .map(|_| ReplicaHistory::default())
                .collect(),
            sim,
            subject: subject.clone(),
            index: Index::new(subject.group, subject.request(survey).map(|it| it.client)),
            followed: Followed {
                group: subject.group,
                entries: Vec::new(),
                executed: Vec::new(),
            },
            log_choices: Vec::new(),
            hits: Hits::default(),
            hit_contexts: HitContexts::default(),
        };
        this.extend(survey, subject);
        this.read_replicas();
        this
    }

    /// Takes in what the survey has found since. Returns false if the replay has passed some of that, and must restart.
    pub(super) fn extend(&mut self, survey: &Survey, subject: &Subject) -> bool {
        let identity = |it: &Subject| -> (_, Option<SubjectRef>, _, _) {
            (
                it.group,
                it.target,
                it.harm.as_ref().map(|it| (it.invariant(), it.tick)),
                it.is_compared,
            )
        };
        let (entries, now) = (subject.entries(survey), self.sim.now());
        let passed =
            |all: &[FollowedEntry]| all.iter().filter(|it| it.entry.at.tick <= now).count();
        let (mut wait, is_answered) = subject.wait(survey).unwrap_or((Tick(0)..Tick(0), true));
        wait.start = subject
            .awaited_before(survey)
            .and_then(|it| it.sent)
            .map_or(wait.start, |it| it.at.tick);
        if !is_answered && wait.end == survey.now() {
            wait.end = Tick(u64::MAX);
        }
        let clipped = |it: &Range<Tick>| it.start.min(now)..it.end.min(now);
        let is_same = identity(subject) == identity(&self.subject)
            && passed(&entries) == passed(&self.followed.entries)
            && clipped(&wait) == clipped(&self.index.wait);
        for followed in &entries {
            self.index.watch(followed.entry.op);
        }
        (self.followed.entries, self.index.wait) = (entries, wait);
        is_same
    }

    pub(super) fn tick(&mut self) {
        self.sim.tick();
        if self
            .subject
            .harm
            .as_ref()
            .is_some_and(|it| it.violation.is_some() && self.sim.now() <= it.tick)
        {
            let ops = Vec::from_iter(self.followed.entries.iter().map(|it| it.entry.op));
            self.hit_contexts.observe(&self.sim, &ops);
        }
        for event in self.sim.take_events() {
            self.observe(&event);
        }
        self.read_replicas();
    }

    /// The facts of the followed entries, in order.
    pub(super) fn entry_facts(&self) -> Vec<EntryFact<'_>> {
        let mut facts = Vec::new();
        for op in &self.index.ops {
            facts.extend(op.facts.iter().filter_map(|fact| {
                let entry = self.followed.position(op.checksum_of(fact)?)?;
                Some(EntryFact {
                    entry,
                    by: fact.by?,
                    at: Stamp::of(&fact.event),
                    fact,
                })
            }));
        }
        vsr::collections::sort_by_key(&mut facts, |it| it.at.event);
        facts
    }

    /// In order.
    pub(super) fn commits(&self) -> impl Iterator<Item = Commit<'_>> {
        self.entry_facts().into_iter().filter_map(
            |EntryFact {
                 entry,
                 by,
                 at,
                 fact,
             }| match fact.did {
                Did::Executed {
                    is_first: true,
                    has_effect,
                    ref acks,
                } => Some(Commit {
                    entry,
                    at,
                    by,
                    acks,
                    has_effect,
                }),
                _ => None,
            },
        )
    }

    fn read_replicas(&mut self) {
        for (id, history) in self.sim.replica_ids().zip(&mut self.histories) {
            let before = history.0.last().map(|it| it.1);
            let state = self.followed.read(&self.sim, id, before);
            if Some(state) != before {
                history.0.push((self.sim.now(), state));
            }
        }
    }

    fn observe(&mut self, event: &Event) {
        let index = checksum_in(event).and_then(|it| self.followed.position(it));
        let violation = self
            .subject
            .harm
            .as_ref()
            .and_then(|it| it.violation.as_ref());
        let violated = self.subject.harm.as_ref().and_then(|it| it.event);
        if violation.is_some_and(|it| event.tick <= it.tick)
            && violated.is_none_or(|it| event.number < it)
        {
            self.hits
                .observe(event, index.is_some() || self.is_about_op(event));
        }
        self.index.observe(&self.sim, event);
        if let Some((by, note)) = event
            .decision()
            .filter(|_| event.concerns(self.followed.group))
        {
            self.on_decision(Stamp::of(event), by, note, index);
        }
    }

    /// Whether an event acks or commits the op of an entry that is waiting for its commit.
    fn is_about_op(&self, event: &Event) -> bool {
        let EventKind::Noted {
            group, ref note, ..
        } = event.kind
        else {
            return false;
        };
        let followed = &self.followed;
        let mut pending = followed.entries.iter().enumerate().filter(|(index, it)| {
            it.entry.at.event < event.number && followed.executed.iter().all(|it| it.0 != *index)
        });
        group == followed.group
            && pending.any(|(_, it)| match *note {
                ProtocolEvent::Acked { op, .. } | ProtocolEvent::AckCounted { op, .. } => {
                    op == it.entry.op
                }
                ProtocolEvent::CommitAdvanced { commit_max } => commit_max >= it.entry.op,
                _ => false,
            })
    }

    fn on_decision(
        &mut self,
        at: Stamp,
        by: ReplicaId,
        note: &ProtocolEvent,
        index: Option<usize>,
    ) {
        // The replica may halt in this very tick, and its state is then not read again.
        let history = &mut self.histories[usize::from(by.0)];
        match (note, index) {
            (ProtocolEvent::Executed { .. }, Some(entry)) => {
                history.replace_held(at.tick, entry, Some((entry, true)));
                match self.followed.executed.iter_mut().find(|it| it.0 == entry) {
                    Some(known) => _ = known.1.insert(by),
                    None => self.followed.executed.push((entry, ReplicaSet::one(by))),
                }
            }
            (ProtocolEvent::EntryDropped { .. }, Some(entry)) => {
                history.replace_held(at.tick, entry, None)
            }
            (
                ProtocolEvent::Merged {
                    outcome: MergeOutcome::Chosen { .. },
                    ..
                }
                | ProtocolEvent::RuleBroken { .. },
                _,
            ) => {
                self.log_choices
                    .extend(LogChoice::find(&self.sim, self.followed.group, by, at));
            }
            _ => {}
        }
    }
}

fn is_followed(kind: &EventKind) -> bool {
    match kind {
        EventKind::Sent { frame, .. } => frame.message.kind() == MessageKind::Prepare,
        EventKind::Ended { fate, .. } => *fate != PacketOutcome::Delivered,
        _ => true,
    }
}
