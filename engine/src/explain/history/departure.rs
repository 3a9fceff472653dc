//! Finds the decision at which a disabled rule caused a violation.
//!
//! A disabled rule can change thousands of decisions, nearly all of them harmlessly. So the run is
//! replayed with every rule enabled from just before one of them. Bisection finds the decision
//! that is the last chance to avoid the violation in this way.

use super::{Departure, HistoryLine, Replay, sentence};
use crate::ids::{ReplicaId, Tick};
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::{Cursor, Run, Verb};
use crate::trace::{Actor, Event, EventClass, EventKind, Recording, class_of, is_major};
use crate::vsr::ReplicaSet;
use crate::vsr::events::protocol::ProtocolEvent;
use crate::vsr::mutation::Mutation;

/// Enabling a rule can delay a violation without preventing it, so a trial runs this much longer.
const DELAY_TICKS: u64 = 1_000;

/// A decision that a disabled rule changed.
struct Hit {
    event: Event,
    replica: ReplicaId,
    mutation: Mutation,
    /// What the replica did next, in the same step.
    outcome: Option<Event>,
    /// Whether that was to prepare, store, ack, commit or execute the violation's op.
    is_about_op: bool,
    /// Whether the replica had just stored that op, so that the hit is part of its write.
    follows_op: bool,
    /// The number of faults before the hit.
    faults: u32,
}

impl Hit {
    /// The last position before the hit.
    fn before(&self) -> Cursor {
        let Event { tick, step, .. } = self.event;
        let step = step.saturating_sub(1);
        let tick = Tick(tick.0.saturating_sub(u64::from(step == 0)));
        Cursor { tick, step }
    }
}

/// The hits before a violation, and the search among them.
#[derive(Default)]
pub(super) struct DepartureSearch {
    hits: Vec<Hit>,
    faults: u32,
    /// The step in which a replica last stored an op, if that was the violation's op.
    stored: Option<(Tick, u32, ReplicaId)>,
    /// Enabling the rules before hit `low - 1` avoids the violation.
    low: usize,
    /// Enabling the rules before this hit does not. It starts just past the last hit.
    high: usize,
    /// The answer to try first.
    likely: usize,
    /// The hit before which the running trial enables the rules, and that trial.
    trial: Option<(usize, Replay)>,
}

impl DepartureSearch {
    pub(super) fn observe(&mut self, event: &Event, is_about_op: bool) {
        let EventKind::Noted { replica, note, .. } = &event.kind else {
            // The quiesce phase ends faults, but a stall that outlasts it began earlier.
            let is_fault = match &event.kind {
                EventKind::Acted(act) => act.by != Actor::Settle && act.action.verb != Verb::Settle,
                other => matches!(other, EventKind::Crashed { .. }),
            };
            self.faults += u32::from(is_fault && is_major(&event.kind));
            return;
        };
        if let ProtocolEvent::Mutated { mutation } = *note {
            self.hits.push(Hit {
                event: event.clone(),
                replica: *replica,
                mutation,
                outcome: None,
                is_about_op: false,
                follows_op: self.stored.take() == Some((event.tick, event.step, *replica)),
                faults: self.faults,
            });
            return;
        }
        if let ProtocolEvent::Prepared { .. }
        | ProtocolEvent::HandoverPrepared { .. }
        | ProtocolEvent::Appended { .. } = note
        {
            self.stored = is_about_op.then_some((event.tick, event.step, *replica));
        }
        let is_replication = class_of(&event.kind) == EventClass::Replication
            || matches!(note, ProtocolEvent::Filled { .. });
        for hit in self.hits.iter_mut().rev() {
            if (hit.event.tick, hit.event.step) != (event.tick, event.step) {
                break;
            }
            let is_same_group = hit.event.kind.group() == event.kind.group();
            if hit.replica == *replica && is_same_group && hit.outcome.is_none() {
                hit.outcome = Some(event.clone());
                hit.is_about_op = is_about_op && is_replication;
            }
        }
    }

    /// Ends the collection of hits. Those of other groups count only if the violation's has none.
    pub(super) fn start(&mut self, violation: &Violation) {
        let is_in_group = |hit: &Hit| hit.event.kind.group() == Some(violation.group);
        if self.hits.iter().any(is_in_group) {
            self.hits.retain(is_in_group);
        }
        // A later op's fsync would have covered this op too, but the rule was broken at its own write.
        let mut hits = self.hits.iter();
        let own = hits.rfind(|it| it.follows_op && violation.replicas.contains(it.replica));
        if let Some((number, mutation)) = own.map(|it| (it.event.number, it.mutation)) {
            self.hits
                .retain(|it| it.event.number <= number || it.mutation != mutation);
        }
        self.high = self.hits.len();
        self.likely = if is_liveness(violation.property) {
            self.first_of_last_streak().unwrap_or(0)
        } else {
            let about_op = self.hits.iter().rposition(|hit| hit.is_about_op);
            about_op.unwrap_or(self.high.saturating_sub(1))
        };
    }

