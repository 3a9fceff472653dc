//! The second replay. It follows one subject: who holds it, who commits it, and what its client waits for.

use std::ops::Range;

use vsr::ReplicaSet;
use vsr::events::protocol::{LeaveCause, MergeOutcome, ProtocolEvent, RequestDropped};
use vsr::ids::{ClientId, Op, Process, ReplicaId, RequestNumber, Tick, View};
use vsr::kind::MessageKind;
use vsr::message::Rejection;
use vsr::written::RuleName;

use super::cells::{Followed, ReplicaHistory, ReplicaState};
use super::log_choice::LogChoice;
use super::subject::{FollowedEntry, Subject};
use super::waits::Waits;
use crate::explain::index::harms::SubjectRef;
use crate::explain::index::hit_context::HitContexts;
use crate::explain::index::hits::Hits;
use crate::explain::index::requests::Stamp;
use crate::explain::index::survey::Survey;
use crate::run::Simulation;
use crate::trace::moment::checksum_in;
use crate::trace::{Event, EventKind, PacketOutcome, Recorder, Recording};

/// The first execution of a followed entry.
pub(super) struct Commit {
    pub(super) entry: usize,
    pub(super) at: Stamp,
    pub(super) by: ReplicaId,
    /// The acks that its primary had counted, with their senders if those are known.
    pub(super) acks: Vec<Option<ReplicaId>>,
    /// False if it was skipped as a duplicate.
    pub(super) has_effect: bool,
}

