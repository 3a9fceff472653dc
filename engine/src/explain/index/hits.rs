//! Collects the decisions that a disabled rule changed (its *hits*), and tells them as marked lines of a history.
//!
//! Enabling the rules at any early hit avoids a stall, so no replay is made for one, and its marks claim no cause.
//! For any other violation, `last_chance` chooses the mark.

use vsr::collections::sort_by_key;
use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{GroupId, ReplicaId, Tick};
use vsr::mutation::Mutation;

use crate::explain::select::history::{Departure, HistoryLine};

use crate::oracle::{Invariant, Violation};
use crate::run::Simulation;
use crate::scenario::GroupName;
use crate::trace::{Event, EventClass, EventKind, class_of};

/// A decision that a disabled rule changed.
#[derive(Clone)]
pub(crate) struct Hit {
    pub(crate) event: Event,
    pub(crate) replica: ReplicaId,
    pub(crate) mutation: Mutation,
    /// What the replica did next, in the same step.
    outcome: Option<Event>,
    /// Whether that was to prepare, store, ack, commit or execute the violation's op.
    pub(crate) is_about_op: bool,
    /// Whether the replica had just stored that op, so that the hit is part of its write.
    follows_op: bool,
}

impl Hit {
    fn actor(&self) -> String {
        match self.mutation.is_of_clients() {
            true => "A client".to_owned(),
            false => format!("R{}", self.replica),
        }
    }

    /// Such as `R1 skipped rule M06`, with the hit's group if that is not `group`.
    pub(crate) fn act(&self, sim: &Simulation, group: GroupId) -> String {
        let other_group = self.event.kind.group().filter(|&it| it != group);
        let place = other_group.map(|it| {
            format!(
                " in {}",
                match sim.simulator().group_name(it) {
                    Some(GroupName::Partition(index)) => format!("topic partition {index}"),
                    Some(GroupName::Metadata) => "the metadata group".into(),
                    None => "a deleted topic partition".into(),
                }
            )
        });
        format!(
            "{} skipped rule {}{}",
            self.actor(),
            self.mutation.name(),
            place.unwrap_or_default()
        )
    }

    /// The marked line, and the decision that followed unless the op's history has it.
    pub(crate) fn lines(
        &self,
        sim: &Simulation,
        group: GroupId,
        evidence: String,
    ) -> Vec<HistoryLine> {
        let rule = self.mutation;
        let text = format!(
            "{}. {}",
            self.act(sim, group),
            rule.behaviour_when_disabled()
        );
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
            .filter(|_| !self.is_about_op && self.event.concerns(group))
        {
            lines.push(HistoryLine::of(sim, outcome));
        }
        lines
    }
}

/// The hits before a violation.
#[derive(Default)]
pub(crate) struct Hits {
    hits: Vec<Hit>,
    /// The step in which a replica last stored an op, if that was the violation's op.
    stored: Option<(Tick, u32, ReplicaId)>,
}

impl Hits {
    pub(crate) fn observe(&mut self, event: &Event, is_about_op: bool) {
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

    /// The hits in which a replica stored, acked or committed the op.
    pub(crate) fn about_op(&self) -> Vec<Hit> {
        self.hits
            .iter()
            .filter(|it| it.is_about_op)
            .cloned()
            .collect()
    }

    pub(crate) fn last_in(&self, group: GroupId) -> Option<Hit> {
        self.hits
            .iter()
            .rfind(|it| it.event.kind.group() == Some(group))
            .cloned()
    }

    /// Takes the hits among which to look for the last chance to avoid a violation.
    pub(crate) fn take_candidates(&mut self, violation: &Violation) -> Vec<Hit> {
        let mut hits = std::mem::take(&mut self.hits);
        // A later op's fsync would have covered this op too, but the rule was broken at its own write.
        let own = hits
            .iter()
            .rfind(|it| it.follows_op && violation.replicas.contains(it.replica));
        if let Some((number, mutation)) = own.map(|it| (it.event.number, it.mutation)) {
            hits.retain(|it| it.event.number <= number || it.mutation != mutation);
        }
        hits
    }

    /// The hits by replicas that are stuck in a stall.
    fn of_stuck(&self, violation: &Violation) -> Vec<&Hit> {
        // Availability names the healthy quorum, but the whole group is stuck. A lost wakeup stops a shard, in any group.
        let is_stuck = |hit: &&Hit| {
            let is_named = violation.replicas.contains(hit.replica);
            let is_in_group = hit.event.kind.group() == Some(violation.group);
            match violation.property {
                Invariant::Availability => is_in_group,
                Invariant::NoLostWakeup => is_named,
                _ => is_named && is_in_group,
            }
        };
        self.hits.iter().filter(is_stuck).collect()
    }

    /// For a stall, each rule's last hit by a replica that is stuck.
    pub(crate) fn last_of_stuck(&self, violation: &Violation) -> Vec<&Hit> {
        let stuck = self.of_stuck(violation);
        let last_of = |rule| stuck.iter().copied().rfind(|it| it.mutation == rule);
        let mut hits = Vec::from_iter(Mutation::all().filter_map(last_of));
        sort_by_key(&mut hits, |it| it.event.number);
        hits
    }

    /// The lines of [`Self::last_of_stuck`].
    pub(crate) fn last_hits(&self, sim: &Simulation, violation: &Violation) -> Vec<HistoryLine> {
        let (stuck, hits) = (self.of_stuck(violation), self.last_of_stuck(violation));
        let lines = hits.into_iter().flat_map(|last| {
            let is_alike = |it: &&Hit| (it.mutation, it.replica) == (last.mutation, last.replica);
            let by = last.actor();
            let evidence = match stuck.iter().copied().filter(is_alike).count() {
                1 => format!("{by} skipped it only this once before the violation."),
                times => format!(
                    "{by} skipped it {times} times before the violation, and this was the last."
                ),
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
pub(crate) fn is_stall(violation: &Violation) -> bool {
    violation.property.is_liveness() && violation.property != Invariant::StablePrimary
}