    /// The first hit since the last fault that repeats the last hit under consideration.
    fn first_of_last_streak(&self) -> Option<usize> {
        let key = |hit: &Hit| (hit.mutation, hit.faults);
        let last = self.hits[..self.high].last()?;
        self.hits.iter().position(|hit| key(hit) == key(last))
    }

    /// Simulates a few ticks of a trial. Returns whether the search has finished. `recurs` says
    /// whether a simulation has the violation, given whether it has ended.
    pub(super) fn advance(
        &mut self,
        run: &Run,
        violation: &Violation,
        recurs: &dyn Fn(&mut Simulation, bool) -> bool,
    ) -> bool {
        if self.low >= self.high {
            return true;
        }
        let is_stall = is_liveness(violation.property);
        let guesses = [self.likely + usize::from(!is_stall), self.likely];
        let mut guesses = guesses.into_iter();
        let guess = guesses.find(|index| (self.low..self.high).contains(index));
        let next = guess.unwrap_or(self.low.midpoint(self.high));
        let start = || (next, Replay::new(run, Recording::Nothing));
        let (index, replay) = self.trial.get_or_insert_with(start);
        let from = self.hits[*index].before();
        if replay.sim.now().0 == 0 && violation.property == Invariant::Linearizability {
            replay.sim.keep_histories();
        }
        let last_whole = Tick(from.tick.0 - u64::from(from.step > 0));
        if replay.sim.now() <= last_whole {
            if !replay.advance(last_whole) {
                return false;
            }
            replay.sim.advance_to(from);
        }
        // Once per tick, since the script may disable a rule again.
        replay.sim.enable_all_rules();
        replay.sim.tick();
        let is_over =
            replay.sim.now().0 >= violation.tick.0 + DELAY_TICKS || replay.sim.has_failed();
        if recurs(&mut replay.sim, is_over) {
            self.high = *index;
        } else if is_over {
            self.low = *index + 1;
            // Any hit of a stall's last streak leads back to the same first one.
            if is_stall && *index == self.likely {
                self.high = self.low;
            }
        } else {
            return false;
        }
        self.trial = None;
        false
    }

    /// Returns the marked line, and the decision that followed unless the op's history has it.
    /// There are none if the violation also occurs with every rule enabled.
    pub(super) fn lines(
        &self,
        sim: &Simulation,
        violation: &Violation,
        lost_unsynced: ReplicaSet,
    ) -> Vec<HistoryLine> {
        let Some(hit) = self.first_departure(violation, lost_unsynced) else {
            return Vec::new();
        };
        let rule = hit.mutation;
        let by = match rule.is_of_clients() {
            true => "A client".to_owned(),
            false => format!("R{}", hit.replica),
        };
        let instead = rule.behaviour_when_disabled();
        let text = format!("{by} skipped rule {}. {instead}", rule.name());
        let mut lines = vec![HistoryLine {
            departure: Some(Departure {
                rule: Some(rule),
                text: rule.rule().to_owned(),
            }),
            ..HistoryLine::new(&hit.event, text)
        }];
        if let Some(outcome) = hit.outcome.as_ref().filter(|_| !hit.is_about_op) {
            lines.push(HistoryLine::new(outcome, sentence(sim, outcome)));
        }
        lines
    }

    /// The last chance may be a repetition, or may only have shifted the timing. This goes back
    /// from it to the first hit of the same rule that matters.
    fn first_departure(&self, violation: &Violation, lost_unsynced: ReplicaSet) -> Option<&Hit> {
        let hits = &self.hits[..self.high];
        let last = hits.last()?;
        let same_rule = || hits.iter().filter(|hit| hit.mutation == last.mutation);
        if is_liveness(violation.property) {
            return hits.get(self.first_of_last_streak()?);
        }
        let about_op = || same_rule().filter(|hit| hit.is_about_op);
        let Some(latest) = about_op().next_back() else {
            return Some(last);
        };
        let lost = about_op().find(|hit| lost_unsynced.contains(hit.replica));
        lost.or_else(|| about_op().find(|hit| hit.replica == latest.replica))
    }
}

pub(super) fn is_liveness(invariant: Invariant) -> bool {
    matches!(
        invariant,
        Invariant::Convergence
            | Invariant::RepairProgress
            | Invariant::NoLostWakeup
            | Invariant::Availability
            | Invariant::StablePrimary
    )
}