pub(super) struct SubjectReplay {
    pub(super) sim: Simulation,
    subject: Subject,
    client: Option<ClientId>,
    /// The request's wait, as far as the survey knows it.
    wait: Range<Tick>,
    pub(super) followed: Followed,
    /// By replica.
    pub(super) histories: Vec<ReplicaHistory>,
    pub(super) waits: Waits,
    pub(super) commits: Vec<Commit>,
    /// When a backup got an entry.
    pub(super) copies: Vec<(usize, ReplicaId, Stamp)>,
    /// When a replica finished the fsync of an entry.
    pub(super) fsyncs: Vec<(usize, ReplicaId, Tick)>,
    /// The events in which a replica truncated an entry.
    pub(super) truncations: Vec<(usize, ReplicaId, Stamp)>,
    /// The packets of the request and of its reply that ended during the wait.
    pub(super) packets: Vec<(Stamp, MessageKind, ReplicaId, PacketOutcome)>,
    /// When a replica dropped a request of the client during the wait, as it was not the primary.
    pub(super) refusals: Vec<(Stamp, ReplicaId, RequestNumber)>,
    /// When the client sent a request again during the wait, to whom, and which attempt that was.
    pub(super) retries: Vec<(Stamp, ReplicaId, RequestNumber, u32)>,
    /// When a replica answered the client from its sessions: with the saved reply of an op, or with a rejection.
    pub(super) lookups: Vec<(Stamp, ReplicaId, RequestNumber, Result<Op, Rejection>)>,
    /// When a merge left out an op, and the nacks that it counted.
    pub(super) nacked: Vec<(Tick, Op, u8)>,
    pub(super) log_choices: Vec<LogChoice>,
    /// Each vote to leave a view.
    pub(super) votes: Vec<(ReplicaId, View, LeaveCause, Stamp)>,
    pub(super) hits: Hits,
    pub(super) hit_contexts: HitContexts,
    /// Whether the client has lost its session in the wait, and so waits for another request.
    is_given_up: bool,
    /// Each ack of a followed op: the primary that counted it, and its sender. A disabled rule can miscredit one.
    acks: Vec<(ReplicaId, Op, Option<ReplicaId>)>,
    /// The number of the last event in which a disabled rule decided.
    last_hit: Option<u64>,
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
            client: subject.request(survey).map(|it| it.client),
            wait: Tick(0)..Tick(0),
            followed: Followed {
                group: subject.group,
                entries: Vec::new(),
                executed: Vec::new(),
            },
            waits: Waits::default(),
            commits: Vec::new(),
            copies: Vec::new(),
            fsyncs: Vec::new(),
            truncations: Vec::new(),
            packets: Vec::new(),
            refusals: Vec::new(),
            retries: Vec::new(),
            lookups: Vec::new(),
            nacked: Vec::new(),
            last_hit: None,
            log_choices: Vec::new(),
            votes: Vec::new(),
            hits: Hits::default(),
            hit_contexts: HitContexts::default(),
            is_given_up: false,
            acks: Vec::new(),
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
        if !is_answered && wait.end == survey.now() {
            wait.end = Tick(u64::MAX);
        }
        let clipped = |it: &Range<Tick>| it.start.min(now)..it.end.min(now);
        let is_same = identity(subject) == identity(&self.subject)
            && passed(&entries) == passed(&self.followed.entries)
            && clipped(&wait) == clipped(&self.wait);
        (self.followed.entries, self.wait) = (entries, wait);
        is_same
    }

    pub(super) fn tick(&mut self) {
        self.sim.tick();
        let group = self.followed.group;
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
        let client = self.client.filter(|_| self.wait.contains(&self.sim.now()));
        let is_committed = self
            .commits
            .iter()
            .any(|it| !self.followed.entries[it.entry].is_rival);
        self.waits
            .sample(&self.sim, group, client, is_committed && !self.is_given_up);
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
        let (at, checksum) = (Stamp::of(event), checksum_in(event));
        let index =
            (self.followed.entries.iter()).position(|it| Some(it.entry.checksum) == checksum);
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
        if !event.concerns(self.followed.group) {
            return;
        }
        self.waits.observe(event);
        match event.kind {
            EventKind::Noted {
                replica, ref note, ..
            } => self.on_decision(at, replica, note, index),
            EventKind::Requested {
                client,
                to,
                request,
                attempts: attempts @ 1..,
                ..
            } if self.is_waiting(client, at) => {
                self.retries.push((at, to, request, attempts + 1));
            }
            EventKind::SessionLost { client, .. } if self.wait.contains(&event.tick) => {
                self.is_given_up |= Some(client) == self.client
            }
            EventKind::Ended {
                from,
                to,
                kind,
                fate,
                ..
            } if self.wait.contains(&event.tick) => {
                if let (Process::Client(client), Process::Replica(replica))
                | (Process::Replica(replica), Process::Client(client)) = (from, to)
                    && Some(client) == self.client
                {
                    self.packets.push((at, kind, replica, fate));
                }
            }
            _ => {}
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

    fn is_waiting(&self, client: ClientId, at: Stamp) -> bool {
        Some(client) == self.client && self.wait.contains(&at.tick)
    }

    fn on_decision(
        &mut self,
        at: Stamp,
        by: ReplicaId,
        note: &ProtocolEvent,
        index: Option<usize>,
    ) {
        match (note, index) {
            (&ProtocolEvent::AckCounted { op, from, .. }, _)
                if self.followed.entries.iter().any(|it| it.entry.op == op) =>
            {
                let is_sender_known = self.last_hit.is_none_or(|it| it + 1 != at.event);
                self.acks.push((by, op, is_sender_known.then_some(from)));
            }
            (ProtocolEvent::ViewEntered { .. } | ProtocolEvent::Booted { .. }, _) => {
                self.acks.retain(|it| it.0 != by)
            }
            (&ProtocolEvent::Executed { effect, .. }, Some(entry)) => {
                // It may halt in this very tick, and its state is then not read again.
                if let Some((_, state)) = self.histories[usize::from(by.0)]
                    .0
                    .last()
                    .filter(|it| it.1.held == Some((entry, false)))
                {
                    let executed = ReplicaState {
                        held: Some((entry, true)),
                        ..*state
                    };
                    self.histories[usize::from(by.0)]
                        .0
                        .push((at.tick, executed));
                }
                let executed = &mut self.followed.executed;
                if let Some(known) = executed.iter_mut().find(|it| it.0 == entry) {
                    known.1.insert(by);
                    return;
                }
                executed.push((entry, ReplicaSet::one(by)));
                let op = self.followed.entries[entry].entry.op;
                self.commits.push(Commit {
                    entry,
                    at,
                    by,
                    acks: self
                        .acks
                        .iter()
                        .filter(|it| (it.0, it.1) == (by, op))
                        .map(|it| it.2)
                        .collect(),
                    has_effect: effect,
                });
            }
            (ProtocolEvent::Appended { .. } | ProtocolEvent::Filled { .. }, Some(entry)) => {
                self.copies.push((entry, by, at))
            }
            (ProtocolEvent::Journaled { .. }, Some(entry)) => {
                self.fsyncs.push((entry, by, at.tick))
            }
            (ProtocolEvent::EntryDropped { .. }, Some(entry)) => {
                self.truncations.push((entry, by, at))
            }
            (
                &ProtocolEvent::RequestDropped {
                    client,
                    request,
                    reason: RequestDropped::NotPrimary { .. },
                },
                _,
            ) if self.is_waiting(client, at) => {
                self.refusals.push((at, by, request));
            }
            (&ProtocolEvent::LeaveVoted { view, cause }, _) => {
                self.votes.push((by, view, cause, at))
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
            (
                &ProtocolEvent::ReplyRepeated {
                    client,
                    request,
                    op,
                },
                _,
            ) if self.is_waiting(client, at) => {
                self.lookups.push((at, by, request, Ok(op)));
            }
            (
                &ProtocolEvent::RequestRejected {
                    client,
                    request,
                    rejection,
                },
                _,
            ) if Some(client) == self.client => {
                self.lookups.push((at, by, request, Err(rejection)));
            }
            (
                &ProtocolEvent::OpDecided {
                    op,
                    kept: false,
                    nacks,
                    ..
                },
                _,
            ) => self.nacked.push((at.tick, op, nacks)),
            (ProtocolEvent::Mutated { .. }, _) => self.last_hit = Some(at.event),
            _ => {}
        }
    }
}

fn is_followed(kind: &EventKind) -> bool {
    match kind {
        EventKind::Sent { .. } => false,
        EventKind::Ended { kind, fate, .. } => {
            matches!(kind, MessageKind::Request | MessageKind::Reply)
                || *fate != PacketOutcome::Delivered
        }
        _ => true,
    }
}
