//! Chooses the decisions of disabled rules to tell before a violation. Each is an observation, and claims no cause.

use super::candidate::{Candidate, Findings, Rank};
use super::types::SentenceKind;
use crate::explain::index::hits::{Hit, Hits, is_stall};
use crate::explain::index::requests::Stamp;
use crate::explain::proof::last_chance::LastChance;
use crate::oracle::Violation;
use crate::run::Simulation;

pub(super) struct DecisionSearch {
    violation: Violation,
    /// `None` for a stall, for which no replay is made.
    search: Option<LastChance>,
    about_subject: Vec<Hit>,
    last_in_group: Option<Hit>,
}

impl DecisionSearch {
    pub(super) fn new(hits: &mut Hits, violation: &Violation) -> Self {
        Self {
            violation: violation.clone(),
            about_subject: hits.about_op(),
            last_in_group: hits.last_in(violation.group),
            search: (!is_stall(violation))
                .then(|| LastChance::new(hits.take_candidates(violation))),
        }
    }

    /// Simulates a few ticks of another replay of `sim`'s run. Returns whether the search has finished.
    pub(super) fn advance(&mut self, sim: &Simulation) -> bool {
        self.search
            .as_mut()
            .is_none_or(|it| it.advance(sim.run(), &self.violation, sim.monitor()))
    }

    /// `others` are the candidates so far, whose events need not be told again.
    pub(super) fn candidates(&self, findings: &Findings, others: &[Candidate]) -> Vec<Candidate> {
        let mut hits = match &self.search {
            Some(search) => Vec::from_iter(search.found().map(|it| self.at_subject(it))),
            None => findings.follow.hits.last_of_stuck(&self.violation),
        };
        // A replica can also be stuck because of what a peer did not do.
        if hits.is_empty() && self.search.is_none() {
            hits.extend(&self.last_in_group);
        }
        let candidates = hits.into_iter().map(|hit| {
            let context = findings.follow.hit_contexts.of(&hit.event);
            let act = hit.act(&findings.follow.sim, self.violation.group);
            let text = match context.and_then(|it| it.message.as_ref()) {
                Some(message) => format!("{act} when it handled {message}"),
                None => act,
            };
            let is_untold = |number| others.iter().all(|it| !it.events.contains(number));
            let outcome = context
                .and_then(|it| it.outcome.as_ref())
                .filter(|it| is_untold(&it.0) && !hit.mutation.is_of_clients());
            let outcome = outcome
                .map(|it| format!(" R{} then {}.", hit.replica, it.1))
                .unwrap_or_default();
            let mut instead = hit.mutation.behaviour_when_disabled().to_owned();
            instead[..1].make_ascii_lowercase();
            Candidate {
                remark: format!(" Without that rule, {instead}{outcome}"),
                ..Candidate::of_event(
                    SentenceKind::Decision,
                    Rank::Decisive,
                    Stamp::of(&hit.event),
                    text,
                )
                .weighing(u64::MAX)
            }
        });
        candidates.collect()
    }

    /// The search can end at an earlier op that was harmed too, or in another group. The same rule's hit at the
    /// subject, or in its group, then replaces it.
    fn at_subject<'a>(&'a self, found: &'a Hit) -> &'a Hit {
        let is_later =
            |it: &&Hit| it.mutation == found.mutation && it.event.number >= found.event.number;
        let is_elsewhere = found.event.kind.group() != Some(self.violation.group);
        let in_group = self.last_in_group.iter().filter(|it| {
            is_elsewhere && it.mutation == found.mutation && it.event.tick >= found.event.tick
        });
        self.about_subject
            .iter()
            .filter(is_later)
            .chain(in_group)
            .next()
            .unwrap_or(found)
    }
}
