//! Finds the request or entry that each violation or permitted loss is about, at the tick in which it shows.

use super::requests::{Request, Requests};
use super::survey::ViewStart;
use crate::explain::history::subject_op;
use crate::ids::{GroupId, Op, Tick};
use crate::oracle::{Invariant, Loss, Violation};
use crate::run::Simulation;
use crate::trace::{Event, EventKind};

/// What a subject follows, as an index among the survey's requests or entries.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Request(usize),
    /// A handover, or the entry at which a replica is stuck.
    Entry(usize),
}

/// The first violation of an invariant, or a loss that the fault model permits.
#[derive(Clone)]
pub(super) struct Harm {
    /// `None` for a permitted loss.
    pub(super) violation: Option<Violation>,
    pub(super) group: GroupId,
    pub(super) tick: Tick,
    pub(super) event: Option<u64>,
    /// What the checker found, or which ops are lost.
    pub(super) clause: String,
    pub(super) target: Option<Target>,
    /// Whether the target was acknowledged, and a view has dropped it or no machine has it.
    pub(super) is_target_lost: bool,
}

impl Harm {
    pub(super) fn invariant(&self) -> Option<Invariant> {
        self.violation.as_ref().map(|it| it.property)
    }
}

/// The run so far.
type Past<'a> = (&'a Requests, &'a [ViewStart]);

#[derive(Default)]
pub(super) struct Harms {
    /// In the order in which they were found.
    pub(super) violations: Vec<Harm>,
    pub(super) loss: Option<Harm>,
    violations_seen: usize,
    /// What `loss` was last chosen from.
    lost: Option<(GroupId, Loss)>,
}

impl Harms {
    pub(super) fn find_violations(&mut self, sim: &Simulation, past: Past, events: &[Event]) {
        let record = sim.record();
        let log = record.oracles.violation_log();
        for (index, violation) in log
            .violations()
            .iter()
            .enumerate()
            .skip(self.violations_seen)
        {
            let invariant = violation.property;
            if self
                .violations
                .iter()
                .any(|it| it.invariant() == Some(invariant))
            {
                continue;
            }
            let is_its_event = |it: &&Event| matches!(&it.kind, EventKind::Violated(it) if it.property == invariant.id());
            let op = subject_op(sim, violation);
            let lost = match invariant.reports_lost_op() {
                true => lost_request(sim, past, violation.group, op.unwrap_or_default()),
                false => None,
            };
            self.violations.push(Harm {
                violation: Some(violation.clone()),
                group: violation.group,
                tick: violation.tick,
                event: events.iter().find(is_its_event).map(|it| it.number),
                clause: log.clause(index).to_owned(),
                target: lost.or_else(|| named_target(sim, past.0, violation, op)),
                is_target_lost: lost.is_some(),
            });
        }
        self.violations_seen = log.violations().len();
    }

    pub(super) fn find_loss(&mut self, sim: &Simulation, past: Past) {
        let lost = sim.simulator().losses().into_iter().next();
        // The checkers stop looking for destroyed copies at the first violation.
        if lost == self.lost || lost.is_none() && !self.violations.is_empty() {
            return;
        }
        self.lost = lost;
        let Some((group, loss)) = lost else {
            self.loss = None;
            return;
        };
        let target = lost_request(sim, past, group, loss.first().unwrap_or_default());
        let is_typed =
            |target| matches!(target, Some(Target::Request(it)) if past.0.all[it].text().is_some());
        let is_better = |known: &Harm| !is_typed(known.target) && is_typed(target);
        if self.loss.as_ref().is_none_or(is_better) {
            self.loss = Some(Harm {
                violation: None,
                group,
                tick: sim.now(),
                event: None,
                clause: loss.to_string(),
                target,
                is_target_lost: target.is_some(),
            });
        }
    }
}

/// A typed write comes before any other write, and a write before any other request.
fn most_telling(requests: &Requests, is_candidate: &dyn Fn(&Request) -> bool) -> Option<Target> {
    let candidates = requests
        .all
        .iter()
        .enumerate()
        .filter(|it| is_candidate(it.1));
    let best = candidates.min_by_key(|(_, it)| (it.text().is_none(), it.purpose));
    best.map(|it| Target::Request(it.0))
}

/// An acknowledged request, from op `first` on, that a view has dropped or that no machine has.
fn lost_request(
    sim: &Simulation,
    (requests, views): Past,
    group: GroupId,
    first: Op,
) -> Option<Target> {
    let is_lost = |request: &Request| {
        let Some(answer) = request
            .answer
            .filter(|it| request.group == group && it.op >= first)
        else {
            return false;
        };
        let later = views
            .iter()
            .filter(|it| it.group == group && it.view > answer.view);
        let verdicts =
            later.filter_map(|it| Some((it.view, it.contains(answer.op, answer.checksum)?)));
        let has_copy = |id| {
            sim.simulator()
                .has_write(id, group, (answer.op, answer.checksum))
        };
        verdicts.max().is_some_and(|it| !it.1) || !sim.replica_ids().any(has_copy)
    };
    sim.groups()
        .contains(&group)
        .then(|| most_telling(requests, &is_lost))?
}

/// The write that a read missed, the request that stalled, or else the entry at the violation's op.
fn named_target(
    sim: &Simulation,
    requests: &Requests,
    violation: &Violation,
    op: Option<Op>,
) -> Option<Target> {
    let group = violation.group;
    match violation.property {
        Invariant::Linearizability => {
            let read = requests
                .local_reads
                .last()
                .filter(|it| it.at.tick == violation.tick);
            most_telling(requests, &|it| {
                let answer = it.answer.filter(|_| it.group == group);
                answer.is_some_and(|answer| match read {
                    Some(read) => answer.op > read.executed,
                    None => answer.at.tick == violation.tick && Some(answer.op) == violation.op,
                })
            })
        }
        Invariant::Availability => {
            let client = *sim.record().oracles.stalled_clients(group).first()?;
            requests.in_flight(client, group).map(Target::Request)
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
            Some(request.map_or(Target::Entry(index), Target::Request))
        }
    }
}
