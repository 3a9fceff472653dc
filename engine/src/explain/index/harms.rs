//! Finds the request or entry that each violation or permitted loss is about, at the tick in which it shows.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, Op, Tick};

use super::requests::{Purpose, Request, Requests};
use super::survey::ViewStart;
use crate::explain::select::history::subject_op;
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::trace::{Event, EventKind};

/// What a subject follows, as an index among the survey's requests or entries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SubjectRef {
    Request(usize),
    /// A handover, or the entry at which a replica is stuck.
    Entry(usize),
}

/// The first violation of an invariant, or a loss that the fault model permits.
#[derive(Clone)]
pub(crate) struct Harm {
    /// `None` for a permitted loss.
    pub(crate) violation: Option<Violation>,
    pub(crate) group: GroupId,
    pub(crate) tick: Tick,
    pub(crate) event: Option<u64>,
    /// What the checker found, or which ops are lost.
    pub(crate) clause: String,
    pub(crate) target: Option<SubjectRef>,
    pub(crate) fate: Option<Fate>,
}

/// What became of an acknowledged target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fate {
    /// A view has dropped it, or no machine has it.
    Lost,
    /// A later read did not see it. That is this request, or else a local read.
    Missed(Option<usize>),
}

impl Harm {
    pub(crate) fn invariant(&self) -> Option<Invariant> {
        self.violation.as_ref().map(|it| it.property)
    }
}

/// The run so far.
type Past<'a> = (&'a Requests, &'a [ViewStart]);

#[derive(Default)]
pub(crate) struct Harms {
    /// In the order in which they were found.
    pub(crate) violations: Vec<Harm>,
    /// The first that the fault model permits.
    pub(crate) loss: Option<Harm>,
    /// Every typed write that is lost, as a loss of its own, whether or not that is permitted.
    pub(crate) lost_writes: Vec<Harm>,
    violations_seen: usize,
}

impl Harms {
    pub(crate) fn find_violations(&mut self, sim: &Simulation, past: Past, events: &[Event]) {
        let record = sim.record();
        let found = record.oracles.violations();
        for violation in found.iter().skip(self.violations_seen) {
            let invariant = violation.property;
            if self
                .violations
                .iter()
                .any(|it| it.invariant() == Some(invariant))
            {
                continue;
            }
            let id = invariant.id();
            let is_its_event =
                |it: &&Event| matches!(&it.kind, EventKind::Violated(it) if it.property == id);
            let op = subject_op(sim, violation);
            let harmed = match invariant {
                Invariant::Linearizability => missed_write(past.0, violation),
                _ if invariant.reports_lost_op() => {
                    lost_request(sim, past, violation.group, op.unwrap_or_default())
                        .zip(Some(Fate::Lost))
                }
                _ => None,
            };
            self.violations.push(Harm {
                violation: Some(violation.clone()),
                group: violation.group,
                tick: violation.tick,
                event: events.iter().find(is_its_event).map(|it| it.number),
                clause: violation.clause.to_string()
                    + &failed_assertion(violation, events).unwrap_or_default(),
                target: harmed
                    .map(|it| it.0)
                    .or_else(|| named_target(sim, past.0, violation, op))
                    .or_else(|| rejected_request(past.0, violation, events)),
                fate: harmed.map(|it| it.1),
            });
        }
        self.violations_seen = found.len();
        // A livelock of the simulator is in no log.
        if let Some(livelock) = self
            .violations
            .is_empty()
            .then(|| sim.first_violation())
            .flatten()
        {
            self.violations.push(Harm {
                group: livelock.group,
                tick: livelock.tick,
                event: None,
                clause: livelock.text.clone(),
                target: None,
                fate: None,
                violation: Some(livelock),
            });
        }
    }

    pub(crate) fn find_losses(&mut self, sim: &Simulation, past: Past) {
        let loss = |group, clause, target: Option<SubjectRef>| Harm {
            violation: None,
            group,
            tick: sim.now(),
            event: None,
            clause,
            target,
            fate: target.and(Some(Fate::Lost)),
        };
        for &index in &past.0.typed {
            let (request, target) = (&past.0.all[index], Some(SubjectRef::Request(index)));
            match (
                is_lost(sim, past.1, request),
                self.lost_writes.iter().position(|it| it.target == target),
            ) {
                (true, None) => self
                    .lost_writes
                    .push(loss(request.group, String::new(), target)),
                (false, Some(known)) => _ = self.lost_writes.remove(known),
                _ => {}
            }
        }
        match sim.simulator().losses().first() {
            // The checkers stop looking for destroyed copies at the first violation.
            None if self.violations.is_empty() => self.loss = None,
            Some(&(group, ops)) if self.loss.is_none() => {
                let target = lost_request(sim, past, group, ops.first().unwrap_or_default());
                self.loss = Some(loss(group, ops.to_string(), target));
            }
            _ => {}
        }
    }

    /// Whether this invariant has been violated, or without one, any.
    pub(crate) fn has_violation(&self, invariant: Option<Invariant>) -> bool {
        self.violations
            .iter()
            .any(|it| invariant.is_none() || it.invariant() == invariant)
    }

    /// The permitted loss to tell: that of a typed write, or else the first.
    pub(crate) fn main_loss(&self) -> Option<&Harm> {
        self.loss
            .as_ref()
            .map(|first| self.lost_writes.first().unwrap_or(first))
    }
}

