//! Chooses the decisions of disabled rules to tell before a violation. Each is an observation, and claims no cause.

use super::candidate::{Candidate, Findings, Rank};
use super::requests::Stamp;
use super::types::SentenceKind;
use crate::explain::history::departure::{Hit, Hits, is_stall};
use crate::explain::history::last_chance::LastChance;
use crate::oracle::Violation;
use crate::run::Simulation;

pub(super) struct DecisionSearch {
    violation: Violation,
    /// `None` for a stall, for which no replay is made.
    search: Option<LastChance>,
    about_subject: Vec<Hit>,
}

impl DecisionSearch {
    pub(super) fn new(hits: &mut Hits, violation: &Violation) -> Self {
        Self {
            violation: violation.clone(),
            about_subject: hits.about_op(),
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

    pub(super) fn candidates(&self, findings: &Findings) -> Vec<Candidate> {
        let hits = match &self.search {
            Some(search) => Vec::from_iter(search.found().map(|it| self.at_subject(it))),
            None => findings.follow.hits.last_of_stuck(&self.violation),
        };
        let candidates = hits.into_iter().map(|hit| {
            let text = hit.act(&findings.follow.sim, self.violation.group);
            let mut instead = hit.mutation.behaviour_when_disabled().to_owned();
            instead[..1].make_ascii_lowercase();
            Candidate {
                remark: format!(" Without that rule, {instead}"),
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

    /// The search can end at an earlier op that was harmed too. The same rule's hit at the subject then replaces it.
    fn at_subject<'a>(&'a self, found: &'a Hit) -> &'a Hit {
        let is_later =
            |it: &&Hit| it.mutation == found.mutation && it.event.number >= found.event.number;
        self.about_subject.iter().find(is_later).unwrap_or(found)
    }
}
