//! Chooses which of the decisions that a disabled rule changed (its *hits*) a history marks.
//!
//! A rule can have thousands of hits, nearly all of them harmless. So the run is replayed with every rule enabled from
//! the tick of one of them, and bisection finds the last hit at which that avoids the violation. Enabling the rules at
//! any early hit avoids a stall, so no replay is made for one, and its marks claim no cause.

use super::{Departure, HistoryLine, Replay, sentence};
use crate::collections::sort_by_key;
use crate::diagnosis::membership::group_name;
use crate::ids::{GroupId, ReplicaId, Tick};
use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::duration::duration_text;
use crate::trace::{Event, EventClass, EventKind, Recording, class_of};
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
}

impl Hit {
    /// The marked line, and the decision that followed unless the op's history has it.
    fn lines(&self, sim: &Simulation, group: GroupId, evidence: String) -> Vec<HistoryLine> {
        let rule = self.mutation;
        let by = match rule.is_of_clients() {
            true => "A client".to_owned(),
            false => format!("R{}", self.replica),
        };
        let instead = rule.behaviour_when_disabled();
        let other_group = self.event.kind.group().filter(|&it| it != group);
        let place = other_group.map(|it| format!(" in {}", group_name(sim.simulator(), it)));
        let (name, place) = (rule.name(), place.unwrap_or_default());
        let text = format!("{by} skipped rule {name}{place}. {instead}");
        let mut lines = vec![HistoryLine {
            departure: Some(Departure {
                rule: Some(rule),
                text: rule.rule().to_owned(),
                evidence: Some(evidence),
            }),
            ..HistoryLine::new(&self.event, text)
        }];
        if let Some(outcome) = self
            .outcome
            .as_ref()
            .filter(|_| !self.is_about_op && other_group.is_none())
        {
            lines.push(HistoryLine::new(outcome, sentence(sim, outcome)));
        }
        lines
    }
}

/// The hits before a violation, and the search among them.
#[derive(Default)]
pub(super) struct DepartureSearch {
    hits: Vec<Hit>,
    /// The step in which a replica last stored an op, if that was the violation's op.
    stored: Option<(Tick, u32, ReplicaId)>,
    /// Enabling the rules in the tick of hit `low - 1` avoids the violation.
    low: usize,
    /// Doing so at this hit does not. It starts just past the last hit.
    high: usize,
    /// The answer to try first.
    likely: usize,
    /// The hit at which the running trial enables the rules, and that trial.
    trial: Option<(usize, Replay)>,
}

impl DepartureSearch {
    pub(super) fn observe(&mut self, event: &Event, is_about_op: bool) {
        let EventKind::Noted { replica, note, .. } = &event.kind else {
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

    /// Ends the collection of hits. A stall keeps only those of the replicas that are stuck.
    pub(super) fn start(&mut self, violation: &Violation) {
        if is_stall(violation) {
            // Availability names the healthy quorum, but the whole group is stuck.
            let is_of_all = violation.property == Invariant::Availability;
            self.hits
                .retain(|it| is_of_all || violation.replicas.contains(it.replica));
            // A lost wakeup belongs to a shard, not to the group that its violation names.
            if violation.property != Invariant::NoLostWakeup {
                self.hits
                    .retain(|it| it.event.kind.group() == Some(violation.group));
            }
            return;
        }
        // A later op's fsync would have covered this op too, but the rule was broken at its own write.
        let mut hits = self.hits.iter();
        let own = hits.rfind(|it| it.follows_op && violation.replicas.contains(it.replica));
        if let Some((number, mutation)) = own.map(|it| (it.event.number, it.mutation)) {
            self.hits
                .retain(|it| it.event.number <= number || it.mutation != mutation);
        }
        self.high = self.hits.len();
        let about_op = self.hits.iter().rposition(|hit| hit.is_about_op);
        self.likely = about_op.unwrap_or(self.high.saturating_sub(1));
    }

    /// Simulates a few ticks of a trial. Returns whether the search has finished.
    pub(super) fn advance(&mut self, original: &Simulation, violation: &Violation) -> bool {
        if self.low >= self.high {
            return true;
        }
        let mut guesses = [self.likely + 1, self.likely].into_iter();
        let guess = guesses.find(|index| (self.low..self.high).contains(index));
        let next = guess.unwrap_or(self.low.midpoint(self.high));
        let start = || (next, Replay::new(original.run(), Recording::Nothing));
        let (index, replay) = self.trial.get_or_insert_with(start);
        // Between ticks, as an action would enable them, so that anybody can repeat the trial.
        let before = Tick(self.hits[*index].event.tick.0.saturating_sub(1));
        let needs_histories = violation.property == Invariant::Linearizability;
        if replay.sim.now().0 == 0 && needs_histories {
            replay.sim.keep_histories();
        }
        if replay.sim.now() < before && !replay.advance(before) {
            return false;
        }
        // Once per tick, since the script may disable a rule again.
        replay.sim.enable_all_rules();
        replay.sim.tick();
        let is_over = replay.sim.now().0 >= violation.tick.0 + DELAY_TICKS;
        if is_over && needs_histories {
            replay.sim.search_histories();
        }
        // In any group and for any op, since a trial that only moves the violation has not avoided it.
        let is_alike = |it: &Violation| it.property == violation.property;
        let recurs = replay
            .sim
            .record()
            .oracles
            .violations()
            .iter()
            .any(is_alike);
        if recurs || replay.sim.has_failed() {
            self.high = *index;
        } else if is_over {
            self.low = *index + 1;
        } else {
            return false;
        }
        self.trial = None;
        false
    }

    /// The lines of the last chance to avoid the violation. There are none unless a replay avoided it.
    pub(super) fn last_chance(&self, sim: &Simulation, violation: &Violation) -> Vec<HistoryLine> {
        let Some(last) = self.hits[..self.low].last() else {
            return Vec::new();
        };
        let mut same_tick = self
            .hits
            .iter()
            .filter(|it| it.event.tick == last.event.tick);
        let hit = same_tick.find(|it| it.is_about_op).unwrap_or(last);
        let mut evidence = format!(
            "Replayed with every rule enabled from this tick on, the run does not violate {}, even {} later.",
            violation.property.id(),
            duration_text(DELAY_TICKS),
        );
        if self.high < self.hits.len() {
            evidence += " Enabled only from the next skip on, it does.";
        }
        hit.lines(sim, violation.group, evidence)
    }

    /// For a stall, the lines of each rule's last hit by a replica that is stuck.
    pub(super) fn last_hits(&self, sim: &Simulation, violation: &Violation) -> Vec<HistoryLine> {
        let last_of = |rule| self.hits.iter().rfind(|it| it.mutation == rule);
        let mut hits = Vec::from_iter(Mutation::all().filter_map(last_of));
        sort_by_key(&mut hits, |it| it.event.number);
        let lines = hits.into_iter().flat_map(|last| {
            let is_alike = |it: &&Hit| (it.mutation, it.replica) == (last.mutation, last.replica);
            let evidence = match self.hits.iter().filter(is_alike).count() {
                1 => "It did so only this once before the violation.".to_owned(),
                times => {
                    format!("It did so {times} times before the violation, and this was the last.")
                }
            };
            last.lines(
                sim,
                violation.group,
                evidence + " No replay tested whether that matters.",
            )
        });
        lines.collect()
    }
}

/// Whether progress failed to come. A deposed primary is one event, which a replay can tie to a hit.
pub(super) fn is_stall(violation: &Violation) -> bool {
    violation.property.is_liveness() && violation.property != Invariant::StablePrimary
}