/// A typed write comes before any other write, a write before any other request, and a lower op first.
fn most_telling(
    requests: &Requests,
    is_candidate: &dyn Fn(&Request) -> bool,
) -> Option<SubjectRef> {
    let candidates = requests
        .all
        .iter()
        .enumerate()
        .filter(|it| is_candidate(it.1));
    let best = candidates
        .min_by_key(|(_, it)| (it.text().is_none(), it.purpose, it.answer.map(|it| it.op)));
    best.map(|it| SubjectRef::Request(it.0))
}

/// Whether a request was acknowledged, and a view has dropped it or no machine has it.
fn is_lost(sim: &Simulation, views: &[ViewStart], request: &Request) -> bool {
    let group = request.group;
    let Some(answer) = request.answer.filter(|_| sim.groups().contains(&group)) else {
        return false;
    };
    let later = views
        .iter()
        .filter(|it| it.group == group && it.view > answer.view);
    let verdicts = later.filter_map(|it| Some((it.view, it.contains(answer.op, answer.checksum)?)));
    let has_copy = |id| {
        sim.simulator()
            .has_write(id, group, (answer.op, answer.checksum))
    };
    verdicts.max().is_some_and(|it| !it.1) || !sim.replica_ids().any(has_copy)
}

/// A lost request of a group, from op `first` on.
fn lost_request(
    sim: &Simulation,
    (requests, views): Past,
    group: GroupId,
    first: Op,
) -> Option<SubjectRef> {
    most_telling(requests, &|it| {
        it.group == group && it.answer.is_some_and(|it| it.op >= first) && is_lost(sim, views, it)
    })
}

/// The words of the assertion that a violation reports, in brackets.
fn failed_assertion(violation: &Violation, events: &[Event]) -> Option<String> {
    let mut events = events
        .iter()
        .filter(|_| violation.property == Invariant::Assertions);
    events.find_map(|event| match &event.kind {
        EventKind::Noted {
            replica,
            note: ProtocolEvent::RuleBroken { rule, .. },
            ..
        } if violation.replicas.contains(*replica) => Some(format!(" ({rule})")),
        _ => None,
    })
}

/// The request that a replica rejected in the tick of a violation that names no op.
fn rejected_request(
    requests: &Requests,
    violation: &Violation,
    events: &[Event],
) -> Option<SubjectRef> {
    let mut rejections = events
        .iter()
        .filter(|_| violation.property == Invariant::ExactlyOnce);
    rejections.find_map(|event| match event.kind {
        EventKind::Noted {
            group,
            note: ProtocolEvent::RequestRejected {
                client, request, ..
            },
            ..
        } if group == violation.group => {
            let is_it =
                |it: &Request| (it.client, it.group, it.number()) == (client, group, request);
            requests
                .all
                .iter()
                .rposition(is_it)
                .map(SubjectRef::Request)
        }
        _ => None,
    })
}

fn answered_wrongly(requests: &Requests, violation: &Violation) -> Option<usize> {
    requests.all.iter().rposition(|it| {
        let answer = it.answer.filter(|_| it.group == violation.group);
        answer.is_some_and(|it| it.at.tick == violation.tick && Some(it.op) == violation.op)
    })
}

/// A write that was acknowledged before a read began, at a later op than the state that answered the read.
fn missed_write(requests: &Requests, violation: &Violation) -> Option<(SubjectRef, Fate)> {
    let local = requests
        .local_reads
        .last()
        .filter(|it| it.at.tick == violation.tick);
    let read = answered_wrongly(requests, violation)
        .filter(|&it| local.is_none() && requests.all[it].purpose == Purpose::Read);
    let (began, executed) = match (local, read) {
        (Some(local), _) => (local.at, local.executed),
        (None, read) => (requests.all[read?].began, violation.op?),
    };
    let is_missed = |it: &Request| {
        let answer = it
            .answer
            .filter(|_| it.group == violation.group && it.purpose != Purpose::Read);
        answer.is_some_and(|it| it.op > executed && it.at.event < began.event)
    };
    Some((most_telling(requests, &is_missed)?, Fate::Missed(read)))
}

/// The request that got a wrong reply or none, or else the entry at the violation's op.
fn named_target(
    sim: &Simulation,
    requests: &Requests,
    violation: &Violation,
    op: Option<Op>,
) -> Option<SubjectRef> {
    let group = violation.group;
    match violation.property {
        Invariant::Linearizability => {
            answered_wrongly(requests, violation).map(SubjectRef::Request)
        }
        Invariant::Availability => {
            let client = *sim.record().oracles.stalled_clients(group).first()?;
            requests.in_flight(client, group).map(SubjectRef::Request)
        }
        invariant => {
            let entries = requests.entries.iter().enumerate();
            let at_op = || {
                entries
                    .clone()
                    .filter(|it| (it.1.group, Some(it.1.op)) == (group, op))
            };
            let acknowledged = at_op().find(|(_, entry)| {
                let answer = entry.request.and_then(|it| requests.all[it].answer);
                invariant != Invariant::ExactlyOnce
                    && answer.is_some_and(|it| it.checksum == entry.checksum)
            });
            let (index, entry) = acknowledged.or_else(|| at_op().next_back())?;
            let request = entry.request.filter(|_| !invariant.is_liveness());
            Some(request.map_or(SubjectRef::Entry(index), SubjectRef::Request))
        }
    }
}
